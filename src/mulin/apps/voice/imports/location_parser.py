"""Parsing of locations as hotlines write them: a community by any of its names, a door, or free text."""

from __future__ import annotations

import re
from datetime import date, timedelta
from functools import cache

from django.utils.translation import gettext as _

from mulin.apps.voice.actions.location import MAX_LOCATION_LENGTH
from mulin.apps.voice.queries.location import find_place_by_description, list_house_spellings
from mulin.apps.voice.rules.text_cleaning import clean_limited_text
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.imports.place_index import PlaceIndex, ResolvedHome
from mulin.core.imports.plan import Wrong
from mulin.core.imports.steps.past_addresses import DatedAddress
from mulin.core.imports.workbooks import match_full_names
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import COMMUNITIES, find_latest_successor
from mulin.core.refusals import Refusal

MIN_SHORT_NAME_LENGTH = 3  # characters of a community's name without 社区 or 村


class LocationResolver:
    """A resolver of a list's locations; `community` is the fallback place for rows that name none."""

    def __init__(self, *, by: Viewer, community: Place | None) -> None:
        self._by = by
        self._fallback_place = community
        self._find_door = cache(self._find_address_place)
        self._atlas = PlaceIndex(doors=False)
        places = self._atlas.by_path.values()
        self._street = next((place for place in places if place.kind == Kind.STREET), None)
        self._street_name = self._street.name if self._street else ""
        self._communities = [place for place in places if place.kind in COMMUNITIES]

    def resolve_location(
        self, named: str, spot: str, home: str, past_home: ResolvedHome | None = None
    ) -> tuple[Place, str]:
        """Return the place that a row is about, and the location as the list words it.

        `spot` is where it happened, `home` where the caller lives: that counts only where no spot is written.
        `past_home` is what the address meant on the row's day, if that is not what it means today.

        Raises
        ------
        Wrong
            No community is named, none is called so, or it is another's to record for.
        """
        address = spot or home
        community = self._get_community(named, address)
        if self._by.ref != SYSTEM.ref and not self._by.can("voice.record", community.path):
            raise Wrong("community", _("您没有%(name)s的登记权限。") % {"name": community.title})

        if past_home:
            door = None if past_home.door else past_home.place  # a list of reports registers no new door
        else:
            door = self._find_door(community, address) if address else None

        for column, text in (("where", spot), ("door", home)):
            _validate_location_text(column, text)

        is_known_home = not spot and door is not None  # the place itself says it all
        location_text = "" if is_known_home else address
        return door or community, clean_limited_text(location_text, MAX_LOCATION_LENGTH)

    def build_dated_address(self, named: str, address: str, day: date) -> DatedAddress | None:
        """Return a row's address for reading it as of its day, or None if it lies in no community."""
        community = self._get_community(named, address)
        if community.kind not in COMMUNITIES:
            return None

        texts = (address, self._strip_area_names(community, address))
        return DatedAddress(community, [spelling for text in texts for spelling in list_house_spellings(text)], day)

    def _get_community(self, named: str, address: str) -> Place:
        return self._get_community_by_name(named) if named else self._infer_community_from_address(address)

    def _get_community_by_name(self, name: str) -> Place:
        """Return the community of a name, which may begin with the sub-district's name.

        `find_place_by_name` itself accepts the name of a community's committee, such as 桂花新村社区居委会.
        A sub-district's lists name the sub-district itself when no community is meant.
        """
        if self._street and self._atlas.find_place_by_name(name, (Kind.STREET,)):
            return self._street

        short_name = name
        if self._street_name:
            _before, _street_name, after_street = name.rpartition(self._street_name)
            short_name = after_street or name
        community = (
            self._atlas.find_place_by_name(name, tuple(COMMUNITIES))
            or self._atlas.find_place_by_name(short_name, tuple(COMMUNITIES))
            or self._atlas.get_community(name, field="community")  # repeats the first lookup, only to raise `Wrong`
        )
        if _get_short_name(community) in short_name:
            return community

        # The name of a merged community tells its 3幢 from the other's, and for whom an earlier report counts.
        merged = (place for place in self._communities if place.successor_id and _get_short_name(place) in short_name)
        return next((place for place in merged if find_latest_successor(place) == community), community)

    def _infer_community_from_address(self, text: str) -> Place:
        """Return the community named in full in an address, else the list's chosen one, else one named in short."""
        named_in_full = match_full_names(text, self._communities)
        if len(named_in_full) == 1:
            return named_in_full[0]

        if self._fallback_place is not None and self._fallback_place.kind in COMMUNITIES:
            return self._fallback_place

        named_in_short = [place for place in self._communities if _mentions_community(_get_short_name(place), text)]
        if len(named_in_short) == 1:
            return named_in_short[0]
        if self._fallback_place is not None:
            return self._fallback_place
        raise Wrong("community", _("请填写所属社区（村）。"))

    def _find_address_place(self, community: Place, text: str) -> Place | None:
        """Find the building or door of an address, ignoring the text before and after it."""
        if community.kind not in COMMUNITIES:
            return None

        rest = self._strip_area_names(community, text)
        last_day = community.ended_on - timedelta(days=1) if community.ended_on else None
        places = (find_place_by_description(community.path, spelling, on=last_day) for spelling in (text, rest))
        return next(filter(None, places), None)

    def _strip_area_names(self, community: Place, text: str) -> str:
        """Return what follows the names of the sub-district and the community."""
        rest = text
        for name in (self._street_name, community.name, _get_short_name(community)):
            if name:
                _before, _name, after_name = rest.partition(name)
                rest = after_name or rest
        return rest


def _validate_location_text(column: str, text: str) -> None:
    try:
        clean_limited_text(text, MAX_LOCATION_LENGTH)
    except Refusal as refusal:
        raise Wrong(column, str(refusal)) from refusal


def _mentions_community(name: str, text: str) -> bool:
    """Return whether a text mentions a community by its short name; the road 和平路 does not mean 和平社区."""
    if len(name) < MIN_SHORT_NAME_LENGTH:
        return False
    return re.search(rf"{re.escape(name)}(?!东?西?南?北?[路街巷道桥])", text) is not None


def _get_short_name(community: Place) -> str:
    return community.name.removesuffix("社区").removesuffix("村")
