"""The administrator's list of accounts, and the form that creates one."""

from __future__ import annotations

from django.db.models import QuerySet
from django.db.models.functions import Coalesce
from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, gettext_noop, pgettext
from django.views.decorators.cache import never_cache

from mulin.core.access import actions, queries
from mulin.core.access.capabilities import ROLES
from mulin.core.access.forms import StaffForm, UnitForm
from mulin.core.access.models import Login, RoleGrant
from mulin.core.access.table import login_table, roles, where
from mulin.core.exports import Disclosure, render_printout, uuids_in
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.pages import Request, opens, page
from mulin.core.places.models import Kind, Place
from mulin.core.records.days import local_day
from mulin.core.records.writing import writing
from mulin.core.workbench import (
    Action,
    Cell,
    ChoiceFilter,
    Column,
    Export,
    Link,
    Listing,
    ListView,
    SearchFilter,
    Subject,
    serve_action,
    serve_list,
)

TITLE = gettext_lazy("账号与权限")
COMMUNITY_AND_ABOVE = (Kind.STREET, Kind.COMMUNITY, Kind.VILLAGE)


def list_managed_places(viewer: Viewer) -> QuerySet[Place]:
    """Return the street and communities whose accounts the viewer manages."""
    rows = Place.objects.filter(kind__in=COMMUNITY_AND_ABOVE)
    return rows.filter(viewer.build_scope_filter("access.manage", "path")).order_by("path")


def link_accounts() -> Link:
    return Link(TITLE, reverse("access:logins"))


def _units(viewer: Viewer) -> QuerySet[Group]:
    rows = Group.objects.filter(answers=True, ended_on=None)
    return rows.filter(viewer.build_scope_filter("access.manage")).order_by("place_path", "name")


def _describe_roles(login: Login) -> Cell:
    if held := roles(login):
        return Cell(_("、").join(held))
    return Cell(_("没有角色") if login.kind == Login.Kind.STAFF else login.get_kind_display(), style="soft")


def _build_name(login: Login) -> Cell:
    return Cell(login.display_name, href=reverse("access:login", args=[login.uuid]))


@page(verb="access.manage")
def login_list(request: Request) -> HttpResponse:
    """List the accounts with their roles; residents' and disabled accounts only on request."""
    viewer, today = request.viewer, local_day(timezone.now())
    closed, residents = bool(request.GET.get("closed")), Login.Kind.RESIDENT in request.GET.getlist("kind")
    holders = RoleGrant.objects.current(today)
    links = [
        Link(_("导入楼栋房屋"), reverse("imports:places"), "upload"),
        Link(_("导入账号"), reverse("imports:logins"), "upload"),
        Link(_("打印初始密码"), reverse("access:slips"), "printer"),
        Link(_("接口密钥"), reverse("access:keys"), "key-round"),
        Link(_("新增单位账号"), reverse("access:new_unit"), "plus"),
    ]
    listing = Listing(
        title=TITLE,
        rows=queries.list_logins(viewer, today=today, residents=residents, closed=closed),
        views=[
            ListView(_("在用")),
            ListView(pgettext("tab", "居民"), "?kind=resident"),
            ListView(_("已停用"), "?closed=on"),
        ],
        filters=[
            SearchFilter(_("姓名或登录名"), ["display_name", "username"]),
            ChoiceFilter("kind", _("类别"), Login.Kind.choices),
            ChoiceFilter(
                "role",
                _("角色"),
                [(role.code, role.name) for role in ROLES.values()],
                apply=lambda rows, codes: rows.filter(pk__in=holders.filter(role__in=codes).values("login")),
            ),
        ],
        columns=[
            Column(_("姓名"), _build_name),
            Column(_("登录名"), "username", sort="username"),
            Column(_("所属"), where),
            Column(_("角色"), _describe_roles),
        ],
        key="uuid",
        export=Export(
            lambda rows: Disclosure(
                uuids_in(rows, Coalesce("person__uuid", "uuid")), "login", gettext_noop("导出登录名单")
            ),
            login_table,
        ),
        links=[link for link in links if opens(link.href, viewer)],
        primary=Link(_("新增工作人员"), reverse("access:new_staff"), "plus"),
        empty=_("没有这样的账号"),
    )
    return serve_list(request, listing)


def print_first_password(request: Request, login: Login, first: str) -> HttpResponse:
    """Render the printable slip with an initial password, which is shown only this once."""
    discloses = Disclosure([login.uuid], "login", gettext_noop("打印第一次的密码"))
    return render_printout(request, "access/first_password.html", {"login": login, "first": first}, discloses=discloses)


@page(verb="access.manage", post=True)
@never_cache
def new_login(request: Request, kind: str) -> HttpResponse:
    """Create a staff or unit account, and respond with its initial password."""
    viewer, staff = request.viewer, kind == "staff"
    action = Action(
        _("新增工作人员") if staff else _("新增单位账号"),
        lambda form: print_first_password(request, *_open(form, viewer)),
        lambda *sent: (
            StaffForm(*sent, places=list_managed_places(viewer)) if staff else UnitForm(*sent, groups=_units(viewer))
        ),
        note=_("开通后会显示一个初始密码，只显示一次，请打印下来当面交给本人。"),
        button=_("开通"),
        success="",
    )
    return serve_action(request, Subject(title=TITLE, url=reverse("access:logins")), action)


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
