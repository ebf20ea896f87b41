"""Signing in, leaving and returning at a meeting."""

from __future__ import annotations

import uuid
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from datetime import datetime

from django.db import transaction
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.core.access.actions.wrong_person import record_wrong_person_correction
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group, Office
from mulin.core.meetings.actions import eligibility
from mulin.core.meetings.actions.seating import AlreadyThere, Namesake, SignInBatch, SignInLine, require_attendance_row
from mulin.core.meetings.actions.transition import MeetingTransaction, format_action_token, meeting_transaction
from mulin.core.meetings.models import Attendance
from mulin.core.people.models import Person
from mulin.core.records import idempotency
from mulin.core.refusals import Refusal


def sign_in_attendee(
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

    `unit` is the unit that the attendee represents. `listed` is the uuid of the attendee's row on the roll of people
    expected; a resident's row is found without it. `proxy` is the seat of the attendee who stands in for an absent
    person. `another` says that this is not the namesake who is already signed in. An attendee who had left returns to
    the same seat.

    `capacity` is the role in which the person attends, such as "representative" or "guest"; if empty, it follows from
    the roll, `office` or `unit`, and is otherwise "resident". `of_age` confirms that the birthday has passed for
    somebody who reaches voting age this year and of whom only the year of birth is recorded.

    A repeated request signs nobody in twice. A web form is recognised by its token `key`, and an action sent by an
    offline device by its uuid `act`, which takes precedence. `act` also becomes the uuid of the new seat, so that the
    device can refer to the seat before it has had an answer.

    Raises
    ------
    AlreadyThere
        The person is signed in and has not left; the exception carries the seat.
    """
    arrival = SignInLine(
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
    with meeting_transaction(number, by=by, now=now, key=key, act=act) as locked:
        batch = SignInBatch(locked, [arrival])
        attendance = batch.assign_seat(arrival, again=locked.is_replay, proxy=proxy)
        batch.save()
        return attendance


def record_sign_in_sheet(
    *, number: str, lines: Sequence[SignInLine], by: Viewer, now: datetime
) -> list[Attendance | Refusal]:
    """Record a meeting's attendance sheet, with noted departures; return each line's attendance or refusal.

    A refused line does not hold up the others. A line whose `act` was done before changes nothing.
    """
    with meeting_transaction(number, by=by, now=now) as locked:
        batch = SignInBatch(locked, lines)
        state_before = locked.state
        outcomes = [_record_attendance_sheet_line(batch, line) for line in lines]
        batch.save()
        locked.is_unchanged = locked.state is state_before  # if so, the meeting's columns need no saving
        return outcomes


def _record_attendance_sheet_line(batch: SignInBatch, line: SignInLine) -> Attendance | Refusal:
    """Sign in the person on one line, and out again if the line says when they left; a refusal is returned."""
    outcome: Attendance | Refusal
    try:
        with _claim_idempotency_token(batch.locked, line.act) as is_replay:
            attendance = batch.assign_seat(line, again=is_replay)
            outcome = attendance
    except Namesake as error:  # a kind of `AlreadyThere`, but the seat may be somebody else's
        return error
    except AlreadyThere as error:  # the line may still say when the person left
        outcome = error
        attendance = error.seat
    except Refusal as refusal:
        return refusal

    if line.went:
        try:
            _record_departure(batch, attendance, left_at=line.went, sign_in_token=line.act)
        except Refusal as refusal:
            return refusal

    return outcome


def _record_departure(
    batch: SignInBatch, attendance: Attendance, *, left_at: datetime, sign_in_token: uuid.UUID | None
) -> None:
    # Leaving is a second action of the same line, so it gets a token derived from the line's.
    leaving_token = uuid.uuid5(sign_in_token, "went") if sign_in_token else None
    with _claim_idempotency_token(batch.locked, leaving_token) as is_replay:
        if not is_replay:
            batch.apply_seat_event(attendance, "signed_out", left_at=left_at.isoformat())


@contextmanager
def _claim_idempotency_token(locked: MeetingTransaction, act: uuid.UUID | None) -> Iterator[bool]:
    """Yield whether an action sent by a device was already applied; a refused one may be sent again."""
    if act is None:
        yield False
        return
    # The savepoint rolls the claim back if the line is refused.
    with transaction.atomic():
        earlier_result = idempotency.claim_form_token(format_action_token(act), now=locked.writer.now)
        yield earlier_result is not None
        idempotency.store_form_token_result(format_action_token(act), locked.meeting.thread.number)


def reassign_meeting_sign_in(*, number: str, seat: uuid.UUID, person: Person, by: Viewer, now: datetime) -> Attendance:
    """Reassign a sign-in to the right person; the speeches and votes recorded for it stay with it."""
    with meeting_transaction(number, by=by, now=now) as locked:
        attendance = Attendance.objects.select_related("person").filter(meeting=locked.meeting, uuid=seat).first()
        if attendance is None:
            raise Http404

        seat_state = locked.state.seats[str(seat)]
        procedure = locked.state.procedure
        is_tied_to_role = seat_state.office or seat_state.unit or seat_state.listed
        counts_households = procedure and procedure.eligible == "households"
        if is_tied_to_role or counts_households:
            raise Refusal(_("该签到记录已关联职务、单位、名单或住户，不能直接更正。请删除后重新签到。"))
        if attendance.person == person:
            raise Refusal(_("所选居民与原记录相同。"))
        if Attendance.objects.filter(meeting=locked.meeting, person=person).exists():
            raise Refusal(_("%(name)s 已签到。") % {"name": person.name})

        eligibility.require_present_at_meeting(locked, person)
        eligibility.require_voting_eligibility(locked, person, attendance.capacity)
        record_wrong_person_correction(
            what="seat", was=attendance.person, right=person, path=locked.meeting.place_path, by=by, now=now
        )
        attendance.person = person
        attendance.name = person.name
        attendance.save(update_fields=["person", "name"])

    return attendance


def _record_attendance_event(
    number: str,
    verb: str,
    seat: uuid.UUID,
    by: Viewer,
    now: datetime,
    *,
    fact: dict[str, str],
    act: uuid.UUID | None,
    key: str,
) -> Attendance:
    with meeting_transaction(number, by=by, now=now, act=act, key=key) as locked:
        if not locked.is_replay:
            locked.apply_entry(verb, {"seat": str(seat), **fact})
        return require_attendance_row(locked.meeting.attendance.filter(uuid=seat).first())


def sign_out_attendee(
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
    return _record_attendance_event(
        number, "signed_out", seat, by, now, fact={"left_at": (at or now).isoformat()}, act=act, key=key
    )


def record_attendee_return(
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
    return _record_attendance_event(
        number, "came_back", seat, by, now, fact={"at": (at or now).isoformat()}, act=act, key=key
    )
