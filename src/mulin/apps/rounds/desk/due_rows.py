"""The due rows (到期提醒) on a table's page: a link for each column, a tag in each cell, and their filter."""

from __future__ import annotations

from datetime import date
from functools import cached_property

from django.db.models import Q
from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from mulin.apps.rounds.models import Table
from mulin.apps.rounds.queries.due_cells import describe_due_counts, select_due_cells
from mulin.apps.rounds.reminder_tasks import DUE
from mulin.core.workbench import ChoiceFilter, Link, build_any_choice_filter


class DueRows:
    """The rows of one table that are due today; an ended table and a former period have none."""

    def __init__(self, table: Table, today: date) -> None:
        self.table = table
        self.today = today
        self.titles = {column.key: column.title for column in table.columns}

    @cached_property
    def _days_left(self) -> dict[str, dict[int, int]]:
        """By column and row; negative for a day that is past."""
        reminders = [] if self.table.closed_at else list(self.table.reminders.filter(column__in=self.titles))
        if not reminders or self.table.is_former_period:
            return {}

        days_left = {}
        for reminder in reminders:
            cells = select_due_cells(reminder, self.today).values_list("shown_in", "number")
            days_left[reminder.column] = {row_id: (number or 0) - self.today.toordinal() for row_id, number in cells}
        return days_left

    def describe_column(self, key: str) -> str:
        """Return what 待办 says of a column, or "" if none of its rows is due."""
        days_left = self._days_left.get(key)
        if not days_left:
            return ""

        past_count = sum(days < 0 for days in days_left.values())
        return describe_due_counts(self.titles[key], past_count, len(days_left) - past_count)

    def list_links(self) -> list[Link]:
        """Return a link to the due rows of each column that has some."""
        return [Link(text, f"?{DUE}={key}") for key in self._days_left if (text := self.describe_column(key))]

    def list_tags(self, row_id: int, key: str) -> tuple[tuple[str, str], ...]:
        """Return the tag of a cell that is due, with its colour."""
        days = self._days_left.get(key, {}).get(row_id)
        if days is None:
            return ()
        if days < 0:
            return ((ngettext("逾期 %(n)s 天", "逾期 %(n)s 天", -days) % {"n": -days}, "urgent"),)
        return ((_("还有 %(n)s 天") % {"n": days} if days else _("今天到期"), "gold"),)

    @cached_property
    def filter(self) -> ChoiceFilter:
        """The filter for the due rows of a column."""
        keep_rows = build_any_choice_filter(lambda key: Q(pk__in=list(self._days_left.get(key, ()))))
        return ChoiceFilter(DUE, _("到期提醒"), self.titles.items(), apply=keep_rows)
