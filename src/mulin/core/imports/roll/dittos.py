"""The import step that resolves ditto marks and 同上 ("as above") in residents' addresses."""

from __future__ import annotations

import re

from django.utils.translation import gettext as _

from mulin.core.imports.questions import ImportDraft
from mulin.core.imports.roll.columns import ADDRESS_FIELDS, ROAD_FIELDS

_DITTO = re.compile(r"""[（(]?(?:[住地]址)?同上[)）]?|[〃″"“”]{1,2}""")  # 同上, （住址同上） or 〃


def _fill_column(draft: ImportDraft, code: str) -> set[int]:
    """Resolve the ditto marks of one field; return the numbers of the rows that were filled."""
    filled_numbers = set()
    previous_number: int | None = None
    previous_text = ""
    for line in draft.all_lines:
        text = draft.get_row_text(line, code)
        if _DITTO.fullmatch(text):
            follows_directly = previous_number == line.number - 1 and not draft.sheet.partial
            text = previous_text if follows_directly else ""
            if text:
                draft.set_text(line.number, code, text)
                filled_numbers.add(line.number)
            else:
                draft.reject_row(line.number, code, _("无法确定“同上”指哪一行，请填写完整。"))

        previous_number = line.number
        previous_text = text

    return filled_numbers


def fill_ditto_marks(draft: ImportDraft) -> None:
    """Replace a ditto mark with the text of the row directly above, even if that row is skipped.

    A ditto below a gap is an error. So is one in a re-uploaded file of rejected rows, which were not adjacent.
    """
    filled_numbers: set[int] = set()
    mapped_codes = [code for code in (*ADDRESS_FIELDS, *ROAD_FIELDS) if code in draft.mapped]
    for code in mapped_codes:
        filled_numbers |= _fill_column(draft, code)

    if filled_numbers:
        message = _("%(n)s 行的住址为“同上”（首次出现在第 %(line)s 行），已按上一行读取。")
        draft.add_note(message % {"n": len(filled_numbers), "line": min(filled_numbers)})
