"""The notices that are in force for a resident's estate, in the order in which she needs them.

Nobody files a notice under an estate or a day: both are read from what the worker wrote.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from datetime import date, datetime, timedelta

from mulin.apps.press.models import Article, Kind
from mulin.apps.press.queries.articles import list_published_articles
from mulin.apps.press.rules.blocks import Facts, list_article_text_lines
from mulin.core.dates import to_local_date
from mulin.core.places.models import Kind as PlaceKind
from mulin.core.places.models import Place

MAX_NOTICES_READ = 40
# How long a notice counts as current if its author set no last day and it names no day to come.
UNDATED_OUTAGE_TIME = timedelta(days=7)
UNDATED_NOTICE_TIME = timedelta(days=30)
_HALF_YEAR = timedelta(days=183)
_OUTAGE = re.compile(r"[停断][水电气暖]|停[梯运]|(?:暂停|停止)供[水电气暖热]")
_DAYS_AHEAD = {"今天": 0, "今日": 0, "今晚": 0, "明天": 1, "明日": 1, "明早": 1, "明晚": 1, "后天": 2}
_NAMED_DAY = re.compile(r"(?P<month>\d{1,2})\s*月\s*(?P<day>\d{1,2})\s*[日号]|" + "|".join(_DAYS_AHEAD))
# A notice is usually signed with the day on which it was written, which says nothing of the event.
_SIGNING_DAY = re.compile(r"\d{1,2}\s*月\s*\d{1,2}\s*[日号]\s*\Z")


@dataclass(frozen=True)
class CurrentNotice:
    """A notice with the next day that it names, if any, and one line of its text."""

    article: Article
    day: date | None
    summary: str
    is_outage: bool
    is_elsewhere: bool  # an outage whose text names only other estates


def _list_named_days(text: str, published_on: date) -> Iterator[date]:
    """Yield the days that a text names in the half year from its publication, from which 明天 counts too."""
    for match in _NAMED_DAY.finditer(_SIGNING_DAY.sub("", text)):
        if not match["month"]:
            yield published_on + timedelta(days=_DAYS_AHEAD[match[0]])
            continue

        for year in (published_on.year, published_on.year + 1):
            with suppress(ValueError):  # there is no such day
                day = date(year, int(match["month"]), int(match["day"]))
                if published_on <= day < published_on + _HALF_YEAR:
                    yield day


def _names_only_other_estates(text: str, estate: Place | None, estates: Sequence[Place], community_name: str) -> bool:
    if estate is None:
        return False

    # An estate often bears its community's name, and 锦绣苑 also stands in 锦绣苑二期: the longest name counts.
    text = text.replace(community_name, "") if community_name else text
    named_estates = []
    for candidate in sorted(estates, key=lambda candidate: -len(candidate.name)):
        if candidate.name in text:
            named_estates.append(candidate)
            text = text.replace(candidate.name, "")
    return bool(named_estates) and estate not in named_estates


def _summarise(article: Article) -> str:
    if article.deck:
        return article.deck
    first_facts = [block.rows[0][1] for block in article.parts if isinstance(block, Facts) and block.rows]
    return next(iter(first_facts or list_article_text_lines(article.parts)), "")


def _is_in_force(article: Article, named_days: Sequence[date], now: datetime, *, is_outage: bool) -> bool:
    today = to_local_date(now)
    if article.expire_at or any(day >= today for day in named_days):
        return True
    if is_outage and named_days:
        return False
    return now - (article.publish_at or now) < (UNDATED_OUTAGE_TIME if is_outage else UNDATED_NOTICE_TIME)


def _rank_notice(notice: CurrentNotice) -> tuple[bool, bool, date]:
    return notice.is_elsewhere, not notice.is_outage, notice.day or date.max


def list_current_notices(
    path: str, now: datetime, *, estate: Place | None = None, estates: Sequence[Place] = ()
) -> list[CurrentNotice]:
    """List the notices of a community and its sub-district: outages first, then by the day they name, then the latest.

    An empty `path` gives the sub-district's alone. `estates` are the community's. With her own `estate`, a notice
    whose title names only others is left out. An outage whose text does so comes last and is not left out, because
    the text may only say where water can be fetched.
    """
    articles = list_published_articles(path, now, kinds=[Kind.NOTICE], above=True)
    if not path:
        articles = articles.filter(place__kind=PlaceKind.STREET)

    notices = []
    for article in articles[:MAX_NOTICES_READ]:
        text = "\n".join([article.title, article.deck, *list_article_text_lines(article.parts)])
        is_outage = bool(_OUTAGE.search(text))
        named_days = sorted(_list_named_days(text, to_local_date(article.publish_at or now)))
        is_for_others = _names_only_other_estates(article.title, estate, estates, article.place.name)
        if is_for_others or not _is_in_force(article, named_days, now, is_outage=is_outage):
            continue

        next_day = next((day for day in named_days if day >= to_local_date(now)), None)
        is_elsewhere = is_outage and _names_only_other_estates(text, estate, estates, article.place.name)
        notices.append(CurrentNotice(article, next_day, _summarise(article), is_outage, is_elsewhere))

    return sorted(notices, key=_rank_notice)
