"""Personal data in meetings: attendance, roll lines, objections to minutes and invitation answers.

Erasure removes the name but keeps the number and capacity of attendees, on which resolutions rest. A
person who attended by an office they still hold stays named: public decisions have named decision-makers.
"""

from __future__ import annotations

from collections.abc import Iterator
from datetime import date, datetime
from typing import Any

from django.db.models import Q, QuerySet
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.gate import Viewer
from mulin.core.meetings.models import Attendance, Invitation, Listed, Objection
from mulin.core.people import personal_data
from mulin.core.people.models import Person
from mulin.core.people.personal_data import Done, Fate, Row
from mulin.core.records.days import local_day
from mulin.core.records.sealed import shred_all

GONE = "（已删除）"


def _seats(person: Person) -> list[Attendance]:
    rows = Attendance.objects.filter(person=person).select_related("meeting__thread", "office")
    return list(rows.order_by("pk"))


def _in_office(row: Attendance, today: date) -> bool:
    office = row.office
    return office is not None and (office.ends_on is None or office.ends_on > today)


def _seat_stays() -> str:
    return _("以现任职务参加的会，纪要上要有名字；卸任以后可以删")


def _stays(row: Attendance, today: date) -> str:
    return _seat_stays() if _in_office(row, today) else ""


def _listed(person: Person) -> QuerySet[Listed]:
    return Listed.objects.filter(person=person).select_related("meeting__thread").order_by("pk")


def _objections(person: Person) -> QuerySet[Objection]:
    return (
        Objection.objects.filter(seat__person=person).exclude(text__text="").select_related("meeting__thread", "text")
    )


def _answers(person: Person) -> QuerySet[Invitation]:
    rows = Invitation.objects.filter(office__person=person).exclude(words=None).exclude(words__text="")
    return rows.select_related("meeting__thread", "words")


def _lines(person: Person) -> Iterator[Row]:
    today = local_day(timezone.now())
    for row in _seats(person):
        text = f"{row.meeting.title} · {row.get_capacity_display()} · {row.name}"
        yield Row(row.came_at, _("参加的会"), text, row.meeting.thread.number, _stays(row, today))
    for line in _listed(person):
        text = f"{line.meeting.title} · {line.get_capacity_display()} · {line.name}"
        yield Row(line.meeting.starts_at, _("在应到的名单上"), text, line.meeting.thread.number)
    for said in _objections(person):
        yield Row(said.at, _("对会议纪要的异议"), said.text.text, said.meeting.thread.number)
    for asked in _answers(person):
        text = asked.words.text if asked.words else ""
        yield Row(asked.meeting.starts_at, _("请她到会时的答复"), text, asked.meeting.thread.number)


def _fates(person: Person) -> Iterator[Fate]:
    today, seats = local_day(timezone.now()), Attendance.objects.filter(person=person)
    held = Q(office__ends_on=None) | Q(office__ends_on__gt=today)
    yield Fate(seats.filter(held, office__isnull=False), _seat_stays())
    yield Fate(seats.filter(Q(office=None) | Q(office__ends_on__lte=today)))
    for rows in (_listed(person), _objections(person), _answers(person)):
        yield Fate(rows)


def _forget(person: Person, by: Viewer, now: datetime) -> Done:
    words = [(row.meeting.thread, row.text) for row in _objections(person)]
    words += [(row.meeting.thread, row.words) for row in _answers(person) if row.words]
    gone, stays = shred_all(words, by=by, now=now), []
    gone += _listed(person).update(person=None, name=GONE)
    for row in _seats(person):
        reason = _stays(row, local_day(now))
        if reason:
            stays.append(reason)
            continue
        row.person, row.name = None, GONE
        row.save(update_fields=["person", "name"])
        gone += 1
    return Done(gone, tuple(personal_data.kept(stays)))


def _busy() -> QuerySet[Any, Any]:
    """Return the ids of people on a meeting's roll or attendance list, which are kept as archives."""
    came, listed = Attendance.objects.values("person"), Listed.objects.values("person")
    return Person.with_guests.filter(Q(pk__in=came) | Q(pk__in=listed)).values("pk")


def register() -> None:
    personal_data.register(
        "meetings",
        gettext_lazy("参加的会"),
        lines=_lines,
        fates=_fates,
        erase=_forget,
        covers=["meetings.Attendance", "meetings.Listed", "meetings.Objection", "meetings.Invitation"],
        rank=50,
        busy=_busy,
    )
