"""Adding items and copies to the lending catalogue, singly or in bulk, and correcting their details."""

from __future__ import annotations

import hashlib
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime

from django.db import transaction
from django.db.models import Q
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.sharing.actions.stations import allocate_barcodes, open_lending_register_transaction
from mulin.apps.sharing.actions.waiting_list import (
    assign_copies_to_waiting_readers,
    assign_free_copies,
    lock_item,
    recheck_item_reservations,
)
from mulin.apps.sharing.models import OPEN_STATES, Copy, Item, ItemKind, Loan, Station
from mulin.apps.sharing.queries.catalogue import ITEM, build_item_search_text
from mulin.apps.sharing.queries.stations import list_managed_stations, require_station_keeper
from mulin.apps.sharing.rules.call_numbers import compute_shelf_sort_key
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.places.models import Facility
from mulin.core.places.normalization import build_name_key
from mulin.core.records import attachments, idempotency, search
from mulin.core.records.models import Attachment
from mulin.core.refusals import require

BATCH = 500
MOST_COPIES = 200
_KEY_LENGTH = 32
_LONGEST_TITLE_KEY = 200


@dataclass(frozen=True)
class ItemDetails:
    """The validated catalogue details of an item, such as title, author and ISBN."""

    title: str
    kind: str = ItemKind.BOOK
    author: str = ""
    publisher: str = ""
    year: int | None = None
    isbn: str = ""
    call_number: str = ""
    about: str = ""
    facility: Facility | None = None

    def compute_key(self, station: Station) -> str:
        """Return the key that identifies the item; the title counts too, as the volumes of a set share an ISBN."""
        edition = self.isbn or build_name_key(f"{self.author}|{self.publisher}|{self.year}")
        # A book is one item across all stations; any other item belongs to its own station.
        distinction = edition if self.kind == ItemKind.BOOK else station.number
        identity = f"{self.kind}|{build_name_key(self.title, _LONGEST_TITLE_KEY)}|{distinction}"
        return hashlib.sha256(identity.encode()).hexdigest()[:_KEY_LENGTH]

    def build_field_values(self, key: str) -> dict[str, object]:
        """Return the details as field values for an `Item` row."""
        return {**vars(self), "key": key, "shelf": compute_shelf_sort_key(self.call_number)}


@dataclass(frozen=True)
class NewCopy:
    """One copy to add to the catalogue; without a barcode it gets a new label from its station."""

    details: ItemDetails
    station: Station
    barcode: str = ""
    state: str = Copy.State.KEPT


def get_item_details(item: Item) -> ItemDetails:
    """Return an item's current catalogue details."""
    return ItemDetails(**{name: getattr(item, name) for name in ItemDetails.__dataclass_fields__})


def _get_or_create_items(lines: Sequence[NewCopy], item_keys: Sequence[str]) -> tuple[dict[str, Item], list[Item]]:
    """Return the items of all lines by key, and those among them that had to be created."""
    items_by_key: dict[str, Item] = {}
    for start in range(0, len(item_keys), BATCH):
        items_by_key |= {item.key: item for item in Item.objects.filter(key__in=item_keys[start : start + BATCH])}

    new_items = []
    for item_key, line in zip(item_keys, lines, strict=True):
        if item_key not in items_by_key:
            item = Item(
                station=line.station, place_path=line.station.place_path, **line.details.build_field_values(item_key)
            )
            items_by_key[item_key] = item
            new_items.append(item)

    Item.objects.bulk_create(new_items, batch_size=BATCH)
    search.index_search_texts(ITEM, map(build_item_search_text, new_items))
    return items_by_key, new_items


def add_copies_to_catalogue(
    *, lines: Sequence[NewCopy], by: Viewer, now: datetime, imported: bool = False
) -> tuple[list[Item], list[Copy]]:
    """Add copies to the catalogue; return the newly created items and the copies."""
    stations = {line.station for line in lines}
    for station in stations:
        require_station_keeper(by, station, now)

    item_keys = [line.details.compute_key(line.station) for line in lines]
    with transaction.atomic():
        label_counts = Counter(line.station for line in lines if not line.barcode)
        labels_by_station = {
            station: iter(allocate_barcodes(station, label_counts[station]))
            for station in sorted(stations, key=lambda station: station.pk)
        }

        items_by_key, new_items = _get_or_create_items(lines, item_keys)

        copies = [
            Copy(
                item=items_by_key[item_key],
                barcode=line.barcode or next(labels_by_station[line.station]),
                state=line.state,
                home=line.station,
                station=line.station,
                place_path=line.station.place_path,
                added_at=now,
                seen_at=now,
                imported=imported,
            )
            for item_key, line in zip(item_keys, lines, strict=True)
        ]
        Copy.objects.bulk_create(copies, batch_size=BATCH)
        # A new copy may be the one that a reader is waiting for.
        assign_copies_to_waiting_readers((item.pk for item in items_by_key.values()), now)

    return new_items, copies


