"""The page 各社区 with its printout and files, one community's own row, and the records behind each number."""

from __future__ import annotations

from datetime import date, datetime
from typing import Any, NamedTuple

from django.db.models import QuerySet
from django.http import Http404, HttpResponse
from django.shortcuts import render
from django.urls import reverse
from django.utils import timezone, translation
from django.utils.translation import gettext as _
from django.utils.translation import pgettext

from mulin.apps.reports.by_community import render_figure_rows
from mulin.apps.reports.community_table import build_community_table, list_table_export_rows, to_shown_number
from mulin.apps.reports.coordination import build_coordination
from mulin.apps.reports.meeting_paper import MeetingPaper, render_meeting_docx
from mulin.apps.reports.office_requests import build_asked_work
from mulin.apps.reports.queries.overview import COMMUNITY, OFFICE
from mulin.apps.reports.queries.summary import SummarySubject
from mulin.apps.reports.work_summary import build_summary_scope
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY, mark_as_download, render_printout
from mulin.core.exports.list_download import FILE_FORMATS, build_spreadsheet_response
from mulin.core.exports.word import DOCX_CONTENT_TYPE
from mulin.core.gate import Viewer
from mulin.core.i18n.language import is_english_active
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import COMMUNITIES, find_subdistrict, list_permitted_communities
from mulin.core.publications.community_figures import CommunityFigure, FigureRecords, find_figure
from mulin.core.publications.results import ResultScope, build_result_scope
from mulin.core.refusals import catch_refusal, require
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Link, Listing, serve_list
from mulin.core.worklog.periods import (
    PERIOD_LABELS,
    Period,
    get_named_period,
    is_period_requested,
    parse_requested_period,
)

DEFAULT_PERIOD = "last_week"  # what a weekly meeting looks back on
SHOWN_PERIODS = ("week", "last_week", "month", "last_month", "year")


class _ChosenPeriod(NamedTuple):
    """The period of a request. With a `refusal`, the typed days were not read, and it is the default one."""

    period: Period
    today: date
    refusal: str = ""

    @property
    def title(self) -> str:
        return self.period.format_title_so_far(self.today)

    @property
    def last_day(self) -> date:
        return min(self.period.last, self.today)

    @property
    def choices(self) -> list[tuple[str, str, bool]]:
        """The name and label of each usual period, and whether it is this one."""
        return [
            (name, str(PERIOD_LABELS[name]), get_named_period(name, self.today) == self.period)
            for name in SHOWN_PERIODS
        ]

    @property
    def is_custom(self) -> bool:
        return not any(is_current for _name, _label, is_current in self.choices)


def _choose_period(request: Request, now: datetime) -> _ChosenPeriod:
    today = to_local_date(now)
    with catch_refusal() as caught:
        if is_period_requested(request.GET):
            period = parse_requested_period(request.GET, today)
            require(period.first <= today, _("日期不能晚于今天。"))
            return _ChosenPeriod(period, today)
    return _ChosenPeriod(get_named_period(DEFAULT_PERIOD, today), today, caught.why)


def _build_scope(place: Place, period: Period, viewer: Viewer, now: datetime) -> ResultScope:
    """Return the scope of the place's summary of that period, so that the counters are asked the same."""
    return build_result_scope(build_summary_scope(SummarySubject(place, period), viewer, now))


def _build_period_context(request: Request, chosen: _ChosenPeriod) -> dict[str, Any]:
    return {"chosen": chosen, "typed_days": request.GET if chosen.refusal else chosen.period.query}


def build_own_row_context(request: Request, place: Place, now: datetime) -> dict[str, Any]:
    """Return what 社区概览 needs to show its community's row of the table."""
    chosen = _choose_period(request, now)
    table = build_community_table(_build_scope(place, chosen.period, request.viewer, now), chosen.period, [place])
    return {
        **_build_period_context(request, chosen),
        "table": table,
        "table_rows": render_figure_rows(table, table.rows),
    }


def _build_paper(viewer: Viewer, chosen: _ChosenPeriod, now: datetime) -> MeetingPaper:
    street = find_subdistrict()
    if street is None:
        raise Http404

    scope = _build_scope(street, chosen.period, viewer, now)
    places = list(list_permitted_communities(viewer, OFFICE, ended=True))
    table = build_community_table(scope, chosen.period, places, with_total=viewer.can(OFFICE, street.path))
    asked_work = build_asked_work(viewer, chosen.period, chosen.today)
    return MeetingPaper(street.title, chosen.title, table, build_coordination(scope), asked_work, now)


