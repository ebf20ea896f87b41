"""Watching what loans depend on: the station and its keepers, a usable copy, and the previous borrower."""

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
)
from mulin.core.dates import end_of_day, to_local_date
from mulin.core.groups.models import Group, GroupKind, Office
from mulin.core.notifications import arrangement_checks
from mulin.core.notifications.arrangement_checks import Arrangement, Cause, Obstacle
from mulin.core.notifications.kinds import MessageWording
from mulin.core.notifications.template_fields import ShortMessage
from mulin.core.people.models import Person
from mulin.core.places.models import Facility
from mulin.core.places.open_days import HoursHistory, OpenDays, is_permanently_closed
from mulin.core.publications.news import format_chinese_date

State = Loan.State
DAY = timedelta(days=1)
GRACE = timedelta(days=3)  # a book that is later than this worries whoever waits for it
WARNING_WORKING_DAYS = 2  # working days before her first day, from which a late borrower endangers it
VOLUNTEER_GROUP_KINDS = (GroupKind.ASSOCIATION, GroupKind.TEAM)  # other groups have staff


def _build_obstacle_message(text: str, news: str, title: str) -> MessageWording:
    return MessageWording(text, ShortMessage(news, title=title))


def _list_borrowers(station: Station) -> list[Person]:
    return list(
        Person.with_guests.filter(pk__in=Loan.objects.filter(station=station, state__in=OPEN_STATES).values("person"))
    )


def _has_active_station_keeper(group: Group, offices: Sequence[Office], on: date) -> bool:
    if group.ended_on and group.ended_on <= on:
        return False
    if (
        group.kind not in VOLUNTEER_GROUP_KINDS or not offices
    ):  # without any, the community's workers have always kept it
        return True
    held = (one for one in offices if one.starts_on <= on <= (one.ends_on or on))
    return any(not (one.person and one.person.left_on) for one in held)


def _list_station_arrangements(today: date) -> Iterator[Arrangement]:
    live = (
        Loan.objects.filter(state__in=OPEN_STATES)
        .values_list("station")
        .annotate(Count("series", distinct=True), Min("due_on"))
    )
    busy = {station: (count, first) for station, count, first in live}
    if not busy:
        return
    stations = list(Station.objects.filter(pk__in=busy).select_related("facility", "group").order_by("pk"))
    offices = defaultdict(list)
    for office in Office.objects.filter(group__in={one.group_id for one in stations}).select_related("person"):
        offices[office.group_id].append(office)
    for station in stations:
        name = station.facility.name
        (count, first) = busy[station.pk]
        own = offices[station.group_id]
        text = f"{name}已停用，请暂勿前往。如需归还或领取，请致电社区。"
        obstacle = None
        if is_permanently_closed(station.facility, today):
            obstacle = Obstacle(Cause.STATION_CLOSED, _build_obstacle_message(text, "已停用，借还请先致电社区", name))
        elif not _has_active_station_keeper(station.group, own, today + DAY):
            text = f"{name}暂时无人值守，借还前请先致电社区。"
            obstacle = Obstacle(Cause.NO_KEEPER, _build_obstacle_message(text, "暂无人值守，前往前请先来电", name))
        yield Arrangement(
            key=f"station/{station.uuid}",
            title=name,
            detail=format_lazy("{} {}", _("未结束的借用"), count),
            day=max(first, today),
            place_path=station.place_path,
            url=reverse(
                "sharing:rules" if obstacle and obstacle.cause == Cause.NO_KEEPER else "sharing:loans",
                args=[station.uuid],
            ),
            rests_on={(Facility, station.facility_id), (Group, station.group_id), *((Office, one.pk) for one in own)},
            obstacle=obstacle,
            people=partial(_list_borrowers, station),
            all_clear=_build_obstacle_message(f"{name}已恢复开放，可正常借还。", "已恢复开放，可正常借还", name),
            link=reverse("sharing:mine"),
        )


@dataclass
class _ItemStock:
    """An item that somebody is waiting for, with its copies and its open loans in request order."""

    item: Item
    copies: list[Copy] = field(default_factory=list)
    loans: list[Loan] = field(default_factory=list)

    @property
    def out(self) -> list[Loan]:
        """Return the item's loans that are currently out."""
        return [loan for loan in self.loans if loan.state == State.OUT]


