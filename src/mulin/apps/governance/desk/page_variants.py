"""Choosing between the staff version and the public version of a page."""

from __future__ import annotations

from django.utils.translation import gettext as _

from mulin.core.places.models import Place
from mulin.core.web.pages import Request
from mulin.core.workbench import Link

STAFF_PERMISSIONS = ("voice.record", "meeting.call", "office.see")


def wants_staff_page(request: Request, place: Place | None = None) -> bool:
    """Return whether the viewer works at the place (anywhere, if None) and has not asked for `?view=public`."""
    viewer = request.viewer
    if place:
        is_staff = any(viewer.can(verb, place.path) for verb in STAFF_PERMISSIONS)
    else:
        is_staff = any(viewer.can_somewhere(verb) for verb in STAFF_PERMISSIONS)
    return is_staff and request.GET.get("view") != "public"


def build_public_page_link(request: Request) -> Link:
    """Return the link to the current page as residents see it."""
    return Link(_("预览公开页面"), f"{request.path}?view=public", "eye")
