"""Public lending pages: the catalogue, one item, the yearly totals, and a resident's own loans."""

from __future__ import annotations

from collections import Counter
from datetime import date, datetime, timedelta
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.core.paginator import Paginator
from django.db.models import Q
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.sharing import paper
from mulin.apps.sharing.actions import renewals, reservations, waiting_list
from mulin.apps.sharing.forms import LoanRequestForm
from mulin.apps.sharing.models import HOLDING_STATES, OPEN_STATES, Copy, Item, ItemKind, Loan, Station
from mulin.apps.sharing.queries import catalogue as catalogue_queries
from mulin.apps.sharing.queries import loans, scanning, stations, yearly_totals
from mulin.apps.sharing.rules.call_numbers import CLASSES
from mulin.apps.sharing.rules.lending_terms import format_piece_count, get_requested_loan_period
from mulin.core import gate
from mulin.core.dates import choose_default_year, to_local_date
from mulin.core.groups.models import Group, GroupKind
from mulin.core.groups.queries import list_groups_managed_by
from mulin.core.i18n.begun_periods import mark_begun_year
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.people.models import Person
from mulin.core.places import bookings, opening_hours
from mulin.core.places.open_days import describe_closure
from mulin.core.places.opening_hours_parser import parse_opening_hours
from mulin.core.places.queries import get_community_title
from mulin.core.records import retention
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code, refusal_as_form_error

ROWS = 20
MOST_FOUND = 200
BOOKINGS_SHOWN_AHEAD = timedelta(days=62)
_MAX_SEARCH_LENGTH = 60
_MAX_CLASHES_SHOWN = 3
_YEARS_OF_TOTALS = 50  # how far back a year may be asked for
State = Loan.State


def _describe_station_hours(station: Station, now: datetime) -> tuple[Station, str, bool | None, str]:
    hours = opening_hours.describe_opening_hours(parse_opening_hours(station.facility.hours))
    is_open = stations.is_station_open(station, now)
    return station, hours, is_open, describe_closure(station.facility, to_local_date(now))


def _may_borrow(viewer: gate.Viewer) -> bool:
    """Return whether the viewer can have loans: as a resident, or as a worker in the name of a group."""
    return bool(viewer.person) or viewer.can_somewhere(stations.LEND_PERMISSION)


@declare_page_access(everybody=True)
def show_catalogue(request: Request) -> HttpResponse:
    """Show the searchable catalogue of what can be borrowed where, and which stations are open now."""
    viewer = request.viewer
    now = timezone.now()
    query = request.GET
    active_stations = list(stations.list_active_stations(to_local_date(now)))
    chosen_station = next((station for station in active_stations if str(station.uuid) == query.get("at")), None)
    words = query.get("q", "").replace("\x00", "").strip(" \u3000。《》")[:_MAX_SEARCH_LENGTH]
    kind = query["kind"] if query.get("kind") in ItemKind.values else ""
    class_letter = query["class"] if query.get("class") in CLASSES else ""  # a main class of book call numbers

    items = catalogue_queries.search_catalogue(words, kind=kind, letter=class_letter, station=chosen_station)
    items = gate.filter_visible(items, viewer, "search")
    if words:
        items = items[:MOST_FOUND]
    page = Paginator(items, ROWS).get_page(query.get("page"))
    is_cut_short = words and page.paginator.count == MOST_FOUND
    shown_stations = [chosen_station] if chosen_station else active_stations

    context = {
        "page": page,
        "rows": catalogue_queries.pair_items_with_stations(list(page), active_stations),
        "stations": [_describe_station_hours(station, now) for station in shown_stations],
        "choices": {"serving": active_stations, "kinds": ItemKind.choices, "classes": CLASSES.items()},
        "asked": {"words": words, "kind": kind, "letter": class_letter, "at": chosen_station},
        "more": "+" if is_cut_short else "",
        "filtered": words or kind or class_letter or chosen_station,
        "may_borrow": _may_borrow(viewer),
        "keeper": bool(viewer.ref) and stations.list_managed_stations(viewer, to_local_date(now)).exists(),
    }
    return render(request, "sharing/catalogue.html", context)


