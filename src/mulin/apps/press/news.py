"""Newspaper pieces made from published articles, letters and notices."""

from __future__ import annotations

from collections.abc import Iterator

from mulin.apps.press.models import Article, Kind
from mulin.apps.press.queries.articles import list_published_articles
from mulin.apps.press.rules.blocks import Block, Facts, Heading, LiveFigure, Paragraph, Picture, Points, Quote
from mulin.core.publications import news
from mulin.core.publications.news import DEEDS, NewsPeriod, Story, format_chinese_date
from mulin.core.records.figures import find_quotable_figure
from mulin.core.records.models import Attachment

SECTIONS = {Kind.STORY: "大家写的", Kind.NOTICE: "告诉您", Kind.LETTER: "来信", Kind.PRAISE: "好人好事"}
WEIGHTS = {Kind.STORY: 7, Kind.NOTICE: 6, Kind.LETTER: 5, Kind.PRAISE: 7}


def format_block_paragraphs(block: Block) -> Iterator[str]:
    """Yield an article block as newspaper paragraphs, computing a live figure now."""
    match block:
        case Paragraph(text):
            yield text
        case Heading(text):
            yield f"# {text}"
        case Quote(text, by):
            yield f"“{text}”{f'——{by}' if by else ''}"
        case Points(items):
            yield from items
        case Facts(rows):
            yield from (f"{name}：{value}" for name, value in rows)
        case LiveFigure(figure, place, _since, _until):
            known = find_quotable_figure(figure)
            first, last = block.days
            number = known.ask(place, first, last) if known else None
            if known and number is not None:
                beside = "".join(f"；{title}：{n}" for title, n in known.count_caveats(place, first, last))
                yield f"{known.title}：{number}{beside}（{format_chinese_date(first)}到{format_chinese_date(last)}）"
        case _:
            pass  # a photo stands beside the text


def _build_news_story_from_article(article: Article) -> Story:
    number = article.thread.number
    pictures = [block.photo for block in article.parts if isinstance(block, Picture)]
    shown = (
        article.photos.filter(number__in=pictures[:1], file__audience=Attachment.PUBLIC).select_related("file").first()
    )
    return Story(
        key=f"article:{number}",
        section=article.section or SECTIONS.get(Kind(article.kind), DEEDS),
        title=article.title,
        deck=article.deck,
        text=tuple(text for block in article.parts for text in format_block_paragraphs(block) if text.strip()),
        weight=WEIGHTS[Kind(article.kind)],
        place_path=article.place_path,
        number=number,
        photo=str(shown.file.uuid) if shown else "",
    )


def list_news_stories_from_articles(span: NewsPeriod) -> Iterator[Story]:
    """Yield a newspaper piece for up to 40 unexpired articles published in a period."""
    rows = list_published_articles(span.path, span.until, since=span.since).filter(publish_at__lte=span.until)
    yield from (piece for piece in map(_build_news_story_from_article, rows[:40]) if piece.text)


def register_news() -> None:
    news.register("press", list_news_stories_from_articles)
