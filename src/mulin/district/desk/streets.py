"""Staff pages for connected sub-districts (街道接入): the list, one sub-district's detail, and an alarm."""

from __future__ import annotations

from collections import defaultdict
from datetime import date
from functools import partial
from typing import Any
from uuid import UUID

from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, pgettext_lazy

from mulin.core import gate
from mulin.core.access.actor_names import get_public_actor_names
from mulin.core.exports.disclosure import NOBODY
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, Cell, Column, Export, Link, Listing, Record, serve_list, serve_record
from mulin.district import actions, forms
from mulin.district.desk.cells import build_connection_status_cell, build_nightly_job_cell
from mulin.district.models import Alarm, Street, WitnessedCode
from mulin.district.policies import ADMIN_PERMISSION, VIEW_PERMISSION, has_sitewide_permission, require_district_access

TITLE = pgettext_lazy("menu", "街道接入")
RECENT_DAYS = 14  # the check codes of this many latest days are always shown
DIFFERING_DAYS = 60  # and of at most this many days whose code has changed
ALARM_EXPLANATIONS = {
    Alarm.Kind.CHANGED: gettext_lazy(
        "区级此前读取过的记录被改动了，正常更正不会出现这种情况。"
        "请向街道核实是否从备份恢复过数据，或是否有人改动过数据库。"
    ),
    Alarm.Kind.SHORTENED: gettext_lazy(
        "区级此前读取过的部分记录已缺失，街道可能恢复了较早的备份。请向街道核实备份的时间，"
        "以及此后登记的事项是否已补录。"
    ),
    Alarm.Kind.REPLACED: gettext_lazy(
        "该街道的台账从第一条起即与此前不同。请向街道核实是否重新安装过，以及原有数据的去向。"
    ),
    Alarm.Kind.UNVERIFIED: gettext_lazy("街道的夜间校验发现新问题。请街道管理员在“运行状态”中查看具体记录。"),
}


@declare_page_access(verb=VIEW_PERMISSION, or_verb=ADMIN_PERMISSION, post=True)
def list_connected_streets(request: Request) -> HttpResponse:
    """List the district's sub-districts, with removed ones last."""
    by = request.viewer
    now = timezone.now()
    require_district_access(by)

    page_actions = {
        "read": Action(
            _("立即读取"),
            lambda _form: reverse("jobs:progress", args=[actions.queue_street_poll(by=by, now=now).uuid]),
            note=_("系统每小时自动读取一次各街道的数据。"),
            success="",
            icon="rotate-ccw",
        )
    }
    if has_sitewide_permission(by, ADMIN_PERMISSION):
        page_actions["add"] = Action(
            _("接入街道"),
            lambda form: actions.connect_street_server(by=by, now=now, **form.cleaned_data).url,
            forms.StreetForm,
            note=_("区级仅读取件数、当日校验码、备份情况和公开的工作法，无法读取居民姓名和诉求内容。"),
            icon="plus",
        )

    streets = gate.filter_visible(Street.objects.order_by("position", "pk"), by, "list").defer("figures", "distances")
    listing = Listing(
        title=TITLE,
        rows=sorted(streets, key=lambda street: street.removed_at is not None),
        columns=[
            Column(gettext_lazy("街道"), lambda street: Cell(street.title, href=street.url, note=street.address)),
            Column(gettext_lazy("状态"), lambda street: build_connection_status_cell(street, now), wraps=True),
            Column(gettext_lazy("最近应答"), "answered_at"),
            Column(gettext_lazy("版本"), lambda street: street.last_status.get("version", "")),
            Column(gettext_lazy("最近备份"), lambda street: build_nightly_job_cell(street, "backup")),
            Column(gettext_lazy("最近核对"), lambda street: build_nightly_job_cell(street, "verification")),
        ],
        export=Export(NOBODY),
        actions=page_actions,
        primary="add" if "add" in page_actions else "",
        empty=_("暂无接入的街道"),
    )
    return serve_list(request, listing)


