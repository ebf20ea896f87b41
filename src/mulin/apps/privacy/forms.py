"""Forms for the data controller and for assessment sheets."""

from __future__ import annotations

from datetime import date
from typing import Any

from django import forms
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from mulin.apps.privacy.models import Controller, SheetKind
from mulin.apps.privacy.queries import list_staff_with_permission
from mulin.apps.privacy.rules import QUESTIONS
from mulin.core.forms.fields import DayField, TokenField, WholeNumberField

_CONTROLLER_LABELS: dict[str, Any] = {  # Django's type stubs do not admit lazy texts here
    "name": _("负责单位"),
    "contact": _("联系人及电话"),
    "recipients": _("其他接收单位及用途"),
}
ControllerForm = forms.modelform_factory(
    Controller,
    fields=["name", "address", "contact", "recipients"],
    labels=_CONTROLLER_LABELS,
    widgets={"recipients": forms.Textarea(attrs={"rows": 3})},
)


class ComplianceSheetForm(forms.Form):
    """The form with the questions of one kind of compliance sheet."""

    subject = forms.CharField(label=_("涉及的工作"), max_length=80, help_text=_("表中请勿填写居民姓名。"))
    year = WholeNumberField(label=_("年份"), min_value=2000, max_value=2100)
    key = TokenField(max_length=60, required=False)

    def __init__(self, *args: Any, kind: str, today: date, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        for name, label in QUESTIONS[kind].items():
            self.fields[name] = forms.CharField(label=label, max_length=2000, widget=forms.Textarea(attrs={"rows": 3}))
        if kind == SheetKind.ACCESS:
            staff = list_staff_with_permission({"people.read", "voice.read", "voice.judge"}, today)
            self.fields["staff"] = forms.MultipleChoiceField(
                label=_("可以查看的人"), choices=list(staff.items()), widget=forms.CheckboxSelectMultiple
            )


class SheetDecisionForm(forms.Form):
    """The form for approving or returning a compliance sheet."""

    approved = forms.TypedChoiceField(
        label=_("审批结果"),
        choices=[("yes", _("批准")), ("no", _("退回修改"))],
        coerce=lambda value: value == "yes",
        widget=forms.RadioSelect,
    )
    note = forms.CharField(label=_("审批意见"), max_length=300, required=False)


class AuditFilingForm(forms.Form):
    """The form for the authority to which an audit was submitted, and the date."""

    authority = forms.CharField(label=_("报送部门"), max_length=80)
    on = DayField(label=_("报送日期"), initial=timezone.localdate)
