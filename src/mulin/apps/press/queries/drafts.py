"""Queries of articles for their writers: counts by state, revision history and differences."""

from __future__ import annotations

import json
from datetime import date, timedelta
from typing import Any

from django.db.models import Count, QuerySet
from django.utils import translation
from django.utils.translation import gettext as _

from mulin.apps.press.models import Article, Kind, Praise, State
from mulin.apps.press.queries import article_display
from mulin.apps.press.rules import article_markup
from mulin.apps.press.rules.article_markup import MarkupVocabulary
from mulin.apps.press.rules.blocks import LiveFigure, load_article_blocks
from mulin.core import gate
from mulin.core.access.actor_names import get_public_actor_names
from mulin.core.forms.text_diff import DiffLine, diff_texts
from mulin.core.gate import Viewer
from mulin.core.people.models import Purpose
from mulin.core.people.queries import list_delegates

ACTIVE_STATES = (State.REVIEW, State.DRAFT, State.SCHEDULED, State.PUBLISHED)
HEADER_LABELS = {"title": "标题", "deck": "副题", "byline": "署名", "section": "栏目", "title_en": "英文标题"}


def count_articles_by_state(viewer: Viewer) -> dict[State, int]:
    """Count the viewer's articles in each active state."""
    articles = gate.filter_visible(Article.objects.order_by(), viewer, "desk")
    counts = dict(articles.values_list("state").annotate(n=Count("pk")))
    return {state: counts.get(state, 0) for state in ACTIVE_STATES}


def list_articles_in_state(viewer: Viewer, state: str) -> QuerySet[Article]:
    """Return the viewer's articles in one state, most recently changed first."""
    articles = gate.filter_visible(Article.objects.filter(state=state), viewer, "desk")
    return articles.select_related("thread", "place").order_by("-thread__changed_at", "-pk")


def get_article_history(article: Article, viewer: Viewer) -> dict[str, Any]:
    """Return an article's revisions and reviews with their authors' names, newest first."""
    revisions = list(article.revisions.order_by("-number"))
    reviews = list(article.reviews.order_by("-pk"))
    names = get_public_actor_names({revision.by for revision in revisions} | {review.by for review in reviews})
    return {
        "revisions": [(revision, names.get(revision.by, "")) for revision in revisions],
        "reviews": [(review, names.get(review.by, "")) for review in reviews],
        "wrote": any(revision.by == viewer.ref for revision in revisions),
    }


def get_praise_consent_context(article: Article, today: date) -> dict[str, Any]:
    """Return an article's praise record and who may still consent as guardian; empty for other articles."""
    if article.kind != Kind.PRAISE or article.state not in ACTIVE_STATES:
        return {}
    praise = Praise.objects.select_related("person").get(article=article)
    guardians = [] if praise.agreed_at else list_delegates(praise.person, Purpose.NEWS, on=today)
    return {"praise": praise, "guardians": guardians}


def _format_revision_text(words: str, vocabulary: MarkupVocabulary) -> str:
    """Format a stored revision as text: its header fields, then its blocks in editor markup."""
    fields = json.loads(words)
    header_lines = [f"【{label}】{fields[field]}" for field, label in HEADER_LABELS.items() if fields[field]]
    body = article_markup.format_article_markup(load_article_blocks(fields["blocks"]), vocabulary)
    return "\n".join([*header_lines, body])


def diff_article_version(article: Article, version: int) -> list[DiffLine] | None:
    """Compare a version of an article with the previous one; return None if there is no such version."""
    words_by_version = dict(article.revisions.filter(number__in=[version, version - 1]).values_list("number", "words"))
    if version not in words_by_version:
        return None

    vocabulary = article_display.build_markup_vocabulary(article.place_path)
    previous_text = ""
    if version - 1 in words_by_version:
        previous_text = _format_revision_text(words_by_version[version - 1], vocabulary)
    return diff_texts(previous_text, _format_revision_text(words_by_version[version], vocabulary))


def list_markup_examples(vocabulary: MarkupVocabulary, today: date) -> list[tuple[str, str]]:
    """Return sample markup with explanations, including a line for each live figure of last month."""
    last_month_end = today.replace(day=1) - timedelta(days=1)
    # The markup names figures by their Chinese titles, whatever the interface language.
    with translation.override("zh-hans"):
        last_month = (last_month_end.replace(day=1).isoformat(), last_month_end.isoformat())
        figure_lines = [
            article_markup.format_article_markup([LiveFigure(key, vocabulary.default_place, *last_month)], vocabulary)
            for key in vocabulary.figures.values()
        ]

    examples = [
        ("【小标题】", _("小标题")),
        ("【引语】……——王奶奶", _("引语")),
        ("· ", _("列表")),
        ("【时间】", _("公告中的时间、地点、电话、所需材料等均用此格式")),
    ]
    return [*examples, *((line, _("自动统计，实时更新")) for line in figure_lines)]
