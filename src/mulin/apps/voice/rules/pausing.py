"""State transitions for pausing and resuming a matter's clock, and for escalating an overdue matter."""

from __future__ import annotations

from dataclasses import replace
from datetime import date, datetime, timedelta
from typing import Any

from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.voice.rules import deadlines
from mulin.apps.voice.rules.act_times import DONE_AT, get_act_day, get_act_time, require_not_before
from mulin.apps.voice.rules.state import LIVE, MatterState, parse_entry_date, parse_entry_datetime
from mulin.core.dates import end_of_day, to_deadline_day
from mulin.core.records.writing import EntryData
from mulin.core.refusals import Refusal, require

NO_PAUSE: dict[str, Any] = {"paused_until": None, "paused_at": None, "unpaused_due": None}  # no pause is running
# The listed reasons for a pause: a local default, printed where it is used.
PAUSE_REASONS = {
    "season": gettext_lazy("受季节或天气影响"),
    "approval": gettext_lazy("等待上级批复"),
    "material": gettext_lazy("等待材料到货"),
    "party": gettext_lazy("等待当事人配合"),
    "procedure": gettext_lazy("正在履行法定程序"),
}


def _require_pause_within_limit(state: MatterState, until: date, days: int) -> None:
    if state.pause_limit is None or state.paused_days + days <= state.pause_limit:
        return

    days_left = state.pause_limit - state.paused_days
    require(days_left > 0, _("此类事项累计最多挂起 %(most)s 天，已达上限。") % {"most": state.pause_limit})
    text = _("此类事项累计最多挂起 %(most)s 天，剩余 %(left)s 天，最晚可挂起至 %(day)s。")
    excess_days = days - days_left
    latest_day = until - timedelta(days=excess_days)
    raise Refusal(text % {"most": state.pause_limit, "left": days_left, "day": latest_day})


def apply_clock_paused(state: MatterState, entry: EntryData) -> MatterState:
    """Pause a matter's clock until a date, within its response class's total pause allowance.

    The payload has these keys:

    - "until" is the last day of the pause.
    - "due" is the matter's extended deadline. Entries from earlier releases lack it.
    - "days" has the extended dates of the open commitments, if there are any; see `_reschedule_matter`.
    """
    due = state.due
    if due is None:
        raise Refusal(_("该事项当前未在计时。"))

    paused_at = get_act_time(entry)
    until = parse_entry_date(entry.payload["until"])
    require(end_of_day(until) > paused_at, _("挂起截止日期不能早于今天。"))

    pause_length = deadlines.count_pause_days(paused_at, until)
    _require_pause_within_limit(state, until, pause_length)

    if "due" in entry.payload:
        extended_due = parse_entry_datetime(entry.payload["due"])
        require(extended_due >= due, _("挂起不能使办理时限提前。"))
    else:
        extended_due = deadlines.extend_legacy_deadline(due, at=paused_at, until=until)

    return replace(
        _reschedule_matter(state, entry, matter_due=extended_due),
        paused_until=until,
        paused_at=paused_at,
        paused_days=state.paused_days + pause_length,
        unpaused_due=due,
        escalation_steps=0,  # no level above has been told that the new deadline was missed
    )


def _reschedule_matter(state: MatterState, entry: EntryData, *, matter_due: datetime | None) -> MatterState:
    """Set a matter's deadline and the dates of its commitments after a pause or resume entry.

    A commitment is a unit's promise to do something by a date. If the payload has "days", which maps commitment ids to
    their new dates, the nearest commitment sets the deadline. Otherwise the deadline is `matter_due`.
    """
    shifted = _shift_commitment_dates(state, entry)
    has_commitment_dates = "days" in entry.payload
    return replace(shifted, due=shifted.nearest_due if has_commitment_dates else matter_due)


