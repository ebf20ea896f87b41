"""Queries of the public catalogue: what exists and where, never who has borrowed it."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from datetime import datetime
from typing import Any

from django.db.models import Exists, OuterRef, QuerySet, Subquery
from django.utils.translation import gettext_lazy as _

from mulin.apps.sharing.models import HOLDING_STATES, Copy, Item, ItemKind, Loan, Station
from mulin.apps.sharing.rules import codes
from mulin.apps.sharing.rules.call_numbers import compute_shelf_sort_key
from mulin.core.records import search

ITEM = "item"
GONE_STATES = (Copy.State.LOST, Copy.State.WITHDRAWN)
is_taken = Exists(Loan.objects.filter(copy=OuterRef("pk"), state__in=HOLDING_STATES))


def build_item_search_text(item: Item) -> search.SearchText:
    """Build the text under which an item is indexed for search."""
    parts = (item.title, item.author, item.publisher, item.about)
    return search.SearchText(item.pk, "\n".join(part for part in parts if part))


def _list_search_texts(keys: Sequence[int] | None) -> Iterator[search.SearchText]:
    items = Item.objects.order_by("pk").only("title", "author", "publisher", "about")
    if keys is not None:
        items = items.filter(pk__in=keys)
    return map(build_item_search_text, items.iterator(chunk_size=2000))


def register_search() -> None:
    search.register(search.SearchKind(ITEM, _("可借图书和物品"), Item.objects.count, _list_search_texts))


def search_catalogue(
    words: str = "", *, kind: str = "", letter: str = "", station: Station | None = None
) -> QuerySet[Item]:
    """Return the matching items that still have a copy: newest first, or in shelf order within a class."""
    copies = Copy.objects.filter(item=OuterRef("pk")).exclude(state__in=GONE_STATES)
    if station:
        copies = copies.filter(station=station)

    items = Item.objects.filter(Exists(copies))
    if kind:
        items = items.filter(kind=kind)

    if letter:
        next_letter = chr(ord(letter) + 1)
        items = items.filter(shelf__gte=compute_shelf_sort_key(letter), shelf__lt=compute_shelf_sort_key(next_letter))

    if isbn := codes.parse_isbn(words):
        return items.filter(isbn=isbn).order_by("-pk")

    if letter and not words:
        return items.order_by("shelf", "pk")
    return search.filter_by_search(items, ITEM, words)


def list_item_copies(items: Iterable[Item]) -> QuerySet[Any]:
    """Return the copies of some items, annotated with `taken` and, for those on loan, the due day `until`."""
    due_days = Loan.objects.filter(copy=OuterRef("pk"), state=Loan.State.OUT).values("due_on")
    copies = Copy.objects.filter(item__in=items).select_related("station__facility", "home__group")
    return copies.annotate(taken=is_taken, until=Subquery(due_days[:1])).order_by("station", "pk")


def pair_items_with_stations(items: Sequence[Item], stations: Sequence[Station]) -> list[tuple[Item, list[Station]]]:
    """Pair each item with those of the given stations at which a copy is available now."""
    available = set(
        Copy.objects.filter(~is_taken, item__in=items, state=Copy.State.KEPT).values_list("item", "station")
    )
    return [(item, [station for station in stations if (item.pk, station.pk) in available]) for item in items]


def list_shelved_copies(station: Station) -> QuerySet[Copy]:
    """Return the copies that should be on a station's shelves now, in shelf order."""
    lent_copies = Loan.objects.filter(state=Loan.State.OUT, copy__isnull=False).values("copy")
    copies = Copy.objects.filter(station=station, state=Copy.State.KEPT).exclude(pk__in=lent_copies)
    return copies.exclude(item__kind=ItemKind.ROOM).select_related("item").order_by("item__shelf", "item", "pk")


def list_new_books(path: str, since: datetime, until: datetime) -> QuerySet[Copy]:
    """Return the books added within a place in a period, latest first, except imported ones, which may be old."""
    books = Copy.objects.filter(item__kind=ItemKind.BOOK, state=Copy.State.KEPT, station__place_path__startswith=path)
    new_books = books.filter(added_at__gt=since, added_at__lte=until, imported=False)
    return new_books.select_related("item", "station__facility").order_by("-pk")
