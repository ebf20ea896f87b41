"""The forms of the district's view."""

from __future__ import annotations

from typing import Any

from django import forms
from django.db.models import QuerySet
from django.utils.translation import gettext_lazy as _

from mulin.core.forms.fields import WholeNumberField
from mulin.core.places.form_mixins import PlaceChoicesMixin
from mulin.core.places.models import Place
from mulin.district.actions import MAX_REASON_LENGTH
from mulin.district.models import Street


class TokenForm(forms.Form):
    """A form for the API token that a sub-district has issued."""

    token = forms.CharField(
        label=_("密钥"),
        max_length=300,
        help_text=_("由街道的管理员在“接口密钥”中签发，权限选“供区级读取统计数据”。"),
        widget=forms.TextInput(attrs={"autocomplete": "off"}),
    )


class AddressForm(forms.Form):
    """A form for a sub-district's URL."""

    address = forms.CharField(label=_("街道网址"), max_length=500)


class StreetForm(AddressForm, TokenForm):
    """A form for connecting a sub-district by its URL and API token."""

    field_order = ["address", "token"]


class PositionForm(forms.Form):
    """A form for a sub-district's position in the display order."""

    position = WholeNumberField(label=_("显示顺序"), min_value=1, max_value=999)


class AlarmReasonForm(forms.Form):
    """A form for the cause found when investigating an alarm."""

    reason = forms.CharField(
        label=_("核查结果"), max_length=MAX_REASON_LENGTH, widget=forms.Textarea(attrs={"rows": 3})
    )


class ForwardCardForm(forms.Form):
    """A form for choosing the sub-districts to offer a working-method card to."""

    streets: forms.ModelMultipleChoiceField[Street] = forms.ModelMultipleChoiceField(
        label=_("接收街道"), queryset=None, to_field_name="uuid", widget=forms.CheckboxSelectMultiple
    )

    def __init__(self, *args: Any, streets: QuerySet[Street], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["streets"].queryset = streets  # type: ignore[attr-defined]


class AcceptOfferForm(PlaceChoicesMixin):
    """A form for the place that adopts an offered working-method card; a hidden field holds the revision."""

    place: forms.ModelChoiceField[Place] = forms.ModelChoiceField(
        label=_("借鉴单位"), queryset=None, to_field_name="code", empty_label=None
    )
    revision = forms.IntegerField(widget=forms.HiddenInput)
