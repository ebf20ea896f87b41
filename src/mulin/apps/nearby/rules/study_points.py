"""The map points inside a study's stored question and answer."""

from __future__ import annotations

import re
from collections.abc import Callable
from typing import Any

from mulin.core.places.geometry import Point

SITE_LISTS = ("only", "must", "never")  # of a question; a site is a building's path or "longitude,latitude"
RESULT_LISTS = ("sites", "others")  # of an answer
_POINT_KEY = re.compile(r"(-?\d{1,10}),(-?\d{1,10})")


def convert_study_points(stored: dict[str, Any], convert: Callable[[Point], Point]) -> dict[str, Any]:
    """Return a question or answer with each point converted.

    >>> convert_study_points({"only": ["1,2", "BG/GH/3/"], "sites": [{"key": "1,2", "at": [1, 2]}]}, lambda _: (5, 6))
    {'only': ['5,6', 'BG/GH/3/'], 'sites': [{'key': '5,6', 'at': [5, 6]}]}
    >>> convert_study_points({"at": [1, 2], "area_m2": 500}, lambda _: (5, 6))
    {'at': [5, 6], 'area_m2': 500}
    """

    def convert_site(site: str) -> str:
        match = _POINT_KEY.fullmatch(site)
        if match is None:
            return site
        return ",".join(map(str, convert((int(match[1]), int(match[2])))))

    def convert_value(name: str, value: Any) -> Any:
        if name == "at":
            return list(convert(tuple(value)))
        if name == "key":
            return convert_site(value)
        if name in SITE_LISTS:
            return [convert_site(site) for site in value]
        if name in RESULT_LISTS:
            return [convert_study_points(site, convert) for site in value]
        return value

    return {name: convert_value(name, value) for name, value in stored.items()}
