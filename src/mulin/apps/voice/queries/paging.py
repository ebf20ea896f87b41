"""Paging and sorting of long lists. Rows are found by their keys alone; only those shown are read whole."""

from __future__ import annotations

from collections.abc import Mapping
from typing import TypeVar, cast

from django.core.paginator import Page, Paginator
from django.db.models import F, Model, OrderBy, QuerySet

Row = TypeVar("Row", bound=Model)
# The columns by which the desk's lists sort.
PILE = {"number": ("number",), "due": ("due",), "place": ("door",), "words": ("words__text",), "channel": ("way",)}
MATTERS = {
    "number": ("thread__number",),
    "title": ("title",),
    "step": ("phase", "outcome"),
    "due": ("due_at",),
    "holder": ("holder__name",),
}


def part(rows: QuerySet[Row], start: int, stop: int) -> QuerySet[Row]:
    """Some rows of a long ordered list. What is passed over is walked in the index, or sorted as bare keys."""
    return rows.filter(pk__in=rows.values("pk")[start:stop])


class Deep(Paginator):  # type: ignore[type-arg]  # generic only in the stubs
    """A paginator whose five-hundredth page costs little more than the first."""

    def page(self, number: int | str) -> Page:  # type: ignore[type-arg]
        """One page."""
        number = self.validate_number(number)
        start = (number - 1) * self.per_page
        rows = cast("QuerySet[Model]", self.object_list)
        return Page(part(rows, start, start + self.per_page), number, self)


def order(columns: Mapping[str, tuple[str, ...]], asked: str) -> list[OrderBy]:
    """The order that was asked for (`-due` is `due` backwards), empty cells last; nothing for a column there is not."""
    names = columns.get(asked.removeprefix("-"), ())
    return [OrderBy(F(name), descending=asked.startswith("-"), nulls_last=True) for name in names]
