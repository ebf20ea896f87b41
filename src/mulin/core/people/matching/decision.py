"""The one decision of whom a typed line or an imported row means: somebody for certain, a question, or nobody.

A card or an identity number decides first. Otherwise the name finds the candidates, and birth year, door and
telephone decide among them. A number from the list helps where the name agrees, but decides nothing alone. An
unknown value counts neither for nor against anybody. Where two answers are possible, the result is a question.
An import matches the row again with the user's answer in `row.is_same_person`, which is None until then.

A row of the roll brings news, so another door may be a move or a newcomer. A row with a `reference` only points to
somebody, so whatever differs from the record is asked about; `references` gives the verdicts on its candidates.

The terms used here:

- A namesake is a registered person who has the row's name.
- A `path` is an address, such as "BG/GH/3/201/" for door 201 of building 3 in the community "BG/GH/".
- `year` is the year of birth, and `born` is the full date where it is known.
- `number` is a person's number in the list. A row counter (1, 2, 3 ...) may change with each copy of the list,
  while a number such as A017 identifies somebody.
- A negative `pk` stands for a person whom an earlier row of the same import is going to register.
- `person.left` means that the person has moved away or died.
- A former entry is an extra candidate that holds a person's earlier name, door or birth year, so that an outdated
  list still finds the person. It has the same `pk` as the person's present entry.
- `list_index` knows the list's other rows. If one of them describes a candidate (`has_other_row_for`), this row is
  probably about somebody else.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Sequence

from mulin.core.people.matching.evidence import (
    AGREES,
    CONFLICTS,
    NO_DOCUMENTS,
    UNKNOWN,
    Documents,
    FieldAgreement,
    Fit,
    JudgedCandidate,
    MatchDoubt,
    MatchResult,
    Verdict,
    compare_row_with_person,
)
from mulin.core.people.matching.partial_names import matches_masked_name
from mulin.core.people.matching.references import judge_referenced_people
from mulin.core.people.matching.rows import (
    EMPTY_LIST_INDEX,
    ImportedListIndex,
    PersonInRow,
    RegisteredPerson,
    compare_values_if_known,
    get_door_or_building_path,
    is_mere_row_counter,
)
from mulin.core.places.queries import get_community_path

_INSTITUTION_PEOPLE = 8  # so many people on one telephone are no household
_UNRELATED_PEOPLE = 5  # nor are so many, if they have `_UNRELATED_SURNAMES` between them
_UNRELATED_SURNAMES = 4
_DOUBTS_ABOUT_THE_LINE = {MatchDoubt.PARTIAL, MatchDoubt.MASKED, MatchDoubt.INVALID}  # however many it may mean


def match_row_to_person(
    row: PersonInRow,
    known: Iterable[RegisteredPerson],
    listed: ImportedListIndex = EMPTY_LIST_INDEX,
    documents: Documents = NO_DOCUMENTS,
) -> MatchResult:
    """Return the registered person whom a row describes, or the candidates to ask about.

    Parameters
    ----------
    row
        The row.
    known
        Registered people who may be meant.
    listed
        The whole list.
    documents
        What the roll knows of the row's card or identity number.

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
    if documents.holders:
        return _match_document_holder(row, documents.holders)
    if row.reference is not None:
        return _choose_among_verdicts(row, judge_referenced_people(row, row.reference, list(known), documents), listed)

    # Somebody who has left is the expected match of a row that says so, and raises no question.
    if row.has_left:
        originals_by_copy = {person._replace(left=False): person for person in known}
        match = match_row_to_person(row._replace(has_left=False), originals_by_copy, listed, documents)
        return MatchResult(originals_by_copy[match.person]) if match.person else match

    candidates = list(known)
    match = _match_roll_row(row, candidates, listed)
    # A telephone that fits several people of other names identifies nobody.
    if len(match.ask) > 1 and all(person.name != row.name for person in match.ask):
        match = _match_roll_row(row._replace(shared_phone=True), candidates, listed)
    return _rule_out_other_numbers(row, match, documents)


