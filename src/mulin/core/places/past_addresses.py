"""What an address meant on an earlier day, before places were renumbered, ended or moved."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from copy import copy
from datetime import date
from functools import cached_property

from django.db.models import Q
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core.gate import Viewer
from mulin.core.places.door_names import derive_door_name, parse_door_number
from mulin.core.places.gazetteer import AddressMatch, Gazetteer, load_gazetteer
from mulin.core.places.models import Kind, Place, PlaceChange
from mulin.core.places.normalization import build_name_key
from mulin.core.places.paths import get_community_path, list_path_prefixes
from mulin.core.refusals import CONFIRMATION_PREFIX, Unconfirmed


class _PastCommunity:
    """A community's places under the names that they had on a day; `names` has those that differ, by key."""

    def __init__(self, community_path: str, day: date, names: Mapping[int, str]) -> None:
        is_wanted = Q(path__below=community_path) | Q(path__in=list_path_prefixes(community_path))
        self._places = {place.pk: place for place in Place.objects.filter(is_wanted).defer("shape").order_by("path")}
        self._names = names
        self.gazetteer = Gazetteer(map(self._restore_name, self._places.values()), on=day)

    def _restore_name(self, place: Place) -> Place:
        past_place = copy(place)
        past_place.name = self._names.get(place.pk, place.name)
        if place.kind == Kind.DOOR and place.parent_id:
            building = self._places[place.parent_id]
            past_building_name = self._names.get(building.pk, building.name)
            if place.pk in self._names:
                past_place.new_number = parse_door_number(past_place.name, past_building_name)
            elif building.pk in self._names:
                past_place.name = derive_door_name(
                    place.name, place.number, past_building_name, building.number, former=building.name
                )
        if past_place.name != place.name:
            past_place.name_key = build_name_key(past_place.name)
        return past_place

    def match_address(self, text: str) -> AddressMatch | None:
        """Return the one match of a text, with its places as they are stored today."""
        # The day on which a place was added is not recorded. One that has a freed number came after its first bearer.
        matches = self.gazetteer.match_label(text)
        first_bearers = [match for match in matches if match.building.pk in self._names]
        if len({match.building.parent_id for match in matches}) == 1:
            matches = first_bearers or matches
        if len(matches) != 1:
            return None

        building, parsed_address, doors = matches[0]
        doors = tuple(door for door in doors if door.pk in self._names) or doors
        return AddressMatch(self._places[building.pk], parsed_address, tuple(self._places[door.pk] for door in doors))


class PastAddresses:
    """A reader of addresses by the places and names of earlier days, for one form or list."""

    def __init__(self) -> None:
        self._today = timezone.localdate()
        self._communities: dict[tuple[str, int], _PastCommunity] = {}

    @cached_property
    def changes(self) -> list[PlaceChange]:
        """The changes to places that stand, the latest first."""
        changes = PlaceChange.objects.filter(undone_at=None).select_related("place").defer("steps", "place__shape")
        return list(changes.order_by("-pk"))

    def match_address(self, community_path: str, spellings: Sequence[str], day: date) -> AddressMatch | None:
        """Return what the first readable spelling meant on a day; None also if no place has changed since."""
        if not self._list_later_changes(day):
            return None
        return next(filter(None, map(self._get_community(community_path, day).match_address, spellings)), None)

    def load_former_gazetteers(self, within: str, day: date | None) -> list[Gazetteer]:
        """Return, with a day's names, the places of each community at a path in which some have been renamed since."""
        if day is None or not date.min < day < self._today:  # `date.min` stands for a list without a day
            return []

        renamed_ids = _map_earlier_names(self._list_later_changes(day))
        community_path = get_community_path(within) if within else ""
        renamed_places = Place.objects.filter(pk__in=renamed_ids, path__startswith=community_path)
        paths = renamed_places.exclude(kind=Kind.STREET).values_list("path", flat=True)
        return [self._get_community(path, day).gazetteer for path in sorted(set(map(get_community_path, paths)))]

    def _list_later_changes(self, day: date) -> list[PlaceChange]:
        return [change for change in self.changes if self._may_have_come_after(change, day)]

    def _get_community(self, community_path: str, day: date) -> _PastCommunity:
        later_changes = self._list_later_changes(day)
        key = (community_path, len(later_changes))  # the days between two changes share their places
        if key not in self._communities:
            self._communities[key] = _PastCommunity(community_path, day, _map_earlier_names(later_changes))
        return self._communities[key]

    def _may_have_come_after(self, change: PlaceChange, day: date) -> bool:
        if change.kind == PlaceChange.Kind.RENAMED:  # plates are changed during a day, but today's are those shown
            return day <= change.on and day < self._today
        return day < change.on


