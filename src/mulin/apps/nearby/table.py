"""Spreadsheet exports of facilities (with the headers the import reads), home services and gaps."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from django.db.models import QuerySet

from mulin.apps.nearby.models import HomeService
from mulin.apps.nearby.queries.gaps import ServiceGap
from mulin.core.places.models import Facility, Need, Place
from mulin.core.places.opening_hours import describe_opening_hours
from mulin.core.places.opening_hours_parser import parse_opening_hours
from mulin.core.places.queries import get_community_path, get_community_title, list_communities
from mulin.core.places.real_points import format_real_point
from mulin.core.places.table import POINT

STEP_FREE_LABELS = {"yes": "是", "no": "否"}


def build_facility_export_rows(rows: QuerySet[Facility]) -> Iterator[tuple[object, ...]]:
    """Yield the header and one spreadsheet row per facility."""
    yield "名称", "哪一样", "社区", *POINT, "开放时间", "电话", "轮椅进得去", "英文名", "怎么知道的"

    community_names = {place.path: place.name for place in list_communities(ended=True)}
    need_names = dict(Need.objects.order_by("starts_on").values_list("code", "name"))
    for facility in rows.iterator(chunk_size=2000):
        community = community_names.get(get_community_path(facility.place_path), "")
        hours = describe_opening_hours(parse_opening_hours(facility.hours)) if facility.hours else ""
        point = format_real_point(facility)
        step_free = STEP_FREE_LABELS.get(facility.step_free, "")
        yield (
            facility.name,
            need_names.get(facility.need, ""),
            community,
            *point,
            hours,
            facility.phone,
            step_free,
            facility.name_en,
            facility.source,
        )


def build_home_service_export_rows(rows: QuerySet[HomeService]) -> Iterator[tuple[object, ...]]:
    """Yield the header and one spreadsheet row per home service."""
    yield "哪一家", "做什么", "去哪里", "电话", "什么时候", "多少钱", "怎么知道的", "从哪天起"
    for service in rows:
        community = get_community_title(service.place_path)
        yield (
            service.name,
            service.does,
            community,
            service.phone,
            service.when if service.hours else "",
            service.fee,
            service.source,
            service.starts_on,
        )


def build_service_gap_export_rows(rows: Sequence[ServiceGap]) -> Iterator[tuple[object, ...]]:
    """Yield the header and one spreadsheet row per underserved compound, with its number of residents."""
    yield "社区", "在哪里", "几幢", "多少人", "60 岁以上", "最近的要走几分钟", "直线几米"
    compound_names = dict(
        Place.objects.filter(path__in=[gap.compound_path for gap in rows]).values_list("path", "name")
    )
    for gap in rows:
        nearest_minutes: object = "45 以上" if gap.nearest is None else gap.nearest
        if gap.is_estimated:
            nearest_minutes = "附近暂无" if gap.nearest_walk is None else str(gap.nearest_walk)
        straight_metres = gap.straight_m if gap.straight_m >= 0 else ""  # -1 if there is no such facility at all
        compound_path = gap.compound_path
        yield (
            get_community_title(compound_path),
            compound_names.get(compound_path, ""),
            len(gap.buildings),
            gap.people,
            gap.old,
            nearest_minutes,
            straight_metres,
        )
