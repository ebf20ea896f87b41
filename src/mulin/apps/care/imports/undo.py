"""Undoing an import of helpers or of residents who need one."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from django.utils.translation import gettext_lazy as _

from mulin.apps.care.actions.import_undo import delete_imported_rows, restore_imported_row
from mulin.core.gate import Viewer
from mulin.core.imports.journal import Values
from mulin.core.imports.undo import handlers
from mulin.core.imports.undo.handlers import IMPORT_MODELS, UndoHandler, build_batch_undo


def _revert_care_row(row: Any, old: Values, by: Viewer, now: datetime) -> None:
    restore_imported_row(row=row, values=old, by=by, now=now)


def register_undo_handlers() -> None:
    """Register how imported helpers, assessments and their consents are taken back."""
    remove_care_rows = build_batch_undo(delete_imported_rows, "rows", but=IMPORT_MODELS)
    for model in ("care.Pair", "care.Helper", "care.Assessment", "people.Consent"):
        handlers.register(model, UndoHandler(remove_care_rows, _revert_care_row))

    handlers.register_in_use_reason("care.Assessment", _("已登记帮扶需求"))
    handlers.register_in_use_reason("care.Helper", _("已登记为帮扶人"))
    handlers.register_in_use_reason("care.Pair", _("已结对"))
