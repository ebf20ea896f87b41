"""Spreadsheet exports of articles and street signs, worded like the staff lists."""

from __future__ import annotations

from collections.abc import Iterator

from django.db.models import QuerySet

from mulin.apps.press.models import Article, Sign
from mulin.core.access.actor_names import get_public_actor_names
from mulin.core.places.queries import get_community_title


def build_article_export_rows(rows: QuerySet[Article]) -> Iterator[tuple[object, ...]]:
    """Yield the header and one spreadsheet row per article, with writer, state and publication time."""
    yield "台账号", "标题", "是什么", "哪里", "谁写的", "到哪一步", "什么时候发布"
    articles = list(rows)
    writer_names = get_public_actor_names({article.made_by for article in articles})
    for article in articles:
        yield (
            article.thread.number,
            article.title,
            article.get_kind_display(),
            article.place.title,
            writer_names.get(article.made_by, ""),
            article.get_state_display(),
            article.publish_at,
        )


def build_sign_export_rows(rows: QuerySet[Sign]) -> Iterator[tuple[object, ...]]:
    """Yield the header and one spreadsheet row per street sign, with its text for the sign maker."""
    yield "立在哪里", "社区", "是什么", "现在", "从哪天起", "牌子上写什么"
    for sign in rows:
        sign_text = "\n".join(f"{arrow.name} {arrow.time}" for arrow in sign.printed)
        yield (
            sign.name,
            get_community_title(sign.place_path),
            sign.get_kind_display(),
            sign.get_state_display(),
            sign.installed_on,
            sign_text,
        )