def _match_document_holder(row: PersonInRow, holders: Sequence[RegisteredPerson]) -> MatchResult:
    """Accept the holder of a row's card or identity number, unless her name or her absence needs confirming."""
    if row.reference is not None and len(holders) > 1:
        return MatchResult(ask=tuple(holders), why=MatchDoubt.SEVERAL)

    holder = max(holders, key=lambda person: (person.name == row.name, person.path == row.path, _is_local(row, person)))
    is_name_fitting = holder.name == row.name
    if row.reference is not None:
        is_name_fitting = is_name_fitting or not row.name or matches_masked_name(row.name, holder.name)

    if row.is_same_person:
        return MatchResult(holder)
    if row.is_same_person is False or not is_name_fitting:
        return MatchResult(ask=(holder,), why=MatchDoubt.OTHER_NAME)
    if holder.left and not row.has_left:
        return MatchResult(ask=(holder,), why=MatchDoubt.LEFT)
    if not _is_local(row, holder) and not row.has_left:
        return MatchResult(ask=(holder,), why=MatchDoubt.ELSEWHERE if row.reference else MatchDoubt.MOVED)
    return MatchResult(holder)


def _is_local(row: PersonInRow, person: RegisteredPerson) -> bool:
    if row.reference is not None:
        return person.is_in_scope
    return get_community_path(person.path) == get_community_path(row.path)


def _rule_out_other_numbers(row: PersonInRow, match: MatchResult, documents: Documents) -> MatchResult:
    """Return a match without those who have another identity number, however well the rest fits."""
    if match.person is None:
        candidates = tuple(person for person in match.ask if not documents.has_another_number(person.pk))
        return MatchResult(ask=candidates, why=match.why if candidates else None)
    if not documents.has_another_number(match.person.pk):
        return match

    is_from_earlier_row = match.person.pk < 0
    if row.is_same_person is False or is_from_earlier_row:
        return MatchResult()
    return MatchResult(ask=(match.person,), why=MatchDoubt.OTHER_NUMBER)


def _match_roll_row(row: PersonInRow, candidates: list[RegisteredPerson], list_index: ImportedListIndex) -> MatchResult:
    if row.is_same_person is False:  # the user answered that the candidate asked about is not the same person
        present_entries = [person for person in candidates if not person.is_former_entry]
        return _rematch_row_after_user_rejection(row, present_entries, list_index)
    return _match_against_candidates(row, candidates, list_index)


def _rematch_row_after_user_rejection(
    row: PersonInRow, candidates: list[RegisteredPerson], list_index: ImportedListIndex
) -> MatchResult:
    """Match a row that the user has marked "not the same person" (不是).

    The answer is a cell in the imported list and does not say whom it was about. It normally makes the row a new
    person. There are two exceptions, which keep somebody from being registered twice:

    1. The row fits a person so closely that the answer is ignored. For example, the list is imported a second time
       with the answer still in it, and the row must find the person whom the first import registered from it.
    2. The row has a strong match with a person whom the user was never asked about. That is a new question.
    """
    close_fits = [
        person for person in candidates if _matches_every_given_field(row, person) or _is_certain_match(row, person)
    ]
    close_match = _match_against_candidates(row, close_fits, list_index)
    if close_match.person or close_match.ask:
        return close_match

    unasked = _find_match_among_unasked_people(row, candidates, list_index)
    if unasked is not None and _deserves_own_question(row, unasked):
        return MatchResult(ask=(unasked,), why=MatchDoubt.UNASKED)
    return MatchResult()


def _matches_every_given_field(row: PersonInRow, person: RegisteredPerson) -> bool:
    """Return whether a record has every value the row gives, as if it had been registered from this row."""
    if person.name != row.name:
        return False

    # A field that the row gives must agree; one that it leaves out must be incomparable.
    expected_year = AGREES if row.year else UNKNOWN
    expected_door = AGREES if get_door_or_building_path(row.path) else UNKNOWN
    expected_phone = AGREES if row.phone else UNKNOWN
    agreement = compare_row_with_person(row, person)
    return (agreement.year, agreement.door, agreement.phone) == (expected_year, expected_door, expected_phone)


