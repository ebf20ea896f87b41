"""The rules of circulars, as pure functions."""

from __future__ import annotations

from datetime import date, timedelta

from django.utils.translation import gettext as _

from mulin.core.circulars.models import Answer, Circular
from mulin.core.records.workdays import ONE_DAY, WorkingCalendar
from mulin.core.refusals import Changed, FieldRefusal, require

RUNS_ON = timedelta(days=30)  # after the deadline, or after sending if there is none
NOTICE_SHOWN = timedelta(days=7)
REMINDER_WORKING_DAYS = 2  # before the deadline, from which those who have read it can be reminded
SHORT_WORKING_DAYS = 3  # the office is shown how often it gave fewer
LONGEST_TIME = timedelta(days=366)


def compute_last_day(due_on: date | None, sent_on: date) -> date:
    """Return the last day of a circular that nobody ends."""
    return (due_on or sent_on) + RUNS_ON


def count_given_days(sent_on: date, due_on: date, calendar: WorkingCalendar) -> int:
    """Count the working days that the communities have after the day of sending."""
    return calendar.count_working_days(sent_on + ONE_DAY, due_on)


def compute_deadline_after_return(due_on: date | None, today: date, calendar: WorkingCalendar) -> date:
    """Return the deadline of a returned answer, which leaves at least one working day."""
    return max(due_on or today, calendar.add_working_days(today, 1))


def can_be_reminded(answer: Answer, today: date, calendar: WorkingCalendar) -> bool:
    """Return whether a reminder reaches a community: always if it has not read, and else only near the deadline."""
    if answer.state == Answer.State.UNREAD:
        return True
    if answer.is_submitted or answer.due_on is None:
        return False
    return today >= calendar.subtract_working_days(answer.due_on, REMINDER_WORKING_DAYS)


def require_deadline(due_on: date | None, today: date) -> None:
    """Refuse a deadline that is missing, past or more than a year away."""
    if due_on is None:
        raise FieldRefusal("due_on", _("请填写截止日期。"))
    if not today <= due_on <= today + LONGEST_TIME:
        raise FieldRefusal("due_on", _("截止日期须在今天起一年以内。"))


def require_not_withdrawn(circular: Circular) -> None:
    """Refuse any step in a circular that the office has withdrawn."""
    require(not circular.is_withdrawn, _("街道已撤销这项下发，不用办理。"))


def require_running(circular: Circular, today: date) -> None:
    """Refuse a step in a circular that has ended."""
    require_not_withdrawn(circular)
    require(circular.is_running(today), _("这项下发已结束。如需补报或修改，请联系街道重新开启。"))


def require_answerable(circular: Circular, today: date) -> None:
    """Refuse an answer to a notice, or to a circular that has ended."""
    require(not circular.is_notice, _("这是通知，不用回复。"))
    require_running(circular, today)


def require_recordable(answer: Answer, today: date) -> None:
    """Refuse that the office records an answer over one that the community has given itself."""
    require_answerable(answer.circular, today)
    require(answer.told_by or not answer.is_submitted, _("社区自己报送的，请用“退回”并说明原因。"))


def require_submitted(answer: Answer, today: date) -> None:
    """Refuse to take back or return an answer that the office does not have."""
    require_running(answer.circular, today)
    require(answer.is_submitted, _("该社区尚未报送。"))


def require_unchanged(answer: Answer, based_on: int | None) -> None:
    """Refuse a step by somebody who has not seen what a colleague, or the other side, has just done."""
    if based_on is not None and based_on != answer.version:
        raise Changed(_("这份回复刚有变动，您的操作还没有保存。请先看最新情况，需要时再提交一次。"))
