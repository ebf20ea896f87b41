"""Posts for chat groups about a notice or an article."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.utils.translation import gettext as _

from mulin.apps.press.models import Article, Kind, State
from mulin.apps.press.rules.blocks import Picture, list_article_text_lines
from mulin.core.publications import group_posts
from mulin.core.publications.group_posts import LONGEST_TEXT, GroupPost, shorten_text
from mulin.core.records.models import Thread

STORY_LEAD = 80


def build_article_chat_posts(thread: Thread, now: datetime) -> Iterator[GroupPost]:
    """Yield the chat post for a published article: a short notice whole, otherwise the beginning."""
    article = Article.objects.filter(thread=thread, state=State.PUBLISHED).first()
    if article is None:
        return

    text_blocks = [block for block in article.parts if not isinstance(block, Picture)]
    text = "\n".join(list_article_text_lines(text_blocks))
    is_expired = article.expire_at and article.expire_at <= now
    max_length = LONGEST_TEXT if article.kind == Kind.NOTICE else STORY_LEAD
    yield GroupPost(
        kind=str(article.get_kind_display()),
        title=article.heading,
        text=shorten_text(text, max_length),
        facts=[(_("请注意"), _("已过期"))] if is_expired else [],
        call=_("阅读全文"),
    )


def register_group_posts() -> None:
    group_posts.register("article", build_article_chat_posts)
