"""The lending counter: scan a card and then items to lend them; an item scanned without a card is returned.

The reader travels in the address as a signed token that soon runs out, so that the next person's return is not lent to
somebody who has left the counter.
"""

from __future__ import annotations

from contextlib import suppress
from dataclasses import dataclass, field
from datetime import date, datetime, timedelta
from typing import Any
from urllib.parse import urlencode
from uuid import UUID

from django.contrib import messages
from django.core import signing
from django.http import Http404, HttpResponse, QueryDict
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.sharing.actions import boxes, lending
from mulin.apps.sharing.desk.loan_list import build_loan_state_cell
from mulin.apps.sharing.forms import CounterScanForm
from mulin.apps.sharing.models import OPEN_STATES, Box, Copy, ItemKind, Loan, Station
from mulin.apps.sharing.queries import loans, scanning, stations, titles
from mulin.core.dates import to_local_date
from mulin.core.forms.act_day import ActDayForm
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.parsing import parse_uuid
from mulin.core.people.models import Person
from mulin.core.refusals import Refusal, catch_refusal, require
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code
from mulin.core.workbench import build_due_cell

READER_TOKEN_LIFETIME = timedelta(minutes=3)


def _build_reader_token_signer(request: Request) -> signing.TimestampSigner:
    # The salt ties a token to one keeper, so a copied URL is of no use to another.
    return signing.TimestampSigner(salt=f"sharing.reader.{request.viewer.ref}")


def find_scanned_reader(request: Request, within: timedelta) -> Person | None:
    """Return the person whose card this keeper scanned within the given time, from the signed URL token."""
    with suppress(signing.BadSignature):
        uuid = _build_reader_token_signer(request).unsign(request.GET.get("reader", ""), max_age=within)
        return (
            Person.objects.filter(uuid=uuid)
            .only("uuid", "name", "birth_year", "birth_date", "place_path", "left_on")
            .first()
        )
    return None


