"""Newspaper pieces made from published articles, letters and notices."""

from __future__ import annotations

from collections.abc import Iterator

from mulin.apps.press.models import Article, Kind
from mulin.apps.press.queries.articles import list_published_articles
from mulin.apps.press.rules.blocks import Block, Facts, Heading, LiveFigure, Paragraph, Picture, Points, Quote
from mulin.core.i18n.date_formats import format_chinese_date
from mulin.core.publications import news
from mulin.core.publications.news import DEEDS, NewsPeriod, Story
from mulin.core.records.figures import find_quotable_figure
from mulin.core.records.models import Attachment

SECTIONS = {Kind.STORY: "大家写的", Kind.NOTICE: "告诉您", Kind.LETTER: "来信", Kind.PRAISE: "好人好事"}
WEIGHTS = {Kind.STORY: 7, Kind.NOTICE: 6, Kind.LETTER: 5, Kind.PRAISE: 7}
FROM_ISSUE = "issue"  # the `about` of a notice made of an issue's pieces, which would only repeat them
_MAX_ARTICLES = 40


def _format_live_figure(block: LiveFigure) -> str:
    """Return the sentence that states a live figure, or "" if the figure is unknown or has no value."""
    quotable = find_quotable_figure(block.figure)
    first_day, last_day = block.days
    if not quotable:
        return ""

    number = quotable.ask(block.place, first_day, last_day)
    if number is None:
        return ""

    caveat_counts = quotable.count_caveats(block.place, first_day, last_day)
    caveats = "".join(f"；{title}：{count}" for title, count in caveat_counts)
    period = f"{format_chinese_date(first_day)}到{format_chinese_date(last_day)}"
    return f"{quotable.title}：{number}{caveats}（{period}）"


def format_block_paragraphs(block: Block) -> Iterator[str]:
    """Yield an article block as newspaper paragraphs, computing a live figure now."""
    match block:
        case Paragraph(text):
            yield text
        case Heading(text):
            yield f"# {text}"
        case Quote(text, by):
            attribution = f"——{by}" if by else ""
            yield f"“{text}”{attribution}"
        case Points(items):
            yield from items
        case Facts(rows):
            yield from (f"{name}：{value}" for name, value in rows)
        case LiveFigure():
            if sentence := _format_live_figure(block):
                yield sentence
        case _:
            pass  # a photo is placed separately from the text


def _build_news_story_from_article(article: Article) -> Story:
    number = article.thread.number
    photo_numbers = [block.photo for block in article.parts if isinstance(block, Picture)]
    first_photo_only = photo_numbers[:1]
    public_photos = article.photos.filter(number__in=first_photo_only, file__audience=Attachment.PUBLIC)
    photo = public_photos.select_related("file").first()

    paragraphs: list[str] = []
    for block in article.parts:
        paragraphs += [text for text in format_block_paragraphs(block) if text.strip()]

    return Story(
        key=f"article:{number}",
        section=article.section or SECTIONS.get(Kind(article.kind), DEEDS),
        title=article.title,
        deck=article.deck,
        text=tuple(paragraphs),
        weight=WEIGHTS[Kind(article.kind)],
        place_path=article.place_path,
        number=number,
        about=(article.event_number,) if article.about else (),
        photo=str(photo.file.uuid) if photo else "",
    )


def list_news_stories_from_articles(span: NewsPeriod) -> Iterator[Story]:
    """Yield a newspaper piece for up to 40 unexpired articles published in a period."""
    articles = list_published_articles(span.path, span.until, since=span.since).filter(publish_at__lte=span.until)
    for article in articles.exclude(about=FROM_ISSUE)[:_MAX_ARTICLES]:
        story = _build_news_story_from_article(article)
        if story.text:
            yield story


def register_news() -> None:
    news.register("press", list_news_stories_from_articles)
