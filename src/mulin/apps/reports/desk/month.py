"""Views of the monthly report (月报): the page, Word and data downloads, and the rows behind each figure."""

from __future__ import annotations

import json
from datetime import date
from functools import partial
from typing import Any

from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.http import urlencode
from django.utils.safestring import SafeString
from django.utils.translation import gettext as _

from mulin.apps.reports import month_docx
from mulin.apps.reports import month_summary as summary
from mulin.apps.reports.actions.month import (
    mark_month_report_submitted,
    save_monthly_report_comment,
    undo_month_report_submission,
)
from mulin.apps.reports.by_community import render_community_comparison_rows, render_community_rows
from mulin.apps.reports.desk.figure_rows import build_overview_link
from mulin.apps.reports.desk.row_columns import ROW_KINDS
from mulin.apps.reports.forms import MonthNoteForm
from mulin.apps.reports.models import MonthNote
from mulin.apps.reports.month_practices import map_practice_lines
from mulin.apps.reports.queries import month as figures
from mulin.apps.reports.queries.month_report import (
    TITLES,
    MonthReport,
    ReportLine,
    build_month_report,
    get_figure_label,
    list_visible_report_sections,
)
from mulin.apps.reports.queries.overview import COMMUNITY
from mulin.apps.reports.queries.submissions import list_month_corrections
from mulin.apps.voice.models import Channel, Voice
from mulin.apps.voice.policies import exclude_recused_voices
from mulin.apps.voice.queries.categories import get_category_name
from mulin.apps.voice.queries.public_data import format_local_timestamp
from mulin.apps.voice.rules.month import Month, parse_month
from mulin.apps.voice.rules.rates import RateKind
from mulin.apps.voice.views.rates import format_month_name
from mulin.core.dates import choose_default_month
from mulin.core.exports.disclosure import NOBODY, mark_as_download
from mulin.core.exports.spreadsheets import build_csv
from mulin.core.exports.word import DOCX_CONTENT_TYPE
from mulin.core.forms.act_day import ActDayForm
from mulin.core.gate import Viewer
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import COMMUNITIES, get_community_path, list_path_prefixes
from mulin.core.refusals import Changed
from mulin.core.web.bar_charts import render_bar_list
from mulin.core.web.colleague_links import build_colleague_or_own_url
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import update_form_version
from mulin.core.workbench import Action, ActionSubject, Export, Link, Listing, serve_action, serve_list
from mulin.core.workbench.action_pages import get_requested_action

_MAX_KEY_LENGTH = 40  # of a breakdown key in the query string
_SUBMIT = "submit"
_UNDO_SUBMISSION = "unsubmit"


def parse_report_month_and_place(request: Request, text: str) -> tuple[Month, Place, list[Place]]:
    """Return the requested month and place and all communities; the place defaults to the widest permitted.

    `text` is the month as in the URL, such as "2026-10".
    """
    viewer = request.viewer
    month_number = parse_month(text)
    subdistrict_and_communities = Place.objects.filter(kind__in=[Kind.STREET, *COMMUNITIES]).order_by("kind")
    places = sorted(subdistrict_and_communities, key=lambda place: place.path)
    subdistrict = next((place for place in places if place.kind == Kind.STREET), None)

    requested_path = request.GET.get("place", "")
    candidates = sorted(places, key=lambda place: place.ended_on is not None)  # the widest first, merged ones last
    if requested_path:
        candidates = [candidate for candidate in places if candidate.path == requested_path]

    place = next((candidate for candidate in candidates if viewer.can(COMMUNITY, candidate.path)), None)
    if not month_number or place is None:
        raise Http404

    month_path = "" if place == subdistrict else place.path  # a month without a place covers everything
    communities = [candidate for candidate in places if candidate != subdistrict]
    return Month(month_number, month_path), place, communities


def _build_requested_report(request: Request, text: str) -> tuple[MonthReport, Place]:
    month, place, communities = parse_report_month_and_place(request, text)
    return build_month_report(month, communities, request.viewer, now=timezone.now()), place


def _render_report_section_rows(lines: list[ReportLine], report: MonthReport) -> SafeString:
    """Render a section's table rows: each figure beside last month's and last year's."""
    months = (report.month, *report.month.compared)
    rows = []
    for line in lines:
        counts = (line.n, *line.compared_counts)
        urls = [line.build_rows_url(line_month) for line_month in months]
        rows.append((line.full_label, list(zip(counts, urls, strict=True))))
    return render_community_rows(summary.get_comparison_headings(report), rows)


def choose_default_report_month(viewer: Viewer, today: date) -> str:
    """Return the month whose figures are shown when none is asked for, as it is written in URLs."""

    def has_voices(first: date) -> bool:
        in_month = figures.build_voices_in_month_filter(Month(int(f"{first:%Y%m}")))
        return Voice.objects.filter(in_month, viewer.build_scope_filter(COMMUNITY)).exists()

    return f"{choose_default_month(today, has_voices):%Y-%m}"


