"""Reserving tools, vehicles and rooms for a period, once or weekly, subject to a keeper's approval."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date, datetime, time, timedelta
from functools import partial
from uuid import uuid4

from django.db import transaction
from django.db.models import Q, QuerySet
from django.utils import translation
from django.utils.translation import gettext as _

from mulin.apps.sharing.actions import notices
from mulin.apps.sharing.actions.waiting_list import (
    build_loan_request,
    close_loan,
    is_actor_this_person,
    lock_item,
    lock_loan,
    require_may_request_loan,
    require_no_competing_request,
    require_request_waiting,
)
from mulin.apps.sharing.models import OPEN_STATES, WAITING_STATES, Item, ItemKind, Loan
from mulin.apps.sharing.queries import loans
from mulin.apps.sharing.queries.stations import LEND_PERMISSION, get_lending_terms, is_station_keeper
from mulin.apps.sharing.rules.lending_terms import (
    QUARTER,
    count_spare_copies,
    get_item_unavailable_period,
    get_requested_loan_period,
    is_room_closed_for,
)
from mulin.core.access.second_person import require_second_person
from mulin.core.dates import ZONE, end_of_day, start_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.groups.queries import may_manage_group
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.people.life_events import fill_vacancy
from mulin.core.people.models import Person
from mulin.core.places import bookings
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.places.open_days import OpenDays, describe_closure
from mulin.core.places.queries import get_community_path
from mulin.core.records import idempotency
from mulin.core.refusals import Refusal, require

State = Loan.State
Why = Loan.Why
WEEK = timedelta(days=7)
BOOKING_HORIZON = timedelta(days=366)
MOST_WEEKS = 52
_MAX_ANSWER_LENGTH = 200  # that of `Loan.answer`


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

        starts_at = datetime.combine(self.first, self.begins, ZONE) if self.begins else start_of_day(self.first)
        ends_at = datetime.combine(self.last, self.ends, ZONE) if self.ends else end_of_day(self.last)
        require(starts_at < ends_at, _("结束时间不能早于开始时间。"))
        require(ends_at > now, _("该时间已过，请重新选择。"))

        require(1 <= self.weeks <= MOST_WEEKS, _("每周预约最多连续 52 周。"))
        require(self.weeks == 1 or ends_at - starts_at < WEEK, _("每周预约的单次时长须少于一周。"))
        return [(starts_at + week * WEEK, ends_at + week * WEEK) for week in range(self.weeks)]


def format_replacement_borrower_key(group: int, item: int) -> str:
    """Return the key that identifies the search for a new person to borrow an item for a group."""
    return f"borrower:{group}:{item}"


def _count_copies_left_for(loan: Loan, stock: int, open_loans: list[Loan], now: datetime) -> int:
    """Count the copies of an item that are spare for as long as a requested loan would take one."""
    starts_at, ends_at = get_item_unavailable_period(loan)
    return count_spare_copies(stock, open_loans, starts_at, ends_at, now)


def _ends_in_future(loan: Loan, now: datetime) -> bool:
    _starts_at, ends_at = get_requested_loan_period(loan)
    return ends_at > now


def _describe_pieces_left(count: int) -> str:
    with translation.override("zh-hans"):  # it is stored as the loan's answer
        return _("该时段只剩 %(n)s 件。") % {"n": count} if count > 0 else ""


def list_unavailable_reservation_dates(
    item: Item, requested_loans: list[Loan], open_loans: list[Loan], now: datetime
) -> list[tuple[Loan, str]]:
    """Return the requested dates that are taken; for a room, each with the clashing booking from any app."""
    if item.facility_id is None:
        stock = loans.count_lendable_copies(item)
        counts_left = [(loan, _count_copies_left_for(loan, stock, open_loans, now)) for loan in requested_loans]
        return [(loan, _describe_pieces_left(left)) for loan, left in counts_left if left < loan.quantity]

    closed_dates = [loan for loan in requested_loans if is_room_closed_for(loan)]
    loan_by_booking = {
        bookings.Booking(item.facility_id, *get_requested_loan_period(loan)): loan
        for loan in requested_loans
        if not is_room_closed_for(loan)
    }
    with translation.override("zh-hans"):  # the description is stored as the loan's answer
        closure = describe_closure(item.station.facility, to_local_date(now)) if closed_dates else ""
        return [(loan, closure) for loan in closed_dates] + [
            (loan_by_booking[booking], bookings.describe_booking(clashing_booking)[:_MAX_ANSWER_LENGTH])
            for booking, clashing_booking in bookings.find_booking_conflicts(list(loan_by_booking)).items()
        ]


def _fit_loan_to_opening_days(loan: Loan, open_days: OpenDays, today: date, *, at_counter: bool) -> None:
    """Set collection to the last open day before the period, and return to the first open day after it."""
    if loan.item.kind == ItemKind.ROOM:
        return

    facility = loan.station.facility
    starts_at, _ends_at = get_requested_loan_period(loan)
    first_day = to_local_date(starts_at)
    same_day_pickup = today if at_counter and first_day == today else None
    loan.fetch_on = open_days.find_last_open_day(facility, today, first_day) or same_day_pickup
    if loan.fetch_on is None:
        placeholders = {
            "station": loan.station,
            "day": format_short_date(open_days.find_next_open_day(facility, first_day) or first_day),
        }
        raise Refusal(_("%(station)s从今天到所选日期都不开放，最早%(day)s才能领取，请更改日期。") % placeholders)

    loan.due_on = open_days.find_next_open_day(facility, loan.due_on) or loan.due_on


def _require_may_borrow_for_group(group: Group | None, by: Viewer, today: date, *, is_keeper: bool) -> None:
    if group is None or is_keeper:
        return

    may_act_for_group = by.can(LEND_PERMISSION, group.place_path) or may_manage_group(by, group, today)
    require(may_act_for_group, _("只有在该组织任职的人员才能代其借用。"))


def _require_item_reservable_until(item: Item, quantity: int, last_end: datetime) -> None:
    stock = loans.count_lendable_copies(item)
    require(not item.is_book and stock, _("目前暂不可借。"))
    most = 1 if item.kind == ItemKind.ROOM else stock
    require(1 <= quantity <= most, _("最多可借 %(n)s 件。") % {"n": most})
    closing_day = item.facility.ends_on if item.facility else None
    require(closing_day is None or last_end <= end_of_day(closing_day), str(notices.CLOSED))


def _count_open_requests(person: Person | None, kind: str) -> int:
    """Count a person's open requests for one kind of item; a weekly request counts once, and a group has no limit."""
    if person is None:
        return 0

    open_loans = Loan.objects.filter(person=person, item__kind=kind, state__in=OPEN_STATES)
    return open_loans.values("series").distinct().count()