def _list_upcoming_bookings(item: Item, now: datetime, *, has_several: bool) -> list[bookings.Booking]:
    """Return the periods in the next two months for which an item is already reserved."""
    if item.facility_id:
        return bookings.group_bookings_by_room([item.facility_id], now, now + BOOKINGS_SHOWN_AHEAD)[item.facility_id]
    if item.is_book:
        return []

    upcoming_loans = item.loans.filter(
        state__in=HOLDING_STATES, starts_at__lt=now + BOOKINGS_SHOWN_AHEAD, ends_at__gt=now
    )
    piece_counts = Counter[tuple[datetime, datetime]]()
    for loan in upcoming_loans.order_by("starts_at"):
        piece_counts[get_requested_loan_period(loan)] += loan.quantity

    # A thing is no room, and the place of the booker's name says how many pieces are taken.
    return [
        bookings.Booking(room=0, starts=starts, ends=ends, who=format_piece_count(count) if has_several else "")
        for (starts, ends), count in piece_counts.items()
    ]


def _build_request_form(
    request: Request, item: Item, station_ids: set[int], *, keeper: bool, has_several: bool, now: datetime
) -> LoanRequestForm:
    form = LoanRequestForm(request.POST or None, item=item, keeper=keeper, has_several=has_several)
    if item.is_book:
        form.set_queryset("station", stations.list_active_stations(to_local_date(now)).filter(pk__in=station_ids))
    else:
        may_borrow = Q(kind__in=(GroupKind.ASSOCIATION, GroupKind.TEAM, GroupKind.COMMITTEE), ended_on=None)
        if keeper:
            groups = Group.objects.filter(may_borrow)
        else:
            groups = list_groups_managed_by(request.viewer, to_local_date(now))
        form.set_queryset("group", groups.order_by("place_path", "name"))

    if keeper and not request.viewer.person:
        form.fields["reader"].required = item.is_book
        form.fields["reader"].help_text = (
            _("扫描邻里卡，或输入姓名和门牌")
            if item.is_book
            else _("以居委会等组织的名义借用时可留空，并在下方选择借用组织")
        )

    return form


def _submit_book_request(request: Request, item: Item, person: Person, values: dict[str, Any], now: datetime) -> None:
    station = values["station"]
    viewer = request.viewer
    loan = waiting_list.request_book(
        item=item, person=person, station=station, to_door=values["to_door"], by=viewer, now=now
    )

    placeholders = {"name": person.name, "station": loan.station, "day": format_short_date(loan.due_on)}
    if loan.state == State.ASKED:
        message = _("已为%(name)s预约，排第 %(place)s 位。图书归还后将预留，并由社区通知。")
        placeholders["place"] = loans.compute_queue_positions([item.pk])[loan.pk]
    elif loan.to_door:
        message = _("已为%(name)s预留，社区将请邻居送书上门。")
    else:
        message = _("已为%(name)s预留，请在%(day)s前到%(station)s领取。")

    messages.success(request, message % placeholders)


def _describe_missed_dates(item: Item, missed_loans: list[Loan]) -> str:
    """Say which requested dates are taken and why; for a room, also name rooms that are free on the first of them."""
    missed_periods = [get_requested_loan_period(loan) for loan in missed_loans]
    days = _("、").join(format_short_date(to_local_date(starts_at)) for starts_at, _ends_at in missed_periods)
    clashes = [loan.answer for loan in missed_loans[:_MAX_CLASHES_SHOWN]]
    message = " ".join([_("%(days)s已被占用，未能预约。") % {"days": days}, *clashes])

    if missed_loans and item.facility:
        free_rooms = bookings.list_free_rooms(*missed_periods[0], near=item.facility)
        if free_rooms:
            room_titles = _("、").join(room.title for room in free_rooms[: bookings.MOST_OFFERED])
            message += " " + _("该时段空闲的场地：%(rooms)s。") % {"rooms": room_titles}

    return message


