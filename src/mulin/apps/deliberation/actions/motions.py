"""Actions on motions: propose, second, amend, withdraw, close the debate and record the vote count.

`number` is the meeting's, and `item` the number of its agenda item. `act` is the uuid of the submission: sent twice, it
changes nothing the second time, and a new motion takes it as its own uuid. `at` is when it happened in the room.
A mover or a `seat` is given as the uuid of an `Attendance` row.
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from uuid import UUID

from django.utils.translation import gettext as _

from mulin.apps.deliberation.actions.room_transaction import LONGEST_TEXT, room_transaction
from mulin.apps.deliberation.actions.vote_counts import require_impartial_vote_counter
from mulin.apps.deliberation.models import Motion
from mulin.apps.deliberation.rules import vote_counts
from mulin.apps.deliberation.rules.motions import require_votable_agenda_item
from mulin.core.gate import Viewer
from mulin.core.meetings.actions.scheduling import clean_long_text
from mulin.core.meetings.models import Attendance
from mulin.core.meetings.rules.tally import ChannelCount
from mulin.core.refusals import Refusal


def propose_motion(
    *,
    number: str,
    item: int,
    text: str,
    mover: UUID | None,
    by: Viewer,
    now: datetime,
    amends: UUID | None = None,
    act: UUID | None = None,
    at: datetime | None = None,
) -> Motion:
    """Put a motion before the meeting; with `amends`, an amendment that gives that motion's whole new text."""
    clean_text = clean_long_text(text, LONGEST_TEXT)
    with room_transaction(number, by=by, now=now, act=act, at=at) as room:
        if not room.is_replay:
            mover_id = str(mover) if mover else ""
            amended_id = str(amends) if amends else ""
            room.apply_entry(
                "motion_moved", {"item": item, "text": clean_text, "mover": mover_id, "amends": amended_id}
            )
        return Motion.objects.get(uuid=room.act)


def second_motion(
    *,
    number: str,
    motion: UUID,
    seat: UUID,
    by: Viewer,
    now: datetime,
    act: UUID | None = None,
    at: datetime | None = None,
) -> Motion:
    """Record who seconds a motion, refusing its own mover."""
    with room_transaction(number, by=by, now=now, act=act, at=at) as room:
        if not room.is_replay:
            room.apply_entry("motion_seconded", {"motion": str(motion), "seat": str(seat)})
            # The rules compare seats, but in a later sitting the mover has another seat, so compare the persons too.
            mover = Motion.objects.get(uuid=motion).mover
            if mover.person_id and Attendance.objects.filter(uuid=seat, person=mover.person_id).exists():
                raise Refusal(_("动议人不能为自己的动议附议，请选择其他人员。"))
        return Motion.objects.get(uuid=motion)


def reword_motion(
    *,
    number: str,
    motion: UUID,
    text: str,
    by: Viewer,
    now: datetime,
    act: UUID | None = None,
    at: datetime | None = None,
) -> Motion:
    """Record the mover's own rewording of a motion; the earlier text stays in the register."""
    clean_text = clean_long_text(text, LONGEST_TEXT)
    with room_transaction(number, by=by, now=now, act=act, at=at) as room:
        if not room.is_replay:
            room.apply_entry("motion_amended", {"motion": str(motion), "text": clean_text})
        return Motion.objects.get(uuid=motion)


def withdraw_motion(
    *, number: str, motion: UUID, by: Viewer, now: datetime, act: UUID | None = None, at: datetime | None = None
) -> Motion:
    """Withdraw a motion before its votes are counted."""
    with room_transaction(number, by=by, now=now, act=act, at=at) as room:
        if not room.is_replay:
            room.apply_entry("motion_withdrawn", {"motion": str(motion)})
        return Motion.objects.get(uuid=motion)


def close_debate(
    *, number: str, motion: UUID, by: Viewer, now: datetime, act: UUID | None = None, at: datetime | None = None
) -> Motion:
    """Close the debate on a motion so that it can be voted on."""
    with room_transaction(number, by=by, now=now, act=act, at=at) as room:
        if not room.is_replay:
            room.apply_entry("debate_closed", {"motion": str(motion)})
        return Motion.objects.get(uuid=motion)


def record_vote_count(
    *,
    number: str,
    motion: UUID,
    counts: Sequence[ChannelCount],
    by: Viewer,
    now: datetime,
    act: UUID | None = None,
    at: datetime | None = None,
) -> Motion:
    """Record a motion's count of hands and ballots, judged against the attendance at time `at`."""
    with room_transaction(number, by=by, now=now, act=act, at=at) as room:
        if not room.is_replay:
            # `room.state` holds the meeting's speeches and motions; `meeting_state` holds its agenda and attendance.
            meeting_state = room.meeting_transaction.state
            motion_state = room.state.motions.get(str(motion))
            if motion_state is None:
                raise Refusal(_("该动议不存在。"))

            require_impartial_vote_counter(room, motion_state)
            require_votable_agenda_item(meeting_state, motion_state.item, room.at)
            # The entry stores the verdict with its figures; `apply_vote_counted` recomputes and compares them.
            vote = vote_counts.compute_motion_vote_result(meeting_state, motion_state.item, room.at, tuple(counts))
            count_dicts = [vote_counts.serialize_vote_count(count) for count in counts]
            room.apply_entry(
                "counted", {"motion": str(motion), "counts": count_dicts, **vote_counts.serialize_vote_figures(vote)}
            )

        return Motion.objects.get(uuid=motion)
