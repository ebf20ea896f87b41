"""Entries that begin the wait after a matter's last withdrawal, and that take up a matter which ended so."""

from __future__ import annotations

from datetime import timedelta

from mulin.apps.voice.models import Matter
from mulin.apps.voice.queries.withdrawals import may_end_by_itself, require_matter_withdrawable
from mulin.apps.voice.rules import withdrawals
from mulin.apps.voice.rules.state import DANGER_CLASS, UNASSIGNED, MatterState, Outcome, Phase
from mulin.core.dates import end_of_day, to_local_date
from mulin.core.groups.queries import get_community_committee
from mulin.core.places.queries import get_community_path, map_merged_communities
from mulin.core.records.calendar import get_cached_calendar
from mulin.core.records.transaction import FoldedTransaction
from mulin.core.refusals import find_refusal


def begin_wait_if_speakers_left(locked: FoldedTransaction[MatterState], matter: Matter, before: MatterState) -> None:
    """Ask for a worker's decision if the steps since `before` have left a matter with withdrawn reports only.

    Besides a withdrawal, that may be a split, an undone merge, or a result that was taken back.
    """
    state = locked.state
    is_decided = withdrawals.is_without_speakers(before) or before.outcome is Outcome.WITHDRAWN
    if is_decided or not withdrawals.is_without_speakers(state):
        return

    entries = locked.writer.list_thread_entries(matter.thread)
    if find_refusal(lambda: require_matter_withdrawable(matter, state, entries)):
        return

    payload = {}
    if may_end_by_itself(matter, state):
        today = to_local_date(locked.writer.now)
        last_day = get_cached_calendar().add_working_days(today, withdrawals.WORKING_DAYS_TO_DECIDE)
        payload["ends_at"] = end_of_day(last_day).isoformat()
    locked.apply_entry(withdrawals.SPEAKERS_LEFT, payload, on_behalf_of="")


def take_up_locked_matter(locked: FoldedTransaction[MatterState], matter: Matter) -> None:
    """Go on with a matter if it ended as withdrawn; the days for which it was closed do not count.

    Its unit was told not to come, and so is asked anew.
    """
    state = locked.state
    if state.closed_at is None or state.due_before_withdrawal is None:
        return

    days_closed = (to_local_date(locked.writer.now) - to_local_date(state.closed_at)).days
    due = state.due_before_withdrawal + timedelta(days=days_closed)
    if days_closed and state.klass != DANGER_CLASS:
        due = get_cached_calendar().postpone_deadline(due)

    holder = matter.holder
    phase = state.phase_before_withdrawal if state.phase_before_withdrawal in UNASSIGNED else Phase.ASKED
    if holder.ended_on is not None or not holder.answers:
        community_path = get_community_path(matter.place_path)
        holder = get_community_committee(map_merged_communities().get(community_path, community_path))
        phase = Phase.OPEN

    payload = {"phase": str(phase), "holder": str(holder.uuid), "holder_name": holder.name, "due": due.isoformat()}
    locked.apply_entry(withdrawals.MATTER_TAKEN_UP, payload, on_behalf_of="")