def _list_spans_not_yet_requested(
    spans: list[tuple[datetime, datetime]], request: Loan, open_loans: list[Loan]
) -> list[tuple[datetime, datetime]]:
    own_periods = {get_requested_loan_period(loan) for loan in open_loans if loan.borrower == request.borrower}
    return [span for span in spans if span not in own_periods]


def _save_requested_dates(new_loans: list[Loan], item: Item, open_loans: list[Loan], now: datetime) -> None:
    """Save the dates of a new request; those that are already taken are saved as missed."""
    for loan, clash in list_unavailable_reservation_dates(item, new_loans, open_loans, now):
        loan.state = State.MISSED
        loan.why = Why.TAKEN
        loan.answer = clash
        loan.closed_at = now

    # Asking again for a day that is taken must not count as a second missed day.
    start_times = [loan.starts_at for loan in new_loans]
    request = new_loans[0]
    same_borrower = Q(person=request.person) if request.person else Q(person=None, group=request.group)
    Loan.objects.filter(same_borrower, item=item, why=Why.TAKEN, starts_at__in=start_times).delete()
    Loan.objects.bulk_create(new_loans)


def reserve_item(
    *,
    item: Item,
    person: Person | None,
    wish: RequestedPeriod,
    by: Viewer,
    now: datetime,
    group: Group | None = None,
    quantity: int = 1,
    words: str = "",
    override: bool = False,
    key: str = "",
) -> list[Loan]:
    """Request a tool, vehicle or room, and return one loan for each date. Without a `person`, the `group` borrows.

    Dates that are already taken are saved as MISSED at once, so that the yearly totals count them as unmet requests.
    With `override`, a keeper sets aside objections to the borrower's age, the length or the number of requests.
    """
    station = item.station
    today = to_local_date(now)
    borrower = person or group
    if borrower is None:
        raise Refusal(_("请填写借用人，或选择借用组织。"))

    require_may_request_loan(borrower, station, by, now)
    is_keeper = is_station_keeper(by, station, now)
    spans = wish.list_spans(now)
    _require_may_borrow_for_group(group, by, today, is_keeper=is_keeper)

    with transaction.atomic():
        if (earlier_series := idempotency.claim_form_token(key, now=now)) is not None:
            return list(Loan.objects.filter(series=earlier_series).order_by("starts_at"))

        item = lock_item(item.pk)
        _last_start, last_end = spans[-1]
        _require_item_reservable_until(item, quantity, last_end)

        terms = get_lending_terms(item, station, today)
        open_loans = loans.list_open_loans(item)
        age_objection = terms.describe_age_objection(person.birth_year, today, person.birth_date) if person else ""
        if item.kind == ItemKind.VEHICLE:  # for a vehicle, not even a keeper may override the age limit
            require(not age_objection, age_objection)

        new_spans = _list_spans_not_yet_requested(spans, build_loan_request(item, borrower, station, now), open_loans)
        require(new_spans, _("该时段已预约过，请勿重复提交。"))

        day_count = (wish.last - wish.first).days + 1
        reasons = (
            age_objection,
            terms.describe_length_objection(day_count),
            terms.describe_quantity_objection(_count_open_requests(person, item.kind)),
        )
        objections = " ".join(filter(None, reasons))
        is_overridden = is_keeper and override
        require(not objections or is_overridden, objections)

        series = uuid4()
        new_loans = []
        open_days = OpenDays()
        for starts_at, ends_at in new_spans:
            loan = build_loan_request(item, borrower, station, now)
            loan.quantity = quantity
            loan.series = series
            loan.group = group
            loan.words = collapse_whitespace(words)
            loan.overruled = bool(objections)
            loan.starts_at = starts_at
            loan.ends_at = ends_at
            loan.due_on = to_local_date(ends_at - timedelta(seconds=1))  # an end at midnight belongs to the day before
            if group:  # the borrowing community (`to_path`) is then the group's, not the person's
                loan.to_path = get_community_path(group.place_path)
            _fit_loan_to_opening_days(loan, open_days, today, at_counter=is_keeper)
            new_loans.append(loan)

        _save_requested_dates(new_loans, item, open_loans, now)
        # When the person who borrowed for a group leaves, staff are asked to find another. This request settles that.
        if group:
            fill_vacancy(format_replacement_borrower_key(group.pk, item.pk))

        idempotency.store_form_token_result(key, str(series))

    return new_loans


