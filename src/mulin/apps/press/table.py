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
    found = list(rows)
    who = get_public_actor_names({row.made_by for row in found})
    for row in found:
        what = row.thread.number, row.title, row.get_kind_display(), row.place.title, who.get(row.made_by, "")
        yield *what, row.get_state_display(), row.publish_at


def build_sign_export_rows(rows: QuerySet[Sign]) -> Iterator[tuple[object, ...]]:
    """Yield the header and one spreadsheet row per street sign, with its text for the sign maker."""
    yield "立在哪里", "社区", "是什么", "现在", "从哪天起", "牌子上写什么"
    for row in rows:
        said = "\n".join(f"{arrow.name} {arrow.minutes} 分钟" for arrow in row.printed)
        what = row.name, get_community_title(row.place_path), row.get_kind_display(), row.get_state_display()
        yield *what, row.installed_on, said
