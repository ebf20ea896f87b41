"""The deadline of a voice or matter, which may be a moment within a day."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime

from mulin.core.dates import to_deadline_day, to_local_date
from mulin.core.i18n.date_formats import format_deadline
from mulin.core.workbench import Cell, build_due_cell, build_hours_late_cell


def build_deadline_cell(end: datetime | None, now: datetime) -> Cell:
    """Build a list cell with the time left or overdue, and the deadline's date or time below it."""
    if end is None:
        return Cell()

    last_day = to_deadline_day(end)
    today = to_local_date(now)
    cell = replace(build_due_cell(last_day, today), note=format_deadline(end))
    passed_today = end <= now and last_day == today
    if not passed_today:
        return cell

    late_cell = build_hours_late_cell(end, now)
    return replace(cell, text=late_cell.text, style=late_cell.style)