@dataclass
class LendingCounter:
    """The handler of one submission of scans at the lending counter.

    `choices` are the copies to choose from, or the one copy to which `objections` apply.
    `loan_to_inspect` is a loan of a thing just returned, whose condition the keeper is invited to record.
    `earlier_day` is set while loans from paper are typed.
    """

    request: Request
    station: Station
    now: datetime
    reader: Person | None
    choices: list[Copy] = field(default_factory=list)
    objections: list[str] = field(default_factory=list)
    loan_to_inspect: Loan | None = None
    earlier_day: date | None = None

    def handle_scan(self, text: str) -> None:
        """Handle one scanned text, which may be a copy, a box, a reader's card or name, or a title."""
        copies = scanning.find_copies_by_code(text, self.station)
        if len(copies) > 1:
            self.choices = copies
        elif copies:
            self.lend_or_return(copies[0])
        elif box := scanning.find_box_by_barcode(text):
            self.handle_box_scan(box)
        else:
            self._handle_reader_or_title(text)

    def _handle_reader_or_title(self, text: str) -> None:
        is_marked_title = text.startswith("《")
        with catch_refusal() as identifying:
            require(
                not is_marked_title, _("本借用点没有%(title)s，请只输入书名中的几个字再试。") % {"title": text[:60]}
            )
            self.reader = scanning.identify_reader(text, self.request.viewer)
        if not identifying.refusal:
            return

        if copies := titles.find_copies_by_title(text, self.station, lent_first=self.reader is None):
            self._handle_title(text, copies)
            return

        # Digits alone may be a mistyped barcode, so the current reader stays. Other text may be the next person's name
        # or card, and nothing more may be lent to the previous reader.
        if not text.isdecimal() and not is_marked_title:
            self.reader = None
        if is_marked_title or text.isascii():
            raise identifying.refusal
        raise Refusal(_("本借用点没有这个名称的图书或物品。%(why)s") % {"why": identifying.why})

    def _handle_title(self, text: str, copies: list[Any]) -> None:
        """Lend the only free copy with this whole title, or let the keeper choose.

        A return is always chosen: unlike a barcode, a title does not show that the lent copy is on the counter.
        """
        free_copies = [copy for copy in copies if titles.has_title(copy, text) and not copy.out]
        if self.reader and len(free_copies) == 1:
            self.lend_or_return(free_copies[0])
            return

        self.choices = copies[: titles.MOST_CHOICES]
        if len(copies) > titles.MOST_CHOICES:
            messages.info(self.request, _("只列出前 %(n)s 件，请输入更完整的名称。") % {"n": titles.MOST_CHOICES})

    def lend_or_return(self, copy: Copy, *, override: bool = False) -> None:
        """Lend a copy to the current reader, or return it if there is no reader.

        If the loan meets objections that the keeper may override, they are left in `objections` and `choices`.
        """
        if self.reader is None:
            self._return_copy(copy)
            return

        by = self.request.viewer
        placeholders = {"thing": copy.item, "name": self.reader.name}
        outcome = lending.lend_copy(
            copy=copy,
            person=self.reader,
            station=self.station,
            by=by,
            now=self.now,
            override=override,
            on=self.earlier_day,
        )

        if outcome.was_returned_first:
            messages.info(self.request, _("%(thing)s仍在上一位读者名下，已自动为其办理归还。") % placeholders)
        if outcome.cannot_override:
            raise Refusal(_("%(thing)s未借出：%(why)s") % (placeholders | {"why": " ".join(outcome.objections)}))

        if outcome.loan is None:
            self.choices = [copy]
            self.objections = outcome.objections
        elif outcome.loan.state != Loan.State.OUT:
            messages.warning(
                self.request, _("%(thing)s刚被他人借走。已为%(name)s排队预约，归还后自动预留。") % placeholders
            )
        elif outcome.already_borrowed:
            message = _("%(thing)s已在%(name)s名下，%(day)s到期。如需归还，请先按回车，再重新扫码。")
            messages.warning(self.request, message % (placeholders | {"day": format_short_date(outcome.loan.due_on)}))
        else:
            message = _("已借出：%(thing)s，借用人%(name)s，%(day)s前归还。")
            messages.success(self.request, message % (placeholders | {"day": format_short_date(outcome.loan.due_on)}))

    def _return_copy(self, copy: Copy) -> None:
        outcome = lending.return_copy(
            copy=copy, station=self.station, by=self.request.viewer, now=self.now, on=self.earlier_day
        )
        placeholders = {"thing": copy.item}
        if outcome.loan:
            messages.success(self.request, _("已归还：%(thing)s。") % placeholders)
        elif outcome.was_lost:
            messages.success(self.request, _("已找回：%(thing)s。") % placeholders)
        else:
            messages.info(self.request, _("%(thing)s未借出。如需办理借出，请先扫卡。") % placeholders)

        if outcome.reserved_for and outcome.reserved_for.person:
            message = _("请勿上架：此书已为%(name)s预留。") % {"name": outcome.reserved_for.person.name}
            messages.warning(self.request, message)

        if outcome.home_station_request:
            message = _("请勿上架：%(station)s有读者预约了刚归还的这本书，请送回。") % {
                "station": outcome.home_station_request.station
            }
            messages.warning(self.request, message)
        elif self.station.pk not in (copy.station_id, copy.home_id):  # neither its last station nor its home
            messages.info(
                self.request, _("此书属于%(home)s，可暂在本借用点流通，下次随书箱送回。") % {"home": copy.home}
            )

        if outcome.loan and copy.item.kind != ItemKind.BOOK:
            self.loan_to_inspect = outcome.loan

    def handle_box_scan(self, box: Box) -> None:
        """Send a scanned box off, or receive it."""
        box, count = boxes.send_or_receive_book_box(
            box=box, station=self.station, by=self.request.viewer, now=self.now, on=self.earlier_day
        )
        messages.success(self.request, describe_box_status(box, count))

    def build_query_string(self) -> str:
        """Return the query string that carries the station, reader and day to the next request."""
        query = {"at": str(self.station.uuid)}
        if self.reader:
            query["reader"] = _build_reader_token_signer(self.request).sign(str(self.reader.uuid))
        if self.loan_to_inspect:
            query["look"] = str(self.loan_to_inspect.uuid)
        if self.earlier_day:
            query["on"] = self.earlier_day.isoformat()
        return urlencode(query)

    def _handle_keeper_answer(self, copy_uuid: UUID) -> None:
        """Lend or return the copy that the keeper picked from several, or confirmed despite the objections."""
        copy = Copy.objects.select_related("item").filter(uuid=copy_uuid).first()
        if copy is None:
            raise Http404

        has_reader_token_expired = self.reader is None and "reader" in self.request.GET
        if has_reader_token_expired:
            raise Refusal(_("操作已超时，请重新扫卡。"))
        self.lend_or_return(copy, override="anyway" in self.request.POST)

    def process_scans(self, scans: list[str]) -> None:
        """Process scans in order until one needs the keeper's answer; an empty submission ends the reader's turn."""
        if copy_uuid := parse_uuid(self.request.POST.get("copy", "")):
            self._handle_keeper_answer(copy_uuid)
        elif not scans:
            self.reader = None

        line = " ".join(scans)
        if len(scans) > 1 and scans[0].isalpha() and titles.find_copies_by_title(line, self.station):
            scans = [line]  # the words of an English title

        for position, text in enumerate(scans):
            remaining_scans = scans[position + 1 :]
            unhandled_message = _("以下条码尚未处理，请重新扫描：%(rest)s") % {"rest": " ".join(remaining_scans)[:200]}
            try:
                self.handle_scan(text)
            except Refusal as refusal:
                message = f"{refusal} {unhandled_message}" if remaining_scans else str(refusal)
                raise Refusal(message) from refusal

            if self.choices:
                if remaining_scans:
                    messages.warning(self.request, unhandled_message)
                return


