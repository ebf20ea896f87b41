"""Undoing an import of books."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any

from mulin.apps.sharing.actions import cataloguing
from mulin.core.gate import Viewer
from mulin.core.imports.journal import Values
from mulin.core.imports.undo import handlers
from mulin.core.imports.undo.handlers import UndoHandler, build_batch_undo


def _revert_book_copy_state(copy: Any, old: Values, by: Viewer, now: datetime) -> None:
    cataloguing.update_copy_state_and_barcode(
        copy=copy, state=old.get("state", copy.state), barcode=copy.barcode, by=by, now=now
    )


def _remove_imported_catalogue_items(rows: Sequence[Any], _by: Viewer, _now: datetime) -> dict[int, str]:
    return cataloguing.delete_imported_items(items=rows)


def register_undo_handlers() -> None:
    """Register how imported titles and copies are taken back."""
    remove_book_copies = build_batch_undo(cataloguing.delete_imported_copies, "copies")
    handlers.register("sharing.Copy", UndoHandler(remove_book_copies, _revert_book_copy_state))
    handlers.register("sharing.Item", UndoHandler(_remove_imported_catalogue_items))
