"""Signing in, leaving and returning at a meeting."""

from __future__ import annotations

import uuid
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from datetime import datetime
from typing import Any

from django.db import transaction
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.core.access.actions.wrong_person import note_moved
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group, Office
from mulin.core.meetings.actions import eligibility
from mulin.core.meetings.actions.door import AlreadyThere, Coming, Door, Namesake, not_struck
from mulin.core.meetings.actions.transition import MeetingTransaction, meeting_transaction, token_of
from mulin.core.meetings.models import Attendance
from mulin.core.people.models import Person
from mulin.core.records import idempotency
from mulin.core.refusals import Refusal


def sign_in(
    *,
    number: str,
    by: Viewer,
    now: datetime,
    person: Person | None = None,
    office: Office | None = None,
    unit: Group | None = None,
    listed: uuid.UUID | None = None,
    name: str = "",
    capacity: str = "",
    of_age: bool = False,
    another: bool = False,
    proxy: uuid.UUID | None = None,
    at: datetime | None = None,
    act: uuid.UUID | None = None,
    key: str = "",
) -> Attendance:
    """Sign a resident, an office holder (named publicly) or just a name in to a meeting.

    Whoever comes for a `unit` says which. `listed` is her line in the list of those entitled; a person is found there
    by herself. `proxy` is the seat of who stands for somebody absent. The seat gets the uuid of the `act`, so that a
    device that is cut off can go on with it. Whoever had gone has come back, on the seat she had. `another` says that
    she is not the one of the same name who is there already.

    Raises
    ------
    AlreadyThere
        She is signed in and has not gone; her seat comes with it.
    """
    one = Coming(
        person=person,
        office=office,
        unit=unit,
        listed=listed,
        name=name,
        capacity=capacity,
        of_age=of_age,
        another=another,
        at=at,
        act=act,
    )
    with meeting_transaction(number, by=by, now=now, key=key, act=act) as held:
        door = Door(held, [one])
        row = door.assign_seat(one, again=held.is_replay, proxy=proxy)
        door.save()
        return row


def sign_in_sheet(*, number: str, lines: Sequence[Coming], by: Viewer, now: datetime) -> list[Attendance | Refusal]:
    """Sign in everybody on a sheet, and out again where noted; return each line's seat or refusal.

    A refused line does not hold up the others. A line whose `act` was done before changes nothing.
    """
    with meeting_transaction(number, by=by, now=now) as held:
        door, before = Door(held, lines), held.state
        found = [_from_sheet(door, one) for one in lines]
        door.save()
        held.is_unchanged = held.state is before
        return found


def _from_sheet(door: Door, one: Coming) -> Attendance | Refusal:
    found: Attendance | Refusal
    try:
        with _once(door.held, one.act) as again:
            found = row = door.assign_seat(one, again=again)
    except AlreadyThere as there:
        if isinstance(there, Namesake):
            return there
        found, row = there, there.seat
    except Refusal as refusal:
        return refusal
    if one.went:
        try:
            # Leaving is a second action of the same line, so it gets a token derived from the line's.
            with _once(door.held, uuid.uuid5(one.act, "went") if one.act else None) as again:
                if not again:
                    door.apply_seat_event(row, "signed_out", left_at=one.went.isoformat())
        except Refusal as refusal:
            return refusal
    return found


@contextmanager
def _once(held: MeetingTransaction, act: uuid.UUID | None) -> Iterator[bool]:
    """Yield whether a device's action was already applied; a refused one may be sent again."""
    if act is None:
        yield False
        return
    # The savepoint rolls the claim back if the line is refused.
    with transaction.atomic():
        yield idempotency.claim(token_of(act), now=held.writer.now) is not None
        idempotency.settle(token_of(act), held.meeting.thread.number)


def put_right(*, number: str, seat: uuid.UUID, person: Person, by: Viewer, now: datetime) -> Attendance:
    """Reassign a seat to the right person; speeches and votes recorded for the seat stay with it."""
    with meeting_transaction(number, by=by, now=now) as held:
        row = Attendance.objects.select_related("person").filter(meeting=held.meeting, uuid=seat).first()
        if row is None:
            raise Http404
        taken, procedure = held.state.seats[str(seat)], held.state.procedure
        if taken.office or taken.unit or taken.listed or (procedure and procedure.eligible == "households"):
            raise Refusal(_("这一位是凭职务、单位、名单或者按户来的：请去掉这个签到，再给对的人签到。"))
        if row.person == person:
            raise Refusal(_("记的就是这一位。"))
        if Attendance.objects.filter(meeting=held.meeting, person=person).exists():
            raise Refusal(_("%(name)s 已经签到了。") % {"name": person.name})
        eligibility.admit(held, person, row.capacity)
        note_moved(what="seat", was=row.person, right=person, path=held.meeting.place_path, by=by, now=now)
        row.person, row.name = person, person.name
        row.save(update_fields=["person", "name"])
    return row


def _moved(number: str, verb: str, seat: uuid.UUID, by: Viewer, now: datetime, **token: Any) -> Attendance:
    fact = token.pop("fact")
    with meeting_transaction(number, by=by, now=now, **token) as held:
        if not held.is_replay:
            held.apply_entry(verb, {"seat": str(seat), **fact})
        return not_struck(held.meeting.attendance.filter(uuid=seat).first())


def sign_out(
    *,
    number: str,
    seat: uuid.UUID,
    by: Viewer,
    now: datetime,
    at: datetime | None = None,
    act: uuid.UUID | None = None,
    key: str = "",
) -> Attendance:
    """Record that an attendee left a meeting."""
    return _moved(number, "signed_out", seat, by, now, fact={"left_at": (at or now).isoformat()}, act=act, key=key)


def come_back(
    *,
    number: str,
    seat: uuid.UUID,
    by: Viewer,
    now: datetime,
    at: datetime | None = None,
    act: uuid.UUID | None = None,
    key: str = "",
) -> Attendance:
    """Record that an attendee who had left a meeting is back."""
    return _moved(number, "came_back", seat, by, now, fact={"at": (at or now).isoformat()}, act=act, key=key)
