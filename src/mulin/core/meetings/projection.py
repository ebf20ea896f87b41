"""Projecting a meeting's entries into its rows, and finding where the two differ.

Names are stored only in rows. Facts that name nobody (leaving and returning, recusals, notices,
sittings) are read from the entries and have no rows.
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterator
from datetime import date, datetime, timedelta
from typing import Any

from mulin.core.dates import end_of_day, to_local_date
from mulin.core.meetings import rules
from mulin.core.meetings.models import AgendaItem, Attendance, Listed, Meeting
from mulin.core.meetings.rules.material import list_items_awaiting_material
from mulin.core.places.models import Place
from mulin.core.records.writing import RegisterWriter


def _build_meeting_columns(state: rules.MeetingState) -> dict[str, object]:
    return {
        "kind": state.kind,
        "title": state.title,
        "room": state.room,
        "starts_at": state.starts_at,
        "state": state.phase.value,
        "notice": state.notice,
        "summary": state.summary,
        "procedure": state.procedure.version if state.procedure else "",
        "unnamed": state.unnamed,
    }


def _build_agenda_item_columns(item: rules.AgendaItemState) -> dict[str, object]:
    return {
        "title": item.title,
        "about": item.about,
        "purpose": item.purpose,
        "disposition": item.disposition,
        "postponed": item.postponed,
    }


def hash_minutes_text(text: str) -> str:
    """Return the hexadecimal SHA-256 of the minutes' text, as stored in their entry."""
    return hashlib.sha256(text.encode("utf-8")).hexdigest()


def update_meeting_child_rows(meeting: Meeting, before: rules.MeetingState, after: rules.MeetingState) -> None:
    """Write one step's changes to the agenda item, attendance and roll rows of a meeting."""
    for order, item in after.items.items():
        earlier_item = before.items.get(order)
        if item is earlier_item:
            continue

        columns = _build_agenda_item_columns(item)
        if earlier_item is None:
            AgendaItem.objects.create(meeting=meeting, order=order, **columns)
        elif columns != _build_agenda_item_columns(earlier_item):
            AgendaItem.objects.filter(meeting=meeting, order=order).update(**columns)

    for row_uuid, seat in after.seats.items():
        earlier_seat = before.seats.get(row_uuid)
        if earlier_seat is not None and (seat.came_at, seat.left_at) != (earlier_seat.came_at, earlier_seat.left_at):
            Attendance.objects.filter(meeting=meeting, uuid=row_uuid).update(came_at=seat.came_at, left_at=seat.left_at)

    for order in before.items.keys() - after.items.keys():
        AgendaItem.objects.filter(meeting=meeting, order=order).delete()

    for row_uuid in before.seats.keys() - after.seats.keys():
        Attendance.objects.filter(meeting=meeting, uuid=row_uuid).delete()

    for row_uuid in before.roll.keys() - after.roll.keys():
        Listed.objects.filter(meeting=meeting, uuid=row_uuid).delete()


def _get_meeting_deadline(state: rules.MeetingState) -> datetime | None:
    """Return a meeting's next deadline: its start, and after it is held the deadline for the minutes."""
    if state.phase is rules.MeetingPhase.NOTICED:
        return state.starts_at
    if state.phase is rules.MeetingPhase.HELD and state.minutes_by:
        return end_of_day(state.minutes_by)
    return None


def _compute_preparation_deadline(state: rules.MeetingState) -> date | None:
    """Return the earliest deadline for a meeting's unposted notice or unsent material.

    Without its notice a meeting cannot open. Late material for an agenda item prevents the vote on that item, and under
    a procedure with `material_first`, such as a hearing's, it prevents the opening too. Material that would prevent
    neither sets no deadline.
    """
    procedure = state.procedure
    if state.phase is not rules.MeetingPhase.NOTICED or procedure is None or state.starts_at is None:
        return None

    deadlines = []
    if procedure.notice_days and not state.notices:
        notice_days = 0 if state.urgent else procedure.notice_days
        deadlines.append(to_local_date(state.starts_at) - timedelta(days=notice_days))

    if state.material_by and list_items_awaiting_material(state):
        deadlines.append(state.material_by)

    return min(deadlines, default=None)


