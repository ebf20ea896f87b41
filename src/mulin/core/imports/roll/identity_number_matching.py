"""The identity number of an import row: given to the match, and reported if it contradicts the roll."""

from __future__ import annotations

from functools import partial

from django.utils.translation import gettext as _

from mulin.core.imports.plan import ImportRow, Wrong
from mulin.core.imports.roll.personal_details import NUMBER
from mulin.core.imports.roll.resident_details import StoredDetails
from mulin.core.imports.roll.resident_index import ResidentIndex
from mulin.core.people.matching.evidence import NO_DOCUMENTS, Documents, MatchDoubt, MatchResult
from mulin.core.people.matching.rows import PersonInRow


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
    documents = NO_DOCUMENTS
    if number := row.text(NUMBER):
        holders = residents.list_records(stored_details.holders.get(number, ()))
        documents = Documents(holders, partial(stored_details.has_another_number, row))

    match = residents.match_row(listed_person, has_left=has_left, documents=documents)
    if match.why is MatchDoubt.OTHER_NAME:
        text = _("该身份证号已登记在%(name)s名下。如为同一人，请在“同一人”列填“是”，将按名单更新；否则请核对号码。")
    elif match.why is MatchDoubt.OTHER_NUMBER:
        text = _("与%(name)s已登记的身份证号不一致。如为另一人，请在“同一人”列填“不是”；如登记有误，请在其档案中更正。")
    else:
        return match
    raise Wrong("id_card", text % {"name": residents.get_display_name(match.ask[0])})
