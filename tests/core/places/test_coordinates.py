"""Converting points of Chinese map apps to WGS 84. The figures were computed separately with the public formula."""

from __future__ import annotations

import pytest

from mulin.core.places.coordinates import CoordinateSystem, convert_to_wgs84

# (longitude, latitude) in WGS 84, on Amap and on Baidu
CITIES = {
    "杭州": ((120.1551, 30.2741), (120.15979455878725, 30.27177118376744), (120.16635842837412, 30.277599177429867)),
    "上海": ((121.4737, 31.2304), (121.47822313586518, 31.228457704689244), (121.48478154542994, 31.234310559473126)),
    "深圳": ((114.0579, 22.5431), (114.06301408516, 22.54038276821278), (114.06956407355443, 22.54604151330262)),
    "乌鲁木齐": ((87.6168, 43.8256), (87.61964999772701, 43.82680541352192), (87.62609981936122, 43.83294981463666)),
}


@pytest.mark.parametrize("city", CITIES)
@pytest.mark.parametrize("source", CoordinateSystem)
def test_map_app_point_is_converted_to_wgs84(city: str, source: CoordinateSystem) -> None:
    wgs84, amap, baidu = CITIES[city]
    points = {CoordinateSystem.WGS84: wgs84, CoordinateSystem.GCJ02: amap, CoordinateSystem.BD09: baidu}
    longitude, latitude = points[source]
    converted_point = convert_to_wgs84(round(longitude * 1e7), round(latitude * 1e7), source)

    assert converted_point == pytest.approx([degrees * 1e7 for degrees in wgs84], abs=50)  # half a metre


def test_outside_china_no_map_is_shifted() -> None:
    assert convert_to_wgs84(249384000, 601699000, CoordinateSystem.GCJ02) == (249384000, 601699000)
