"""Elections folded from entries, without a database. Election day is 20 December 2026, and 20 voters are listed.

A candidate is one letter. A paper has one mark for each line of the ballot: "o" is for, "x" against and "-" blank.
The ballot of `build_ready_state` has the lines A, B, W, C and D, so "o-oo-" is a vote for A, W and C.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import UTC, date, datetime
from zoneinfo import ZoneInfo

import pytest

from mulin.apps.election.rules import ballots, fold, preparation, voting
from mulin.apps.election.rules.defaults import SHIPPED
from mulin.apps.election.rules.state import ElectionState, TableGroupTotals
from mulin.core.records.writing import EntryData
from mulin.core.refusals import Refusal
from mulin.engines import tally

iso = date.fromisoformat
DAY = "2026-12-20"
LISTED = 20


def moment(day: str) -> datetime:
    """Half past midnight in Shanghai, when it is still the day before in UTC."""
    return datetime.fromisoformat(f"{day}T00:30").replace(tzinfo=ZoneInfo("Asia/Shanghai")).astimezone(UTC)


def expect_refusal(why: str):
    return pytest.raises(Refusal, match=why)


def apply_entry(state: ElectionState, verb: str, today: str = DAY, **facts) -> ElectionState:
    return fold.apply_election_entry(state, EntryData(verb, "system", "", moment(today), facts))


def build_opened_state(code="villagers", members=2, deputies=0, **figures) -> ElectionState:
    rules = replace(SHIPPED[code], **figures)
    seats = {"head": 1, "deputy": deputies, "member": members}
    return preparation.build_initial_election_state(
        {"rules": rules.facts(), "seats": seats, "starts_at": str(moment(DAY)), "room": "礼堂"}
    )


def post_notice(state: ElectionState, kind: str, on: str = DAY, today: str = DAY, **overrides) -> ElectionState:
    list_facts = {"listed": LISTED} if kind == "list" else {}
    return apply_entry(
        state, "notice_hung", today, kind=kind, on=on, where="公告栏", photo="", **list_facts | overrides
    )


def nominate_candidates(state: ElectionState, keys, posts="member", *, checked=True, **overrides) -> ElectionState:
    """Nominate one candidate for each key, and record the check of their eligibility unless `checked` is false.

    The women are W and X. Some rules open an election with a recommendation round, a vote that elects nobody. Until it
    is counted (`state.recommending`), a check cannot be recorded, so the candidates stay unchecked.
    """
    for key in keys:
        facts = {
            "woman": key in "WX",
            "kin": [],  # the other candidates of the same family
            "proposer": "party",  # nominated by the Party organisation and not by voters
            "proposers": 0,  # how many voters signed the nomination
            "digest": key,  # stands in for the hash of the candidate's name and statement
        } | overrides
        state = apply_entry(state, "candidate_nominated", key=key, posts=posts.split(), **facts)
        if checked and not state.recommending:
            state = apply_entry(state, "candidate_checked", key=key)
    return state


def withdraw_candidates(state: ElectionState, keys) -> ElectionState:
    for key in keys:
        state = apply_entry(state, "candidate_withdrew", key=key, reason="本人退出")
    return state


def build_ready_state(code="villagers", heads="AB", others="WCD", **overrides) -> ElectionState:
    """The list is posted and there is one station. A and B stand for head, and W, C and D for two members."""
    state = post_notice(build_opened_state(code, **overrides), "list", "2026-11-30")
    state = apply_entry(state, "box_added", box=1, mobile=False)
    state = nominate_candidates(state, heads, "head")
    return nominate_candidates(state, others)


def print_ballots(state: ElectionState, many: int = 25) -> ElectionState:
    names = {post.key: list(post.names) for post in ballots.build_next_ballot(state).posts}
    return apply_entry(state, "ballots_printed", names=names, printed=many, listed=LISTED)


def seal_box(state: ElectionState, box: int = 1, keepers: int = 3, number: str = "") -> ElectionState:
    return apply_entry(state, "box_handed", box=box, seal=number or f"S{box}", keepers=keepers, digest=f"D{box}")


def open_box(state: ElectionState, papers, box: int = 1, today: str = DAY, **overrides) -> ElectionState:
    """`papers` are those issued, spoiled, left and returned."""
    facts = {"seal": f"S{box}", "due": LISTED, "present": None} | overrides
    return apply_entry(state, "box_opened", today, box=box, papers=list(papers), **facts)


def begin_count(
    state: ElectionState, issued: int, returned: int | None = None, present: int | None = None
) -> ElectionState:
    """From printing the ballots to the beginning of the count, or to a void vote."""
    printed = 40
    spoiled = 0
    left = printed - issued
    if returned is None:
        returned = issued

    state = seal_box(print_ballots(state, printed))
    state = open_box(state, (issued, spoiled, left, returned))
    return apply_entry(state, "count_begun", due=LISTED, present=present)


def add_tables(state: ElectionState, *sizes: int | None) -> ElectionState:
    """One more table for each size; None leaves it open."""
    for order, papers in enumerate(sizes, len(state.running_vote.tables) + 1):
        state = apply_entry(state, "table_seated", table=order)
        if papers is not None:
            state = apply_entry(state, "table_closed", table=order, papers=papers, digest="")
    return state


def build_pile(state: ElectionState, papers, numbers=(1,)) -> dict:
    """Count the papers and return the totals as a "pile" for the entry that announces the result.

    A pile holds the published totals of one counting table, or of several pooled. `numbers` are those tables' numbers.
    """
    readings = [tally.Reading(paper) if isinstance(paper, str) else paper for paper in papers]
    totals = tally.count(state.running_vote.ballot, state.rules.counting, readings)
    return voting.serialize_table_group_totals(TableGroupTotals(numbers, totals))


def announce_result(state: ElectionState, papers, written=()) -> ElectionState:
    """Count all papers at one table and announce the result. `written` has a dict for each write-in candidate."""
    state = add_tables(state, len(papers))
    return apply_entry(state, "result_announced", piles=[build_pile(state, papers)], written=list(written))


def hold_vote(state: ElectionState, papers, written=()) -> ElectionState:
    return announce_result(begin_count(state, len(papers)), papers, written)


def build_elected_state(**overrides) -> ElectionState:
    """A, W and C have all three seats, each with 12 of 12 votes."""
    return hold_vote(build_ready_state(**overrides), ["o-oo-"] * 12)


def build_state_with_open_seat(**overrides) -> ElectionState:
    """A and W are elected. A seat stays open, as it takes 7 of the 12 votes and C has 6 and D has 5."""
    for_a_w_and_c = ["o-oo-"] * 6
    for_a_w_and_d = ["o-o-o"] * 5
    for_a_and_w_only = ["o-o--"]
    return hold_vote(build_ready_state(**overrides), for_a_w_and_c + for_a_w_and_d + for_a_and_w_only)


def begin_offices(state: ElectionState, today: str = DAY, *, vacant: bool = False) -> ElectionState:
    return apply_entry(post_notice(state, "result"), "offices_begun", today, vacant=vacant)
