"""Queries of loans: a station's open lists, queue positions, fair turns and room bookings.

A request for several dates, such as a room every week, is stored as one `Loan` for each date. They share a `series`.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable
from datetime import date, datetime

from django.db.models import Count, Q, QuerySet
from django.utils.translation import gettext as _

from mulin.apps.sharing.models import (
    HOLDING_STATES,
    LENT_STATES,
    OPEN_STATES,
    Copy,
    Item,
    ItemKind,
    Loan,
    Station,
    Turn,
)
from mulin.apps.sharing.rules.lending_terms import (
    get_item_unavailable_period,
    get_requested_loan_period,
    is_loan_overlapping_period,
)
from mulin.core.places.bookings import Booking
from mulin.core.places.queries import choose_duty_phone, find_community_of_path, find_subdistrict
from mulin.core.records.indicator_definitions import MonthRange

State = Loan.State
TurnCounts = Counter[tuple[str, int | None]]
JOINS = ("item", "copy", "person", "group", "station__facility")


def build_overdue_filter(today: date) -> Q:
    """Build the filter for loans that are overdue or whose borrower no longer lives here."""
    return Q(state=State.OUT) & (Q(due_on__lt=today) | Q(person__left_on__isnull=False))


def build_loan_list_tabs(today: date) -> dict[str, tuple[str, Q]]:
    """Return the title and filter of each tab of a station's loan list, keyed by its name in the URL."""
    is_book = Q(item__kind=ItemKind.BOOK)
    return {
        "out": (_("借出中"), Q(state=State.OUT)),
        "late": (_("逾期未还"), build_overdue_filter(today)),
        "asked": (_("待审核"), Q(state=State.ASKED) & ~is_book),
        "held": (_("待取书"), Q(state=State.READY) & is_book),
        "agreed": (_("已预约"), Q(state=State.READY) & ~is_book),
        "waiting": (_("排队中"), Q(state=State.ASKED) & is_book),
    }


def count_loans_per_tab(station: Station, today: date) -> list[tuple[str, str, int]]:
    """Return the name, title and size of each tab of a station's loans; the size counts requests, not their dates."""
    tabs = build_loan_list_tabs(today)
    sizes = Loan.objects.filter(station=station, state__in=OPEN_STATES).aggregate(
        **{name: Count("series", filter=condition, distinct=True) for name, (_title, condition) in tabs.items()}
    )
    return [(name, title, sizes[name]) for name, (title, _condition) in tabs.items()]


def list_open_loans(*items: Item) -> list[Loan]:
    """Return the requests and current loans of one or more items, in the order they were requested."""
    open_loans = Loan.objects.filter(item__in=items, state__in=OPEN_STATES).select_related(
        "person", "group", "station__facility"
    )
    return list(open_loans.order_by("asked_at", "pk"))


def merge_pieces(loans: Iterable[Loan]) -> list[Loan]:
    """Return the first of each set of pieces that went out together and share their state, with its `piece_count`."""
    first_pieces: dict[object, Loan] = {}
    for loan in loans:
        key = (loan.occasion, loan.state, loan.why, loan.due_on)
        loan.piece_count = loan.quantity
        first_piece = first_pieces.setdefault(key, loan)
        if first_piece is not loan:
            first_piece.piece_count += loan.quantity
    return list(first_pieces.values())


def list_pieces_out_with(loan: Loan) -> list[Loan]:
    """Return the other pieces of a loan's request that are out and due on the same day."""
    if loan.item.is_book or loan.state != State.OUT:
        return []
    pieces = Loan.objects.filter(series=loan.series, state=State.OUT, due_on=loan.due_on).exclude(pk=loan.pk)
    return list(pieces.select_related(*JOINS).order_by("pk"))


def get_group_phone(loan: Loan) -> str:
    """Return the number to ring about a loan in a group's name: the group's, else its community's."""
    if loan.group and loan.group.phone:
        return loan.group.phone
    return choose_duty_phone(find_community_of_path(loan.to_path), find_subdistrict())


