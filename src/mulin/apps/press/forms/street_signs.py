"""The form of a new street sign."""

from __future__ import annotations

from typing import Any

from django import forms
from django.utils.translation import gettext_lazy as _

from mulin.apps.press.models import SignKind
from mulin.core.forms.fields import TokenField
from mulin.core.places.form_mixins import limit_place_choices
from mulin.core.places.geometry import parse_degrees
from mulin.core.places.models import Place
from mulin.core.places.queries import geocode_address
from mulin.core.web.submit import refusal_as_form_error

HEADING_LABELS = {
    0: _("面向北"),
    45: _("面向东北"),
    90: _("面向东"),
    135: _("面向东南"),
    180: _("面向南"),
    225: _("面向西南"),
    270: _("面向西"),
    315: _("面向西北"),
}


class SignForm(forms.Form):
    """The form for a street sign: its kind, position, the direction its reader faces and its destinations."""

    key = TokenField(required=False)
    kind = forms.ChoiceField(label=_("类别"), choices=SignKind.choices, widget=forms.RadioSelect)
    community: forms.ModelChoiceField[Place] = forms.ModelChoiceField(
        label=_("社区或村"), queryset=None, to_field_name="code", empty_label=None
    )
    name = forms.CharField(label=_("安装位置"), max_length=40, help_text=_("如：北门口、桂花路与沿河路路口"))
    at = forms.CharField(
        label=_("邻近楼栋"), max_length=60, help_text=_("填写楼号（如 3）或经纬度（如 120.0101,30.0102）")
    )
    heading = forms.TypedChoiceField(
        label=_("观看方向"),
        choices=list(HEADING_LABELS.items()),
        coerce=int,
        help_text=_("行人看标牌时面朝的方向，箭头和地图据此绘制"),
    )
    needs = forms.MultipleChoiceField(label=_("指向的设施"), widget=forms.CheckboxSelectMultiple)

    def __init__(self, *args: Any, communities: Any, needs: list[tuple[str, str]], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        limit_place_choices(self.fields["community"], communities)
        self.fields["needs"].choices = needs  # type: ignore[attr-defined]

    def clean(self) -> dict[str, Any]:
        """Resolve the typed building number or coordinates to a point."""
        cleaned_data: dict[str, Any] = super().clean() or {}
        community = cleaned_data.get("community")
        position = cleaned_data.get("at", "")
        if community and position:
            with refusal_as_form_error(self, "at"):
                cleaned_data["point"] = _parse_sign_position(community, position)
        return cleaned_data


def _parse_sign_position(community: Place, position: str) -> tuple[int, int]:
    parts = position.replace("，", ",").split(",")
    if len(parts) == 2:
        longitude, latitude = parts
        return parse_degrees(longitude, limit=180), parse_degrees(latitude, limit=90)
    return geocode_address(community.path, position)
