"""How a preview shows values, and how many names it lists."""

from __future__ import annotations

from typing import Any

from mulin.apps.sheets.queries.form_loading import OpenForm
from mulin.apps.sheets.queries.masking import mask_for_preview
from mulin.apps.sheets.rules.setup import Slot
from mulin.engines.workbook import format_value_for_column
from mulin.engines.workbook.slots import format_answer_text

SHOWN_NAMES = 100


def format_masked_value(opened: OpenForm, slot: Slot, value: Any) -> str:
    """Return a value as it will appear in the filled file, but with its private numbers masked."""
    if isinstance(value, list):
        value = " ".join(f"☑{option}" for option in value)
    elif slot.column:
        value = format_value_for_column(slot.column, value)
    return mask_for_preview(opened, slot, "" if value is None else format_answer_text(value))