def _build_street_context(street: Street) -> dict[str, Any]:
    # Newest day first. A day has a second code only if the sub-district later reported a different one.
    codes_by_day: dict[date, list[WitnessedCode]] = defaultdict(list)
    for code in street.codes.order_by("-day", "pk"):
        codes_by_day[code.day].append(code)

    differing_days = [day for day, codes in codes_by_day.items() if len(codes) > 1]
    recent_days = list(codes_by_day)[:RECENT_DAYS]
    earliest_differing_days = differing_days[-DIFFERING_DAYS:]
    code_rows = []
    for day in sorted({*recent_days, *earliest_differing_days}, reverse=True):
        first_code, *later_codes = codes_by_day[day]
        code_rows.append((first_code, later_codes))

    return {
        "street": street,
        "state": build_connection_status_cell(street, timezone.now()),
        "nights": [
            (_("最近备份"), build_nightly_job_cell(street, "backup")),
            (_("最近核对"), build_nightly_job_cell(street, "verification")),
        ],
        "witnessed": len(codes_by_day),
        "codes": code_rows,
        "alarms": street.alarms.order_by("-pk"),
    }


@declare_page_access(verb=VIEW_PERMISSION, or_verb=ADMIN_PERMISSION, post=True)
def show_connected_street(request: Request, uuid: UUID) -> HttpResponse:
    """Show one sub-district with its alarms and the daily check codes that the district recorded from it."""
    street = gate.get_visible_or_404(Street.objects.all(), request.viewer, "read", uuid=uuid)
    common_kwargs: dict[str, Any] = {"street": street, "by": request.viewer}
    now = timezone.now()
    require_connected = partial(actions.require_street_connected, street)

    page_actions = {
        "move": Action(
            _("更改地址"),
            lambda form: actions.change_street_server_url(now=now, **common_kwargs, **form.cleaned_data),
            forms.AddressForm,
            guard=require_connected,
            note=_("现有密钥将发送至新地址，以确认是同一街道。"),
        ),
        "token": Action(
            _("更换密钥"),
            lambda form: actions.replace_street_token(now=now, **common_kwargs, **form.cleaned_data),
            forms.TokenForm,
            guard=require_connected,
            note=_("新密钥通过街道验证后才会保存。"),
        ),
        "position": Action(
            _("调整顺序"),
            lambda form: actions.change_street_display_position(**common_kwargs, **form.cleaned_data),
            forms.PositionForm,
            guard=require_connected,
        ),
        "remove": Action(
            _("移除街道"),
            lambda _form: actions.disconnect_street_server(now=now, **common_kwargs),
            guard=require_connected,
            note=_("移除后不再读取数据，也不计入合计。已留存的校验码和告警保留，重新接入后继续比对。"),
        ),
    }

    record = Record(
        title=street.title,
        url=street.url,
        parent=Link(TITLE, reverse("district:streets")),
        template="district/street.html",
        facts="district/street_facts.html",
        context=lambda: _build_street_context(street),
    )
    is_admin = has_sitewide_permission(request.viewer, ADMIN_PERMISSION)
    return serve_record(request, record, page_actions if is_admin else {})


@declare_page_access(verb=VIEW_PERMISSION, or_verb=ADMIN_PERMISSION, post=True)
def show_register_history_alarm(request: Request, uuid: UUID) -> HttpResponse:
    """Show an alarm that a sub-district's register history was altered, with the form to acknowledge it."""
    by = request.viewer
    alarm = gate.get_visible_or_404(Alarm.objects.select_related("street"), by, "read", uuid=uuid)
    acknowledge = Action(
        _("确认告警"),
        lambda form: actions.acknowledge_alarm(alarm=alarm, by=by, now=timezone.now(), **form.cleaned_data),
        forms.AlarmReasonForm,
        guard=partial(actions.require_alarm_open, alarm),
        note=_("请先向街道核实原因，例如是否恢复过备份。告警和核查结果将永久留存且不可修改，请勿填写居民个人信息。"),
    )
    record = Record(
        title=str(alarm),
        url=alarm.url,
        parent=Link(alarm.street.title, alarm.street.url),
        template="district/alarm.html",
        facts="district/street_facts.html",
        context=lambda: {
            **_build_street_context(alarm.street),
            "alarm": alarm,
            "meaning": ALARM_EXPLANATIONS[Alarm.Kind(alarm.kind)],
            "who": get_public_actor_names([alarm.acknowledged_by]).get(alarm.acknowledged_by, ""),
        },
    )
    return serve_record(request, record, {"acknowledge": acknowledge}, next_step="acknowledge")
