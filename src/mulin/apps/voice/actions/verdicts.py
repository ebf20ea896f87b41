"""Closing or reopening a matter by what its speakers' evaluations come to, or when their time has run out."""

from __future__ import annotations

from datetime import datetime

from django.db.models import Max

from mulin.apps.voice.actions import notifying
from mulin.apps.voice.actions.deadlines import compute_response_deadline, get_matter_response_class
from mulin.apps.voice.actions.transition import MatterTransaction, lock_matter
from mulin.apps.voice.models import Evaluation, Matter
from mulin.apps.voice.queries.assessment_deadlines import (
    compute_evaluation_window_end,
)
from mulin.apps.voice.rules import act_times
from mulin.apps.voice.rules.corrections import RESULT_EVENT_TYPES
from mulin.apps.voice.rules.matter import JUDGING, MEETING_LEVEL, Outcome, Phase
from mulin.apps.voice.rules.rounds import Verdict, compute_joint_evaluation_verdict
from mulin.apps.voice.rules.state import MatterState
from mulin.core.events import MatterClosed, MatterReopened, MeetingWanted, publish_event
from mulin.core.gate import SYSTEM
from mulin.core.groups.models import EscalationLevel
from mulin.core.groups.queries import get_community_committee, get_unit_of_last_resort
from mulin.core.places.queries import get_community_path, map_merged_communities
from mulin.core.records.writing import write_to_register


def compute_verdict_time(matter: Matter, state: MatterState, now: datetime) -> datetime:
    """Return when a round would have been decided if every step had been typed on its day.

    That is with the last speaker's evaluation or, if one of them says nothing, when the time to evaluate ran out.
    """
    evaluations = Evaluation.objects.filter(matter=matter, round=state.round)
    moments = [evaluations.aggregate(last=Max("at"))["last"]]
    if len(state.evaluations_by_speaker) < len(state.speakers) or not state.speakers:
        moments.append(compute_evaluation_window_end(state.reported_at or now))
    return min(max(filter(None, moments), default=now), now)


def _choose_outcome(verdict: Verdict | None, *, is_explained: bool) -> Outcome:
    if is_explained:
        return Outcome.EXPLAINED
    return Outcome.SOLVED if verdict is Verdict.SOLVED else Outcome.UNJUDGED


def _count_solved_share(state: MatterState) -> list[int]:
    """Return an entry's `share`: how many speakers said solved, how many evaluated, and how many there are."""
    solved_count = sum(evaluation.solved for evaluation in state.evaluations_by_speaker.values())
    return [solved_count, len(state.evaluations_by_speaker), len(state.speakers)]


def _compute_verdict(state: MatterState, *, window_over: bool) -> Verdict | None:
    """Return what the speakers' evaluations of this round come to, or None while that is undecided."""
    solved_by_speaker = {voice: evaluation.solved for voice, evaluation in state.evaluations_by_speaker.items()}
    return compute_joint_evaluation_verdict(state.speakers, solved_by_speaker, window_over=window_over)


def _close_or_reopen_matter(locked: MatterTransaction, *, window_over: bool) -> None:
    """Close or reopen a matter once its speakers' evaluations, or the end of the window, have decided."""
    state = locked.state
    now = locked.writer.now
    verdict = _compute_verdict(state, window_over=window_over)
    if verdict is None:
        return

    number = locked.matter.thread.number
    if verdict is Verdict.NOT_SOLVED:
        reopen_and_escalate_matter(locked)
        return

    outcome = _choose_outcome(verdict, is_explained=state.phase is Phase.EXPLAINED)
    share = _count_solved_share(state)
    locked.apply_entry("settled", {"outcome": str(outcome), "share": share}, on_behalf_of="")
    publish_event(MatterClosed(number, str(outcome), now))


