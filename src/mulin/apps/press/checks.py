"""Checks of `mulin verify` for articles: state and published text must match the register."""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Iterator

from mulin.apps.press.models import Article, State
from mulin.apps.press.rules import article_states
from mulin.core.records import checks
from mulin.core.records.checks import Finding
from mulin.core.records.models import SHOWN_PAYLOAD, Entry
from mulin.core.refusals import Refusal

CONTENT_HASH_EVENTS = ("article_published", "article_corrected", "article_hung", "article_masked")


def _verify_articles() -> Iterator[int | Finding]:
    """Compare each article's state and text with its register entries; yield the faults, and 1 for each article."""
    verbs_by_thread: dict[int, list[str]] = defaultdict(list)
    digest_by_thread: dict[int, str] = {}
    entries = (
        Entry.objects.filter(thread__kind="article").order_by("seq").values_list("thread_id", "verb", SHOWN_PAYLOAD)
    )
    for thread_id, verb, payload in entries.iterator():
        verbs_by_thread[thread_id].append(verb)
        if verb in CONTENT_HASH_EVENTS:
            digest_by_thread[thread_id] = json.loads(payload)["content"]

    for article in Article.objects.select_related("thread").order_by("pk").iterator(chunk_size=500):
        verbs = verbs_by_thread[article.thread_id]
        try:
            state = article_states.replay_article_events(verbs)
        except Refusal, KeyError:
            state = ""  # the entries lead to no state, which is reported as a mismatch

        if state != article.state:
            yield Finding(article.thread.number, "文章当前内容与台账不一致")
        if article.state == State.PUBLISHED and digest_by_thread.get(article.thread_id) != article.digest:
            yield Finding(article.thread.number, "文章发布后有改动，但没有更正说明")

        # "article_hung" is an urgent notice that was published before its review.
        is_unreviewed_notice = "article_hung" in verbs and "article_reviewed" not in verbs
        if is_unreviewed_notice and article.unreviewed_at is None:
            yield Finding(article.thread.number, "紧急公告未经审核，也未列入待补审")

        yield 1


def register_checks() -> None:
    checks.register(checks.Check("文章", Article.objects.count, _verify_articles))
