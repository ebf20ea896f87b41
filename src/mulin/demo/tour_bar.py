"""The tour's bar, with the stop's caption, a back and a next, above every page that a visitor on the tour opens.

It is added to the finished page, so no template of the product knows of it and no cache of the server holds it.
"""

from __future__ import annotations

import re
from collections.abc import Callable

from django.conf import settings
from django.core.exceptions import MiddlewareNotUsed
from django.http import HttpResponse
from django.template.loader import render_to_string
from django.templatetags.static import static
from django.urls import reverse
from django.utils.cache import add_never_cache_headers
from django.utils.html import format_html

from mulin.core.web.pages import Request
from mulin.demo.tour import STOP_COOKIE, STOP_PARAMETER, open_tour_stop
from mulin.demo.tour_stops import STOPS, TourStop, find_tour_stop

# The bar follows the link that skips to the content. Printouts and parts of pages have no such link, and so no bar.
SKIP_LINK = re.compile(r'<a class="skip".*?</a>')


class TourBarMiddleware:
    """Middleware that leads a visitor on the tour from stop to stop; it is loaded only in demo mode."""

    def __init__(self, get_response: Callable[[Request], HttpResponse]) -> None:
        if settings.MULIN_MODE != "demo":
            raise MiddlewareNotUsed
        self.get_response = get_response

    def __call__(self, request: Request) -> HttpResponse:
        current_stop = find_tour_stop(request.COOKIES.get(STOP_COOKIE))
        if current_stop is None:
            return self.get_response(request)

        if request.path == reverse("tour"):
            return self._serve_tour_page(request)

        named_stop = find_tour_stop(request.GET.get(STOP_PARAMETER))
        is_own_page = named_stop == current_stop
        if named_stop is not None and not is_own_page and request.method == "GET":
            return open_tour_stop(request, named_stop)  # the browser's history led to another stop's page

        response = self.get_response(request)
        if request.path == reverse("demo"):  # whoever chooses a role of her own has left the tour
            response.delete_cookie(STOP_COOKIE, samesite="Strict")
        else:
            _add_tour_bar(response, current_stop, is_own_page=is_own_page)
        return response

    def _serve_tour_page(self, request: Request) -> HttpResponse:
        """Open the stop that a link of the bar or a button of the list names; else show the list."""
        stop = find_tour_stop(request.GET.get(STOP_PARAMETER) or request.POST.get("stop"))
        if stop is None:
            return self.get_response(request)
        return open_tour_stop(request, stop)


def _add_tour_bar(response: HttpResponse, stop: TourStop, *, is_own_page: bool) -> None:
    if response.streaming or not response.get("Content-Type", "").startswith("text/html"):
        return

    page = response.content.decode(response.charset)
    skip_link = SKIP_LINK.search(page)
    if skip_link is None:
        return

    bar = _render_tour_bar(stop, is_own_page=is_own_page)
    page = page[: skip_link.end()] + bar + page[skip_link.end() :]
    style_link = format_html('<link rel="stylesheet" href="{}">', static("demo/tour_bar.css"))
    response.content = page.replace("</head>", f"{style_link}</head>", 1)
    add_never_cache_headers(response)  # so that the browser's back button asks again, and gets the stop's role


def _render_tour_bar(stop: TourStop, *, is_own_page: bool) -> str:
    index = STOPS.index(stop)
    context = {
        "stop": stop,
        "is_own_page": is_own_page,
        "number": index + 1,
        "count": len(STOPS),
        "previous_stop": STOPS[index - 1] if index > 0 else None,
        "next_stop": STOPS[index + 1] if index + 1 < len(STOPS) else None,
    }
    return render_to_string("demo/tour_bar.html", context)
