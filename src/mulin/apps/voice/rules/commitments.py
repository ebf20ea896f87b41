"""State transitions for commitments and changes to their due dates.

Each commitment has its own date, and the nearest undelivered one is the matter's deadline; entries mark
this with `NEAREST_DEADLINE_MARKER`. In entries of earlier versions the farthest date was the deadline, and a new date
applied to all commitments.

A later date that awaits approval is its commitment's `requested_due`. For a plan's milestone, and in entries of
earlier versions, it is the matter's `proposed_day`. `latest_requested_day` is set if there is either.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime

from django.utils.translation import gettext as _

from mulin.apps.voice.rules.guards import require_extension_requested, require_matter_unfinished
from mulin.apps.voice.rules.pausing import NO_PAUSE
from mulin.apps.voice.rules.state import (
    CommitmentState,
    MatterState,
    Phase,
    parse_entry_date,
    parse_entry_datetime,
)
from mulin.core.dates import end_of_day
from mulin.core.records.writing import EntryData
from mulin.core.refusals import Refusal, require

# An entry without this marker is of an older version, in which the farthest open commitment is the deadline.
NEAREST_DEADLINE_MARKER = {"clock": "nearest"}


def _compute_commitment_deadline(state: MatterState, entry: EntryData) -> datetime | None:
    if entry.payload.get("clock") == NEAREST_DEADLINE_MARKER["clock"]:
        return state.nearest_due
    # An entry of an earlier version: the farthest date counts.
    due_days = [commitment.due for commitment in state.open_commitments]
    return end_of_day(max(due_days)) if due_days else state.due


def _replace_commitment(state: MatterState, changed: CommitmentState) -> MatterState:
    commitments = tuple(changed if commitment.id == changed.id else commitment for commitment in state.commitments)
    return replace(state, commitments=commitments)


def _get_open_commitment(state: MatterState, entry: EntryData) -> CommitmentState:
    for commitment in state.open_commitments:
        if commitment.id == entry.payload["id"]:
            return commitment
    raise Refusal(_("该承诺不存在或已办结。"))


def apply_commitment_made(state: MatterState, entry: EntryData) -> MatterState:
    """Add a commitment with its due date to a matter's state."""
    payload = entry.payload
    commitment = CommitmentState(
        payload["id"],
        payload["owner"],
        payload["what"],
        parse_entry_date(payload["due"]),
    )
    if "appointment" in payload:
        commitment = replace(commitment, is_appointment=True, replaced_deadline=state.due)

    after = replace(
        state,
        phase=Phase.PROMISED,
        commitments=(*state.commitments, commitment),
        involved_units=state.involved_units | {payload["owner"]},
        milestone="",
    )
    return replace(after, due=_compute_commitment_deadline(after, entry))


def apply_date_brought_forward(state: MatterState, entry: EntryData) -> MatterState:
    """Move a commitment to an earlier date, which needs no approval."""
    commitment = _get_open_commitment(state, entry)
    day = parse_entry_date(entry.payload["due"])
    require(day < commitment.due, _("新日期须早于原承诺日期。"))
    after = _replace_commitment(state, replace(commitment, requested_due=None).with_due_date(day))
    return replace(after, due=_compute_commitment_deadline(after, entry))


def apply_extension_requested(state: MatterState, entry: EntryData) -> MatterState:
    """Record a request for a later date; the deadline is unchanged until somebody else approves it."""
    require(state.open_commitments, _("该事项尚无承诺，无法修改日期。"))

    due = parse_entry_date(entry.payload["due"])
    if "id" not in entry.payload:  # an entry of an earlier version: one date for all commitments
        require(due > max(commitment.due for commitment in state.open_commitments), _("新日期须晚于原承诺日期。"))
        return replace(state, proposed_day=due)

    commitment = _get_open_commitment(state, entry)
    require(due > commitment.due, _("新日期须晚于原承诺日期。"))
    after = _replace_commitment(state, replace(commitment, requested_due=due))
    return replace(after, proposed_day=None)


def _extend_one_commitment(state: MatterState, commitment: CommitmentState) -> MatterState:
    # A request that an earlier version recorded named no commitment, so its date is in `proposed_day`.
    requested_day = commitment.requested_due or state.proposed_day
    if requested_day is None:
        raise Refusal(_("没有待审核的延期申请。"))
    return _replace_commitment(state, commitment.with_due_date(requested_day))


def _extend_all_open_commitments(state: MatterState) -> MatterState:
    """Grant the one date that earlier versions requested for all commitments; no `original_due` is recorded."""
    if state.proposed_day is None:  # only single commitments have requests, and this approval names none of them
        return state

    commitments = tuple(
        commitment if commitment.delivered else replace(commitment, due=state.proposed_day)
        for commitment in state.commitments
    )
    return replace(state, commitments=commitments)


