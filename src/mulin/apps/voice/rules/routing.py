"""Choosing the responsible unit: the nearest place's route wins, and a category's route beats a general one."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Protocol


class RouteLike(Protocol):
    """The attributes needed to choose between rules that route matters to units."""

    @property
    def place_path(self) -> str:
        """Return the path of the place at and below which the rule for routing matters applies."""
        ...

    @property
    def category(self) -> str:
        """Return the category of matters that the routing rule covers; empty means all categories."""
        ...


def choose_assignment_route[AnyRoute: RouteLike](ways: Iterable[AnyRoute], path: str, category: str) -> AnyRoute | None:
    """Return the most specific routing rule for a category at a place, or None if the office is responsible."""

    def rank_by_specificity(route: AnyRoute) -> tuple[int, bool]:
        place_depth = len(route.place_path)
        has_category = route.category != ""
        return place_depth, has_category

    fitting = [route for route in ways if path.startswith(route.place_path) and route.category in {"", category}]
    return max(fitting, key=rank_by_specificity, default=None)
