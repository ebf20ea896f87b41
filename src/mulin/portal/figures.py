"""The page that recounts a figure quoted in a text (怎么数出来的) and lists the threads behind it."""

from __future__ import annotations

from datetime import date

from django.core.paginator import Paginator
from django.http import Http404, HttpResponse
from django.shortcuts import render

from mulin.core import gate
from mulin.core.places.models import Place
from mulin.core.places.queries import clean_public_place_path
from mulin.core.records import figures
from mulin.core.web.pages import Request, declare_page_access
from mulin.portal.public_pages import get_thread_link

PAGE_SIZE = 20
FIRST_YEAR = 2000
LAST_YEAR = 2100


def _parse_day_or_404(text: str) -> date:
    try:
        day = date.fromisoformat(text)
    except ValueError as error:
        raise Http404 from error
    if not FIRST_YEAR <= day.year < LAST_YEAR:
        raise Http404
    return day


@declare_page_access(everybody=True)
def show_cited_statistic(request: Request, key: str) -> HttpResponse:
    """Show one statistic for a place and date range, with the counted threads that the visitor may see."""
    figure = figures.find_quotable_figure(key)
    path = clean_public_place_path(request.GET.get("place", ""))
    place = Place.objects.filter(path=path).first()
    if figure is None or place is None:
        raise Http404

    since = _parse_day_or_404(request.GET.get("since", ""))
    until = _parse_day_or_404(request.GET.get("until", ""))
    page = None
    if figure.rows is not None:
        threads = gate.filter_visible(figure.rows(path, since, until), request.viewer, "list")
        page = Paginator(threads.order_by("-opened_at", "-pk"), PAGE_SIZE).get_page(request.GET.get("page"))

    context = {
        "figure": figure,
        "number": figure.ask(path, since, until),
        "caveats": figure.count_caveats(path, since, until),
        "place": place,
        "since": since,
        "until": until,
        "page": page,
        "rows": [(thread, get_thread_link(thread)) for thread in page or ()],
    }
    return render(request, "portal/figure.html", context)
