"""Opening, locking and saving the self-government records that have a register number."""

from __future__ import annotations

from typing import TypeVar

from mulin.apps.governance.models import Registered
from mulin.core.places.models import Place
from mulin.core.records.days import local_day
from mulin.core.records.locking import locked_or_404
from mulin.core.records.models import Thread
from mulin.core.records.writing import Writer

Row = TypeVar("Row", bound=Registered)


def open_thread(writer: Writer, kind: str, title: str, place: Place) -> Thread:
    """Open a public thread in a community for a demand, mandate or appraisal."""
    year = local_day(writer.now).year
    return writer.open_thread(
        kind=kind, place_code=place.code, place_path=place.path, state="open", year=year, title=title, public=True
    )


def take(model: type[Row], number: str) -> Row:
    """Return the row with this register number, locked until the transaction ends, or raise 404."""
    return locked_or_404(model, "thread", "place", thread__number=number)


def record(writer: Writer, row: Registered, verb: str, state: str) -> None:
    """Save a row, write its facts as a register entry and update its thread's state."""
    row.save()
    writer.add_entry(row.thread, verb, row.facts())
    writer.update_thread(row.thread, state=state)
