"""Reserving tools, vehicles and rooms for a period, once or weekly, subject to a keeper's approval."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date, datetime, time, timedelta
from uuid import uuid4

from django.db import transaction
from django.db.models import QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import override

from mulin.apps.sharing.actions import notices
from mulin.apps.sharing.actions.waiting_list import (
    build_loan_request,
    close_loan,
    is_actor_this_person,
    lock_item,
    lock_loan,
    require_may_request_loan,
    require_no_competing_request,
)
from mulin.apps.sharing.models import OPEN_STATES, WAITING_STATES, Item, ItemKind, Loan
from mulin.apps.sharing.queries import loans
from mulin.apps.sharing.queries.stations import LEND_PERMISSION, get_lending_terms, is_station_keeper
from mulin.apps.sharing.rules.lending_terms import (
    QUARTER,
    count_spare_copies,
    get_item_unavailable_period,
    get_requested_loan_period,
)
from mulin.core.dates import ZONE, end_of_day, start_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.groups.queries import may_manage_group
from mulin.core.i18n.language import format_short_date
from mulin.core.people.life_events import fill_vacancy
from mulin.core.people.models import Person
from mulin.core.places import bookings
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.places.open_days import OpenDays
from mulin.core.places.queries import get_community_path
from mulin.core.records import idempotency
from mulin.core.refusals import Refusal, require

State = Loan.State
Why = Loan.Why
WEEK = timedelta(days=7)
BOOKING_HORIZON = timedelta(days=366)
MOST_WEEKS = 52


@dataclass(frozen=True)
class RequestedPeriod:
    """The days requested for a reservation, with hours for a room, repeated for a number of weeks."""

    first: date
    last: date
    begins: time | None = None
    ends: time | None = None
    weeks: int = 1

    def list_spans(self, now: datetime) -> list[tuple[datetime, datetime]]:
        """Validate the requested period and return its start and end in each week."""
        today = to_local_date(now)
        require(self.first >= today, _("该日期已过，请重新选择。"))
        require(max(self.first, self.last) <= today + BOOKING_HORIZON, _("最多可提前一年预约，请核对年份。"))
        require(self.first <= self.last, _("结束时间不能早于开始时间。"))
        starts = datetime.combine(self.first, self.begins, ZONE) if self.begins else start_of_day(self.first)
        ends = datetime.combine(self.last, self.ends, ZONE) if self.ends else end_of_day(self.last)
        require(starts < ends, _("结束时间不能早于开始时间。"))
        require(ends > now, _("该时间已过，请重新选择。"))
        require(1 <= self.weeks <= MOST_WEEKS, _("每周预约最多连续 52 周。"))
        require(self.weeks == 1 or ends - starts < WEEK, _("每周预约的单次时长须少于一周。"))
        return [(starts + week * WEEK, ends + week * WEEK) for week in range(self.weeks)]


def format_replacement_borrower_key(group: int, item: int) -> str:
    """Return the key that identifies the search for a new person to borrow an item for a group."""
    return f"borrower:{group}:{item}"


def list_unavailable_reservation_dates(
    item: Item, wanted: list[Loan], live: list[Loan], now: datetime
) -> list[tuple[Loan, str]]:
    """Return the requested dates that are taken; for a room, each with the clashing booking from any app."""
    if item.facility_id is None:
        stock = loans.count_lendable_copies(item)
        return [
            (loan, "")
            for loan in wanted
            if count_spare_copies(stock, live, *get_item_unavailable_period(loan), now) <= 0
        ]
    times = {bookings.Booking(item.facility_id, *get_requested_loan_period(loan)): loan for loan in wanted}
    with override("zh-hans"):
        return [
            (times[one], bookings.describe_booking(other)[:200])
            for one, other in bookings.find_booking_conflicts(list(times)).items()
        ]


def _fit_loan_to_opening_days(loan: Loan, open_days: OpenDays, today: date, *, at_counter: bool) -> None:
    """Set collection to the last open day before the period, and return to the first open day after it."""
    if loan.item.kind == ItemKind.ROOM:
        return
    facility = loan.station.facility
    first = to_local_date(get_requested_loan_period(loan)[0])
    loan.fetch_on = open_days.find_last_open_day(facility, today, first) or (
        today if at_counter and first == today else None
    )
    if loan.fetch_on is None:
        facts = {
            "station": loan.station,
            "day": format_short_date(open_days.find_next_open_day(facility, first) or first),
        }
        raise Refusal(_("%(station)s此前不开放，最早可于%(day)s领取，请更改日期。") % facts)
    loan.due_on = open_days.find_next_open_day(facility, loan.due_on) or loan.due_on


def reserve_item(
    *,
    item: Item,
    person: Person,
    wish: RequestedPeriod,
    by: Viewer,
    now: datetime,
    group: Group | None = None,
    words: str = "",
    override: bool = False,
    key: str = "",
) -> list[Loan]:
    """Request a tool, vehicle or room, and return one loan for each date.

    Dates that are already taken are marked as missed at once, and count as such.
    """
    station = item.station
    today = to_local_date(now)
    require_may_request_loan(person, station, by, now)
    keeper = is_station_keeper(by, station, now)
    spans = wish.list_spans(now)
    require(
        group is None or keeper or by.can(LEND_PERMISSION, group.place_path) or may_manage_group(by, group, today),
        _("只有在该组织任职的人员才能代其借用。"),
    )
    with transaction.atomic():
        if (earlier := idempotency.claim_form_token(key, now=now)) is not None:
            return list(Loan.objects.filter(series=earlier).order_by("starts_at"))
        item = lock_item(item.pk)
        require(not item.is_book and loans.count_lendable_copies(item), _("目前暂不可借。"))
        closes = item.facility.ends_on if item.facility else None
        require(closes is None or spans[-1][1] <= end_of_day(closes), str(notices.CLOSED))
        rule = get_lending_terms(item, station, today)
        live = loans.list_open_loans(item)
        young = rule.describe_age_objection(person.birth_year, today, person.birth_date)
        require(not (young and item.kind == ItemKind.VEHICLE), young)
        hers = {get_requested_loan_period(one) for one in live if one.person_id == person.pk}
        spans = [one for one in spans if one not in hers]
        require(spans, _("该时段已预约过，请勿重复提交。"))
        open_ones = (
            Loan.objects.filter(person=person, item__kind=item.kind, state__in=OPEN_STATES).values("series").distinct()
        )
        reasons = (
            young,
            rule.describe_length_objection((wish.last - wish.first).days + 1),
            rule.describe_quantity_objection(open_ones.count()),
        )
        against = " ".join(filter(None, reasons))
        require(not against or (keeper and override), against)
        series = uuid4()
        rows = []
        open_days = OpenDays()
        for starts, ends in spans:
            loan = build_loan_request(item, person, station, now)
            loan.series = series
            loan.group = group
            loan.words = collapse_whitespace(words)
            loan.overruled = bool(against)
            loan.starts_at = starts
            loan.ends_at = ends
            loan.due_on = to_local_date(ends - timedelta(seconds=1))
            loan.to_path = get_community_path(group.place_path) if group else loan.to_path
            _fit_loan_to_opening_days(loan, open_days, today, at_counter=keeper)
            rows.append(loan)
        for loan, said in list_unavailable_reservation_dates(item, rows, live, now):
            loan.state = State.MISSED
            loan.why = Why.TAKEN
            loan.answer = said
            loan.closed_at = now
        # asking once more for a day that is taken is still one day she did not get
        again = [loan.starts_at for loan in rows]
        Loan.objects.filter(item=item, person=person, why=Why.TAKEN, starts_at__in=again).delete()
        Loan.objects.bulk_create(rows)
        if group:
            fill_vacancy(format_replacement_borrower_key(group.pk, item.pk))
        idempotency.store_form_token_result(key, str(series))
    return rows


@dataclass(frozen=True)
class ApprovalResult:
    """The dates of a request that were approved, that are taken, and on which another request comes first."""

    given: list[Loan]
    taken: list[Loan]
    behind: list[Loan]


def approve_reservation(*, loan: Loan, by: Viewer, now: datetime) -> ApprovalResult:
    """Approve all open dates of a request; when stock is short, whoever had the item less often goes first."""
    with transaction.atomic():
        loan = lock_loan(loan, by, now)
        require(not is_actor_this_person(loan.person, by), _("这是您本人的申请，须由其他管理员或社工审核。"))
        item = loan.item
        today = to_local_date(now)
        live = loans.list_open_loans(loan.item)
        wanted = [one for one in live if one.series == loan.series and one.state == State.ASKED and not item.is_book]
        ahead_of_now = [one for one in wanted if get_requested_loan_period(one)[1] > now]
        require(ahead_of_now or not wanted, _("申请的借用时间已过，不能再同意。"))
        wanted = ahead_of_now
        stock = loans.count_lendable_copies(item)
        had = loans.count_item_uses_per_borrower(item, today.year)
        done = ApprovalResult([], [], [])
        for one, said in list_unavailable_reservation_dates(item, wanted, live, now):
            one.answer = said
            close_loan(one, State.MISSED, now, Why.TAKEN)
            done.taken.append(one)
        weekly = Loan.objects.filter(series=loan.series).count() > 1
        for one in (one for one in wanted if one.state == State.ASKED):
            mine = loans.compute_request_priority(one, had)
            ahead = sum(
                loans.compute_request_priority(other, had) < mine
                for other in loans.list_competing_requests(one, live, now)
            )
            if ahead and ahead >= count_spare_copies(stock, live, *get_item_unavailable_period(one), now):
                done.behind.append(one)
            else:
                # A weekly reservation must be confirmed again each quarter, or its remaining dates lapse.
                one.state = State.READY
                one.confirm_by = today + QUARTER if weekly else None
                one.save()
                done.given.append(one)
        for other in {other for one in done.given for other in loans.list_competing_requests(one, live, now)}:
            if count_spare_copies(stock, live, *get_item_unavailable_period(other), now) <= 0:
                close_loan(other, State.MISSED, now, Why.TURN if had[other.taker] > had[loan.taker] else Why.EARLIER)
                notices.notify_borrower(other, notices.MISSED, now)
        if done.given:
            short = done.behind or Loan.objects.filter(series=loan.series, state=State.MISSED).exists()
            notices.notify_borrower(done.given[0], notices.PARTLY if short else notices.AGREED, now)
        elif done.taken:
            notices.notify_borrower(done.taken[0], notices.MISSED, now)
    return done


def _list_waiting_reservation_dates(loan: Loan) -> QuerySet[Loan]:
    return Loan.objects.filter(series=loan.series, state__in=WAITING_STATES).order_by("starts_at")


def decline_reservation(*, loan: Loan, answer: str, by: Viewer, now: datetime) -> None:
    """Decline a request's open dates, or else revoke its approved ones, with a reason the borrower reads."""
    with transaction.atomic():
        loan = lock_loan(loan, by, now)
        require(collapse_whitespace(answer), _("请填写原因，申请人可以看到。"))
        require(not loan.item.is_book, _("图书预约无需审核。"))
        rows = list(_list_waiting_reservation_dates(loan).filter(state=loan.state))
        require_no_competing_request(rows, by, now)
        for one in rows:
            one.answer = collapse_whitespace(answer)
            close_loan(one, State.MISSED, now, Why.DECLINED)
        if rows:
            if not _list_waiting_reservation_dates(loan).exists():
                notices.withdraw_loan_notices(loan, now)
            notices.notify_borrower(rows[0], notices.MISSED, now, by=by)


def confirm_weekly_reservation(*, loan: Loan, by: Viewer, now: datetime) -> date:
    """Keep a weekly reservation for another quarter; return the day by which it must be confirmed again."""
    with transaction.atomic():
        loan = lock_loan(loan, by, now, allow_borrower=True)
        until = to_local_date(now) + QUARTER
        weekly = _list_waiting_reservation_dates(loan).exclude(confirm_by=None)
        if weekly.filter(reminded=True).exists():
            notices.withdraw_loan_notices(loan, now)
        require(weekly.update(confirm_by=until, reminded=False, untold=False), _("已没有后续预约，请重新预约。"))
    return until