@dataclass(frozen=True)
class ApprovalResult:
    """The dates of a request that were approved, that are taken, and on which another request comes first."""

    approved: list[Loan]
    unavailable: list[Loan]
    behind_other_request: list[Loan]


def _list_dates_to_approve(loan: Loan, open_loans: list[Loan], now: datetime) -> list[Loan]:
    """Return a request's undecided dates that are still to come; refuse if all of them have passed."""
    if loan.item.is_book:
        return []

    undecided_dates = [other for other in open_loans if other.series == loan.series and other.state == State.ASKED]
    future_dates = [requested for requested in undecided_dates if _ends_in_future(requested, now)]
    require(future_dates or not undecided_dates, _("申请的借用时间已过，不能再同意。"))
    return future_dates


def _is_outranked(
    requested: Loan, stock: int, open_loans: list[Loan], use_counts: loans.TurnCounts, now: datetime
) -> bool:
    """Return whether competing requests that go first would leave too few copies on a date."""
    rank = loans.compute_request_priority(requested, use_counts)  # the lower one goes first
    ahead_count = sum(
        competitor.quantity
        for competitor in loans.list_competing_requests(requested, open_loans, now)
        if loans.compute_request_priority(competitor, use_counts) < rank
    )
    if not ahead_count:
        return False
    return ahead_count + requested.quantity > _count_copies_left_for(requested, stock, open_loans, now)


def _notify_of_approval(loan: Loan, approval: ApprovalResult, now: datetime) -> None:
    if approval.approved:
        is_partial = (
            approval.behind_other_request or Loan.objects.filter(series=loan.series, state=State.MISSED).exists()
        )
        notices.notify_borrower(approval.approved[0], notices.PARTLY if is_partial else notices.AGREED, now)
    elif approval.unavailable:
        notices.notify_borrower(approval.unavailable[0], notices.MISSED, now)


def require_not_own_request(loan: Loan, by: Viewer) -> None:
    """Refuse to let a keeper approve her own request."""
    require_second_person(
        by,
        "things.lend",
        loan.station.place_path,
        is_barred=partial(is_actor_this_person, loan.person),
        why=_("这是您本人的申请，须由其他管理员或社工审核。"),
    )


