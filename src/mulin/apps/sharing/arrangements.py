"""Watching what loans depend on: the station and its keepers, a usable copy, and the previous borrower.

A copy in the state KEPT is in stock and in good order, whether it is on the shelf or lent out. Only its loans tell
which of the two it is.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from copy import copy as clone
from dataclasses import dataclass, field, replace
from datetime import date, datetime, timedelta
from functools import partial

from django.db.models import Count, Min
from django.urls import reverse
from django.utils.text import format_lazy
from django.utils.translation import gettext_lazy as _

from mulin.apps.sharing.actions.waiting_list import WATCH
from mulin.apps.sharing.models import OPEN_STATES, WAITING_STATES, Copy, Item, ItemKind, Loan, Station
from mulin.apps.sharing.queries.stations import LEND_PERMISSION
from mulin.apps.sharing.rules.lending_terms import (
    count_spare_copies,
    get_item_unavailable_period,
    get_requested_loan_period,
    is_room_closed_for,
)
from mulin.core.dates import end_of_day, to_local_date
from mulin.core.groups.models import Group, GroupKind, Office
from mulin.core.i18n.date_formats import format_chinese_date
from mulin.core.notifications import arrangement_checks
from mulin.core.notifications.arrangement_checks import Arrangement, Cause, Obstacle
from mulin.core.notifications.kinds import MessageWording
from mulin.core.notifications.template_fields import ShortMessage
from mulin.core.people.models import Person
from mulin.core.places.models import Facility
from mulin.core.places.open_days import HoursHistory, OpenDays, is_permanently_closed

State = Loan.State
DAY = timedelta(days=1)
GRACE = timedelta(days=3)  # a book that is overdue by more than this is an obstacle for the next reader
WARNING_WORKING_DAYS = 2  # an overdue thing is assumed to stay out for this many more working days
VOLUNTEER_GROUP_KINDS = (GroupKind.ASSOCIATION, GroupKind.TEAM)  # other groups have staff


def _build_obstacle_message(text: str, headline: str, title: str) -> MessageWording:
    return MessageWording(text, ShortMessage(headline, title=title))


def _list_borrowers(station: Station) -> list[Person]:
    open_loans = Loan.objects.filter(station=station, state__in=OPEN_STATES)
    return list(Person.with_guests.filter(pk__in=open_loans.values("person")))


def _has_holder_moved_away(office: Office) -> bool:
    """Return whether an office's holder is known to have left the community.

    A holder who is not in the residents' records has only a `holder_name` and no `person`, and is assumed to be here.
    """
    return office.person is not None and bool(office.person.left_on)


def _has_active_station_keeper(group: Group, offices: Sequence[Office], day: date) -> bool:
    """Return whether the group that runs a station has somebody to staff it on `day`.

    `offices` are the group's posts, such as chairperson, each held by one person between two dates.
    """
    if group.ended_on and group.ended_on <= day:
        return False

    has_own_staff = group.kind not in VOLUNTEER_GROUP_KINDS
    is_served_by_community_workers = not offices
    if has_own_staff or is_served_by_community_workers:
        return True

    # A group of volunteers depends on the people who hold its offices.
    current_offices = (office for office in offices if office.starts_on <= day <= (office.ends_on or day))
    return any(not _has_holder_moved_away(office) for office in current_offices)


def _find_station_obstacle(station: Station, offices: Sequence[Office], today: date) -> Obstacle | None:
    """Return an obstacle if a station has closed for good, or will have no keeper tomorrow."""
    station_name = station.facility.name
    if is_permanently_closed(station.facility, today):
        text = f"{station_name}已停用，请暂勿前往。如需归还或领取，请致电社区。"
        return Obstacle(Cause.STATION_CLOSED, _build_obstacle_message(text, "已停用，借还请先致电社区", station_name))

    if not _has_active_station_keeper(station.group, offices, today + DAY):
        text = f"{station_name}暂时无人值守，借还前请先致电社区。"
        return Obstacle(Cause.NO_KEEPER, _build_obstacle_message(text, "暂无人值守，前往前请先来电", station_name))

    return None


def _list_station_arrangements(today: date) -> Iterator[Arrangement]:
    """Yield an arrangement, which is a service that people were promised, for each station with open loans."""
    # A request for several dates has one loan for each date. These share a `series`, so each series is one request.
    open_loan_totals = (
        Loan.objects.filter(state__in=OPEN_STATES)
        .values_list("station")
        .annotate(request_count=Count("series", distinct=True), first_due_on=Min("due_on"))
    )
    totals_by_station = {
        station_id: (request_count, first_due_on) for station_id, request_count, first_due_on in open_loan_totals
    }
    if not totals_by_station:
        return

    stations = list(Station.objects.filter(pk__in=totals_by_station).select_related("facility", "group").order_by("pk"))
    offices_by_group = defaultdict(list)
    group_ids = {station.group_id for station in stations}
    for office in Office.objects.filter(group__in=group_ids).select_related("person"):
        offices_by_group[office.group_id].append(office)

    for station in stations:
        station_name = station.facility.name
        request_count, first_due_on = totals_by_station[station.pk]
        offices = offices_by_group[station.group_id]
        obstacle = _find_station_obstacle(station, offices, today)

        view_name = "sharing:rules" if obstacle and obstacle.cause == Cause.NO_KEEPER else "sharing:loans"
        office_keys = {(Office, office.pk) for office in offices}
        all_clear_text = f"{station_name}已恢复开放，可正常借还。"
        yield Arrangement(
            key=f"station/{station.uuid}",
            title=station_name,
            detail=format_lazy("{} {}", _("未结束的借用"), request_count),
            day=max(first_due_on, today),
            place_path=station.place_path,
            url=reverse(view_name, args=[station.uuid]),  # the page on which staff fix the obstacle
            # Whoever changes one of these records is shown this arrangement.
            rests_on={(Facility, station.facility_id), (Group, station.group_id), *office_keys},
            obstacle=obstacle,
            people=partial(_list_borrowers, station),
            # This is sent to those who were warned, once the obstacle has gone.
            all_clear=_build_obstacle_message(all_clear_text, "已恢复开放，可正常借还", station_name),
            link=reverse("sharing:mine"),  # the page to which the borrowers' messages link
        )


@dataclass
class _ItemStock:
    """An item that somebody is waiting for, with its copies and its open loans in request order."""

    item: Item
    copies: list[Copy] = field(default_factory=list)
    loans: list[Loan] = field(default_factory=list)

    @property
    def loans_out(self) -> list[Loan]:
        """Return the item's loans that are currently out."""
        return [loan for loan in self.loans if loan.state == State.OUT]


