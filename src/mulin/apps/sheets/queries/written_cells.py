"""Telling the cells that Mulin wrote into a list from those that the worker typed, when the file comes back.

No filled file is stored. A download keeps only short keyed hashes for each resident, in `Listed.written`.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Mapping
from datetime import date
from typing import Any, NamedTuple

from mulin.apps.sheets.models import Fill, Listed
from mulin.apps.sheets.queries.form_loading import OpenForm, list_writable_columns
from mulin.apps.sheets.rules.setup import FACT, MARKS, TABLE, TODAY, Slot
from mulin.core.dates import to_local_date
from mulin.core.people.encryption import list_encryption_keys
from mulin.engines.workbook import Row, format_value_for_column

_HASH_LENGTH = 8
_MOST_DOWNLOADS = 4  # the latest of a form, among which a file's own is looked for
_DAY = re.compile(r"(\d{4})\D0?(\d\d?)\D0?(\d\d?)日?")
_IDENTIFYING_SOURCES = {FACT + key for key in ("name", "head_name", "id_number", "address", "birth_date", "age")}


class EarlierDownload(NamedTuple):
    """The download that a file came from, with the hashes by the resident's primary key."""

    days: list[date]  # of all the form's recent downloads, which may differ in nothing else
    hashes: Mapping[int, set[str]]
    reference_day: date | None


def _hash_text(text: str) -> str:
    return list_encryption_keys()[0].hash(text)[:_HASH_LENGTH]


def _spell_value(slot: Slot, value: Any) -> str:
    """Return the same text for a value that is to be written, and for its cell when it is read again."""
    cell_value = format_value_for_column(slot.column, value) if slot.column else value
    text = "" if cell_value is None else "".join(str(cell_value).split())
    day = _DAY.fullmatch(text)  # Word has days only as texts
    return "-".join(day.groups()) if day else text


def hash_cell(slot: Slot, *values: object) -> str:
    """Hash a value in a column, or a typed value together with the roll's."""
    return _hash_text("\n".join((slot.key, *(_spell_value(slot, value) for value in values))))


def hash_row_identity(opened: OpenForm, cells: Mapping[str, object]) -> str:
    """Hash those of a row's cells that say whom it is about."""
    slots = (slot for slot in opened.slots if slot.column and opened.setup.get(slot).source in _IDENTIFYING_SOURCES)
    return _hash_text("\n".join(_spell_value(slot, cells.get(slot.key)) for slot in slots))


def read_cells_by_slot(opened: OpenForm, row: Row) -> dict[str, object]:
    """Return what a row of the file holds, by the key of its slot."""
    return {slot.key: row.values.get(slot.column.number) for slot in opened.slots if slot.column}


def list_following_columns(opened: OpenForm) -> list[Slot]:
    """Return the columns whose values come from the records, and so may be different next month."""
    return [
        slot
        for slot in list_writable_columns(opened)
        if opened.setup.get(slot).fact or opened.setup.get(slot).source.startswith((MARKS, TABLE, TODAY))
    ]


def find_earlier_download(opened: OpenForm) -> EarlierDownload:
    """Return the place's download that is most like a file, since the file need not be the latest."""
    fills = Fill.objects.filter(place=opened.place, form__title_key=opened.title_key, done_at__isnull=False)
    latest = {fill.pk: fill for fill in fills.order_by("-done_at", "-pk").only("done_at", "day")[:_MOST_DOWNLOADS]}
    hashes_by_fill: dict[int, dict[int, set[str]]] = defaultdict(dict)
    for listed in Listed.objects.filter(fill__in=latest):
        hashes_by_fill[listed.fill_id][listed.person_id] = set(listed.written.split())

    slots = list_following_columns(opened)
    title_hash = hash_title(opened.parsed.title)
    hashes_by_identity = {}
    for row in opened.layout.rows if opened.layout and len(latest) > 1 else ():
        cells = read_cells_by_slot(opened, row)
        hashes_by_identity[hash_row_identity(opened, cells)] = {hash_cell(slot, cells[slot.key]) for slot in slots}

    def measure_likeness(fill_id: int) -> tuple[bool, int]:
        rows = hashes_by_fill[fill_id].values()
        same_count = sum(len(row & hashes_by_identity[key]) for row in rows for key in row if key in hashes_by_identity)
        return any(title_hash in row for row in rows), same_count

    days = [to_local_date(fill.done_at) for fill in latest.values() if fill.done_at]
    likest = max(latest, key=measure_likeness, default=0)
    return EarlierDownload(days, hashes_by_fill[likest], latest[likest].day if latest else None)


def hash_title(title: str) -> str:
    """Hash a title, whose month tells one download from the next."""
    return _hash_text("".join(title.split()))