def group_loans_by_request(loans: Iterable[Loan]) -> list[tuple[Loan, int]]:
    """Return the first loan of each request with its number of dates, split by state and reason."""
    groups: dict[object, list[Loan]] = {}
    for loan in merge_pieces(loans):
        groups.setdefault((loan.series, loan.state, loan.why), []).append(loan)
    return [(group[0], len(group)) for group in groups.values()]


def compute_queue_positions(books: Collection[int]) -> dict[int, int]:
    """Return the position, from 1, of each loan queueing for these books at its station."""
    queued_loans = Loan.objects.filter(item__in=books, state=State.ASKED).order_by("asked_at", "pk")
    queue_lengths = Counter[tuple[int, int]]()
    positions = {}
    for loan_id, item_id, station_id in queued_loans.values_list("pk", "item", "station"):
        queue_lengths[item_id, station_id] += 1
        positions[loan_id] = queue_lengths[item_id, station_id]
    return positions


def find_request_at_home_station(copy: Copy) -> Loan | None:
    """Return the oldest request for a book at a copy's home station, if the copy is at another."""
    if copy.station_id == copy.home_id:
        return None
    requests = Loan.objects.filter(item=copy.item_id, station=copy.home_id, state=State.ASKED)
    return requests.select_related("station__facility").order_by("asked_at", "pk").first()


def count_lendable_copies(item: Item) -> int:
    """Count an item's copies that are in a lendable state, including those now on loan."""
    return Copy.objects.filter(item=item, state=Copy.State.KEPT).count()


def count_item_uses_per_borrower(item: Item, year: int) -> TurnCounts:
    """Count how often each person or group had an item in a year, including approved reservations."""
    uses = Loan.objects.filter(item=item, state__in=(State.READY, *LENT_STATES), starts_at__year=year)
    taker_by_occasion = {loan.occasion: loan.taker for loan in uses.only("person", "group", "series", "starts_at")}
    takers = list(taker_by_occasion.values())

    # Loans that were anonymised have left a `Turn` each.
    turns = Turn.objects.filter(item=item, year=year)
    takers += [("person", person_id) for person_id in turns.values_list("person", flat=True)]
    return Counter(takers)


def list_competing_requests(loan: Loan, others: Iterable[Loan], now: datetime) -> list[Loan]:
    """Return the pending requests of other people or groups that overlap a loan's period."""
    pending = (other for other in others if other.state == State.ASKED and other.taker != loan.taker)
    starts_at, ends_at = get_item_unavailable_period(loan)
    return [other for other in pending if is_loan_overlapping_period(other, starts_at, ends_at, now)]


def compute_request_priority(loan: Loan, turn_counts: TurnCounts) -> tuple[int, datetime, int]:
    """Return a sort key that puts first whoever had the item less often, then whoever asked first."""
    return turn_counts[loan.taker], loan.asked_at, loan.pk


def list_room_loan_bookings(rooms: Collection[int], first: datetime, last: datetime) -> list[Booking]:
    """Return the room bookings made by loans; a group is named in them, a resident is not."""
    room_loans = Loan.objects.filter(
        item__facility__in=rooms, state__in=HOLDING_STATES, starts_at__lt=last, ends_at__gt=first
    )
    bookings = []
    for loan in room_loans.select_related("item", "group"):
        room_id = loan.item.facility_id or 0  # never None here; the fallback is for the type checker
        starts_at, ends_at = get_requested_loan_period(loan)
        title = loan.group.title if loan.group else _("居民借用")
        bookings.append(Booking(room_id, starts_at, ends_at, str(loan.uuid), title))
    return bookings


def list_borrower_ids(span: MonthRange) -> QuerySet[Loan, int | None]:
    """Return the ids of the people who borrowed in a period, as far as the loans are not yet anonymised."""
    return Loan.objects.filter(**span.build_range_lookups("out_at")).values_list("person", flat=True)
