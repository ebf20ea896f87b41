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
    rows = Article.objects.filter(state=State.PUBLISHED).order_by("pk")
    rows = rows if keys is None else rows.filter(pk__in=keys)
    for row in rows.iterator(chunk_size=500):
        said = "\n".join([row.title, row.title_en, row.deck, row.byline, *list_article_text_lines(row.parts)])
        yield SearchText(row.pk, said, [get_community_path(row.place_path)])


def reindex_article(article: Article) -> None:
    """Update an article in the search index, removing it once it is withdrawn."""
    search.refresh_search_index(ARTICLE, [article.pk])


def register_search() -> None:
    published = Article.objects.filter(state=State.PUBLISHED)
    search.register(
        SearchKind(
            ARTICLE, _("文章"), published.count, _list_article_search_texts, ("title", "deck", "byline", "blocks")
        )
    )
