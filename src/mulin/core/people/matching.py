"""Matching a row of an imported list to a registered person.

The name finds the candidates; birth year, door and telephone decide among them. A number from the list
helps where the name agrees, but decides nothing alone. An unknown value counts neither for nor against
anybody. Where two answers are possible, the result is a question for the user.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable
from dataclasses import dataclass
from enum import StrEnum
from typing import NamedTuple

from mulin.core.people.match_rows import (
    EMPTY_LIST_INDEX,
    ImportedListIndex,
    PersonInRow,
    RegisteredPerson,
    compare_values_if_known,
    get_door_or_building_path,
    is_mere_row_counter,
)
from mulin.core.places.queries import get_community_path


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


@dataclass(frozen=True)
class MatchResult:
    """The result of matching a row: a registered person, candidates to ask about, or empty for a new person."""

    person: RegisteredPerson | None = None
    ask: tuple[RegisteredPerson, ...] = ()
    why: MatchDoubt | None = None


class _FieldAgreement(NamedTuple):
    """For each field, whether row and record agree (1), conflict (-1) or cannot be compared (0)."""

    year: int
    door: int
    phone: int
    number: int

    @property
    def weight(self) -> int:
        """The match score; the birth year weighs most, and the list number only breaks ties."""
        return 3 * self.year + 2 * (self.door + self.phone) + self.number


def match_row_to_person(
    row: PersonInRow, known: Iterable[RegisteredPerson], listed: ImportedListIndex = EMPTY_LIST_INDEX
) -> MatchResult:
    """Return the registered person an imported row describes, or the candidates to ask about.

    Parameters
    ----------
    row
        The row.
    known
        Registered people who may be meant: those whom `match_candidates.CandidateIndex` finds for the row.
    listed
        The whole list.

    Examples
    --------
    >>> wang = RegisteredPerson(1, "王桂芳", "BG/GH/3/201/", 1944)
    >>> match_row_to_person(PersonInRow("王桂芳", "BG/GH/3/201/", phone="13800001234"), [wang]).person.pk
    1
    >>> str(match_row_to_person(PersonInRow("王桂芳", "BG/GH/4/101/", 1944), [wang]).why)
    'moved'
    >>> match_row_to_person(PersonInRow("李建国", "BG/GH/3/201/", 1951), [wang])
    MatchResult(person=None, ask=(), why=None)

    """
    if row.same is False:
        return _rematch_row_after_user_rejection(row, [person for person in known if not person.former], listed)
    return _match_against_candidates(row, known, listed)


def _rematch_row_after_user_rejection(
    row: PersonInRow, known: list[RegisteredPerson], listed: ImportedListIndex
) -> MatchResult:
    """Match an imported row again after the user answered "not the same person" (不是) to its candidate.

    The answer covers the people the row raises a question about, and a namesake who only shares its door.
    It may not have meant anybody else who fits the row, so that is a new question.
    """
    certain = [person for person in known if _matches_every_given_field(row, person) or _is_certain_match(row, person)]
    result = _match_against_candidates(row, certain, listed)
    if result != MatchResult():
        return result

    unanswered_row = row._replace(same=None)
    rejected_ids = {person.pk for person in _match_against_candidates(unanswered_row, known, listed).ask}
    remaining = [person for person in known if person.pk not in rejected_ids]
    unasked = _match_against_candidates(unanswered_row, remaining, listed).person
    if unasked is None or unasked.pk < 0:
        return MatchResult()

    agreement = _compare_row_with_person(row, unasked)
    if agreement.phone > 0 or min(agreement.door, agreement.year) > 0:
        return MatchResult(ask=(unasked,), why=MatchDoubt.UNASKED)
    return MatchResult()


def _match_against_candidates(
    row: PersonInRow, known: Iterable[RegisteredPerson], listed: ImportedListIndex
) -> MatchResult:
    sure: list[_ScoredCandidate] = []
    likely: list[_ScoredCandidate] = []
    doubtful: list[_ScoredCandidate] = []
    for person in known:
        if person.name != row.name and compare_values_if_known(row.year, person.year) < 0:
            continue  # somebody else of the household

        agreement = _compare_row_with_person(row, person)
        verdict = _judge_candidate_against_row(row, person, agreement, listed)
        # False is not a rejection: it means a match unless somebody else fits. None is the rejection.
        if verdict is True:
            sure.append(_ScoredCandidate(agreement.weight, person))
        elif verdict is False:
            likely.append(_ScoredCandidate(agreement.weight, person))
        elif verdict is not None:
            doubtful.append(_ScoredCandidate(agreement.weight, person, verdict))

    if len(sure) == 1:
        return MatchResult(sure[0].person)
    if sure:
        return _build_match_result(_keep_best_scored_candidates(sure))
    if not likely and not doubtful:
        return MatchResult()

    is_only_row = listed.is_only_row_of_name(row)
    agreeing = [candidate for candidate in likely if candidate.weight > 0]
    numbered = [
        candidate for candidate in likely if is_only_row and row.number and candidate.person.number == row.number
    ]
    best = _keep_best_scored_candidates(agreeing) or numbered or likely
    return _choose_among_weak_matches(row, best, doubtful, alone=is_only_row)


class _ScoredCandidate(NamedTuple):
    """A candidate for a row, with the match score and the reason to ask the user."""

    weight: int
    person: RegisteredPerson
    why: MatchDoubt = MatchDoubt.SEVERAL


def _keep_best_scored_candidates(candidates: list[_ScoredCandidate]) -> list[_ScoredCandidate]:
    best_weight = max((candidate.weight for candidate in candidates), default=0)
    return [candidate for candidate in candidates if candidate.weight == best_weight]


def _build_match_result(candidates: list[_ScoredCandidate], *, sure: bool = True) -> MatchResult:
    """Return the single candidate as the match, or a question if there are several or `sure` is false."""
    best_by_person = {
        candidate.person.pk: candidate for candidate in sorted(candidates, key=lambda candidate: candidate.weight)
    }
    if len(best_by_person) > 1:
        return MatchResult(
            ask=tuple(candidate.person for candidate in reversed(best_by_person.values())), why=MatchDoubt.SEVERAL
        )
    for candidate in best_by_person.values():
        return MatchResult(candidate.person) if sure else MatchResult(ask=(candidate.person,), why=candidate.why)
    return MatchResult()


def _choose_among_weak_matches(
    row: PersonInRow, likely: list[_ScoredCandidate], doubtful: list[_ScoredCandidate], *, alone: bool
) -> MatchResult:
    """Choose among people whose address and phone do not confirm a row: the name must be unique on both sides."""
    same_name = [candidate for candidate in doubtful if candidate.person.name == row.name]
    likely_ids = {candidate.person.pk for candidate in likely}
    if len(likely_ids) == 1 and (alone or row.same) and {candidate.person.pk for candidate in same_name} <= likely_ids:
        return _build_match_result(likely)

    questions = likely + (same_name or doubtful)
    if row.same:
        return _build_match_result(_keep_best_scored_candidates(questions), sure=True)
    return _build_match_result(questions, sure=False)


def _judge_candidate_against_row(
    row: PersonInRow, person: RegisteredPerson, agreement: _FieldAgreement, listed: ImportedListIndex
) -> bool | MatchDoubt | None:
    """Judge whether a registered person is the one in an imported row, considering the list's other rows."""
    verdict = (
        _judge_same_name_candidate(row, person, agreement)
        if person.name == row.name
        else _judge_differently_named_candidate(row, person, agreement)
    )

    if person.former and verdict not in {True, MatchDoubt.LEFT, MatchDoubt.YEAR}:
        return None  # a former entry counts only where its door or telephone fits
    if listed.single and person.name == row.name and verdict is not True:
        return _doubt_typed_namesake(row, person, agreement, verdict)

    if verdict is True:
        if agreement.weight <= 0 and listed.has_other_row_for(person, row):  # door here, telephone in another row
            return MatchDoubt.PHONE if agreement.phone < 0 else MatchDoubt.MOVED
        has_namesake = listed.has_namesake_of_other_year(row) or (
            agreement.phone <= 0 and listed.has_namesake_at_door(row)
        )
        return MatchDoubt.SEVERAL if agreement.year == 0 and has_namesake else True

    came_back = verdict is MatchDoubt.LEFT and agreement.phone > 0  # a namesake now at the old door is somebody else
    if verdict is None or (listed.has_other_row_for(person, row) and not came_back):
        return None
    return False if verdict is MatchDoubt.PHONE and listed.bare else verdict


