"""Spreadsheet exports of facilities (with the headers the import reads), home services and gaps."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from django.db.models import QuerySet

from mulin.apps.nearby.models import HomeService
from mulin.apps.nearby.queries.gaps import ServiceGap
from mulin.core.places.geometry import format_degrees
from mulin.core.places.models import Facility, Need, Place
from mulin.core.places.opening_hours import describe_opening_hours
from mulin.core.places.opening_hours_parser import parse_opening_hours
from mulin.core.places.queries import get_community_path, get_community_title, list_communities
from mulin.core.places.table import POINT

STEP_FREE_LABELS = {"yes": "是", "no": "否"}


def build_facility_export_rows(rows: QuerySet[Facility]) -> Iterator[tuple[object, ...]]:
    """Yield the header and one spreadsheet row per facility."""
    yield "名称", "哪一样", "社区", *POINT, "开放时间", "电话", "轮椅进得去", "英文名", "怎么知道的"
    homes = {place.path: place.name for place in list_communities()}
    needs = dict(Need.objects.order_by("starts_on").values_list("code", "name"))
    for row in rows.iterator(chunk_size=2000):
        home = homes.get(get_community_path(row.place_path), "")
        hours = describe_opening_hours(parse_opening_hours(row.hours)) if row.hours else ""
        point = format_degrees(row.lat_e7), format_degrees(row.lon_e7)
        wheels = STEP_FREE_LABELS.get(row.step_free, "")
        yield row.name, needs.get(row.need, ""), home, *point, hours, row.phone, wheels, row.name_en, row.source


def build_home_service_export_rows(rows: QuerySet[HomeService]) -> Iterator[tuple[object, ...]]:
    """Yield the header and one spreadsheet row per home service."""
    yield "哪一家", "做什么", "去哪里", "电话", "什么时候", "多少钱", "怎么知道的", "从哪天起"
    for row in rows:
        where = get_community_title(row.place_path)
        yield row.name, row.does, where, row.phone, row.when if row.hours else "", row.fee, row.source, row.starts_on


def build_service_gap_export_rows(rows: Sequence[ServiceGap]) -> Iterator[tuple[object, ...]]:
    """Yield the header and one spreadsheet row per underserved compound, with its number of residents."""
    yield "社区", "在哪里", "几幢", "多少人", "60 岁以上", "最近的要走几分钟", "直线几米"
    names = dict(Place.objects.filter(path__in=[gap.part for gap in rows]).values_list("path", "name"))
    for gap in rows:
        far = "45 以上" if gap.nearest is None else gap.nearest
        straight = gap.straight_m if gap.straight_m >= 0 else ""
        where = get_community_title(gap.part), names.get(gap.part, "")
        yield *where, len(gap.buildings), gap.people, gap.old, far, straight
