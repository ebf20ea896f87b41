"""State transitions for commitments and changes to their due dates.

Each commitment has its own date, and the nearest undelivered one is the matter's deadline; entries mark
this with `NEAREST`. In entries of earlier versions the farthest date was the deadline, and a new date
applied to all commitments.

A later date that awaits approval is `wanted` on its commitment. For a plan's milestone, and in entries of earlier
versions, it is the matter's `proposal`. `asked_day` is set if there is either.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime

from django.utils.translation import gettext as _

from mulin.apps.voice.rules.pausing import NO_PAUSE
from mulin.apps.voice.rules.state import (
    ANSWERING,
    LIVE,
    CommitmentState,
    MatterState,
    Phase,
    parse_entry_date,
    parse_entry_datetime,
)
from mulin.core.dates import end_of_day
from mulin.core.records.writing import EntryData
from mulin.core.refusals import Refusal, require

NEAREST = {"clock": "nearest"}


def _compute_commitment_deadline(state: MatterState, entry: EntryData) -> datetime | None:
    if entry.payload.get("clock") == NEAREST["clock"]:
        return state.nearest
    # An entry of an earlier version: the farthest date counts.
    due_days = [promise.due for promise in state.open_promises]
    return end_of_day(max(due_days)) if due_days else state.due


def _replace_commitment(state: MatterState, changed: CommitmentState) -> MatterState:
    promises = tuple(changed if promise.id == changed.id else promise for promise in state.promises)
    return replace(state, promises=promises)


def _get_open_commitment(state: MatterState, entry: EntryData) -> CommitmentState:
    for promise in state.open_promises:
        if promise.id == entry.payload["id"]:
            return promise
    raise Refusal(_("该承诺不存在或已办结。"))


def apply_commitment_made(state: MatterState, entry: EntryData) -> MatterState:
    """Add a commitment with its due date to a matter's state."""
    require(state.phase in ANSWERING, _("该事项不在办理中，不能承诺。"))

    payload = entry.payload
    promise = CommitmentState(payload["id"], payload["owner"], payload["what"], parse_entry_date(payload["due"]))
    after = replace(
        state,
        phase=Phase.PROMISED,
        promises=(*state.promises, promise),
        owners=state.owners | {payload["owner"]},
        milestone="",
    )
    return replace(after, due=_compute_commitment_deadline(after, entry))


def apply_date_brought_forward(state: MatterState, entry: EntryData) -> MatterState:
    """Move a commitment to an earlier date, which needs no approval."""
    promise = _get_open_commitment(state, entry)
    day = parse_entry_date(entry.payload["due"])
    require(day < promise.due, _("新日期须早于原承诺日期。"))
    after = _replace_commitment(state, replace(promise, wanted=None).with_due_date(day))
    return replace(after, due=_compute_commitment_deadline(after, entry))


def apply_extension_requested(state: MatterState, entry: EntryData) -> MatterState:
    """Record a request for a later date; the deadline is unchanged until somebody else approves it."""
    require(state.phase is Phase.PROMISED and state.open_promises, _("该事项尚无承诺，无法修改日期。"))

    due = parse_entry_date(entry.payload["due"])
    if "id" not in entry.payload:  # an entry of an earlier version: one date for all commitments
        require(due > max(promise.due for promise in state.open_promises), _("新日期须晚于原承诺日期。"))
        return replace(state, proposal=due)

    promise = _get_open_commitment(state, entry)
    require(due > promise.due, _("新日期须晚于原承诺日期。"))
    after = _replace_commitment(state, replace(promise, wanted=due))
    return replace(after, proposal=None)


