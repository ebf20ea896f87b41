"""Checks for `mulin verify`: each election follows its rules, and its ballots add up to the published totals."""

from __future__ import annotations

from collections.abc import Iterator

from mulin.apps.election.actions.election_transaction import build_election_column_values
from mulin.apps.election.models import Custody, Election
from mulin.apps.election.queries import count
from mulin.apps.election.queries.election_file import (
    ELECTION_RELATIONS,
    ElectionFile,
    compute_ballot_box_custody_digest,
    compute_candidate_digest,
    compute_counting_table_digest,
    load_election_with_state,
)
from mulin.apps.election.rules.state import Vote
from mulin.core.records import checks
from mulin.core.records.models import Thread
from mulin.core.refusals import Refusal


def _describe_vote_record_mismatches(file: ElectionFile, vote: Vote) -> Iterator[str]:
    """Yield where a vote's box handovers, counting tables and totals differ from what its entries recorded.

    `vote` is computed from the entries in the tamper-evident register. It is compared with the ordinary database
    rows, which are reached through the `Election` in `file.row`.
    """
    handovers = Custody.objects.filter(box__election=file.row, vote=vote.number).select_related("box")
    handover_digests = tuple(map(compute_ballot_box_custody_digest, handovers))
    if handover_digests != vote.custody:
        yield f"第 {vote.number} 次投票的票箱交接记录与台账不一致"

    stored_tables = {table.order: table for table in file.row.tables.filter(vote=vote.number)}
    changed_orders = []
    for order, recorded_table in vote.tables.items():
        if order not in stored_tables:
            changed_orders.append(order)
            continue
        # `recorded_table` is None while a table is still counting; its digest is recorded when it closes.
        if recorded_table and recorded_table.digest != compute_counting_table_digest(stored_tables[order]):
            changed_orders.append(order)

    if changed_orders:
        yield from (f"第 {vote.number} 次投票第 {order} 桌录入的选票被改动过" for order in changed_orders)
        return

    # A pile holds the published totals of one counting table, or of several small tables pooled.
    if any(count.compute_vote_totals(file, vote, pile.tables) != pile.sums for pile in vote.piles):
        yield f"第 {vote.number} 次投票重新合计的票数与公布的不一致"


def _have_candidates_changed(file: ElectionFile) -> bool:
    """Return whether the candidates' rows differ from the entries, or one who was not seated holds an office."""
    state = file.state
    seated_keys = set()
    if state.begun_on:
        seated_keys = {key for keys in state.seated.values() for key in keys}

    stored_candidates = {
        key: (compute_candidate_digest(candidate, file.pledges.get(candidate.pk, [])), candidate.withdrawn)
        for key, candidate in file.candidates.items()
    }
    recorded_candidates = {
        key: (candidate_state.digest, bool(candidate_state.withdrawn))
        for key, candidate_state in state.candidates.items()
    }
    if stored_candidates != recorded_candidates:
        return True

    return any(candidate.office for key, candidate in file.candidates.items() if key not in seated_keys)


def _describe_election_faults(file: ElectionFile) -> Iterator[str]:
    """Yield where an election's rows differ from `file.state`, which is computed from its entries."""
    election = file.row
    state = file.state
    if any(getattr(election, name) != value for name, value in build_election_column_values(state).items()):
        yield "选举日期或进度与台账不一致"

    has_voter_register = election.listed_on and not state.rules.by_meeting
    if has_voter_register and election.voters.count() != state.voter_list_length:
        yield "选民人数与台账不一致"

    voters_with_proxy = election.voters.exclude(holder=None)
    if voters_with_proxy.count() != state.proxies:
        yield "委托投票件数与台账不一致"

    if _have_candidates_changed(file):
        yield "候选人、承诺或当选人员与台账不一致"
        return

    for vote in state.votes:
        yield from _describe_vote_record_mismatches(file, vote)


def _verify_elections() -> Iterator[int | checks.Finding]:
    for thread in Thread.objects.filter(kind="election"):
        election = Election.objects.select_related(*ELECTION_RELATIONS).filter(thread=thread).first()
        try:
            faults = _describe_election_faults(load_election_with_state(election)) if election else ["选举记录缺失"]
            yield from (checks.Finding(thread.number, fault) for fault in faults)
        except (Refusal, LookupError, TypeError, ValueError) as error:  # a changed entry may be malformed in any way
            yield checks.Finding(thread.number, f"台账中有不符合规则的操作：{error}")

        yield 1  # one more election examined, for the progress display


def register_checks() -> None:
    checks.register(checks.Check("选举", Election.objects.count, _verify_elections))
