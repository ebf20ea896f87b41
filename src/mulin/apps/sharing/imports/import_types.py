"""The import type of books."""

from __future__ import annotations

from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.sharing.imports import columns
from mulin.apps.sharing.imports.books import BooksImport
from mulin.apps.sharing.imports.undo import register_undo_handlers
from mulin.apps.sharing.imports.volumes import add_volumes_to_titles, ask_about_lent_books
from mulin.core.imports import registry
from mulin.core.imports.hints import format_example_hint
from mulin.core.imports.registry import Hints, ImportType


def _build_book_import_column_hints() -> Hints:
    return {
        "call_number": format_example_hint("I247.5/12"),
        "barcode": _("留空则自动生成，之后可打印标签"),
        "station": _("只有一个图书室时可留空"),
    }


BOOKS = ImportType(
    code="books",
    title=gettext_lazy("书单"),
    verb="things.lend",
    fields=columns.BOOKS,
    make=BooksImport,
    statuses=columns.BOOK_STATUSES,
    rank=70,
    has_total_rows=True,
    previews_all_rows=True,
    steps=(add_volumes_to_titles,),
    last_steps=(ask_about_lent_books,),
    hints=_build_book_import_column_hints,
)


def register_imports() -> None:
    """Register the import type and how to undo it."""
    registry.register(BOOKS)
    register_undo_handlers()
