"""Parsing of a hotline ticket's hand-over time and deadline."""

from __future__ import annotations

import re
from collections.abc import Sequence
from datetime import datetime, time

from mulin.apps.voice.hotline_headings import PASSED_ON
from mulin.apps.voice.rules import deadlines
from mulin.core import parsing
from mulin.core.dates import end_of_day
from mulin.core.imports.questions import ImportDraft
from mulin.core.records.calendar import load_working_calendar
from mulin.core.refusals import Refusal
from mulin.core.spreadsheet.vocabulary import normalize_heading

_HANDOVER_HEADINGS = [f"{word}{kind}" for kind in ("时间", "日期") for word in (*PASSED_ON, "派发", "下派")]
_TIME_SPAN = re.compile(r"(\d{1,3})\s*个?(工作日|自然日|小时|天|日)内?")  # a count and a unit: 5个工作日内
_ALLOWANCE_FIELDS = {"工作日": "working_days", "小时": "hours"}  # the other units are calendar days


def find_column_by_headings(head: Sequence[str], headings: Sequence[str]) -> int | None:
    """Return the column with the first of some headings that a list has."""
    keys = [normalize_heading(heading) for heading in head]
    return next((keys.index(heading) for heading in headings if heading in keys), None)


def read_handover_times(draft: ImportDraft) -> None:
    """Give each row its ticket's hand-over time, whose column may also be that of the call times."""
    if (column := find_column_by_headings(draft.sheet.head, _HANDOVER_HEADINGS)) is not None:
        draft.mark_columns_read(column)
        for line in draft.sheet.lines:
            draft.set_text(line.number, "handed_at", line.cells[column].text)


def parse_handover_time(text: str) -> datetime | None:
    """Parse a ticket's hand-over time; return None if it is empty or unreadable."""
    if not text:
        return None
    try:
        return parsing.parse_typed_datetime(text, twenty_four=True)
    except Refusal:
        return None


def parse_ticket_deadline(text: str, start: datetime | None) -> datetime | None:
    """Parse a deadline given as a time, a day, or a span such as 5个工作日 from `start`; None if unreadable."""
    text = parsing.normalize_input(text).strip()
    if span := _TIME_SPAN.fullmatch(text):
        count, unit = span.groups()
        field_name = _ALLOWANCE_FIELDS.get(unit, "days")
        allowance = deadlines.TimeAllowance(**{field_name: int(count)})
        return deadlines.add_time_allowance(start, allowance, load_working_calendar()) if start else None

    moment = parse_handover_time(re.sub("(?:之前|以前|前)$", "", text))  # without a closing "before"
    if moment is None:
        return None

    is_whole_day = moment.time() in {time(0), time(23, 59), time(23, 59, 59)}  # a date alone is read as 0:00
    return end_of_day(moment.date()) if is_whole_day else moment
