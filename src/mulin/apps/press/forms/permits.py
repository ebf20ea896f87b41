"""The form of a printing permit."""

from __future__ import annotations

from django import forms
from django.utils.translation import gettext_lazy as _

from mulin.apps.press.models import Permit
from mulin.core.forms.fields import DayField, TokenField, WholeNumberField
from mulin.core.places.form_mixins import PlaceChoicesMixin
from mulin.core.places.models import Place


class PermitForm(PlaceChoicesMixin):
    """The form for a printing permit, with everything the front page must state."""

    place: forms.ModelChoiceField[Place] = forms.ModelChoiceField(
        label=_("主办单位"), queryset=None, to_field_name="code", empty_label=None
    )
    kind = forms.ChoiceField(label=_("许可类别"), choices=Permit.Kind.choices, widget=forms.RadioSelect)
    name = forms.CharField(label=_("批准的名称"), max_length=12)
    number = forms.CharField(label=_("准印证号或出版物号"), max_length=40)
    starts_on = DayField(label=_("生效日期"))
    ends_on = DayField(label=_("有效期至"))
    printer = forms.CharField(label=_("印刷单位和地址"), max_length=40)
    readers = forms.CharField(label=_("发送对象"), max_length=30, required=False, help_text=_("内部资料必填"))
    copies = WholeNumberField(
        label=_("印数"), min_value=1, max_value=1_000_000, required=False, help_text=_("内部资料必填")
    )
    record = forms.CharField(
        label=_("版本记录"),
        max_length=120,
        required=False,
        help_text=_("公开发行的报纸必填：主管单位、出版单位、总编辑、地址、邮编、定价、广告许可证号"),
    )
    key = TokenField(max_length=60, required=False)

    def build_permit(self) -> Permit:
        """Return the cleaned data as an unsaved permit."""
        return Permit(**{name: value for name, value in self.cleaned_data.items() if name != "key"})
