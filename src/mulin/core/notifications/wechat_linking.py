"""Linking a resident's WeChat. Nobody knows their own openid, so they open a short-lived link inside WeChat."""

from __future__ import annotations

from datetime import timedelta

from django.core import signing
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.views.decorators.cache import never_cache

from mulin.core.gate import Viewer
from mulin.core.notifications import actions, backends
from mulin.core.notifications.models import Wish
from mulin.core.people.former_residents import build_taking_part_filter
from mulin.core.people.models import Person
from mulin.core.web.pages import Request, declare_page_access

SALT = "notifications.wechat"
LINK_LIFETIME = timedelta(minutes=15)
TEMPLATE = "notifications/wechat.html"


def _get_preference_version(person: Person) -> str:
    """Return a value that changes with each saved preference, so that a link works only once."""
    return str(Wish.objects.filter(person=person).values_list("set_at", flat=True).first())


def _build_linking_url(request: Request, token: str) -> str:
    return request.build_absolute_uri(reverse("notifications:wechat", query={"t": token}))


def build_wechat_link(request: Request, person: Person) -> str:
    """Return a signed URL that links a person's WeChat, or "" if the gateway needs no linking."""
    if backends.find_wechat_oauth_backend() is None:
        return ""
    token = signing.dumps([person.uuid.hex, request.viewer.ref, _get_preference_version(person)], salt=SALT)
    return _build_linking_url(request, token)


def _resolve_link_token(token: str) -> tuple[Person, Viewer] | None:
    try:
        uuid, ref, version = signing.loads(token, salt=SALT, max_age=LINK_LIFETIME)
    except signing.BadSignature:
        return None

    person = Person.with_guests.filter(build_taking_part_filter(), uuid=uuid).first()
    if person is None or _get_preference_version(person) != version:
        return None
    return person, Viewer(ref=ref, person=str(person.uuid))


@declare_page_access(everybody=True, post=True)
@never_cache
def link_wechat_account(request: Request) -> HttpResponse:
    """Send the visitor to WeChat for an OAuth code, ask for confirmation, then store the openid."""
    token = request.GET.get("t", "")
    code = request.GET.get("code", "")
    gateway = backends.find_wechat_oauth_backend()
    holder = _resolve_link_token(token)
    if gateway is None or holder is None:
        return render(request, TEMPLATE, {"state": "expired"})
    if not code:
        return redirect(gateway.authorize_url(_build_linking_url(request, token)))

    person, by = holder
    if request.method != "POST":
        # Whoever holds the link sees this page without signing in; it shows only the surname.
        return render(request, TEMPLATE, {"state": "ask", "surname": person.name[:1]})

    try:
        openid = gateway.openid(code)
    except OSError:
        return render(request, TEMPLATE, {"state": "failed", "again": _build_linking_url(request, token)}, status=422)

    actions.switch_to_wechat_notifications(person=person, openid=openid, by=by, now=timezone.now())
    return render(request, TEMPLATE, {"state": "linked"})
