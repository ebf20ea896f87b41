"""The `declare_page_access` decorator, by which every view declares who may open it; a URL without it fails a test.

A page that a visitor may not see answers 404; an anonymous visitor is sent to the sign-in page first.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from functools import wraps
from typing import Any

from django.conf import settings
from django.contrib.auth.views import redirect_to_login
from django.core.exceptions import BadRequest
from django.db import DataError
from django.http import Http404, HttpRequest, HttpResponse, HttpResponseNotAllowed
from django.urls import Resolver404

from mulin.core.forms.confirmations import list_posted_confirmations
from mulin.core.gate import ANONYMOUS, Viewer
from mulin.core.web.routes import resolve_route

View = Callable[..., HttpResponse]


class Request(HttpRequest):
    """An `HttpRequest` to which the middleware has added its `viewer`."""

    viewer: Viewer


class SignedOut(Http404):
    """Raised when a form is posted to a page that needs a sign-in and the visitor is no longer signed in."""


@dataclass(frozen=True)
class PageAccess:
    """Who may open a page: everybody, any signed-in user, a unit's staff, or holders of a permission."""

    everybody: bool = False
    signed_in: bool = False
    unit: bool = False
    verb: str = ""
    methods: tuple[str, ...] = ("GET", "HEAD")
    or_verb: str = ""
    program: bool = False

    def admits(self, viewer: Viewer) -> bool:
        """Return whether the viewer may open the page; row-level policies then decide which rows are visible."""
        if self.everybody:
            return True
        if self.verb:
            if viewer.can_somewhere(self.verb):
                return True
            return bool(self.or_verb) and viewer.can_somewhere(self.or_verb)
        if self.unit:
            return bool(viewer.groups)
        return self.signed_in and bool(viewer.ref)


@contextmanager
def _nul_as_bad_request(request: HttpRequest) -> Iterator[None]:
    """Answer 400 rather than 500 when PostgreSQL rejects a NUL that a view passed on from the request."""
    try:
        yield
    except DataError as error:
        if any("%00" in parameters.urlencode() for parameters in (request.GET, request.POST)):
            raise BadRequest from error
        raise


def _turn_visitor_away(request: Request) -> HttpResponse:
    """Raise 404 for a signed-in visitor; send an anonymous one to sign in, or raise `SignedOut` for a posted form."""
    if request.viewer.ref:
        raise Http404
    if request.method in {"GET", "HEAD"}:
        return redirect_to_login(request.get_full_path(), settings.LOGIN_URL)
    raise SignedOut


def declare_page_access(
    *,
    everybody: bool = False,
    signed_in: bool = False,
    unit: bool = False,
    verb: str = "",
    or_verb: str = "",
    get: bool = True,
    post: bool = False,
    program: bool = False,
) -> Callable[[View], View]:
    """Decorate a view with who may open it and whether it accepts GET, POST or both.

    `program` is for endpoints that programs call: the viewer is anonymous whatever cookies are sent, and
    a key says what may be done. As cookies are ignored, no CSRF token is needed.
    """
    get_methods = ("GET", "HEAD") if get else ()
    post_methods = ("POST",) if post else ()
    methods = (*get_methods, *post_methods)
    admission = PageAccess(
        everybody=everybody,
        signed_in=signed_in,
        unit=unit,
        verb=verb,
        or_verb=or_verb,
        methods=methods,
        program=program,
    )

    def decorate_view(view: View) -> View:
        @wraps(view)
        def check_access_and_call_view(request: Request, *args: Any, **kwargs: Any) -> HttpResponse:
            if request.method not in admission.methods:
                return HttpResponseNotAllowed(admission.methods)
            if any("\x00" in value for value in kwargs.values() if isinstance(value, str)):
                raise Http404  # no identifier contains NUL, and PostgreSQL rejects it
            if program:
                request.viewer = ANONYMOUS

            viewer = request.viewer
            if not admission.admits(viewer):
                return _turn_visitor_away(request)

            if not program:
                # The copy also replaces the middleware's lazy proxies, which slow a page's hundreds of questions.
                request.viewer = viewer.with_confirmations(*list_posted_confirmations(request.POST))

            # `slips` are the receipts that the visitor has opened. Read first: the view may sign in or out.
            is_identified = bool(viewer.ref or viewer.slips)
            with _nul_as_bad_request(request):
                response = view(request, *args, **kwargs)

            if is_identified:  # on a shared computer, Back must show nothing after signing out
                response.headers.setdefault("Cache-Control", "private, no-store")
            elif request.method != "POST":  # cached, but revalidated each time
                response.headers.setdefault("Cache-Control", "no-cache")

            return response

        check_access_and_call_view.admission = admission  # type: ignore[attr-defined]
        check_access_and_call_view.csrf_exempt = program  # type: ignore[attr-defined]
        return check_access_and_call_view

    return decorate_view


def allow_large_file(megabytes: int, refuse: Callable[[Request], HttpResponse]) -> Callable[[View], View]:
    """Raise a view's upload limit for visitors who may open it; `refuse` answers a file over that limit."""

    def set_upload_limit(view: View) -> View:
        view.large_file = (megabytes * 2**20, refuse)  # type: ignore[attr-defined]
        return view

    return set_upload_limit


def may_open_url(path: str, viewer: Viewer) -> bool:
    """Return whether the viewer may open the page at a local URL, so that links to forbidden pages can be hidden."""
    return _get_page_access(path).admits(viewer)


def lacks_permission_for_url(url: str, viewer: Viewer) -> bool:
    """Return whether a URL is that of a page whose permission the viewer does not hold; signing in is none."""
    try:
        admission = _get_page_access(url)
    except Resolver404:
        return False
    return bool(admission.verb) and not admission.admits(viewer)


def _get_page_access(url: str) -> PageAccess:
    admission: PageAccess = vars(resolve_route(url).view)["admission"]  # set by `declare_page_access`
    return admission