def _load_requested_items() -> list[_ItemStock]:
    requested_items = Loan.objects.filter(state__in=WAITING_STATES).values("item")
    open_loans = Loan.objects.filter(item__in=requested_items, state__in=OPEN_STATES).order_by("asked_at", "pk")

    stock_by_item: dict[int, _ItemStock] = {}
    for loan in open_loans.select_related("item__facility", "person", "station__facility"):
        stock_by_item.setdefault(loan.item_id, _ItemStock(loan.item)).loans.append(loan)
    for copy in Copy.objects.filter(item__in=stock_by_item).select_related("station__facility", "box").order_by("pk"):
        stock_by_item[copy.item_id].copies.append(copy)
    return list(stock_by_item.values())


def _build_loan_arrangement(
    loan: Loan, title: str, day: date, obstacle: Obstacle | None, all_clear: MessageWording | None, *, today: date
) -> Arrangement:
    # A closed station is reported once, by its own arrangement.
    is_closed = is_permanently_closed(loan.station.facility, today)
    people = [loan.person] if loan.person else []
    return Arrangement(
        key=str(loan.series),
        title=title,
        day=day,
        place_path=loan.station.place_path,
        url=reverse("sharing:loan", args=[loan.uuid]),
        rests_on={(Item, loan.item_id)},
        obstacle=None if is_closed else obstacle,
        people=lambda: people,
        all_clear=None if is_closed else all_clear,
        link=reverse("sharing:mine"),
    )


