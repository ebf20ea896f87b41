"""Resolutions and their duties as they stood on a period's last day."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from datetime import date

from mulin.apps.deliberation.models import Duty
from mulin.apps.deliberation.rules.resolution import EXPLAINED, compute_resolution_state
from mulin.core.dates import to_local_date
from mulin.core.publications.result_states import ResultState, Work
from mulin.core.records.act_days import read_day_fact
from mulin.core.records.models import Entry
from mulin.core.records.writing import EntryData, group_entries_by_thread


@dataclass(frozen=True)
class PastResolution:
    """A resolution on a day. `matters` says how far each thread that it settles had come, as in its rules."""

    day: date
    is_revoked: bool
    is_in_force: bool
    matters: Mapping[str, str]

    def build_work(self, duty: Duty) -> Work:
        """Return one of its duties with its state."""
        done_on = to_local_date(duty.done_at) if duty.done_at else None
        progress = self.matters.get(duty.number)
        if done_on and done_on <= self.day and progress != "reopened":
            return Work(state=ResultState.DONE, what=duty.what, who=duty.owner.name, day=done_on)

        state = ResultState.FAILED if progress == EXPLAINED else ResultState.DECIDED
        # Work begins only when the resolution takes effect, and a day that has passed by then is moved.
        due_on = duty.due_on if self.is_in_force or duty.due_on >= self.day else None
        return Work(state=state, what=duty.what, who=duty.owner.name, due_on=due_on)

    def compute_state(self, duties: Sequence[Duty]) -> ResultState:
        """Return its state. It has failed if a matter of it was given up, whatever became of the duties."""
        if EXPLAINED in self.matters.values():
            return ResultState.FAILED
        if duties and all(self.build_work(duty).state == ResultState.DONE for duty in duties):
            return ResultState.DONE
        return ResultState.UNDER_WAY if self.is_in_force else ResultState.DECIDED


def _compute_past_resolution(history: Sequence[EntryData], day: date) -> PastResolution:
    # A meeting that is written up later has passed its resolution all the same.
    state = compute_resolution_state([entry for entry in history if to_local_date(entry.at) <= day] or history[:1])
    assert state is not None  # noqa: S101  a resolution always has its first entry

    revocations = [entry for entry in history if entry.verb == "resolution_revoked"]
    is_revoked = any((read_day_fact(entry.payload) or to_local_date(entry.at)) <= day for entry in revocations)
    return PastResolution(day, is_revoked, state.in_force_at is not None, state.matters)


def map_past_resolutions(thread_ids: Collection[int], day: date) -> dict[int, PastResolution]:
    """Return, by thread, how resolutions stood at the end of a day."""
    histories = group_entries_by_thread(Entry.objects.filter(thread__in=thread_ids))
    return {thread_id: _compute_past_resolution(history, day) for thread_id, history in histories}
