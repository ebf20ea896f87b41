"""Computing an election's state from its entries."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from datetime import datetime

from mulin.apps.election.rules import guards, preparation, result_objections, voting
from mulin.apps.election.rules.state import ElectionState, Fact
from mulin.core.records.writing import EntryData

STEPS: dict[str, Callable[[ElectionState, Fact, datetime], ElectionState]] = {
    "election_moved": preparation.apply_election_rescheduled,
    "election_cancelled": preparation.apply_election_cancelled,
    "notice_hung": preparation.apply_election_notice_posted,
    "voters_changed": preparation.apply_voters_changed,
    "proxy_changed": preparation.apply_proxy_changed,
    "list_objected": preparation.apply_voter_list_objection,
    "list_ruled": preparation.apply_voter_list_ruling,
    "candidate_nominated": preparation.apply_candidate_nominated,
    "candidate_described": preparation.apply_candidate_profile_changed,
    "candidate_checked": preparation.apply_candidate_found_eligible,
    "candidate_check_lapsed": preparation.apply_eligibility_check_cancelled,
    "candidate_withdrew": preparation.apply_candidate_withdrawn,
    "box_added": preparation.apply_ballot_box_added,
    "box_removed": preparation.apply_ballot_box_removed,
    "ballots_printed": voting.apply_ballots_printed,
    "box_handed": voting.apply_ballot_box_custody_changed,
    "box_opened": voting.apply_ballot_box_opened,
    "count_begun": voting.apply_ballot_count_begun,
    "ballots_voided": voting.apply_vote_voided,
    "table_seated": voting.apply_counting_table_added,
    "seat_relieved": voting.apply_counting_table_member_replaced,
    "ballot_decided": voting.apply_scrutineer_ballot_ruling,
    "table_closed": voting.apply_counting_table_closed,
    "table_reopened": voting.apply_counting_table_reopened,
    "result_announced": voting.apply_result_announced,
    "offices_begun": preparation.apply_winners_took_office,
    "work_handed_over": preparation.apply_committee_handover,
    "result_objected": result_objections.apply_election_result_objection,
    "result_ruled": result_objections.apply_result_objection_ruling,
    "recount_ordered": result_objections.apply_recount_ordered,
    "election_annulled": result_objections.apply_election_annulled,
}


def apply_election_entry(state: ElectionState, line: EntryData) -> ElectionState:
    """Return an election's state after one more entry, raising `Refusal` if the rules forbid the entry."""
    if line.verb not in STEPS:  # a text or a photo was removed
        return state
    guards.require_step_possible(state, line.verb)
    return STEPS[line.verb](state, line.payload, line.at)


def compute_election_state(entries: Sequence[EntryData]) -> ElectionState:
    """Compute an election's state from all its entries."""
    state = preparation.build_initial_election_state(entries[0].payload)  # the entry that opened the election
    for entry in entries[1:]:
        state = apply_election_entry(state, entry)
    return state
