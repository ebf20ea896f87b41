"""Proposing a field for the columns of a list, and saying why a proposal is not sure."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from django.utils.translation import gettext as _

from mulin.core.parsing.phones import extract_phone_digits
from mulin.core.spreadsheet.column_guessing import SheetHeadings
from mulin.core.spreadsheet.column_owners import ColumnOwner, heading_may_mean_other_person
from mulin.core.spreadsheet.core_words import find_core_heading
from mulin.core.spreadsheet.fields import analyze_headings
from mulin.core.spreadsheet.import_field import ImportField
from mulin.core.spreadsheet.recognition import (
    ValueTest,
    is_identity_number,
    is_sure_reading,
    is_telephone,
    recognize_values,
)
from mulin.core.spreadsheet.table import Sheet

# By field. They are lenient, because a mistyped value is an error of its row and says nothing against the column.
VALUE_FITS: dict[str, ValueTest] = {
    "name": lambda text: not text.isdecimal(),
    "phone": lambda text: bool(extract_phone_digits(text)) and not is_identity_number(text),
    "id_card": lambda text: bool(extract_phone_digits(text)) and not is_telephone(text),
}


class ColumnProposal(NamedTuple):
    """The code of the field that a column seems to hold, or "" if only the user can tell; `note` gives the doubt."""

    code: str
    is_sure: bool
    note: str


def _iter_texts(sheet: Sheet, column: int) -> Iterator[str]:
    return (line.cells[column].text for line in sheet.lines)


def _has_other_values(sheet: Sheet, column: int, rival: int) -> bool:
    """Return whether a rival column adds anything; 1944 and 1944-03-05 count as equal."""
    pairs = zip(_iter_texts(sheet, column), _iter_texts(sheet, rival), strict=True)
    return any(other not in text and not (text and other.startswith(text)) for text, other in pairs)


def _describe_doubt(sheet: Sheet, headings: SheetHeadings, field: ImportField, mapped: Mapping[str, int]) -> str:
    column = mapped[field.code]
    rivals = headings.find_columns_named(field, field.keys)
    if field.personal and "name" in mapped:
        owners = headings.find_column_owners(field, mapped["name"])
        if owners.get(column) is not ColumnOwner.OWN:
            return _("该列排在他人的姓名之后，请核对是否为本人的信息。")
        rivals = [rival for rival, owner in owners.items() if owner is ColumnOwner.OWN]

    if not field.either and not field.person:
        for rival in rivals:
            if rival not in mapped.values() and _has_other_values(sheet, column, rival):
                return _("“%(column)s”也可能是这一项，且内容不同。") % {"column": sheet.head[rival]}

    if not is_sure_reading(sheet.head[column], field.keys):
        return _("根据列名推测，请核对。")
    if not is_sure_reading(sheet.head[column], field.keys, _iter_texts(sheet, column), VALUE_FITS.get(field.code)):
        return _("内容与列名不符，请核对。")
    return ""


def propose_columns(
    fields: Sequence[ImportField],
    sheet: Sheet,
    *,
    name_column: int | None = None,
    value_tests: Mapping[str, ValueTest] | None = None,
) -> dict[int, ColumnProposal]:
    """Propose fields by the columns' headings, and then by their values.

    `name_column` is the user's choice of whom the rows are about, which the personal fields follow. `value_tests`
    recognise further fields by their codes, such as the community by the installation's places.
    """
    headings = analyze_headings(sheet.head)
    columns_by_code = headings.match_fields_to_columns(fields, name_column)
    mapped = {code: columns[0] for code, columns in columns_by_code.items() if len(columns) == 1}

    proposals = {}
    for field in fields:
        if field.code in mapped:
            note = _describe_doubt(sheet, headings, field, mapped)
            proposals[mapped[field.code]] = ColumnProposal(field.code, not note, note)
        elif field.code in columns_by_code:
            note = _("有多列可能是“%(field)s”，请选择一列。") % {"field": field.label}
            proposals |= dict.fromkeys(columns_by_code[field.code], ColumnProposal("", is_sure=False, note=note))

    missing_codes = {field.code for field in fields} - set(columns_by_code)
    all_tests = {"id_card": is_identity_number, "phone": is_telephone, **(value_tests or {})}
    tests = {code: test for code, test in all_tests.items() if code in missing_codes}
    for column, heading in enumerate(sheet.head):
        # A heading such as 配偶电话 was understood, and passed over for a reason.
        is_understood = find_core_heading(heading) or heading_may_mean_other_person(heading)
        if column in proposals or is_understood or not headings.keys[column]:
            continue
        if code := recognize_values(_iter_texts(sheet, column), tests):
            proposals[column] = ColumnProposal(code, is_sure=False, note=_("根据内容推测，请核对。"))
            del tests[code]
    return proposals
