"""The steward's pages: who has a login, with which roles."""

from __future__ import annotations

from uuid import UUID

from django.contrib import messages
from django.core.paginator import Paginator
from django.db.models import QuerySet
from django.db.models.functions import Coalesce
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop
from django.views.decorators.cache import never_cache

from mulin.core import gate
from mulin.core.access import actions, queries
from mulin.core.access.forms import (
    GrantForm,
    LoginFilter,
    OnceForm,
    ResidentForm,
    StaffForm,
    UnitForm,
)
from mulin.core.access.models import Card, Login, RoleGrant, SecondFactor
from mulin.core.access.person_lookup import named
from mulin.core.access.table import login_table, role_name, roles, where
from mulin.core.exports import Disclosure, render_printout, uuids_in
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.pages import Request, page
from mulin.core.places.models import Kind, Place
from mulin.core.records.days import local_day
from mulin.core.records.writing import writing
from mulin.core.saving import saved
from mulin.core.submit import press, status, submit

PAGE = 20
COMMUNITY_AND_ABOVE = (Kind.STREET, Kind.COMMUNITY, Kind.VILLAGE)


def _places(viewer: Viewer) -> QuerySet[Place]:
    rows = Place.objects.filter(kind__in=COMMUNITY_AND_ABOVE)
    return rows.filter(viewer.scope("access.manage", "path")).order_by("path")


def _units(viewer: Viewer) -> QuerySet[Group]:
    rows = Group.objects.filter(answers=True, ended_on=None)
    return rows.filter(viewer.scope("access.manage")).order_by("place_path", "name")


@page(verb="access.manage")
def login_list(request: Request) -> HttpResponse:
    """Everybody who can sign in here, with what they may do."""
    viewer = request.viewer
    form = LoginFilter(request.GET)
    data = form.cleaned_data if form.is_valid() else {}
    rows = queries.logins(
        viewer,
        today=local_day(timezone.now()),
        words=data.get("q", ""),
        kind=data.get("kind", ""),
        closed=data.get("closed", False),
    )
    discloses = Disclosure(uuids_in(rows, Coalesce("person__uuid", "uuid")), "login", gettext_noop("导出登录名单"))
    if file := saved(request, "登录和角色", lambda: login_table(rows), discloses=discloses):
        return file
    shown = Paginator(rows, PAGE).get_page(request.GET.get("page"))
    lines = [{"login": row, "where": where(row), "roles": roles(row)} for row in shown]
    return render(request, "access/logins.html", {"page": shown, "lines": lines, "form": form})


def _print_first_password(request: Request, login: Login, first: str) -> HttpResponse:
    discloses = Disclosure([login.uuid], "login", gettext_noop("打印第一次的密码"))
    return render_printout(request, "access/first_password.html", {"login": login, "first": first}, discloses=discloses)


@page(verb="access.manage", post=True)
@never_cache
def new_login(request: Request, kind: str) -> HttpResponse:
    """Open a login; the answer shows its first password, once."""
    viewer = request.viewer
    form = (
        StaffForm(request.POST or None, places=_places(viewer))
        if kind == "staff"
        else UnitForm(request.POST or None, groups=_units(viewer))
    )
    if form.is_valid():
        with submit(form):
            login, first = _open(form, viewer)
            return _print_first_password(request, login, first)
    return render(request, "access/new_login.html", {"form": form, "kind": kind}, status=status(request))


def _open(form: StaffForm | UnitForm, viewer: Viewer) -> tuple[Login, str]:
    data, now = form.cleaned_data, timezone.now()
    with writing(by=viewer, now=now):
        if isinstance(form, StaffForm):
            login = actions.create_staff_login(
                username=data["username"],
                display_name=data["display_name"],
                place=data["place"],
                by=viewer,
                now=now,
                key=data["key"],
            )
            actions.grant_role(
                login, role=data["role"], place=data["place"], by=viewer, now=now, key=f"{data['key']}.role"[-80:]
            )
        else:
            login = actions.create_unit_login(
                username=data["username"],
                display_name=data["display_name"],
                group=data["group"],
                by=viewer,
                now=now,
                key=data["key"],
            )
        first = actions.give_first_password(login, by=viewer, now=now, key=f"{data['key']}.first"[-80:])
    return login, first


