"""Matching of residents' import rows to registered people by identity number."""

from __future__ import annotations

from django.utils.translation import gettext as _

from mulin.core.imports.plan import ImportRow, Wrong
from mulin.core.imports.roll.personal_details import NUMBER
from mulin.core.imports.roll.resident_details import StoredDetails
from mulin.core.imports.roll.resident_index import ResidentIndex
from mulin.core.people.matching.imported_rows import MatchDoubt, MatchResult
from mulin.core.people.matching.rows import PersonInRow, RegisteredPerson
from mulin.core.places.queries import get_community_path


def match_resident_by_identity_number(
    residents: ResidentIndex,
    stored_details: StoredDetails,
    row: ImportRow,
    listed_person: PersonInRow,
    *,
    has_left: bool,
) -> MatchResult:
    """Match a row to a resident by identity number first, then by name, door, birth year and phone number.

    `has_left` is true if the row says that the person has moved away or died. `listed_person.is_same_person` is the
    user's answer to an earlier question, or None if there is none.

    The result holds either the matched `person`, or in `ask` the candidates to ask the user about. An empty
    `MatchResult()` means that the row describes a new person.
    """
    holder_ids = stored_details.holders.get(row.text(NUMBER), ())  # who is registered under the row's identity number
    residents_by_id = residents.numbered  # only those whose identity number occurs in the list
    holders = [residents_by_id[person_id] for person_id in holder_ids if person_id in residents_by_id]
    if holders:
        # Of several holders, prefer the one of the same name, then at the same door, then in the same community.
        best_holder = max(
            holders,
            key=lambda candidate: (
                candidate.name == listed_person.name,
                candidate.path == listed_person.path,
                not _is_in_other_community(candidate, listed_person),
            ),
        )
        return _confirm_identity_number_match(
            best_holder, residents.get_display_name(best_holder), listed_person, has_left=has_left
        )

    match = residents.match_row(listed_person, has_left=has_left)
    # A resident registered under a different number is never the row's person, however well the rest fits.
    if match.person and stored_details.has_another_number(row, match.person.pk):
        is_from_earlier_row = match.person.pk < 0  # people whom this import will register have negative keys
        if listed_person.is_same_person is False or is_from_earlier_row:
            return MatchResult()
        text = _("与%(name)s已登记的身份证号不一致。如为另一人，请在“同一人”列填“不是”；如登记有误，请在其档案中更正。")
        raise Wrong("id_card", text % {"name": residents.get_display_name(match.person)})

    candidates = tuple(candidate for candidate in match.ask if not stored_details.has_another_number(row, candidate.pk))
    return MatchResult(match.person, ask=candidates, why=match.why if candidates else None)


def _is_in_other_community(resident: RegisteredPerson, listed_person: PersonInRow) -> bool:
    return get_community_path(resident.path) != get_community_path(listed_person.path)


def _confirm_identity_number_match(
    holder: RegisteredPerson, name: str, listed_person: PersonInRow, *, has_left: bool
) -> MatchResult:
    """Accept a match by identity number, unless something about the number's `holder` needs the user's confirmation.

    Another name must be confirmed in the row. So must a holder who is registered as gone or in another community,
    unless the row too says that the person is gone (`has_left`).
    """
    has_unconfirmed_other_name = holder.name != listed_person.name and not listed_person.is_same_person
    if listed_person.is_same_person is False or has_unconfirmed_other_name:
        text = _("该身份证号已登记在%(name)s名下。如为同一人，请在“同一人”列填“是”，将按名单更新；否则请核对号码。")
        raise Wrong("id_card", text % {"name": name})

    if listed_person.is_same_person or has_left:
        return MatchResult(holder)
    if holder.left:
        return MatchResult(ask=(holder,), why=MatchDoubt.LEFT)
    if _is_in_other_community(holder, listed_person):
        return MatchResult(ask=(holder,), why=MatchDoubt.MOVED)
    return MatchResult(holder)