def approve_reservation(*, loan: Loan, by: Viewer, now: datetime) -> ApprovalResult:
    """Approve all open dates of a request; when stock is short, whoever had the item less often goes first."""
    with transaction.atomic():
        loan = lock_loan(loan, by, now)
        require_not_own_request(loan, by)

        item = loan.item
        today = to_local_date(now)
        open_loans = loans.list_open_loans(item)
        # These are the same objects as in `open_loans`, so the counts below see each change of state at once.
        requested_dates = _list_dates_to_approve(loan, open_loans, now)
        stock = loans.count_lendable_copies(item)
        use_counts = loans.count_item_uses_per_borrower(item, today.year)
        approval = ApprovalResult(approved=[], unavailable=[], behind_other_request=[])

        # Close the dates that have been taken meanwhile.
        for requested, clash in list_unavailable_reservation_dates(item, requested_dates, open_loans, now):
            requested.answer = clash
            close_loan(requested, State.MISSED, now, Why.TAKEN)
            approval.unavailable.append(requested)

        # Approve the others, unless another request goes first.
        is_weekly = Loan.objects.filter(series=loan.series).count() > 1
        available_dates = [requested for requested in requested_dates if requested.state == State.ASKED]
        for requested in available_dates:
            if _is_outranked(requested, stock, open_loans, use_counts, now):
                approval.behind_other_request.append(requested)
            else:
                # A weekly reservation must be confirmed again each quarter, or its remaining dates lapse.
                requested.state = State.READY
                requested.confirm_by = today + QUARTER if is_weekly else None
                requested.save()
                approval.approved.append(requested)

        # Close the competing requests for which too few copies are left now.
        competitors = {
            competitor
            for approved in approval.approved
            for competitor in loans.list_competing_requests(approved, open_loans, now)
        }
        for competitor in competitors:
            if _count_copies_left_for(competitor, stock, open_loans, now) < competitor.quantity:
                # Tell the competitor which rule it lost by: more uses this year (TURN), or a later request (EARLIER).
                # A loan's `taker` is whose use it counts as: its group if it has one, else its person.
                had_more_turns = use_counts[competitor.taker] > use_counts[loan.taker]
                why = Why.TURN if had_more_turns else Why.EARLIER
                close_loan(competitor, State.MISSED, now, why)
                notices.notify_borrower(competitor, notices.MISSED, now)

        _notify_of_approval(loan, approval, now)

    return approval


def _list_waiting_reservation_dates(loan: Loan) -> QuerySet[Loan]:
    return Loan.objects.filter(series=loan.series, state__in=WAITING_STATES).order_by("starts_at")


def require_reservation_declinable(loan: Loan) -> None:
    """Refuse to decline a hold on a book, or a request that has ended or been handed over."""
    require(not loan.item.is_book, _("图书预约无需审核。"))
    require_request_waiting(loan)


def decline_reservation(*, loan: Loan, answer: str, by: Viewer, now: datetime) -> None:
    """Decline a request's open dates, or else revoke its approved ones, with a reason the borrower reads."""
    with transaction.atomic():
        loan = lock_loan(loan, by, now)
        require(collapse_whitespace(answer), _("请填写原因，申请人可以看到。"))
        require_reservation_declinable(loan)

        declined_dates = list(_list_waiting_reservation_dates(loan).filter(state=loan.state))
        # A keeper who has asked for the same dates personally must not be the one to turn a rival down.
        require_no_competing_request(declined_dates, by, now)
        for declined in declined_dates:
            declined.answer = collapse_whitespace(answer)
            close_loan(declined, State.MISSED, now, Why.DECLINED)

        if not _list_waiting_reservation_dates(loan).exists():
            notices.withdraw_loan_notices(loan, now)
        notices.notify_borrower(declined_dates[0], notices.MISSED, now, by=by)


def require_weekly_dates(loan: Loan) -> QuerySet[Loan]:
    """Return the dates of a weekly reservation that are still to come, refusing if there are none."""
    weekly_dates = _list_waiting_reservation_dates(loan).exclude(confirm_by=None)
    require(weekly_dates.exists(), _("已没有后续预约，请重新预约。"))
    return weekly_dates


def confirm_weekly_reservation(*, loan: Loan, by: Viewer, now: datetime) -> date:
    """Keep a weekly reservation for another quarter; return the day by which it must be confirmed again."""
    with transaction.atomic():
        loan = lock_loan(loan, by, now, allow_borrower=True)
        confirm_by = to_local_date(now) + QUARTER
        weekly_dates = require_weekly_dates(loan)
        if weekly_dates.filter(reminded=True).exists():
            notices.withdraw_loan_notices(loan, now)

        weekly_dates.update(confirm_by=confirm_by, reminded=False, untold=False)
    return confirm_by
