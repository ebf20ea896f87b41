"""Proposing the sources of a form about another app's records, such as hotline tickets."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence

from mulin.apps.sheets.rules.setup import EMPTY, FACT, SERIAL, Slot
from mulin.core.exports.row_sources import RowSource

# Words that a hotline's form adds to a known heading: 12345 in 12345工单号, 市民 in 市民是否满意, 说明 in 办理情况说明.
_HOTLINE_AFFIX = re.compile("^(?:12345)?(?:热线)?(?:(?:市民|群众|来电人|诉求人)(?=是否|满意))?|说明$")
# A remark in brackets that makes a known heading ask for something that the record does not hold.
_ASKS_FOR_OTHER_VALUE = re.compile(
    r"自评"  # 是否解决（自评）: the unit's own view, not the caller's
    r"|[(（](?:天|工作日|小时)[)）]"  # 办理时限（天）: a length of time, not a date
    r"|结果[(（]已"  # 办理结果（已解决/未解决）: one of two words, not the reply
)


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
    if _ASKS_FOR_OTHER_VALUE.search(slot.printed):  # only `printed` keeps the brackets
        return ""

    with_nearest_group = "".join(slot.heads[-2:])  # the merged heading above the slot's own, and its own
    for spelling in (with_nearest_group, slot.heading, _HOTLINE_AFFIX.sub("", slot.heading)):
        if key := key_by_heading.get(spelling):
            return key
    return ""
