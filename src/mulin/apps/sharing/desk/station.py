"""Pages for opening a lending station, for its rules and keepers, and for its PDFs."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime, timedelta
from functools import partial
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.db.models import Q
from django.http import Http404, HttpResponse
from django.shortcuts import redirect
from django.template.loader import render_to_string
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.sharing import paper
from mulin.apps.sharing.actions import closures
from mulin.apps.sharing.actions import stations as stations_actions
from mulin.apps.sharing.desk.counter import find_scanned_reader
from mulin.apps.sharing.desk.links import build_lending_counter_link
from mulin.apps.sharing.forms import ClosureForm, LabelsForm, LendingRuleForm, StationForm
from mulin.apps.sharing.models import Copy, Loan, Station
from mulin.apps.sharing.queries import scanning, stations, stocktaking
from mulin.apps.sharing.queries.catalogue import GONE_STATES
from mulin.apps.sharing.queries.loans import JOINS
from mulin.core import gate
from mulin.core.access import actor_names
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.groups.queries import list_office_holders
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.places.open_days import describe_closure
from mulin.core.refusals import Refusal, require
from mulin.core.web.colleague_links import build_colleague_url
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import refusal_as_message
from mulin.core.workbench import (
    Action,
    ActionSubject,
    Link,
    Record,
    TimelineItem,
    choose_base_template,
    serve_action,
    serve_record,
)

LABELS_PER_BATCH = 240


@declare_page_access(verb=stations.LEND_PERMISSION, post=True)
def set_up_lending_station(request: Request) -> HttpResponse:
    """Show the form that lets a group lend at a facility, or hands a station over to another group."""
    viewer = request.viewer
    now = timezone.now()

    def build_form(*form_args: Any) -> StationForm:
        form = StationForm(*form_args)
        in_scope = viewer.build_scope_filter(stations.LEND_PERMISSION)
        at_top_level = Q(place__parent=None)
        groups = Group.objects.filter(in_scope | at_top_level, ended_on=None)
        form.set_queryset("facility", stations.list_eligible_facilities(viewer, to_local_date(now)))
        form.set_queryset("group", groups.order_by("-place_path", "name"))
        return form

    def open_station(form: StationForm) -> str:
        station = stations_actions.open_lending_station(by=viewer, now=now, **form.cleaned_data)
        return reverse("sharing:add", args=[station.uuid])

    action = Action(
        _("开设借用点"),
        open_station,
        build_form,
        note=_("借用点和管理组织将公开。选择已开设的借用点，即可更换其管理组织。"),
        success=_("借用点已开设，可以登记图书和物品。该组织的任职人员可凭邻里卡办理借还。"),
        intro="sharing/open.html",
    )

    # Without a station, the counter would only redirect back to this page.
    if stations.list_managed_stations(viewer, to_local_date(now)).exists():
        subject = ActionSubject(title=_("借还登记"), url=reverse("sharing:line"))
    else:
        subject = ActionSubject(title=_("待办"), url=reverse("desk"))

    context = {"may_add_group": viewer.can_somewhere("places.edit")}
    return serve_action(request, replace(subject, context=lambda: context), action)


def _build_set_lending_rule_action(viewer: Viewer, station: Station, now: datetime) -> Action:
    def build_form(data: Any = None, files: Any = None) -> LendingRuleForm:
        form = LendingRuleForm(data, files, initial={"starts_on": to_local_date(now)})
        if not viewer.can_somewhere("rules.set"):
            form.set_queryset("everywhere", None)  # removes the field
        return form

    def save_lending_rule(form: LendingRuleForm) -> None:
        values = dict(form.cleaned_data)
        barcode = values.pop("barcode")
        items = {copy.item for copy in scanning.find_copies_by_code(barcode, station)}
        require(not barcode or len(items) == 1, _("以下条码未登记或对应多件：%(codes)s") % {"codes": barcode})
        item = next(iter(items), None)
        stations_actions.set_lending_rule(station=station, item=item, by=viewer, now=now, **values)

    note = _("规则将记入公开台账，自生效日期起适用。")
    return Action(_("新增借用规则"), save_lending_rule, build_form, note=note, icon="plus")


def _build_closure_actions(viewer: Viewer, station: Station, now: datetime) -> dict[str, Action]:
    arguments: dict[str, Any] = {"station": station, "by": viewer, "now": now}
    today = to_local_date(now)
    facility = station.facility
    entered_days = {"first": facility.closed_from, "last": facility.closed_to}
    has_closure = bool(describe_closure(facility, today))
    return {
        "close": Action(
            _("修改暂停开放日期") if has_closure else _("暂停开放"),
            lambda form: closures.close_station_temporarily(**form.cleaned_data, **arguments),
            partial(ClosureForm, initial=entered_days if has_closure else {"first": today}),
            note=_("日期将公开。其间到期的借用和预留顺延到恢复开放之日，并通知借用人；暂停期间不催还。"),
            icon="calendar-days",
        ),
        "reopen": Action(
            _("取消暂停开放"),
            lambda _form: closures.reopen_station(**arguments),
            guard=partial(closures.require_closure_ahead, station, today),
            note=_("从今天起照常开放。已顺延的到期日不变。"),
            icon="undo-2",
        ),
    }


def _list_lending_rule_history(station: Station) -> list[TimelineItem]:
    rules = list(stations.list_station_rules(station).select_related("item")[:20])
    names = actor_names.get_public_actor_names(rule.set_by for rule in rules)

    timeline = []
    for rule in rules:
        title_parts = [rule.item.title if rule.item else rule.get_kind_display()]
        if not rule.station_id:
            title_parts.append(_("全街道"))

        terms = collapse_whitespace(render_to_string("sharing/terms.html", {"rule": rule}))
        text = f"{terms}\n{rule.source}"
        author = names.get(rule.set_by, "")
        timeline.append(
            TimelineItem(rule.starts_on, title=" · ".join(title_parts), who=author, text=text, icon="scale")
        )
    return timeline


@declare_page_access(signed_in=True, post=True)
def show_station_rules(request: Request, uuid: UUID) -> HttpResponse:
    """Show a station's keepers and its lending rules with their sources."""
    viewer = request.viewer
    now = timezone.now()
    station = stations.get_managed_station_or_404(viewer, uuid, now)
    today = to_local_date(now)
    record = Record(
        title=_("管理员与规则"),
        url=request.path,
        parent=build_lending_counter_link(station),
        layout=choose_base_template(viewer),
        template="sharing/rules.html",
        facts="sharing/station_facts.html",
        default_post="rule",
        context=lambda: {
            "station": station,
            "closure": describe_closure(station.facility, today),
            "terms": stations.get_terms_by_kind(station, today).items(),
            "history": partial(_list_lending_rule_history, station),
            "keepers": list_office_holders(station.group, today),
        },
    )

    links = [Link(_("安排值班"), f"{reverse('culture:new')}?kind=shift&group={station.group.uuid}", "calendar-days")]
    if viewer.can("places.edit", station.group.place_path):
        links.append(Link(_("任命管理员"), reverse("offices", args=[station.group.uuid]), "users-round"))
    if viewer.can(stations.LEND_PERMISSION, station.place_path):
        links.append(Link(_("开设借用点"), reverse("sharing:open"), "plus"))

    actions = {"rule": _build_set_lending_rule_action(viewer, station, now)}
    actions |= _build_closure_actions(viewer, station, now)
    return serve_record(request, record, actions, next_step="rule", links=links)


