"""The people from whom an election's official candidates are chosen."""

from __future__ import annotations

from dataclasses import dataclass

from mulin.apps.election.queries import count, schedule
from mulin.apps.election.queries.election_file import WRITE_IN_PREFIX, ElectionFile
from mulin.apps.election.rules import ballots
from mulin.engines import tally


@dataclass(frozen=True)
class UncheckedNominee:
    """Somebody who is put forward for `posts`; `votes_by_post` also has the recommendations for other posts."""

    key: str
    name: str
    posts: list[str]
    votes_by_post: dict[str, int]

    @property
    def votes(self) -> int:
        """Return the most recommendations for one of the nominee's own posts."""
        return max(self.votes_by_post[post] for post in self.posts)


def _find_recommendation_totals(file: ElectionFile) -> tally.Sums | None:
    running_vote = file.state.running_vote
    if running_vote and running_vote.recommending:
        return count.compute_vote_totals(file, running_vote)
    return next((vote.sums for vote in file.state.counted_votes if vote.recommending), None)


def list_unchecked_nominees(file: ElectionFile) -> list[UncheckedNominee]:
    """Return the unchecked nominees, the most recommended first, with the write-ins of totals not yet published."""
    posts_by_key = {}
    for row in schedule.list_candidate_rows(file):
        if not (row.checked or row.withdrawal_reason):
            key = str(row.record.order)
            posts_by_key[key] = list(file.state.candidates[key].posts)

    sums = _find_recommendation_totals(file)
    lines = sums.lines if sums else ()
    for line in lines:
        if sums and line.name.startswith(WRITE_IN_PREFIX):
            posts_by_key[line.name] = ballots.list_most_recommended_posts(sums, line.name)

    nominees = []
    for key, posts in posts_by_key.items():
        votes_by_post = dict.fromkeys(posts, 0) | {line.post: line.yes for line in lines if line.name == key}
        nominees.append(UncheckedNominee(key, file.get_candidate_name(key), posts, votes_by_post))
    return sorted(nominees, key=lambda nominee: -nominee.votes)
