"""A keeper's catalogue pages: the stock list, adding items, and editing one item."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime
from functools import partial
from operator import attrgetter
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.db.models import OuterRef, Subquery
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.sharing.actions import cataloguing
from mulin.apps.sharing.actions.cataloguing import ItemDetails, get_item_details
from mulin.apps.sharing.desk.links import build_lending_counter_link, build_station_pdf_link
from mulin.apps.sharing.desk.loan_list import build_loan_state_cell
from mulin.apps.sharing.forms import COPY_STATES, CopyForm, ItemForm, LabelsForm, ScanForm
from mulin.apps.sharing.models import Copy, Item, ItemKind, Loan, Station
from mulin.apps.sharing.queries import catalogue, scanning, stations
from mulin.apps.sharing.rules import codes
from mulin.apps.sharing.rules.call_numbers import CLASSES
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY
from mulin.core.forms.fields import TokenField
from mulin.core.notifications.arrangements_desk import add_dependency_check
from mulin.core.places import bookings
from mulin.core.refusals import Refusal, require
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code, refusal_as_form_error
from mulin.core.workbench import (
    Action,
    Cell,
    ChoiceFilter,
    Column,
    DateFilter,
    Export,
    Link,
    Listing,
    Record,
    SearchFilter,
    TimelineItem,
    choose_base_template,
    serve_list,
    serve_record,
)

LATEST = 5
HISTORY = 20


def _flash_copy_added_message(request: Request, copy: Copy) -> None:
    count = copy.item.copies.filter(home=copy.home_id).count()
    placeholders = {"thing": copy.item, "code": copy.barcode, "count": count}
    messages.success(request, _("%(thing)s已入库，条码 %(code)s。本借用点现有 %(count)s 件。") % placeholders)
    _warn_of_duplicate_barcode(request, copy.pk)


def _warn_of_duplicate_barcode(request: Request, copy_id: int) -> None:
    barcode = Copy.objects.filter(pk=copy_id).values("barcode")
    duplicates = Copy.objects.filter(barcode__in=barcode).exclude(pk=copy_id)
    if duplicate := duplicates.select_related("item").first():
        message = _("该条码与%(thing)s重复，扫码时会同时列出，建议更换其中一件的条码。")
        messages.warning(request, message % {"thing": duplicate.item})


def _handle_isbn_scan(request: Request, station: Station, form: ScanForm, now: datetime) -> dict[str, Any] | None:
    """Add a copy for a known ISBN and return None; otherwise return initial values for the book form."""
    scans = form.cleaned_data["scans"]
    first_scan = scans[0] if scans else ""
    text = next((scan for scan in scans if codes.parse_isbn(scan)), first_scan)
    isbn = codes.parse_isbn(text)

    known_items = list(Item.objects.filter(isbn=isbn)[:2]) if isbn else []  # two are enough to tell one from several
    if len(known_items) == 1:
        key = form.cleaned_data["key"]
        details = get_item_details(known_items[0])
        copy = cataloguing.add_catalogue_item(facts=details, station=station, by=request.viewer, now=now, key=key)
        _flash_copy_added_message(request, copy)
        return None

    if known_items:
        messages.info(request, _("该书号对应多种图书，请填写完整书名。"))
        return vars(get_item_details(known_items[0]))

    if text and not isbn:
        require(not scanning.find_card_holder(text), _("这是邻里卡，借书请到“借还登记”办理。"))
        if copies := scanning.find_copies_by_code(text, station):
            raise Refusal(_("该条码已登记为%(thing)s。") % {"thing": copies[0].item})
        messages.warning(request, _("“%(text)s”不是有效的书号，请对照图书填写以下信息。") % {"text": text[:40]})

    return {"isbn": isbn}


def _submit_scan_form(request: Request, station: Station, form: ScanForm, now: datetime) -> HttpResponse:
    """Add a copy of a known book and start again, or show the book form for the keeper to complete."""
    initial = _handle_isbn_scan(request, station, form, now)
    if initial is None:
        return redirect("sharing:add", station.uuid)

    book_form = ItemForm(book=True, new=True, initial=initial)
    return render(
        request, "sharing/add.html", {"station": station, "classes": CLASSES, "form": book_form, "what": "book"}
    )


def _submit_item_form(request: Request, station: Station, form: ItemForm, now: datetime) -> HttpResponse:
    copy_options = {
        name: form.cleaned_data[name] for name in ("barcode", "count", "picture", "key") if name in form.fields
    }
    details = ItemDetails(**form.get_catalogue_details())
    copy = cataloguing.add_catalogue_item(facts=details, station=station, by=request.viewer, now=now, **copy_options)
    _flash_copy_added_message(request, copy)
    return redirect("sharing:add", station.uuid)


@declare_page_access(signed_in=True, post=True)
def add_to_stock(request: Request, uuid: UUID) -> HttpResponse:
    """Add a copy by scanning its ISBN, or by the form for a book (`?what=book`) or a thing (`?what=thing`)."""
    viewer = request.viewer
    now = timezone.now()
    form_kind = request.GET.get("what", "")
    station = stations.get_managed_station_or_404(viewer, uuid, now)
    form_args = (request.POST or None, request.FILES or None)

    form: ScanForm | ItemForm
    if form_kind in ("book", "thing"):
        rooms = None
        if form_kind == "thing":
            rooms = bookings.list_bookable_rooms(to_local_date(now)).filter(place_path__startswith=station.place_path)
        form = ItemForm(*form_args, book=form_kind == "book", rooms=rooms, new=True)
        if form.is_valid():
            with refusal_as_form_error(form, files="picture"):
                return _submit_item_form(request, station, form, now)
    else:
        form_kind = ""
        form = ScanForm(*form_args, label=_("扫描封底的书号（ISBN）"))
        form.fields["key"] = TokenField(required=False)
        if form.is_valid():
            with refusal_as_form_error(form):
                return _submit_scan_form(request, station, form, now)

    own_copies = gate.filter_visible(Copy.objects.filter(home=station), viewer, "list")
    context = {
        "form": form,
        "what": form_kind,
        "latest": own_copies.select_related("item").order_by("-pk")[:LATEST],
        "classes": CLASSES,
        "station": station,
        "may_import": viewer.can(stations.LEND_PERMISSION, station.place_path),
    }
    return render(request, "sharing/add.html", context, status=get_form_status_code(request))


def _list_item_history(request: Request, item: Item, copies: list[Copy]) -> list[TimelineItem]:
    timeline = [TimelineItem(copy.added_at, _("入库"), text=copy.barcode, icon="plus") for copy in copies]
    past_loans = gate.filter_visible(item.loans.filter(copy__in=copies, out_at__isnull=False), request.viewer, "desk")
    for loan in past_loans.select_related("item", "copy").order_by("-out_at")[:HISTORY]:
        href = reverse("sharing:loan", args=[loan.uuid])
        barcode = loan.copy.barcode if loan.copy else ""
        timeline.append(TimelineItem(loan.out_at, _("借出"), text=barcode, href=href, icon="log-out"))
        if loan.closed_at:
            timeline.append(
                TimelineItem(loan.closed_at, str(build_loan_state_cell(loan).text), text=barcode, href=href)
            )

    oldest_first = sorted(timeline, key=attrgetter("at"))
    return list(reversed(oldest_first))[:HISTORY]


def _submit_catalogue_copy_form(request: Request, item: Item, form: CopyForm) -> str:
    values = form.cleaned_data
    copy = values["copy"]
    barcode = values["barcode"] or copy.barcode
    if values["relabel"]:
        barcode = ""  # a copy without a barcode gets a new one

    cataloguing.update_copy_state_and_barcode(
        copy=copy, state=values["state"] or copy.state, barcode=barcode, by=request.viewer, now=timezone.now()
    )
    _warn_of_duplicate_barcode(request, copy.pk)

    is_unusable = values["state"] not in ("", Copy.State.KEPT) and not item.is_book
    if is_unusable and item.loans.filter(state=Loan.State.READY).exists():
        messages.warning(request, _("该物品还有已同意的预约。如届时无法出借，请点击“不同意借用”，借用人会收到通知。"))
        return f"{reverse('sharing:loans', args=[copy.home.uuid])}?pile=agreed"

    return request.path


@declare_page_access(signed_in=True, post=True)
def edit_catalogue_item(request: Request, uuid: UUID) -> HttpResponse:
    """Show and edit an item with its copies at the viewer's stations."""
    viewer = request.viewer
    now = timezone.now()
    item = gate.get_visible_or_404(Item.objects.select_related("facility"), viewer, "read", uuid=uuid)
    managed_stations = stations.list_managed_stations(viewer, to_local_date(now))
    own_copies = (
        catalogue.list_item_copies([item])
        .filter(home__in=managed_stations.values("pk"))
        .select_related("item", "home__facility")
    )
    copies = list(own_copies)
    if not copies:
        raise Http404

    def build_copy_form(data: Any = None, files: Any = None) -> CopyForm:
        form = CopyForm(data, files, initial={"copy": request.GET.get("copy")})
        form.set_queryset("copy", own_copies)
        return form

    def change_item(form: ItemForm) -> None:
        details = replace(get_item_details(item), **form.get_catalogue_details())
        cataloguing.update_catalogue_item(
            item=item, facts=details, picture=form.cleaned_data["picture"], by=viewer, now=now
        )

    station = copies[0].home
    record = Record(
        title=item.title,
        url=request.path,
        parent=Link(_("馆藏清单"), reverse("sharing:stock", args=[station.uuid])),
        layout=choose_base_template(viewer),
        template="sharing/edit.html",
        facts="sharing/item_facts.html",
        context=lambda: {
            "item": item,
            "copies": [(copy, _build_copy_state_cell(copy)) for copy in copies],
            "classes": CLASSES,
            "history": partial(_list_item_history, request, item, copies),
        },
    )
    actions = {
        "item": Action(
            _("编辑信息"),
            change_item,
            partial(ItemForm, book=item.is_book, new=False, initial=vars(get_item_details(item))),
            note=_("以上信息和照片将显示在公开目录中。"),
            button=_("保存"),
            icon="pencil-line",
            intro="sharing/classes.html",
            edits=True,
        ),
        "copy": Action(
            _("变更状态或条码"),
            partial(_submit_catalogue_copy_form, request, item),
            build_copy_form,
            note=_("损坏、遗失或剔除后不再外借。更换条码后，请重新打印标签。"),
            button=_("保存"),
            icon="wrench",
        ),
    }
    actions["copy"] = add_dependency_check(request, actions["copy"], item)
    links = [
        build_station_pdf_link(_("打印标签"), station, "labels", like=copies[0].barcode),
        Link(_("预览公开页面"), reverse("sharing:item", args=[uuid]), "eye"),
    ]
    return serve_record(request, record, actions, next_step="item", links=links)