def add_catalogue_item(
    *,
    facts: ItemDetails,
    station: Station,
    by: Viewer,
    now: datetime,
    barcode: str = "",
    count: int = 1,
    picture: bytes = b"",
    key: str = "",
) -> Copy:
    """Add one or several identical copies of an item, and return the first.

    A room can be listed only once, and must lie in the station's community.
    """
    require_station_keeper(by, station, now)
    is_valid_count = 1 <= count <= MOST_COPIES and (count == 1 or not barcode)
    require(is_valid_count, _("一个条码只能对应一件。登记多件时，请将条码留空。"))
    is_room = facts.kind == ItemKind.ROOM
    require(is_room == bool(facts.facility), _("登记场地须选择对应的设施，其他类别无需选择。"))

    # Only a picture writes a register entry.
    atomic = open_lending_register_transaction(station.place_path, by=by, now=now) if picture else transaction.atomic()
    with atomic:
        if (earlier_uuid := idempotency.claim_form_token(key, now=now)) is not None:
            return Copy.objects.get(uuid=earlier_uuid)

        if facts.facility:
            require(facts.facility.place_path.startswith(station.place_path), _("只能登记本社区的场地。"))
            same_rooms = Item.objects.filter(Q(facility=facts.facility) | Q(key=facts.compute_key(station)))
            require(count == 1 and not same_rooms.exists(), _("该场地已登记，不能重复登记。"))

        lines = [NewCopy(facts, station, barcode)] * count
        _new_items, copies = add_copies_to_catalogue(lines=lines, by=by, now=now)
        copy = copies[0]
        if picture:
            _replace_item_picture(copy.item, picture, by, now)

        idempotency.store_form_token_result(key, str(copy.uuid))

    return copy


def _replace_item_picture(item: Item, photo: bytes, by: Viewer, now: datetime) -> None:
    with open_lending_register_transaction(item.place_path, by=by, now=now) as entries:
        old_picture = item.picture
        item.picture = attachments.create_attachment(
            entries.thread, photo, role="item", audience=Attachment.PUBLIC, now=now
        )
        require(item.picture.width, _("请上传 JPG、PNG 或 WebP 格式的照片。"))  # only an image has a width

        item.save(update_fields=["picture"])
        entries.add_entry("thing_photographed", name=item.station.facility.name, file=item.picture.sha256)
        if old_picture:
            attachments.delete_attachment(old_picture, by=by, now=now)


def update_catalogue_item(*, item: Item, facts: ItemDetails, by: Viewer, now: datetime, picture: bytes = b"") -> None:
    """Correct an item's details; any keeper of a station that owns a copy may do so."""
    managed_stations = list_managed_stations(by, to_local_date(now))
    if not item.copies.filter(home__in=managed_stations.values("pk")).exists():
        raise Http404

    with open_lending_register_transaction(item.place_path, by=by, now=now):
        item = lock_item(item.pk)
        item_key = facts.compute_key(item.station)
        Item.objects.filter(pk=item.pk).update(**facts.build_field_values(item_key))
        search.refresh_search_index(ITEM, [item.pk])
        if picture:
            _replace_item_picture(item, picture, by, now)


def update_copy_state_and_barcode(*, copy: Copy, state: str, barcode: str, by: Viewer, now: datetime) -> None:
    """Set a copy's state and barcode; without a barcode the copy gets a new label."""
    require_station_keeper(by, copy.home, now)
    with transaction.atomic():
        if not barcode:
            [barcode] = allocate_barcodes(copy.home, 1)

        item = lock_item(copy.item_id)
        copy = Copy.objects.get(pk=copy.pk)
        if state != copy.state:
            require(not copy.loans.filter(state=Loan.State.OUT).exists(), _("该件已借出，请先办理归还或登记遗失。"))
            require(state != Copy.State.TRAVELLING, _("调往其他借用点，请使用书箱。"))
            copy.state = state
            copy.box = None
            copy.seen_at = now

        copy.barcode = barcode
        copy.save()
        assign_free_copies(item, now)
        recheck_item_reservations(item, now)


def delete_imported_copies(*, copies: Sequence[Copy], by: Viewer, now: datetime) -> dict[int, str]:
    """Delete copies that were imported by mistake; return those that must stay, each with the reason."""
    for station in Station.objects.filter(pk__in={copy.home_id for copy in copies}):
        require_station_keeper(by, station, now)

    item_ids = {copy.item_id for copy in copies}
    requested_items = Loan.objects.filter(item__in=item_ids, state__in=OPEN_STATES, copy=None).values("item")
    imported_copies = Copy.objects.filter(pk__in=[copy.pk for copy in copies])
    used_ids = set(
        imported_copies.filter(Q(loans__isnull=False) | Q(item__in=requested_items)).values_list("pk", flat=True)
    )
    imported_copies.exclude(pk__in=used_ids).delete()
    return dict.fromkeys(used_ids, _("已有借用记录"))


def delete_imported_items(*, items: Sequence[Item]) -> dict[int, str]:
    """Delete mistakenly imported items that have no copies or loans; return the others, each with the reason."""
    imported_items = Item.objects.filter(pk__in=[item.pk for item in items])
    used_ids = set(imported_items.filter(Q(copies__isnull=False) | Q(loans__isnull=False)).values_list("pk", flat=True))
    search.remove_from_search_index(ITEM, [item.pk for item in items if item.pk not in used_ids])
    imported_items.exclude(pk__in=used_ids).delete()
    return dict.fromkeys(used_ids, _("仍有馆藏"))
