"""Reading the layout of an XLSX or DOCX form made elsewhere, and filling it in by patching its XML.

Rows and columns count from 1. See `docs/engines/workbook.md`.
"""

from mulin.engines.workbook.book import Saved, Workbook
from mulin.engines.workbook.detection import read_form
from mulin.engines.workbook.filling import empty_form, fill_document, fill_sheet
from mulin.engines.workbook.layout import (
    Blank,
    Column,
    Document,
    Filled,
    Layout,
    ListUpdate,
    Part,
    Problem,
    ReadBackError,
    Row,
)
from mulin.engines.workbook.package import BadWorkbookError
from mulin.engines.workbook.references import Area, format_cell_reference
from mulin.engines.workbook.sheet import Cell, CellRefusedError, Sheet, Value
from mulin.engines.workbook.writer import format_value_for_column

__all__ = [
    "Area",
    "BadWorkbookError",
    "Blank",
    "Cell",
    "CellRefusedError",
    "Column",
    "Document",
    "Filled",
    "Layout",
    "ListUpdate",
    "Part",
    "Problem",
    "ReadBackError",
    "Row",
    "Saved",
    "Sheet",
    "Value",
    "Workbook",
    "empty_form",
    "fill_document",
    "fill_sheet",
    "format_cell_reference",
    "format_value_for_column",
    "read_form",
]
