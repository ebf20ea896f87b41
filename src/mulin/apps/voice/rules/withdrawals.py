"""State transitions of a matter whose last speaker has withdrawn: the wait for a decision, the end, and the way back.

The wait begins only with its own entry, so a matter that lost its speakers in an earlier release goes on as it did.
"""

from __future__ import annotations

from dataclasses import replace

from django.utils.translation import gettext as _

from mulin.apps.voice.rules.act_times import get_act_time
from mulin.apps.voice.rules.guards import require_matter_ended_as_withdrawn
from mulin.apps.voice.rules.pausing import NO_PAUSE
from mulin.apps.voice.rules.state import DANGER_CLASS, LIVE, MatterState, Outcome, Phase, parse_entry_datetime
from mulin.core.records.writing import EntryData
from mulin.core.refusals import require

SPEAKERS_LEFT = "speakers_left"
MATTER_KEPT = "kept_after_withdrawal"
MATTER_WITHDRAWN = "ended_as_withdrawn"
MATTER_TAKEN_UP = "taken_up_again"
WITHDRAWAL_UNDONE = "withdrawal_taken_back"  # an entry of the voice
WORKING_DAYS_TO_DECIDE = 2  # local default


def is_without_speakers(state: MatterState) -> bool:
    """Return whether a matter is being handled although nobody who reported or joined it is left."""
    return state.phase in LIVE and not state.speakers and not state.follower_count


def _end_wait(state: MatterState) -> MatterState:
    return replace(state, withdrawn_at=None, ends_at=None)


def apply_speakers_left(state: MatterState, entry: EntryData) -> MatterState:
    """Begin the wait for a worker's decision; with "ends_at" in the payload the matter is held back meanwhile."""
    require(is_without_speakers(state), _("该事项仍有反映人，须继续办理。"))
    ends_at = parse_entry_datetime(entry.payload["ends_at"]) if "ends_at" in entry.payload else None
    return replace(state, withdrawn_at=get_act_time(entry), ends_at=ends_at)


def apply_matter_kept(state: MatterState, entry: EntryData) -> MatterState:
    """End the wait and go on with the matter; its deadline is unchanged."""
    require(state.awaits_withdrawal_decision, _("该事项无需决定是否继续办理，请查看最新状态。"))
    return _end_wait(state)


def apply_matter_withdrawn(state: MatterState, entry: EntryData) -> MatterState:
    """Close a matter as withdrawn, and release the units from what they still owe."""
    require(is_without_speakers(state), _("该事项仍有反映人，须继续办理。"))
    return replace(
        state.without_open_commitments(),
        phase=Phase.CLOSED,
        outcome=Outcome.WITHDRAWN,
        closed_at=get_act_time(entry),
        due=None,
        **NO_PAUSE,
        phase_before_withdrawal=state.phase,
        due_before_withdrawal=state.due_without_appointments,
    )


def apply_matter_taken_up(state: MatterState, entry: EntryData) -> MatterState:
    """Go on with a matter that ended as withdrawn, in the same round."""
    require_matter_ended_as_withdrawn(state.outcome)
    payload = entry.payload
    return replace(
        state,
        phase=Phase(payload["phase"]),
        holder=payload["holder"],
        due=parse_entry_datetime(payload["due"]),
        outcome=Outcome.NONE,
        closed_at=None,
        phase_before_withdrawal=None,
        due_before_withdrawal=None,
    )


def track_wait(after: MatterState, entry: EntryData) -> MatterState:
    """End the wait once an entry has made the decision needless, and hold nothing back that has become a danger."""
    if after.withdrawn_at is None:
        return after

    is_wanted_by_others = after.watched or (entry.verb == "promised" and "resolution" in entry.payload)
    if is_wanted_by_others or not is_without_speakers(after):
        return _end_wait(after)
    if after.klass == DANGER_CLASS or after.hotline_deadlines:
        return replace(after, ends_at=None)
    return after