def _list_copies_to_fetch(stock: _ItemStock, station_id: int, *, has_local_copies: bool) -> list[Copy]:
    """Return the free copies at other stations that a station may fetch for its queue."""
    taken_ids = {open_loan.copy_id for open_loan in stock.loans}
    free_elsewhere = [
        copy
        for copy in stock.copies
        if copy.state == Copy.State.KEPT and copy.station_id != station_id and copy.pk not in taken_ids
    ]
    if has_local_copies:  # a station that has copies fetches back only its own
        return [copy for copy in free_elsewhere if copy.home_id == station_id]
    return free_elsewhere


def _find_elsewhere_obstacle(
    stock: _ItemStock, loan: Loan, position: int, *, has_local_copies: bool
) -> Obstacle | None:
    """Return an obstacle if the reader at `position` (from 0) of the queue needs a copy from another station.

    The copies that can be fetched go to the queue in order. For example, with two such copies, the first two readers
    are each told where theirs is. The third waits for a local copy to be returned or, if the station has none, is
    told only that the book is elsewhere.
    """
    station_name = loan.station.facility.name
    copies_to_fetch = _list_copies_to_fetch(stock, loan.station_id, has_local_copies=has_local_copies)
    if position < len(copies_to_fetch):
        other_station_name = copies_to_fetch[position].station.facility.name
        text = f"您预约的书目前在{other_station_name}，社区会设法调回{station_name}并为您预留，您也可以直接前往借阅。"
        short = ShortMessage("书在别处，调回后为您预留", title="您预约的书", note=f"目前在{other_station_name}")
        return Obstacle(Cause.ELSEWHERE, MessageWording(text, short))

    if has_local_copies:
        return None

    text = f"您预约的书目前不在{station_name}，社区会设法调回并为您预留。"
    return Obstacle(Cause.ELSEWHERE, _build_obstacle_message(text, "您预约的书待调回，到后为您预留", station_name))


def _find_book_obstacle(stock: _ItemStock, loan: Loan, position: int, today: date) -> Obstacle | None:
    """Return why the reader at `position` (from 0) of a station's queue cannot get the book.

    A free copy at the station is held for the next reader, who then leaves the queue. Those still in the queue
    therefore wait either for a copy from another station or for a lent copy. A lent one is an obstacle only if late.
    """
    station_name = loan.station.facility.name
    usable_copies = [copy for copy in stock.copies if copy.state in {Copy.State.KEPT, Copy.State.TRAVELLING}]
    if not usable_copies:
        text = f"您在{station_name}预约的书因损坏、遗失或下架，暂时无法借阅。有书后将为您预留。"
        return Obstacle(Cause.NO_COPY, _build_obstacle_message(text, "您预约的书暂时无法借阅", station_name))

    boxes_in_transit = [copy.box for copy in usable_copies if copy.state == Copy.State.TRAVELLING and copy.box]
    if any(box.target_id == loan.station_id for box in boxes_in_transit):  # a copy is on its way
        return None

    # These include the station's copies that are lent out, since those will come back to it.
    local_copies = [
        copy for copy in usable_copies if copy.station_id == loan.station_id and copy.state == Copy.State.KEPT
    ]
    if obstacle := _find_elsewhere_obstacle(stock, loan, position, has_local_copies=bool(local_copies)):
        return obstacle

    due_by_copy = {lent.copy_id: lent.due_on for lent in stock.loans_out}
    are_all_overdue = all(copy.pk in due_by_copy and due_by_copy[copy.pk] + GRACE < today for copy in local_copies)
    if position == 0 and are_all_overdue:
        text = f"您在{station_name}预约的书，上一位读者逾期未还，社区正在催还，归还后将为您预留。"
        return Obstacle(Cause.NOT_BACK, _build_obstacle_message(text, "您预约的书尚未归还，正在催还", station_name))

    return None


