"""What a resident's phone remembers without an account: her community or estate, and her last telephone.

Families share phones, so it never holds a building or a door. A browser that serves staff remembers nothing, because
the next resident at the counter is somebody else. Apps keep their receipts in cookies of their own.
"""

from __future__ import annotations

from collections.abc import Callable
from datetime import timedelta
from typing import Any

from django.conf import settings
from django.http import HttpRequest, HttpResponse

from mulin.core.access import sessions
from mulin.core.access.models import Login
from mulin.core.people.models import Person
from mulin.core.places.models import Kind, Place
from mulin.core.places.paths import get_community_path, list_path_prefixes
from mulin.core.places.queries import (
    COMMUNITIES,
    CommunitySummary,
    find_latest_successor,
    get_current_community_path,
    list_cached_communities,
)
from mulin.core.registry import Registry
from mulin.core.web.pages import Request

PLACE_COOKIE = "place"
PHONE_COOKIE = "telephone"
COOKIE_LIFETIME = timedelta(days=400)  # the longest that browsers allow
ESTATES = (Kind.COMPOUND, Kind.HAMLET)
_SALT = "mulin.access.phone-memory"

Forgetter = Callable[[Request, HttpResponse], None]
_forgetters: Registry[str, Forgetter] = Registry()


def register_phone_forgetter(name: str, forget: Forgetter) -> None:
    """Register how an app removes what it keeps in a browser, for 清除本机记录."""
    _forgetters.add(name, forget)


def is_signed_in_for_work(request: Request) -> bool:
    """Return whether staff or a unit are signed in; a worker who signs in with a resident's card is a resident."""
    if not isinstance(request.user, Login) or request.session.get(sessions.SIGN_IN_METHOD_KEY) == sessions.CARD:
        return False
    return request.user.kind != Login.Kind.RESIDENT


def is_counter_browser(request: Request) -> bool:
    """Return whether this browser serves staff, also after their session has timed out."""
    if is_signed_in_for_work(request):
        return True
    # In the demo one visitor plays every role in one browser.
    return settings.MULIN_MODE != "demo" and sessions.has_served_staff(request)


def set_lasting_cookie(response: HttpResponse, name: str, value: str) -> None:
    """Store a signed value in the browser, for `read_lasting_cookie`."""
    flags: dict[str, Any] = {"secure": bool(settings.SESSION_COOKIE_SECURE), "httponly": True, "samesite": "Lax"}
    response.set_signed_cookie(name, value, salt=_SALT, max_age=COOKIE_LIFETIME, **flags)


def read_lasting_cookie(request: HttpRequest, name: str) -> str:
    """Return what `set_lasting_cookie` stored, or "" if the cookie is missing or was changed."""
    return request.get_signed_cookie(name, default="", salt=_SALT) or ""


def remember_place(request: Request, response: HttpResponse, place: Place) -> None:
    """Make this phone remember the estate in which a place lies, or else its community."""
    if is_counter_browser(request):
        return

    enclosing_places = Place.objects.filter(path__in=list_path_prefixes(place.path), kind__in=(*COMMUNITIES, *ESTATES))
    if innermost := enclosing_places.order_by("path").last():
        set_lasting_cookie(response, PLACE_COOKIE, innermost.path)


def get_remembered_path(request: HttpRequest) -> str:
    """Return the path of the remembered community or estate as it was stored, or ""; this needs no query."""
    return read_lasting_cookie(request, PLACE_COOKIE)


def _find_remembered_place(request: Request) -> Place | None:
    """Return the remembered community or estate as it is today, after any move or merge."""
    path = get_remembered_path(request)
    stored_place = Place.objects.filter(path=path).first() if path else None
    return find_latest_successor(stored_place) if stored_place else None


def find_own_community(request: Request) -> CommunitySummary | None:
    """Return the community that this phone remembers, else the signed-in resident's, else the only one."""
    place = _find_remembered_place(request)
    path = get_current_community_path(get_community_path(place.path)) if place else request.viewer.home

    communities = list_cached_communities()
    if len(communities) == 1:
        return communities[0]
    return next((community for community in communities if community.path == path), None)


def find_own_estate(request: Request) -> Place | None:
    """Return the estate or hamlet that this phone remembers, else that of the signed-in resident's home."""
    place = _find_remembered_place(request)
    if place and place.kind in ESTATES and place.ended_on is None:
        return place
    if not request.viewer.person:
        return None

    home_path = Person.objects.filter(uuid=request.viewer.person).values_list("place_path", flat=True).first() or ""
    if place and get_community_path(place.path) != get_community_path(home_path):
        return None  # she has chosen another community than her own
    return Place.objects.standing().filter(path__in=list_path_prefixes(home_path), kind__in=ESTATES).first()


def remember_telephone(request: Request, response: HttpResponse, telephone: str) -> None:
    """Make this phone remember the telephone that was last left on a form."""
    if telephone and not is_counter_browser(request):
        set_lasting_cookie(response, PHONE_COOKIE, telephone)


def get_remembered_telephone(request: Request) -> str:
    """Return the last telephone, or ""; a page shows only its last four digits."""
    return "" if is_counter_browser(request) else read_lasting_cookie(request, PHONE_COOKIE)


def forget_everything(request: Request, response: HttpResponse) -> None:
    """Remove the place, the telephone and every app's receipts from this browser."""
    for name in (PLACE_COOKIE, PHONE_COOKIE):
        response.delete_cookie(name, samesite="Lax")
    for forget in _forgetters.values():
        forget(request, response)