def describe_box_status(box: Box, count: int) -> str:
    """Return the message that says where a box is after it was scanned."""
    placeholders = {"count": count, "target": box.target}
    if box.sent_at:
        return _("书箱已发出，共 %(count)s 册，送往%(target)s。") % placeholders
    return _("书箱已到站，共 %(count)s 册，均可外借。") % placeholders


def _choose_station_or_404(request: Request, managed_stations: list[Station]) -> Station:
    """Return the station named by `?at=`, or without it the first."""
    for station in managed_stations:
        if "at" not in request.GET or str(station.uuid) == request.GET["at"]:
            return station
    raise Http404


def _read_earlier_day(values: QueryDict) -> date | None:
    form = ActDayForm(values)
    day: date | None = form.cleaned_data["on"] if form.is_valid() else None
    return None if day == timezone.localdate() else day


def _submit_scans(request: Request, counter: LendingCounter) -> list[str]:
    """Let the counter process the posted scans, and return the error messages."""
    form = CounterScanForm(request.POST, request.FILES)
    errors = []
    try:
        if form.is_valid():
            if "on" in request.POST:  # the buttons that answer a question keep the day of the address
                counter.earlier_day = _read_earlier_day(request.POST)
            counter.process_scans(form.cleaned_data["scans"])
    except Refusal as refusal:
        errors.append(str(refusal))

    for field_errors in form.errors.values():
        errors += [str(error) for error in field_errors]
    return errors


def _build_scan_form(request: Request, counter: LendingCounter) -> CounterScanForm:
    """Build the form with an empty code, or the next scan would be added to the last."""
    initial = {"on": request.POST.get("on", counter.earlier_day)}
    form = CounterScanForm(label=_("卡号、条码、姓名或书名"), initial=initial)
    if len(counter.choices) > titles.CHOICES_ON_ONE_SCREEN:  # the focus would scroll past the best matches
        form.fields["code"].widget.attrs["autofocus"] = False
    return form


@declare_page_access(signed_in=True, post=True)
def show_lending_counter(request: Request) -> HttpResponse:
    """Show the lending counter, where one field takes cards, names, copies and boxes, and what is pending."""
    viewer = request.viewer
    now = timezone.now()
    managed_stations = list(stations.list_managed_stations(viewer, to_local_date(now)))
    if not managed_stations and viewer.can_somewhere(stations.LEND_PERMISSION):
        return redirect("sharing:open")

    station = _choose_station_or_404(request, managed_stations)
    counter = LendingCounter(request, station, now, reader=find_scanned_reader(request, READER_TOKEN_LIFETIME))
    counter.earlier_day = _read_earlier_day(request.GET)
    errors = []
    if request.method == "POST":
        errors = _submit_scans(request, counter)
        if not errors and not counter.choices:
            return redirect(f"{request.path}?{counter.build_query_string()}")

    today = to_local_date(now)
    reader_rows = []
    if counter.reader:
        reader_loans = Loan.objects.filter(person=counter.reader, station=station, state__in=OPEN_STATES)
        reader_loans = reader_loans.select_related("item").order_by("-out_at", "due_on")
        for loan, _count in loans.group_loans_by_request(reader_loans):
            reader_rows.append((loan, build_loan_state_cell(loan), build_due_cell(loan.due_on, today)))

    # The station's own business is shown only while no reader is being served.
    coming_boxes = Box.objects.filter(target=station, sent_at__isnull=False).select_related("station__facility")
    shown_boxes = [] if counter.reader else coming_boxes
    piles = [] if counter.reader else loans.count_loans_per_tab(station, today)

    context = {
        "station": station,
        "others": [other for other in managed_stations if other != station],
        "counter": counter,
        "action": f"{request.path}?{counter.build_query_string()}",
        "form": _build_scan_form(request, counter),
        "wrong": errors,
        "hers": reader_rows,
        "look": parse_uuid(request.GET.get("look", "")),
        "piles": piles,
        "boxes": shown_boxes,
    }
    return render(request, "sharing/counter.html", context, status=get_form_status_code(request))
