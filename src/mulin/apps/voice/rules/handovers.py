"""State transitions by which a matter changes hands: handovers, and undoing an acceptance."""

from __future__ import annotations

from dataclasses import replace

from django.utils.translation import gettext as _

from mulin.apps.voice.rules.state import MatterState, Phase, UndoableAcceptance
from mulin.core.records.writing import EntryData
from mulin.core.refusals import Refusal, require

ACCEPTANCE_UNDONE = "acceptance_taken_back"
ACCEPTANCE_EVENT_TYPES = frozenset({"accepted", "handover_accepted"})
UNDO_BLOCKING_EVENT_TYPES = frozenset({"progress", "handover_proposed"})  # all other steps of a unit change the phase
HANDOVER_PHASES = frozenset({Phase.ACCEPTED, Phase.PLANNED})


def track_undoable_acceptance(
    before: MatterState | None, after: MatterState, entry: EntryData
) -> UndoableAcceptance | None:
    """Return a unit's acceptance of a matter if it can still be undone after one more register entry, or None."""
    if before is not None and entry.verb in ACCEPTANCE_EVENT_TYPES:
        return UndoableAcceptance(
            at=entry.at,
            relayed=entry.on_behalf_of.startswith("unit:"),
            phase=before.phase,
            holder=before.holder,
            level=before.level,
            involved_units=before.involved_units,
            handover=before.handover,
        )
    if after.phase is Phase.ACCEPTED and entry.verb not in UNDO_BLOCKING_EVENT_TYPES:
        return after.acceptance
    return None


def apply_acceptance_undone(state: MatterState, _entry: EntryData) -> MatterState:
    """Restore a matter's state from before its acceptance; its clock never stopped."""
    acceptance = state.acceptance
    if acceptance is None:
        raise Refusal(_("无法撤回：该操作已撤回，或已有后续操作。"))

    return replace(
        state,
        phase=acceptance.phase,
        holder=acceptance.holder,
        level=acceptance.level,
        involved_units=acceptance.involved_units,
        handover=acceptance.handover,
        acceptance=None,
    )


def apply_handover_proposed(state: MatterState, entry: EntryData) -> MatterState:
    """Record that another unit is asked to take a matter over; the responsible unit is unchanged."""
    require(entry.payload["to"] != state.holder, _("该单位已是本事项的承办单位。"))
    return replace(state, handover=entry.payload["to"])


def apply_handover_accepted(state: MatterState, entry: EntryData) -> MatterState:
    """Make the unit that accepted a handover responsible for the matter; the deadline is unchanged."""
    payload = entry.payload
    require(payload["to"] == state.handover, _("该事项没有待处理的改派申请。"))
    level = max(state.level, payload["level"])
    owners = state.involved_units | {state.holder, payload["to"]}
    return replace(state, phase=Phase.ACCEPTED, holder=payload["to"], level=level, involved_units=owners, handover="")


def apply_handover_refused(state: MatterState, entry: EntryData) -> MatterState:
    """Clear a proposed handover; the matter stays with its responsible unit."""
    return replace(state, handover="")
