"""Residents' forms: where they live, and reporting a mistake."""

from __future__ import annotations

from django import forms
from django.utils.translation import gettext_lazy as _

from mulin.apps.nearby.models import ReportedProblem
from mulin.core.forms.fields import TokenField
from mulin.core.places import address
from mulin.core.places.form_mixins import CommunityChoicesMixin
from mulin.core.places.models import Place


class AddressForm(CommunityChoicesMixin):
    """The form for a resident's community and house number."""

    community: forms.ModelChoiceField[Place] = forms.ModelChoiceField(
        label=_("哪个社区或村"), queryset=None, to_field_name="code", empty_label=_("请选")
    )
    door = forms.CharField(
        label=_("几幢（村里是几组）"),
        required=False,
        max_length=address.LONGEST,
        help_text=_("比如 3幢；不写就把楼都列出来"),
    )


class ReportForm(forms.Form):
    """The form with which a resident reports an error on a facility's page."""

    what = forms.ChoiceField(label=_("哪里不对"), choices=ReportedProblem.choices, widget=forms.RadioSelect)
    words = forms.CharField(
        label=_("想多说一句吗"), required=False, max_length=200, help_text=_("不用留名字。只有去看的人读得到")
    )
    key = TokenField(required=False)