@declare_page_access(verb=COMMUNITY)
def redirect_to_current_month(request: Request) -> HttpResponse:
    """Redirect to the current month's report, or in its first days to the one that is now to be handed in."""
    address = reverse("reports:month", args=[choose_default_report_month(request.viewer, timezone.localdate())])
    if place := request.GET.get("place"):
        return redirect(f"{address}?{urlencode({'place': place})}")
    return redirect(address)


def build_month_report_link(month: Month, place: Place) -> Link:
    """Return the title and URL of a monthly report."""
    title = _("%(where)s %(month)s 月报") % {"where": place.title, "month": format_month_name(month.number)}
    return Link(title, f"{reverse('reports:month', args=[month.text])}?{urlencode({'place': month.place})}")


def _serve_section_comment_form(request: Request, month: Month, place: Place) -> HttpResponse:
    section = request.POST.get("section") or request.GET.get("section", "")
    if section not in list_visible_report_sections(request.viewer) or get_requested_action(request) not in {"", "note"}:
        raise Http404

    note = MonthNote.objects.filter(month=month.number, place_path=month.place, section=section).first()
    initial: dict[str, Any] = {"section": section, "version": 0, "text": ""}
    if note:
        initial |= {"version": note.version, "text": note.text}
    link = build_month_report_link(month, place)

    def save_section_comment(form: MonthNoteForm) -> str:
        text = form.cleaned_data["text"]
        version = form.cleaned_data["version"] or 0
        by = request.viewer
        now = timezone.now()
        try:
            save_monthly_report_comment(
                month=month, section=section, text=text, version=version, within=place.path, by=by, now=now
            )
        except Changed:
            # A colleague saved meanwhile. Give the form the current version, so that saving again succeeds.
            update_form_version(form, initial["version"], "version")
            raise

        return f"{link.href}#{section}"

    has_text = note is not None and bool(note.text)
    facts_template = "reports/month_note.html" if has_text else ""
    subject = ActionSubject(
        title=link.label,
        url=link.href,
        number=str(TITLES[section]),
        facts=facts_template,
        context=lambda: {"note": note},
    )
    action = Action(
        _("填写情况说明"),
        save_section_comment,
        partial(MonthNoteForm, initial=initial),
        note=_("说明将列在本节之后，并写入导出的 Word 文档，不对居民公开。"),
        button=_("保存说明"),
        edits=True,
    )
    return serve_action(request, subject, action, "note")


def _serve_submission_form(request: Request, month: Month, place: Place, action_name: str) -> HttpResponse:
    arguments: dict[str, Any] = {"month": month, "within": place.path, "by": request.viewer, "now": timezone.now()}
    actions = {
        _SUBMIT: Action(
            _("标为已上报"),
            lambda form: mark_month_report_submitted(**arguments, **form.cleaned_data),
            ActDayForm,
            note=_("系统保存现在的数字，供以后对照。不会向上级发送月报。"),
        ),
        _UNDO_SUBMISSION: Action(
            _("撤销上报标记"),
            lambda _form: undo_month_report_submission(**arguments),
            note=_("仅撤销最近一次标记。"),
        ),
    }
    link = build_month_report_link(month, place)
    return serve_action(request, ActionSubject(title=link.label, url=link.href), actions[action_name], action_name)


@declare_page_access(verb=COMMUNITY, post=True)
def show_month_report(request: Request, text: str) -> HttpResponse:
    """Show the monthly report, or the form for the comment on one section or for marking it as handed in."""
    month, place, communities = parse_report_month_and_place(request, text)
    viewer = request.viewer
    action_name = get_requested_action(request)
    if action_name in {_SUBMIT, _UNDO_SUBMISSION}:
        return _serve_submission_form(request, month, place, action_name)
    if request.method == "POST" or action_name:
        return _serve_section_comment_form(request, month, place)

    report = build_month_report(month, communities, viewer, now=timezone.now())
    place_titles = {community.path: community.title for community in (*communities, place)}

    charts = []
    for chart in summary.build_summary_charts(report):
        bars = render_bar_list((bar.label, bar.n, bar.line.build_rows_url(bar.month)) for bar in chart.bars)
        charts.append((chart.title, bars))

    rate_rows = []
    comparison_rows = summary.build_rate_comparison_rows(report)
    rates_with_kinds = report.rates.list_rates_with_kinds()  # answered in time, solved and satisfied
    for (name, formatted_rates), (kind, rate) in zip(comparison_rows, rates_with_kinds, strict=True):
        rate_rows.append((name, formatted_rates, kind, rate))

    link_query: dict[str, str | int] = {"month": month.number, "report": 1}
    if month.place:
        link_query["place"] = month.place

    subdistrict_path, *_lower_paths = list_path_prefixes(place.path)
    decided_rows = [
        (item, progress, place_titles.get(get_community_path(item.meeting.place_path), ""))
        for item, progress in report.decided_items
    ]
    following_month = Month(month.following) if month.end <= timezone.now() else None

    practice_lines = map_practice_lines(month, place, viewer, report.made_at)
    sections = [
        (section, _render_report_section_rows(section.lines, report), practice_lines.get(section.code))
        for section in report.sections
    ]

    context = {
        "title": build_month_report_link(month, place).label,
        "parent": build_overview_link(viewer),
        "report": report,
        "corrections": list_month_corrections(month, report.made_at) if report.has_month_ended else [],
        "place": place,
        "communities": [community for community in communities if viewer.can(COMMUNITY, community.path)],
        "sees_street": viewer.can(COMMUNITY, subdistrict_path),
        "ten": summary.build_summary_sentences(report, place.title),  # the summary's ten sentences
        "pictures": charts,
        "sections": sections,
        "heads": summary.get_comparison_headings(report),
        "communities_title": summary.mark_report_month(_("各社区"), report),
        "shares": rate_rows,
        "late": [(row, summary.describe_office_follow_up(row)) for row in report.overdue_matters],
        "decided": decided_rows,
        "table": render_community_comparison_rows(report.community_headings, report.community_rows, month),
        "before": Month(month.before),
        "after": following_month,
        "link": urlencode(link_query),
    }
    return render(request, "reports/month.html", context)


