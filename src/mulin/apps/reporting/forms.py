"""Forms of mandatory reports."""

from __future__ import annotations

from typing import Any

from django import forms
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from mulin.apps.reporting.models import ReportKind
from mulin.apps.reporting.rules import AUTHORITIES
from mulin.core.forms.act_day import ActDayField
from mulin.core.forms.fields import MomentField, TokenField
from mulin.core.places.form_mixins import offer_communities_of_any_day
from mulin.core.places.queries import list_communities


class MandatoryReportForm(forms.Form):
    """The form for recording an incident that must be reported: its kind, place, person and what was seen."""

    kind = forms.ChoiceField(label=_("情况类别"), choices=ReportKind.choices, widget=forms.RadioSelect)
    place = forms.ModelChoiceField(label=_("所在社区或村"), queryset=list_communities(), to_field_name="path")
    name = forms.CharField(label=_("需保护或救助人员的姓名"), max_length=120, required=False)
    text = forms.CharField(label=_("住址及发现的情况"), max_length=2000, widget=forms.Textarea(attrs={"rows": 4}))
    on = ActDayField(label=_("发现日期"))
    key = TokenField(max_length=60, required=False)

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        offer_communities_of_any_day(self.fields["place"], list_communities(ended=True))


class ReportMadeForm(forms.Form):
    """The form for recording which authority was told of an incident, and when."""

    authority = forms.ChoiceField(label=_("接报部门"), widget=forms.RadioSelect)
    at = MomentField(label=_("报告时间"), initial=timezone.localtime)
    text = forms.CharField(label=_("接报人和答复"), max_length=300)

    def __init__(self, *args: Any, kind: str, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        choices = [(authority.value, authority.label) for authority in AUTHORITIES[kind]]
        self.fields["authority"].choices = choices  # type: ignore[attr-defined]


class DismissReportForm(forms.Form):
    """The form for the reason why a recorded incident needs no report."""

    text = forms.CharField(label=_("核实情况"), max_length=300, help_text=_("情况存疑的，也须报告。"))
    on = ActDayField(label=_("核实日期"))
