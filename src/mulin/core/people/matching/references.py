"""The verdicts on the candidates of a line that points to somebody and changes nothing on the roll."""

from __future__ import annotations

from collections.abc import Sequence

from mulin.core.parsing.masks import is_masked
from mulin.core.people.matching import partial_names
from mulin.core.people.matching.evidence import (
    AGREES,
    CONFLICTS,
    Documents,
    FieldAgreement,
    Fit,
    JudgedCandidate,
    MatchDoubt,
    Verdict,
    compare_row_with_person,
)
from mulin.core.people.matching.mention import Mention
from mulin.core.people.matching.rows import (
    PersonInRow,
    RegisteredPerson,
    compare_values_if_known,
    get_door_or_building_path,
)
from mulin.core.places.queries import get_community_path

# Such a namesake is no rival of somebody who is here and fits as well. Otherwise one death would turn a common name
# into a question for ever.
_REMOTE_DOUBTS = {MatchDoubt.LEFT, MatchDoubt.ELSEWHERE, MatchDoubt.RENAMED, MatchDoubt.OTHER_NUMBER}
_PARTIAL_NAME_WEIGHT = 5  # more than a door and a telephone together


def judge_referenced_people(
    row: PersonInRow, mention: Mention, people: Sequence[RegisteredPerson], documents: Documents
) -> list[JudgedCandidate]:
    """Return the namesakes whom a mention may mean or, if there is none, the people of other names."""
    namesakes = []
    for person in people:
        if person.name != row.name:
            continue

        agreement = compare_row_with_person(row, person)
        verdict = _judge_namesake(row, mention, person, agreement, documents)
        if isinstance(verdict, Fit):
            verdict = _find_doubt_from_others(row, mention, person, people) or verdict
        if verdict:
            # Her own door still counts when an unknown telephone weighs against it.
            weight = agreement.weight + _is_at_written_door(mention, person)
            namesakes.append(JudgedCandidate(weight, person, verdict))

    # Like a resident, a guest is known by her bare name as long as nobody else has it.
    is_bare_name = not (mention.address or row.phone or row.year or documents.doubt)
    if is_bare_name and len({candidate.person.pk for candidate in namesakes}) == 1:
        only_namesake = namesakes[0]
        if only_namesake.verdict is MatchDoubt.GUEST and not only_namesake.person.is_renamed:
            return [only_namesake._replace(verdict=Fit.LIKELY)]

    return _drop_outweighed_rivals(namesakes or _judge_other_names(row, mention, people, documents))


def _judge_namesake(
    row: PersonInRow, mention: Mention, person: RegisteredPerson, agreement: FieldAgreement, documents: Documents
) -> Verdict:
    if not person.is_in_scope:
        return MatchDoubt.ELSEWHERE if _may_mean_outsider(row, person, agreement) else None

    # A guest's record has nothing but the telephone by which to tell her from a namesake.
    if person.is_guest and not person.is_preferred and not person.left and agreement.phone != AGREES:
        return None if agreement.phone == CONFLICTS else MatchDoubt.GUEST

    if person.is_former_entry and not person.left:
        return _judge_former_entry(person, agreement)
    if doubt := _find_contradiction(row, mention, person, agreement, documents):
        return doubt
    if agreement.weight > 0 or _is_at_written_door(mention, person):
        return Fit.SURE
    return MatchDoubt.RENAMED if person.is_renamed else documents.doubt or Fit.LIKELY


def _judge_former_entry(entry: RegisteredPerson, agreement: FieldAgreement) -> MatchDoubt | None:
    """Return why to ask about somebody whose earlier name, door or birth year a line gives."""
    if entry.is_renamed:
        return MatchDoubt.RENAMED
    if agreement.door == AGREES:
        return MatchDoubt.MOVED
    return MatchDoubt.YEAR if agreement.year == AGREES else None


def _may_mean_outsider(row: PersonInRow, person: RegisteredPerson, agreement: FieldAgreement) -> bool:
    """Return whether more than the name points to somebody outside the scope; most names occur in some community."""
    if person.is_guest or agreement.year == CONFLICTS:
        return False
    is_of_same_community = get_community_path(person.path) == get_community_path(row.path)
    birthday_agreement = compare_values_if_known(row.born, person.born)
    return is_of_same_community or AGREES in (agreement.door, agreement.phone, birthday_agreement)


def _is_at_written_door(mention: Mention, person: RegisteredPerson) -> bool:
    return get_door_or_building_path(person.path) in mention.place_paths


def _find_contradiction(
    row: PersonInRow, mention: Mention, person: RegisteredPerson, agreement: FieldAgreement, documents: Documents
) -> MatchDoubt | None:
    """Return the weightiest thing that speaks against a person, or None."""
    is_born_otherwise = CONFLICTS in (agreement.year, compare_values_if_known(row.born, person.born))
    applies_by_doubt = {
        MatchDoubt.OTHER_NUMBER: documents.has_another_number(person.pk),
        MatchDoubt.LEFT: person.left,
        MatchDoubt.INVALID: documents.doubt is MatchDoubt.INVALID,
        MatchDoubt.MASKED: documents.doubt is MatchDoubt.MASKED,
        MatchDoubt.YEAR: is_born_otherwise,
        MatchDoubt.MOVED: agreement.door == CONFLICTS,
        MatchDoubt.SEX: compare_values_if_known(mention.sex, person.sex) == CONFLICTS,
        # People have several telephones, so another one does no harm beside her own door.
        MatchDoubt.PHONE: agreement.phone == CONFLICTS and not _is_at_written_door(mention, person),
    }
    return next((doubt for doubt, applies in applies_by_doubt.items() if applies), None)


