"""How a row compares with a record, and the verdicts and results that follow from it."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from enum import Enum, StrEnum, auto
from typing import Final, NamedTuple

from mulin.core.people.matching.mention import Mention
from mulin.core.people.matching.rows import (
    PersonInRow,
    RegisteredPerson,
    compare_values_if_known,
    get_door_or_building_path,
    is_mere_row_counter,
)

# How one field of a row compares with a record's; the values are those of `compare_values_if_known`.
AGREES: Final = 1
UNKNOWN: Final = 0
CONFLICTS: Final = -1


class MatchDoubt(StrEnum):
    """The reason why a match must be confirmed by the user."""

    SEVERAL = "several"  # more than one may be meant
    MOVED = "moved"  # the same name behind another door
    PHONE = "phone"  # the same name with another telephone
    YEAR = "year"  # another year of birth
    RENAMED = "renamed"  # another name, and the rest agrees
    NUMBER = "number"  # the row's number belongs to another name
    LEFT = "left"  # registered as gone
    ELSEWHERE = "elsewhere"  # registered in another community
    UNASKED = "unasked"  # answered with "not the same", but the row fits somebody who was not asked about
    OTHER_NAME = "other-name"  # the card or identity number belongs to another name
    OTHER_NUMBER = "other-number"  # registered with another identity number
    UNCHECKED = "unchecked"  # the record has no identity number with which to compare
    INVALID = "invalid"  # the card or identity number cannot be right
    MASKED = "masked"  # part of the name or number is hidden
    PARTIAL = "partial"  # a form of address, initials, part of a name, or only the door
    SEX = "sex"  # the other sex
    GUEST = "guest"  # a guest of the same name, of whom nothing else is known to agree
    WORDING = "wording"  # the line may be about somebody else than it names


class Fit(Enum):
    """How well a candidate who raises no doubt fits a row."""

    SURE = auto()
    LIKELY = auto()  # a match unless somebody else fits


Verdict = Fit | MatchDoubt | None  # on one candidate; None means that it is somebody else


@dataclass(frozen=True)
class MatchResult:
    """The result of matching a row: a registered person, candidates to ask about, or empty for a new person."""

    person: RegisteredPerson | None = None
    ask: tuple[RegisteredPerson, ...] = ()
    why: MatchDoubt | None = None


class JudgedCandidate(NamedTuple):
    """A candidate for a row, with the match score and the verdict."""

    weight: int
    person: RegisteredPerson
    verdict: Fit | MatchDoubt

    @property
    def why(self) -> MatchDoubt:
        """The reason to ask about the candidate; one who fits is asked about only because others do too."""
        return self.verdict if isinstance(self.verdict, MatchDoubt) else MatchDoubt.SEVERAL


@dataclass(frozen=True)
class Documents:
    """What the roll knows of a row's card or identity number.

    `has_another_number` takes a person's primary key. `doubt` says why a number that nobody holds settles nothing.
    """

    holders: Sequence[RegisteredPerson] = ()
    has_another_number: Callable[[int], bool] = lambda _person_id: False
    doubt: MatchDoubt | None = None


NO_DOCUMENTS = Documents()


class FieldAgreement(NamedTuple):
    """For each field, whether row and record agree, conflict or cannot be compared."""

    year: int
    door: int
    phone: int
    number: int

    @property
    def weight(self) -> int:
        """The match score; the birth year weighs most, and the list number only breaks ties."""
        return 3 * self.year + 2 * (self.door + self.phone) + self.number


def compare_row_with_person(row: PersonInRow, person: RegisteredPerson) -> FieldAgreement:
    """Compare each field of a row with a record's."""
    year = compare_values_if_known(row.year, person.year or None)
    if not person.year and row.year and row.year > person.since:
        year = CONFLICTS  # `since` is the year of registration, and nobody is born after being registered

    number = compare_values_if_known(row.number, person.number)
    if number == CONFLICTS:
        # A number is stored behind the name of its list, as "<list>#A017". Numbers of different lists cannot conflict,
        # and nor can row counters.
        row_list, _mark, _number = row.number.partition("#")
        person_list, _mark, _number = person.number.partition("#")
        if row_list != person_list or is_mere_row_counter(row.number):
            number = UNKNOWN

    return FieldAgreement(
        year=year,
        door=_compare_written_address(row.reference, person.path)
        if row.reference
        else _compare_address_paths(row.path, person.path),
        phone=compare_values_if_known(row.phone, person.phone),
        number=number,
    )


def _compare_address_paths(path: str, other_path: str) -> int:
    """Compare two address paths; a building neither agrees nor conflicts with a door in it."""
    if path == other_path:
        return AGREES if get_door_or_building_path(path) else UNKNOWN
    if path.startswith(other_path) or other_path.startswith(path):
        return UNKNOWN
    return CONFLICTS


def _compare_written_address(mention: Mention, home_path: str) -> int:
    """Compare a mention's address with a home; a building or an estate agrees with every door in it."""
    if home_path.startswith(mention.place_paths):
        return AGREES
    if mention.place_paths:
        is_home_less_exact = any(path.startswith(home_path) for path in mention.place_paths)
        return UNKNOWN if is_home_less_exact else CONFLICTS
    return CONFLICTS if mention.address and get_door_or_building_path(home_path) else UNKNOWN
