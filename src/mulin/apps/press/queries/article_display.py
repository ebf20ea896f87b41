"""An article prepared for display, with its photos and current live figures."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, datetime

from django.core.cache import cache
from django.db.models import Count, QuerySet
from django.utils import translation

from mulin.apps.press.models import Article, Kind, Photo, Revision
from mulin.apps.press.queries.articles import list_published_articles
from mulin.apps.press.rules.article_markup import MarkupVocabulary
from mulin.apps.press.rules.blocks import BLOCK_TYPE_NAMES, Block, LiveFigure, Picture
from mulin.core.places.models import Kind as PlaceKind
from mulin.core.places.models import Place
from mulin.core.places.queries import COMMUNITIES, get_community_title
from mulin.core.records import figures
from mulin.core.records.models import Attachment

FIGURE_CACHE_SECONDS = 60
MAX_SECTIONS = 12
MAX_RELATED_ARTICLES = 3


@dataclass(frozen=True)
class ComputedFigure:
    """An article's statistic ready for display; `number` is None if it covers too few people or is gone."""

    key: str
    title: str
    number: int | None
    place: str
    path: str
    since: date
    until: date
    caveats: Sequence[tuple[figures.Text, int]] = ()


@dataclass(frozen=True)
class DisplayBlock:
    """An article block with the photo or figure needed to display it."""

    kind: str
    block: Block
    photo: Photo | None = None
    figure: ComputedFigure | None = None


def compute_article_live_statistic(block: LiveFigure) -> ComputedFigure:
    """Compute the current value of a statistic embedded in an article, cached for a minute."""
    figure = figures.find_quotable_figure(block.figure)
    since, until = block.days
    cache_key = f"mulin.press.{block.figure}.{block.place}.{block.since}.{block.until}"

    title = block.figure  # for a figure that is gone
    number = None
    caveats = []
    if figure:
        title = str(figure.shown_title)
        scope = block.place, since, until
        number = cache.get_or_set(cache_key, lambda: figure.ask(*scope), FIGURE_CACHE_SECONDS)
        # Only numbers are cached, because the titles depend on the reader's language.
        caveat_counts = cache.get_or_set(
            f"{cache_key}.caveats", lambda: [caveat.ask(*scope) for caveat in figure.caveats], FIGURE_CACHE_SECONDS
        )
        caveats_with_counts = zip(figure.caveats, caveat_counts or (), strict=False)
        caveats = [(caveat.shown_title, count) for caveat, count in caveats_with_counts if count is not None]

    return ComputedFigure(
        key=block.figure,
        title=title,
        number=number,
        place=get_community_title(block.place),
        path=block.place,
        since=since,
        until=until,
        caveats=caveats,
    )


def build_article_display_blocks(article: Article) -> list[DisplayBlock]:
    """Return an article's blocks ready for display, skipping photos that were removed."""
    photos = {
        photo.number: photo for photo in article.photos.filter(file__audience=Attachment.PUBLIC).select_related("file")
    }

    display_blocks = []
    for block in article.parts:
        if isinstance(block, Picture):
            if block.photo in photos:
                display_blocks.append(DisplayBlock("photo", block, photo=photos[block.photo]))
        else:
            figure = compute_article_live_statistic(block) if isinstance(block, LiveFigure) else None
            display_blocks.append(DisplayBlock(BLOCK_TYPE_NAMES[type(block)], block, figure=figure))

    return display_blocks


def list_article_corrections(article: Article) -> QuerySet[Revision]:
    """Return the corrections made to an article after publication, newest first."""
    return article.revisions.exclude(correction="").order_by("-number")


def build_markup_vocabulary(place_path: str) -> MarkupVocabulary:
    """Return the Chinese names of the figures and places that article markup may refer to."""
    place_rows: Sequence[tuple[str, str]] = Place.objects.filter(kind__in=[PlaceKind.STREET, *COMMUNITIES]).values_list(
        "name", "path"
    )  # type: ignore[assignment]
    with translation.override("zh-hans"):
        figure_keys = {str(figure.title): figure.key for figure in figures.list_quotable_figures()}
    return MarkupVocabulary(figure_keys, dict(place_rows), place_path)


def list_largest_article_sections(articles: QuerySet[Article]) -> list[str]:
    """Return the newspaper sections of the given articles, those with the most articles first."""
    section_counts = dict(articles.exclude(section="").order_by().values_list("section").annotate(n=Count("pk")))
    return sorted(section_counts, key=lambda section: (-section_counts[section], section))[:MAX_SECTIONS]


def list_related_articles(article: Article, now: datetime) -> QuerySet[Article]:
    """Return the latest other articles of an article's place, and (`above`) those the street published for all."""
    articles = list_published_articles(
        article.place_path, now, kinds=[Kind.STORY, Kind.LETTER, Kind.PRAISE], above=True
    )
    return articles.exclude(pk=article.pk)[:MAX_RELATED_ARTICLES]


def build_text_only_blocks(article: Article) -> list[DisplayBlock]:
    """Return an article's blocks without photos and figures, which needs no database query."""
    return [
        DisplayBlock(BLOCK_TYPE_NAMES[type(block)], block)
        for block in article.parts
        if not isinstance(block, Picture | LiveFigure)
    ]


def get_first_photo_per_article(articles: Sequence[Article]) -> dict[int, Photo]:
    """Return the first photo shown in each article, keyed by the article's id."""
    first_numbers = {}
    for article in articles:
        photo_numbers = [block.photo for block in article.parts if isinstance(block, Picture)]
        if photo_numbers:
            first_numbers[article.pk] = photo_numbers[0]

    public_photos = Photo.objects.filter(file__audience=Attachment.PUBLIC).select_related("file")
    return {
        photo.article_id: photo
        for photo in public_photos.filter(article__in=list(first_numbers))
        if photo.article_id and photo.number == first_numbers[photo.article_id]
    }
