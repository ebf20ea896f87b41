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


def _build_speech_columns(one: state.Speech) -> dict[str, Any]:
    return {
        "order": one.item,
        "seat": one.seat,
        "side": one.side,
        "state": one.state,
        "asked_at": one.asked_at,
        "spoke_at": one.spoke_at,
        "seconds": one.seconds,
        "gist": one.gist,
    }


def _build_motion_columns(one: state.Motion) -> dict[str, Any]:
    vote = one.vote
    return {
        "order": one.item,
        "text": one.text,
        "mover": one.mover,
        "seconder": one.seconder,
        "amends": one.amends,
        "state": one.state,
        "moved_at": one.moved_at,
        "counted_at": vote.at if vote else None,
        "entitled": vote.entitled if vote else 0,
        "present": vote.present if vote else 0,
        "conflicted": vote.conflicted if vote else 0,
        "needed": vote.needed if vote else 0,
        "of": vote.of if vote else 0,
        "procedure": vote.procedure if vote else "",
    }


def _build_opinion_columns(one: state.Opinion) -> dict[str, Any]:
    return {
        "order": one.item,
        "seat": one.seat,
        "side": one.side,
        "text": one.text,
        "at": one.at,
        "answer": one.answer,
        "reason": one.reason,
        "answered_at": one.answered_at,
    }


def _build_remark_columns(one: state.Remark) -> dict[str, Any]:
    return {"order": one.item, "number": one.number, "at": one.at, "seat": one.seat, "text": one.text}


def _build_appraisal_columns(one: state.Appraisal) -> dict[str, Any]:
    return {
        "order": one.item,
        "seat": one.seat,
        "duty": one.duty,
        "number": one.number,
        "heard": one.heard,
        "solved": one.solved,
        "satisfied": one.satisfied,
        "at": one.at,
    }


RowsByMeeting = defaultdict[tuple[type[Model], int], list[Any]]
Columns = Callable[[Any], dict[str, Any]]
PARTS: tuple[tuple[str, type[Any], Columns], ...] = (
    ("speeches", Speech, _build_speech_columns),
    ("motions", Motion, _build_motion_columns),
    ("opinions", Opinion, _build_opinion_columns),
    ("remarks", Remark, _build_remark_columns),
    ("appraisals", Appraisal, _build_appraisal_columns),
)
_WORDS = {"speeches": "发言", "motions": "动议", "opinions": "意见", "remarks": "随记", "appraisals": "评议"}
_SEATS = ("seat", "mover", "seconder")
_SEALED = ("gist", "text")


def save_room_rows(meeting: Meeting, before: Room, after: Room, known: Mapping[str, Model]) -> dict[str, Model]:
    """Save the meeting room rows that an action changed and return them by uuid; `known` rows are not reread."""
    written = {}
    for name, model, columns in PARTS:
        was = getattr(before, name)
        for uuid, one in getattr(after, name).items():
            if was.get(uuid) == one:
                continue
            values = {key: _resolve_reference(meeting, model, key, value, known) for key, value in columns(one).items()}
            if uuid in was:
                row, _new = model.objects.update_or_create(uuid=UUID(uuid), defaults={"meeting": meeting, **values})
            else:
                row = model.objects.create(uuid=UUID(uuid), meeting=meeting, **values)
            written[uuid] = row
            if isinstance(one, state.Motion) and (one.vote or one.earlier):
                row.counts.all().delete()
                counts = one.vote.counts if one.vote else ()
                Count.objects.bulk_create(
                    Count(motion=row, **vote_counts.build_count_columns(count)) for count in counts
                )
    return written


def _resolve_reference(meeting: Meeting, model: type[Any], key: str, value: Any, known: Mapping[str, Model]) -> Any:
    """Return the row that a uuid in the room state refers to; other values pass through unchanged."""
    if key in _SEATS:
        return Attendance.objects.filter(meeting=meeting, uuid=UUID(value)).first() if value else None
    if key == "amends":
        return Motion.objects.filter(uuid=UUID(value)).first() if value else None
    if key in _SEALED and model is not Motion:
        return known.get(value) or Sealed.objects.filter(uuid=UUID(value)).first() if value else None
    return value


def load_all_room_rows() -> RowsByMeeting:
    """Return the rows of all meeting rooms, keyed by model and the meeting's primary key."""
    found: RowsByMeeting = defaultdict(list)
    for _name, model, _columns in PARTS:
        joined = [one.name for one in model._meta.concrete_fields if one.is_relation and one.name != "meeting"]  # noqa: SLF001
        for row in model.objects.select_related(*joined):
            found[model, row.meeting_id].append(row)
    for count in Count.objects.select_related("motion"):
        found[Count, count.motion.meeting_id].append(count)
    return found


def list_room_mismatches(meeting: Meeting, room: Room, found: RowsByMeeting) -> Iterator[str]:
    """Yield the Chinese name of each part of a meeting room whose rows differ from its entries."""
    for name, model, columns in PARTS:
        rows = {str(row.uuid): row for row in found[model, meeting.pk]}
        said = getattr(room, name)
        if rows.keys() != said.keys():
            yield f"{_WORDS[name]}的条数"
        for uuid in rows.keys() & said.keys():
            for key, value in columns(said[uuid]).items():
                if _to_state_value(key, getattr(rows[uuid], key)) != value:
                    yield f"{_WORDS[name]}（{key}）"
    counts = {
        (str(row.motion.uuid), row.channel): (row.issued, row.yes, row.no, row.abstain, row.invalid)
        for row in found[Count, meeting.pk]
    }
    said_counts = {
        (uuid, count.channel): (count.issued, count.yes, count.no, count.abstain, count.invalid)
        for uuid, motion in room.motions.items()
        for count in (motion.vote.counts if motion.vote else ())
    }
    if counts != said_counts:
        yield "票数"


def _to_state_value(key: str, value: Any) -> Any:
    """Convert a column value to its form in the room state: a row becomes its uuid, a missing row ""."""
    if value is None and key in (*_SEATS, *_SEALED, "amends"):
        return ""
    if hasattr(value, "uuid"):
        return str(value.uuid)
    return str(value) if isinstance(value, UUID) else value