def _list_book_arrangements(stock: _ItemStock, today: date) -> Iterator[Arrangement]:
    """Yield an obstacle check for each reader waiting for a book; it names the station, never the book."""
    queue_lengths = Counter[int]()
    for loan in stock.loans:
        station_name = loan.station.facility.name
        if loan.state == State.ASKED:
            obstacle = _find_book_obstacle(stock, loan, queue_lengths[loan.station_id], today)
            queue_lengths[loan.station_id] += 1
            all_clear = _build_obstacle_message(
                f"您在{station_name}预约的书已恢复借阅，轮到您时将为您预留。", "您预约的书已恢复借阅", station_name
            )
            arrangement = _build_loan_arrangement(loan, station_name, loan.due_on, obstacle, all_clear, today=today)
            yield replace(arrangement, detail=_("排队中"))
        elif loan.state == State.READY:
            is_delivery_late = loan.to_door and loan.due_on < today
            obstacle = Obstacle(Cause.NOT_BROUGHT) if is_delivery_late else None
            arrangement = _build_loan_arrangement(
                loan, station_name, loan.due_on, obstacle, all_clear=None, today=today
            )
            yield replace(arrangement, detail=_("待取书"))


def _list_loans_out_with_expected_return(stock: _ItemStock, loan: Loan, today: date, open_days: OpenDays) -> list[Loan]:
    """Return unsaved clones of other people's loans that are out; an overdue one gets an assumed day of return."""
    lent_to_others = [clone(lent) for lent in stock.loans_out if lent.borrower != loan.borrower]
    for lent in lent_to_others:
        if lent.due_on < today:
            lent.due_on = open_days.calendar.add_working_days(today, WARNING_WORKING_DAYS)
            lent.ends_at = end_of_day(lent.due_on)
    return lent_to_others


def _is_station_shut_on_pickup_day(loan: Loan, first_day: date, today: date, open_days: OpenDays) -> bool:
    """Return whether a pickup is still to come on a day when the station is shut."""
    pickup_day = loan.fetch_on  # None for a room
    if pickup_day is None or pickup_day < today:
        return False

    # For a request made on its own first day, a keeper may hand the thing over even though the station is shut.
    was_asked_in_advance = to_local_date(loan.asked_at) < first_day
    return was_asked_in_advance and not open_days.is_open_on(loan.station.facility, pickup_day)


def _find_reservation_obstacle(
    item_stock: _ItemStock, loan: Loan, loans_ahead: list[Loan], now: datetime, open_days: OpenDays
) -> Obstacle | None:
    """Return what prevents an approved reservation of a thing; `loans_ahead` were asked for earlier and go first."""
    title = item_stock.item.title
    station_name = loan.station.facility.name
    today = to_local_date(now)
    lendable_count = sum(copy.state == Copy.State.KEPT for copy in item_stock.copies)
    starts_at, _ends_at = get_requested_loan_period(loan)
    first_day = to_local_date(starts_at)
    # A thing is collected and returned on days when the station is open, so it may be away for longer than requested.
    # For example, if the station is shut at weekends, one requested for a Sunday is also away on the Saturday.
    needed_from, needed_until = get_item_unavailable_period(loan)

    def is_copy_left_after(other_loans: list[Loan]) -> bool:
        return count_spare_copies(lendable_count, other_loans, needed_from, needed_until, now) >= loan.quantity

    # A reservation is accepted only while a copy is spare, so a shortage now is put down to a damaged or lost copy.
    if not is_copy_left_after(loans_ahead):
        text = f"您预约的“{title}”因损坏、遗失或下架，可能无法借出。前来领取前请先致电{station_name}。"
        return Obstacle(Cause.NO_COPY, _build_obstacle_message(text, "可能无法借出，请先来电确认", title))

    loans_out = _list_loans_out_with_expected_return(item_stock, loan, today, open_days)
    if not is_copy_left_after([*loans_ahead, *loans_out]):
        text = (
            f"您预约{format_chinese_date(first_day)}使用的“{title}”仍被他人借用，可能无法按时还回{station_name}。"
            "前来领取前请先电话确认。"
        )
        return Obstacle(Cause.NOT_BACK, _build_obstacle_message(text, "他人尚未归还，请先来电确认", title))

    if is_room_closed_for(loan):
        text = f"{station_name}{format_chinese_date(first_day)}暂停开放，您预约的“{title}”无法使用，请来电改约。"
        return Obstacle(Cause.STATION_SHUT, _build_obstacle_message(text, "当天不开放，请来电改约", title))

    if _is_station_shut_on_pickup_day(loan, first_day, today, open_days):
        text = f"{station_name}截至{format_chinese_date(first_day)}均不开放，您预约的“{title}”无法领取，请来电改约。"
        return Obstacle(Cause.STATION_SHUT, _build_obstacle_message(text, "当天不开放，请来电改约", title))

    return None


