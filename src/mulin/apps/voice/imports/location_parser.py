"""Parsing of locations as hotlines write them: a community by any of its names, a door, or free text."""

from __future__ import annotations

import re

from django.utils.translation import gettext as _

from mulin.apps.voice.actions.location import MAX_LOCATION_LENGTH
from mulin.apps.voice.queries.location import find_place_by_description
from mulin.apps.voice.rules.text_cleaning import clean_limited_text
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.imports.place_index import PlaceIndex
from mulin.core.imports.plan import Wrong
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import COMMUNITIES
from mulin.core.refusals import Refusal

MIN_SHORT_NAME_LENGTH = 3  # characters of a community's name without 社区 or 村


class LocationResolver:
    """A resolver of a list's locations; `community` is the fallback place for rows that name none."""

    def __init__(self, *, by: Viewer, community: Place | None) -> None:
        self._by = by
        self._fallback_place = community
        self._doors: dict[tuple[str, str], Place | None] = {}
        self._atlas = PlaceIndex(doors=False)
        places = self._atlas.by_path.values()
        self._street = next((place for place in places if place.kind == Kind.STREET), None)
        self._street_name = self._street.name if self._street else ""
        self._communities = [place for place in places if place.kind in COMMUNITIES]

    def resolve_location(self, named: str, spot: str, home: str) -> tuple[Place, str]:
        """Return the place that a row is about, and the location as the list words it.

        `spot` is where it happened, `home` where the caller lives: that counts only where no spot is written.

        Raises
        ------
        Wrong
            No community is named, none is called so, or it is another's to record for.
        """
        address = spot or home
        community = self._get_community_by_name(named) if named else self._infer_community_from_address(address)
        if self._by.ref != SYSTEM.ref and not self._by.can("voice.record", community.path):
            raise Wrong("community", _("您没有%(name)s的登记权限。") % {"name": community.title})

        door = self._find_door(community, address) if address else None

        for column, text in (("where", spot), ("door", home)):
            _validate_location_text(column, text)

        is_known_home = not spot and door is not None  # the place itself says it all
        location_text = "" if is_known_home else address
        return door or community, clean_limited_text(location_text, MAX_LOCATION_LENGTH)

    def _find_door(self, community: Place, address: str) -> Place | None:
        """Return the building or door of an address, looking each address up only once."""
        cache_key = (community.path, address)
        if cache_key not in self._doors:
            self._doors[cache_key] = self._find_address_place(community, address)
        return self._doors[cache_key]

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
        return (
            self._atlas.find_place_by_name(name, tuple(COMMUNITIES))
            or self._atlas.find_place_by_name(short_name, tuple(COMMUNITIES))
            or self._atlas.get_community(name, field="community")  # repeats the first lookup, only to raise `Wrong`
        )

    def _infer_community_from_address(self, text: str) -> Place:
        """Return the community named in full in an address, else the list's chosen one, else one named in short."""
        mentioned = [place for place in self._communities if place.name in text]
        # A name that is part of another mentioned one does not count.
        named_in_full = [
            place for place in mentioned if not any(place.name in other.name for other in mentioned if other != place)
        ]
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

        rest = text  # what follows the names of the sub-district and the community
        for name in (self._street_name, community.name, _get_short_name(community)):
            if name:
                _before, _name, after_name = rest.partition(name)
                rest = after_name or rest
        return find_place_by_description(community.path, text) or find_place_by_description(community.path, rest)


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
