"""The state machine of an article: its state follows from its register entries."""

from __future__ import annotations

from collections.abc import Iterable

from django.utils.translation import gettext_lazy as _

from mulin.core.refusals import require

DRAFT = "draft"
REVIEW = "review"
SCHEDULED = "scheduled"
PUBLISHED = "published"
WITHDRAWN = "withdrawn"
DROPPED = "dropped"
TRANSITIONS: dict[str, dict[str, str]] = {
    "article_begun": {"": DRAFT},
    "article_sent": {DRAFT: REVIEW},
    "article_returned": {REVIEW: DRAFT, SCHEDULED: DRAFT},
    "article_approved": {REVIEW: SCHEDULED},
    "article_published": {REVIEW: PUBLISHED, SCHEDULED: PUBLISHED},
    "article_hung": {REVIEW: PUBLISHED},
    "article_corrected": {PUBLISHED: PUBLISHED},
    "article_withdrawn": {PUBLISHED: WITHDRAWN},
    "article_dropped": {DRAFT: DROPPED, REVIEW: DROPPED},
}
STATE_NEUTRAL_EVENTS = frozenset({"article_photo", "article_masked", "article_reviewed", "redacted"})


def compute_next_article_state(state: str, verb: str) -> str:
    """Return an article's state after an event, refusing a transition that is not allowed.

    >>> compute_next_article_state("draft", "article_sent"), compute_next_article_state("published", "article_photo")
    ('review', 'published')
    """
    if verb in STATE_NEUTRAL_EVENTS:
        return state
    require(state in TRANSITIONS[verb], _("文章状态已变化，不能执行此操作，请刷新页面。"))
    return TRANSITIONS[verb][state]


def replay_article_events(verbs: Iterable[str]) -> str:
    """Return an article's state after all its events."""
    state = ""
    for verb in verbs:
        state = compute_next_article_state(state, verb)
    return state