def _build_copy_state_cell(copy: Any) -> Cell:
    """Build the table cell for a copy's state; the annotation `until` is its due date if it is lent out."""
    if copy.until:
        return Cell(_("借出中"), style="state state--doing")
    style = "state state--done" if copy.state == Copy.State.KEPT else "state"
    return Cell(COPY_STATES[copy.state], style=style)


@declare_page_access(signed_in=True, post=True)
def list_station_stock(request: Request, uuid: UUID) -> HttpResponse:
    """List the copies that belong to a station, the newest first."""
    viewer = request.viewer
    now = timezone.now()
    station = stations.get_managed_station_or_404(viewer, uuid, now)

    due_on = Loan.objects.filter(copy=OuterRef("pk"), state=Loan.State.OUT).values("due_on")[:1]
    copies = gate.filter_visible(Copy.objects.filter(home=station), viewer, "list").select_related(
        "item", "station__facility"
    )

    labels_action = Action(
        _("打印标签"),
        lambda form: build_station_pdf_link("", station, "labels", **form.cleaned_data).href,  # only the URL is needed
        partial(LabelsForm, initial={"since": to_local_date(now)}),
        note=_("生成条码和书脊标签的 PDF。"),
        success="",
        icon="qr-code",
    )
    listing = Listing(
        title=gettext_lazy("馆藏清单"),
        parent=build_lending_counter_link(station),
        layout=choose_base_template(viewer),
        rows=copies.annotate(until=Subquery(due_on)).order_by("-pk"),
        filters=[
            SearchFilter(
                _("名称、作者或条码"), ["item__title", "item__author", "barcode", "item__isbn"], storable=True
            ),
            ChoiceFilter("kind", _("类别"), ItemKind.choices, "item__kind"),
            ChoiceFilter("state", _("馆藏状态"), COPY_STATES.items()),
            DateFilter(_("入库日期"), "added_at__date"),
        ],
        columns=[
            Column(
                gettext_lazy("名称"),
                lambda copy: Cell(
                    copy.item.title, href=reverse("sharing:edit", args=[copy.item.uuid]), note=copy.item.author
                ),
                sort="item__title",
            ),
            Column(gettext_lazy("作者"), "item__author", shown=False),
            Column(gettext_lazy("书号（ISBN）"), "item__isbn", shown=False),
            Column(gettext_lazy("条码"), "barcode", sort="barcode"),
            Column(gettext_lazy("索书号"), "item__call_number", sort="item__shelf"),
            Column(gettext_lazy("所在借用点"), lambda copy: str(copy.station)),
            Column(gettext_lazy("状态"), _build_copy_state_cell),
            Column(gettext_lazy("入库日期"), lambda copy: to_local_date(copy.added_at), sort="added_at"),
        ],
        export=Export(NOBODY),
        actions={"labels": labels_action},
        links=[build_station_pdf_link(_("新书上架"), station, "new")],
        primary=Link(_("入库登记"), reverse("sharing:add", args=[uuid]), "plus"),
    )
    return serve_list(request, listing)
