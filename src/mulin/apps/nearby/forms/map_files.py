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
        label=_("街道在哪里"),
        required=False,
        max_length=80,
        help_text=_("写附近的镇、村或街道名，或者街道中心的经纬度（像 120.1551,30.2741）。空着就自动找"),
    )
    coordinates = forms.ChoiceField(
        label=_("经纬度是从哪家地图抄的"), required=False, choices=[("", _("没有写经纬度")), *CoordinateSystem.choices]
    )
    radius_km = WholeNumberField(label=_("从中心往四周取几公里"), min_value=1, max_value=15, initial=3)

    def clean(self) -> dict[str, Any]:
        """Parse coordinates in either order and convert them from their source map's system to WGS-84."""
        data: dict[str, Any] = super().clean() or {}
        text = normalize_input(data.get("where", ""))
        source = data.pop("coordinates", "")
        if not re.fullmatch(r"[-\d.,\s]+", text):
            return data
        points = parse_map_points(text) or parse_map_points(",".join(reversed(re.split(r"[,\s]+", text))))
        if not points:
            self.add_error("where", _("经纬度要写两个数，像 120.1551,30.2741 这样。"))
        elif not source:
            self.add_error("coordinates", _("请选经纬度是从哪家地图抄的：高德、腾讯和百度的坐标有几百米偏移。"))
        else:
            data["where"] = format_map_points([convert_to_wgs84(*points[0], source)])
        return data


class MapUploadForm(MapAreaForm, TokenForm):
    """The upload form for a map file, with the sub-district's location on it."""

    file = forms.FileField(
        label=_("地图文件"),
        allow_empty_file=True,  # the action names the cause
        help_text=_(".osm 或 .osm.pbf，压成 .gz、.bz2、.xz 的也行。最多 200 MB"),
        widget=forms.FileInput(attrs={"data-most-bytes": MEGABYTES * 2**20, "data-too-large": TOO_LARGE}),
    )
    field_order = ["file", "where", "coordinates", "radius_km"]


class VersionForm(forms.Form):
    """A form that carries the version shown on the page when its button was pressed."""

    seen = forms.IntegerField(widget=forms.HiddenInput)