def _submit_reservation(
    request: Request, item: Item, person: Person | None, form: LoanRequestForm, now: datetime
) -> bool:
    """Reserve a thing or room and report the result; return whether any requested date was available."""
    cleaned = form.cleaned_data
    requested_loans = reservations.reserve_item(
        item=item,
        person=person,
        wish=form.to_requested_period(),
        group=cleaned.get("group"),
        quantity=cleaned.get("quantity") or 1,
        words=cleaned.get("words", ""),  # what the item is wanted for
        override=cleaned.get("anyway", False),  # a keeper may lend although the lending rules object
        key=cleaned.get("key", ""),  # the form's hidden token
        by=request.viewer,
        now=now,
    )

    # There is one loan for each requested date; a date that was already taken is "missed".
    missed_loans = [loan for loan in requested_loans if loan.state == State.MISSED]
    if len(missed_loans) == len(requested_loans):
        form.add_error(None, _describe_missed_dates(item, missed_loans))
        return False

    messages.success(request, _("已提交，请等待%(station)s答复。") % {"station": item.station})
    first_loan = next(loan for loan in requested_loans if loan.state != State.MISSED)
    if first_loan.fetch_on and first_loan.has_other_days:  # the station is shut on a requested day
        placeholders = {"fetch": format_short_date(first_loan.fetch_on), "due": format_short_date(first_loan.due_on)}
        messages.info(request, _("根据借用点的开放时间，请于%(fetch)s领取，%(due)s归还。") % placeholders)
    if missed_loans:
        messages.warning(request, _describe_missed_dates(item, missed_loans))

    return True


def _find_borrowing_person(form: LoanRequestForm, viewer: gate.Viewer) -> Person | None:
    """Return the reader named in the form, else the viewer; None if a worker who is no resident asks for a group."""
    typed_reader = form.cleaned_data.get("reader")
    is_own_name_for_group = typed_reader == viewer.name and form.cleaned_data.get("group")
    if typed_reader and not is_own_name_for_group:
        return scanning.identify_reader(typed_reader, viewer)
    return Person.objects.get(uuid=viewer.person) if viewer.person else None


def _submit_loan_request(
    request: Request, item: Item, person: Person | None, form: LoanRequestForm, now: datetime
) -> bool:
    """Request an item; return whether a request was made."""
    if item.is_book and person:
        _submit_book_request(request, item, person, form.cleaned_data, now)
        return True
    return _submit_reservation(request, item, person, form, now)


@declare_page_access(everybody=True, post=True)
def show_catalogue_item(request: Request, uuid: UUID) -> HttpResponse:
    """Show an item's copies and free dates, with the form to request it for oneself or, as a keeper, another."""
    viewer = request.viewer
    now = timezone.now()
    item = gate.get_visible_or_404(
        Item.objects.select_related("picture", "station__facility"), viewer, "read", uuid=uuid
    )
    all_copies = list(catalogue_queries.list_item_copies([item]))
    copies = [copy for copy in all_copies if copy.state not in catalogue_queries.GONE_STATES]

    # A copy belongs to its `home` station and is at present at its `station`. Whoever manages the station where a copy
    # is may lend it; whoever manages one that owns a copy, even a lost one, may edit the item.
    managed_stations = list(stations.list_managed_stations(viewer, to_local_date(now))) if viewer.ref else []
    keeps_a_copy = any(copy.station in managed_stations for copy in copies)
    is_keeper = viewer.can_somewhere(stations.LEND_PERMISSION) or keeps_a_copy

    has_several = len(copies) > 1 and not item.is_book and not item.facility_id
    form = None
    if copies and (is_keeper or viewer.person):
        form = _build_request_form(
            request, item, {copy.station_id for copy in copies}, keeper=is_keeper, has_several=has_several, now=now
        )
    if request.method == "POST" and form is None:
        raise Http404

    if form and form.is_valid():
        with refusal_as_form_error(form):
            person = _find_borrowing_person(form, viewer)
            is_submitted = _submit_loan_request(request, item, person, form, now)
            if is_submitted:
                is_for_named_reader = person and form.cleaned_data.get("reader")
                return redirect(request.path if is_for_named_reader else "sharing:mine")

    lending_station = copies[0].station if copies else item.station
    closures = {copy.station: describe_closure(copy.station.facility, to_local_date(now)) for copy in copies}
    main_class_letter = item.call_number[:1]
    context = {
        "item": item,
        "copies": copies,
        "has_several": has_several,
        "listed_copies": copies[:1] if has_several else copies,
        "shelved_count": sum(copy.state == Copy.State.KEPT and not copy.until for copy in copies),
        "closures": [(station, text) for station, text in closures.items() if text],
        "form": form,
        "main_class_name": CLASSES.get(main_class_letter, ""),
        "owner": get_community_title(item.place_path),
        "taken": _list_upcoming_bookings(item, now, has_several=has_several),
        "terms": stations.get_lending_terms(item, lending_station, to_local_date(now)),
        "may_edit": any(copy.home in managed_stations for copy in all_copies),
    }
    return render(request, "sharing/item.html", context, status=get_form_status_code(request))


