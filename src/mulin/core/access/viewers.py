"""The middleware and functions that make a `gate.Viewer` from the session."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Sequence
from datetime import date
from functools import cache, lru_cache, partial
from http import HTTPStatus
from operator import attrgetter
from typing import NamedTuple

from django.contrib import auth, messages
from django.db.models import QuerySet
from django.http import Http404, HttpRequest, HttpResponse
from django.utils import timezone
from django.utils.functional import SimpleLazyObject

from mulin.core.access import sessions
from mulin.core.access.capabilities import ROLES, SECRETARY_ALONE
from mulin.core.access.models import Login, RoleGrant
from mulin.core.dates import to_local_date
from mulin.core.forms.public_text import use_detail_finder
from mulin.core.gate import ANONYMOUS, Grant, Viewer
from mulin.core.parsing.personal_details import PersonalDetail
from mulin.core.people.matching.remarks import show_remarks_with
from mulin.core.people.queries.details_in_text import find_personal_details
from mulin.core.places.queries import get_community_path, is_community_alone, map_merged_communities

RECEIPTS_SESSION_KEY = "slips"  # session key: numbers whose secret was shown in this visit

_RECORDS_OF_A_LOGIN = ("person", "person__merged_into", "resident", "resident__merged_into")
_VIEWER_COLUMNS = (
    "uuid",
    "display_name",
    "group__uuid",
    *(f"{record}__{column}" for record in _RECORDS_OF_A_LOGIN for column in ("uuid", "guest", "place_path")),
)


@lru_cache(1)
def _get_current_roles_queryset(today: date) -> QuerySet[RoleGrant, tuple[str, str]]:
    """Return the queryset of a day's role grants; cached, as every staff page needs it. Only copies are run."""
    return RoleGrant.objects.current(today).values_list("role", "place__path")


def build_login_viewer(
    login: Login, *, today: date, slips: frozenset[str] = frozenset(), powers: bool = True
) -> Viewer:
    """Build a login's `Viewer` with today's permissions; without `powers`, with no roles or units.

    `slips` are the numbers of the receipts whose secret was shown in this visit.
    """
    roles = list(_get_current_roles_queryset(today).filter(login=login)) if powers else []
    return _build_viewer(login, _build_grants(roles), slips=slips, powers=powers)


def list_role_verbs(role: str) -> tuple[str, ...]:
    """Return a role's permissions on this installation."""
    if role == "secretary" and is_community_alone():  # one community runs the installation by itself
        return (*ROLES[role].verbs, *SECRETARY_ALONE)
    return ROLES[role].verbs


def _build_grants(roles: Sequence[tuple[str, str]]) -> tuple[Grant, ...]:
    """Return the permissions of some roles, which hold also in the communities that were merged into theirs.

    Those in today's places come first, as the first one names the viewer's workplace.
    """
    merged_into = map_merged_communities() if roles else {}
    inherited_roles = [(role, old) for role, path in roles for old, new in merged_into.items() if new == path]

    grants = [
        Grant(verb, path, is_former=get_community_path(path) in merged_into)
        for role, path in dict.fromkeys([*roles, *inherited_roles])
        if role in ROLES
        for verb in list_role_verbs(role)
    ]
    return tuple(sorted(grants, key=attrgetter("is_former")))


def _build_viewer(
    login: Login, grants: tuple[Grant, ...], *, slips: frozenset[str] = frozenset(), powers: bool = True
) -> Viewer:
    groups = set()
    if login.group and powers:
        groups.add(str(login.group.uuid))

    return Viewer(
        ref=f"login:{login.uuid}",
        name=login.display_name,
        person=str(login.owner.uuid) if login.owner else "",
        groups=frozenset(groups),
        grants=grants,
        slips=slips,
        home=get_community_path(login.owner.place_path) if login.owner else "",
        guest=str(login.guest_record.uuid) if login.guest_record else "",
    )


class HeldRole(NamedTuple):
    """A role that the staff member with the actor reference `ref` holds at a place."""

    ref: str
    code: str
    path: str


class Staff(NamedTuple):
    """All active staff on one day: their viewers by actor reference, and their roles, the oldest first."""

    viewers: dict[str, Viewer]
    roles: list[HeldRole]


def load_staff(today: date) -> Staff:
    """Load every active staff member as she would be signed in on a day, with two queries."""
    grants = RoleGrant.objects.current(today).filter(
        role__in=ROLES, login__kind=Login.Kind.STAFF, login__is_active=True
    )
    roles = []
    roles_by_login = defaultdict(list)
    for login_uuid, code, path in grants.order_by("pk").values_list("login__uuid", "role", "place__path"):
        roles.append(HeldRole(f"login:{login_uuid}", code, path))
        roles_by_login[login_uuid].append((code, path))

    logins = Login.objects.filter(kind=Login.Kind.STAFF, is_active=True)
    logins = logins.select_related("group", *_RECORDS_OF_A_LOGIN).only(*_VIEWER_COLUMNS)

    build_grants = cache(_build_grants)  # a community's workers hold the same roles
    viewers = [_build_viewer(login, build_grants(tuple(roles_by_login[login.uuid]))) for login in logins]
    return Staff({viewer.ref: viewer for viewer in viewers}, roles)


def get_viewer_by_ref(ref: str, *, today: date) -> Viewer:
    """Return today's `Viewer` for a stored actor reference, for deferred work; 404 if the login is inactive."""
    login = Login.objects.filter(uuid=ref.removeprefix("login:"), is_active=True).first()
    if login is None:
        raise Http404
    return build_login_viewer(login, today=today)


def _build_request_viewer(request: HttpRequest) -> Viewer:
    user = request.user
    now = timezone.now()
    if user.is_authenticated:
        if sessions.is_session_expired(request, user, now=now):
            auth.logout(request)
        else:
            is_privileged = sessions.is_privileged_session(request, user)
            return build_login_viewer(
                user, today=to_local_date(now), slips=_get_report_receipts_in_session(request), powers=is_privileged
            )

    receipts = _get_report_receipts_in_session(request)
    return Viewer(slips=receipts) if receipts else ANONYMOUS


def _get_report_receipts_in_session(request: HttpRequest) -> frozenset[str]:
    return frozenset(request.session.get(RECEIPTS_SESSION_KEY, ()))


class ViewerMiddleware:
    """Middleware that sets a lazy `request.viewer` and records the time of a worker's last request."""

    def __init__(self, get_response: Callable[[HttpRequest], HttpResponse]) -> None:
        self.get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponse:

        def load_viewer() -> Viewer:
            viewer = _build_request_viewer(request)
            request.found_viewer = viewer  # type: ignore[attr-defined]  # for the log, which must cause no query
            return viewer

        def find_details(text: str, names: Sequence[str]) -> list[PersonalDetail]:
            # A warning about a name says that it is a resident's, which only those who may look residents up learn.
            reads_roll = request.viewer.can_somewhere("people.read")  # type: ignore[attr-defined]
            return find_personal_details(text, names=names, reads_roll=reads_roll)

        request.viewer = SimpleLazyObject(load_viewer)  # type: ignore[attr-defined]
        with use_detail_finder(find_details), show_remarks_with(partial(messages.info, request)):
            response = self.get_response(request)
        # After a database timeout, reading the session would wait again.
        if response.status_code != HTTPStatus.SERVICE_UNAVAILABLE:
            sessions.set_last_seen_cookie(request, response)
        return response
