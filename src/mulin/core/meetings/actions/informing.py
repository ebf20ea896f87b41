"""Notifications about a meeting: its call, a new date, its cancellation and each item's result.

The texts are stored and read to residents, so they are Chinese whatever language the worker uses.
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from uuid import UUID

from django.db.models import Q, QuerySet
from django.urls import reverse
from django.utils.timezone import localtime

from mulin.core.meetings import audience, rules
from mulin.core.meetings.audience import brief, quote
from mulin.core.meetings.models import Listed, Meeting
from mulin.core.meetings.rules import Phase
from mulin.core.meetings.styles import CALL, MEETING
from mulin.core.news import moment
from mulin.core.notifications import actions as notifications
from mulin.core.notifications import appointments, bare_names, direct, hearing, kinds, personal, retracting
from mulin.core.notifications.actions import Details
from mulin.core.notifications.appointments import Change, Notice, Subject
from mulin.core.notifications.date_wording import Slot
from mulin.core.notifications.models import Follow, Notification
from mulin.core.notifications.short_forms import Short
from mulin.core.people.models import Person
from mulin.core.records.days import ZONE

OFF = "开会通知有误："


def inform(meeting: Meeting, before: rules.Meeting, after: rules.Meeting, now: datetime) -> None:
    """Notify the people concerned of the changes that one action made to a meeting."""
    number = meeting.thread.number
    if before.starts_at and _when(before) != _when(after):  # nobody is to be rung up with a day that no longer holds
        hearing.lapse_waiting(_calls(number).filter(kind=""), now)
    if struck := [bare_names.encode_line(UUID(line)) for line in before.roll.keys() - after.roll.keys()]:
        hearing.lapse_waiting(Notification.objects.filter(number__in=struck).exclude(text__startswith=OFF), now)
    if after.phase is Phase.NOTICED and (_when(before), _who(before)) != (_when(after), _who(after)):
        _call(meeting, before, after, now)
    if _numbers(before) - _numbers(after):
        _uncall(meeting, before, after, now)
    if after.phase is not before.phase and after.phase is not Phase.NOTICED:
        _call_off(meeting, before, after, now)
    for order, item in after.items.items():
        if order in before.items and item.disposition != before.items[order].disposition:
            came = "留到下次" if item.postponed else "有结果了"
            text = f"会上议的“{brief(item.title)}”{came}：{quote(item.disposition)}。"
            # Followers of the matter already hear of a decision through the matter's own thread.
            concerned = [
                one for one in audience.of(meeting, after, [order]) if item.postponed or not one.follows_matter
            ]
            short = Short(f"会上议的{came}", title=brief(item.title), event=came, note=quote(item.disposition))
            audience.tell(concerned, about=number, text=text, now=now, details=Details(short=short))


def _when(state: rules.Meeting) -> tuple[object, ...]:
    return state.phase is Phase.NOTICED, state.starts_at, state.room


def _who(state: rules.Meeting) -> tuple[object, ...]:
    return _numbers(state), len(state.items), len(state.roll), len(state.invited)


def _numbers(state: rules.Meeting) -> set[str]:
    return {item.about for item in state.items.values() if item.about}


def _uncall(meeting: Meeting, before: rules.Meeting, after: rules.Meeting, now: datetime) -> None:
    """Retract the meeting notice for people called only about a matter that has left the agenda."""
    stay = {one.key for one in audience.of(meeting, after, after.items)}
    gone = [one.draft for one in audience.of(meeting, before, before.items) if one.key not in stay]
    theirs = Q(person__in=[one.person for one in gone if one.person]) | Q(number__in=[one.number for one in gone])
    text = f"{OFF}“{brief(after.title)}”不议您的那件事，不用专门来。"
    retracting.retract(_calls(meeting.thread.number).filter(theirs), text=text, now=now)


def _word_request(name: str) -> str:
    """Return the start of a message for a name whose line is deleted, so that only the text can say who is meant."""
    return f"{OFF}请转告{name}，"


def _drop_relisted(rows: Sequence[Notification], _now: datetime) -> dict[int, None]:
    """She is on the list after all: put back, or the line that went was that of her second record."""
    lines = Listed.objects.filter(meeting__thread__number__in={row.about for row in rows})
    found = list(lines.values_list("meeting__thread__number", "person", "name"))
    listed = {(number, person) for number, person, _name in found if person}
    named = {(number, _word_request(name)) for number, _person, name in found}
    return {
        row.pk: None
        for row in rows
        if (row.about, row.person_id) in listed or (row.about, row.text.partition("“")[0]) in named
    }


STRUCK_OFF = kinds.Kind("meetings.struck_off", reword=_drop_relisted)


def retract_call(meeting: Meeting, state: rules.Meeting, person: Person, now: datetime) -> None:
    """Somebody left the list: a call that waits is dropped, and one that she may have heard is taken back."""
    if state.phase is not Phase.NOTICED or state.starts_at is None or state.starts_at <= now:
        return
    if any(one.key == person.pk for one in audience.of(meeting, state, state.items)):
        return
    number, title = meeting.thread.number, brief(state.title)
    arrived = _calls(number).filter(person=person).exclude(announced_at=None)
    called = arrived.exists() or hearing.heard([number]).filter(person=person).exists()
    appointments.drop([number], people=[person], now=now)
    if called:
        text = f"{OFF}“{title}”的名单上没有您了，不用专门来。"
        short = Short("名单上没有您了，不用专门来", title=title)
        note = personal.Note(person, number, text, kind=STRUCK_OFF.name, short=short, until=state.starts_at)
        personal.tell([note], now=now)


def retract_call_by_name(meeting: Meeting, state: rules.Meeting, line: Listed, now: datetime) -> None:
    """Ask a worker to tell somebody known only by name, who has heard the call, that she need not come."""
    if state.phase is not Phase.NOTICED or state.starts_at is None or state.starts_at <= now:
        return
    number, draft = meeting.thread.number, bare_names.address_line(line.uuid, meeting.place_path)
    if hearing.heard([number]).filter(number=draft.number).exists():
        text = f"{_word_request(line.name)}“{brief(state.title)}”的名单上没有这一位了，不用专门来。"
        # A namesake who stays on the roll must not count as her being put back.
        has_namesake = meeting.roll.filter(name=line.name).exclude(uuid=line.uuid).exists()
        details = Details(kind="" if has_namesake else STRUCK_OFF.name, until=state.starts_at)
        notifications.tell(app=direct.APP, about=number, text=text, drafts=[draft], now=now, details=details)


def _calls(number: str) -> QuerySet[Notification]:
    return Notification.objects.filter(about=number, text__startswith=CALL)


def _get_slot(state: rules.Meeting) -> Slot | None:
    return Slot(state.starts_at, place=state.room) if state.starts_at else None


def _announce(meeting: Meeting, title: str, people: list[audience.Recipient], change: Change, now: datetime) -> None:
    number = meeting.thread.number
    subject = Subject(number, MEETING, brief(title), reverse("deliberation:meeting", args=[number]))
    notices = [Notice(one.draft, subject, change, one.app) for one in people]
    appointments.announce(notices, now=now, bystanders=[(subject, change)] if change.before else [])


def _call(meeting: Meeting, before: rules.Meeting, after: rules.Meeting, now: datetime) -> None:
    """Notify everybody of a meeting's new time or room; if unchanged, only the people added since."""
    was, slot = _get_slot(before), _get_slot(after)
    if slot is None or (slot.starts <= now and (was is None or was.starts <= now)):  # written down from paper
        return
    number, concerned = meeting.thread.number, audience.list_called(meeting, after)
    if _when(before) == _when(after):
        where, was = f"{CALL}{moment(localtime(slot.starts, ZONE))}，在{after.room}开", None
        told = Notification.objects.filter(Q(text__startswith=where) | Q(text__startswith=OFF), about=number)
        told = told.exclude(outcome=Notification.Outcome.LAPSED).order_by("pk")
        last = {person or own: said for person, own, said in told.values_list("person", "number", "text")}
        concerned = [one for one in concerned if not last.get(one.key, "").startswith(where)]
    elif was is not None:
        # Followers promised to come to the old time and place, so their promises are cleared.
        Follow.objects.filter(thread=meeting.thread).update(comes=False)
    why = "" if slot.starts > now else "这个会已经开过了"
    _announce(meeting, after.title, concerned, Change("sitting", was, slot, why), now)


def _call_off(meeting: Meeting, before: rules.Meeting, after: rules.Meeting, now: datetime) -> None:
    """Withdraw the call of a meeting that has begun, was cancelled or lacked a quorum."""
    number, title, was = meeting.thread.number, brief(after.title), _get_slot(before)
    if after.phase is Phase.CANCELLED and before.phase is Phase.NOTICED and was and was.starts > now:
        change = Change("sitting", was, None, quote(after.summary))
        _announce(meeting, after.title, audience.list_called(meeting, after), change, now)
        return
    if before.phase is Phase.NOTICED:
        appointments.drop([number], now=now)
    off = {
        Phase.CANCELLED: (f"取消了：{quote(after.summary)}。", "会议取消了", quote(after.summary)),
        Phase.INQUORATE: ("人没有到齐，改天再开，定了日子再告诉您。", "人没到齐，改天再开，另行通知", ""),
    }
    if after.phase in off:
        text, news, note = off[after.phase]
        details = Details(short=Short(news, title=title, note=note))
        concerned = audience.list_called(meeting, after)
        audience.tell(concerned, about=number, text=f"“{title}”{text}", now=now, details=details)
