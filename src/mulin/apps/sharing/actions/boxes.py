"""Boxes of books that move between stations: packed, sent with one scan and received with another."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime
from typing import Literal

from django.db import transaction
from django.db.models import Q, QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.sharing.actions.stations import allocate_barcodes, open_lending_register_transaction
from mulin.apps.sharing.actions.waiting_list import assign_copies_to_waiting_readers
from mulin.apps.sharing.models import WAITING_STATES, Box, Copy, ItemKind, Loan, Station
from mulin.apps.sharing.queries.catalogue import is_taken
from mulin.apps.sharing.queries.stations import require_station_keeper
from mulin.core.dates import to_act_moment, to_local_date
from mulin.core.gate import Viewer
from mulin.core.records import idempotency
from mulin.core.records.act_days import build_day_fact, compute_act_moment
from mulin.core.records.day_corrections import record_date_correction
from mulin.core.records.locking import lock_row
from mulin.core.refusals import require

DEFAULT_BOX_SIZE = 50
MAX_BOX_SIZE = 200


def _list_packable_books(station: Station) -> QuerySet[Copy]:
    """Return a station's books that can leave: on the shelf and not held for anybody."""
    return Copy.objects.filter(~is_taken, station=station, state=Copy.State.KEPT, item__kind=ItemKind.BOOK)


def _lock_box(box: Box) -> Box:
    locked_box = lock_row(Box, "station__facility", "target__facility", pk=box.pk)
    assert locked_box  # noqa: S101 - boxes are never deleted
    return locked_box


def require_box_unsent(box: Box) -> None:
    """Refuse to pack or unpack a box that is on its way."""
    require(box.sent_at is None, _("该书箱已发出。"))


def _lock_unsent_box(box: Box, by: Viewer, now: datetime) -> Box:
    locked_box = _lock_box(box)
    require_station_keeper(by, locked_box.station, now)
    require_box_unsent(locked_box)
    return locked_box


def _pick_copies_to_pack(station: Station, target: Station, *, count: int) -> list[int]:
    """Return the ids of unboxed copies of titles that the target lacks and nobody awaits, longest unread first."""
    if not count:
        return []

    items_at_target = Copy.objects.filter(station=target, state=Copy.State.KEPT).values("item")
    requested_items = Loan.objects.filter(station=station, state__in=WAITING_STATES).values("item")
    candidates = (
        _list_packable_books(station)
        .filter(box=None)
        .exclude(Q(item__in=items_at_target) | Q(item__in=requested_items))
        .order_by("seen_at", "pk")
    )

    copy_id_by_item: dict[int, int] = {}
    for item_id, copy_id in candidates.values_list("item", "pk"):
        copy_id_by_item.setdefault(item_id, copy_id)  # one of each title
    return list(copy_id_by_item.values())[:count]


def create_book_box(
    *, station: Station, target: Station, by: Viewer, now: datetime, fill: int = 0, key: str = ""
) -> Box:
    """Create a book box for another station and pack `fill` titles which that one lacks, longest unread first."""
    require_station_keeper(by, station, now)
    require(target != station, _("请选择其他借用点。"))

    with transaction.atomic():
        if (earlier_uuid := idempotency.claim_form_token(key, now=now)) is not None:
            return Box.objects.get(uuid=earlier_uuid)

        [barcode] = allocate_barcodes(station, 1)
        box = Box.objects.create(barcode=barcode, station=station, target=target)
        copy_ids = _pick_copies_to_pack(station, target, count=fill)
        Copy.objects.filter(pk__in=copy_ids).update(box=box)
        idempotency.store_form_token_result(key, str(box.uuid))

    return box


def pack_book_box(*, box: Box, copies: Sequence[Copy], by: Viewer, now: datetime, out: bool = False) -> list[Copy]:
    """Put books into a box, or with `out` take them out; return the copies that cannot go in."""
    with transaction.atomic():
        box = _lock_unsent_box(box, by, now)
        copy_ids = [copy.pk for copy in copies]
        if out:
            box.copies.filter(pk__in=copy_ids).update(box=None)
            return []

        packable_ids = set(_list_packable_books(box.station).filter(pk__in=copy_ids).values_list("pk", flat=True))
        Copy.objects.filter(pk__in=packable_ids).update(box=box)
        require(box.copies.count() <= MAX_BOX_SIZE, _("每个书箱最多装 200 册。"))

    return [copy for copy in copies if copy.pk not in packable_ids]


