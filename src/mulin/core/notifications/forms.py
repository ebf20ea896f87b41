"""The form for a resident's notification preferences."""

from __future__ import annotations

from typing import Any

from django import forms
from django.utils.translation import gettext_lazy as _

from mulin.core.forms.act_day import ActDayField
from mulin.core.notifications.backends import find_channel_backend, find_wechat_oauth_backend, list_available_channels
from mulin.core.notifications.models import Channel, Pace
from mulin.core.notifications.profile import CHANNEL_LABELS


class NotificationPreferenceForm(forms.Form):
    """Form for a resident's notification channel, address and frequency."""

    way = forms.ChoiceField(label=_("通知方式"), widget=forms.RadioSelect)
    address = forms.CharField(
        label=_("邮箱或微信号"), required=False, max_length=120, help_text=_("选择邮件或微信通知时填写")
    )
    pace = forms.ChoiceField(label=_("通知频率"), choices=Pace.choices, initial=Pace.ONCE, widget=forms.RadioSelect)

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        channels = [(way, CHANNEL_LABELS[way]) for way, _label in list_available_channels()]
        self.fields["way"].choices = channels  # type: ignore[attr-defined]
        if find_wechat_oauth_backend():
            self.fields["address"].label = _("邮箱")
            self.fields["address"].help_text = _("选择邮件通知时填写")
            if find_channel_backend(Channel.EMAIL) is None:
                self.fields["address"].widget = forms.HiddenInput()


class ResidentsToldForm(forms.Form):
    """Form for the day on which several residents were told."""

    on = ActDayField(label=_("通知日期"))
