"""What those concerned hear of a meeting: its call, another day, that it is off, what came of each item.

The sentences are stored and read to residents, so they are Chinese whatever language the worker uses.
"""

from __future__ import annotations

from datetime import datetime

from django.db.models import Q, QuerySet
from django.utils.timezone import localtime

from mulin.core.meetings import audience, rules
from mulin.core.meetings.audience import brief
from mulin.core.meetings.models import Meeting
from mulin.core.meetings.rules import Phase
from mulin.core.news import moment
from mulin.core.notifications import retracting
from mulin.core.notifications.models import Follow, Notification
from mulin.core.records.days import ZONE

CALL = "开会通知："
OFF = "开会通知有误："
MOVED = "时间或地点改了，能不能来请再回个话。"


def inform(meeting: Meeting, before: rules.Meeting, after: rules.Meeting, now: datetime) -> None:
    """Tell of what one action changed."""
    number, title = meeting.thread.number, brief(after.title)
    if before.starts_at and _when(before) != _when(after):  # nobody is to be rung up with a day that no longer holds
        _calls(number).filter(done_at=None).update(done_at=now, outcome=Notification.Outcome.LAPSED)
    if after.phase is Phase.NOTICED and (_when(before), _who(before)) != (_when(after), _who(after)):
        _call(meeting, before, after, now)
    if _numbers(before) - _numbers(after):
        _uncall(meeting, before, after, now)
    off = {
        Phase.CANCELLED: f"“{title}”取消了：{brief(after.summary, 120)}。",
        Phase.INQUORATE: f"“{title}”人没有到齐，改天再开，定了日子再告诉您。",
    }
    if after.phase is not before.phase and after.phase in off:
        audience.tell(audience.of(meeting, after, after.items), about=number, text=off[after.phase], now=now)
    for order, item in after.items.items():
        if order in before.items and item.disposition != before.items[order].disposition:
            came = "留到下次" if item.postponed else "有结果了"
            text = f"会上议的“{brief(item.title)}”{came}：{brief(item.disposition, 160)}。"
            concerned = [
                one for one in audience.of(meeting, after, [order]) if item.postponed or not one.follows_matter
            ]
            audience.tell(concerned, about=number, text=text, now=now)


def _when(state: rules.Meeting) -> tuple[object, ...]:
    return state.phase is Phase.NOTICED, state.starts_at, state.room


def _who(state: rules.Meeting) -> tuple[object, ...]:
    return _numbers(state), len(state.items), len(state.roll), len(state.invited)


def _numbers(state: rules.Meeting) -> set[str]:
    return {item.about for item in state.items.values() if item.about}


def _uncall(meeting: Meeting, before: rules.Meeting, after: rules.Meeting, now: datetime) -> None:
    """Whoever was called only for a matter that has left the agenda need not come."""
    stay = {one.key for one in audience.of(meeting, after, after.items)}
    gone = [one.draft for one in audience.of(meeting, before, before.items) if one.key not in stay]
    theirs = Q(person__in=[one.person for one in gone if one.person]) | Q(number__in=[one.number for one in gone])
    text = f"{OFF}“{brief(after.title)}”不议您的那件事，不用专门来。"
    retracting.retract(_calls(meeting.thread.number).filter(theirs), text=text, now=now)


def _calls(number: str) -> QuerySet[Notification]:
    return Notification.objects.filter(about=number, text__startswith=CALL)


def _call(meeting: Meeting, before: rules.Meeting, after: rules.Meeting, now: datetime) -> None:
    """A new day goes to everybody; otherwise only to who was added since."""
    if after.starts_at is None or after.starts_at <= now:  # written down from paper
        return
    number, concerned = meeting.thread.number, audience.of(meeting, after, after.items)
    where = f"{CALL}{moment(localtime(after.starts_at, ZONE))}，在{after.room}开"
    text = f"{where}“{brief(after.title)}”，请您来。"
    if _when(before) == _when(after):
        told = Notification.objects.filter(Q(text__startswith=where) | Q(text__startswith=OFF), about=number)
        told = told.exclude(outcome=Notification.Outcome.LAPSED).order_by("pk")
        last = {person or own: said for person, own, said in told.values_list("person", "number", "text")}
        concerned = [one for one in concerned if not last.get(one.key, "").startswith(where)]
    elif before.starts_at is not None:
        text += MOVED
        Follow.objects.filter(thread=meeting.thread).update(comes=False)
    audience.tell(concerned, about=number, text=text, now=now)
