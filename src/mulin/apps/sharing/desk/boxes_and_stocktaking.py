"""A keeper's pages for travelling book boxes and stocktaking."""

from __future__ import annotations

from datetime import datetime
from functools import partial
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.db.models import Count, Q
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.sharing.actions import boxes, stocktaking
from mulin.apps.sharing.desk.counter import describe_box_status
from mulin.apps.sharing.desk.links import build_lending_counter_link, build_station_pdf_link
from mulin.apps.sharing.forms import BoxForm, BulkScanForm, FinishStocktakeForm
from mulin.apps.sharing.models import WAITING_STATES, Box, Copy, Item, Station, Stocktake
from mulin.apps.sharing.queries import scanning, stations
from mulin.apps.sharing.queries import stocktaking as stocktaking_queries
from mulin.core import gate
from mulin.core.dates import drop_unknown_time, to_local_date
from mulin.core.exports.disclosure import NOBODY
from mulin.core.forms.act_day import ActDayForm
from mulin.core.notifications.arrangements_desk import add_dependency_check
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code, refusal_as_form_error
from mulin.core.workbench import (
    Action,
    ActionSubject,
    Cell,
    Column,
    Export,
    Link,
    Listing,
    ListTab,
    Record,
    choose_base_template,
    serve_action,
    serve_list,
    serve_record,
)
from mulin.core.workbench.action_pages import get_requested_action

SHOWN = 30
JOINS = ("station__facility", "target__facility")
_MAX_QUOTED_LENGTH = 40  # characters of an unclear scan that a warning repeats
_STOCKTAKES_SHOWN = 5


def _build_box_state_cell(box: Box) -> Cell:
    if box.sent_at:
        return Cell(_("运送中"), style="state state--doing")
    if box.target:
        return Cell(_("装箱中"), style="state state--waiting")
    return Cell(_("已到站"), style="state state--done")


@declare_page_access(signed_in=True, post=True)
def list_book_boxes(request: Request, uuid: UUID) -> HttpResponse:
    """List the book boxes that are at a station, have left it or are coming to it."""
    viewer = request.viewer
    now = timezone.now()
    station = stations.get_managed_station_or_404(viewer, uuid, now)

    def build_form(*form_args: Any) -> BoxForm:
        form = BoxForm(*form_args)
        form.set_queryset("target", stations.list_active_stations(to_local_date(now)).exclude(pk=station.pk))
        return form

    def create_box(form: BoxForm) -> str:
        box = boxes.create_book_box(station=station, by=viewer, now=now, **form.cleaned_data)
        return reverse("sharing:box", args=[box.uuid])

    create_action = Action(
        _("新建书箱"),
        create_box,
        build_form,
        note=_("装箱后，在“借还登记”扫描箱码即可发出，对方再次扫码即为签收。"),
        icon="plus",
    )

    station_boxes = gate.filter_visible(Box.objects.filter(Q(station=station) | Q(target=station)), viewer, "list")
    is_coming = Q(target=station, sent_at__isnull=False)
    shown_boxes = station_boxes.filter(is_coming) if request.GET.get("view") == "coming" else station_boxes
    listing = Listing(
        title=gettext_lazy("流动书箱"),
        parent=build_lending_counter_link(station),
        layout=choose_base_template(viewer),
        rows=shown_boxes.select_related(*JOINS).annotate(count=Count("copies")).order_by("-pk"),
        views=[ListTab(_("全部")), ListTab(_("待签收"), "?view=coming", station_boxes.filter(is_coming).count())],
        columns=[
            Column(
                gettext_lazy("箱码"),
                lambda box: Cell(box.barcode, href=reverse("sharing:box", args=[box.uuid])),
                sort="barcode",
            ),
            Column(gettext_lazy("状态"), _build_box_state_cell),
            Column(gettext_lazy("所在借用点"), lambda box: str(box.station)),
            Column(gettext_lazy("送往"), lambda box: str(box.target or "")),
            Column(gettext_lazy("册数"), "count", sort="count", numeric=True),
            Column(
                gettext_lazy("发出时间"),
                lambda box: Cell(drop_unknown_time(box.sent_at) if box.sent_at else ""),
                sort="sent_at",
            ),
        ],
        export=Export(NOBODY),
        actions={"new": create_action},
        primary="new",
        default_post="new",
    )
    return serve_list(request, listing)