def _is_certain_match(row: PersonInRow, person: RegisteredPerson) -> bool:
    """Return whether a current resident of the row's community has the row's name, birth year and telephone.

    Unlike `_matches_every_given_field`, this accepts another door, so it finds somebody who has moved house.
    """
    is_registered = person.pk > 0
    lives_here = is_registered and not person.left and get_community_path(person.path) == get_community_path(row.path)
    return (
        lives_here
        and person.name == row.name
        and compare_values_if_known(row.year, person.year) == AGREES
        and compare_values_if_known(row.phone, person.phone) == AGREES
    )


def _deserves_own_question(row: PersonInRow, person: RegisteredPerson) -> bool:
    """Return whether a person is already registered and has the row's telephone, or its door and birth year."""
    is_added_by_this_import = person.pk < 0
    if is_added_by_this_import:
        return False
    agreement = compare_row_with_person(row, person)
    return agreement.phone == AGREES or (agreement.door == AGREES and agreement.year == AGREES)


def _find_match_among_unasked_people(
    row: PersonInRow, candidates: list[RegisteredPerson], list_index: ImportedListIndex
) -> RegisteredPerson | None:
    """Return whom a row matches once the people whom the user has rejected are left out, or None."""
    # Matching the row without its answer repeats the question, which shows who was asked about.
    unanswered_row = row._replace(is_same_person=None)
    question = _match_against_candidates(unanswered_row, candidates, list_index)
    rejected_ids = {person.pk for person in question.ask}

    remaining = [person for person in candidates if person.pk not in rejected_ids]
    return _match_against_candidates(unanswered_row, remaining, list_index).person


def _match_against_candidates(
    row: PersonInRow, candidates: Sequence[RegisteredPerson], list_index: ImportedListIndex
) -> MatchResult:
    return _choose_among_verdicts(row, _judge_candidates(row, candidates, list_index), list_index)


def _judge_candidates(
    row: PersonInRow, candidates: Sequence[RegisteredPerson], list_index: ImportedListIndex
) -> Iterator[JudgedCandidate]:
    for person in candidates:
        if person.name != row.name and compare_values_if_known(row.year, person.year) == CONFLICTS:
            continue  # somebody else of the household

        agreement = compare_row_with_person(row, person)
        verdict = _judge_candidate_against_row(row, person, agreement, list_index)

        # A namesake may have moved in at somebody's former door.
        rests_on_former_door = person.is_former_entry and AGREES not in (agreement.year, agreement.phone)
        if verdict is Fit.SURE and rests_on_former_door:
            has_other_phone = agreement.phone == CONFLICTS
            if has_other_phone or _has_row_of_her_own(row, person, candidates, list_index):
                verdict = MatchDoubt.MOVED

        if verdict:
            yield JudgedCandidate(agreement.weight, person, verdict)


def _has_row_of_her_own(
    row: PersonInRow, person: RegisteredPerson, candidates: Sequence[RegisteredPerson], list_index: ImportedListIndex
) -> bool:
    """Return whether another row of this name gives the person's present door or telephone."""
    present_entries = [entry for entry in candidates if entry.pk == person.pk and not entry.is_former_entry]
    return any(entry.name == row.name and list_index.has_other_row_for(entry, row) for entry in present_entries)


def _choose_among_verdicts(
    row: PersonInRow, candidates: Iterable[JudgedCandidate], list_index: ImportedListIndex
) -> MatchResult:
    sure = []
    likely = []
    doubtful = []
    for candidate in candidates:
        if candidate.verdict is Fit.SURE:
            sure.append(candidate)
        elif candidate.verdict is Fit.LIKELY:
            likely.append(candidate)
        else:
            doubtful.append(candidate)

    if len(sure) == 1:
        return MatchResult(sure[0].person)
    if sure:
        return _accept_best_or_ask_about_tie(sure)
    if not likely and not doubtful:
        return MatchResult()

    is_only_row = list_index.is_only_row_of_name(row)
    best_likely = _narrow_likely_candidates(row, likely, is_only_row=is_only_row)
    return _choose_among_weak_matches(row, best_likely, doubtful, is_only_row=is_only_row)


def _keep_best_scored_candidates(candidates: list[JudgedCandidate]) -> list[JudgedCandidate]:
    best_weight = max((candidate.weight for candidate in candidates), default=0)
    return [candidate for candidate in candidates if candidate.weight == best_weight]


