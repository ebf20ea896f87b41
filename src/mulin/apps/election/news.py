"""Newspaper stories about elections: the winners, their votes and their pledges."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import date

from django.urls import reverse

from mulin.apps.election.models import Election
from mulin.apps.election.queries import count, schedule
from mulin.apps.election.queries.election_file import ElectionFile, list_visible_elections, load_election_with_state
from mulin.core.dates import to_local_date
from mulin.core.gate import ANONYMOUS
from mulin.core.publications import news
from mulin.core.records.act_days import read_day_fact
from mulin.core.records.writing import load_thread_entries


def _list_winner_descriptions(file: ElectionFile) -> list[str]:
    """Return the post, name and votes of everyone who was elected and took office."""
    winners = []
    for report in count.list_vote_reports(file):
        for post in report.posts:
            for row in post.rows:
                candidate_key = row.line.name
                if row.elected and file.candidates[candidate_key].office:
                    winners.append(f"{post.title}{row.name}（{row.line.yes}票）")
    return winners


def _get_day_of_taking_office(election: Election) -> date:
    entry = next(entry for entry in reversed(load_thread_entries(election.thread)) if entry.verb == "offices_begun")
    return read_day_fact(entry.payload) or to_local_date(entry.at)


def _list_election_stories(span: news.NewsPeriod) -> Iterator[news.Story]:
    finished_elections = list_visible_elections(ANONYMOUS).filter(
        place__path__startswith=span.path,
        phase=Election.Phase.DONE,
        thread__entries__verb="offices_begun",
        thread__entries__at__gt=span.since,
        thread__entries__at__lte=span.until,
    )
    for file in map(load_election_with_state, finished_elections.distinct()):
        if _get_day_of_taking_office(file.row) < to_local_date(span.since):
            continue

        first_vote = file.state.decided_votes[0]
        day = file.state.day
        winners = _list_winner_descriptions(file)
        paragraphs = [
            f"{day.month}月{day.day}日，{file.row.group.name}举行换届选举，公开唱票、计票。",
            f"有选举权的共{first_vote.entitled}人，发出选票{first_vote.papers.issued}张，收回{first_vote.papers.returned}张。",
            f"当选人员：{'、'.join(winners)}。",
        ]
        for candidate in schedule.list_candidate_rows(file):
            if candidate.office_won and candidate.pledges:
                pledges = "；".join(pledge.text.rstrip("。") for pledge in candidate.pledges)
                paragraphs.append(f"{candidate.record}承诺：{pledges}。")

        yield news.Story(
            key=f"election:{file.number}",
            section=news.TALKS,
            title=f"{file.row.group.name}完成换届选举",
            text=tuple(paragraphs),
            weight=8,
            place_path=file.row.place.path,
            number=file.number,
            link=reverse("election:election", args=[file.number]),
        )


def register_news() -> None:
    news.register("election", _list_election_stories)
