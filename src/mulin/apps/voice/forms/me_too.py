"""The form with which a neighbour joins a matter (我也遇到了)."""

from __future__ import annotations

from django.utils.translation import gettext_lazy as _

from mulin.core.forms.fields import MobileField, TokenForm


class MeTooForm(TokenForm):
    """A form that asks for nothing but, if she wants the news, a mobile number."""

    phone = MobileField(label=_("您的手机号"), help_text=_("有进展发短信，不给办事的单位看。"), autocomplete="tel")