def _narrow_likely_candidates(
    row: PersonInRow, likely: list[JudgedCandidate], *, is_only_row: bool
) -> list[JudgedCandidate]:
    """Keep the best of the candidates whose weight is positive, else those with the row's number, else all."""
    agreeing = [candidate for candidate in likely if candidate.weight > 0]
    if agreeing:
        return _keep_best_scored_candidates(agreeing)

    # A namesake with the row's number is likely even at another door, although that weighs 1 - 2 = -1. Such a candidate
    # is still preferred, unless the list has the name in other rows.
    if is_only_row and row.number:
        numbered = [candidate for candidate in likely if candidate.person.number == row.number]
        if numbered:
            return numbered
    return likely


def _build_question(candidates: list[JudgedCandidate]) -> MatchResult:
    """Return a question that names each person among the candidates once; there must be at least one."""
    best_first = sorted(
        candidates, key=lambda candidate: (-candidate.weight, candidate.person.path, candidate.person.pk)
    )
    best_by_person: dict[int, JudgedCandidate] = {}
    for candidate in best_first:  # a person may have several entries
        best_by_person.setdefault(candidate.person.pk, candidate)

    people = tuple(candidate.person for candidate in best_by_person.values())
    why = best_first[0].why
    if len(people) > 1:
        reasons = (candidate.why for candidate in best_first if candidate.why in _DOUBTS_ABOUT_THE_LINE)
        why = next(reasons, MatchDoubt.SEVERAL)
    return MatchResult(ask=people, why=why)


def _accept_best_or_ask_about_tie(candidates: list[JudgedCandidate]) -> MatchResult:
    question = _build_question(_keep_best_scored_candidates(candidates))
    is_tie = len(question.ask) > 1
    return question if is_tie else MatchResult(question.ask[0])


def _is_one_person_without_rival(likely: list[JudgedCandidate], rivals: list[JudgedCandidate]) -> bool:
    """Return whether the likely candidates are all one person, and the rivals include nobody else."""
    # People are compared by `pk`, because one person may be a candidate several times.
    likely_ids = {candidate.person.pk for candidate in likely}
    rival_ids = {candidate.person.pk for candidate in rivals}
    return len(likely_ids) == 1 and rival_ids <= likely_ids


def _choose_among_weak_matches(
    row: PersonInRow, likely: list[JudgedCandidate], doubtful: list[JudgedCandidate], *, is_only_row: bool
) -> MatchResult:
    """Match a row for which no candidate is sure, or ask the user.

    `is_only_row` says that the list has no other row of this name.
    """
    is_confirmed_by_user = row.is_same_person
    doubtful_namesakes = [candidate for candidate in doubtful if candidate.person.name == row.name]

    # One Wang Guifang is likely, no other is in doubt, and the list has her only once or the user said yes: a match.
    if _is_one_person_without_rival(likely, rivals=doubtful_namesakes) and (is_only_row or is_confirmed_by_user):
        return _accept_best_or_ask_about_tie(likely)

    # Anything else needs the user. People of another name are included only if there is no doubtful namesake.
    candidates = likely + (doubtful_namesakes or doubtful)
    if is_confirmed_by_user:  # the answer "same person" does not say who was meant
        return _accept_best_or_ask_about_tie(candidates)
    return _build_question(candidates)


def _judge_candidate_against_row(
    row: PersonInRow, person: RegisteredPerson, agreement: FieldAgreement, list_index: ImportedListIndex
) -> Verdict:
    """Judge whether a registered person is the one in a row: first by their own values, then by the other rows."""
    if person.name == row.name:
        verdict = _judge_same_name_candidate(row, person, agreement)
    else:
        verdict = _judge_differently_named_candidate(row, person, agreement)

    # An outdated name, door or birth year is weak evidence. It is enough for a sure match, or to ask whether the
    # person has come back or the year is wrong, but not for a likely match or any other question.
    if person.is_former_entry and verdict not in {Fit.SURE, MatchDoubt.LEFT, MatchDoubt.YEAR}:
        return None
    if verdict is Fit.SURE:
        return _check_sure_match_against_other_rows(row, person, agreement, list_index)
    # A worker typed the row in, so there is no list. This may ask even about a namesake whose verdict is None.
    if list_index.is_one_typed_person and person.name == row.name:
        return _doubt_typed_namesake(row, person, agreement, verdict)
    if verdict is None:
        return None
    return _check_weak_match_against_other_rows(row, person, agreement, verdict, list_index)


