"""The page on which the operator tries a channel again."""

from __future__ import annotations

from functools import partial
from typing import Any

from django import forms
from django.http import Http404, HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core.forms.fields import MobileField
from mulin.core.notifications import health
from mulin.core.notifications.models import Channel, Wish
from mulin.core.refusals import Refusal
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, ActionSubject, serve_action
from mulin.operations.upkeep.channels import send_test_message


class ChannelTestForm(forms.Form):
    """The address for a test message; a robot needs none."""

    def __init__(self, *args: Any, channel: str, own_address: str, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if channel == Channel.SMS:
            self.fields["to"] = MobileField(label=_("接收测试消息的手机"), required=True)
        elif channel == Channel.EMAIL:
            self.fields["to"] = forms.EmailField(label=_("接收测试消息的邮箱"), initial=own_address)
        elif channel == Channel.WECHAT:
            self.fields["to"] = forms.CharField(
                label=_("接收测试消息的 OpenID"),
                help_text=_("须为已关注公众号的用户，不是微信号。"),
                max_length=120,
                initial=own_address,
            )


@declare_page_access(verb="system.run", post=True)
def try_channel(request: Request, channel: str) -> HttpResponse:
    """Ask where to send a test message, or send it and say what became of it."""
    if channel not in health.CHANNEL_LABELS:
        raise Http404

    viewer = request.viewer
    own_address = ""
    if viewer.person:
        own_wishes = Wish.objects.filter(person__uuid=viewer.person, way=channel)
        own_address = own_wishes.values_list("address", flat=True).first() or ""

    def send(form: ChannelTestForm) -> None:
        result = send_test_message(
            channel=channel, to=form.cleaned_data.get("to", health.ROBOT), by=viewer, now=timezone.now()
        )
        if not result.is_accepted:
            raise Refusal(_("测试消息未发出：%(reason)s。") % {"reason": result.reason})

    action = Action(
        _("测试%(channel)s") % {"channel": health.CHANNEL_LABELS[channel]},
        send,
        partial(ChannelTestForm, channel=channel, own_address=own_address),
        note=_("发送一条测试消息。发送成功后，该渠道的故障提示和待办自动消除。"),
        button=_("发送测试消息"),
        success=_("服务商已接收测试消息，请确认是否收到。"),
    )
    return serve_action(request, ActionSubject(title=_("运行状态"), url=reverse("upkeep")), action)