def _find_doubt_from_others(
    row: PersonInRow, mention: Mention, person: RegisteredPerson, people: Sequence[RegisteredPerson]
) -> MatchDoubt | None:
    """Return a doubt if the line's telephone is another household's, or its remark names a housemate."""
    phone_owners = [other for other in people if row.phone and other.phone == row.phone and not other.is_guest]
    if (
        phone_owners
        and person.phone != row.phone
        and all(owner.path != person.path and owner.pk != person.pk for owner in phone_owners)
    ):
        return MatchDoubt.PHONE

    remark_words = [word for word in mention.remark.split() if len(word) > 1 and word not in person.name]
    for word in remark_words:
        if any(other.path == person.path and word in {other.name, other.name[1:]} for other in people):
            return MatchDoubt.WORDING
    return None


def _judge_other_names(
    row: PersonInRow, mention: Mention, people: Sequence[RegisteredPerson], documents: Documents
) -> list[JudgedCandidate]:
    """Judge those who have the line's door or telephone, or a name for which the written one may stand."""
    is_name_masked = is_masked(row.name) and not partial_names.may_be_initials(row.name)
    doubt = MatchDoubt.MASKED if is_name_masked or documents.doubt is MatchDoubt.MASKED else MatchDoubt.PARTIAL

    candidates = []
    fitting = []
    for person in people:
        is_ruled_out = person.name == row.name or person.is_former_entry or not person.is_in_scope
        if is_ruled_out or documents.has_another_number(person.pk):
            continue

        weight = compare_row_with_person(row, person).weight
        if not row.name or partial_names.fits_partial_name(row.name, person.name):
            fitting.append(person)
            candidates.append(
                JudgedCandidate(weight + _PARTIAL_NAME_WEIGHT, person, MatchDoubt.LEFT if person.left else doubt)
            )
        elif not person.left and not person.is_guest and not is_name_masked:
            candidates.append(JudgedCandidate(weight, person, doubt))

    identified = _identify_without_full_name(row, mention, fitting)
    if identified is None:
        return candidates

    agreement = compare_row_with_person(row, identified)
    contradiction = _find_contradiction(row, mention, identified, agreement, documents)
    if contradiction or _find_doubt_from_others(row, mention, identified, people):
        return candidates
    return [JudgedCandidate(agreement.weight, identified, Fit.SURE)]


def _identify_without_full_name(
    row: PersonInRow, mention: Mention, people: Sequence[RegisteredPerson]
) -> RegisteredPerson | None:
    """Return the only owner of a bare telephone, the only wgf at a door, or the only 王阿姨 with door and telephone."""
    at_door = [person for person in people if _is_at_written_door(mention, person)]
    phone_owners = [person for person in people if row.phone and person.phone == row.phone]

    if not row.name:
        return _find_only_person([person for person in phone_owners if not person.left])
    if partial_names.may_be_initials(row.name):
        # Fewer letters than the name has characters may be a nickname, or begin a name, as Ann does Anna.
        person = _find_only_person(at_door)
        return person if person and len(row.name) == len(person.name) else None

    person = _find_only_person([*at_door, *phone_owners])
    if person is None or person not in at_door or person not in phone_owners:
        return None
    return person if partial_names.is_own_form_of_address(row.name, person.name, person.sex) else None


def _find_only_person(entries: Sequence[RegisteredPerson]) -> RegisteredPerson | None:
    return entries[0] if len({entry.pk for entry in entries}) == 1 else None


def _drop_outweighed_rivals(candidates: list[JudgedCandidate]) -> list[JudgedCandidate]:
    """Drop those who give way to somebody who fits as well, and let nobody be sure beside a weightier rival."""
    present = [candidate for candidate in candidates if candidate.verdict not in _REMOTE_DOUBTS]
    if not present:
        return candidates

    best_weight = max(candidate.weight for candidate in present)
    has_resident = any(candidate.verdict is not MatchDoubt.GUEST for candidate in present)
    if has_resident:
        candidates = [
            candidate
            for candidate in candidates
            if candidate.verdict not in _REMOTE_DOUBTS
            or candidate.weight > best_weight
            or candidate.person.is_preferred
        ]

    # Somebody whom the caller expects wins against an equal namesake, unless there is a doubt about her.
    preferred = [candidate for candidate in candidates if candidate.person.is_preferred]
    top_weight = max(candidate.weight for candidate in candidates)
    if any(candidate.weight == top_weight and isinstance(candidate.verdict, Fit) for candidate in preferred):
        candidates = preferred

    fit_weights = [candidate.weight for candidate in candidates if isinstance(candidate.verdict, Fit)]
    if top_weight in fit_weights:
        return candidates
    return [candidate._replace(verdict=candidate.why) for candidate in candidates]
