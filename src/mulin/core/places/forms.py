"""Forms of places."""

from __future__ import annotations

from typing import Any

from django import forms
from django.utils.translation import gettext_lazy as _

from mulin.core.forms.act_day import ActDayField
from mulin.core.forms.fields import PhoneField, refusal_as_validation_error
from mulin.core.parsing import normalize_input
from mulin.core.places import geometry
from mulin.core.places.models import LEVEL, Estate, Kind, Place


class PointForm(forms.Form):
    """A form for a point on the map, in degrees."""

    lat = forms.CharField(
        label=_("纬度"), required=False, max_length=20, widget=forms.TextInput(attrs={"inputmode": "decimal"})
    )
    lon = forms.CharField(
        label=_("经度"), required=False, max_length=20, widget=forms.TextInput(attrs={"inputmode": "decimal"})
    )

    def _clean_coordinate(self, name: str, limit: int) -> int | None:
        text = normalize_input(self.cleaned_data[name])
        with refusal_as_validation_error():
            return geometry.parse_degrees(text, limit) if text else None

    def clean_lat(self) -> int | None:
        """Return the latitude in units of 1e-7 degree."""
        return self._clean_coordinate("lat", limit=90)

    def clean_lon(self) -> int | None:
        """Return the longitude in units of 1e-7 degree."""
        return self._clean_coordinate("lon", limit=180)


class PlaceForm(PointForm):
    """A form for a place's name, telephone and location."""

    name = forms.CharField(label=_("名称"), max_length=80)
    on = ActDayField(label=_("更名日期"), help_text=_("新名称或新门牌启用的日期，仅在更改名称时记录"))
    name_en = forms.CharField(label=_("英文名"), required=False, max_length=120)
    former_names = forms.CharField(
        label=_("曾用名"),
        required=False,
        max_length=2000,
        widget=forms.Textarea(attrs={"rows": 2}),
        help_text=_("每行一个。填写或导入门牌时仍可识别；写错的请删去"),
    )
    phone = PhoneField()
    shape = forms.CharField(
        label=_("边界"),
        required=False,
        max_length=geometry.LONGEST,
        widget=forms.Textarea(attrs={"rows": 3}),
        help_text=_("GeoJSON 格式的 Polygon 或 MultiPolygon，可不填"),
    )
    based_on = forms.CharField(required=False, max_length=16, widget=forms.HiddenInput)
    estate = forms.ChoiceField(label=_("小区类别"), required=False, choices=[("", _("其他住宅")), *Estate.choices])
    field_order = ["name", "on", "former_names", "name_en", "estate", "phone", "lat", "lon", "shape", "based_on"]

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if "estate" not in self.initial:  # the view gives it only for a compound (小区)
            del self.fields["estate"]

    def clean_former_names(self) -> list[str] | None:
        """Return the former names, or None for a form that was sent without the field."""
        if "former_names" not in self.data:
            return None
        return [line for line in self.cleaned_data["former_names"].splitlines() if line.strip()]


class NewPlaceForm(forms.Form):
    """A form for adding a place below a parent."""

    kind = forms.ChoiceField(label=_("类别"))
    code = forms.CharField(label=_("代号"), max_length=20, help_text=_("社区用大写字母，如 GH；楼栋和户用数字"))
    name = forms.CharField(label=_("名称"), max_length=80)

    def __init__(self, *args: Any, parent: Place, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        lower_kinds = [kind for kind in Kind if LEVEL[kind] > LEVEL[Kind(parent.kind)]]
        self.fields["kind"].choices = [(kind.value, kind.label) for kind in lower_kinds]  # type: ignore[attr-defined]
