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
            attribution = f"——{by}" if by else ""
            yield f"“{text}”{attribution}"
        case Points(items):
            yield from items
        case Facts(rows):
            yield from (f"{name}：{value}" for name, value in rows)
        case LiveFigure(figure, place, _since, _until):
            quotable = find_quotable_figure(figure)
            first_day, last_day = block.days
            number = quotable.ask(place, first_day, last_day) if quotable else None
            if quotable and number is not None:
                caveats = "".join(
                    f"；{title}：{count}" for title, count in quotable.count_caveats(place, first_day, last_day)
                )
                period = f"{format_chinese_date(first_day)}到{format_chinese_date(last_day)}"
                yield f"{quotable.title}：{number}{caveats}（{period}）"
        case _:
            pass  # a photo is placed separately from the text


def _build_news_story_from_article(article: Article) -> Story:
    number = article.thread.number
    photo_numbers = [block.photo for block in article.parts if isinstance(block, Picture)]
    public_photos = article.photos.filter(number__in=photo_numbers[:1], file__audience=Attachment.PUBLIC)
    photo = public_photos.select_related("file").first()

    return Story(
        key=f"article:{number}",
        section=article.section or SECTIONS.get(Kind(article.kind), DEEDS),
        title=article.title,
        deck=article.deck,
        text=tuple(text for block in article.parts for text in format_block_paragraphs(block) if text.strip()),
        weight=WEIGHTS[Kind(article.kind)],
        place_path=article.place_path,
        number=number,
        photo=str(photo.file.uuid) if photo else "",
    )


def list_news_stories_from_articles(span: NewsPeriod) -> Iterator[Story]:
    """Yield a newspaper piece for up to 40 unexpired articles published in a period."""
    articles = list_published_articles(span.path, span.until, since=span.since).filter(publish_at__lte=span.until)
    yield from (piece for piece in map(_build_news_story_from_article, articles[:40]) if piece.text)


def register_news() -> None:
    news.register("press", list_news_stories_from_articles)
