"""Finished elections as results. The winners are named; their pledges are for the newspaper."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace

from mulin.apps.election.models import Candidate, Election
from mulin.apps.election.queries.election_file import list_visible_elections
from mulin.apps.election.rules.fold import compute_election_state
from mulin.apps.election.rules.state import ElectionState
from mulin.core.dates import to_local_date
from mulin.core.groups.models import GroupKind
from mulin.core.publications import news, results
from mulin.core.publications.result_states import ResultState
from mulin.core.publications.result_text import join_recorded_texts
from mulin.core.publications.results import (
    Heading,
    Result,
    ResultScope,
)
from mulin.core.publications.work_summary import join_counted_clauses
from mulin.core.records.act_days import read_day_fact
from mulin.core.records.models import Entry
from mulin.core.records.writing import group_entries_by_thread


def _describe_winners(winners: Sequence[Candidate], state: ElectionState) -> str:
    """Give the post, name and votes of everyone who took office."""
    votes: dict[str, str] = {}
    for vote in state.decided_votes:
        outcomes = vote.result.outcomes if vote.result else ()
        elected = {(outcome.post, outcome.name) for outcome in outcomes if outcome.elected}
        votes |= {line.name: f"（{line.yes}票）" for line in vote.sums.lines if (line.post, line.name) in elected}

    names = [f"{winner.office.title}{winner}{votes.get(str(winner.order), '')}" for winner in winners if winner.office]
    return f"当选人员：{'、'.join(names)}。"


def _list_pledges(winners: Sequence[Candidate]) -> Iterator[str]:
    for winner in winners:
        if pledges := join_recorded_texts(pledge.text for pledge in winner.pledges.all()):
            yield f"{winner}承诺：{pledges}"


def _list_results(scope: ResultScope) -> Iterator[Result]:
    if scope.own_work:
        return

    elections = list_visible_elections(scope.viewer).filter(
        place__path__below=scope.path, phase=Election.Phase.DONE, thread__changed_at__gte=scope.start
    )
    elections = elections.select_related("meeting__thread").prefetch_related(
        "candidates__office", "candidates__pledges"
    )
    histories = dict(group_entries_by_thread(Entry.objects.filter(thread__in=[row.thread_id for row in elections])))

    for election in elections:
        history = histories[election.thread_id]
        state = compute_election_state(history)
        is_told = scope.has_day(state.day)
        if scope.public:  # the result is news once it is official, even if the vote was before the last issue
            beginning = next(entry for entry in reversed(history) if entry.verb == "offices_begun")
            began_on = read_day_fact(beginning.payload) or to_local_date(beginning.at)
            is_told = scope.start <= beginning.at < scope.end and scope.has_day(began_on)
        if not is_told:
            continue

        vote = state.decided_votes[0]
        winners = [candidate for candidate in election.candidates.all() if candidate.office]
        sentences = join_counted_clauses(
            (vote.entitled, "有选举权的共{}人"),
            (vote.papers.issued, "发出选票{}张"),
            (vote.papers.returned, "收回{}张"),
            (len(winners), "{}人当选"),
            opening=f"{scope.format_day(state.day)}，{election.group.name}举行选举，",
        )
        heading = Heading.PARTY if election.group.kind == GroupKind.BRANCH else Heading.SERVICES
        naming = [_describe_winners(winners, state)] if winners else []
        yield replace(
            results.build_record_result(election.thread, heading, [*sentences, *naming], "选举", "election:election"),
            state=ResultState.DONE,
            naming=naming,
            material="".join(sentences),
            category=f"election:{election.group.kind}",
            day=state.day,
            weight=vote.papers.returned,
            is_decision=True,
            covers=[election.meeting.thread.number] if election.meeting else [],
            headline=f"{election.group.name}完成选举，{len(winners)}人当选",
            details=list(_list_pledges(winners)),
            section=news.TALKS,
            news_weight=8,
        )


def register_results() -> None:
    results.register("election", _list_results)
