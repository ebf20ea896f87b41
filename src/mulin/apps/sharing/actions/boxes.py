"""Boxes of books that move between stations: packed, sent with one scan and received with another."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from django.db import transaction
from django.db.models import Q, QuerySet
from django.utils.translation import gettext as _

from mulin.apps.sharing.actions.stations import allocate_barcodes, open_lending_register_transaction
from mulin.apps.sharing.actions.waiting_list import assign_copies_to_waiting_readers
from mulin.apps.sharing.models import WAITING_STATES, Box, Copy, ItemKind, Loan, Station
from mulin.apps.sharing.queries.catalogue import is_taken
from mulin.apps.sharing.queries.stations import require_station_keeper
from mulin.core.gate import Viewer
from mulin.core.records import idempotency
from mulin.core.records.locking import lock_row
from mulin.core.refusals import require

DEFAULT_BOX_SIZE = 50
MAX_BOX_SIZE = 200


def _list_packable_books(station: Station) -> QuerySet[Copy]:
    """Return a station's books that can leave: on the shelf and not held for anybody."""
    return Copy.objects.filter(~is_taken, station=station, state=Copy.State.KEPT, item__kind=ItemKind.BOOK)


def _lock_box(box: Box) -> Box:
    row = lock_row(Box, "station__facility", "target__facility", pk=box.pk)
    assert row  # noqa: S101 - boxes are never deleted
    return row


def _lock_unsent_box(box: Box, by: Viewer, now: datetime) -> Box:
    row = _lock_box(box)
    require_station_keeper(by, row.station, now)
    require(row.sent_at is None, _("该书箱已发出。"))
    return row


def create_book_box(
    *, station: Station, target: Station, by: Viewer, now: datetime, fill: int = 0, key: str = ""
) -> Box:
    """Create a book box for another station and pack `fill` titles which that one lacks, longest unread first."""
    require_station_keeper(by, station, now)
    require(target != station, _("请选择其他借用点。"))
    with transaction.atomic():
        if (earlier := idempotency.claim_form_token(key, now=now)) is not None:
            return Box.objects.get(uuid=earlier)
        box = Box.objects.create(barcode=allocate_barcodes(station, 1)[0], station=station, target=target)
        there = Copy.objects.filter(station=target, state=Copy.State.KEPT).values("item")
        wanted = Loan.objects.filter(station=station, state__in=WAITING_STATES).values("item")
        rows = (
            _list_packable_books(station)
            .filter(box=None)
            .exclude(Q(item__in=there) | Q(item__in=wanted))
            .order_by("seen_at", "pk")
        )
        chosen: dict[int, int] = {}
        for item, copy in rows.values_list("item", "pk") if fill else ():
            chosen.setdefault(item, copy)  # one of each title
        Copy.objects.filter(pk__in=list(chosen.values())[:fill]).update(box=box)
        idempotency.store_form_token_result(key, str(box.uuid))
    return box


def pack_book_box(*, box: Box, copies: Sequence[Copy], by: Viewer, now: datetime, out: bool = False) -> list[Copy]:
    """Put books into a box, or with `out` take them out; return the copies that cannot go in."""
    with transaction.atomic():
        box = _lock_unsent_box(box, by, now)
        keys = [copy.pk for copy in copies]
        if out:
            box.copies.filter(pk__in=keys).update(box=None)
            return []
        free = set(_list_packable_books(box.station).filter(pk__in=keys).values_list("pk", flat=True))
        Copy.objects.filter(pk__in=free).update(box=box)
        require(box.copies.count() <= MAX_BOX_SIZE, _("每个书箱最多装 200 册。"))
    return [copy for copy in copies if copy.pk not in free]


def set_box_destination(*, box: Box, target: Station, by: Viewer, now: datetime) -> None:
    """Set where a box goes next; its sender can also recall or redirect a box in transit."""
    with transaction.atomic():
        box = _lock_box(box)
        require_station_keeper(by, box.station, now)
        require(box.sent_at or target != box.station, _("请选择其他借用点。"))
        box.target = target
        box.save(update_fields=["target"])


def send_or_receive_book_box(*, box: Box, station: Station, by: Viewer, now: datetime) -> tuple[Box, int]:
    """Handle the scan of a book box: dispatch it if scanned at its current station, else record its arrival.

    Return the box and its number of books. Books that are lent or held for somebody stay behind. Scanning
    twice at one station moves nothing.
    """
    require_station_keeper(by, station, now)
    with open_lending_register_transaction(station.place_path, by=by, now=now) as acts:
        box = _lock_box(box)
        leaves = box.station == station and box.target != station
        if leaves and (box.sent_at or box.target is None):
            return box, box.copies.count()
        require(leaves or box.sent_at or box.target == station, _("该书箱在其他借用点，尚未发出。"))
        if box.sent_at is None:  # also where the sender forgot to scan it
            box.copies.exclude(pk__in=_list_packable_books(box.station)).update(box=None)
        facts = {"source": box.station.facility.name, "target": (box.target if leaves else station).facility.name}  # type: ignore[union-attr]
        if leaves:
            count = box.copies.update(state=Copy.State.TRAVELLING)
            box.sent_at = now
            require(count, _("书箱为空，请先装箱。"))
        else:
            count = box.copies.update(state=Copy.State.KEPT, station=station, seen_at=now)
            box.station = station
            box.target = None
            box.sent_at = None
        box.save()
        assign_copies_to_waiting_readers(box.copies.values_list("item", flat=True), now)
        acts.add_entry("box_sent" if leaves else "box_arrived", count=count, **facts)
    return box, count
