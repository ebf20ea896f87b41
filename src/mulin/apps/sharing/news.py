"""The newspaper story about new books, and the quotable figure of how much was lent."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import date

from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.apps.sharing.queries import catalogue, yearly_totals
from mulin.core.publications import news
from mulin.core.publications.news import NEARBY, NewsPeriod, Story, format_chinese_count
from mulin.core.records import figures

TITLES_NAMED = 6


def list_new_book_stories(span: NewsPeriod) -> Iterator[Story]:
    """Yield the newspaper story about the books added in the period, if there are any."""
    new_copies = catalogue.list_new_books(span.path, span.since, span.until)
    count = new_copies.count()
    if not count:
        return

    latest_copies = list(new_copies[: 10 * TITLES_NAMED])  # several copies may share a title
    distinct_titles = list(dict.fromkeys(f"《{copy.item.title}》" for copy in latest_copies))
    titles = "".join(distinct_titles[:TITLES_NAMED])
    station_names = set(new_copies.order_by().values_list("station__facility__name", flat=True))
    stations_text = "、".join(sorted(station_names))

    text = (
        f"{stations_text}新上架{format_chinese_count(count)}本书，有{titles}。",
        "凭邻里卡或报姓名、门牌即可借阅。出行不便的居民可来电预约，由邻居送书上门。",
    )
    link = reverse("sharing:catalogue")
    yield Story(key="new-books", section=NEARBY, title="新书上架", text=text, weight=3, place_path=span.path, link=link)


def _count_publishable_loans(place: str, since: date, until: date) -> int | None:
    loans = yearly_totals.list_loans_in_period(since, until).filter(from_path__startswith=place)
    return yearly_totals.suppress_small_count(loans.count())


def register_news() -> None:
    news.register("sharing", list_new_book_stories)
    figures.register(figures.QuotableFigure("loans", _("图书和物品借出次数"), _count_publishable_loans))
