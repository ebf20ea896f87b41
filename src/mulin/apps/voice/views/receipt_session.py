"""What a browser keeps of its receipts: a week of full access in the session, and a cookie that lasts.

The session shows a resident's own words. The cookie outlives it and only allows following, evaluating and adding to
reports, because whoever picks up the family's phone next has it too. Both end when the receipt is replaced.

A slip is a receipt, and a tag tells one issue of a receipt from the next. A view changes the cookie by setting
`request.remembered_reports`, which `ReceiptMiddleware` then writes.
"""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime, timedelta

from django.conf import settings
from django.http import HttpResponse
from django.utils import timezone
from django.utils.functional import SimpleLazyObject

from mulin.apps.voice.models import Voice
from mulin.apps.voice.queries.own_reports import list_own_voices
from mulin.apps.voice.queries.receipt_tags import compute_receipt_tag, is_tag_valid
from mulin.core.access.phone_memory import COOKIE_LIFETIME, is_counter_browser, is_signed_in_for_work
from mulin.core.access.viewers import RECEIPTS_SESSION_KEY
from mulin.core.gate import Viewer
from mulin.core.web.pages import Request

# Form tokens by receipt number. A new receipt's secret is derived from its token, so it can be shown again.
FORM_TOKENS_SESSION_KEY = "slip-keys"
OPENED_AT_SESSION_KEY = "slips-opened"  # when each secret was made or typed
TAGS = "slip-tags"  # session key: which issue of each receipt that was
FULL_ACCESS_TIME = timedelta(days=7)  # long enough to read an answer, which is as private as the speaker's words

COOKIE_SALT = "mulin.voice.remembered"
MAX_REMEMBERED = 40  # about 1.6 KB of a cookie's 4


def _get_cookie_name() -> str:
    return "__Host-reports" if settings.SESSION_COOKIE_SECURE else "reports"


def _read_remembered_tags(request: Request) -> dict[str, str]:
    """Return the tags in this browser's cookie by report number, oldest first."""
    pending: dict[str, str] | None = getattr(request, "remembered_reports", None)
    if pending is not None:
        return pending
    cookie = request.get_signed_cookie(_get_cookie_name(), default="", salt=COOKIE_SALT) or ""
    # `ReceiptMiddleware` writes the cookie as "number.tag_number.tag".
    return dict(pair.split(".") for pair in cookie.split("_") if pair)


def remember_report_on_phone(request: Request, number: str, tag: str) -> None:
    """Add a report to this browser's cookie, unless it is a counter's."""
    if is_counter_browser(request):
        return

    tags = _read_remembered_tags(request)
    entries = [(other_number, other_tag) for other_number, other_tag in tags.items() if other_number != number]
    entries.append((number, tag))
    request.remembered_reports = dict(entries[-MAX_REMEMBERED:])  # type: ignore[attr-defined]


def remember_receipt_in_session(request: Request, number: str, *, key: str = "") -> None:
    """Let this browser act as a receipt's holder; with the form token, the next page can show its secret."""
    session = request.session
    receipt_mac = Voice.objects.values_list("slip_mac", flat=True).get(thread__number=number)
    tag = compute_receipt_tag(receipt_mac)

    session[RECEIPTS_SESSION_KEY] = sorted({*session.get(RECEIPTS_SESSION_KEY, ()), number})
    session[OPENED_AT_SESSION_KEY] = {**session.get(OPENED_AT_SESSION_KEY, {}), number: timezone.now().isoformat()}
    session[TAGS] = {**session.get(TAGS, {}), number: tag}
    if key:
        session[FORM_TOKENS_SESSION_KEY] = {**session.get(FORM_TOKENS_SESSION_KEY, {}), number: key}
    remember_report_on_phone(request, number, tag)


