"""The page on which the administrator sets, tests and removes the outgoing channels."""

from __future__ import annotations

from functools import partial
from typing import Any

from django import forms
from django.conf import settings
from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core.forms.fields import MobileField
from mulin.core.gate import Viewer
from mulin.core.notifications import backends, sending
from mulin.core.notifications.channel_settings import ALERTS, ROBOT, SPEECH, Values, read_file_settings
from mulin.core.notifications.models import Channel, Wish
from mulin.core.notifications.template_fields import TemplateKind
from mulin.core.refusals import Refusal
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, ActionSubject, Link, serve_action
from mulin.core.workbench.action_pages import get_requested_action
from mulin.operations.gateway_check import build_fitted_test_message
from mulin.operations.upkeep import channels
from mulin.operations.upkeep.channel_actions import may_set_channels, set_channel
from mulin.operations.upkeep.channel_forms import CHANNEL_FORMS, TEMPLATE_LABELS, ChannelForm
from mulin.operations.upkeep.channels import ChannelStatus
from mulin.operations.upkeep.speech_trial import build_speech_trial_action


class ChannelTestForm(forms.Form):
    """The address for a test message, and the template if there are several; a robot needs neither."""

    def __init__(self, *args: Any, status: ChannelStatus, own_address: str, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if status.way == Channel.SMS:
            self.fields["to"] = MobileField(label=_("接收测试消息的手机"), required=True)
        elif status.way == Channel.EMAIL:
            self.fields["to"] = forms.EmailField(label=_("接收测试消息的邮箱"), initial=own_address)
        elif status.way == Channel.WECHAT and not status.receives_only:
            self.fields["to"] = forms.CharField(
                label=_("接收测试消息的 OpenID"),
                help_text=_("须为已关注公众号的用户，不是微信号。不填则只核对账号。"),
                max_length=120,
                initial=own_address,
                required=False,
            )

        prefix = f"MULIN_{status.way.upper()}_TEMPLATE_"
        own_kinds = [kind for kind in TemplateKind if prefix + kind.name in status.values]
        if own_kinds:
            choices = [(kind.value, TEMPLATE_LABELS[kind]) for kind in (TemplateKind.NEWS, *own_kinds)]
            self.fields["form"] = forms.ChoiceField(label=_("要测试的模板"), choices=choices, required=False)


@declare_page_access(verb="system.run")
def list_channels(request: Request) -> HttpResponse:
    """Show every channel and every unit's robot: whether it is set, where, and how it last fared."""
    unit_robots = channels.list_unit_robots(request.viewer)
    alert_ways = {way for way, _address in channels.list_alert_recipients()}
    statuses = {status.way: status for status in channels.load_channel_statuses(list(CHANNEL_FORMS))}
    context = {
        "speech": statuses.pop(SPEECH),
        "channels": list(statuses.values()),
        "unit_robots": [robot for robot in unit_robots if robot.is_saved],
        "units_without_robot": [robot.unit for robot in unit_robots if not robot.is_saved],
        "has_unreached_recipient": not all(backends.find_channel_backend(way) for way in alert_ways),
        "may_set": may_set_channels(request.viewer),
    }
    return render(request, "upkeep/channels.html", context)


@declare_page_access(verb="system.run", post=True)
def edit_channel(request: Request, channel: str) -> HttpResponse:
    """Serve one action on a channel, by default its test; `?unit=` names a unit for its own robot."""
    status = _get_status_or_404(request, channel)
    actions = {}
    if channel == SPEECH:
        actions["test"] = build_speech_trial_action(request)
    elif channel != ALERTS:
        actions["test"] = _build_test_action(request, status)
    if may_set_channels(request.viewer):
        actions |= _build_setting_actions(status, request.viewer)

    name = get_requested_action(request) or "test"
    if name not in actions:
        raise Http404

    subject = ActionSubject(
        title=_("消息渠道"),
        url=reverse("upkeep-channels"),
        parent=Link(_("运行状态"), reverse("upkeep")),
        facts="upkeep/channel_help.html" if name == "set" else "",
        context=lambda: {"channel": status, "public_origin": settings.MULIN_PUBLIC_ORIGIN},
    )
    return serve_action(request, subject, actions[name], name)


def _get_status_or_404(request: Request, channel: str) -> ChannelStatus:
    if channel not in CHANNEL_FORMS:
        raise Http404
    if channel != ROBOT or "unit" not in request.GET:
        return channels.load_channel_statuses([channel])[0]

    for robot in channels.list_unit_robots(request.viewer):
        if robot.unit and str(robot.unit.uuid) == request.GET["unit"]:
            return robot
    raise Http404


def _build_setting_actions(status: ChannelStatus, by: Viewer) -> dict[str, Action]:
    def replace_settings(values: Values) -> None:
        set_channel(channel=status.way, values=values, unit=status.unit, by=by, now=timezone.now())

    def save(form: ChannelForm) -> str:
        replace_settings(form.build_settings())
        return "" if status.way == ALERTS else status.urls["test"]

    removal_note = _("停用后不再通过该渠道收发消息。在本页保存的内容将被删除，再次开通须重新填写。")
    if status.way == SPEECH:
        removal_note = _("停用后不再转写录音，已有的文字保留。在本页保存的内容将被删除，再次开通须重新填写。")

    words = {"channel": status.label}
    actions = {
        "set": Action(
            _("设置%(channel)s") % words,
            save,
            partial(CHANNEL_FORMS[status.way], stored=status.values),
            button=_("保存"),
            success=_("已保存，立即生效。"),
            fields="upkeep/channel_fields.html",
            edits=status.way not in {Channel.EMAIL, SPEECH},  # a merge could send her secret to a colleague's server
        ),
        "remove": Action(
            _("停用%(channel)s") % words,
            lambda _form: replace_settings({}),
            note=removal_note,
            success=_("已停用。"),
        ),
    }
    if status.is_in_file:
        actions["restore"] = Action(
            _("改用设置文件"),
            lambda _form: replace_settings(read_file_settings(status.way)),
            note=_("%(channel)s将改用设置文件中的内容，在本页保存的内容将被删除。") % words,
        )
    return actions


def _build_test_action(request: Request, status: ChannelStatus) -> Action:
    own_address = ""
    if request.viewer.person:
        own_wishes = Wish.objects.filter(person__uuid=request.viewer.person, way=status.way)
        own_address = own_wishes.values_list("address", flat=True).first() or ""

    note = _("发送一条测试消息。消息送达后，该渠道的故障提示和待办会在几分钟内消除。")
    return Action(
        _("测试%(channel)s") % {"channel": status.label},
        partial(_run_test, request, status),
        partial(ChannelTestForm, status=status, own_address=own_address),
        note=_("该公众号只接收消息，此处只向微信核对 AppID 和 AppSecret。") if status.receives_only else note,
        button=_("核对账号") if status.receives_only else _("发送测试消息"),
        success="",
        alternatives="upkeep/channel_edit_link.html" if may_set_channels(request.viewer) else "",
    )


def _require_acceptance(result: sending.SendResult) -> None:
    if result.failure is None:
        return

    sentence = _("测试消息未发出：%(reason)s。%(remedy)s")
    if result.may_have_arrived:
        sentence = _("无法确认测试消息是否发出：%(reason)s。%(remedy)s")
    raise Refusal(sentence % {"reason": result.reason, "remedy": channels.describe_remedy(result.failure)})


def _run_test(request: Request, status: ChannelStatus, form: ChannelTestForm) -> None:
    to = ROBOT if status.way == ROBOT else form.cleaned_data.get("to", "")
    if not to:
        _require_acceptance(sending.check_wechat_account())
        messages.success(request, _("微信已确认 AppID 和 AppSecret 有效。本次未发送消息。"))
        return

    now = timezone.now()
    kind = form.cleaned_data.get("form") or TemplateKind.NEWS
    _require_acceptance(
        channels.send_test_message(channel=status.way, to=to, form=kind, unit=status.unit, by=request.viewer, now=now)
    )

    if isinstance(backends.load_backend(status.way), backends.FileBackend | backends.ConsoleBackend):
        messages.warning(request, _("按设置文件的要求，测试消息只写在本机，未交给服务商。"))
    else:
        messages.success(request, _("服务商已接收测试消息，请确认是否收到。"))

    message = build_fitted_test_message(status.way, to, kind, now)
    if not message.whole:
        messages.warning(request, _("模板容纳不下消息内容，仍需社工电话通知。请核对模板变量。"))
    elif message.form != kind:
        messages.warning(request, _("所选模板容纳不下消息内容，已改用通用模板。请核对模板变量。"))