def _serve_labels_pdf(request: Request, station: Station) -> HttpResponse:
    """Serve the labels of a box, of one item's copies, or of a batch of copies added since a day."""
    copies = Copy.objects.filter(home=station).exclude(state__in=GONE_STATES).select_related("item").order_by("pk")
    if box := scanning.find_box_by_barcode(request.GET.get("box", "")):
        return paper.render_box_labels(box, station)
    if scanned_copies := scanning.find_copies_by_code(request.GET.get("like", ""), station):
        item_copies = copies.filter(item=scanned_copies[0].item)
        return paper.render_copy_labels(list(item_copies[:LABELS_PER_BATCH]), station)

    form = LabelsForm(request.GET)
    require(form.is_valid(), _("请填写入库起始日期和批次。"))
    start = (form.cleaned_data["part"] - 1) * LABELS_PER_BATCH
    new_copies = copies.filter(added_at__gte=start_of_day(form.cleaned_data["since"]))
    return paper.render_copy_labels(list(new_copies[start : start + LABELS_PER_BATCH]), station)


@declare_page_access(signed_in=True)
def download_station_pdf(request: Request, uuid: UUID, what: str) -> HttpResponse:
    """Download a station's PDF: overdue list, new books, labels, missing copies or a reader's receipt."""
    viewer = request.viewer
    now = timezone.now()
    station = stations.get_managed_station_or_404(viewer, uuid, now)

    with refusal_as_message(request, messages.WARNING):
        if what == "late":
            return paper.render_overdue_list(station, viewer, now)
        if what == "new":
            return paper.render_new_books_poster(
                station, build_colleague_url(request, reverse("sharing:catalogue")), now
            )
        if what == "labels":
            return _serve_labels_pdf(request, station)
        if what == "missing":
            stocktake = stocktaking.find_running_stocktake(station)
            if stocktake:
                return paper.render_missing_copies(stocktake, now)

        if what == "slip":
            reader = find_scanned_reader(request, within=timedelta(minutes=30))
            if reader is None:
                raise Refusal(_("操作已超时，请重新扫卡。"))
            reader_loans = gate.filter_visible(Loan.objects.filter(person=reader, station=station), viewer, "desk")
            loans = list(reader_loans.select_related(*JOINS).order_by("due_on", "pk"))
            return paper.render_loan_receipt(reader, loans, now)

        raise Http404

    # Reached only after a `Refusal`, which `refusal_as_message` catches and turns into a message for the counter page.
    return redirect(f"{reverse('sharing:line')}?at={station.uuid}")
