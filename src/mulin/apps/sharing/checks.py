"""Checks for `mulin verify`: no copy is lent twice, no waiting reader is skipped, no room is double-booked.

A check yields a `Finding` for each fault, and a number to say that it has examined that many more rows. The command
shows its progress as those numbers out of the total that is registered with the check.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from itertools import combinations

from django.db.models import Exists, F, Max, Min, OuterRef, Q

from mulin.apps.sharing.models import HOLDING_STATES, OPEN_STATES, Copy, Item, ItemKind, Loan
from mulin.apps.sharing.queries.catalogue import is_taken
from mulin.core.places import bookings
from mulin.core.records import checks
from mulin.core.records.checks import Finding

State = Loan.State


def _verify_loans() -> Iterator[int | Finding]:
    is_book = Q(item__kind=ItemKind.BOOK)
    free_copies = Copy.objects.filter(
        ~is_taken, item=OuterRef("item"), station=OuterRef("station"), state=Copy.State.KEPT
    )
    needs_copy = Q(state=State.OUT) | (Q(state=State.READY) & is_book)
    holds_copy = Q(state__in=HOLDING_STATES, copy__isnull=False)
    copy_is_in_stock = Q(copy__state__in=(Copy.State.KEPT, Copy.State.BROKEN))
    fault_conditions = {
        "已借出或已预留，但未记录具体馆藏": Q(copy=None) & needs_copy,
        "所借的馆藏不属于该条目": Q(copy__isnull=False) & ~Q(copy__item=F("item")),
        "在借的馆藏同时记为遗失、剔除或运送中": holds_copy & ~copy_is_in_stock,
        "有书在架，但读者仍在排队": Q(Exists(free_copies), state=State.ASKED) & is_book,
        "借用已结束但缺少结束日期，无法按期匿名": Q(closed_at=None) & ~Q(state__in=OPEN_STATES),
    }
    for fault, condition in fault_conditions.items():
        for uuid in Loan.objects.filter(condition).values_list("uuid", flat=True):
            yield Finding(str(uuid), fault)

    holder_counts = Counter(Loan.objects.filter(holds_copy).values_list("copy", "copy__barcode"))
    for (_copy_id, barcode), count in holder_counts.items():
        if count > 1:
            yield Finding(barcode, "同时借给或预留给两人")

    stray_copies = Copy.objects.filter(state=Copy.State.TRAVELLING, box__sent_at=None)
    for barcode in stray_copies.values_list("barcode", flat=True):
        yield Finding(barcode, "记为运送中，但不在已发出的书箱内")

    yield Loan.objects.count()


def _verify_room_bookings() -> Iterator[int | Finding]:
    """Report room bookings that clash with a loan; other clashes are ignored, as meetings may be entered late."""
    room_titles = dict(Item.objects.exclude(facility=None).values_list("facility", "title"))
    room_loans = Loan.objects.filter(item__kind=ItemKind.ROOM, state__in=HOLDING_STATES)
    loan_uuids = {str(uuid) for uuid in room_loans.values_list("uuid", flat=True)}
    if loan_uuids:
        period = room_loans.aggregate(first=Min("starts_at"), last=Max("ends_at"))
        for room_id, room_bookings in bookings.group_bookings_by_room(room_titles, **period).items():
            for booking, other in combinations(room_bookings, 2):
                involves_loan = booking.what in loan_uuids or other.what in loan_uuids
                if involves_loan and booking.overlaps(other):
                    yield Finding(
                        room_titles[room_id],
                        f"同一时段重复预约：{bookings.describe_booking(booking)}；{bookings.describe_booking(other)}",
                    )

    yield len(room_titles)


def register_checks() -> None:
    checks.register(checks.Check("借用", Loan.objects.count, _verify_loans))
    checks.register(checks.Check("借出的场地", Item.objects.exclude(facility=None).count, _verify_room_bookings))