@declare_page_access(verb=COMMUNITY)
def list_records_behind_monthly_figure(request: Request, text: str, what: str) -> HttpResponse:
    """List the rows counted by one figure of the monthly report; `what` names it, and `?key=` one part of it."""
    month, place, _communities = parse_report_month_and_place(request, text)
    if what not in figures.FIGURE_TYPES:
        raise Http404

    key = request.GET.get("key", "")[:_MAX_KEY_LENGTH].replace("\x00", "")  # PostgreSQL refuses NUL in a query
    now = timezone.now()
    records = figures.list_records_counted_in_month(what, month, key, now=now)
    if records.model is Voice:
        # A report that has left the community since is still its figure, and the columns show nothing private.
        records = exclude_recused_voices(records, request.viewer)

    row_spec = ROW_KINDS[records.model]
    breakdown = figures.FIGURE_TYPES[what].breakdown_by
    if not (key and breakdown):
        subtitle = ""
    elif breakdown == "channel":
        subtitle = str(dict(Channel.choices).get(key, key))
    else:
        subtitle = get_category_name(key)

    listing = Listing(
        title=get_figure_label(what, month, now),
        subtitle=subtitle,
        parent=build_month_report_link(month, place),
        rows=records.select_related(*row_spec.related),
        columns=row_spec.list_columns(request.viewer),
        export=Export(NOBODY),
    )
    return serve_list(request, listing)


def _build_download_response(body: bytes, content_type: str, file_name: str) -> HttpResponse:
    response = HttpResponse(body, content_type=content_type)
    return mark_as_download(response, file_name, discloses=NOBODY)


@declare_page_access(verb=COMMUNITY)
def download_month_docx(request: Request, text: str) -> HttpResponse:
    """Return the monthly report as an editable Word document."""
    report, place = _build_requested_report(request, text)
    site = build_colleague_or_own_url(request, "/").rstrip("/")
    practice_lines = map_practice_lines(report.month, place, request.viewer, report.made_at)
    return _build_download_response(
        month_docx.render_month_report_docx(report, practice_lines, place_name=place.title, site=site),
        DOCX_CONTENT_TYPE,
        f"month-{text}.docx",
    )


def _serialize_figure(section: str, line: ReportLine, place: Place) -> dict[str, Any]:
    last_month, last_year = line.compared_counts
    return {
        "section": section,
        "what": line.figure_name,
        "label": line.label,
        "place": line.place or place.path,
        "by": line.breakdown,
        "key": line.key,
        "n": line.n,
        "last_month": last_month,
        "last_year": last_year,
    }


def _to_csv_line(figure_row: dict[str, Any]) -> tuple[Any, ...]:
    return tuple("" if value is None else value for value in figure_row.values())


@declare_page_access(verb=COMMUNITY)
def download_month_figures(request: Request, text: str, form: str) -> HttpResponse:
    """Return the monthly report's figures as CSV or JSON, each with its place and breakdown key."""
    report, place = _build_requested_report(request, text)
    figure_rows = [_serialize_figure(section, line, place) for section, line in report.iter_lines()]
    if form == "csv":
        headings = tuple(figure_rows[0].keys())
        lines = [headings, *(_to_csv_line(row) for row in figure_rows)]
        return _build_download_response(build_csv(lines), "text/csv; charset=utf-8", f"month-{text}.csv")

    document = {
        "month": text,
        "place": place.path,
        "made_at": format_local_timestamp(report.made_at),
        "figures": figure_rows,
        "rates": _serialize_rates(report),
    }
    body = json.dumps(document, ensure_ascii=False, indent=1)
    return _build_download_response(body.encode(), "application/json; charset=utf-8", f"month-{text}.json")


def _serialize_rates(report: MonthReport) -> dict[str, dict[str, int]]:
    return {
        str(kind): {"good": rate.good, "n": rate.n, "silent": rate.silent, "least": rate.least}
        for kind, rate in zip(RateKind, report.rates, strict=True)
    }
