"""The deadline of a voice or matter, which may be a moment within a day."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime

from mulin.core.dates import to_deadline_day, to_local_date
from mulin.core.i18n.language import format_deadline
from mulin.core.workbench import Cell, build_due_cell, build_hours_late_cell


def build_deadline_cell(end: datetime | None, now: datetime) -> Cell:
    """Build a list cell with the time left or overdue, and the deadline's date or time below it."""
    if end is None:
        return Cell()

    cell = replace(build_due_cell(to_deadline_day(end), to_local_date(now)), note=format_deadline(end))
    if now < end or to_deadline_day(end) < to_local_date(now):
        return cell

    late_cell = build_hours_late_cell(end, now)
    return replace(cell, text=late_cell.text, style=late_cell.style)