def _load_requested_items() -> list[_ItemStock]:
    wanted = Loan.objects.filter(state__in=WAITING_STATES).values("item")
    rows = Loan.objects.filter(item__in=wanted, state__in=OPEN_STATES).order_by("asked_at", "pk")
    shelves: dict[int, _ItemStock] = {}
    for loan in rows.select_related("item__facility", "person", "station__facility"):
        shelves.setdefault(loan.item_id, _ItemStock(loan.item)).loans.append(loan)
    for one in Copy.objects.filter(item__in=shelves).select_related("station__facility", "box").order_by("pk"):
        shelves[one.item_id].copies.append(one)
    return list(shelves.values())


def _build_loan_arrangement(
    loan: Loan, title: str, on: date, obstacle: Obstacle | None, all_clear: MessageWording | None, *, today: date
) -> Arrangement:
    closed = is_permanently_closed(loan.station.facility, today)  # then the station's own arrangement says all
    people = [loan.person] if loan.person else []
    return Arrangement(
        key=str(loan.series),
        title=title,
        day=on,
        place_path=loan.station.place_path,
        url=reverse("sharing:loan", args=[loan.uuid]),
        rests_on={(Item, loan.item_id)},
        obstacle=None if closed else obstacle,
        people=lambda: people,
        all_clear=None if closed else all_clear,
        link=reverse("sharing:mine"),
    )


def _find_book_obstacle(shelf: _ItemStock, loan: Loan, place: int, today: date) -> Obstacle | None:
    """Return why the reader at position `place` (from 0) of a station's queue cannot get the book."""
    station = loan.station.facility.name
    due = {one.copy_id: one.due_on for one in shelf.out}
    usable = [one for one in shelf.copies if one.state in {Copy.State.KEPT, Copy.State.TRAVELLING}]
    if not usable:
        text = f"您在{station}预约的书因损坏、遗失或下架，暂时无法借阅。有书后将为您预留。"
        return Obstacle(Cause.NO_COPY, _build_obstacle_message(text, "您预约的书暂时无法借阅", station))
    if any(one.state == Copy.State.TRAVELLING and one.box and one.box.target_id == loan.station_id for one in usable):
        return None
    here = [one for one in usable if one.station_id == loan.station_id and one.state == Copy.State.KEPT]
    taken = {one.copy_id for one in shelf.loans}
    free = [one for one in usable if one.state == Copy.State.KEPT and one.pk not in taken and one not in here]
    free = [one for one in free if one.home_id == loan.station_id or not here]
    if place < len(free):
        there = free[place].station.facility.name
        text = f"您预约的书目前在{there}，社区会设法调回{station}并为您预留，您也可以直接前往借阅。"
        return Obstacle(
            Cause.ELSEWHERE,
            MessageWording(text, ShortMessage("书在别处，调回后为您预留", title="您预约的书", note=f"目前在{there}")),
        )
    if not here:
        text = f"您预约的书目前不在{station}，社区会设法调回并为您预留。"
        return Obstacle(Cause.ELSEWHERE, _build_obstacle_message(text, "您预约的书在别处，调回后预留", station))
    if place == 0 and all(due.get(one.pk, today) + GRACE < today for one in here):
        text = f"您在{station}预约的书，上一位读者逾期未还，社区正在催还，归还后将为您预留。"
        return Obstacle(Cause.NOT_BACK, _build_obstacle_message(text, "您预约的书尚未归还，正在催还", station))
    return None


def _list_book_arrangements(shelf: _ItemStock, today: date) -> Iterator[Arrangement]:
    """Yield an obstacle check for each reader waiting for a book; it names the station, never the book."""
    queue = Counter[int]()
    for loan in shelf.loans:
        station = loan.station.facility.name
        if loan.state == State.ASKED:
            obstacle = _find_book_obstacle(shelf, loan, queue[loan.station_id], today)
            queue[loan.station_id] += 1
            all_clear = _build_obstacle_message(
                f"您在{station}预约的书已恢复借阅，轮到您时将为您预留。", "您预约的书已恢复借阅", station
            )
            yield replace(
                _build_loan_arrangement(loan, station, loan.due_on, obstacle, all_clear, today=today),
                detail=_("排队中"),
            )
        elif loan.state == State.READY:
            obstacle = Obstacle(Cause.NOT_BROUGHT) if loan.to_door and loan.due_on < today else None
            yield replace(
                _build_loan_arrangement(loan, station, loan.due_on, obstacle, None, today=today), detail=_("待取书")
            )


