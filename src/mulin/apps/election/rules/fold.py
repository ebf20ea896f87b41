"""Computing an election's state from its entries."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from datetime import datetime
from functools import reduce

from django.utils.translation import gettext_lazy as _

from mulin.apps.election.rules import contesting, preparing, voting
from mulin.apps.election.rules.state import Fact, State
from mulin.core.records.writing import EntryData
from mulin.core.refusals import require

OVER = _("这次选举已经结束了。")
STEPS: dict[str, Callable[[State, Fact, datetime], State]] = {
    "election_moved": preparing.moved,
    "election_cancelled": preparing.cancelled,
    "notice_hung": preparing.hung,
    "voters_changed": preparing.voters_changed,
    "proxy_changed": preparing.proxy_changed,
    "list_objected": preparing.objected,
    "list_ruled": preparing.ruled,
    "candidate_nominated": preparing.nominated,
    "candidate_described": preparing.described,
    "candidate_checked": preparing.checked,
    "candidate_check_lapsed": preparing.check_lapsed,
    "candidate_withdrew": preparing.withdrew,
    "box_added": preparing.box_added,
    "box_removed": preparing.box_removed,
    "ballots_printed": voting.printed,
    "box_handed": voting.box_handed,
    "box_opened": voting.box_opened,
    "count_begun": voting.count_begun,
    "ballots_voided": voting.voided,
    "table_seated": voting.table_seated,
    "seat_relieved": voting.seat_relieved,
    "ballot_decided": voting.decided,
    "table_closed": voting.table_closed,
    "table_reopened": voting.table_reopened,
    "result_announced": voting.announced,
    "offices_begun": preparing.offices_begun,
    "work_handed_over": preparing.handed_over,
    "result_objected": contesting.objected,
    "result_ruled": contesting.ruled,
    "recount_ordered": contesting.recount_ordered,
    "election_annulled": contesting.annulled,
}
AFTERWARDS = frozenset({"work_handed_over", "result_objected", "result_ruled", "recount_ordered", "election_annulled"})


def step(state: State, line: EntryData) -> State:
    """Return an election's state after one more entry, raising `Refusal` if the rules forbid the entry."""
    if line.verb not in STEPS:  # a text or a photo was removed
        return state
    require(not state.over or line.verb in AFTERWARDS, OVER)
    return STEPS[line.verb](state, line.payload, line.at)


def fold(lines: Sequence[EntryData]) -> State:
    """Compute an election's state from all its entries."""
    return reduce(step, lines[1:], preparing.opened(lines[0].payload))
