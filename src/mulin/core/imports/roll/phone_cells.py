"""The import step for a telephone cell that holds more than one number, or a note such as （女儿）."""

from __future__ import annotations

import json

from django.utils.translation import gettext as _

from mulin.core.imports.questions import ImportDraft
from mulin.core.imports.roll.fact_columns import get_viewer_for_resident_lookups
from mulin.core.imports.roll.mark_records import ImportedMark
from mulin.core.imports.roll.marks import MARKS, load_imported_resident_marks
from mulin.core.people.models import SENSITIVE
from mulin.core.people.queries.mark_kinds import BUILTIN_COLUMNS, CONTACT, CONTACT_PHONE
from mulin.core.people.rules.marks import require_no_bare_forbidden_topic
from mulin.core.people.rules.phone import list_noted_phones
from mulin.core.refusals import catch_refusal
from mulin.core.spreadsheet import SheetRow


def _add_emergency_contact(draft: ImportDraft, line: SheetRow, number: str, note: str) -> bool:
    """Give a row an emergency contact, and return whether it could take one."""
    marks = load_imported_resident_marks(draft.get_row_text(line, MARKS))
    values = {BUILTIN_COLUMNS[CONTACT].name: note, BUILTIN_COLUMNS[CONTACT_PHONE].name: number}
    with catch_refusal() as attempt:
        require_no_bare_forbidden_topic(note)
    may_store = get_viewer_for_resident_lookups(draft.by).can_somewhere(SENSITIVE)
    if attempt.refusal or not may_store or any(mark.name in values for mark in marks):
        return False

    marks += [ImportedMark(name, applies=True, value=value) for name, value in values.items()]
    draft.set_text(line.number, MARKS, json.dumps(marks, ensure_ascii=False))
    return True


def read_phones_out_of_cells(draft: ImportDraft) -> None:
    """Take a cell's first own number as the resident's, and one that is somebody else's as her emergency contact."""
    contact_lines = []
    surplus_lines = []
    for line in draft.sheet.lines:
        phones = list_noted_phones(draft.get_row_text(line, "phone"))
        if not phones:
            continue

        own_numbers = [number for number, note in phones if not note][:1]
        draft.set_text(line.number, "phone", "".join(own_numbers))
        has_contact = any(_add_emergency_contact(draft, line, number, note) for number, note in phones if note)
        if has_contact:
            contact_lines.append(line.number)
        if len(phones) > len(own_numbers) + has_contact:
            surplus_lines.append(line.number)

    message = _("带附注的号码（如“女儿”）登记为紧急联系人，不作为本人电话：%(lines)s。")
    draft.note_lines(contact_lines, message)
    draft.note_lines(surplus_lines, _("本人电话只登记第一个，其余号码不导入：%(lines)s。"))
