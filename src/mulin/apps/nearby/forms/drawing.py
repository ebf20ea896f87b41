"""The forms of 标注地图: a picture, its scale and alignment, and the details of a mark."""

from __future__ import annotations

from typing import Any

from django import forms
from django.utils.translation import gettext_lazy as _

from mulin.apps.nearby.actions.pictures import MEGABYTES, MEGAPIXELS
from mulin.apps.nearby.forms.desk import HoursField
from mulin.apps.nearby.rules.points import Point, parse_map_points
from mulin.core.forms.fields import DayField, WholeNumberField
from mulin.core.parsing import normalize_input
from mulin.core.places.coordinates import CoordinateSystem, convert_to_wgs84
from mulin.core.places.models import EditKind, WayEdit

KNOWN_POINTS = ("first", "second")


class PictureForm(forms.Form):
    """The upload form for a picture, with where it comes from."""

    file = forms.FileField(label=_("底图"))
    source = forms.CharField(label=_("图片来源"), required=False, max_length=200, help_text=_("如：社区网格图、天地图"))
    review_number = forms.CharField(label=_("审图号"), required=False, max_length=60, help_text=_("图上没有可留空"))

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        limits = {"megabytes": MEGABYTES, "pixels": MEGAPIXELS * 10**6}
        file_field = self.fields["file"]
        file_field.help_text = _("JPG、PNG 或 WebP，不超过 %(megabytes)s MB、%(pixels)s 像素") % {
            **limits,
            "pixels": f"{limits['pixels']:,}",
        }
        too_large = _("图片超过 %(megabytes)s MB，请缩小后再上传。") % limits
        attributes = {"accept": "image/*", "data-most-bytes": MEGABYTES * 2**20, "data-too-large": too_large}
        file_field.widget = forms.FileInput(attrs=attributes)


class ScaleForm(forms.Form):
    """The distance between the two ends of a picture's scale."""

    metres = WholeNumberField(label=_("两点相距（米）"), min_value=1, max_value=10_000)


class FacilityNameForm(forms.Form):
    """The name of a facility that was clicked."""

    name = forms.CharField(label=_("名称"), max_length=80)


class MarkDetailsForm(forms.Form):
    """The details of a wall, gate, path, ramp or closure; each kind has only some of the fields."""

    name = forms.CharField(label=_("名称"), required=False, max_length=80)
    hours = HoursField(label=_("开放时间"), help_text=_("全天开放可留空"))
    steps = forms.BooleanField(label=_("该路段为台阶"), required=False)
    ends_on = DayField(label=_("结束日期"), required=False)
    source = forms.CharField(label=_("信息来源"), max_length=200)

    def __init__(self, *args: Any, mark: WayEdit, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.initial = {name: getattr(mark, name) for name in self.fields}
        if mark.kind != EditKind.GATE:
            del self.fields["hours"]
        if mark.kind != EditKind.PATH:
            del self.fields["steps"]
        if mark.picture_id:
            del self.fields["ends_on"], self.fields["source"]


class AlignmentForm(forms.Form):
    """Two known points, each a place that is on a map already or typed coordinates; they clean to `points`."""

    first = forms.ChoiceField(label=_("第 1 点是"), required=False)
    first_degrees = forms.CharField(label=_("或第 1 点的经纬度"), required=False, max_length=60)
    second = forms.ChoiceField(label=_("第 2 点是"), required=False)
    second_degrees = forms.CharField(label=_("或第 2 点的经纬度"), required=False, max_length=60)
    coordinates = forms.ChoiceField(
        label=_("经纬度来源"), required=False, choices=[("", _("未填写经纬度")), *CoordinateSystem.choices]
    )

    def __init__(self, *args: Any, choices: list[Any], known_points: dict[str, Point], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.known_points = known_points
        for name in KNOWN_POINTS:
            self.fields[name].choices = [("", _("请选择")), *choices]  # type: ignore[attr-defined]

    def clean(self) -> dict[str, Any]:
        """Add the two points, in WGS-84."""
        cleaned_data: dict[str, Any] = super().clean() or {}
        return {**cleaned_data, "points": tuple(self._read_point(name) for name in KNOWN_POINTS)}

    def _read_point(self, name: str) -> Point | None:
        chosen = self.cleaned_data.get(name)
        degrees = self.cleaned_data.get(f"{name}_degrees")
        if bool(chosen) == bool(degrees):
            self.add_error(name, _("请选择一个地点，或填写经纬度，二选一。"))
            return None
        if chosen:
            return self.known_points[chosen]

        points = parse_map_points(normalize_input(degrees or ""))
        system = self.cleaned_data.get("coordinates")
        if not points:
            self.add_error(f"{name}_degrees", _("经纬度应为两个数字，如 120.1551,30.2741。"))
        elif system:
            return convert_to_wgs84(*points[0], system)
        elif not self.has_error("coordinates"):
            self.add_error("coordinates", _("请选择经纬度来源。高德、腾讯和百度地图的坐标有数百米偏移。"))
        return None
