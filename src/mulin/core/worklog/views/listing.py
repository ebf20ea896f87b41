"""The list of the work log: the meetings and activities of a period, however they were entered."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from datetime import date
from functools import partial

from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, ngettext

from mulin.core.dates import choose_default_month, last_day_of_month
from mulin.core.exports.disclosure import NOBODY
from mulin.core.forms.fields import TokenForm
from mulin.core.gate import Viewer
from mulin.core.people.changes.contacts import CONTACT_PERMISSION
from mulin.core.people.note_parts import build_note_url
from mulin.core.places.models import Place
from mulin.core.places.queries import list_permitted_places
from mulin.core.refusals import catch_refusal
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, ChoiceFilter, DateFilter, Export, Listing, ListTab, SearchFilter, serve_list
from mulin.core.workbench.action_pages import Link
from mulin.core.workbench.columns import Cell, Column
from mulin.core.workbench.filters import Filter
from mulin.core.workbench.list_request import ListRequest
from mulin.core.worklog import archive, deleted, queries, visits
from mulin.core.worklog.forms import RestoreForm, list_organising_groups
from mulin.core.worklog.models import Category, PartyForm
from mulin.core.worklog.periods import (
    MONTH,
    PERIOD_LABELS,
    PERIOD_PARAMETERS,
    Period,
    get_named_period,
    get_period_of_day,
    is_period_requested,
    parse_requested_period,
)
from mulin.core.worklog.sources import PARTY_DAY, Event, EventQuery
from mulin.core.worklog.views.restoring import restore_and_report
from mulin.core.worklog.views.writeup import TITLE

SHOWN_PERIODS = ("week", "month", "last_month", "quarter", "year")


def _build_file_cell(event: Event, *, present: str, lacking: str, is_lacking: bool) -> Cell:
    if is_lacking:
        return Cell(lacking, href=f"{event.url}?do=files", style="tag tag--gold")
    return Cell(present) if present else Cell(_("不需要"), style="soft")


def _build_photos_cell(event: Event) -> Cell:
    count = len(event.photos)
    present_text = ""
    if count:
        present_text = ngettext("%(n)s 张照片", "%(n)s 张照片", count) % {"n": count}
    return _build_file_cell(event, present=present_text, lacking=_("缺照片"), is_lacking=event.lacks_photos)


def _build_sheet_cell(event: Event) -> Cell:
    present_text = _("已有") if event.sheets else ""
    return _build_file_cell(event, present=present_text, lacking=_("缺签到表"), is_lacking=event.lacks_sheet)


def _build_download_cell(event: Event) -> Cell:
    return Cell(_("下载"), href=reverse("worklog:record", args=[event.thread.number, event.order]))


def _list_columns(*, with_places: bool) -> list[Column]:
    return [
        Column(gettext_lazy("主题"), lambda event: Cell(event.title, href=event.url), sort="title"),
        Column(gettext_lazy("日期"), "day", sort="starts_at"),
        Column(gettext_lazy("类型"), "kind_label", sort="category"),
        Column(gettext_lazy("社区"), "place__title", shown=with_places),
        Column(gettext_lazy("组织"), "group__title", shown=False),
        Column(gettext_lazy("地点"), "room", shown=False),
        Column(gettext_lazy("参加人数"), lambda event: event.headcount or None, sort="headcount", numeric=True),
        Column(gettext_lazy("照片"), _build_photos_cell),
        Column(gettext_lazy("签到表"), _build_sheet_cell),
        Column(gettext_lazy("台账"), _build_download_cell, exported=False),
    ]


def _filter_lacking_files(events: Sequence[Event], _chosen_values: object = None) -> list[Event]:
    """Keep the events that lack a file; a `ChoiceFilter` also passes the chosen values, which do not matter here."""
    return [event for event in events if event.lacks_photos or event.lacks_sheet]


def _filter_by_party_form(events: Sequence[Event], codes: list[str]) -> list[Event]:
    return [event for event in events if set(codes) & set(event.counts_as)]


def _list_filters(request: Request, places: Sequence[Place]) -> list[Filter]:
    groups = list_organising_groups(request.viewer)
    filters: list[Filter] = [
        SearchFilter(_("主题"), ["title"], storable=True),
        DateFilter(_("自选日期"), "day"),
        ChoiceFilter("category", _("类型"), Category.choices),
        ChoiceFilter("group", _("组织"), [(group.uuid, group.title) for group in groups], "group__uuid"),
    ]
    if len(places) > 1:
        filters.append(ChoiceFilter("place", _("社区"), [(place.path, place.title) for place in places], "place__path"))

    # These two are set by links, and appear only while they are set.
    if "lacking" in request.GET:
        filters.append(ChoiceFilter("lacking", _("只看"), [("1", _("材料待补"))], apply=_filter_lacking_files))
    if "counts_as" in request.GET:
        choices = [(PARTY_DAY, Category.PARTY_DAY.label), *PartyForm.choices]
        filters.append(ChoiceFilter("counts_as", _("计入"), choices, apply=_filter_by_party_form))
    return filters


def _build_download_action(request: Request, events: Sequence[Event], period: Period) -> Action:
    def start_archive(form: TokenForm) -> str:
        job = archive.request_archive(
            events=events, period=period, by=request.viewer, now=timezone.now(), key=form.cleaned_data["key"]
        )
        return reverse("jobs:progress", args=[job.uuid])

    note = _("将列表中的 %(n)s 场打包下载，包含目录和每场的 Word 文件（附照片和签到表）。")
    return Action(
        _("全部下载"),
        start_archive,
        TokenForm,
        offered=bool(events),
        note=note % {"n": len(events)},
        success="",
        button=_("开始打包"),
        icon="download",
    )


def _build_restore_action(request: Request) -> Action:
    writeups = deleted.list_deleted_writeups(request.viewer)
    return Action(
        _("恢复已删除的记录"),
        lambda form: restore_and_report(request, form.cleaned_data["number"]),
        partial(RestoreForm, writeups=writeups),
        offered=bool(writeups),
        note=_("参加人员、内容、照片和签到表一并恢复，编号不变。"),
        success=_("已恢复。"),
        button=_("恢复"),
        icon="undo-2",
    )


def _build_tabs(list_request: ListRequest, selected_events: Sequence[Event]) -> list[ListTab]:
    incomplete_events = _filter_lacking_files(selected_events)
    # The positional arguments of `build_url` are the parameters that it drops.
    return [
        ListTab(_("全部"), list_request.build_url("lacking", "sort")),
        ListTab(_("材料待补"), list_request.build_url("sort", lacking="1"), len(incomplete_events)),
    ]


def list_period_links(list_request: ListRequest, period: Period) -> list[tuple[str, str, bool]]:
    """Return the label and address of each usual period, and whether it is the one shown."""
    links = []
    for name in SHOWN_PERIODS:
        url = list_request.build_url(*PERIOD_PARAMETERS, period=name)
        is_current = get_named_period(name, timezone.localdate()) == period
        links.append((str(PERIOD_LABELS[name]), url, is_current))
    return links


def _list_period_events(viewer: Viewer, period: Period) -> list[Event]:
    query = EventQuery(viewer=viewer, first_day=period.first, last_day=period.last, with_read_only=True)
    return queries.list_events(query)


def _choose_default_period(viewer: Viewer, today: date) -> Period:
    """Return this month, or in its first days last month and those days, so that a new record is never out of sight."""

    def has_events(first: date) -> bool:
        return bool(_list_period_events(viewer, Period(first, last_day_of_month(first))))

    this_month = get_period_of_day(today, MONTH)
    first_day = choose_default_month(today, has_events)
    return this_month if first_day == this_month.first else Period(first_day, today)


@declare_page_access(verb=queries.PERMISSION, post=True)
def list_work_log(request: Request) -> HttpResponse:
    """List the events of a period with what their files lack, and pack them on request."""
    today = timezone.localdate()
    period = get_period_of_day(today, MONTH)
    if is_period_requested(request.GET):
        with catch_refusal():  # the date filter shows what is wrong
            period = parse_requested_period(request.GET, today)
        summary_query = period.query
    else:
        period = _choose_default_period(request.viewer, today)
        summary_query = get_period_of_day(period.first, MONTH).query  # a summary is of one month

    events = _list_period_events(request.viewer, period)
    visit_count = visits.select_visits(request.viewer, period).count()
    places = list(list_permitted_places(request.viewer, queries.PERMISSION, ended=True))
    listing = Listing(
        title=TITLE,
        subtitle=period.format_title_so_far(today),
        rows=events,
        columns=_list_columns(with_places=len(places) > 1),
        filters=_list_filters(request, places),
        export=Export(NOBODY),
        links=[
            Link(_("生成工作总结"), reverse("reports:summary", query=summary_query), "file-text"),
            Link(_("补记走访"), build_note_url(how="visit"), "door-open"),
        ],
        primary=Link(_("补记"), reverse("worklog:new"), "plus"),
        empty=_("该时段没有会议和活动，走访记录见“走访台账”") if visit_count else _("该时段暂无记录"),
    )

    # The tabs and the download depend on the filtered rows, so they are added to the listing afterwards.
    list_request = ListRequest(request, listing)
    selected_events = list(list_request.select_rows(events))
    tabs = _build_tabs(list_request, selected_events)
    if CONTACT_PERMISSION in request.viewer.verbs:
        tabs.append(ListTab(_("走访台账"), reverse("worklog:visits", query=period.query), visit_count))
    download_action = _build_download_action(request, selected_events, period)
    listing = replace(
        listing, views=tabs, actions={"download": download_action, "restore": _build_restore_action(request)}
    )

    context = {
        "periods": list_period_links(list_request, period),
        "event_count": len(selected_events),
        "attendance": sum(event.headcount for event in selected_events),
    }
    return serve_list(request, listing, "worklog/list.html", context)