def _check_weak_match_against_other_rows(
    row: PersonInRow,
    person: RegisteredPerson,
    agreement: FieldAgreement,
    verdict: Fit | MatchDoubt,
    list_index: ImportedListIndex,
) -> Verdict:
    """Return the verdict on a likely or doubtful candidate once the rest of the list is considered."""
    # A person whom another row describes is not meant by this one. The exception is somebody who left and whose
    # telephone this row has: the other row may be a namesake who now lives at the old door.
    came_back = verdict is MatchDoubt.LEFT and agreement.phone == AGREES
    if list_index.has_other_row_for(person, row) and not came_back:
        return None

    # A list without doors and birth years has nothing that could confirm a namesake with another telephone.
    # Such a list is taken to mean the people who are already registered, so the telephone counts as a new one.
    if verdict is MatchDoubt.PHONE and list_index.has_only_names:
        return Fit.LIKELY
    return verdict


def _check_sure_match_against_other_rows(
    row: PersonInRow, person: RegisteredPerson, agreement: FieldAgreement, list_index: ImportedListIndex
) -> Fit | MatchDoubt:
    """Return the doubt that the list's other rows raise about an otherwise sure match, or `Fit.SURE`."""
    # A match can be sure although its conflicts weigh as much as its agreements, as with the same door but another
    # telephone. If another row describes the person too, either row may be the person's.
    is_evidence_inconclusive = agreement.weight <= 0
    if is_evidence_inconclusive and list_index.has_other_row_for(person, row):
        return MatchDoubt.PHONE if agreement.phone == CONFLICTS else MatchDoubt.MOVED

    if agreement.year == UNKNOWN and _could_be_other_row_of_same_name(row, agreement, list_index):
        return MatchDoubt.SEVERAL
    return Fit.SURE


def _could_be_other_row_of_same_name(
    row: PersonInRow, agreement: FieldAgreement, list_index: ImportedListIndex
) -> bool:
    """Return whether a person whose birth year cannot be compared may be another row that has this row's name."""
    # Two rows share the name and a door or telephone, and differ in birth year. Only the year could tell them apart.
    if list_index.has_namesake_of_other_year(row):
        return True

    # Two rows share the name and the door, and differ in telephone. The person's own telephone can tell them apart.
    is_identified_by_phone = agreement.phone == AGREES
    return not is_identified_by_phone and list_index.has_namesake_at_door(row)


def _doubt_typed_namesake(
    row: PersonInRow, person: RegisteredPerson, agreement: FieldAgreement, verdict: Verdict
) -> MatchDoubt | None:
    """Return why to ask about a namesake of a person whom a worker has typed in, or None if it is somebody else.

    The namesake is no sure match. A worker who enters one person can answer at once, so this also asks about
    namesakes whom an import would accept as likely, or pass over, without a question.
    """
    if agreement.year == CONFLICTS:
        return None
    if isinstance(verdict, MatchDoubt):
        return verdict

    is_here = get_community_path(person.path) == get_community_path(row.path)
    if person.left:
        return MatchDoubt.LEFT if is_here or agreement.year == AGREES else None
    if is_here:
        return MatchDoubt.MOVED

    is_born_alike = agreement.year == AGREES and compare_values_if_known(row.born, person.born) != CONFLICTS
    return MatchDoubt.ELSEWHERE if is_born_alike else None


