"""When the step behind a register entry happened, as opposed to when it was typed.

An entry's `at` is always the time of typing. A step that happened earlier has that moment in its payload.
"""

from __future__ import annotations

from datetime import date, datetime

from django.utils.translation import gettext as _

from mulin.core.dates import start_of_day, to_local_date, to_local_time
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.records.writing import EntryData
from mulin.core.refusals import Refusal, require

DONE_AT = "done_at"


def get_act_time(entry: EntryData) -> datetime:
    """Return when an entry's step happened."""
    moment = entry.payload.get(DONE_AT) or entry.payload.get("heard_at")
    return datetime.fromisoformat(moment) if moment else entry.at


def get_act_day(entry: EntryData) -> date:
    """Return the day on which an entry's step happened."""
    return to_local_date(get_act_time(entry))


def is_entered_late(entry: EntryData) -> bool:
    """Return whether a step was typed on a later day than it happened (补记)."""
    return get_act_day(entry) < to_local_date(entry.at)


def build_act_payload(done_at: datetime | None) -> dict[str, str]:
    """Return the part of a payload that dates a step back, in local time so that queries can read its day."""
    return {DONE_AT: to_local_time(done_at).isoformat()} if done_at else {}


def require_not_before(day: date, earliest: datetime, message: str) -> None:
    """Refuse a day before that of an earlier step; `message` names that day as `%(day)s`."""
    earliest_day = to_local_date(earliest)
    if day < earliest_day:
        raise Refusal(message % {"day": format_short_date(earliest_day)})


def place_on_day(day: date | None, *, after: datetime, now: datetime) -> datetime | None:
    """Return the moment of a step on an earlier day, or None if it happens now.

    The hour is unknown, so the step gets the day's first moment that does not precede the step before it.
    """
    today = to_local_date(now)
    if day is None or day == today:
        return None
    require(day < today, _("日期不能晚于今天。"))
    return max(start_of_day(day), after)


def date_step_on_voice(day: date | None, *, heard_at: datetime, now: datetime) -> datetime | None:
    """Return the moment of an earlier day's step on a resident's report, or None if it happens now."""
    done_at = place_on_day(day, after=heard_at, now=now)
    if day and done_at:
        require_after_hearing(day, heard_at)
    return done_at


def require_after_hearing(day: date, heard_at: datetime) -> None:
    """Refuse a step on a resident's report before the day on which that was heard."""
    require_not_before(day, heard_at, _("日期不能早于反映日期（%(day)s）。如反映日期有误，请先更正。"))


def require_within_round(day: date, clock_start: datetime) -> None:
    """Refuse a step on a matter before the day on which its clock started."""
    require_not_before(day, clock_start, _("日期不能早于受理或重办日期（%(day)s）。如该日期有误，请先更正。"))


def require_after_linking(day: date, linked_at: datetime) -> None:
    """Refuse a step that moves a report between matters before the day on which it, or a matter, was accepted."""
    require_not_before(day, linked_at, _("日期不能早于受理或合并日期（%(day)s）。如该日期有误，请先更正。"))


def require_after_result(day: date, reported_at: datetime) -> None:
    """Refuse an evaluation before the day of the result that it is about."""
    require_not_before(day, reported_at, _("回访日期不能早于办结日期（%(day)s）。如办结日期有误，请先更正。"))


def compute_clock_start(*, heard_at: datetime, recorded_at: datetime, accepted_at: datetime | None) -> datetime:
    """Return from when a report's time limit runs.

    That is its recording, since a note may lie in a box for days. But a report that was accepted before it was
    recorded was in the community's hands all along. `accepted_at` is None if it is accepted now.
    """
    return heard_at if accepted_at and to_local_date(accepted_at) < to_local_date(recorded_at) else recorded_at
