"""Opening, locking and saving the self-government records that have a register number."""

from __future__ import annotations

from datetime import date

from mulin.apps.governance.models import Registered
from mulin.core.dates import to_local_date
from mulin.core.places.models import Place
from mulin.core.records.act_days import build_day_fact
from mulin.core.records.locking import lock_row_or_404
from mulin.core.records.models import Thread
from mulin.core.records.writing import RegisterWriter


def open_governance_thread(writer: RegisterWriter, kind: str, title: str, place: Place) -> Thread:
    """Open a public thread in a community for a demand, mandate or appraisal."""
    year = to_local_date(writer.now).year
    return writer.open_thread(
        kind=kind, place_code=place.code, place_path=place.path, state="open", year=year, title=title, public=True
    )


def lock_governance_record[Row: Registered](model: type[Row], number: str) -> Row:
    """Return the row with this register number, locked until the transaction ends, or raise 404."""
    return lock_row_or_404(model, "thread", "place", thread__number=number)


def save_governance_record(
    writer: RegisterWriter, row: Registered, verb: str, state: str, on: date | None = None
) -> None:
    """Save a demand, mandate or appraisal, write its data as a register entry and update its thread's state."""
    row.save()
    writer.add_entry(row.thread, verb, row.facts() | build_day_fact(on, writer.now))
    writer.update_thread(row.thread, state=state)
