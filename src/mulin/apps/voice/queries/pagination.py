"""Paging of long lists. Rows are found by their keys alone; only those shown are read whole."""

from __future__ import annotations

from typing import cast

from django.core.paginator import Page, Paginator
from django.db.models import Model, QuerySet


def slice_by_primary_keys[Row: Model](rows: QuerySet[Row], start: int, stop: int) -> QuerySet[Row]:
    """Return a slice of a long ordered queryset, skipping earlier rows by their keys without reading them whole."""
    return rows.filter(pk__in=rows.values("pk")[start:stop])


class DeepPaginator(Paginator):  # type: ignore[type-arg]  # generic only in the stubs
    """A paginator whose five-hundredth page costs little more than the first."""

    def page(self, number: int | str) -> Page:  # type: ignore[type-arg]
        """Return one page, selecting its rows by primary key."""
        number = self.validate_number(number)
        start = (number - 1) * self.per_page
        rows = cast("QuerySet[Model]", self.object_list)
        return Page(slice_by_primary_keys(rows, start, start + self.per_page), number, self)