def _login(request: Request, uuid: UUID) -> Login:
    viewer = request.viewer
    rows = Login.objects.select_related("place", "group", "person__place")
    row = gate.get(rows, viewer, "read", uuid=uuid)
    gate.need(viewer, "change", row)
    return row


def _link(row: Login, form: ResidentForm, viewer: Viewer) -> bool:
    """Whether the login now belongs to the resident who was typed; if not, the form says why."""
    with submit(form):
        person = named(form, "resident", viewer) if form.cleaned_data["resident"] else None
        actions.link_resident(row, person=person, by=viewer, now=timezone.now())
    return not form.errors


@page(verb="access.manage", post=True)
def login(request: Request, login: UUID) -> HttpResponse:
    """One login: its roles, a new one, and which resident it belongs to."""
    viewer, now = request.viewer, timezone.now()
    row = _login(request, login)
    linking = "resident" in request.POST
    resident = ResidentForm(request.POST if linking else None, initial={"resident": row.owner and row.owner.name})
    if resident.is_valid() and _link(row, resident, viewer):
        messages.success(request, _("记下了。"))
        return redirect("access:login", login=row.uuid)
    form = GrantForm(None if linking else request.POST or None, places=_places(viewer))
    if form.is_valid():
        data = form.cleaned_data
        with submit(form):
            actions.grant_role(
                row,
                role=data["role"],
                place=data["place"],
                ends_on=data["ends_on"],
                by=viewer,
                now=now,
                key=data["key"],
            )
            messages.success(request, _("角色给好了，马上生效。"))
            return redirect("access:login", login=row.uuid)
    grants = RoleGrant.objects.filter(login=row).select_related("place").order_by("-pk")[:50]
    today = local_day(now)
    context = {
        "login": row,
        "roles": [(grant, role_name(grant.role)) for grant in grants if grant.ended_at is None],
        "ended": [(grant, role_name(grant.role)) for grant in grants if grant.ended_at is not None],
        "today": today,
        "has_phone": SecondFactor.objects.filter(user=row, confirmed=True).exists(),
        "has_card": row.person is not None and Card.objects.filter(person=row.person, revoked_at=None).exists(),
        "form": form,
        "resident": resident,
        "once": OnceForm(),
    }
    return render(request, "access/login.html", context, status=status(request))


@page(verb="access.manage", get=False, post=True)
def login_act(request: Request, login: UUID, what: str) -> HttpResponse:
    """Close or open a login, or forget its phone."""
    viewer, now = request.viewer, timezone.now()
    row = _login(request, login)
    acts = {
        "disable": (actions.disable_login, _("登录停用了，已经打开的页面马上失效。")),
        "enable": (actions.enable_login, _("登录重新开通了。")),
        "reset": (actions.reset_second_factor, _("手机验证清掉了，下次进门时重新设置。")),
    }
    act, done = acts[what]
    with press(request):
        act(row, by=viewer, now=now)
        messages.success(request, done)
    return redirect("access:login", login=row.uuid)


@page(verb="access.manage", get=False, post=True)
@never_cache
def first_password(request: Request, login: UUID) -> HttpResponse:
    """A new first password for somebody who forgot hers; shown in the answer, once."""
    viewer = request.viewer
    row = _login(request, login)
    form = OnceForm(request.POST)
    if not form.is_valid():
        raise Http404
    with press(request):
        first = actions.give_first_password(row, by=viewer, now=timezone.now(), key=form.cleaned_data["key"])
        return _print_first_password(request, row, first)
    return redirect("access:login", login=row.uuid)


@page(verb="access.manage", get=False, post=True)
def end_role(request: Request, grant: UUID) -> HttpResponse:
    """Take a role away, at once."""
    viewer = request.viewer
    row = gate.get(RoleGrant.objects.select_related("place", "login"), viewer, "read", uuid=grant)
    with press(request):
        actions.end_role(row, by=viewer, now=timezone.now())
        messages.success(request, _("角色收回了，马上生效。"))
    if gate.may(viewer, "change", row.login):
        return redirect("access:login", login=row.login.uuid)
    return redirect("access:logins")
