"""Deadlines of matters: computing, pausing and resuming them, and escalating overdue matters.

`state.due` is the deadline in force, which may be an earlier one that a hotline has set. `state.own_due` is the
matter's own deadline, ignoring any hotline's. Both are None while no deadline applies. A pause only extends them.
"""

from __future__ import annotations

from datetime import date, datetime, timedelta
from functools import partial
from typing import Any

from django.db.models import Exists, OuterRef, QuerySet
from django.utils.translation import gettext as _

from mulin.apps.voice.actions.escalations import (
    count_steps_passed,
    get_escalation_threshold_hours,
    get_last_escalation_step,
)
from mulin.apps.voice.actions.projection import save_commitment_dates
from mulin.apps.voice.actions.transition import MatterTransaction, lock_matter, matter_transaction
from mulin.apps.voice.models import Commitment, Matter, ResponseClass
from mulin.apps.voice.queries.dispatches import is_viewer_of_unit
from mulin.apps.voice.queries.next_steps import list_office_grants
from mulin.apps.voice.rules import deadlines
from mulin.apps.voice.rules.commitments import NEAREST_DEADLINE_MARKER
from mulin.apps.voice.rules.guards import require_step_possible
from mulin.apps.voice.rules.matter import LIVE, UNANSWERED, MatterState, Phase
from mulin.apps.voice.rules.pausing import PAUSE_REASONS
from mulin.apps.voice.rules.state import DANGER_CLASS
from mulin.core.dates import end_of_day, to_deadline_day, to_local_date
from mulin.core.events import MatterLate, publish_event
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.groups.queries import get_community_committee, get_subdistrict_office
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.records.calendar import get_cached_calendar, load_working_calendar
from mulin.core.records.workdays import WorkingCalendar
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import Refusal

MAX_DUE_DISTANCE = timedelta(days=3 * 366)


def clean_due_date(day: date, locked: MatterTransaction) -> str:
    """Return a due date in ISO form for an entry; refuse one before its step or more than three years ahead."""
    today = to_local_date(locked.writer.now)
    named_on = to_local_date(locked.acted_at)
    if day < named_on < today:
        raise Refusal(_("期限不能早于发生日期（%(day)s）。") % {"day": format_short_date(named_on, today)})
    if day < named_on:
        raise Refusal(
            _("%(day)s已过，请填写今天（%(today)s）或之后的日期。")
            % {"day": format_short_date(day, today), "today": format_short_date(today, today)}
        )
    if day > today + MAX_DUE_DISTANCE:
        raise Refusal(
            _("%(day)s超出范围，请核对年份。最晚可填%(last)s。")
            % {"day": format_short_date(day, today), "last": format_short_date(today + MAX_DUE_DISTANCE, today)}
        )
    return day.isoformat()


def get_response_class_on_date(code: str, day: date) -> ResponseClass:
    """Return the version of a response class (a matter's time limit) that is in force on a day."""
    versions = ResponseClass.objects.filter(code=code, starts_on__lte=day).exclude(ends_on__lt=day)
    response_class = versions.order_by("-starts_on").first()
    if response_class is None:
        raise Refusal(_("请选择办理时限。"))
    return response_class


def _get_response_class(state: MatterState) -> ResponseClass:
    return ResponseClass.objects.get(code=state.klass, starts_on=state.klass_from)


def get_matter_response_class(locked: MatterTransaction) -> ResponseClass:
    """Return the version of the response class (time limit) under which a matter was opened."""
    return _get_response_class(locked.state)


def _find_working_calendar(response_class: ResponseClass) -> WorkingCalendar | None:
    return load_working_calendar() if response_class.working_days else None


def compute_response_deadline(row: ResponseClass, start: datetime) -> datetime:
    """Return when the time allowed by a response class runs out, counted from `start`.

    Only a danger's time ends on a holiday.
    """
    calendar = _find_working_calendar(row) or get_cached_calendar()
    deadline = deadlines.add_time_allowance(start, row.allowance, calendar)
    return deadline if row.code == DANGER_CLASS else calendar.postpone_deadline(deadline)


def compute_deadline_with_older_voice(locked: MatterTransaction, recorded_at: datetime) -> str:
    """Return a matter's ISO deadline once an older resident's report joins it, or "" if it is unaffected.

    The time for a unit's first answer counts from the matter's oldest report, so an older one brings the deadline
    forward. For example, a report that is two days older moves a deadline of 10 March to 8 March. If a pause had
    extended it to 13 March, it keeps that extension and becomes 11 March.
    """
    state = locked.state
    due = state.own_due
    # After an answer, the deadline is the date that the unit named. After a reopening, it counts from the reopening.
    awaits_first_answer = state.phase in UNANSWERED and state.round <= 1
    if due is None or not awaits_first_answer:
        return ""
    if recorded_at >= state.clock_start:
        return ""

    response_class = get_matter_response_class(locked)
    due_from_old_start = compute_response_deadline(response_class, state.clock_start)
    due_from_new_start = compute_response_deadline(response_class, recorded_at)
    # This moves `due` by the difference between the other two deadlines.
    shifted_due = deadlines.shift_deadline_to_new_start(due, was=due_from_old_start, now=due_from_new_start)
    return min(shifted_due, due).isoformat()  # linking a report may never postpone a deadline


