"""Stocktaking: recording the barcodes scanned along the shelves."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.apps.sharing.actions.lending import return_copy
from mulin.apps.sharing.actions.stations import open_lending_register_transaction
from mulin.apps.sharing.actions.waiting_list import assign_copies_to_waiting_readers
from mulin.apps.sharing.models import Copy, Loan, Sighting, Station, Stocktake
from mulin.apps.sharing.queries import scanning, stocktaking
from mulin.apps.sharing.queries.stations import require_station_keeper
from mulin.apps.sharing.rules import codes
from mulin.core.gate import Viewer
from mulin.core.refusals import Refusal, require

ABSENT_STATES = (Copy.State.LOST, Copy.State.TRAVELLING)


def _lock_running_stocktake(station: Station) -> Stocktake | None:
    """Lock the station and return its running stocktake, so that two people scanning write in turn."""
    Station.objects.select_for_update(no_key=True).get(pk=station.pk)
    return stocktaking.find_running_stocktake(station)


def _is_unknown_barcode(text: str) -> bool:
    """Return whether a scan that matches no copy is not a link, a reader's card or a box either."""
    return "://" not in text and not scanning.find_card_holder(text) and not scanning.find_box_by_barcode(text)


def _record_scan(stocktake: Stocktake, text: str, station: Station, by: Viewer, now: datetime) -> Copy | None:
    """Record one scan; return the copy if it was thought to be away and has now been taken back."""
    copies = scanning.find_copies_by_code(text, station)
    code = codes.normalize_code(text)[: codes.LONGEST]
    if not copies:
        is_first_scan = not stocktake.sightings.filter(barcode=code).exists()
        if is_first_scan and _is_unknown_barcode(text):
            Sighting.objects.create(stocktake=stocktake, barcode=code)
        return None

    # A copy may have been seen under another code, as it can be scanned by its barcode or by its ISBN.
    seen_ids = set(stocktake.sightings.filter(copy__in=copies).values_list("copy", flat=True))
    lent_ids = set(Loan.objects.filter(copy__in=copies, state=Loan.State.OUT).values_list("copy", flat=True))
    candidates = [copy for copy in copies if copy.pk not in seen_ids]
    if len(copies) > 1:
        # Of several copies with one code, those that are lent cannot be the one on the shelf.
        candidates = [copy for copy in candidates if copy.pk not in lent_ids]
    if not candidates:
        return None

    copy = candidates[0]
    # Books circulate between stations and may be returned at any. Other items are lent and returned only at home.
    can_return_here = copy.item.is_book or copy.home_id == station.pk
    was_thought_away = copy.pk in lent_ids or copy.state in ABSENT_STATES
    returned_copy = None
    if can_return_here and was_thought_away:
        returned_copy = return_copy(copy=copy, station=station, by=by, now=now).copy

    stocktake.sightings.filter(barcode=code, copy=None).delete()  # scanned before it was catalogued
    Sighting.objects.create(stocktake=stocktake, barcode=code, copy=copy)
    return returned_copy


def record_stocktake_scans(*, station: Station, scans: Sequence[str], by: Viewer, now: datetime) -> list[Copy]:
    """Record the barcodes scanned on a shelf; the first scan begins a stocktake.

    Copies thought to be lent, lost or in transit are taken back, and are the return value. If several
    copies share a barcode or ISBN, each scan counts the next one.
    """
    require_station_keeper(by, station, now)
    returned_copies = []
    with transaction.atomic():
        stocktake = _lock_running_stocktake(station) or Stocktake.objects.create(station=station, begun_at=now)
        for text in scans:
            returned_copy = _record_scan(stocktake, text, station, by, now)
            if returned_copy is not None:
                returned_copies.append(returned_copy)

    return returned_copies


def finish_stocktake(*, station: Station, by: Viewer, now: datetime, write_off: bool = False) -> Stocktake:
    """End a stocktake and register its figures; `write_off` marks missing copies as lost until scanned."""
    require_station_keeper(by, station, now)
    with open_lending_register_transaction(station.place_path, by=by, now=now) as entries:
        stocktake = _lock_running_stocktake(station)
        if stocktake is None:
            raise Refusal(_("当前没有进行中的盘点。"))

        missing_copies = stocktaking.list_missing_copies(stocktake).order_by()
        stocktake.seen = stocktake.sightings.exclude(copy=None).count()
        stocktake.missing = missing_copies.count()
        if write_off:
            require(
                stocktake.missing <= stocktake.seen,
                _("未找到的件数多于已盘件数，不能全部登记为遗失。请确认是否已盘点完。"),
            )
            item_ids = list(missing_copies.values_list("item", flat=True))
            Copy.objects.filter(pk__in=missing_copies.values("pk")).update(state=Copy.State.LOST, box=None)
            assign_copies_to_waiting_readers(item_ids, now)

        stocktake.ended_at = now
        stocktake.save()
        stocktake.sightings.all().delete()
        entries.add_entry("stock_taken", name=station.facility.name, seen=stocktake.seen, missing=stocktake.missing)

    return stocktake