def _check_approved_reservations(
    stock: _ItemStock, now: datetime, open_days: OpenDays, history: HoursHistory
) -> list[tuple[Loan, Obstacle | None]]:
    """Return each approved loan that is not over, in request order, with its obstacle or None."""
    room = stock.item.facility
    loans_ahead: list[Loan] = []
    checks = []
    for loan in stock.loans:
        if loan.state != State.READY:
            continue
        starts_at, ends_at = get_requested_loan_period(loan)
        if ends_at <= now:
            continue

        obstacle = _find_reservation_obstacle(stock, loan, loans_ahead, now, open_days)
        gets_no_copy = obstacle is not None and obstacle.cause == Cause.NO_COPY
        if not gets_no_copy:  # it takes a copy away from the loans that are checked after it
            loans_ahead.append(loan)

        # A room's opening hours may have changed since the request.
        if (
            obstacle is None
            and room
            and history.is_now_outside_hours(room, starts_at, ends_at, arranged_at=loan.asked_at)
        ):
            obstacle = arrangement_checks.build_opening_hours_obstacle(stock.item.title, room.name)

        checks.append((loan, obstacle))

    return checks


def _pick_one_loan_per_request(checks: list[tuple[Loan, Obstacle | None]]) -> Iterator[tuple[Loan, Obstacle | None]]:
    """Yield each request's first loan with an obstacle, or its very first if none has one.

    A request for several dates has one loan for each date, and these share a `series`.
    """
    checks_by_series = defaultdict(list)
    for loan, obstacle in checks:
        checks_by_series[loan.series].append((loan, obstacle))

    for series_checks in checks_by_series.values():
        obstructed = [(loan, obstacle) for loan, obstacle in series_checks if obstacle]
        yield obstructed[0] if obstructed else series_checks[0]


def _list_reservation_arrangements(
    stock: _ItemStock, now: datetime, open_days: OpenDays, history: HoursHistory
) -> Iterator[Arrangement]:
    """Yield an obstacle check for each approved reservation, with its first date that cannot be honoured."""
    title = stock.item.title
    checks = _check_approved_reservations(stock, now, open_days, history)
    for loan, obstacle in _pick_one_loan_per_request(checks):
        all_clear = _build_obstacle_message(
            f"您预约的“{title}”已可借用，请按预约日期领取。", "已可借用，请按预约日期领取", title
        )
        starts_at, _ends_at = get_requested_loan_period(loan)
        arrangement = _build_loan_arrangement(
            loan, title, to_local_date(starts_at), obstacle, all_clear, today=to_local_date(now)
        )
        places = {(Facility, loan.station.facility_id), (Facility, stock.item.facility_id)}
        yield replace(arrangement, detail=_("已预约"), rests_on={*arrangement.rests_on, *places})


def list_loan_arrangements(now: datetime) -> Iterator[Arrangement]:
    """Yield each station with open loans, each waiting reader and each approved request, with any obstacle."""
    if not Loan.objects.filter(state__in=OPEN_STATES).exists():
        return

    today = to_local_date(now)
    open_days = OpenDays()
    stocks = _load_requested_items()
    history = HoursHistory(stock.item.facility_id for stock in stocks if stock.item.facility_id)

    yield from _list_station_arrangements(today)
    for stock in stocks:
        if stock.item.kind == ItemKind.BOOK:
            yield from _list_book_arrangements(stock, today)
        else:
            yield from _list_reservation_arrangements(stock, now, open_days, history)


def register_loan_obstacle_detection() -> None:
    """Register the check that detects what would prevent loans and reservations from going ahead."""
    arrangement_checks.register(
        arrangement_checks.ArrangementWatch(WATCH, _("处理受影响的借用"), LEND_PERMISSION, list_loan_arrangements)
    )