def set_box_destination(*, box: Box, target: Station, by: Viewer, now: datetime) -> None:
    """Set where a box goes next; its sender can also recall or redirect a box in transit."""
    with transaction.atomic():
        box = _lock_box(box)
        require_station_keeper(by, box.station, now)
        require(box.sent_at or target != box.station, _("请选择其他借用点。"))
        box.target = target
        box.save(update_fields=["target"])


def _dispatch_box(box: Box, sent_at: datetime) -> int:
    """Put a box and its books in transit, and return their number. The caller saves the box."""
    book_count = box.copies.update(state=Copy.State.TRAVELLING)
    box.sent_at = sent_at
    require(book_count, _("书箱为空，请先装箱。"))
    return book_count


def _receive_box(box: Box, station: Station, now: datetime) -> int:
    """Put a box and its books at a station, and return their number. The caller saves the box."""
    book_count = box.copies.update(state=Copy.State.KEPT, station=station, seen_at=now)
    box.station = station
    box.target = None
    box.sent_at = None
    return book_count


def _classify_box_scan(box: Box, station: Station) -> Literal["departure", "arrival", "repeat"]:
    """Return what it means that a box is scanned at a station; refuse a box that cannot be there.

    `box.station` is where the box was packed or last received, and it stays so while the box is in transit.
    `box.target` is where it is to go, or None from its arrival until a new destination is set.
    """
    if box.target == station:
        # This includes a box that its sender has recalled, and one that the sender forgot to scan out.
        return "arrival"

    is_in_transit = box.sent_at is not None
    if box.station != station:
        # Any station can receive a box in transit, even if it is not the target.
        require(is_in_transit, _("该书箱在其他借用点，尚未发出。"))
        return "arrival"

    was_sent_from_here = is_in_transit
    was_received_here = box.target is None
    return "repeat" if was_sent_from_here or was_received_here else "departure"


def send_or_receive_book_box(
    *, box: Box, station: Station, by: Viewer, now: datetime, on: date | None = None
) -> tuple[Box, int]:
    """Handle the scan of a book box: dispatch it if scanned at its current station, else record its arrival.

    Return the box and its number of books. Books that are lent or held for somebody stay behind. Scanning
    twice at one station moves nothing.
    """
    require_station_keeper(by, station, now)
    with open_lending_register_transaction(station.place_path, by=by, now=now) as entries:
        box = _lock_box(box)
        scan = _classify_box_scan(box, station)
        if scan == "repeat":
            return box, box.copies.count()

        # Take out the books that must stay behind; on arrival too, if the sender forgot to scan the box.
        if box.sent_at is None:
            box.copies.exclude(pk__in=_list_packable_books(box.station)).update(box=None)

        is_leaving = scan == "departure"
        destination = box.target if is_leaving else station
        route = {"source": box.station.facility.name, "target": destination.facility.name}  # type: ignore[union-attr]
        moved_at = compute_act_moment(on, since=box.sent_at, now=now) if box.sent_at else to_act_moment(on, now)
        label = gettext_noop("发出日期") if is_leaving else gettext_noop("到站日期")
        record_date_correction(box, label, to_local_date(now), to_local_date(moved_at), ref=by.ref, now=now)

        book_count = _dispatch_box(box, moved_at) if is_leaving else _receive_box(box, station, now)
        box.save()

        # Either way the stock of these titles has changed, so their queues are matched with the free copies again.
        assign_copies_to_waiting_readers(box.copies.values_list("item", flat=True), now)
        verb = "box_sent" if is_leaving else "box_arrived"
        entries.add_entry(verb, count=book_count, **route, **build_day_fact(on, now))

    return box, book_count
