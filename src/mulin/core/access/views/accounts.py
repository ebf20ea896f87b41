"""The administrator's page for one account: its roles and the actions on it."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from functools import partial
from typing import Any
from uuid import UUID

from django.http import Http404, HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import pgettext
from django.views.decorators.cache import never_cache

from mulin.core import gate
from mulin.core.access import actions
from mulin.core.access.actions.access_thread import require_remaining_administrator
from mulin.core.access.actions.logins import require_login_linkable
from mulin.core.access.actions.passwords import require_password_login
from mulin.core.access.actions.roles import require_role_grantable
from mulin.core.access.forms import IdempotentForm, ResidentLinkForm, RoleGrantForm
from mulin.core.access.models import Card, Login, RoleGrant, SecondFactor
from mulin.core.access.table import get_role_name
from mulin.core.access.views.account_list import (
    build_account_list_link,
    list_managed_places,
    render_initial_password_printout,
)
from mulin.core.dates import to_local_date
from mulin.core.people.forms.person_field import resolve_person_field
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, ActionSubject, Record, TimelineItem, serve_action, serve_record

GRANTS_SHOWN = 50


def _get_login(request: Request, uuid: UUID) -> Login:
    login = gate.get_visible_or_404(
        Login.objects.select_related("place", "group", "person__place"), request.viewer, "read", uuid=uuid
    )
    gate.require_permission(request.viewer, "change", login)
    return login


def _describe_role_grant(grant: RoleGrant) -> str:
    return _("%(role)s（%(place)s）") % {"role": get_role_name(grant.role), "place": grant.place.title}


def _list_account_history(login: Login, grants: list[RoleGrant]) -> Iterator[TimelineItem]:
    yield TimelineItem(to_local_date(login.created_at), _("开通账号"), icon="user-round")
    for grant in reversed(grants):
        yield TimelineItem(
            grant.starts_on, pgettext("history", "授予角色"), text=_describe_role_grant(grant), icon="key-round"
        )
        if grant.ended_at:
            yield TimelineItem(
                to_local_date(grant.ended_at),
                pgettext("history", "移除角色"),
                text=_describe_role_grant(grant),
                icon="undo-2",
            )


def _has_second_factor(login: Login) -> bool:
    return bool(SecondFactor.objects.filter(user=login, confirmed=True).exists())


def _build_account_context(login: Login) -> dict[str, Any]:
    grants = list(RoleGrant.objects.filter(login=login).select_related("place").order_by("-pk")[:GRANTS_SHOWN])
    has_card = login.person is not None and Card.objects.filter(person=login.person, revoked_at=None).exists()
    history = sorted(_list_account_history(login, grants), key=lambda event: str(event.at))
    return {
        "login": login,
        "roles": [(grant, get_role_name(grant.role)) for grant in grants if grant.ended_at is None],
        "history": history[::-1],
        "has_phone": _has_second_factor(login),
        "has_card": has_card,
    }


def _build_account_detail_page(login: Login, default_post: str = "") -> Record:
    return Record(
        title=login.display_name,
        url=reverse("access:login", args=[login.uuid]),
        parent=build_account_list_link(),
        template="access/login.html",
        facts="access/login_facts.html",
        context=partial(_build_account_context, login),
        default_post=default_post,
    )


def _build_account_actions(request: Request, login: Login) -> dict[str, Action]:
    by = request.viewer
    now = timezone.now()
    resident_name = login.owner.name if login.owner else None

    def bind_account_action(action: Callable[..., object]) -> Callable[[Any], object]:
        return lambda form: action(login, by=by, now=now, **form.cleaned_data)

    def link_account_to_resident(form: ResidentLinkForm) -> None:
        person = resolve_person_field(form, "resident", by) if form.cleaned_data["resident"] else None
        actions.link_login_to_resident(login, person=person, by=by, now=now)

    def reset_and_print_password(form: IdempotentForm) -> HttpResponse:
        password = actions.issue_initial_password(login, by=by, now=now, **form.cleaned_data)
        return render_initial_password_printout(request, login, password)

    return {
        "grant": Action(
            _("授予角色"),
            bind_account_action(actions.grant_role),
            partial(RoleGrantForm, places=list_managed_places(by)),
            guard=partial(require_role_grantable, login),
            note=_("立即生效，并记入公开台账。"),
            success=_("角色已授予，立即生效。"),
            icon="key-round",
        ),
        "resident": Action(
            _("关联居民档案"),
            link_account_to_resident,
            partial(ResidentLinkForm, initial={"resident": resident_name}),
            guard=partial(require_login_linkable, login, by),
            note=_("如该工作人员也是本辖区居民，请关联其档案。关联后，与其有关的走访、时长和评价须由其他同事核实。"),
            button=_("保存"),
        ),
        "password": Action(
            _("重置密码"),
            reset_and_print_password,
            IdempotentForm,
            guard=partial(require_password_login, login),
            note=_("当前密码将立即失效，且无法撤销。本人须凭新打印的初始密码登录。"),
            button=_("打印初始密码"),
            success="",
        ),
        "reset": Action(
            _("重置两步验证"),
            bind_account_action(actions.reset_second_factor),
            offered=_has_second_factor(login),
            note=_(
                "请先核实是本人申请。重置后该账号立即退出，手机验证器、验证码纸和已记住的电脑全部失效，"
                "下次登录时须重新设置。"
            ),
            success=_("两步验证已重置，下次登录时重新设置。"),
        ),
        "disable": Action(
            _("停用账号"),
            bind_account_action(actions.disable_login),
            guard=partial(require_remaining_administrator, login.role_grants.all(), now=now),
            offered=login.is_active,
            note=_("该账号将立即退出且无法登录，以后可重新开通。"),
            success=_("账号已停用，已退出所有设备。"),
        ),
        "enable": Action(
            _("重新开通"),
            bind_account_action(actions.enable_login),
            offered=not login.is_active,
            note=_("开通后本人可重新登录。"),
            success=_("账号已重新开通。"),
        ),
    }


@declare_page_access(verb="access.manage", post=True)
@never_cache
def show_account(request: Request, login: UUID) -> HttpResponse:
    """Show one account, or serve one of its actions."""
    account = _get_login(request, login)
    # A form names its action in the parameter `do`, but the pages of earlier releases did not. `default_post` is the
    # action for such a POST, and of the two forms that those pages sent here only one has the field "resident".
    default_post = "resident" if "resident" in request.POST else "grant"
    record = _build_account_detail_page(account, default_post=default_post)
    next_step = "grant" if account.is_active else "enable"
    return serve_record(request, record, _build_account_actions(request, account), next_step=next_step)


@declare_page_access(verb="access.manage", get=False, post=True)
@never_cache
def post_account_action(request: Request, login: UUID, what: str) -> HttpResponse:
    """Process an account action posted to the URL it had in earlier releases."""
    account = _get_login(request, login)
    # Only the "password" action has a form, and its one field is the hidden form token. A POST without a valid token
    # did not come from the account's page, and has no error that the user could correct.
    if what == "password" and not IdempotentForm(request.POST).is_valid():
        raise Http404

    record = _build_account_detail_page(account)
    action = _build_account_actions(request, account)[what]
    return serve_action(request, record, action, what)


@declare_page_access(verb="access.manage", post=True)
def revoke_role_grant(request: Request, grant: UUID) -> HttpResponse:
    """Confirm and revoke a role grant."""
    by = request.viewer
    role_grant = gate.get_visible_or_404(RoleGrant.objects.select_related("place", "login"), by, "read", uuid=grant)

    subject: ActionSubject
    if gate.has_permission(by, "change", role_grant.login):
        subject = _build_account_detail_page(role_grant.login)
    else:
        list_link = build_account_list_link()
        subject = ActionSubject(title=list_link.label, url=list_link.href)

    action = Action(
        _("移除角色"),
        lambda _form: actions.revoke_role(role_grant, by=by, now=timezone.now()),
        guard=partial(require_remaining_administrator, RoleGrant.objects.filter(pk=role_grant.pk), now=timezone.now()),
        note=_("将移除“%(role)s”，立即生效。") % {"role": _describe_role_grant(role_grant)},
        success=_("角色已移除，立即生效。"),
    )
    return serve_action(request, subject, action)