def _map_earlier_names(changes: Sequence[PlaceChange]) -> dict[int, str]:
    """Return, by key, what places were called before some changes, which are given latest first."""
    names = {}
    for change in changes:
        if change.kind != PlaceChange.Kind.RENAMED:
            continue

        place = change.place
        names[place.pk] = change.before
        while place.successor and place.successor.began_on == place.ended_on:  # it was moved with its new name
            place = place.successor
            names[place.pk] = change.before
    return names


def match_past_address(community_path: str, spellings: Sequence[str], day: date) -> AddressMatch | None:
    """Return what one address meant on a day, as `PastAddresses` does; today needs no query."""
    return PastAddresses().match_address(community_path, spellings, day) if day < timezone.localdate() else None


def add_former_paths(paths: Sequence[str], text: str, former_gazetteers: Sequence[Gazetteer]) -> tuple[str, ...]:
    """Add to the paths that an address means today those that it meant before, as a late entry may use either."""
    former_paths = [place.path for gazetteer in former_gazetteers for place in gazetteer.find_places(text)]
    return tuple(dict.fromkeys([*paths, *former_paths]))


def match_first_spelling(gazetteer: Gazetteer, spellings: Sequence[str]) -> list[AddressMatch]:
    """Return the matches of the first spelling that has any."""
    return next(filter(None, map(gazetteer.match_label, spellings)), [])


def means_another_home(past: AddressMatch, present: AddressMatch) -> bool:
    """Return whether an address meant another building or door on an earlier day than it does now."""
    return past.building != present.building or bool(past.doors and past.doors != present.doors)


def describe_match(match: AddressMatch) -> str:
    """Return today's label of a match's door, or else of its building, with a note if that has ended."""
    place = match.doors[0] if len(match.doors) == 1 else match.building
    return _("%(place)s（已停用）") % {"place": place.title} if place.ended_on else place.title


def require_same_home(past: AddressMatch, present: AddressMatch, text: str, day: date, by: Viewer) -> None:
    """Ask before an address in a late entry is read by today's numbers, if it meant another home on its day."""
    confirmation = f"{CONFIRMATION_PREFIX}address:{present.building.uuid}"
    if not means_another_home(past, present) or confirmation in by.confirmations:
        return

    question = _(
        "“%(text)s”在 %(day)s 指现在的%(past)s，此后已重新编号。请按现在的编号填写；如确指现在的%(present)s，请确认。"
    )
    values = {"text": text, "day": day.isoformat(), "past": describe_match(past), "present": describe_match(present)}
    raise Unconfirmed(question % values, (confirmation,))


def require_unchanged_address(community_path: str, spellings: Sequence[str], day: date, by: Viewer) -> None:
    """Ask as `require_same_home` does, about an address that is not matched yet; the first spelling is as typed."""
    past_match = match_past_address(community_path, spellings, day)
    if not past_match:
        return

    matches = match_first_spelling(load_gazetteer(community_path, on=day), spellings)
    if len(matches) == 1:
        require_same_home(past_match, matches[0], spellings[0], day, by)
