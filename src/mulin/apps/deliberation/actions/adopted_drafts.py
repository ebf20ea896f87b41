"""The duty of a resolution that adopts a draft, such as a lease or a payout: nobody types it or reports on it.

The draft's app says what is to be done and how far that is. `follow_adopted_draft` writes what the resolution lacks.
"""

from __future__ import annotations

import uuid
from collections.abc import Sequence
from datetime import datetime, timedelta

from django.db.models import Q

from mulin.apps.deliberation.actions import notifying
from mulin.apps.deliberation.actions.resolution_transaction import ResolutionTransaction, resolution_transaction
from mulin.apps.deliberation.models import Duty, Resolution
from mulin.apps.deliberation.rules import resolution as rules
from mulin.apps.deliberation.rules import room as room_rules
from mulin.apps.deliberation.rules import vote_counts
from mulin.core.dates import to_act_moment
from mulin.core.events import AdoptedDraftChanged
from mulin.core.gate import SYSTEM
from mulin.core.groups.models import GroupKind
from mulin.core.meetings import drafts
from mulin.core.meetings.actions.deadlines import compute_resolution_posting_end
from mulin.core.records.writing import EntryData, load_thread_entries, write_to_register

DUTY_DAYS = timedelta(days=15)  # a draft's duty is due at least this long after the posting period
_RUNNING_STATES = (Resolution.State.IN_FORCE, Resolution.State.DELIVERED)


def _replay(entries: Sequence[EntryData]) -> rules.Resolution:
    state = rules.compute_resolution_state(entries)
    assert state is not None  # noqa: S101  a resolution always has its first entry
    return state


def _find_missing_duty(resolution: Resolution, state: rules.Resolution) -> tuple[str, drafts.DraftProposal] | None:
    """Return the number and the proposal of the draft whose motion a resolution without duties has passed."""
    if state.state != Resolution.State.PASSED or state.duties or state.draft:
        return None

    for number in state.matters:
        proposal = drafts.find_undecided_draft(resolution.meeting.kind, number)
        if proposal and proposal.owner and "".join(proposal.motion.split()) == "".join(state.text.split()):
            return number, proposal
    return None


def _add_draft_duty(locked: ResolutionTransaction, number: str, proposal: drafts.DraftProposal) -> None:
    meeting_entries = locked.writer.list_thread_entries(locked.row.meeting.thread)
    meeting, _room = room_rules.compute_meeting_and_room_states(meeting_entries)
    posting_end = compute_resolution_posting_end(vote_counts.get_meeting_procedure(meeting), locked.writer.now)

    payload = {
        "duty": str(uuid.uuid4()),
        "owner": proposal.owner,
        "number": number,
        "what": proposal.duty,
        "due": max(proposal.due, posting_end + DUTY_DAYS).isoformat(),
        "budget": 0,
        "draft": True,
    }
    locked.apply_entry("duty_set", payload)


def _find_outcome(resolution: Resolution, state: rules.Resolution) -> drafts.DraftOutcome | None:
    if state.state not in _RUNNING_STATES:
        return None

    outcome = drafts.find_draft_outcome(resolution.thread.number)
    if outcome is None and state.draft:  # it was dropped meanwhile, or this meeting could not decide it
        return drafts.DraftOutcome(state.draft, duty="", text="草案未按本决议生效，原因见草案页面。", is_dropped=True)
    return outcome


def _list_typed_draft_duties(
    resolution: Resolution, entries: Sequence[EntryData], outcome: drafts.DraftOutcome, *, is_catching_up: bool
) -> list[str]:
    """Return the uuids of the duties that were typed for a draft when a resolution could not be posted without one.

    Such a duty is the only one, or has the draft's own words, or was linked to the draft for the committee. An upgrade
    leaves one that was reported as done alone.
    """
    state = _replay(entries)
    if state.draft:
        return []

    linked_ids = {
        entry.payload["duty"]
        for entry in entries
        if entry.verb == "duty_set" and entry.payload["number"] == outcome.number
    }
    is_only_duty = len(state.duties) == 1 and outcome.needs_work

    duty_ids = []
    for duty in resolution.duties.select_related("owner").order_by("pk"):
        is_committees_part = str(duty.uuid) in linked_ids and duty.owner.kind == GroupKind.COMMITTEE
        describes_draft = is_only_duty or is_committees_part or duty.what == outcome.duty
        is_on_other_matter = duty.number not in {"", outcome.number}
        if describes_draft and not is_on_other_matter and not (is_catching_up and duty.done_at):
            duty_ids.append(str(duty.uuid))
    return duty_ids


