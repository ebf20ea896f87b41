"""An election with its state and the related rows that its pages and printouts read."""

from __future__ import annotations

import hashlib
from collections import Counter
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from functools import cached_property
from typing import Any

from django.db.models import QuerySet

from mulin import canon
from mulin.apps.election.models import Box, Candidate, Custody, Election, Pledge, Table
from mulin.apps.election.rules.fold import compute_election_state
from mulin.apps.election.rules.state import ElectionState, Vote
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.meetings import queries as meetings
from mulin.core.meetings.models import Capacity
from mulin.core.places.normalization import build_name_key
from mulin.core.records.writing import load_thread_entries
from mulin.engines.text.strokes import get_stroke_sort_key

ELECTION_RELATIONS = ("thread", "place", "group", "meeting__thread")
WRITE_IN_PREFIX = "+"  # before a name written in that belongs to no candidate yet


@dataclass
class ElectionFile:
    """An election's row with the state computed from its entries."""

    row: Election
    state: ElectionState

    @property
    def number(self) -> str:
        """Return the election's register number."""
        return self.row.thread.number

    @cached_property
    def candidates(self) -> dict[str, Candidate]:
        """Return the candidates in the order of nomination, by the key that entries use for them."""
        candidates = self.row.candidates.select_related("office", "person")
        return {str(candidate.order): candidate for candidate in candidates}

    def get_candidate_name(self, key: str) -> str:
        """Return a candidate's name as the ballot shows it, or the name in a write-in key."""
        if key.startswith(WRITE_IN_PREFIX):
            return key.removeprefix(WRITE_IN_PREFIX)
        return str(self.candidates[key])

    def sort_by_stroke_order(self, keys: Iterable[str]) -> list[str]:
        """Sort candidate keys into ballot order, by the strokes of their names."""
        candidates = self.candidates
        return sorted(
            keys, key=lambda key: (get_stroke_sort_key(candidates[key].name), get_stroke_sort_key(candidates[key].note))
        )

    def _list_nominations_at_vote(self, vote: Vote) -> list[tuple[str, Candidate]]:
        """Return the candidates with their keys, without those who were added after this vote was announced."""
        nominations = list(self.candidates.items())  # in the order of nomination
        # Announcing a result stores how many candidates there are. Until then, `candidate_count` is 0.
        is_announced = bool(vote.candidate_count)
        return nominations[: vote.candidate_count] if is_announced else nominations

    def _list_write_in_candidates(self, vote: Vote) -> dict[str, Candidate]:
        """Return, by key, the candidates whom a name written in at this vote can mean.

        A wrong post or note is corrected by withdrawing the candidate and nominating them again, which leaves two
        nominations with one name. If only one of them was printed on a ballot, the other is left out.
        """
        votes_up_to_this_one = self.state.votes[: vote.number]  # votes are numbered from 1
        printed_keys = {key for held_vote in votes_up_to_this_one for _post, key in held_vote.ballot.lines}
        printed_names = {build_name_key(self.candidates[key].name) for key in printed_keys}

        candidates = {}
        for key, candidate in self._list_nominations_at_vote(vote):
            was_printed = key in printed_keys
            was_written_in = candidate.proposer == Candidate.Proposer.BALLOT
            if was_printed or was_written_in or build_name_key(candidate.name) not in printed_names:
                candidates[key] = candidate
        return candidates

    def build_write_in_resolver(self, vote: Vote) -> Callable[[str], str]:
        """Return a function that says for which candidate key a name written in at this vote is counted.

        A name that matches no candidate gives `WRITE_IN_PREFIX` followed by the name, such as "+王芳". So does 王芳 if
        two nominated candidates have that name, because nobody can tell which was meant. Announcing the result makes
        "+王芳" a candidate of its own, and from then on the name gives that candidate's key.
        """
        candidates = self._list_write_in_candidates(vote)

        # A candidate is found by the name followed by the note that tells namesakes apart.
        keys_by_name = {
            build_name_key(candidate.name + candidate.note): key
            for key, candidate in candidates.items()
            if candidate.note
        }

        # The name alone finds a candidate who has no namesake, or who was written in under it.
        name_counts = Counter(build_name_key(candidate.name) for candidate in candidates.values())
        for key, candidate in candidates.items():
            name_key = build_name_key(candidate.name)
            was_written_in = candidate.proposer == Candidate.Proposer.BALLOT
            if name_counts[name_key] == 1 or was_written_in:
                keys_by_name[name_key] = key

        def find_candidate_key_for_write_in(name: str) -> str:
            # When the result is announced, a misspelt name can be merged into the candidate who was meant. The
            # register stores only a digest of the misspelling, so `write_in_merges` maps digests to candidate keys.
            merge_target = (
                vote.write_in_merges.get(compute_write_in_spelling_digest(name)) if vote.write_in_merges else None
            )
            if merge_target:
                return merge_target

            name_key = build_name_key(name)
            return keys_by_name.get(name_key, WRITE_IN_PREFIX + name_key)

        return find_candidate_key_for_write_in

    @cached_property
    def pledges(self) -> dict[int, list[Pledge]]:
        """Return the pledges, by the primary key of their candidate."""
        pledges_by_candidate: dict[int, list[Pledge]] = {}
        for pledge in Pledge.objects.filter(candidate__election=self.row):
            pledges_by_candidate.setdefault(pledge.candidate_id, []).append(pledge)
        return pledges_by_candidate

    @cached_property
    def boxes(self) -> dict[int, Box]:
        """Return all of the election's ballot boxes by number, including removed ones."""
        return {box.order: box for box in self.row.boxes.all()}

    @cached_property
    def headcount(self) -> tuple[int, int | None]:
        """Return the number entitled to vote and, for an election at a meeting, how many of them signed in.

        The outgoing committee also attends the representatives' meeting, but does not elect.
        """
        if self.row.meeting is None:
            return self.row.voters.count(), None

        meeting = meetings.load_meeting_state(self.row.meeting)
        representatives = {uuid for uuid, member in meeting.roll.items() if member.capacity == Capacity.REPRESENTATIVE}

        # A seat is one attendee's sign-in, and `sitting_seats` are those of the meeting's current sitting. A seat's
        # `listed` is the attendee's key in `meeting.roll`, and its `proxy` is set if somebody else represents them.
        present_in_person = {seat.listed for seat in meeting.sitting_seats.values() if not seat.proxy}
        return len(representatives), len(representatives & present_in_person)


