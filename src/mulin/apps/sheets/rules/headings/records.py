"""Proposing the sources of a form about another app's records, such as hotline tickets."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence

from mulin.apps.sheets.rules.setup import EMPTY, FACT, SERIAL, Slot
from mulin.core.exports.row_sources import RowSource

_HOTLINE_AFFIX = re.compile("^(?:12345)?(?:热线)?(?:(?:市民|群众|来电人|诉求人)(?=是否|满意))?|说明$")
_ASKS_OTHERWISE = re.compile("自评|[(（](?:天|工作日|小时)[)）]|结果[(（]已")  # the unit's own view, a span, a choice


def map_form_fields_to_record_fields(slots: Sequence[Slot], record_type: RowSource) -> dict[str, str]:
    """Propose the data for each slot of a form whose rows are records other than residents."""
    key_by_heading = {heading: column.key for column in record_type.columns for heading in column.headings}
    proposed = {}
    for slot in slots:
        if not slot.writable:
            continue

        if slot.column and slot.column.serial:
            proposed[slot.key] = SERIAL
        elif not slot.row_number:  # a count table's rows get no proposal
            key = _find_record_column_key(slot, key_by_heading)
            proposed[slot.key] = FACT + key if key else EMPTY

    return proposed


def _find_record_column_key(slot: Slot, key_by_heading: Mapping[str, str]) -> str:
    """Return the key of the record's column that a slot's headings name, or ""."""
    if _ASKS_OTHERWISE.search(slot.printed):
        return ""

    with_nearest_group = "".join(slot.heads[-2:])
    for spelling in (with_nearest_group, slot.heading, _HOTLINE_AFFIX.sub("", slot.heading)):
        if key := key_by_heading.get(spelling):
            return key
    return ""