def recompute_matter_outcome(locked: MatterTransaction) -> None:
    """Recompute a matter's outcome after an evaluation arrives or reports that had been evaluated are unlinked."""
    state = locked.state
    if state.phase in JUDGING:
        _close_or_reopen_matter(locked, window_over=False)
        return
    if state.phase is not Phase.CLOSED:
        return

    verdict = _compute_verdict(state, window_over=True)
    if verdict is Verdict.NOT_SOLVED:
        reopen_and_escalate_matter(locked)
        return

    outcome = _choose_outcome(verdict, is_explained=state.outcome is Outcome.EXPLAINED)
    share = _count_solved_share(state)
    locked.apply_entry("recounted", {"outcome": str(outcome), "share": share}, on_behalf_of="")


def recompute_outcome_after_leaving(locked: MatterTransaction) -> None:
    """Recompute a matter's outcome without the speakers who left it, perhaps on a day before the others evaluated."""
    if locked.done_at:
        last_evaluated_at = locked.matter.evaluations.aggregate(last=Max("at"))["last"]
        locked.done_at = max(filter(None, (locked.done_at, last_evaluated_at, locked.state.reported_at)))
    recompute_matter_outcome(locked)


def reopen_and_escalate_matter(locked: MatterTransaction) -> None:
    """Reopen a matter one escalation level higher; at the top level, request a meeting.

    The levels are UNIT, COMMUNITY, STREET and MEETING. The community's committee takes a matter over at its own level,
    and the unit of last resort at the two above it.
    """
    now = locked.writer.now
    matter = locked.matter
    number = matter.thread.number
    # Both the matter and the unit that holds it have a level. The step up starts from the higher one.
    current_level = max(locked.state.level, matter.holder.level)
    level = min(current_level + 1, MEETING_LEVEL)
    if level == EscalationLevel.COMMUNITY:
        # A matter that had closed stays where it was when its community is merged, but that committee has handed over.
        community_path = get_community_path(matter.place_path)
        holder = get_community_committee(map_merged_communities().get(community_path, community_path))
    else:
        holder = get_unit_of_last_resort(matter.place_path)
    due = compute_response_deadline(get_matter_response_class(locked), locked.acted_at)

    locked.apply_entry(
        "reopened",
        {
            "level": level,
            "holder": str(holder.uuid),
            "holder_name": holder.name,
            "due": due.isoformat(),
            "share": _count_solved_share(locked.state),
        },
        on_behalf_of="",
    )

    publish_event(MatterReopened(number, level, now))
    if level == MEETING_LEVEL:
        publish_event(MeetingWanted(number, matter.title, matter.place_path, now))


def _date_end_of_window(locked: MatterTransaction, window_ends: datetime) -> None:
    """Date a verdict back if its window ends later only because the result was typed late."""
    entries = locked.writer.list_thread_entries(locked.thread)
    last_result = next(entry for entry in reversed(entries) if entry.verb in RESULT_EVENT_TYPES)
    if not act_times.is_entered_late(last_result):
        return

    decided_at = compute_verdict_time(locked.matter, locked.state, locked.writer.now)
    if decided_at < window_ends:
        locked.done_at = decided_at


def close_evaluation_windows(*, now: datetime) -> int:
    """Conclude each matter whose evaluation window is over; return how many. Runs every minute; safe to repeat."""
    count = 0
    expired = Matter.objects.filter(phase__in=[*JUDGING], window_ends__lte=now)
    for number in expired.order_by("pk").values_list("thread__number", flat=True):
        with write_to_register(by=SYSTEM, now=now) as writer:
            locked = lock_matter(writer, number)
            window_ends = locked.state.window_ends
            # Checked again under the lock: an evaluation may have decided the matter since the query.
            if locked.state.phase in JUDGING and window_ends is not None and window_ends <= now:
                _date_end_of_window(locked, window_ends)
                _close_or_reopen_matter(locked, window_over=True)
                matter = locked.save_and_notify()
                if matter.phase == Phase.CLOSED:
                    # A speaker who was told of the result late, or never, still has time to evaluate it.
                    notifying.send_late_evaluation_invitations(locked.matter, locked.state, now)
                count += 1
    return count