def _shift_commitment_dates(state: MatterState, entry: EntryData) -> MatterState:
    """Give commitments the dates in a pause or resume entry.

    A commitment that a pause moves keeps its former date in `unpaused_due`, from which an early resume counts again.
    No other commitment has one, so that resuming moves only those that this pause moved.
    """
    new_dates = {promise_id: parse_entry_date(day) for promise_id, day in entry.payload.get("days", {}).items()}
    is_pausing = entry.verb == "paused"

    commitments = []
    for commitment in state.commitments:
        if commitment.id in new_dates:
            unpaused = commitment.due if is_pausing else None
            commitments.append(commitment.with_due_date(new_dates[commitment.id], unpaused_due=unpaused))
        else:
            commitments.append(replace(commitment, unpaused_due=None))
    return replace(state, commitments=tuple(commitments))


def _compute_deadline_after_early_resume(
    state: MatterState, entry: EntryData, paused_due: datetime, until: date
) -> datetime:
    """Return the deadline for a pause that ends early; `paused_due` is the one extended by the whole planned pause.

    The payload's "due" is the shortened deadline. It must lie between the deadline before the pause (`unpaused_due`)
    and `paused_due`.
    """
    is_from_earlier_release = "due" not in entry.payload
    if is_from_earlier_release:
        return deadlines.shorten_legacy_deadline(paused_due, at=entry.at, until=until)

    if not entry.payload["due"]:  # "" keeps the deadline, as when a new one was set during the pause
        return paused_due

    due = parse_entry_datetime(entry.payload["due"])
    require(state.unpaused_due and state.unpaused_due <= due <= paused_due, _("时限计算有误。"))
    return due


def _count_unused_pause_days(state: MatterState, until: date, resumed_at: datetime) -> int:
    if state.paused_at is None:
        return 0
    planned_days = deadlines.count_pause_days(state.paused_at, until)
    return planned_days - deadlines.count_elapsed_pause_days(state.paused_at, resumed_at)


def apply_clock_resumed(state: MatterState, entry: EntryData) -> MatterState:
    """Resume a matter's paused clock.

    Pausing extended the deadline by the whole planned pause, so a pause that ends early gives back its unused days.
    """
    resumed_at = get_act_time(entry)
    until = state.paused_until or resumed_at.date()  # the fallback is only for the type checker
    if DONE_AT in entry.payload and state.paused_at:
        require_not_before(get_act_day(entry), state.paused_at, _("日期不能早于挂起日期（%(day)s）。"))

    is_early = end_of_day(until) > resumed_at
    if state.due is None or not is_early:  # there is nothing to give back
        return replace(_reschedule_matter(state, entry, matter_due=state.due), **NO_PAUSE)

    shortened_due = _compute_deadline_after_early_resume(state, entry, paused_due=state.due, until=until)
    unused_days = _count_unused_pause_days(state, until, resumed_at=resumed_at)
    rescheduled = _reschedule_matter(state, entry, matter_due=shortened_due)
    return replace(rescheduled, **NO_PAUSE, paused_days=state.paused_days - unused_days)


def apply_holiday_skipped(state: MatterState, entry: EntryData) -> MatterState:
    """Move a deadline because of a holiday, unless a corrected day has since given the matter another one."""
    old_day = parse_entry_date(entry.payload["was"])
    if state.due is None or to_deadline_day(state.due) != old_day:
        return state
    return replace(state, due=state.due + (parse_entry_date(entry.payload["due"]) - old_day))


def apply_overdue_escalated(state: MatterState, entry: EntryData) -> MatterState:
    """Record that an overdue matter was reported to the next level up."""
    # The entry names the deadline that was reported, since a corrected day may have moved it afterwards.
    due = parse_entry_datetime(entry.payload["due"]) if entry.payload.get("due") else state.due
    require(state.phase in LIVE and due and due <= entry.at, _("该事项未逾期。"))
    next_step = state.escalation_steps + entry.payload.get("skipped", 0) + 1  # levels not above the responsible unit
    require(entry.payload["step"] == next_step, _("逾期须逐级上报，不能重复或越级。"))
    return replace(state, escalation_steps=next_step)