@translation.override("zh-hans")
def _download_paper(request: Request, chosen: _ChosenPeriod, now: datetime) -> HttpResponse:
    paper = _build_paper(request.viewer, chosen, now)
    spreadsheet = build_spreadsheet_response(
        request, paper.title, lambda: list_table_export_rows(paper.table, paper.period_title), discloses=NOBODY
    )
    if spreadsheet:
        return spreadsheet

    response = HttpResponse(render_meeting_docx(paper), content_type=DOCX_CONTENT_TYPE)
    return mark_as_download(response, f"{paper.title}（{chosen.period.name}）.docx", discloses=NOBODY)


def _build_paper_links(period: Period) -> dict[str, Any]:
    """Return the links to the printout and the files, which name the days that are on the screen."""

    def build_url(**parameters: str) -> str:
        return reverse("reports:communities", query=period.query | parameters)

    files = [Link("Word", build_url(save="docx")), Link("Excel / WPS", build_url(save="xlsx"))]
    return {"print_url": build_url(print="1"), "export_links": [(link, True) for link in files]}


@declare_page_access(verb=OFFICE)
def show_communities(request: Request) -> HttpResponse:
    """Show the table of communities by practice; `?print=1` gives the meeting's paper, and `?save=` a file."""
    now = timezone.now()
    chosen = _choose_period(request, now)
    if not chosen.refusal and request.GET.get("save") in {"docx", *FILE_FORMATS}:
        return _download_paper(request, chosen, now)

    paper = _build_paper(request.viewer, chosen, now)
    table = paper.table
    context: dict[str, Any] = {"paper": paper, "table": table}
    if not chosen.refusal and "print" in request.GET:
        return render_printout(request, "reports/meeting_paper.html", context, discloses=NOBODY)

    context |= {
        **_build_period_context(request, chosen),
        **_build_paper_links(chosen.period),
        "table_rows": render_figure_rows(table, table.rows, with_links=True),
        "total_row": render_figure_rows(table, [table.total] if table.total else []),
    }
    return render(request, "reports/communities.html", context)


def _get_permitted_place_or_404(request: Request) -> Place:
    """Return the sub-district or community that is asked for, by default the widest of the viewer's."""
    places = Place.objects.filter(kind__in=(Kind.STREET, *COMMUNITIES)).order_by("path")
    requested_path = request.GET.get("place", "")
    for place in places:
        if requested_path in {"", place.path} and request.viewer.can(COMMUNITY, place.path):
            return place
    raise Http404


def _format_amount(figure: CommunityFigure, count: int) -> str:
    number = f"{to_shown_number(figure, count):,}"
    return number if is_english_active() else f"{number} {figure.unit}"


def _describe_unlisted(figure: CommunityFigure, count: int, records: FigureRecords) -> str:
    """Say how much of a figure has no row in its list."""
    rows = records.rows
    listed_count = records.amount
    if listed_count is None:
        listed_count = rows.count() if isinstance(rows, QuerySet) else len(rows)
    if listed_count >= count:
        return ""

    amount = _format_amount(figure, count - listed_count)
    return _("其中 %(amount)s的记录不对您公开或已删除，只计入数字。") % {"amount": amount}


def _build_parent_link(viewer: Viewer, place: Place, period: Period) -> Link:
    if viewer.can_somewhere(OFFICE):
        return Link(_("各社区"), reverse("reports:communities", query=period.query))
    return Link(pgettext("menu", "社区概览"), reverse("reports:community", query={"place": place.path, **period.query}))


@declare_page_access(verb=COMMUNITY)
def list_records_behind_community_figure(request: Request, what: str) -> HttpResponse:
    """List the records that one number of the table counts, as far as the viewer may see them."""
    now = timezone.now()
    figure = find_figure(what)
    chosen = _choose_period(request, now)
    if figure is None or chosen.refusal:
        raise Http404

    place = _get_permitted_place_or_404(request)
    scope = _build_scope(place, chosen.period, request.viewer, now)
    count = figure.count(scope).find_total()
    if count is None:  # the table has no number here
        raise Http404

    records = figure.list_records(scope)
    listing = Listing(
        title=figure.label,
        subtitle=f"{place.title} · {chosen.title}",
        parent=_build_parent_link(request.viewer, place, chosen.period),
        rows=records.rows,
        columns=records.columns,
        prepare=records.prepare,
        export=None,
    )
    context = {
        "figure": figure,
        "amount": _format_amount(figure, count),
        "unlisted": _describe_unlisted(figure, count, records),
    }
    return serve_list(request, listing, "reports/communities_rows.html", context)
