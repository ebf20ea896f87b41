"""The administrator's list of accounts, and the form that creates one."""

from __future__ import annotations

from typing import Any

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
from mulin.core.access.forms import StaffLoginForm, UnitLoginForm
from mulin.core.access.models import Login, RoleGrant
from mulin.core.access.table import build_login_export_rows, describe_login_roles, get_workplace_name
from mulin.core.dates import to_local_date
from mulin.core.db.natural_order import NaturalOrder
from mulin.core.exports.disclosure import Disclosure, iter_column_uuids, render_printout
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.places.models import Kind, Place
from mulin.core.records.writing import write_to_register
from mulin.core.web.pages import Request, declare_page_access, may_open_url
from mulin.core.workbench import (
    Action,
    ActionSubject,
    Cell,
    ChoiceFilter,
    Column,
    Export,
    Link,
    Listing,
    ListTab,
    SearchFilter,
    serve_action,
    serve_list,
)

TITLE = gettext_lazy("账号与权限")
COMMUNITY_AND_ABOVE = (Kind.STREET, Kind.COMMUNITY, Kind.VILLAGE)


def list_managed_places(viewer: Viewer) -> QuerySet[Place]:
    """Return the street and communities whose accounts the viewer manages."""
    places = Place.objects.standing().filter(kind__in=COMMUNITY_AND_ABOVE)
    return places.filter(viewer.build_scope_filter("access.manage", "path")).order_by("path")


def build_account_list_link() -> Link:
    return Link(TITLE, reverse("access:logins"))


def _list_managed_units(viewer: Viewer) -> QuerySet[Group]:
    units = Group.objects.filter(answers=True, ended_on=None)
    return units.filter(viewer.build_scope_filter("access.manage")).order_by("place_path", NaturalOrder("name"))


def _describe_roles(login: Login) -> Cell:
    role_descriptions = describe_login_roles(login)
    if role_descriptions:
        return Cell(_("、").join(role_descriptions))
    placeholder = _("暂无角色") if login.kind == Login.Kind.STAFF else login.get_kind_display()
    return Cell(placeholder, style="soft")


def _build_account_name_cell(login: Login) -> Cell:
    return Cell(login.display_name, href=reverse("access:login", args=[login.uuid]))


def _build_account_disclosure(logins: QuerySet[Login]) -> Disclosure:
    uuids = iter_column_uuids(logins, Coalesce("person__uuid", "uuid"))
    return Disclosure(uuids, field="login", purpose=gettext_noop("导出登录名单"))


@declare_page_access(verb="access.manage")
def list_accounts(request: Request) -> HttpResponse:
    """List the accounts with their roles; residents' and disabled accounts only on request."""
    viewer = request.viewer
    today = to_local_date(timezone.now())
    show_disabled = bool(request.GET.get("closed"))
    show_residents = Login.Kind.RESIDENT in request.GET.getlist("kind")
    current_grants = RoleGrant.objects.current(today)

    links = [
        Link(_("导入楼栋房屋"), reverse("imports:places"), "upload"),
        Link(_("导入账号"), reverse("imports:logins"), "upload"),
        Link(_("打印初始密码"), reverse("access:slips"), "printer"),
        Link(_("接口密钥"), reverse("access:keys"), "key-round"),
        Link(_("新增单位账号"), reverse("access:new_unit"), "plus"),
    ]

    listing = Listing(
        title=TITLE,
        rows=queries.list_logins(viewer, today=today, residents=show_residents, closed=show_disabled),
        views=[
            ListTab(_("在用")),
            ListTab(pgettext("tab", "居民"), "?kind=resident"),
            ListTab(_("已停用"), "?closed=on"),
        ],
        filters=[
            SearchFilter(_("姓名或登录名"), ["display_name", "username"]),
            ChoiceFilter("kind", _("类别"), Login.Kind.choices),
            ChoiceFilter(
                "role",
                _("角色"),
                [(role.code, role.name) for role in ROLES.values()],
                apply=lambda rows, codes: rows.filter(pk__in=current_grants.filter(role__in=codes).values("login")),
            ),
        ],
        columns=[
            Column(_("姓名"), _build_account_name_cell),
            Column(_("登录名"), "username", sort="username"),
            Column(_("所属"), get_workplace_name),
            Column(_("角色"), _describe_roles),
        ],
        key="uuid",
        export=Export(_build_account_disclosure, build_login_export_rows),
        links=[link for link in links if may_open_url(link.href, viewer)],
        primary=Link(_("新增工作人员"), reverse("access:new_staff"), "plus"),
        empty=_("暂无符合条件的账号"),
    )
    return serve_list(request, listing)


def render_initial_password_printout(request: Request, login: Login, password: str) -> HttpResponse:
    """Render the printable slip with an initial password, which is shown only this once."""
    disclosure = Disclosure([login.uuid], "login", gettext_noop("打印第一次的密码"))
    return render_printout(
        request, "access/first_password.html", {"login": login, "first": password}, discloses=disclosure
    )


@declare_page_access(verb="access.manage", post=True)
@never_cache
def create_account(request: Request, kind: str) -> HttpResponse:
    """Create a staff or unit account, and respond with its initial password."""
    viewer = request.viewer
    is_staff = kind == "staff"

    def build_form(*args: Any) -> StaffLoginForm | UnitLoginForm:
        if is_staff:
            return StaffLoginForm(*args, places=list_managed_places(viewer))
        return UnitLoginForm(*args, groups=_list_managed_units(viewer))

    def create_and_print(form: StaffLoginForm | UnitLoginForm) -> HttpResponse:
        login, password = _create_login_from_form(form, viewer)
        return render_initial_password_printout(request, login, password)

    action = Action(
        _("新增工作人员") if is_staff else _("新增单位账号"),
        create_and_print,
        build_form,
        note=_("初始密码仅在开通后显示一次，请打印并当面交给本人。"),
        button=_("开通"),
        success="",
    )
    return serve_action(request, ActionSubject(title=TITLE, url=reverse("access:logins")), action)


def _create_login_from_form(form: StaffLoginForm | UnitLoginForm, viewer: Viewer) -> tuple[Login, str]:
    cleaned_data = form.cleaned_data
    now = timezone.now()
    # Each later step gets its own form token, derived from the form's and cut to the 80 characters stored.
    with write_to_register(by=viewer, now=now):
        if isinstance(form, StaffLoginForm):
            login = actions.create_staff_login(
                username=cleaned_data["username"],
                display_name=cleaned_data["display_name"],
                place=cleaned_data["place"],
                by=viewer,
                now=now,
                key=cleaned_data["key"],
            )
            actions.grant_role(
                login,
                role=cleaned_data["role"],
                place=cleaned_data["place"],
                by=viewer,
                now=now,
                key=f"{cleaned_data['key']}.role"[-80:],
            )
        else:
            login = actions.create_unit_login(
                username=cleaned_data["username"],
                display_name=cleaned_data["display_name"],
                group=cleaned_data["group"],
                by=viewer,
                now=now,
                key=cleaned_data["key"],
            )

        password = actions.issue_initial_password(login, by=viewer, now=now, key=f"{cleaned_data['key']}.first"[-80:])

    return login, password
