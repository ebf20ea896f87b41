"""Write-in names: which person is meant, and which spellings may denote the same person.

`file.row` is the `Election`. Votes are counted by key. A key is either a candidate's number, such as "3", or
`WRITE_IN_PREFIX` and a name that belongs to no candidate yet, such as "+王芳".
"""

from __future__ import annotations

from collections import Counter
from dataclasses import dataclass

from django.db.models import Q

from mulin.apps.election.queries.election_file import WRITE_IN_PREFIX, ElectionFile
from mulin.core.people.matching.mention import Mention
from mulin.core.people.matching.resolver import MatchDoubt, Scope, resolve_mention
from mulin.core.people.models import Person
from mulin.core.places.normalization import build_name_key
from mulin.engines import tally
from mulin.engines.text.initials import names_sound_alike


@dataclass(frozen=True)
class SpellingMerge:
    """A suggestion to count the votes written as `name` for the candidate or spelling with the key `target`."""

    name: str
    votes: int
    target: str


def find_write_in_person(file: ElectionFile, name: str) -> Person | None:
    """Return the person whom a written-in name means, or None if it fits nobody or several people.

    The name is looked for among the voters, then the community's current residents, then those who have left. The
    first of these groups that has the name decides. Finding somebody who has left lets the caller see that the person
    is not eligible.
    """
    voters = file.row.voters.filter(Q(person__name_key=build_name_key(name)) | Q(name=name)).select_related("person")
    people = [voter.person for voter in voters[:2]]  # two rows are enough to tell that a name is not unique
    if people:
        return people[0] if len(people) == 1 else None

    resolution = resolve_mention(Mention(name), Scope(viewer=None, within=file.row.place.path), on=file.state.day)
    is_departed_namesake = resolution.why is MatchDoubt.LEFT and resolution.candidates[0].name_key == build_name_key(
        name
    )
    return resolution.candidates[0] if is_departed_namesake else resolution.person


def _get_bare_name(file: ElectionFile, key: str) -> str:
    """Return the name that a key stands for, without the note that tells candidates of one name apart."""
    if key.startswith(WRITE_IN_PREFIX):
        return key.removeprefix(WRITE_IN_PREFIX)
    return file.candidates[key].name


def suggest_write_in_spelling_merges(file: ElectionFile, sums: tally.Sums) -> list[SpellingMerge]:
    """Return the write-in names that sound like another name in the vote, each paired with that name."""
    votes: Counter[str] = Counter()
    for line in sums.lines:
        votes[line.name] += line.yes  # the counting engine calls a key a `name`

    names = {key: _get_bare_name(file, key) for key in votes}
    merges = []
    for key, name in names.items():
        # A name written in at an earlier vote has become a candidate, who `stands` only after an eligibility check.
        is_write_in = key.startswith(WRITE_IN_PREFIX) or not file.candidates[key].stands
        if not is_write_in:
            continue

        spelling = build_name_key(name)
        for other_key, other_name in names.items():
            other_spelling = build_name_key(other_name)
            if spelling != other_spelling and names_sound_alike(spelling, other_spelling):
                merges.append(SpellingMerge(name=spelling, votes=votes[key], target=other_key))

    return merges