@declare_page_access(signed_in=True)
def list_my_loans(request: Request) -> HttpResponse:
    """List the viewer's current loans, pending requests and recently ended loans."""
    viewer = request.viewer
    now = timezone.now()
    if not _may_borrow(viewer):
        raise Http404

    own_loans = list(
        gate.filter_visible(Loan.objects.select_related(*loans.JOINS), viewer, "own").order_by("due_on", "pk")
    )
    if "print" in request.GET and viewer.person:
        return paper.render_loan_receipt(Person.objects.get(uuid=viewer.person), own_loans, now)

    queued_book_ids = {loan.item_id for loan in own_loans if loan.state == State.ASKED and loan.item.is_book}
    queue_positions = loans.compute_queue_positions(queued_book_ids)
    retention_category = retention.find_retention_category("sharing.borrowers")
    open_requests = loans.group_loans_by_request(loan for loan in own_loans if loan.state in OPEN_STATES)
    ended_requests = loans.group_loans_by_request(loan for loan in reversed(own_loans) if loan.state not in OPEN_STATES)

    objections = renewals.map_renewal_objections([loan for loan in own_loans if loan.state == State.OUT], now)

    today = to_local_date(now)
    context = {
        "live": [
            (loan, date_count, queue_positions.get(loan.pk), objections.get(loan.pk))
            for loan, date_count in open_requests
        ],
        "ended": ended_requests[:ROWS],
        "today": today,
        "days": retention.get_retention_days(retention_category, on=today) if retention_category else 0,
    }
    return render(request, "sharing/mine.html", context)


@declare_page_access(everybody=True)
def show_lending_totals(request: Request) -> HttpResponse:
    """Show what each community lent and borrowed in a year."""

    def has_loans(year: int) -> bool:
        return yearly_totals.list_loans_in_period(date(year, 1, 1), date(year, 12, 31)).exists()

    today = timezone.localdate()
    offered_years = {str(year): year for year in range(today.year - _YEARS_OF_TOTALS, today.year + 1)}
    year = offered_years.get(request.GET.get("year", "")) or choose_default_year(today, has_loans)

    context = {
        "year": year,
        "this": today.year,
        "year_title": mark_begun_year(_("%(year)s 年借用次数") % {"year": year}, year, today),
        "sums": yearly_totals.compute_annual_lending_totals(year),
        "least": yearly_totals.MIN_PUBLISHED_COUNT,
        "ways": (_("城区借给农村"), _("农村借给城区")),
        "heads": (_("本地借用"), _("借给其他社区"), _("从其他社区借入"), _("未借到")),
    }
    return render(request, "sharing/fair.html", context)
