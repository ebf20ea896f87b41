"""Importing a list with answers to its questions, as the page and the command do."""

from __future__ import annotations

from pathlib import Path

from django.conf import settings
from django.utils import timezone

from mulin.core.gate import SYSTEM
from mulin.core.imports import history, staging
from mulin.core.imports.lists import import_list, prepare_import_draft
from mulin.core.imports.models import Import
from mulin.core.imports.registry import IMPORT_TYPES
from mulin.core.imports.rejected_rows import strip_error_column
from mulin.core.imports.undo import undoing
from mulin.core.spreadsheet import read_spreadsheet
from mulin.core.spreadsheet.fields import guess_column_mapping


def prepare_draft(code, text, answers=None, *, columns=None, community=None, by=SYSTEM):
    """Return the import draft of a list. `answers` go by question key; `columns` override the guessed mapping."""
    content = text if isinstance(text, bytes) else text.encode()
    sheet = strip_error_column(read_spreadsheet(content))
    import_type = IMPORT_TYPES[code]
    mapping = guess_column_mapping(import_type.fields, sheet.head) | (columns or {})
    return prepare_import_draft(import_type, sheet, mapping, by=by, community=community, given=answers)


def import_rows(code, text, answers=None, *, community=None, by=SYSTEM):
    """Import the valid rows.

    Return the new, changed and unchanged counts, followed by the problems of the other rows.
    """
    draft = prepare_draft(code, text, answers, community=community, by=by)
    by_and_now = {"by": by, "now": timezone.now()}

    assert draft.open_questions == []
    assert {key for key in answers or () if not key.startswith(("use:", "column:"))} <= set(draft.asked_questions)

    source = history.create_import_record(kind=code, name="名单.csv", data=b"", **by_and_now)
    plan = import_list(
        IMPORT_TYPES[code], draft.sheet, draft.mapped, community=community, leave_out=True, source=source, **by_and_now
    )
    history.mark_import_done(source)

    return (plan.new, plan.changed, plan.same, *(problem.what for problem in plan.problems))


def undo_last_import():
    """Undo the last import that wrote anything, and assert that every row was reverted."""
    source = Import.objects.filter(state="done").exclude(new=0, changed=0).latest("pk")
    undo = undoing.undo_whole_import(source, by=SYSTEM, now=timezone.now())
    assert list(undoing.list_unreverted_rows(undo)) == []


def get_uploads_folder():
    return Path(settings.MEDIA_ROOT) / staging.FOLDER
