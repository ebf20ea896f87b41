"""月报: a month's figures as a page, a document and a file; each figure leads to its rows."""

from __future__ import annotations

import json
from typing import Any

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.http import urlencode
from django.utils.safestring import SafeString
from django.utils.translation import gettext as _

from mulin.apps.reports import month_docx
from mulin.apps.reports import month_summary as summary
from mulin.apps.reports.actions.month import write_note
from mulin.apps.reports.by_community import compared_rows, table_rows
from mulin.apps.reports.queries import month as figures
from mulin.apps.reports.queries.month_report import Line, Report, name, report
from mulin.apps.voice.models import Commitment, Matter, Round, Voice
from mulin.apps.voice.queries.facts import moment
from mulin.apps.voice.queries.paging import Deep
from mulin.apps.voice.rules.month import Month, read
from mulin.apps.voice.rules.rates import Which
from mulin.core.bars import bars
from mulin.core.csv_export import as_csv
from mulin.core.exports import NOBODY, as_download
from mulin.core.meetings.models import AgendaItem, Meeting
from mulin.core.pages import Request, page
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import COMMUNITIES, community_path
from mulin.core.records.days import local_day
from mulin.core.records.models import Entry
from mulin.core.refusals import attempt
from mulin.core.submit import status

ROWS = 20
BESIDE: dict[Any, tuple[str, ...]] = {
    Voice: ("thread",),
    Matter: ("thread", "holder"),
    Commitment: ("matter__thread", "owner"),
    Round: ("matter__thread", "unit"),
    Entry: ("thread",),
    Meeting: ("thread",),
    AgendaItem: ("meeting__thread",),
}


def asked(request: Request, text: str) -> tuple[Month, Place, list[Place]]:
    """Which month of which place, and all communities; what is none, or is not hers to see, is not found."""
    viewer = request.viewer
    number = read(text)
    places = sorted(
        Place.objects.filter(kind__in=[Kind.STREET, *COMMUNITIES]).order_by("kind"), key=lambda place: place.path
    )
    whole = next((place for place in places if place.kind == Kind.STREET), None)
    wanted = request.GET.get("place", "")
    place = next((place for place in places if place.path == wanted), None if wanted else whole)
    if not number or place is None or not viewer.can("office.see", place.path):
        raise Http404
    within = "" if place == whole else place.path
    return Month(number, within), place, [one for one in places if one != whole]


def _report(request: Request, text: str) -> tuple[Report, Place]:
    month, place, places = asked(request, text)
    return report(month, places, request.viewer, now=timezone.now()), place


def _compared(lines: list[Line], month: Month) -> SafeString:
    """The rows of a section's table: each figure, last month's and last year's."""
    months = (month, *month.compared)
    rows = [
        (line.named, [(n, line.link(when)) for n, when in zip((line.n, *line.compared), months, strict=True)])
        for line in lines
    ]
    return table_rows(summary.month_heads(), rows)


@page(verb="office.see")
def latest(request: Request) -> HttpResponse:  # noqa: ARG001
    """Go to the month that runs."""
    return redirect("reports:month", text=f"{local_day(timezone.now()):%Y-%m}")


@page(verb="office.see", post=True)
def month(request: Request, text: str) -> HttpResponse:
    """The report; a POST saves the comment of one section."""
    one, place, places = asked(request, text)
    viewer = request.viewer
    typed: dict[str, str] = {}
    if request.method == "POST":
        version = request.POST.get("version", "")
        section, words = request.POST.get("section", ""), request.POST.get("text", "")
        with attempt() as tried:
            write_note(
                month=one,
                section=section,
                text=words,
                version=int(version) if version.isascii() and version.isdecimal() and len(version) < 9 else 0,
                within=place.path,
                by=viewer,
                now=timezone.now(),
            )
            messages.success(request, _("写好了。"))
            return redirect(f"{reverse('reports:month', args=[text])}?{urlencode({'place': one.place})}#{section}")
        typed = {"section": section, "text": words, "why": tried.why}
    found = report(one, places, viewer, now=timezone.now())
    homes = {home.path: home.title for home in (*places, place)}
    context = {
        "report": found,
        "three": found.three.named(),
        "place": place,
        "ten": summary.ten_lines(found, place.title),
        "pictures": [
            (picture.title, bars((bar.label, bar.n, bar.line.link(bar.month)) for bar in picture.bars))
            for picture in summary.pictures(found)
        ],
        "sections": [(part, _compared(part.lines, one)) for part in found.sections],
        "heads": summary.month_heads(),
        "shares": summary.rate_rows(found),
        "late": [(row, summary.steering(row)) for row in found.late],
        "decided": [(item, homes.get(community_path(item.meeting.place_path), "")) for item in found.decided],
        "table": compared_rows(found.heads, found.across, one),
        "before": Month(one.before),
        "after": Month(one.following) if one.end <= timezone.now() else None,
        "typed": typed,
        "link": urlencode({"month": one.number, "report": 1} | ({"place": one.place} if one.place else {})),
    }
    return render(request, "reports/month.html", context, status=status(request))


@page(verb="office.see")
def rows(request: Request, text: str, what: str) -> HttpResponse:
    """Exactly the rows behind one figure."""
    one, place, _places = asked(request, text)
    if what not in figures.KINDS:
        raise Http404
    key = request.GET.get("key", "")[:40].replace("\x00", "")
    found = figures.rows(what, one, key, now=timezone.now())
    found = found.select_related(*BESIDE[found.model])
    shown = Deep(found, ROWS).get_page(request.GET.get("page"))
    context = {
        "page": shown,
        "what": name(what, one, timezone.now()),
        "form": found.model._meta.model_name,  # noqa: SLF001 - public by name
        "month": one,
        "place": place,
    }
    return render(request, "reports/month_rows.html", context)


def _file(body: bytes, kind: str, name: str) -> HttpResponse:
    response = HttpResponse(body, content_type=kind)
    return as_download(response, name, discloses=NOBODY)


@page(verb="office.see")
def document(request: Request, text: str) -> HttpResponse:
    """The report as an editable document."""
    found, place = _report(request, text)
    site = request.build_absolute_uri("/").rstrip("/")
    return _file(month_docx.as_docx(found, where=place.title, site=site), month_docx.KIND, f"month-{text}.docx")


@page(verb="office.see")
def table(request: Request, text: str, form: str) -> HttpResponse:
    """The figures as CSV or JSON, with the place and the part of each."""
    found, place = _report(request, text)
    facts = [
        {"section": section, "what": line.what, "label": line.label, "place": line.place or place.path,
         "by": line.parted, "key": line.key, "n": line.n,
         "last_month": line.compared[0], "last_year": line.compared[1]}
        for section, line in found.lines()
    ]  # fmt: skip
    if form == "csv":
        lines = [tuple(facts[0]), *(tuple("" if one is None else one for one in row.values()) for row in facts)]
        return _file(as_csv(lines), "text/csv; charset=utf-8", f"month-{text}.csv")
    whole = {"month": text, "place": place.path, "made_at": moment(found.made_at), "figures": facts}
    body = json.dumps(whole | {"rates": _rates(found)}, ensure_ascii=False, indent=1)
    return _file(body.encode(), "application/json; charset=utf-8", f"month-{text}.json")


def _rates(found: Report) -> dict[str, dict[str, int]]:
    return {
        str(which): {"good": rate.good, "n": rate.n, "silent": rate.silent, "least": rate.least}
        for which, rate in zip(Which, found.three, strict=True)
    }