def _find_reservation_obstacle(
    shelf: _ItemStock, loan: Loan, ahead: list[Loan], now: datetime, open_days: OpenDays
) -> Obstacle | None:
    """Return what prevents an approved reservation of a thing; those `ahead` asked earlier and go first."""
    title = shelf.item.title
    station = loan.station.facility.name
    today = to_local_date(now)
    stock = sum(one.state == Copy.State.KEPT for one in shelf.copies)
    first = to_local_date(get_requested_loan_period(loan)[0])
    if count_spare_copies(stock, ahead, *get_item_unavailable_period(loan), now) <= 0:
        text = f"您预约的“{title}”因损坏、遗失或下架，可能无法借出。前来领取前请先致电{station}。"
        return Obstacle(Cause.NO_COPY, _build_obstacle_message(text, "可能无法借出，请先来电确认", title))
    out = [clone(one) for one in shelf.out if one.person_id != loan.person_id]
    for one in out:
        if one.due_on < today:  # nobody knows when it will come
            one.due_on = open_days.calendar.add_working_days(today, WARNING_WORKING_DAYS)
            one.ends_at = end_of_day(one.due_on)
    if count_spare_copies(stock, [*ahead, *out], *get_item_unavailable_period(loan), now) <= 0:
        text = f"您预约{format_chinese_date(first)}使用的“{title}”仍被他人借用，可能无法按时还回{station}。"
        text += "前来领取前请先电话确认。"
        return Obstacle(Cause.NOT_BACK, _build_obstacle_message(text, "他人尚未归还，请先来电确认", title))
    fetch_on = loan.fetch_on
    if (
        fetch_on
        and today <= fetch_on
        and to_local_date(loan.asked_at) < first
        and not open_days.is_open_on(loan.station.facility, fetch_on)
    ):
        text = f"{station}到{format_chinese_date(first)}都不开放，您预约的“{title}”无法领取，请来电改约。"
        return Obstacle(Cause.STATION_SHUT, _build_obstacle_message(text, "当天不开放，请来电改约", title))
    return None


def _list_reservation_arrangements(
    shelf: _ItemStock, now: datetime, open_days: OpenDays, history: HoursHistory
) -> Iterator[Arrangement]:
    """Yield an obstacle check for each approved reservation, with its first date that cannot be honoured."""
    room = shelf.item.facility
    title = shelf.item.title
    ahead: list[Loan] = []
    requests: dict[object, tuple[Loan, Obstacle | None]] = {}
    for loan in shelf.loans:
        if loan.state == State.READY and get_requested_loan_period(loan)[1] > now:
            obstacle = _find_reservation_obstacle(shelf, loan, ahead, now, open_days)
            if obstacle is None or obstacle.cause != Cause.NO_COPY:
                ahead.append(loan)
            if (
                obstacle is None
                and room
                and history.is_now_outside_hours(room, *get_requested_loan_period(loan), arranged_at=loan.asked_at)
            ):
                obstacle = arrangement_checks.build_opening_hours_obstacle(title, room.name)
            if loan.series not in requests or (obstacle and not requests[loan.series][1]):
                requests[loan.series] = loan, obstacle
    for loan, obstacle in requests.values():
        all_clear = _build_obstacle_message(
            f"您预约的“{title}”已可借用，请按预约日期领取。", "已可借用，请按预约日期领取", title
        )
        one = _build_loan_arrangement(
            loan,
            title,
            to_local_date(get_requested_loan_period(loan)[0]),
            obstacle,
            all_clear,
            today=to_local_date(now),
        )
        places = {(Facility, loan.station.facility_id), (Facility, shelf.item.facility_id)}
        yield replace(one, detail=_("已预约"), rests_on={*one.rests_on, *places})


def list_loan_arrangements(now: datetime) -> Iterator[Arrangement]:
    """Yield each station with open loans, each waiting reader and each approved request, with any obstacle."""
    today = to_local_date(now)
    open_days = OpenDays()
    shelves = _load_requested_items()
    history = HoursHistory(shelf.item.facility_id for shelf in shelves if shelf.item.facility_id)
    yield from _list_station_arrangements(today)
    for shelf in shelves:
        if shelf.item.kind == ItemKind.BOOK:
            yield from _list_book_arrangements(shelf, today)
        else:
            yield from _list_reservation_arrangements(shelf, now, open_days, history)


def register_loan_obstacle_detection() -> None:
    """Register the check that detects what would prevent loans and reservations from going ahead."""
    arrangement_checks.register(
        arrangement_checks.ArrangementWatch(WATCH, _("处理受影响的借用"), LEND_PERMISSION, list_loan_arrangements)
    )