def _get_progress(outcome: drafts.DraftOutcome) -> str:
    if outcome.done_on:
        return "delivered"
    return rules.EXPLAINED if outcome.is_dropped else ""


def _lags_behind(state: rules.Resolution, outcome: drafts.DraftOutcome) -> bool:
    if not state.draft:
        return False

    is_done = outcome.done_on is not None
    has_wrong_duty = any(duty.done != is_done for duty in state.duties.values() if duty.number == state.draft)
    recorded = (state.matters[state.draft], state.draft_done_on)
    return has_wrong_duty or recorded != (_get_progress(outcome), outcome.done_on)


def _record_progress(locked: ResolutionTransaction, outcome: drafts.DraftOutcome) -> None:
    payload = {"number": outcome.number, "stands": _get_progress(outcome), "text": outcome.text}
    done_at = None
    if outcome.done_on:
        payload["on"] = outcome.done_on.isoformat()
        done_at = to_act_moment(outcome.done_on, locked.writer.now)

    state = locked.apply_entry("draft_progressed", payload)
    duty_ids = [duty_id for duty_id, duty in state.duties.items() if duty.number == state.draft]
    Duty.objects.filter(uuid__in=duty_ids).update(done_at=done_at, done_text=outcome.text)


def follow_adopted_draft(locked: ResolutionTransaction, *, is_catching_up: bool = False) -> None:
    """Give a resolution its draft's duty, and close or reopen that duty as the draft stands.

    While it `is_catching_up` with what an earlier release stored, nobody is told.
    """
    if locked.row.meeting.kind not in drafts.DRAFT_MEETING_KINDS:
        return

    # An event that this action published may have led back here and added entries.
    entries = locked.writer.list_thread_entries(locked.row.thread)
    locked.state = _replay(entries)
    if missing_duty := _find_missing_duty(locked.row, locked.state):
        _add_draft_duty(locked, *missing_duty)

    outcome = _find_outcome(locked.row, locked.state)
    if outcome is None:
        return

    for duty_id in _list_typed_draft_duties(locked.row, entries, outcome, is_catching_up=is_catching_up):
        what = locked.state.duties[duty_id].what
        locked.apply_entry("duty_attached", {"duty": duty_id, "number": outcome.number, "what": what})
    if not _lags_behind(locked.state, outcome):
        return

    before = locked.state
    _record_progress(locked, outcome)
    notifying.cancel_outdated_due_reminders(locked)
    if outcome.needs_work and not is_catching_up:
        notifying.notify_draft_progress(locked, before, outcome.text)


def _follow_if_outdated(
    resolution: Resolution, entries: Sequence[EntryData], now: datetime, *, is_catching_up: bool
) -> None:
    """Lock a resolution only if it lacks an entry: a rent payment or a tick leaves nearly all as they are."""
    state = _replay(entries)
    if outcome := _find_outcome(resolution, state):
        typed_duties = _list_typed_draft_duties(resolution, entries, outcome, is_catching_up=is_catching_up)
        is_outdated = bool(typed_duties) or _lags_behind(state, outcome)
    else:
        is_outdated = _find_missing_duty(resolution, state) is not None

    if is_outdated:
        with resolution_transaction(resolution.thread.number, by=SYSTEM, now=now, check_permission=False) as locked:
            follow_adopted_draft(locked, is_catching_up=is_catching_up)


def on_adopted_draft_changed(event: AdoptedDraftChanged) -> None:
    """Close a resolution's duty when its lease is signed or its payout paid, and reopen it when that is undone."""
    resolution = Resolution.objects.select_related("thread", "meeting").filter(thread__number=event.resolution).first()
    if resolution:
        with write_to_register(by=SYSTEM, now=event.at) as writer:
            entries = writer.list_thread_entries(resolution.thread)
            _follow_if_outdated(resolution, entries, event.at, is_catching_up=False)


def catch_up_with_adopted_drafts(*, now: datetime) -> None:
    """Bring the resolutions that an earlier release stored in line with their drafts; safe to repeat."""
    lacks_duty = Q(state=Resolution.State.PASSED, duties=None)
    has_open_typed_duty = Q(state=Resolution.State.IN_FORCE, duties__number="", duties__done_at=None)
    resolutions = Resolution.objects.filter(
        lacks_duty | has_open_typed_duty, meeting__kind__in=drafts.DRAFT_MEETING_KINDS
    )
    for resolution in resolutions.distinct().select_related("thread", "meeting").order_by("pk"):
        _follow_if_outdated(resolution, load_thread_entries(resolution.thread), now, is_catching_up=True)
