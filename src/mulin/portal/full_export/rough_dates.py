"""Keeping out of the export the days that a row holds only in place of unknown ones."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from mulin.core.dates import format_iso_date, to_local_date, with_precision

_PRECISION_COLUMNS = {
    "care.Pair": {"began_at": "start_precision"},
    "groups.Membership": {"starts_on": "start_precision"},
    "groups.Office": {"starts_on": "start_precision", "ends_on": "end_precision"},
}


def reduce_to_known_dates(label: str, record: dict[str, Any]) -> None:
    """Change the record of a model so that its dates say no more than was entered."""
    for column, precision_column in _PRECISION_COLUMNS.get(label, {}).items():
        value = record[column]
        if value and record[precision_column]:
            day = to_local_date(value) if isinstance(value, datetime) else value
            record[column] = format_iso_date(with_precision(day, record[precision_column]))

    if label == "groups.Membership" and record["start_unknown"]:
        record["starts_on"] = None
    if label == "care.Assessment" and record["expires_on"] is None:
        record.update(assessed_on=None, risk=None)
    if label == "care.Pair" and record["pinned"] and record["run"] is None:
        record.update(helper_yes_at=None, home_yes_at=None)
