"""The column 标签记录 of a full export, which says of a resident's tags what their own columns cannot.

A tag's own column holds today's value, and is read like any typed list. This one is JSON and is read to the letter: the
days of each tag and of its last review, the tags that have ended, and values that the reading of typed lists would
change.
"""

from __future__ import annotations

import json
from collections.abc import Sequence
from datetime import date
from typing import NamedTuple

from mulin.core.people.actions.marks import LONGEST_VALUE
from mulin.core.people.models import Mark, MarkKind
from mulin.core.people.queries.personal_details import clean_unencrypted_text
from mulin.core.people.rules.marks import require_no_bare_forbidden_topic
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.refusals import Refusal

HEADING = "标签记录"
YES = "是"
_KEYS = ("标签", "内容", "起", "止", "核实")
_PAST = "已结束"


class ImportedMark(NamedTuple):
    """A resident's imported status tag; its kind goes by name, as two communities may each define it."""

    name: str
    applies: bool  # false if the row says that the tag does not apply, or no longer does
    value: str = ""
    starts_on: str = ""
    ends_on: str = ""
    is_past: bool = False  # an earlier period from this column, which leaves the current tag alone
    checked_on: str = ""  # from this column too; without it the import counts as a review


def format_mark_cells(marks: Sequence[tuple[MarkKind, Mark]], today: date) -> dict[str, str]:
    """Return the cells for one resident's tags, by heading."""
    cells = {}
    records = []
    for kind, mark in marks:
        has_ended = mark.ends_on is not None and mark.ends_on < today
        if not has_ended:
            cells[kind.name] = YES if kind.is_flag else mark.value

        texts = (kind.name, mark.value, str(mark.starts_on or ""), str(mark.ends_on or ""), str(mark.checked_on))
        record = {key: text for key, text in zip(_KEYS, texts, strict=True) if text}
        if has_ended:
            record[_PAST] = YES
        records.append(record)

    if records:
        cells[HEADING] = json.dumps(records, ensure_ascii=False)
    return cells


def _parse_record(fields: dict[str, str]) -> ImportedMark:
    name, value, *day_texts = (str(fields.get(key, "")) for key in _KEYS)
    starts_on, ends_on, checked_on = (date.fromisoformat(text).isoformat() if text else "" for text in day_texts)
    is_past = _PAST in fields
    if not name or "" < ends_on < starts_on or (is_past and not ends_on):
        raise ValueError(fields)

    require_no_bare_forbidden_topic(value)
    value = clean_unencrypted_text(value, LONGEST_VALUE)
    return ImportedMark(
        name, applies=True, value=value, starts_on=starts_on, ends_on=ends_on, is_past=is_past, checked_on=checked_on
    )


def parse_mark_records(text: str) -> list[ImportedMark]:
    """Parse a cell of the column, or raise `Refusal`."""
    try:
        return [_parse_record(fields) for fields in json.loads(text)]
    except (ValueError, TypeError, AttributeError, RecursionError) as error:
        raise Refusal(text) from error


def is_cell_unedited(record: ImportedMark, cell: str) -> bool:
    """Return whether the cell in a tag's own column still says what the export wrote there."""
    return collapse_whitespace(cell) in {"", YES, record.value}
