"""Browser sessions: signing in, and time limits.

A staff session lasts eight hours in all, and half an hour when idle. The time of the last request is
kept in a signed cookie bound to the session, so that reading a page writes nothing to the database.
"""

from __future__ import annotations

from datetime import UTC, datetime, timedelta
from typing import Any

from django.conf import settings
from django.contrib import auth
from django.contrib.sessions.middleware import SessionMiddleware as DjangoSessionMiddleware
from django.core.signing import BadSignature, Signer
from django.http import Http404, HttpRequest, HttpResponse
from django.utils import timezone
from django.utils.cache import patch_vary_headers
from django.utils.crypto import constant_time_compare
from django_otp import DEVICE_ID_SESSION_KEY
from django_otp import login as otp_login

from mulin.core import clock
from mulin.core.access import tokens
from mulin.core.access.models import Login, SecondFactor

SIGN_IN_METHOD_KEY = "access.how"
SINCE = "access.since"
_CLOCK_WAS_BEHIND = "access.clock_was_behind"
CARD_SHOWN = "access.card_shown"  # the uuid of the card whose PIN opened the session
CARD = "card"
DEMO = "demo"
LINK = "link"
PASSWORD = "password"  # noqa: S105 - a way of signing in
BACKEND = "mulin.core.access.backend.LoginBackend"
LAST_SEEN_REFRESH_SECONDS = 60  # the last-seen cookie is rewritten at most this often
WARNING = timedelta(days=1)  # how long before its end a session shows a warning
WARNING_PART = 8  # a short session shows the warning in its last eighth instead

# (total limit, idle limit)
LIMITS: dict[str, tuple[timedelta, timedelta | None]] = {
    Login.Kind.STAFF: (timedelta(hours=8), timedelta(minutes=30)),
    Login.Kind.UNIT: (timedelta(hours=12), None),
    Login.Kind.RESIDENT: (timedelta(days=14), None),
}


class SessionMiddleware(DjangoSessionMiddleware):
    """Django's session middleware, changed not to delete the cookie of a session that no longer exists.

    The browser also sends requests by itself (the diary checks for a newer service worker). Such a request
    may carry an old session key; deleting the cookie in its response would sign out whoever signed in since.
    """

    def process_response(self, request: HttpRequest, response: HttpResponse) -> HttpResponse:
        """Leave the session cookie alone unless this request itself ended the session."""
        if request.session.is_empty() and not request.session.modified:
            if request.session.accessed:
                patch_vary_headers(response, ("Cookie",))
            return response
        return super().process_response(request, response)


def get_session_time_limits(kind: str) -> tuple[timedelta, timedelta | None]:
    """Return the total and idle time limits for a kind of login; `MULIN_SESSIONS` may override them."""
    overrides: dict[str, tuple[timedelta, timedelta | None]] = getattr(settings, "MULIN_SESSIONS", {})
    return overrides.get(kind) or LIMITS[kind]


def start_session(request: HttpRequest, login: Login, *, method: str, factor: SecondFactor | None = None) -> None:
    """Sign a login in under a new session key, keeping nothing of the old session: the computer may be shared."""
    request.session.flush()
    auth.login(request, login, backend=BACKEND)
    if factor is not None:
        otp_login(request, factor)

    request.session[SIGN_IN_METHOD_KEY] = method
    total_limit, _idle_limit = get_session_time_limits(login.kind)
    request.session.set_expiry(int(total_limit.total_seconds()))


def on_user_logged_in(request: HttpRequest, **_: Any) -> None:
    """Store the start time in the session, however the user signed in."""
    request.session[SINCE] = int(timezone.now().timestamp())
    if clock.is_clock_behind():
        request.session[_CLOCK_WAS_BEHIND] = True


def sign_in_as_demo_user(request: HttpRequest, login: Login) -> None:
    """Sign in as one of the demo's fictional people; raise 404 outside demo mode."""
    if settings.MULIN_MODE != "demo":
        raise Http404
    start_session(request, login, method=DEMO)


def is_session_expired(request: HttpRequest, login: Login, *, now: datetime) -> bool:
    """Return whether the session has passed its total or idle time limit."""
    total_limit, idle_limit = get_session_time_limits(login.kind)
    signed_in_at = int(request.session.get(SINCE, 0))
    timestamp = now.timestamp()
    if timestamp - signed_in_at >= total_limit.total_seconds():
        return True

    # A clock that went back would otherwise revive old sessions, or keep one alive for a year.
    if signed_in_at - timestamp > clock.TOLERANCE.total_seconds() and clock.load_clock_state():
        return True
    if _CLOCK_WAS_BEHIND not in request.session and clock.is_clock_behind():
        return True
    if idle_limit is None:
        return False

    last_active_at = max(signed_in_at, _read_last_request_time(request))
    return timestamp - last_active_at >= idle_limit.total_seconds()


