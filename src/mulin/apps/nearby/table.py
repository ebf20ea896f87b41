"""Spreadsheet exports of facilities (with the headers the import reads), home services and gaps."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from django.db.models import QuerySet

from mulin.apps.nearby.models import HomeService
from mulin.apps.nearby.queries.gaps import ServiceGap
from mulin.apps.nearby.queries.population import Uncounted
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


def describe_uncounted_residents(uncounted: Uncounted, unregistered_count: int) -> str:
    """Say whom the spreadsheet of gaps leaves out; empty if nobody."""
    counts_by_reason = {
        f"所在的 {uncounted.buildings} 幢楼未定位或走不通": uncounted.people,
        "未登记楼栋": uncounted.without_building,
        "所在社区尚未登记此类设施": unregistered_count,
    }
    reasons = [f"{count} 人{reason}" for reason, count in counts_by_reason.items() if count]
    return f"未计入：{'；'.join(reasons)}" if reasons else ""


def build_service_gap_export_rows(
    rows: Sequence[ServiceGap], remarks_by_community: Mapping[str, str]
) -> Iterator[tuple[object, ...]]:
    """Yield the header and one spreadsheet row per underserved compound, with its number of residents.

    Each community's remark follows in a row without figures, so that the columns still add up.
    """
    yield "社区", "在哪里", "几幢", "多少人", "60 岁以上", "最近的要走几分钟", "直线几米", "备注"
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
            "",
        )

    for community_path, remark in remarks_by_community.items():
        if remark:
            yield get_community_title(community_path), "", "", "", "", "", "", remark