def _pack_scanned_copies(request: Request, box: Box, form: BulkScanForm, *, out: bool) -> None:
    """Put the scanned copies into a box, or with `out` take them out, and warn of those that were passed over."""
    matches_by_scan = {text: scanning.find_copies_by_code(text, box.station) for text in form.cleaned_data["scans"]}
    copies = [matches[0] for matches in matches_by_scan.values() if len(matches) == 1]
    unpacked_copies = boxes.pack_book_box(box=box, copies=copies, out=out, by=request.viewer, now=timezone.now())

    unclear_scans = [text[:_MAX_QUOTED_LENGTH] for text, matches in matches_by_scan.items() if len(matches) != 1]
    if unclear_scans:
        messages.warning(request, _("以下条码未登记或对应多件：%(codes)s") % {"codes": _("、").join(unclear_scans)})
    if unpacked_copies:
        titles = _("、").join(str(copy.item) for copy in unpacked_copies)
        messages.warning(
            request, _("以下图书不在本借用点的书架上或已为读者预留，未装箱：%(names)s") % {"names": titles}
        )


@declare_page_access(signed_in=True, post=True)
def show_book_box(request: Request, uuid: UUID) -> HttpResponse:
    """Show one book box to the keepers of its sending and receiving stations."""
    viewer = request.viewer
    now = timezone.now()
    box = gate.get_visible_or_404(Box.objects.select_related(*JOINS), viewer, "read", uuid=uuid)
    managed_stations = stations.list_managed_stations(viewer, to_local_date(now))
    managed_ends = [end for end in managed_stations if end in (box.station, box.target)]
    if not managed_ends:
        raise Http404

    # The target station acts on a box in transit, and the sending station on any other.
    acting_end = box.target if box.sent_at else box.station
    station: Station = managed_ends[0]
    if acting_end and acting_end in managed_ends:
        station = acting_end
    is_sender = box.station in managed_ends
    list_url = reverse("sharing:boxes", args=[station.uuid])

    def build_box_destination_form(*form_args: Any) -> BoxForm:
        form = BoxForm(*form_args)
        form.set_queryset("target", stations.list_active_stations(to_local_date(now)))
        form.set_queryset("fill", None)  # None removes the field; only a new box is filled with books automatically
        return form

    def dispatch_or_receive_box(form: ActDayForm) -> str:
        moved_box, book_count = boxes.send_or_receive_book_box(
            box=box, station=station, by=viewer, now=now, **form.cleaned_data
        )
        messages.success(request, describe_box_status(moved_box, book_count))
        return list_url

    actions = {
        "move": Action(
            _("签收书箱") if box.sent_at else _("发出书箱"),
            dispatch_or_receive_box,
            ActDayForm,
            offered=acting_end in managed_ends and box.target is not None,
            success="",
            icon="send",
            note=_("发出和签收均记入公开台账。运送期间箱内图书不可外借，签收后恢复。"),
        ),
        "pack": Action(
            _("扫码装箱"),
            # Older pages had no "unpack" action. They posted "pack" with a second button named "out" instead.
            lambda form: _pack_scanned_copies(request, box, form, out="out" in request.POST),
            BulkScanForm,
            guard=partial(boxes.require_box_unsent, box),
            offered=is_sender,
            success="",
            icon="plus",
            note=_("仅限本借用点在架且无人预约的图书。"),
        ),
        "unpack": Action(
            _("扫码取出"),
            lambda form: _pack_scanned_copies(request, box, form, out=True),
            BulkScanForm,
            guard=partial(boxes.require_box_unsent, box),
            offered=is_sender,
            success="",
            icon="minus",
            note=_("取出的书留在本借用点。"),
        ),
        "target": Action(
            _("更改目的地"),
            lambda form: boxes.set_box_destination(box=box, target=form.cleaned_data["target"], by=viewer, now=now),
            build_box_destination_form,
            offered=is_sender,
            icon="route",
            note=_("由新的目的地签收。"),
            edits=True,
        ),
    }

    copies = Copy.objects.filter(box=box).select_related("item").order_by("item__shelf", "pk")
    record = Record(
        title=_("书箱 %(code)s") % {"code": box.barcode},
        url=request.path,
        parent=Link(_("流动书箱"), list_url),
        layout=choose_base_template(viewer),
        template="sharing/box.html",
        facts="sharing/box_facts.html",
        dated=box,
        context=lambda: {"box": box, "copies": list(copies), "state": _build_box_state_cell(box)},
    )
    links = [build_station_pdf_link(_("打印标签"), station, "labels", box=box.barcode)]
    return serve_record(request, record, actions, next_step="move" if box.target else "target", links=links)


