"""我的这一年: a person's visits, hours, meetings and learning, on a page for her and on paper.

All of it comes from existing records; nothing is scored, and nobody is compared with anybody.
"""

from __future__ import annotations

from datetime import date
from typing import Any
from uuid import UUID

from django.http import Http404, HttpResponse
from django.shortcuts import render
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop
from django.views.decorators.cache import never_cache

from mulin.apps.timebank.paper import build_letterhead
from mulin.apps.timebank.queries.helps import parse_year
from mulin.core import gate
from mulin.core.dates import choose_default_year
from mulin.core.exports.disclosure import Disclosure
from mulin.core.exports.pdf_response import render_pdf_response
from mulin.core.i18n.begun_periods import mark_begun_year
from mulin.core.people.models import Person
from mulin.core.people.queries import get_signed_in_participant
from mulin.core.web.pages import Request, declare_page_access
from mulin.engines import typeset
from mulin.portal.year_parts import build_loans_part, list_year_parts, list_years_with_records


def _format_year_title(year: int, today: date) -> str:
    return mark_begun_year(_("我的 %(year)s 年") % {"year": year}, year, today)


def _render_yearly_summary_pdf(request: Request, person: Person) -> HttpResponse:
    today = timezone.localdate()
    year = parse_year(request.GET.get("year", ""), today)

    blocks: list[Any] = [typeset.Paragraph(_("%(name)s。本记录不评分、不排名。") % {"name": person.name})]
    for part in list_year_parts(person, year, today):
        blocks.append(typeset.Heading(part.title))
        if part.lines:
            blocks.append(typeset.Steps([typeset.Step(line.title, line.detail, "line") for line in part.lines]))
        if part.note:
            blocks.append(typeset.Paragraph(part.note))

    document = typeset.LargePrint(
        title=_format_year_title(year, today), blocks=blocks, printed=today, **build_letterhead(person.place_path)
    )
    discloses = Disclosure([person.uuid], "hours", gettext_noop("打印给本人"))
    return render_pdf_response("large_print", document, file="year", place_path=person.place_path, discloses=discloses)


@declare_page_access(signed_in=True)
@never_cache
def show_my_yearly_summary(request: Request) -> HttpResponse:
    """Show the viewer's own year; in January the last one, until the new one has a record."""
    person = get_signed_in_participant(request.viewer)
    today = timezone.localdate()
    active_years = {year for year in list_years_with_records(person) if year <= today.year}

    requested_year = request.GET.get("year", "")
    if requested_year or today.year in active_years:
        year = parse_year(requested_year, today)
    else:
        year = choose_default_year(today, lambda last_year: last_year in active_years)

    parts = list_year_parts(person, year, today)
    loans = build_loans_part(person, year)
    if loans.lines:
        parts.append(loans)

    context = {
        "title": _format_year_title(year, today),
        "year": year,
        "years": sorted({today.year, today.year - 1, year, *active_years}, reverse=True),
        "parts": parts,
    }
    return render(request, "portal/my_year.html", context)


@declare_page_access(signed_in=True)
@never_cache
def download_my_yearly_summary(request: Request) -> HttpResponse:
    """Return the viewer's yearly summary as a large-print PDF."""
    return _render_yearly_summary_pdf(request, get_signed_in_participant(request.viewer))


@declare_page_access(verb="hours.keep")
def print_resident_yearly_summary(request: Request, uuid: UUID) -> HttpResponse:
    """Return a resident's yearly summary for printing at the counter; the resident can see who printed it."""
    viewer = request.viewer
    person = gate.get_visible_or_404(Person.with_guests.all(), viewer, "read", uuid=uuid)
    if not viewer.can("hours.keep", person.place_path):
        raise Http404
    return _render_yearly_summary_pdf(request, person)