def apply_extension_approved(state: MatterState, entry: EntryData) -> MatterState:
    """Make the requested later date the due date of a commitment or plan."""
    require(state.asked_day, _("没有待审核的延期申请。"))
    if state.phase is Phase.PLANNED and state.proposal:
        return replace(state, due=end_of_day(state.proposal), proposal=None)

    if "id" in entry.payload:
        promise = _get_open_commitment(state, entry)
        day = promise.wanted or state.proposal
        if day is None:
            raise Refusal(_("没有待审核的延期申请。"))
        after = _replace_commitment(state, promise.with_due_date(day))
    else:
        # An entry that names no commitment, as in earlier versions, moves all that are still open.
        promises = tuple(
            promise if promise.delivered else replace(promise, due=state.proposal or promise.due)
            for promise in state.promises
        )
        after = replace(state, promises=promises)

    after = replace(after, proposal=None)
    return replace(after, due=_compute_commitment_deadline(after, entry))


def apply_extension_refused(state: MatterState, entry: EntryData) -> MatterState:
    """Drop the requested later date, keeping the promised one."""
    require(state.asked_day, _("没有待审核的延期申请。"))
    if entry.payload.get("id"):
        promise = _get_open_commitment(state, entry)
        state = _replace_commitment(state, replace(promise, wanted=None))
    return replace(state, proposal=None)


def apply_commitment_missed(state: MatterState, entry: EntryData) -> MatterState:
    """Make a matter's earliest open commitment its deadline, even if the latest commitment was so before."""
    require(state.phase is Phase.PROMISED, _("该事项尚无承诺，无法修改日期。"))
    return replace(state, due=_compute_commitment_deadline(state, entry))


def _add_unpromised_work(state: MatterState, entry: EntryData) -> MatterState:
    """Add work that a unit finished without promising it; from now on the unit cannot evaluate the matter."""
    require(state.phase in LIVE, _("该事项已不在办理中，无需办结。"))
    owner = entry.payload["unpromised"]["owner"]
    has_part = any(promise.owner == owner for promise in state.promises)
    require(not (has_part and state.open_promises), _("本单位的部分已办结，正在等待其他单位。"))

    due = parse_entry_date(entry.payload["unpromised"]["due"])
    work = CommitmentState(id=entry.payload["id"], owner=owner, what="", due=due, delivered=True, promised=False)
    return replace(state, promises=(*state.promises, work), owners=state.owners | {owner}, milestone="")


def _mark_commitments_delivered(state: MatterState, entry: EntryData) -> MatterState:
    require(state.phase is Phase.PROMISED, _("该承诺不存在或已办结。"))
    delivered_ids = {entry.payload["id"], *entry.payload.get("also", ())}
    open_ids = {promise.id for promise in state.open_promises}
    require(delivered_ids <= open_ids, _("该承诺不存在或已办结。"))

    promises = (
        replace(promise, delivered=True) if promise.id in delivered_ids else promise for promise in state.promises
    )
    return replace(state, promises=tuple(promises))


def apply_commitment_delivered(state: MatterState, entry: EntryData) -> MatterState:
    """Mark commitments or unpromised work as delivered; once nothing is owed, the evaluation window opens."""
    if "unpromised" in entry.payload:
        after = _add_unpromised_work(state, entry)
    else:
        after = _mark_commitments_delivered(state, entry)

    if after.open_promises:
        return replace(after, due=_compute_commitment_deadline(after, entry))
    return replace(
        after,
        phase=Phase.DONE,
        due=None,
        proposal=None,
        **NO_PAUSE,
        judged={},
        window_ends=parse_entry_datetime(entry.payload["window_ends"]),
    )


def apply_commitment_released(state: MatterState, entry: EntryData) -> MatterState:
    """Drop the commitment of a revoked resolution; with no other open, the responsible unit must answer again."""
    require(state.phase is Phase.PROMISED, _("该承诺不存在或已办结。"))

    released = _get_open_commitment(state, entry)
    remaining_promises = tuple(promise for promise in state.promises if promise is not released)
    after = replace(state, promises=remaining_promises, released=state.released | {released.id})

    if after.open_promises:
        return replace(after, due=after.nearest)
    return replace(
        after, phase=Phase.ACCEPTED, due=parse_entry_datetime(entry.payload["due"]), proposal=None, **NO_PAUSE
    )
