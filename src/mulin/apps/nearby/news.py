"""Newspaper pieces about facilities that opened or closed, and about home services."""

from __future__ import annotations

from collections.abc import Iterator

from django.db.models import Q
from django.urls import reverse

from mulin.apps.nearby.models import HomeService
from mulin.apps.nearby.queries.coverage import LISTED_AS_CLOSED
from mulin.core.dates import to_local_date
from mulin.core.i18n.date_formats import format_chinese_date
from mulin.core.places import opening_hours
from mulin.core.places.models import Facility, StepFree
from mulin.core.places.opening_hours_parser import parse_opening_hours
from mulin.core.publications import news
from mulin.core.publications.news import NEARBY, NewsPeriod, Story, choose_wording, format_chinese_count

MAX_LINES = 10


def _build_facility_changes_news_piece(span: NewsPeriod) -> Iterator[Story]:
    first_day = to_local_date(span.since)
    last_day = to_local_date(span.until)

    facilities = Facility.objects.filter(place_path__below=span.path)
    entered_by_hand = facilities.filter(key="")  # an imported facility has no known opening day
    opened_facilities = list(
        entered_by_hand.filter(starts_on__gt=first_day, starts_on__lte=last_day).order_by("starts_on", "pk")[:MAX_LINES]
    )
    # A facility that was already closed when it was imported (`LISTED_AS_CLOSED`) has an `ends_on` too, but the day on
    # which it really closed is unknown, so it is not news.
    ended_in_period = facilities.filter(ends_on__gt=first_day, ends_on__lte=last_day).exclude(LISTED_AS_CLOSED)
    closed_facilities = list(ended_in_period.order_by("ends_on", "pk")[:MAX_LINES])

    lines = [_describe_new_facility(facility) for facility in opened_facilities]
    lines += [
        choose_wording(
            str(facility.uuid),
            f"{facility.name}开放至{format_chinese_date(facility.ends_on)}，请居民留意。",
            f"{facility.name}自{format_chinese_date(facility.ends_on)}起不再开放。",
        )
        for facility in closed_facilities
        if facility.ends_on
    ]

    if lines:
        changes = []
        if opened_facilities:
            changes.append(f"新登记设施{format_chinese_count(len(opened_facilities))}处")
        if closed_facilities:
            changes.append(f"关闭设施{format_chinese_count(len(closed_facilities))}处")
        title = "，".join(changes)
        yield Story(
            key="facilities", section=NEARBY, title=title, text=tuple(lines), weight=5, link=reverse("nearby:where")
        )


def _describe_new_facility(facility: Facility) -> str:
    hours = ""
    if facility.hours:
        hours = f"开放时间：{opening_hours.describe_opening_hours(parse_opening_hours(facility.hours))}。"
    access_sentences = {StepFree.YES: "轮椅可以进入。", StepFree.NO: "门口有台阶，使用轮椅请提前联系。"}
    access = access_sentences.get(StepFree(facility.step_free), "")
    phone = f"电话{facility.phone}。" if facility.phone else ""
    return f"{facility.name}于{format_chinese_date(facility.starts_on)}登记。{hours}{access}{phone}"


def _build_home_services_news_piece(span: NewsPeriod) -> Iterator[Story]:
    """Yield the newspaper article that lists the current home services, repeated in every issue."""
    today = to_local_date(span.until)
    services = HomeService.objects.filter(
        Q(place_path__below=span.path) | Q(place_path=span.path), starts_on__lte=today
    )
    services = services.filter(Q(ends_on=None) | Q(ends_on__gte=today)).order_by("-starts_on", "pk")
    lines = [
        f"{service.does}：{service.name}，{service.fee or '费用请电话咨询'}，电话{service.phone}。"
        for service in services[:MAX_LINES]
    ]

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