def find_imminent_session_end(request: HttpRequest, *, now: datetime) -> datetime | None:
    """Return when the session reaches its total time limit, if near enough for a warning; otherwise None."""
    login = getattr(request, "user", None)
    if not isinstance(login, Login) or SINCE not in request.session:
        return None

    total_limit, _idle_limit = get_session_time_limits(login.kind)
    ends_at = datetime.fromtimestamp(request.session[SINCE], UTC) + total_limit
    warning_period = min(WARNING, total_limit / WARNING_PART)
    return ends_at if ends_at - now <= warning_period else None


def get_idle_timeout_seconds(request: HttpRequest) -> int:
    """Return how many idle seconds the session is sure to survive; 0 if it has no idle limit."""
    login = getattr(request, "user", None)
    if not isinstance(login, Login):
        return 0

    _total_limit, idle_limit = get_session_time_limits(login.kind)
    if not idle_limit:
        return 0
    # The last-seen cookie may be up to one refresh interval behind.
    return max(int(idle_limit.total_seconds()) - LAST_SEEN_REFRESH_SECONDS, LAST_SEEN_REFRESH_SECONDS)


def is_privileged_session(request: HttpRequest, login: Login) -> bool:
    """Return whether the session may use its roles and units: never after card sign-in; staff need TOTP."""
    if request.session.get(SIGN_IN_METHOD_KEY) == CARD:
        return False
    if login.kind != Login.Kind.STAFF or settings.MULIN_MODE == "demo":
        return True

    verified_device = str(request.session.get(DEVICE_ID_SESSION_KEY, ""))  # such as "otp_totp.totpdevice/7"
    _model_label, _slash, verified_device_id = verified_device.rpartition("/")
    return verified_device_id != "" and verified_device_id == str(login.factor)


def _get_last_seen_cookie_name() -> str:
    return "__Host-seen" if settings.SESSION_COOKIE_SECURE else "seen"


def _build_last_seen_cookie_values(request: HttpRequest, timestamp: int) -> list[str]:
    """Return the unsigned last-seen cookie value, "timestamp.MAC", under the current and then each former secret key.

    The MAC is computed from the session key alone, so it ties the cookie to this session without revealing that key.
    It does not protect the timestamp; `set_last_seen_cookie` signs the whole value for that.
    """
    return [f"{timestamp}.{mac}" for mac in tokens.compute_macs_for_all_keys("seen", request.session.session_key or "")]


def _read_last_request_time(request: HttpRequest) -> int:
    """Return the time of the session's last request from its cookie; 0 without a valid cookie."""
    try:
        value = Signer(salt="mulin.access.seen").unsign(request.COOKIES.get(_get_last_seen_cookie_name(), ""))
    except BadSignature:
        return 0

    timestamp_text, _dot, _mac = value.partition(".")
    timestamp = int(timestamp_text)
    valid_values = _build_last_seen_cookie_values(request, timestamp)
    is_for_this_session = any(constant_time_compare(value, valid_value) for valid_value in valid_values)
    return timestamp if is_for_this_session else 0


def has_served_staff(request: HttpRequest) -> bool:
    """Return whether staff have worked in this browser since it was opened, whether or not they are signed in now."""
    return _get_last_seen_cookie_name() in request.COOKIES


def set_last_seen_cookie(request: HttpRequest, response: HttpResponse) -> None:
    """Write the time of this request into the last-seen cookie, for logins with an idle limit.

    The middleware calls this after the view. If nothing has read the session by then, it is not loaded just for
    this, and the request does not count as activity.
    """
    if not request.session.accessed or SINCE not in request.session:
        return

    user = request.user
    if not isinstance(user, Login):
        return
    _total_limit, idle_limit = get_session_time_limits(user.kind)
    if idle_limit is None:
        return

    timestamp = int(timezone.now().timestamp())
    last_seen_at = max(_read_last_request_time(request), 0)  # 0 without a valid cookie, so that one is written
    if timestamp - last_seen_at < LAST_SEEN_REFRESH_SECONDS:
        return

    current_value, *_under_former_keys = _build_last_seen_cookie_values(request, timestamp)
    response.set_cookie(
        _get_last_seen_cookie_name(),
        Signer(salt="mulin.access.seen").sign(current_value),
        secure=bool(settings.SESSION_COOKIE_SECURE),
        httponly=True,
        samesite="Lax",
    )
