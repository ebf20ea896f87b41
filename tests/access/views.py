"""Open a page as a viewer, for the tables of pages that admit everybody who is signed in and then ask about a row."""

from __future__ import annotations

from collections.abc import Callable
from operator import attrgetter

from django.contrib.auth.models import AnonymousUser
from django.contrib.messages.storage import default_storage
from django.db import transaction
from django.db.models import Model
from django.http import HttpResponse
from django.test import RequestFactory
from django.urls import resolve, reverse

from mulin.core.gate import Viewer


def page_of_row(name: str, *attributes: str) -> Callable[[Viewer, Model], bool]:
    """A check of whether the page is shown. The attributes of the row are the arguments of its address."""

    def is_shown(viewer: Viewer, row: Model) -> bool:
        url = reverse(name, args=[attrgetter(attribute)(row) for attribute in attributes])
        return send_request(viewer, url).status_code == 200

    return is_shown


def passes_checks(
    name: str, *attributes: str, last: str = "", query: str = "", post: dict[str, str] | None = None
) -> Callable[[Viewer, Model], bool]:
    """A check of whether the view gets past its permission checks, whatever it then answers. Nothing stays written.

    A view refuses a visitor who is not signed in with a redirect to the sign-in page, for which the check returns
    False. It refuses others by raising `Http404`, which is not caught here: `access_table` counts it as a no.

    `name` is the URL name, and the row's `attributes` are its arguments. `last` is a fixed last argument of the
    address. With `post`, that form is sent.
    """

    def passes(viewer: Viewer, row: Model) -> bool:
        arguments = [attrgetter(attribute)(row) for attribute in attributes]
        if last:
            arguments.append(last)

        path = reverse(name, args=arguments)
        response = send_request(viewer, f"{path}?{query}", post, keep=False)
        is_sent_to_sign_in = response.get("Location", "").startswith("/in/")
        return not is_sent_to_sign_in

    return passes


def send_request(
    viewer: Viewer, address: str, post: dict[str, str] | None = None, *, keep: bool = True
) -> HttpResponse:
    """Call the view of an address as the viewer. Without `keep`, what it writes is rolled back."""
    request = RequestFactory().get(address) if post is None else RequestFactory().post(address, post)
    match = resolve(request.path)
    request.resolver_match = match
    request.viewer = viewer
    request.user = AnonymousUser()
    request.session = {}
    request._messages = default_storage(request)
    with transaction.atomic():
        response = match.func(request, **match.kwargs)
        transaction.set_rollback(not keep)

    return response
