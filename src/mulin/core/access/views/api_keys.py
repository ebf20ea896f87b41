"""The administrator's pages that list, create and revoke API keys."""

from __future__ import annotations

from uuid import UUID

from django.db.models import F
from django.http import Http404, HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy
from django.views.decorators.cache import never_cache

from mulin.core import gate
from mulin.core.access import actions
from mulin.core.access.forms import ApiKeyForm
from mulin.core.access.models import ApiKey
from mulin.core.access.views.account_list import build_account_list_link
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY, render_printout
from mulin.core.places.models import Place
from mulin.core.places.queries import find_subdistrict
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
    Action,
    ActionSubject,
    Cell,
    Column,
    Export,
    Listing,
    SearchFilter,
    serve_action,
    serve_list,
)

TITLE = gettext_lazy("接口密钥")


def _build_revoke_button(key: ApiKey) -> Cell:
    if key.revoked_at:
        return Cell()
    return Cell(_("作废"), reverse("access:revoke_key", args=[key.uuid]), style="button")


def _describe_key_usage(key: ApiKey) -> Cell:
    if key.used_at is None:
        return Cell(_("暂无读取记录"), style="soft") if key.scope == ApiKey.Scope.DISTRICT else Cell()
    return Cell(key.used_at, note=_("来自 %(address)s，累计 %(n)s 次") % {"address": key.used_from, "n": key.uses})


COLUMNS = (
    Column(gettext_lazy("程序"), "name"),
    Column(gettext_lazy("权限"), lambda key: Cell(key.staff_scope, value=key.get_scope_display())),
    Column(gettext_lazy("签发日期"), lambda key: to_local_date(key.made_at), sort="made_at"),
    Column(gettext_lazy("状态"), lambda key: Cell(_("已作废"), style="soft") if key.revoked_at else _("在用")),
    Column(gettext_lazy("作废日期"), lambda key: to_local_date(key.revoked_at) if key.revoked_at else None),
    Column(gettext_lazy("区里最近读取"), _describe_key_usage),
    Column(gettext_lazy("操作"), _build_revoke_button, exported=False),
)


def _get_street_or_404() -> Place:
    street = find_subdistrict()
    if street is None:
        raise Http404
    return street


@declare_page_access(verb="access.manage", post=True)
@never_cache
def list_api_keys(request: Request) -> HttpResponse:
    """List the API keys, with a form to create one."""
    viewer = request.viewer
    street = _get_street_or_404()
    if not viewer.can("access.manage", street.path):
        raise Http404  # a key opens the whole street, so only its administrators manage keys

    def create_key_from_form(form: ApiKeyForm) -> HttpResponse:
        issued_key = actions.create_api_key(street, by=viewer, now=timezone.now(), **form.cleaned_data)
        return render_printout(request, "access/key_paper.html", {"made": issued_key}, discloses=NOBODY)

    note = _(
        "密钥仅显示一次，请当面或通过安全渠道交给对方。"
        "区级密钥可读取全部事项的件数（含不公开事项）、每日校验码和备份情况，"
        "无法读取姓名和诉求内容。"
    )
    api_keys = gate.filter_visible(ApiKey.objects.all(), viewer, "list")
    listing = Listing(
        title=TITLE,
        subtitle=_("供外部系统代居民提交诉求（Open311），或供区里读取统计数据。读取公开信息无需密钥。"),
        parent=build_account_list_link(),
        rows=api_keys.order_by(F("revoked_at").desc(nulls_first=True), "-pk"),
        filters=[SearchFilter(_("程序"), ["name"], storable=True)],
        columns=COLUMNS,
        export=Export(NOBODY),
        actions={
            "new": Action(_("签发密钥"), create_key_from_form, ApiKeyForm, note=note, success="", icon="key-round")
        },
        primary="new",
        default_post="new",
        empty=_("暂无密钥"),
    )
    return serve_list(request, listing)


@declare_page_access(verb="access.manage", post=True)
def confirm_api_key_revocation(request: Request, key: UUID) -> HttpResponse:
    """Confirm and revoke an API key."""
    viewer = request.viewer
    api_key = gate.get_visible_or_404(ApiKey.objects.all(), viewer, "read", uuid=key)
    action = Action(
        _("作废密钥"),
        lambda _form: actions.revoke_api_key(api_key, _get_street_or_404(), by=viewer, now=timezone.now()),
        note=_("作废后，使用该密钥的系统将立即无法提交诉求或读取数据。此操作无法撤销。"),
        success=_("密钥已作废，立即生效。"),
    )
    return serve_action(request, ActionSubject(title=TITLE, url=reverse("access:keys"), number=api_key.name), action)
