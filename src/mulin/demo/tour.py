"""The demo's tour (/tour/): the list of its stops, and the opening of one.

A cookie says that the visitor is on the tour, and in which stop's role. Only a POST with a CSRF token begins the
tour. From then on the cookie, which no other site can have sent, lets `tour_bar` open a stop without a token: each
sign-in changes the token, so a button pressed twice would be refused.
"""

from __future__ import annotations

from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.views.decorators.cache import never_cache

from mulin.core.web.pages import Request, declare_page_access
from mulin.demo.start_page import get_built_demo_or_404, require_demo_mode
from mulin.demo.tour_stops import EVERYDAY_STOPS, STORY_STOPS, TourStop, find_tour_stop

STOP_COOKIE = "tour"
STOP_PARAMETER = "tour"  # in the address of a stop's own page
STOPS_CONTEXT = {"story_stops": STORY_STOPS, "everyday_stops": EVERYDAY_STOPS}


@declare_page_access(everybody=True, post=True)
@require_demo_mode
@never_cache  # the browser's back button must not bring back an old CSRF token
def show_tour(request: Request) -> HttpResponse:
    """Show the tour; a POST opens the stop whose button was pressed."""
    get_built_demo_or_404()
    if request.method != "POST":
        return render(request, "demo/tour.html", STOPS_CONTEXT)

    stop = find_tour_stop(request.POST.get("stop"))
    if stop is None:
        raise Http404
    return open_tour_stop(request, stop)


def open_tour_stop(request: Request, stop: TourStop) -> HttpResponse:
    """Put the visitor into a stop's role, and redirect to its page."""
    path = stop.enter(request)
    response = redirect(f"{path}?{STOP_PARAMETER}={stop.key}")
    # Strict, so that no link on another site changes the visitor's role.
    response.set_cookie(STOP_COOKIE, stop.key, httponly=True, samesite="Strict")
    return response
