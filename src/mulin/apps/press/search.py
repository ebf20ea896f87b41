"""Published articles in the search index, marked with their community."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from django.utils.translation import gettext_lazy as _

from mulin.apps.press.models import Article, State
from mulin.apps.press.rules.blocks import list_article_text_lines
from mulin.core.places.queries import get_community_path
from mulin.core.records import search
from mulin.core.records.search import SearchKind, SearchText

ARTICLE = "article"


def _list_article_search_texts(keys: Sequence[int] | None) -> Iterator[SearchText]:
    articles = Article.objects.filter(state=State.PUBLISHED).order_by("pk")
    if keys is not None:
        articles = articles.filter(pk__in=keys)

    for article in articles.iterator(chunk_size=500):
        text = "\n".join(
            [article.title, article.title_en, article.deck, article.byline, *list_article_text_lines(article.parts)]
        )
        yield SearchText(article.pk, text, [get_community_path(article.place_path)])


def reindex_article(article: Article) -> None:
    """Update an article in the search index, removing it once it is withdrawn."""
    search.refresh_search_index(ARTICLE, [article.pk])


def register_search() -> None:
    published = Article.objects.filter(state=State.PUBLISHED)
    search.register(
        SearchKind(
            name=ARTICLE,
            title=_("文章"),
            size=published.count,
            texts=_list_article_search_texts,
            columns=("title", "deck", "byline", "blocks"),
        )
    )
