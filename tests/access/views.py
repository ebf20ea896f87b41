"""Open a page as a viewer, for the tables of pages that admit everybody who is signed in and then ask about a row."""

from __future__ import annotations

from collections.abc import Callable
from operator import attrgetter

from django.contrib.auth.models import AnonymousUser
from django.db.models import Model
from django.test import RequestFactory
from django.urls import resolve, reverse

from mulin.core.gate import Viewer


def page_of_row(name: str, *attributes: str) -> Callable[[Viewer, Model], bool]:
    """A check of whether the page is shown. The attributes of the row are the arguments of its address."""

    def is_shown(viewer: Viewer, row: Model) -> bool:
        request = RequestFactory().get(reverse(name, args=[attrgetter(one)(row) for one in attributes]))
        match = request.resolver_match = resolve(request.path)
        request.viewer, request.user, request.session = viewer, AnonymousUser(), {}
        return match.func(request, **match.kwargs).status_code == 200

    return is_shown
