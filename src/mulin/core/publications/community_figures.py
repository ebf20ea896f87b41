"""The figures of the table 各社区: each has one counter, which the summary and the monthly report call too.

A counter groups by community, by the day and place of the event, in a number of queries that does not grow with the
communities. This module is private.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass
from typing import Any

from django.db.models import TextChoices
from django.utils.translation import pgettext_lazy

from mulin.core.publications.results import ResultScope
from mulin.core.registry import Registry
from mulin.core.workbench.action_pages import Text
from mulin.core.workbench.columns import Column, Rows


class FigureGroup(TextChoices):
    """The headings above the table's columns, in their order."""

    ROLL = "roll", ""
    REQUESTS = "requests", pgettext_lazy("figure", "诉求")
    VISITS = "visits", pgettext_lazy("figure", "走访帮扶")
    MEETINGS = "meetings", pgettext_lazy("figure", "党建议事")
    ACTIVITIES = "activities", pgettext_lazy("figure", "活动")
    OFFICE = "office", pgettext_lazy("figure", "街道")


@dataclass(frozen=True)
class FigureCounts:
    """A figure by community; what happened in none stands under the sub-district's path.

    `known_in` has the communities for which it can be known, unless that is all of them. `total` is given where one
    record counts for several communities, so that the figure of the whole is not their sum.
    """

    by_community: Counter[str]
    known_in: Collection[str] | None = None
    total: int | None = None

    def find_count(self, path: str) -> int | None:
        """Return a community's figure, or None if it cannot be known."""
        is_known = self.known_in is None or path in self.known_in
        return self.by_community[path] if is_known else None

    def find_total(self) -> int | None:
        """Return the figure of the whole scope, or None if it cannot be known anywhere."""
        if self.total is not None:
            return self.total

        is_known = self.known_in is None or bool(self.known_in)
        return self.by_community.total() if is_known else None


@dataclass(frozen=True)
class FigureRecords:
    """Those of a figure's records that the viewer may see, as a staff list takes them.

    `amount` is what they add to the figure, where that is not their number.
    """

    rows: Rows
    columns: Sequence[Column]
    prepare: Callable[[list[Any]], Sequence[Any]] = list
    amount: int | None = None


@dataclass(frozen=True, kw_only=True)
class CommunityFigure:
    """One column of the table.

    Its `name` stands in addresses. `unit` is a Chinese measure word, which English does without. `practice` is the
    switch without which nothing is recorded. A figure `in_minutes` is shown in hours.
    """

    name: str
    label: Text
    unit: str
    definition: Text
    group: FigureGroup
    order: int
    count: Callable[[ResultScope], FigureCounts]
    list_records: Callable[[ResultScope], FigureRecords]
    practice: str = ""
    in_minutes: bool = False


_figures: Registry[str, CommunityFigure] = Registry()


def register(*figures: CommunityFigure) -> None:
    """Register columns of the table 各社区, each with its counter and the list of its records."""
    for figure in figures:
        _figures.add(figure.name, figure)


def list_figures() -> list[CommunityFigure]:
    """Return the figures in the order of their columns."""
    groups = list(FigureGroup)
    return sorted(_figures.values(), key=lambda figure: (groups.index(figure.group), figure.order))


def find_figure(name: str) -> CommunityFigure | None:
    return _figures.get(name)
