"""The form with which a neighbour joins a matter (我也遇到了)."""

from __future__ import annotations

from typing import Any

from django import forms
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.forms.resident_report import SHOWN_DIGITS
from mulin.core.forms.fields import MobileField, TokenForm
from mulin.core.parsing.phones import is_mobile_number


class MeTooForm(TokenForm):
    """A form that asks for nothing but, if she wants the news, a mobile number.

    `last_phone` is the number that her phone remembers, for which a tick stands; without `asks_phone` there is neither.
    """

    phone = MobileField(label=_("您的手机号"), help_text=_("有进展发短信，不给办事的单位看。"), autocomplete="tel")
    wants_sms = forms.BooleanField(required=False, initial=True)

    def __init__(self, *args: Any, asks_phone: bool, last_phone: str, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.last_phone = last_phone if asks_phone and is_mobile_number(last_phone) else ""
        if self.last_phone:
            label = _("有进展发短信到尾号%(digits)s的手机") % {"digits": self.last_phone[-SHOWN_DIGITS:]}
            self.fields["wants_sms"].label = label
        else:
            del self.fields["wants_sms"]

        if self.last_phone or not asks_phone:
            del self.fields["phone"]

    def get_phone(self) -> str:
        """Return the number to which she wants the news, or ""."""
        return self.last_phone if self.cleaned_data.get("wants_sms") else str(self.cleaned_data.get("phone", ""))
