"""Newspaper pieces about facilities that opened or closed, and about home services."""

from __future__ import annotations

from collections.abc import Iterator

from django.db.models import Q
from django.urls import reverse

from mulin.apps.nearby.models import HomeService
from mulin.apps.nearby.queries.coverage import LISTED_AS_CLOSED
from mulin.core.dates import to_local_date
from mulin.core.places import opening_hours
from mulin.core.places.models import Facility, StepFree
from mulin.core.places.opening_hours_parser import parse_opening_hours
from mulin.core.publications import news
from mulin.core.publications.news import (
    NEARBY,
    NewsPeriod,
    Story,
    choose_wording,
    format_chinese_count,
    format_chinese_date,
)

MAX_LINES = 10


def _build_facility_changes_news_piece(span: NewsPeriod) -> Iterator[Story]:
    first = to_local_date(span.since)
    last = to_local_date(span.until)
    here = Facility.objects.filter(place_path__below=span.path)
    entered = here.filter(key="")  # of a row from a list or a map, only the day of the import is known
    opened = list(entered.filter(starts_on__gt=first, starts_on__lte=last).order_by("starts_on", "pk")[:MAX_LINES])
    ended = here.filter(ends_on__gt=first, ends_on__lte=last).exclude(LISTED_AS_CLOSED)
    closed = list(ended.order_by("ends_on", "pk")[:MAX_LINES])
    lines = [_describe_new_facility(row) for row in opened]
    lines += [
        choose_wording(
            str(row.uuid),
            f"{row.name}开放至{format_chinese_date(row.ends_on)}，请居民留意。",
            f"{row.name}自{format_chinese_date(row.ends_on)}起不再开放。",
        )
        for row in closed
        if row.ends_on
    ]
    if lines:
        changes = (("新登记", opened), ("关闭", closed))
        title = "家门口" + "，".join(f"{word}{format_chinese_count(len(rows))}处" for word, rows in changes if rows)
        yield Story(
            key="facilities", section=NEARBY, title=title, text=tuple(lines), weight=5, link=reverse("nearby:where")
        )


def _describe_new_facility(row: Facility) -> str:
    open_ = f"开放时间：{opening_hours.describe_opening_hours(parse_opening_hours(row.hours))}。" if row.hours else ""
    wheels = {StepFree.YES: "轮椅可以进入。", StepFree.NO: "门口有台阶，使用轮椅请提前联系。"}.get(
        StepFree(row.step_free), ""
    )
    phone = f"电话{row.phone}。" if row.phone else ""
    return f"{row.name}于{format_chinese_date(row.starts_on)}登记。{open_}{wheels}{phone}"


def _build_home_services_news_piece(span: NewsPeriod) -> Iterator[Story]:
    """Yield the newspaper article that lists the current home services, repeated in every issue."""
    today = to_local_date(span.until)
    rows = HomeService.objects.filter(Q(place_path__below=span.path) | Q(place_path=span.path), starts_on__lte=today)
    rows = rows.filter(Q(ends_on=None) | Q(ends_on__gte=today)).order_by("-starts_on", "pk")
    lines = [f"{row.does}：{row.name}，{row.fee or '费用请电话咨询'}，电话{row.phone}。" for row in rows[:MAX_LINES]]
    if lines:
        yield Story(
            key="to-the-house",
            section=NEARBY,
            title="这些服务可以上门",
            text=("您可以剪下本栏，贴在电话旁备用。", *lines),
            weight=5,
            link=reverse("nearby:where"),
        )


def list_facility_news_pieces(span: NewsPeriod) -> Iterator[Story]:
    """Yield the newspaper pieces about facility changes and home services."""
    yield from _build_facility_changes_news_piece(span)
    yield from _build_home_services_news_piece(span)


def register_news() -> None:
    news.register("nearby", list_facility_news_pieces)
