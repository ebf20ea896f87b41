"""Choosing the responsible unit: the nearest place's route wins, and a category's route beats a general one."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Protocol, TypeVar


class RouteLike(Protocol):
    """The attributes of a route that choosing between routes needs."""

    @property
    def place_path(self) -> str:
        """Return the path of the place at and below which the route applies."""
        ...

    @property
    def category(self) -> str:
        """Return the route's category; empty means all categories."""
        ...


AnyRoute = TypeVar("AnyRoute", bound=RouteLike)


def choose_route(ways: Iterable[AnyRoute], path: str, category: str) -> AnyRoute | None:
    """Return the most specific route for a category at a place, or None, in which case the office is responsible."""
    fitting = [way for way in ways if path.startswith(way.place_path) and way.category in {"", category}]
    return max(fitting, key=lambda way: (len(way.place_path), way.category != ""), default=None)