def save_meeting_state(writer: RegisterWriter, meeting: Meeting, state: rules.MeetingState) -> None:
    """Save a meeting's computed state to its own columns and to its thread's summary fields."""
    # `prepare_by` is only a reminder, which older rows lack, so it is not among the columns that are verified.
    columns = _build_meeting_columns(state) | {"prepare_by": _compute_preparation_deadline(state)}
    changed_columns = {name: value for name, value in columns.items() if getattr(meeting, name) != value}
    for name, value in changed_columns.items():
        setattr(meeting, name, value)

    if changed_columns:  # arrivals and departures change none of these columns
        meeting.save(update_fields=changed_columns)

    convenor = meeting.convenor
    thread = meeting.thread
    thread_columns = {
        "title": state.title,
        "state": state.phase.value,
        "holder": convenor.name if convenor else "",
        "holder_ref": str(convenor.uuid) if convenor else "",
        "due": _get_meeting_deadline(state),
    }
    changed_thread_columns = {name: value for name, value in thread_columns.items() if getattr(thread, name) != value}
    if changed_thread_columns or thread.changed_at != writer.now:
        writer.update_thread(thread, **changed_thread_columns)


def _format_uuid_or_empty(row: Any) -> str:
    return str(row.uuid) if row else ""


def _has_followed_place(meeting: Meeting, registered_path: str) -> bool:
    """Return whether a meeting lies in what its registered place has become, as after a merger recorded late."""
    place = Place.objects.filter(path=registered_path).first()
    while place and place.path != meeting.place_path:
        place = place.successor
    return place is not None


def list_meeting_register_mismatches(meeting: Meeting, state: rules.MeetingState) -> Iterator[str]:
    """Yield the Chinese name of each part of a meeting's rows that differs from its entries."""
    column_labels = {
        "kind": "种类",
        "title": "名称",
        "room": "地点",
        "starts_at": "时间",
        "state": "状态",
        "notice": "通知",
        "summary": "纪要",
        "procedure": "议事规程",
        "unnamed": "人数",
    }
    for name, value in _build_meeting_columns(state).items():
        if getattr(meeting, name) != value:
            yield column_labels[name]

    if _format_uuid_or_empty(meeting.convenor) != state.convenor:
        yield "召集人"
    if meeting.place_path != state.place and not _has_followed_place(meeting, state.place):
        yield "所属区域"

    stored_items = {item.order: _build_agenda_item_columns(item) for item in meeting.agenda.all()}  # type: ignore[arg-type]
    replayed_items = {order: _build_agenda_item_columns(item) for order, item in state.items.items()}
    if stored_items != replayed_items:
        yield "议题或结果"

    stored_seats = {
        str(seat.uuid): (
            seat.capacity,
            _format_uuid_or_empty(seat.office),
            _format_uuid_or_empty(seat.unit),
            seat.came_at,
            seat.left_at,
        )
        for seat in meeting.attendance.all()
    }
    replayed_seats = {
        seat_uuid: (seat.capacity, seat.office, seat.unit, seat.came_at, seat.left_at)
        for seat_uuid, seat in state.seats.items()
    }
    if stored_seats != replayed_seats:
        yield "签到"

    yield from _list_roll_invite_minutes_mismatches(meeting, state)


def _list_roll_invite_minutes_mismatches(meeting: Meeting, state: rules.MeetingState) -> Iterator[str]:
    stored_roll = {str(line.uuid): rules.RollLineState(line.capacity, line.affected) for line in meeting.roll.all()}
    if stored_roll != dict(state.roll):
        yield "应到人员名单"

    stored_invitations = {
        str(invitation.uuid): rules.InvitationState(
            _format_uuid_or_empty(invitation.office),
            _format_uuid_or_empty(invitation.unit),
            invitation.answer,
            _format_uuid_or_empty(invitation.words),
        )
        for invitation in meeting.invitations.all()
    }
    if stored_invitations != dict(state.invited):
        yield "邀请"

    stored_hashes = {minutes.version: hash_minutes_text(minutes.text) for minutes in meeting.minutes.all()}
    replayed_hashes = (*state.minutes.earlier, state.minutes.sha256) if state.minutes else ()
    if stored_hashes != dict(enumerate(replayed_hashes, start=1)):
        yield "纪要内容"

    stored_objections = {
        str(objection.uuid): rules.ObjectionState(
            _format_uuid_or_empty(objection.seat),
            objection.version,
            _format_uuid_or_empty(objection.text),
            objection.at,
        )
        for objection in meeting.objections.all()
    }
    replayed_objections = state.minutes.objections if state.minutes else {}
    if stored_objections != dict(replayed_objections):
        yield "对纪要的异议"
