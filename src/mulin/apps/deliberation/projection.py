"""Writing a meeting room's state to database rows, and finding rows that differ from the entries."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping
from typing import Any
from uuid import UUID

from django.db.models import Model

from mulin.apps.deliberation.models import Appraisal, Count, Motion, Opinion, Remark, Speech
from mulin.apps.deliberation.rules import state, vote_counts
from mulin.apps.deliberation.rules.state import Room
from mulin.core.meetings.models import Attendance, Meeting
from mulin.core.records.models import Sealed


def _build_speech_column_values(speech: state.Speech) -> dict[str, Any]:
    return {
        "order": speech.item,
        "seat": speech.seat,
        "side": speech.side,
        "state": speech.state,
        "asked_at": speech.asked_at,
        "spoke_at": speech.spoke_at,
        "seconds": speech.seconds,
        "gist": speech.gist,
    }


def _build_motion_column_values(motion: state.Motion) -> dict[str, Any]:
    vote = motion.vote
    return {
        "order": motion.item,
        "text": motion.text,
        "mover": motion.mover,
        "seconder": motion.seconder,
        "amends": motion.amends,
        "state": motion.state,
        "moved_at": motion.moved_at,
        "counted_at": vote.at if vote else None,
        "entitled": vote.entitled if vote else 0,
        "present": vote.present if vote else 0,
        "conflicted": vote.conflicted if vote else 0,
        "needed": vote.needed if vote else 0,
        "of": vote.of if vote else 0,
        "procedure": vote.procedure if vote else "",
    }


def _build_opinion_column_values(opinion: state.Opinion) -> dict[str, Any]:
    return {
        "order": opinion.item,
        "seat": opinion.seat,
        "side": opinion.side,
        "text": opinion.text,
        "at": opinion.at,
        "answer": opinion.answer,
        "reason": opinion.reason,
        "answered_at": opinion.answered_at,
    }


def _build_remark_column_values(remark: state.Remark) -> dict[str, Any]:
    return {"order": remark.item, "number": remark.number, "at": remark.at, "seat": remark.seat, "text": remark.text}


def _build_appraisal_column_values(appraisal: state.Appraisal) -> dict[str, Any]:
    return {
        "order": appraisal.item,
        "seat": appraisal.seat,
        "duty": appraisal.duty,
        "number": appraisal.number,
        "heard": appraisal.heard,
        "solved": appraisal.solved,
        "satisfied": appraisal.satisfied,
        "at": appraisal.at,
    }


RowsByMeeting = defaultdict[tuple[type[Model], int], list[Any]]
Columns = Callable[[Any], dict[str, Any]]
# Each attribute of `Room` that is stored in rows, with its model and the function that builds a row's columns.
PARTS: tuple[tuple[str, type[Any], Columns], ...] = (
    ("speeches", Speech, _build_speech_column_values),
    ("motions", Motion, _build_motion_column_values),
    ("opinions", Opinion, _build_opinion_column_values),
    ("remarks", Remark, _build_remark_column_values),
    ("appraisals", Appraisal, _build_appraisal_column_values),
)
_PART_LABELS = {"speeches": "发言", "motions": "动议", "opinions": "意见", "remarks": "随记", "appraisals": "评议"}
_SEAT_COLUMNS = ("seat", "mover", "seconder")
_SEALED_TEXT_COLUMNS = ("gist", "text")


def _replace_vote_counts(row: Motion, motion: state.Motion) -> None:
    row.counts.all().delete()
    counts = motion.vote.counts if motion.vote else ()
    Count.objects.bulk_create(
        Count(motion=row, **vote_counts.build_vote_count_column_values(count)) for count in counts
    )


def save_meeting_room_rows(
    meeting: Meeting, before: Room, after: Room, loaded_rows: Mapping[str, Model]
) -> dict[str, Model]:
    """Save the speeches, motions and other meeting rows that an action changed, and return them by uuid.

    Rows given in `loaded_rows` are not read again.
    """
    saved_rows = {}
    for part, model, build_columns in PARTS:
        old_states = getattr(before, part)
        if struck_uuids := old_states.keys() - getattr(after, part).keys():
            model.objects.filter(uuid__in=struck_uuids).delete()

        for uuid, new_state in getattr(after, part).items():
            if old_states.get(uuid) == new_state:
                continue

            columns = {
                column: _resolve_uuid_to_row(meeting, model, column, value, loaded_rows)
                for column, value in build_columns(new_state).items()
            }
            if uuid in old_states:
                defaults = {"meeting": meeting, **columns}
                row, _created = model.objects.update_or_create(uuid=UUID(uuid), defaults=defaults)
            else:
                row = model.objects.create(uuid=UUID(uuid), meeting=meeting, **columns)

            saved_rows[uuid] = row
            # A reopened motion has no vote, only earlier ones, and its old counts must go too.
            if isinstance(new_state, state.Motion) and (new_state.vote or new_state.earlier):
                _replace_vote_counts(row, new_state)

    return saved_rows


def _resolve_uuid_to_row(
    meeting: Meeting, model: type[Any], column: str, value: Any, loaded_rows: Mapping[str, Model]
) -> Any:
    """Return the row that a uuid in the room state refers to; other values pass through unchanged."""
    if column in _SEAT_COLUMNS:
        return Attendance.objects.filter(meeting=meeting, uuid=UUID(value)).first() if value else None
    if column == "amends":
        return Motion.objects.filter(uuid=UUID(value)).first() if value else None
    if column in _SEALED_TEXT_COLUMNS and model is not Motion:  # a motion's text is stored in its own row
        if not value:
            return None
        return loaded_rows.get(value) or Sealed.objects.filter(uuid=UUID(value)).first()
    return value


def load_all_meeting_room_rows() -> RowsByMeeting:
    """Return every meeting's speeches, motions and similar rows, keyed by model and the meeting's primary key."""
    rows_by_meeting: RowsByMeeting = defaultdict(list)
    for _name, model, _build_columns in PARTS:
        fields = model._meta.concrete_fields
        relations = [field.name for field in fields if field.is_relation and field.name != "meeting"]
        for row in model.objects.select_related(*relations):
            rows_by_meeting[model, row.meeting_id].append(row)

    for count in Count.objects.select_related("motion"):
        rows_by_meeting[Count, count.motion.meeting_id].append(count)

    return rows_by_meeting


def list_meeting_room_mismatches(meeting: Meeting, room: Room, rows_by_meeting: RowsByMeeting) -> Iterator[str]:
    """Yield the Chinese name of each kind of meeting row, such as motions, that differs from the register."""
    for part, model, build_columns in PARTS:
        rows = {str(row.uuid): row for row in rows_by_meeting[model, meeting.pk]}
        expected = getattr(room, part)
        if rows.keys() != expected.keys():
            yield f"{_PART_LABELS[part]}的条数"
        for uuid in rows.keys() & expected.keys():
            for column, value in build_columns(expected[uuid]).items():
                if _convert_column_to_state_value(column, getattr(rows[uuid], column)) != value:
                    yield f"{_PART_LABELS[part]}（{column}）"

    if _do_vote_counts_differ(room, rows_by_meeting[Count, meeting.pk]):
        yield "票数"


def _do_vote_counts_differ(room: Room, count_rows: list[Count]) -> bool:
    stored_counts = {
        (str(row.motion.uuid), row.channel): (row.issued, row.yes, row.no, row.abstain, row.invalid)
        for row in count_rows
    }
    expected_counts = {}
    for uuid, motion in room.motions.items():
        if motion.vote:
            for count in motion.vote.counts:
                expected_counts[uuid, count.channel] = (count.issued, count.yes, count.no, count.abstain, count.invalid)

    return stored_counts != expected_counts


def _convert_column_to_state_value(column: str, value: Any) -> Any:
    """Convert a column value to its form in the room state: a row becomes its uuid, a missing row ""."""
    if value is None and column in (*_SEAT_COLUMNS, *_SEALED_TEXT_COLUMNS, "amends"):
        return ""
    if hasattr(value, "uuid"):
        return str(value.uuid)
    return str(value) if isinstance(value, UUID) else value
