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
        label=_("所在社区或村"), queryset=None, to_field_name="code", empty_label=_("请选择")
    )
    door = forms.CharField(
        label=_("楼号（村民请填组号）"),
        required=False,
        max_length=address.LONGEST,
        help_text=_("如 3幢，留空则显示全部楼栋"),
    )


class ReportForm(forms.Form):
    """The form with which a resident reports an error on a facility's page."""

    what = forms.ChoiceField(label=_("问题类型"), choices=ReportedProblem.choices, widget=forms.RadioSelect)
    words = forms.CharField(
        label=_("情况描述"), required=False, max_length=200, help_text=_("无需留名，内容仅核实人员可见")
    )
    key = TokenField(required=False)
