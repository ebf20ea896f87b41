"""The newspaper's list of home services."""

from __future__ import annotations

from collections.abc import Iterator

from django.db.models import Q
from django.urls import reverse

from mulin.apps.nearby.models import HomeService
from mulin.core.dates import to_local_date
from mulin.core.publications import news
from mulin.core.publications.news import NEARBY, NewsPeriod, Story

MAX_LINES = 10


def _build_home_services_news_piece(span: NewsPeriod) -> Iterator[Story]:
    """Yield the newspaper article that lists the current home services, if one of them is new."""
    today = to_local_date(span.until)
    services = HomeService.objects.filter(
        Q(place_path__below=span.path) | Q(place_path=span.path), starts_on__lte=today
    )
    services = services.filter(Q(ends_on=None) | Q(ends_on__gte=today)).order_by("-starts_on", "pk")
    lines = [
        f"{service.does}：{service.name}，{service.fee or '费用请电话咨询'}，电话{service.phone}。"
        for service in services[:MAX_LINES]
    ]

    if services.filter(starts_on__gte=to_local_date(span.since)).exists():
        yield Story(
            key="to-the-house",
            section=NEARBY,
            title="这些服务可以上门",
            text=("您可以剪下本栏，贴在电话旁备用。", *lines),
            weight=5,
            link=reverse("nearby:where"),
        )


def register_news() -> None:
    news.register("nearby", _build_home_services_news_piece)
