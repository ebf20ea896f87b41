"""Taking back a unit's last answer: a refusal, a date that it named, or an assisting unit's report.

`state.last_answer` holds a snapshot of the state from just before the answer, until the matter moves on. A result has
a longer way back, in `rules/corrections.py`, and an acceptance has its own in `rules/handovers.py`.
"""

from __future__ import annotations

from dataclasses import replace

from django.utils.translation import gettext as _

from mulin.apps.voice.rules.assistance import ASSISTANCE_REPORTED
from mulin.apps.voice.rules.state import MatterState, UndoableAnswer
from mulin.core.records.writing import EntryData
from mulin.core.refusals import Refusal

UNDOABLE_EVENT_TYPES = frozenset(
    {"declined", "handover_refused", "promised", "brought_forward", "date_proposed", ASSISTANCE_REPORTED}
)


def _is_request_of_new_commitment(answer: UndoableAnswer, entry: EntryData) -> bool:
    """Return whether an entry asks for the later date that the commitment just made could not have by itself."""
    return entry.verb == "date_proposed" and answer.verbs == ("promised",) and answer.at == entry.at


def track_undoable_answer(before: MatterState | None, after: MatterState, entry: EntryData) -> MatterState:
    """Return the state after an entry, with the answer that can then be taken back, if any."""
    if before is None:
        return after

    earlier = before.last_answer
    if earlier and _is_request_of_new_commitment(earlier, entry):
        return replace(after, last_answer=replace(earlier, verbs=(*earlier.verbs, entry.verb)))

    is_imposed_by_meeting = "resolution" in entry.payload
    if entry.verb in UNDOABLE_EVENT_TYPES and not is_imposed_by_meeting:
        answer = UndoableAnswer(entry.at, entry.actor, (entry.verb,), replace(before, last_answer=None))
        return replace(after, last_answer=answer)

    # Restoring the snapshot would lose whatever has changed since it was taken.
    if after.last_answer and after != before:
        return replace(after, last_answer=None)
    return after


def apply_answer_taken_back(state: MatterState) -> MatterState:
    """Return a matter to where it stood before a unit's last answer; its clock never stopped."""
    if state.last_answer is None:
        raise Refusal(_("无法撤回：该操作已撤回，或已有后续操作。"))
    return state.last_answer.before
