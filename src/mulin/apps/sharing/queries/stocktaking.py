"""Queries of a running stocktake: what was scanned, what is missing and what is misplaced."""

from __future__ import annotations

from dataclasses import dataclass

from django.db.models import QuerySet

from mulin.apps.sharing.models import Copy, Station, Stocktake
from mulin.apps.sharing.queries.catalogue import list_shelved_copies


@dataclass(frozen=True)
class StocktakeFindings:
    """A stocktake's results so far: copies seen, the last one, misplaced ones and unknown barcodes."""

    seen: int
    last: Copy | None
    elsewhere: list[Copy]
    misshelved: list[Copy]
    unknown: list[str]


def find_running_stocktake(station: Station) -> Stocktake | None:
    """Return a station's unfinished stocktake, or None."""
    return Stocktake.objects.filter(station=station, ended_at=None).first()


def list_missing_copies(stocktake: Stocktake) -> QuerySet[Copy]:
    """Return the copies that a stocktake has not scanned; those shelved since it began count as seen."""
    scanned = stocktake.sightings.exclude(copy=None).values("copy")
    return list_shelved_copies(stocktake.station).filter(seen_at__lte=stocktake.begun_at).exclude(pk__in=scanned)


def compute_stocktake_findings(stocktake: Stocktake) -> StocktakeFindings:
    """Summarise the scans of a stocktake.

    A book is misshelved if those scanned before and after it share a main class and it has another.
    """
    walk = stocktake.sightings.order_by("pk").values_list("barcode", "copy", "copy__station", "copy__item__call_number")
    known = [(copy, station, call[:1]) for _code, copy, station, call in walk if copy]
    elsewhere = [copy for copy, station, _letter in known if station != stocktake.station_id]
    classed = [(copy, letter) for copy, station, letter in known if letter and station == stocktake.station_id]
    odd = [
        copy
        for (_a, before), (copy, letter), (_b, after) in zip(classed, classed[1:], classed[2:], strict=False)
        if before == after != letter
    ]
    last = [copy for copy, _station, _letter in known[-1:]]
    rows = Copy.objects.select_related("item", "station__facility").in_bulk([*elsewhere, *odd, *last])
    unknown = [code for code, copy, _station, _call in walk if not copy]
    return StocktakeFindings(
        len(known),
        rows[last[0]] if last else None,
        [rows[key] for key in elsewhere],
        [rows[key] for key in odd],
        unknown,
    )