def compute_dates_after_pause(state: MatterState, until: date, now: datetime) -> dict[str, Any]:
    """Return a pause's payload: the matter's later deadline ("due") and each open commitment's later day ("days")."""
    if state.own_due is None:
        return {}  # the clock is not running, so `apply_entry` will refuse the pause

    response_class = _get_response_class(state)
    calendar = _find_working_calendar(response_class)
    extend_deadline = partial(deadlines.extend_deadline_for_pause, at=now, until=until, working=calendar)
    due = extend_deadline(state.own_due)
    if state.phase in UNANSWERED and response_class.code != DANGER_CLASS:
        due = get_cached_calendar().postpone_deadline(due)

    dates: dict[str, Any] = {"due": due.isoformat()}
    if state.open_commitments:
        dates["days"] = {
            commitment.id: to_deadline_day(extend_deadline(end_of_day(commitment.due))).isoformat()
            for commitment in state.open_commitments
        }
    return dates


def require_matter_pausable(matter: Matter, by: Viewer) -> None:
    """Refuse to pause a clock that is not running, or that runs for the viewer's own unit."""
    require_step_possible(matter, "paused")

    open_commitments = matter.commitments.filter(round=matter.round, delivered_at=None, dropped_at=None)
    owes_work = matter.phase == Phase.PROMISED and open_commitments.filter(owner__uuid__in=by.groups).exists()
    if owes_work or is_viewer_of_unit(by, matter.holder):
        raise Refusal(_("承办单位不能自行挂起，请联系社区办理。"))


def pause_matter_clock(
    *, number: str, reason: str, until: date, text: str, by: Viewer, now: datetime, on: date | None = None
) -> Matter:
    """Pause a matter's clock until a date, for a listed reason; the reason, date and actor are public."""
    if reason not in PAUSE_REASONS:
        raise Refusal(_("请从列表中选择挂起理由。"))

    with matter_transaction(number, "matter.open", by=by, now=now, on=on) as locked:
        require_matter_pausable(locked.matter, by)

        payload: dict[str, Any] = {"reason": reason, "until": clean_due_date(until, locked), "text": text.strip()}
        payload |= compute_dates_after_pause(locked.state, until, locked.acted_at)
        locked.apply_entry("paused", payload)
        save_commitment_dates(locked.matter, locked.state)
        return locked.save_and_notify()


def resume_matter_clock(*, number: str, by: Viewer, now: datetime, on: date | None = None) -> Matter:
    """Resume the paused clock of a matter."""
    with matter_transaction(number, "matter.open", by=by, now=now, on=on) as locked:
        resume_locked_matter_clock(locked, locked.acted_at)
        return locked.save_and_notify()


def compute_dates_after_resuming(state: MatterState, now: datetime) -> dict[str, Any]:
    """Return the dates that a "resumed" entry changes, which are none unless the pause ends ahead of time.

    Pausing moved every date on by the whole planned pause. The new dates start again from `unpaused_due`, the date
    without the pause, and add only the time that was really paused.

    "days" holds the commitments' new dates, of which the nearest becomes the matter's deadline. If no commitment was
    moved by the pause, "due" holds the new deadline instead.
    """
    if state.paused_at is None or state.paused_until is None or now >= end_of_day(state.paused_until):
        return {}

    calendar = _find_working_calendar(_get_response_class(state))
    resume_deadline = partial(deadlines.compute_resumed_deadline, paused_at=state.paused_at, at=now, working=calendar)
    commitment_days = {
        commitment.id: to_deadline_day(resume_deadline(end_of_day(commitment.unpaused_due))).isoformat()
        for commitment in state.open_commitments
        if commitment.unpaused_due
    }
    if commitment_days:
        return {"days": commitment_days}
    if state.unpaused_due is not None:
        return {"due": resume_deadline(state.unpaused_due).isoformat()}
    return {}


def resume_locked_matter_clock(locked: MatterTransaction, now: datetime) -> None:
    """End the pause of a matter that is already locked; the caller saves it."""
    # An entry without the key "due" is read as one of an earlier release, so "" is written if there is no new deadline.
    locked.apply_entry("resumed", {"due": "", **compute_dates_after_resuming(locked.state, now)})
    save_commitment_dates(locked.matter, locked.state)


def _get_last_step_with_recipient(now: datetime) -> int:
    """Return the highest step of escalation at which somebody would get the task."""
    has_office_staff = list_office_grants(to_local_date(now)).exists()
    return get_last_escalation_step() if has_office_staff else deadlines.COMMUNITY