def _judge_same_name_candidate(row: PersonInRow, person: RegisteredPerson, agreement: FieldAgreement) -> Verdict:
    """Judge a person who has the row's name.

    A return, a move from another community and a different birth year are never accepted without a question.
    The question is asked only if the other values make it plausible; otherwise the row is somebody else.
    """
    birthday_agreement = compare_values_if_known(row.born, person.born)
    agrees_besides_door = AGREES in (agreement.phone, agreement.number, birthday_agreement)
    agrees = agrees_besides_door or agreement.door == AGREES

    if person.left:
        may_be_back = agreement.year != CONFLICTS and (agrees or _has_few_conflicts(agreement))
        return MatchDoubt.LEFT if may_be_back else None
    # In another community the door cannot agree, so something else has to.
    if get_community_path(person.path) != get_community_path(row.path):
        may_have_moved_here = agreement.year != CONFLICTS and agrees_besides_door
        return MatchDoubt.ELSEWHERE if may_have_moved_here else None
    if agreement.year == CONFLICTS:
        return MatchDoubt.YEAR if agrees else None

    # Unknown values never agree. A row with neither door nor telephone must still find the record made from it.
    is_identical = (row.path, row.year, row.phone) == (person.path, person.year, person.phone)
    if is_identical or AGREES in (agreement.door, agreement.phone):
        return Fit.SURE
    return _judge_unconfirmed_namesake(row, agreement)


def _has_few_conflicts(agreement: FieldAgreement) -> bool:
    """Return whether neither door nor telephone conflicts; one of them may if the birth year agrees."""
    conflict_count = (agreement.door, agreement.phone).count(CONFLICTS)
    return conflict_count == 0 or (conflict_count == 1 and agreement.year == AGREES)


def _judge_unconfirmed_namesake(row: PersonInRow, agreement: FieldAgreement) -> Verdict:
    """Judge a namesake in the row's community whose door and telephone are unknown or differ."""
    only_name_agrees = agreement.door == CONFLICTS and agreement.phone == CONFLICTS and agreement.year == UNKNOWN
    if only_name_agrees:
        return None
    if agreement.number == AGREES:
        return Fit.LIKELY if is_mere_row_counter(row.number) else Fit.SURE

    # Another door may mean a move or a second person of that name. Another number in the same list may mean a
    # second person too; it has no doubt of its own, so it raises the same question.
    if CONFLICTS in (agreement.door, agreement.number):
        return MatchDoubt.MOVED
    # Another telephone is taken as a new one if the birth year agrees. Without a year, it may be a second person's.
    if agreement.phone == CONFLICTS and agreement.year == UNKNOWN:
        return MatchDoubt.PHONE
    return Fit.LIKELY


def _judge_differently_named_candidate(
    row: PersonInRow, person: RegisteredPerson, agreement: FieldAgreement
) -> MatchDoubt | None:
    """Return why an imported row may mean a person of another name (typo, new name, same number), or None.

    `candidates._list_person_similarity_keys` must let through everybody who is asked about here.
    """
    if agreement.year == CONFLICTS or person.left or get_community_path(person.path) != get_community_path(row.path):
        return None
    if agreement.number == AGREES and not is_mere_row_counter(row.number):
        return MatchDoubt.NUMBER

    year_agrees = agreement.year == AGREES
    door_agrees = agreement.door == AGREES
    phone_agrees = agreement.phone == AGREES and not row.shared_phone  # a care home's telephone identifies nobody
    if year_agrees and door_agrees and phone_agrees:
        return MatchDoubt.RENAMED

    two_fields_agree = year_agrees + door_agrees + phone_agrees == 2
    is_typo = two_fields_agree and CONFLICTS not in agreement and are_names_similar(row.name, person.name)
    return MatchDoubt.RENAMED if is_typo else None


def is_institution_phone(names: Collection[str]) -> bool:
    """Return whether the people sharing a telephone are too many, or too unrelated, to be a household.

    >>> is_institution_phone(["王建国", "李桂芳", "王小明", "王小红", "赵秀兰"])
    False
    >>> is_institution_phone(list("王李赵孙周"))
    True
    """
    if len(names) >= _INSTITUTION_PEOPLE:
        return True
    if len(names) < _UNRELATED_PEOPLE:
        return False
    surnames = {name[:1] for name in names}
    return len(surnames) >= _UNRELATED_SURNAMES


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
    if len(long) == len(short) + 1:
        return any(long[:position] + long[position + 1 :] == short for position in range(len(long)))
    return False