def list_visible_elections(viewer: Viewer, purpose: str = "list") -> QuerySet[Election]:
    """Return the elections that the viewer may see or, with the purpose `run`, may run; latest first."""
    elections = Election.objects.select_related(*ELECTION_RELATIONS)
    return gate.filter_visible(elections, viewer, purpose).order_by("-starts_at", "-pk")


def load_election_with_state(election: Election) -> ElectionFile:
    """Return an election's row together with the state computed from its entries."""
    return ElectionFile(election, compute_election_state(load_thread_entries(election.thread)))


def get_election_file_or_404(number: str, viewer: Viewer, purpose: str = "read") -> ElectionFile:
    """Load the election with this number and its state, or raise 404 if the viewer has no access."""
    elections = Election.objects.select_related(*ELECTION_RELATIONS)
    election = gate.get_visible_or_404(elections, viewer, purpose, thread__number=number)
    return load_election_with_state(election)


def _hash_canonical_json(*parts: Any) -> str:
    return hashlib.sha256(canon.to_canonical_json(parts).encode()).hexdigest()


def compute_write_in_spelling_digest(name: str) -> str:
    """Return the hash that the register stores instead of a write-in spelling counted for another name."""
    return _hash_canonical_json(build_name_key(name))


def compute_candidate_digest(candidate: Candidate, pledges: Iterable[Pledge]) -> str:
    """Return the digest that an entry stores instead of a candidate's name, statement and pledges."""
    return _hash_canonical_json(
        str(candidate.uuid),
        candidate.name,
        candidate.note,
        candidate.speech,
        [(pledge.text, str(pledge.due_on)) for pledge in pledges],
    )


def compute_ballot_box_custody_digest(custody: Custody) -> str:
    """Return the digest of a ballot box handover, leaving out the custodians' names so they can be erased."""
    return _hash_canonical_json(custody.box.order, custody.seal, int(custody.at.timestamp()))


def compute_counting_table_digest(table: Table) -> str:
    """Return the salted digest that an entry stores instead of a counting table's ballots."""
    sheets = table.sheets.order_by("number").values_list("number", "first", "second", "agreed", "decided")
    return _hash_canonical_json(str(table.salt), list(sheets))