def apply_extension_approved(state: MatterState, entry: EntryData) -> MatterState:
    """Make the requested later date the due date of a commitment or plan."""
    require_extension_requested(state)
    is_for_plan_milestone = state.phase is Phase.PLANNED
    if is_for_plan_milestone and state.proposed_day:
        return replace(state, due=end_of_day(state.proposed_day), proposed_day=None)

    if "id" in entry.payload:
        after = _extend_one_commitment(state, _get_open_commitment(state, entry))
    else:
        after = _extend_all_open_commitments(state)
    return replace(after, proposed_day=None, due=_compute_commitment_deadline(after, entry))


def apply_extension_refused(state: MatterState, entry: EntryData) -> MatterState:
    """Drop the requested later date, keeping the promised one."""
    require_extension_requested(state)
    if entry.payload.get("id"):
        commitment = _get_open_commitment(state, entry)
        state = _replace_commitment(state, replace(commitment, requested_due=None))
    return replace(state, proposed_day=None)


def apply_commitment_missed(state: MatterState, entry: EntryData) -> MatterState:
    """Recompute the deadline of a matter on which a commitment has been missed.

    Earlier versions made the farthest date the deadline, so such a matter is not overdue when a nearer date passes.
    The system then adds this entry, always with `NEAREST_DEADLINE_MARKER`, and the missed date becomes the deadline.
    """
    require(state.phase is Phase.PROMISED, _("该事项尚无承诺，无法修改日期。"))
    return replace(state, due=_compute_commitment_deadline(state, entry))


def _add_unpromised_work(state: MatterState, entry: EntryData) -> MatterState:
    """Add work that a unit finished without promising it; from now on the unit cannot evaluate the matter."""
    require_matter_unfinished(state)
    owner = entry.payload["unpromised"]["owner"]
    # Only a unit with no open commitment reports such work, so the open ones belong to other units.
    has_finished_own_part = any(commitment.owner == owner for commitment in state.commitments)
    is_waiting_for_others = has_finished_own_part and bool(state.open_commitments)
    require(not is_waiting_for_others, _("本单位的部分已办结，正在等待其他单位。"))

    due = parse_entry_date(entry.payload["unpromised"]["due"])
    work = CommitmentState(id=entry.payload["id"], owner=owner, what="", due=due, delivered=True, promised=False)
    return replace(
        state, commitments=(*state.commitments, work), involved_units=state.involved_units | {owner}, milestone=""
    )


def _mark_commitments_delivered(state: MatterState, entry: EntryData) -> MatterState:
    require(state.phase is Phase.PROMISED, _("该承诺不存在或已办结。"))
    delivered_ids = {entry.payload["id"], *entry.payload.get("also", ())}
    open_ids = {commitment.id for commitment in state.open_commitments}
    require(delivered_ids <= open_ids, _("该承诺不存在或已办结。"))

    commitments = (
        replace(commitment, delivered=True) if commitment.id in delivered_ids else commitment
        for commitment in state.commitments
    )
    return replace(state, commitments=tuple(commitments))


def apply_commitment_delivered(state: MatterState, entry: EntryData) -> MatterState:
    """Mark commitments or unpromised work as delivered; once nothing is owed, the evaluation window opens."""
    if "unpromised" in entry.payload:
        after = _add_unpromised_work(state, entry)
    else:
        after = _mark_commitments_delivered(state, entry)

    if after.open_commitments:
        return replace(after, due=_compute_commitment_deadline(after, entry))
    return replace(
        after,
        phase=Phase.DONE,
        due=None,
        proposed_day=None,
        **NO_PAUSE,
        evaluations_by_voice={},
        window_ends=parse_entry_datetime(entry.payload["window_ends"]),
    )


def apply_commitment_released(state: MatterState, entry: EntryData) -> MatterState:
    """Drop the commitment of a revoked resolution; with no other open, the responsible unit must answer again."""
    require(state.phase is Phase.PROMISED, _("该承诺不存在或已办结。"))

    released = _get_open_commitment(state, entry)
    remaining_commitments = tuple(commitment for commitment in state.commitments if commitment is not released)
    after = replace(
        state, commitments=remaining_commitments, released_commitment_ids=state.released_commitment_ids | {released.id}
    )

    if after.open_commitments:
        return replace(after, due=after.nearest_due)
    return replace(
        after, phase=Phase.ACCEPTED, due=parse_entry_datetime(entry.payload["due"]), proposed_day=None, **NO_PAUSE
    )
