"""The page that shows a work summary and downloads it as a Word file."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date
from functools import cache
from urllib.parse import urlencode

from django.http import Http404, HttpResponse
from django.shortcuts import render
from django.utils import timezone, translation
from django.utils.translation import gettext as _

from mulin.apps.reports import month_docx
from mulin.apps.reports.desk.month import parse_report_month_and_place
from mulin.apps.reports.queries.month_report import build_month_report
from mulin.apps.reports.summary_downloads import find_changes, remember_download
from mulin.apps.reports.work_summary import WorkSummary, build_summary_document, compose_work_summary
from mulin.core.dates import choose_default_month, to_local_date
from mulin.core.exports import word
from mulin.core.exports.disclosure import NOBODY, mark_as_download
from mulin.core.places.models import Place
from mulin.core.places.queries import find_subdistrict, list_permitted_places
from mulin.core.refusals import require
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import refusal_as_message
from mulin.core.worklog.periods import (
    MONTH,
    PERIOD_LABELS,
    Period,
    get_named_period,
    get_period_of_day,
    is_period_requested,
    parse_requested_period,
)
from mulin.core.worklog.queries import PERMISSION

OWN = "own"
COMMUNITY = "community.see"


def _get_requested_place(request: Request, places: Sequence[Place]) -> Place | None:
    """Return the place that is asked for, by default the widest; None stands for the viewer's own work."""
    path = request.GET.get("place", "")
    if path == OWN:
        return None
    if not path:
        return places[0] if places else None

    for place in places:
        if place.path == path:
            return place
    raise Http404


def _download_summary(request: Request, summary: WorkSummary, period: Period, place: Place | None) -> HttpResponse:
    now = timezone.now()
    has_annex = period.unit == MONTH and "annex" in request.GET
    annex_place = place if has_annex else None
    annex_title = f"{annex_place.name}{period.name}月报" if annex_place else ""
    has_letterhead = place is not None and "letterhead" in request.GET
    document = build_summary_document(summary, now, letterhead=has_letterhead, annex=annex_title)

    if annex_place:
        month, _place, communities = parse_report_month_and_place(request, f"{period.first:%Y-%m}")
        document.add_paragraph("附件").paragraph_format.page_break_before = True
        with translation.override("zh-hans"):
            report = build_month_report(month, communities, request.viewer, now=now)
            site = request.build_absolute_uri("/").rstrip("/")
            month_docx.add_month_report(document, report, place_name=annex_place.name, site=site)

    response = HttpResponse(word.save_document(document), content_type=word.DOCX_CONTENT_TYPE)
    return mark_as_download(response, f"{summary.title}.docx", discloses=NOBODY)


@declare_page_access(verb=PERMISSION)
def show_work_summary(request: Request) -> HttpResponse:
    """Show the summary of a period for the street, a community or the viewer's own work; `?save=` downloads it."""
    viewer = request.viewer
    now = timezone.now()
    today = to_local_date(now)

    period = get_period_of_day(today, MONTH)  # it stays if the requested one is refused
    with refusal_as_message(request):
        requested_period = parse_requested_period(request.GET, today)
        require(requested_period.first <= today, _("日期不能晚于今天。"))
        period = requested_period

    places = list(list_permitted_places(viewer, COMMUNITY, ended=True))
    place = _get_requested_place(request, places)
    street = find_subdistrict()
    if street is None:
        raise Http404

    @cache
    def compose_summary(days: Period) -> WorkSummary:
        return compose_work_summary(days, place or street, viewer, now, own_work=place is None)

    def has_work(first: date) -> bool:
        return bool(compose_summary(get_period_of_day(first, MONTH)).paragraphs)

    if not is_period_requested(request.GET):
        period = get_period_of_day(choose_default_month(today, has_work), MONTH)
    summary = compose_summary(period)

    place_path = place.path if place else ""
    if "save" in request.GET and summary.paragraphs:
        response = _download_summary(request, summary, period, place)
        remember_download(summary, period, place_path, viewer, now)
        return response

    place_key = place_path or OWN
    period_tabs = []
    for name, label in PERIOD_LABELS.items():
        url = "?" + urlencode({"period": name, "place": place_key})
        is_current = get_named_period(name, today) == period
        period_tabs.append((label, url, is_current))

    context = {
        "summary": summary,
        "changes": find_changes(summary, period, place_path, viewer),
        "period": period,
        "period_title": period.format_title_so_far(today),
        "periods": period_tabs,
        "place_key": place_key,
        "place_choices": [*((choice.path, choice.title) for choice in places), (OWN, _("本人"))],
        "is_own_work": place is None,
    }
    return render(request, "reports/work_summary.html", context)
