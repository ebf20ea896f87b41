"""The page of a work summary's draft, its Word file and its material."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from datetime import date
from functools import cache
from typing import Any, NamedTuple

from django.core.paginator import Page, Paginator
from django.http import Http404, HttpResponse
from django.shortcuts import render
from django.utils import timezone, translation
from django.utils.translation import gettext as _

from mulin.apps.reports.desk import summary_editing as editing
from mulin.apps.reports.desk.summary_editing import OWN, build_summary_url
from mulin.apps.reports.desk.summary_outline import serve_outline_action
from mulin.apps.reports.queries.month_report import MonthReport, build_month_report
from mulin.apps.reports.queries.summary import SummarySubject, list_drafted_periods
from mulin.apps.reports.summary_docx import estimate_length, render_summary_docx
from mulin.apps.reports.summary_downloads import find_changes, remember_download
from mulin.apps.reports.summary_forms import SummaryLineForm
from mulin.apps.reports.summary_lines import DraftLine, DraftSection, compute_key
from mulin.apps.reports.summary_material import build_material
from mulin.apps.reports.work_summary import WorkSummary, compose_work_summary
from mulin.apps.voice.rules.month import Month
from mulin.core.dates import choose_default_month, to_local_date
from mulin.core.exports import word
from mulin.core.exports.disclosure import NOBODY, mark_as_download
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import COMMUNITIES, find_subdistrict, list_permitted_places
from mulin.core.refusals import require
from mulin.core.web.colleague_links import build_colleague_or_own_url
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code, refusal_as_message
from mulin.core.workbench.action_pages import get_requested_action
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

COMMUNITY = "community.see"
LINES_ON_PAGE = 30


class _ShownSection(NamedTuple):
    """A section's lines on the page; it has a `page` while all its lines are being looked through."""

    section: DraftSection
    lines: Sequence[DraftLine]
    spare_count: int = 0
    page: Page[DraftLine] | None = None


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


def _get_requested_period(request: Request, today: date) -> Period:
    with refusal_as_message(request):
        period = parse_requested_period(request.GET, today)
        require(period.first <= today, _("日期不能晚于今天。"))
        return period

    if request.method == "POST":  # it must not be saved into another period's draft
        raise Http404
    return get_period_of_day(today, MONTH)


def _build_annex_report(request: Request, subject: SummarySubject) -> MonthReport | None:
    if "annex" not in request.GET or subject.period.unit != MONTH or subject.author:
        return None

    first_day = subject.period.first
    month_path = "" if subject.place.kind == Kind.STREET else subject.place.path
    month = Month(100 * first_day.year + first_day.month, month_path)
    communities = list(Place.objects.filter(kind__in=COMMUNITIES).order_by("path"))
    return build_month_report(month, communities, request.viewer, now=timezone.now())


def _download_summary(request: Request, summary: WorkSummary) -> HttpResponse:
    now = timezone.now()
    if "letterhead" in request.GET and not summary.subject.author:
        summary = replace(summary, has_letterhead=True)

    with translation.override("zh-hans"):
        report = _build_annex_report(request, summary.subject)
        content = render_summary_docx(
            summary, now, report=report, site=build_colleague_or_own_url(request, "/").rstrip("/")
        )

    remember_download(summary, request.viewer, now)
    response = HttpResponse(content, content_type=word.DOCX_CONTENT_TYPE)
    return mark_as_download(response, f"{summary.title}.docx", discloses=NOBODY)


def _choose_shown_lines(request: Request, section: DraftSection, open_line: DraftLine | None) -> _ShownSection:
    if request.GET.get("more") != section.key:
        lines = [line for line in section.lines if line.is_listed or line is open_line]
        return _ShownSection(section, lines, spare_count=len(section.lines) - len(lines))

    words = request.GET.get("q", "").split()
    matching_lines = [line for line in section.lines if all(part in line.text for part in words)]
    page = Paginator(matching_lines, LINES_ON_PAGE).get_page(request.GET.get("page"))

    page_keys = {line.key for line in page}
    lines = [line for line in section.lines if line.key in page_keys or line is open_line]
    return _ShownSection(section, lines, page=page)