def list_remembered_voices(request: Request) -> list[Voice]:
    """Return the reports in this browser's cookie whose receipt or link still holds, the latest first."""
    tags = _read_remembered_tags(request)
    if not tags or is_signed_in_for_work(request):
        return []
    voices = Voice.objects.filter(thread__number__in=tags).exclude(state__in=Voice.GONE)
    voices = voices.select_related("thread", "speaker").order_by("-pk")
    return [voice for voice in voices if is_tag_valid(voice, tags[voice.thread.number])]


def build_phone_viewer(request: Request) -> Viewer:
    """Return the viewer with the reports in the cookie added to its `slips`, as if their receipts had been opened.

    Nothing in the returned viewer limits it to what the cookie allows. Callers must therefore check `request.viewer`
    instead before they show, publish or erase the speaker's words.
    """
    remembered = {voice.thread.number for voice in list_remembered_voices(request)}
    return request.viewer.with_slips(request.viewer.slips | remembered)


def list_visitor_voices(request: Request) -> list[Voice]:
    """Return the latest reports of the signed-in resident and of this phone."""
    viewer = build_phone_viewer(request)
    if is_signed_in_for_work(request):  # a worker's browser holds the receipts of residents who came to the counter
        viewer = viewer.with_slips(frozenset())
    return list_own_voices(viewer)


def _drop_receipts_from_session(request: Request, numbers: frozenset[str]) -> None:
    session = request.session
    session[RECEIPTS_SESSION_KEY] = sorted(set(session.get(RECEIPTS_SESSION_KEY, ())) - numbers)
    for name in (OPENED_AT_SESSION_KEY, TAGS, FORM_TOKENS_SESSION_KEY):
        session[name] = {number: value for number, value in session.get(name, {}).items() if number not in numbers}


def forget_reports_on_phone(request: Request) -> None:
    """Remove every receipt from this browser's session and cookie; the reports themselves go on."""
    if request.viewer.slips:
        _drop_receipts_from_session(request, request.viewer.slips)
    request.remembered_reports = {}  # type: ignore[attr-defined]


def _find_lapsed_receipts(request: Request) -> frozenset[str]:
    """Return the session's receipts that were opened too long ago, or have been replaced or voided since."""
    oldest = timezone.now() - FULL_ACCESS_TIME
    opened = request.session.get(OPENED_AT_SESSION_KEY, {})
    lapsed = {number for number, moment in opened.items() if datetime.fromisoformat(moment) <= oldest}

    if tags := request.session.get(TAGS):
        macs = Voice.objects.filter(thread__number__in=tags).values_list("thread__number", "slip_mac")
        lapsed |= {number for number, mac in macs if compute_receipt_tag(mac) != tags[number]}
    return frozenset(lapsed)


class ReceiptMiddleware:
    """Middleware that takes lapsed receipts from `request.viewer` and writes the cookie of remembered reports."""

    def __init__(self, get_response: Callable[[Request], HttpResponse]) -> None:
        self.get_response = get_response

    def __call__(self, request: Request) -> HttpResponse:
        viewer = request.viewer

        def load_viewer() -> Viewer:
            lapsed = _find_lapsed_receipts(request) if viewer.slips else frozenset()
            if not lapsed:
                return viewer
            _drop_receipts_from_session(request, lapsed)
            return viewer.with_slips(viewer.slips - lapsed)

        request.viewer = SimpleLazyObject(load_viewer)  # type: ignore[assignment]
        response = self.get_response(request)

        # None: the view left the cookie as it was. Empty: it forgot every report.
        tags: dict[str, str] | None = getattr(request, "remembered_reports", None)
        if tags:
            response.set_signed_cookie(
                _get_cookie_name(),
                "_".join(f"{number}.{tag}" for number, tag in tags.items()),
                salt=COOKIE_SALT,
                max_age=COOKIE_LIFETIME,
                secure=bool(settings.SESSION_COOKIE_SECURE),
                httponly=True,
                samesite="Lax",
            )
        elif tags is not None:
            response.delete_cookie(_get_cookie_name(), samesite="Lax")
        return response