def _list_missing_requested_items(stocktake: Stocktake) -> set[Item]:
    """Return the items that somebody is waiting for and of which the stocktake has not seen a copy."""
    missing_items = stocktaking_queries.list_missing_copies(stocktake).values("item")
    return set(Item.objects.filter(pk__in=missing_items, loans__state__in=WAITING_STATES))


def _serve_finish_stocktake_form(request: Request, station: Station, now: datetime) -> HttpResponse:
    viewer = request.viewer
    finish_action = Action(
        _("结束盘点"),
        lambda form: stocktaking.finish_stocktake(station=station, by=viewer, now=now, **form.cleaned_data),
        FinishStocktakeForm,
        note=_("已盘和未找到的件数将记入公开台账。再次扫码将开始新的盘点。"),
    )
    subject = ActionSubject(
        title=_("盘点"),
        url=request.path,
        parent=build_lending_counter_link(station),
        layout=choose_base_template(viewer),
    )
    running = stocktaking_queries.find_running_stocktake(station)
    affected_items = _list_missing_requested_items(running) if running else set()
    return serve_action(request, subject, add_dependency_check(request, finish_action, *affected_items), "finish")


@declare_page_access(signed_in=True, post=True)
def show_stocktake(request: Request, uuid: UUID) -> HttpResponse:
    """Take shelf scans for a stocktake, over several days if needed, and show what is missing or misplaced."""
    viewer = request.viewer
    now = timezone.now()
    station = stations.get_managed_station_or_404(viewer, uuid, now)
    if get_requested_action(request) == "finish":
        return _serve_finish_stocktake_form(request, station, now)

    form = BulkScanForm(request.POST, request.FILES) if request.method == "POST" else BulkScanForm()
    if form.is_valid():
        with refusal_as_form_error(form):
            scans = form.cleaned_data["scans"]
            if scans:
                for copy in stocktaking.record_stocktake_scans(station=station, scans=scans, by=viewer, now=now):
                    messages.info(request, _("%(thing)s实际在架，已更正记录。") % {"thing": copy.item})
            return redirect("sharing:stocktake", uuid)

    newest_first = Stocktake.objects.filter(station=station).select_related("station").order_by("-pk")
    stocktakes = list(newest_first[:_STOCKTAKES_SHOWN])
    running = next((stocktake for stocktake in stocktakes if stocktake.ended_at is None), None)
    finished = [stocktake for stocktake in stocktakes if stocktake.ended_at]
    context = {"station": station, "form": form, "running": running, "past": finished}
    if running:
        missing_copies = stocktaking_queries.list_missing_copies(running)
        context |= {
            "found": stocktaking_queries.compute_stocktake_findings(running),
            "missing": missing_copies[:SHOWN],
            "missing_count": missing_copies.count(),
        }

    return render(request, "sharing/stocktake.html", context, status=get_form_status_code(request))