def _doubt_typed_namesake(
    row: PersonInRow,
    person: RegisteredPerson,
    agreement: _FieldAgreement,
    verdict: bool | MatchDoubt | None,  # noqa: FBT001
) -> MatchDoubt | None:
    """Return why the counter asks about a namesake who is no certain match; a list asks about fewer."""
    if agreement.year < 0:
        return None
    if isinstance(verdict, MatchDoubt):
        return verdict

    is_here = get_community_path(person.path) == get_community_path(row.path)
    if person.left:
        return MatchDoubt.LEFT if is_here or agreement.year > 0 else None
    if is_here:
        return MatchDoubt.MOVED
    return MatchDoubt.ELSEWHERE if agreement.year > 0 and compare_values_if_known(row.born, person.born) >= 0 else None


def _judge_same_name_candidate(
    row: PersonInRow, person: RegisteredPerson, agreement: _FieldAgreement
) -> bool | MatchDoubt | None:
    """Judge a person with a row's name: True (sure), False (a match unless another fits), a doubt, or None."""
    same_birthday = compare_values_if_known(row.born, person.born)
    agrees = max(agreement.door, agreement.phone, agreement.number, same_birthday) > 0
    conflicts = (agreement.door < 0) + (agreement.phone < 0)
    is_identical = (row.path, row.year, row.phone) == (person.path, person.year, person.phone)

    if person.left:
        return MatchDoubt.LEFT if agreement.year >= 0 and (agrees or agreement.year > conflicts - 1) else None
    if get_community_path(person.path) != get_community_path(row.path):
        return (
            MatchDoubt.ELSEWHERE
            if agreement.year >= 0 and max(agreement.phone, agreement.number, same_birthday) > 0
            else None
        )
    if agreement.year < 0:
        return MatchDoubt.YEAR if agrees else None

    has_same_number = agreement.number > 0 and not is_mere_row_counter(row.number)
    if (
        is_identical
        or agreement.door > 0
        or agreement.phone > 0
        or (has_same_number and conflicts <= agreement.year + 1)
    ):
        return True
    if conflicts > agreement.year + 1:
        return None

    why: MatchDoubt | None = None
    if agreement.door < 0 or agreement.number < 0:
        why = MatchDoubt.MOVED
    elif agreement.phone < 0 and agreement.year == 0:
        why = MatchDoubt.PHONE
    return False if why is None or agreement.number > 0 else why


