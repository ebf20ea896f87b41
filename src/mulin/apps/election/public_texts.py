"""What take-downs must know of elections: candidates' names and the count stay; their statements may be cut.

A take-down masks words in the public texts of a record, except in the models and fields listed as `untouched`.
"""

from __future__ import annotations

from collections.abc import Iterator

from mulin.apps.election.models import Candidate, Pledge
from mulin.apps.election.queries.election_file import compute_candidate_digest
from mulin.core.records.models import Thread
from mulin.core.takedowns import registry


def _list_candidate_digests(thread: Thread) -> Iterator[str]:
    """Yield the hash of each candidate's name, statement and pledges, always in the same order.

    The election's log entries store these hashes. A take-down calls this before and after it masks the texts, and
    replaces each old hash with the new one, so that the entries still match the texts.
    """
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