def _list_overdue_matters(now: datetime) -> QuerySet[Matter, tuple[str, str, date, datetime | None, int, str]]:
    """Return the overdue matters that can still be escalated; `told` is how many steps have been taken."""
    late = Matter.objects.filter(phase__in=[*LIVE], due_at__lte=now, told__lt=get_last_escalation_step())
    return late.order_by("pk").values_list("thread__number", "klass", "klass_from", "due_at", "told", "holder__kind")


def resume_expired_pauses(*, now: datetime) -> int:
    """Resume every matter whose pause is over and return how many. Runs every minute; safe to repeat."""
    resumed_count = 0
    expired = Matter.objects.filter(paused_until__lt=to_local_date(now), phase__in=[*LIVE])
    for number in expired.order_by("pk").values_list("thread__number", flat=True):
        with write_to_register(by=SYSTEM, now=now) as writer:
            locked = lock_matter(writer, number)
            if locked.state.paused_until is not None and end_of_day(locked.state.paused_until) <= now:
                resume_locked_matter_clock(locked, now)
                locked.save_and_notify()
                resumed_count += 1
    return resumed_count


def escalate_overdue_matters(*, now: datetime) -> int:
    """Escalate each overdue matter whose next step is due, and return the number of steps taken.

    A run takes one step per matter: after a night's downtime the steps follow one another and none is
    skipped. Runs every minute; safe to repeat.
    """
    _record_missed_commitments(now)

    overdue = _list_overdue_matters(now)
    if not overdue:
        return 0

    response_classes = {(row.code, row.starts_on): row for row in ResponseClass.objects.all()}
    last_step = _get_last_step_with_recipient(now)
    steps = 0
    for number, code, starts_on, due, told, holder_kind in overdue:
        steps_taken = count_steps_passed(told, holder_kind)
        thresholds = get_escalation_threshold_hours(response_classes[code, starts_on])
        if steps_taken < last_step and deadlines.is_escalation_due(due, steps_taken, thresholds, now=now):
            with write_to_register(by=SYSTEM, now=now) as writer:
                steps += _escalate_overdue_matter_one_level(lock_matter(writer, number), now)
    return steps


def _list_matters_with_missed_commitment(now: datetime, today: date) -> QuerySet[Matter, str]:
    """Return the numbers of matters that are not overdue although one of their commitments is.

    Earlier releases took the farthest commitment's date as the matter's deadline, so only their matters can be in
    this state. Now the nearest date is the deadline.
    """
    owed = Commitment.objects.filter(
        matter=OuterRef("pk"), round=OuterRef("round"), delivered_at=None, dropped_at=None, due_on__lt=today
    )
    matters = Matter.objects.filter(Exists(owed), phase=Phase.PROMISED, paused_until=None, due_at__gt=now)
    return matters.order_by("pk").values_list("thread__number", flat=True)


def _record_missed_commitments(now: datetime) -> None:
    """Make the matters of earlier releases overdue if one of their commitments has been missed.

    Applying a "missed" entry recomputes the matter's deadline. `NEAREST_DEADLINE_MARKER` in its payload selects the
    present rule, by which the nearest open commitment, and so the missed one, sets the deadline.
    """
    for number in _list_matters_with_missed_commitment(now, to_local_date(now)):
        with write_to_register(by=SYSTEM, now=now) as writer:
            locked = lock_matter(writer, number)
            locked.apply_entry("missed", {**NEAREST_DEADLINE_MARKER}, on_behalf_of="")
            locked.save_and_notify()


def _escalate_overdue_matter_one_level(locked: MatterTransaction, now: datetime) -> int:
    """Tell the next level that a matter is overdue; return the number of steps taken, 1 or 0."""
    state = locked.state
    matter = locked.matter

    # Checked again under the lock: the caller chose the matter from an unlocked query.
    if state.phase not in LIVE or state.is_held_back:
        return 0
    thresholds = get_escalation_threshold_hours(get_matter_response_class(locked))
    steps_passed = count_steps_passed(state.escalation_steps, matter.holder.kind)
    # Whoever enters a matter late needs time to enter the rest of it, so the waits count from then.
    overdue_since = max(state.due, state.entered_late_at) if state.due and state.entered_late_at else state.due
    if not deadlines.is_escalation_due(overdue_since, steps_passed, thresholds, now=now):
        return 0

    step = steps_passed + 1
    recipient = get_community_committee(matter.place_path) if step == deadlines.COMMUNITY else get_subdistrict_office()
    recipient_name = recipient.name
    if step == deadlines.LEADERS:
        recipient_name += deadlines.LEADERS_SUFFIX
    payload = {
        "step": step,
        "to": str(recipient.uuid),
        "to_name": recipient_name,
        "due": state.due.isoformat() if state.due else "",
    }
    if steps_passed > state.escalation_steps:
        payload["skipped"] = steps_passed - state.escalation_steps

    locked.apply_entry("late_told", payload, on_behalf_of="")
    locked.save_and_notify()
    publish_event(MatterLate(matter.thread.number, step, str(recipient.uuid), now))
    return 1