def _judge_differently_named_candidate(
    row: PersonInRow, person: RegisteredPerson, agreement: _FieldAgreement
) -> MatchDoubt | None:
    """Return why an imported row may mean a person of another name (typo, new name, same number), or None.

    `match_candidates._list_person_similarity_keys` must let through everybody who is asked about here.
    """
    if agreement.year < 0 or person.left or get_community_path(person.path) != get_community_path(row.path):
        return None
    if agreement.number > 0 and not is_mere_row_counter(row.number):
        return MatchDoubt.NUMBER

    agreeing_fields = agreement.year + agreement.door + (0 if row.shared_phone else agreement.phone)
    is_typo = agreeing_fields == 2 and min(agreement) >= 0 and are_names_similar(row.name, person.name)
    return MatchDoubt.RENAMED if agreeing_fields == 3 or is_typo else None


def is_institution_phone(names: Collection[str]) -> bool:
    """Return whether the people sharing a telephone are too many, or too unrelated, to be a household.

    >>> is_institution_phone(["王建国", "李桂芳", "王小明", "王小红", "赵秀兰"])
    False
    >>> is_institution_phone(list("王李赵孙周"))
    True
    """
    return len(names) >= 8 or (len(names) >= 5 and len({name[:1] for name in names}) >= 4)


def are_names_similar(name: str, other_name: str) -> bool:
    """Return whether two names differ by one replaced or one added character.

    >>> are_names_similar("王桂芳", "王桂英")
    True
    >>> are_names_similar("王桂芳", "王芳")
    True
    >>> are_names_similar("王桂芳", "李建国")
    False
    >>> are_names_similar("王芳", "李芳芳")
    False
    """
    short, long = sorted((name, other_name), key=len)
    if len(long) == len(short):
        return sum(a != b for a, b in zip(short, long, strict=True)) == 1
    return len(long) == len(short) + 1 and any(
        long[:position] + long[position + 1 :] == short for position in range(len(long))
    )


def _compare_row_with_person(row: PersonInRow, person: RegisteredPerson) -> _FieldAgreement:
    # Nobody is born after being registered: -1 stands for a year that conflicts with the row's.
    birth_year = person.year or (-1 if row.year and row.year > person.since else None)
    same_list = row.number.partition("#")[0] == person.number.partition("#")[0]
    numbers_can_conflict = same_list and not is_mere_row_counter(row.number)
    return _FieldAgreement(
        year=compare_values_if_known(row.year, birth_year),
        door=_compare_address_paths(row.path, person.path),
        phone=compare_values_if_known(row.phone, person.phone),
        number=max(compare_values_if_known(row.number, person.number), -1 if numbers_can_conflict else 0),
    )


def _compare_address_paths(path: str, other_path: str) -> int:
    """Compare two address paths; a building neither agrees nor conflicts with a door in it."""
    if path == other_path:
        return 1 if get_door_or_building_path(path) else 0
    return 0 if path.startswith(other_path) or other_path.startswith(path) else -1


def _matches_every_given_field(row: PersonInRow, person: RegisteredPerson) -> bool:
    """Return whether a record has every value the row gives, as after an earlier import of the same list."""
    given_fields = (bool(row.year), bool(get_door_or_building_path(row.path)), bool(row.phone))
    if person.name != row.name:
        return False
    agreement = _compare_row_with_person(row, person)
    return (agreement.year, agreement.door, agreement.phone) == given_fields


def _is_certain_match(row: PersonInRow, person: RegisteredPerson) -> bool:
    """Return whether a current resident has the row's name, birth year and phone, despite a "no" (不是)."""
    lives_here = person.pk > 0 and not person.left and get_community_path(person.path) == get_community_path(row.path)
    return (
        lives_here
        and person.name == row.name
        and min(compare_values_if_known(row.year, person.year), compare_values_if_known(row.phone, person.phone)) > 0
    )
