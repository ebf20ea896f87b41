"""Paths of places, such as `BG/GH/3/201/`: the codes from the sub-district down."""

from __future__ import annotations

from functools import lru_cache


def get_parent_path(path: str) -> str:
    """Return the path of a place's parent; the top of the tree gives "/", which no place has."""
    parent_path, _slash, _code = path.rstrip("/").rpartition("/")
    return f"{parent_path}/"


def list_path_prefixes(path: str) -> list[str]:
    """Return the paths of a place's ancestors and its own, from the sub-district down.

    >>> list_path_prefixes("BG/GH/3/")
    ['BG/', 'BG/GH/', 'BG/GH/3/']
    """
    codes = path.strip("/").split("/")
    return ["/".join(codes[: index + 1]) + "/" for index in range(len(codes))]


@lru_cache(maxsize=256)  # matching one row of a list asks for the same few paths a dozen times
def get_community_path(path: str) -> str:
    """Return the path of the community in which a place lies; the sub-district's own path is unchanged.

    >>> get_community_path("BG/GH/3/201/"), get_community_path("BG/")
    ('BG/GH/', 'BG/')
    """
    subdistrict_and_community = path.strip("/").split("/")[:2]
    return "/".join(subdistrict_and_community) + "/"
