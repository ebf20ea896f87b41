"""Forms for uploading a map file and locating the sub-district on it."""

from __future__ import annotations

import re
from typing import Any

from django import forms
from django.utils.translation import gettext_lazy as _

from mulin.apps.nearby.actions.map_files import MEGABYTES, TOO_LARGE
from mulin.apps.nearby.rules.points import format_map_points, parse_map_points
from mulin.core.forms.fields import TokenForm, WholeNumberField
from mulin.core.parsing import normalize_input
from mulin.core.places.coordinates import CoordinateSystem, convert_to_wgs84


class MapAreaForm(forms.Form):
    """The form that locates the sub-district; `where` cleans to a place name or a WGS-84 point."""

    where = forms.CharField(
        label=_("所在位置"),
        required=False,
        max_length=80,
        help_text=_("填写附近的镇、村或街道名称，或中心点经纬度（如 120.1551,30.2741）。留空则自动识别"),
    )
    coordinates = forms.ChoiceField(
        label=_("经纬度来源"), required=False, choices=[("", _("未填写经纬度")), *CoordinateSystem.choices]
    )
    radius_km = WholeNumberField(label=_("距中心的范围（公里）"), min_value=1, max_value=15, initial=3)

    def clean(self) -> dict[str, Any]:
        """Parse coordinates in either order and convert them from their source map's system to WGS-84."""
        cleaned_data: dict[str, Any] = super().clean() or {}
        text = normalize_input(cleaned_data.get("where", ""))
        coordinate_system = cleaned_data.pop("coordinates", "")
        is_place_name = not re.fullmatch(r"[-\d.,\s]+", text)  # coordinates look like "120.1551, 30.2741"
        if is_place_name:
            return cleaned_data

        points = parse_map_points(text)
        if not points:  # the latitude may have been typed first
            numbers = re.split(r"[,\s]+", text)
            points = parse_map_points(",".join(reversed(numbers)))

        if not points:
            self.add_error("where", _("经纬度应为两个数字，如 120.1551,30.2741。"))
        elif not coordinate_system:
            self.add_error("coordinates", _("请选择经纬度来源。高德、腾讯和百度地图的坐标有数百米偏移。"))
        else:
            lon, lat = points[0]
            cleaned_data["where"] = format_map_points([convert_to_wgs84(lon, lat, coordinate_system)])

        return cleaned_data


class MapUploadForm(MapAreaForm, TokenForm):
    """The upload form for a map file, with the sub-district's location on it."""

    file = forms.FileField(
        label=_("地图文件"),
        allow_empty_file=True,  # the action refuses an empty file with a clearer message
        help_text=_("支持 .osm、.osm.pbf 及其 .gz、.bz2、.xz 压缩文件，不超过 200 MB"),
        widget=forms.FileInput(attrs={"data-most-bytes": MEGABYTES * 2**20, "data-too-large": TOO_LARGE}),
    )
    field_order = ["file", "where", "coordinates", "radius_km"]


class VersionForm(forms.Form):
    """A form that carries the version shown on the page when its button was pressed."""

    seen = forms.IntegerField(widget=forms.HiddenInput)
