"""Queries of published articles for readers."""

from __future__ import annotations

from collections.abc import Collection
from datetime import datetime

from django.db.models import Q, QuerySet

from mulin.apps.press.models import Article
from mulin.core import gate
from mulin.core.gate import ANONYMOUS


def list_published_articles(
    place: str, now: datetime, *, kinds: Collection[str] = (), since: datetime | None = None, above: bool = False
) -> QuerySet[Article]:
    """Return a place's published, unexpired articles, newest first, for newspaper, website and feeds.

    Parameters
    ----------
    place
        A place path: `BG/GH/` is one community and below, `BG/` (or empty) the whole street.
    now
        The moment of reading.
    kinds
        Some of `Kind`: `story`, `notice`, `letter`; empty for all.
    since
        Only what was published from that moment on, say since the last issue.
    above
        With what the street itself published for everybody.

    Returns
    -------
    QuerySet[Article]
        With `thread` and `place`. Of each: `heading` (title in the visitor's language), `deck`, `byline`, `section`,
        `publish_at`, `expire_at`, `thread.number`, `uuid` (its address), and `parts`, the typed blocks of
        `rules.blocks`: `Paragraph Heading Quote Points Picture LiveFigure Facts`. A `Picture` names a photo of
        `article.photos` by its `number`; that has `file` (a `records.Attachment`), `alt`, `credit`, `focus_x`,
        `focus_y`. A `LiveFigure` names a figure of `core.records.figures`.
    """
    articles = gate.filter_visible(Article.objects.select_related("thread", "place"), ANONYMOUS, "list")
    articles = articles.filter(Q(expire_at=None) | Q(expire_at__gt=now))

    if place:
        in_place = Q(place_path__below=place)
        if above:
            subdistrict_code, _slash, _rest = place.partition("/")
            in_place |= Q(place_path=f"{subdistrict_code}/")
        articles = articles.filter(in_place)

    if kinds:
        articles = articles.filter(kind__in=kinds)
    if since:
        articles = articles.filter(publish_at__gte=since)

    return articles.order_by("-publish_at", "-pk")