def _build_choice_context(request: Request, summary: WorkSummary, places: Sequence[Place]) -> dict[str, Any]:
    """Return what leads to the summaries of other periods and places."""
    subject = summary.subject

    def build_period_url(period: Period) -> str:
        return build_summary_url(replace(subject, period=period))

    periods = [(label, get_named_period(name, summary.day)) for name, label in PERIOD_LABELS.items()]
    drafted_periods = list_drafted_periods(subject, request.viewer)
    return {
        "period": subject.period,
        "period_title": subject.period.format_title_so_far(summary.day),
        "periods": [(label, build_period_url(period), period == subject.period) for label, period in periods],
        "drafts": [(period.title, build_period_url(period)) for period in drafted_periods if period != subject.period],
        "place_key": OWN if subject.author else subject.place.path,
        "place_choices": [*((place.path, place.title) for place in places), (OWN, _("本人"))],
    }


def _render_draft(
    request: Request, summary: WorkSummary, form: SummaryLineForm | None, places: Sequence[Place]
) -> HttpResponse:
    subject = summary.subject
    open_line = form.line if form else None
    query = editing.get_browsing_query(request)
    if open_line:
        query |= {"line": open_line.key, "under": compute_key(open_line.heading)}

    stored_lines = [line for line in summary.lines if line.stored.pk]
    character_count, page_count = estimate_length(summary)
    context = {
        **_build_choice_context(request, summary, places),
        "summary": summary,
        "url": build_summary_url(subject),
        "form": form,
        "form_url": build_summary_url(subject, **query),
        "browser_draft": editing.get_browser_draft_name(subject, open_line.key) if open_line else "",
        "sections": [_choose_shown_lines(request, section, open_line) for section in summary.sections],
        "changes": find_changes(summary, request.viewer),
        "doubtful_lines": [line for line in stored_lines if line.is_withdrawn or (line.is_ticked and line.is_outdated)],
        "saved_at": max((line.stored.at for line in stored_lines), default=None),
        "character_count": character_count,
        "page_count": page_count,
    }
    return render(request, "reports/work_summary.html", context, status=get_form_status_code(request))


def _serve_summary(request: Request, summary: WorkSummary, places: Sequence[Place]) -> HttpResponse:
    form = editing.open_line_form(request, summary)
    if request.method == "POST":
        if form is None or editing.submit_line_form(request, form):
            return editing.follow_button(request, summary.subject)
    elif "save" in request.GET and summary.has_text:
        return _download_summary(request, summary)
    elif "material" in request.GET:
        context = {"material": build_material(summary), "url": build_summary_url(summary.subject)}
        return render(request, "reports/summary_material.html", context)

    return _render_draft(request, summary, form, places)


@declare_page_access(verb=PERMISSION, post=True)
def show_work_summary(request: Request) -> HttpResponse:
    """Show the summary of a period for the street, a community or the viewer's own work; `?save=` downloads it."""
    viewer = request.viewer
    now = timezone.now()
    today = to_local_date(now)

    places = list(list_permitted_places(viewer, COMMUNITY, ended=True))
    requested_place = _get_requested_place(request, places)
    place = requested_place or find_subdistrict()
    if place is None:
        raise Http404
    subject = SummarySubject(place, _get_requested_period(request, today), "" if requested_place else viewer.ref)

    if action_name := get_requested_action(request):
        return serve_outline_action(request, subject, action_name)
    if request.method == "POST" and "line" not in request.GET:  # a tick need not wait for the year's results
        return editing.follow_button(request, subject)

    @cache
    def compose_summary(period: Period) -> WorkSummary:
        return compose_work_summary(replace(subject, period=period), viewer, now)

    def has_work(first: date) -> bool:
        return compose_summary(get_period_of_day(first, MONTH)).has_work

    period = subject.period
    if not is_period_requested(request.GET):
        period = get_period_of_day(choose_default_month(today, has_work), MONTH)
    return _serve_summary(request, compose_summary(period), places)
