"""The names of communities and villages and of their committees (居委会, 村委会)."""

from __future__ import annotations

import re

from mulin.core.places.models import Kind, Place

# 稻香居委会, 稻香社区居民委员会, 荷塘村委会, 荷塘村村民委员会
_COMMITTEE_ENDING = re.compile(r"(?:社区)?居(?:民委员|委)会$|村{1,2}(?:民委员|委)会$")
KINDS_BY_ENDING = {"社区": Kind.COMMUNITY, "村": Kind.VILLAGE}


def _get_place_ending(committee_ending: re.Match[str]) -> str:
    return "村" if "村" in committee_ending.group() else "社区"


def parse_community_name(typed: str) -> tuple[str, Kind | None]:
    """Return a community's name and kind from its own name or its committee's; no kind where the name is unclear.

    >>> [(name, kind and kind.value) for name, kind in map(parse_community_name, ("稻香居委会", "荷塘村", "桂花新村"))]
    [('稻香社区', 'community'), ('荷塘村', 'village'), ('桂花新村', None)]
    """
    name = _COMMITTEE_ENDING.sub(_get_place_ending, typed)
    if typed.endswith("新村"):  # usually a housing estate
        return name, None

    for ending, kind in KINDS_BY_ENDING.items():
        if name.endswith(ending) and name != ending:
            return name, kind
    return name, None


def build_committee_name(place: Place) -> str:
    """Return the usual name of a community's or village's committee."""
    return f"{place.name.removesuffix('村')}村委会" if place.kind == Kind.VILLAGE else f"{place.name}居委会"
