"""How a preview shows values, and how many names it lists."""

from __future__ import annotations

from datetime import date
from typing import Any

from mulin.apps.sheets.queries.form_loading import OpenForm
from mulin.apps.sheets.queries.masking import mask_for_preview
from mulin.apps.sheets.rules.setup import Slot
from mulin.engines.workbook import format_value_for_column

SHOWN_NAMES = 100


def format_cell_value(slot: Slot, value: Any) -> str:
    """Return a value as it will appear in the filled file."""
    if isinstance(value, list):
        return " ".join(f"☑{option}" for option in value)
    if slot.column:
        value = format_value_for_column(slot.column, value)
    if isinstance(value, date):
        return f"{value.year}年{value.month}月{value.day}日"
    return "" if value is None else str(value)


def format_masked_value(opened: OpenForm, slot: Slot, value: Any) -> object:
    """Return a value as it will appear in the filled file, but with its private numbers masked."""
    return mask_for_preview(opened, slot, format_cell_value(slot, value))
