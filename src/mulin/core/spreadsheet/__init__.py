"""The reader of all uploaded spreadsheets, for the browser and the command line alike."""

from mulin.core.spreadsheet.encoding import REPLACEMENT_CHARACTER
from mulin.core.spreadsheet.reading import (
    ALL_BYTES,
    ALL_ROWS,
    LONGEST_CELL,
    MOST_BYTES,
    convert_to_spreadsheet,
    list_importable_sheets,
    read_all_sheets,
    read_spreadsheet,
)
from mulin.core.spreadsheet.table import BadTable, Sheet, SheetCell, SheetRow, WhichSheet

__all__ = [
    "ALL_BYTES",
    "ALL_ROWS",
    "LONGEST_CELL",
    "MOST_BYTES",
    "REPLACEMENT_CHARACTER",
    "BadTable",
    "Sheet",
    "SheetCell",
    "SheetRow",
    "WhichSheet",
    "convert_to_spreadsheet",
    "list_importable_sheets",
    "read_all_sheets",
    "read_spreadsheet",
]
