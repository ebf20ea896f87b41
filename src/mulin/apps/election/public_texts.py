"""What take-downs must know of elections: candidates' names and the count stay; their statements may be cut."""

from __future__ import annotations

from collections.abc import Iterator

from mulin.apps.election.models import Candidate, Pledge
from mulin.apps.election.queries.election_file import compute_candidate_digest
from mulin.core.records.models import Thread
from mulin.core.takedowns import registry


def _list_candidate_digests(thread: Thread) -> Iterator[str]:
    if thread.kind == "election":
        for candidate in Candidate.objects.filter(election__thread=thread).order_by("pk"):
            yield compute_candidate_digest(candidate, Pledge.objects.filter(candidate=candidate))


def register_public_texts() -> None:
    registry.register(
        "election",
        registry.PublicTexts(
            untouched=(
                "election.Candidate.name",
                "election.Candidate.checker",
                "election.Custody",
                "election.Sheet",
                "election.Table",
            ),
            digests=_list_candidate_digests,
        ),
    )
