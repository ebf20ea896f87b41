"""Queries of a running stocktake: what was scanned, what is missing and what is misplaced."""

from __future__ import annotations

from dataclasses import dataclass

from django.db.models import QuerySet

from mulin.apps.sharing.models import Copy, Station, Stocktake
from mulin.apps.sharing.queries.catalogue import list_shelved_copies


@dataclass(frozen=True)
class StocktakeFindings:
    """A stocktake's results so far: copies seen, the last one, misplaced ones and unknown barcodes."""

    seen_count: int
    last_seen: Copy | None
    from_other_stations: list[Copy]
    misshelved: list[Copy]
    unknown_barcodes: list[str]


def find_running_stocktake(station: Station) -> Stocktake | None:
    """Return a station's unfinished stocktake, or None."""
    return Stocktake.objects.filter(station=station, ended_at=None).first()


def list_missing_copies(stocktake: Stocktake) -> QuerySet[Copy]:
    """Return the copies that a stocktake has not scanned; those shelved since it began count as seen."""
    scanned = stocktake.sightings.exclude(copy=None).values("copy")
    return list_shelved_copies(stocktake.station).filter(seen_at__lte=stocktake.begun_at).exclude(pk__in=scanned)


def _list_misshelved_ids(classed_copies: list[tuple[int, str]]) -> list[int]:
    """Return the copies, given in scanning order with their class letters, whose two neighbours share another class."""
    triples = zip(classed_copies, classed_copies[1:], classed_copies[2:], strict=False)
    return [
        copy_id
        for (_previous_id, previous_letter), (copy_id, letter), (_next_id, next_letter) in triples
        if previous_letter == next_letter != letter
    ]


def compute_stocktake_findings(stocktake: Stocktake) -> StocktakeFindings:
    """Summarise the scans of a stocktake.

    A book is misshelved if those scanned before and after it share a main class and it has another.
    """
    scans = stocktake.sightings.order_by("pk").values_list(
        "barcode", "copy", "copy__station", "copy__item__call_number"
    )

    seen_ids: list[int] = []
    elsewhere_ids: list[int] = []
    classed_copies: list[tuple[int, str]] = []
    unknown_barcodes = []
    for barcode, copy_id, station_id, call_number in scans:
        if not copy_id:
            unknown_barcodes.append(barcode)
            continue

        seen_ids.append(copy_id)
        if station_id != stocktake.station_id:
            elsewhere_ids.append(copy_id)
        elif call_number:
            class_letter = call_number[:1]
            classed_copies.append((copy_id, class_letter))

    misshelved_ids = _list_misshelved_ids(classed_copies)
    shown_ids = [*elsewhere_ids, *misshelved_ids, *seen_ids[-1:]]
    copies_by_id = Copy.objects.select_related("item", "station__facility").in_bulk(shown_ids)
    return StocktakeFindings(
        seen_count=len(seen_ids),
        last_seen=copies_by_id[seen_ids[-1]] if seen_ids else None,
        from_other_stations=[copies_by_id[copy_id] for copy_id in elsewhere_ids],
        misshelved=[copies_by_id[copy_id] for copy_id in misshelved_ids],
        unknown_barcodes=unknown_barcodes,
    )
