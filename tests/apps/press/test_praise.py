"""Praise becomes an article only with the consent of the person praised, and ends when that is withdrawn."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta

import pytest
from django.http import Http404

from mulin.apps.press.actions import article_review, articles, praise
from mulin.apps.press.actions.articles import ArticleContent
from mulin.apps.press.models import Article, Praise, State
from mulin.apps.press.queries.articles import list_published_articles
from mulin.apps.press.rules.blocks import Paragraph
from mulin.apps.voice.actions import intake
from mulin.apps.voice.actions.intake import Speaker
from mulin.core.gate import SYSTEM
from mulin.core.people import personal_data
from mulin.core.people.actions import record_departure
from mulin.core.people.actions.consents import record_consent, withdraw_consent
from mulin.core.records import checks, tasks
from mulin.core.refusals import Refusal, Unconfirmed
from tests.world import NOON, World

PRAISE_CONTENT = ArticleContent("李志强扫了一冬的雪", (Paragraph("李志强天不亮就下楼扫雪。"),), section="善举")


@pytest.fixture
def voice(world: World) -> str:
    slip = intake.record_voice(
        by=world.worker, now=NOON, words="老李真好", channel="counter", place=world.door, speaker=Speaker(name="王")
    )
    return slip.voice.thread.number


@pytest.fixture
def draft(world: World, voice: str) -> Article:
    return praise.create_praise_article(voice=voice, person=world.li, said=PRAISE_CONTENT, by=world.worker, now=NOON)


def has_consent_task(world: World) -> bool:
    return bool(tasks.list_open_tasks(world.worker, now=NOON, only="press.praise"))


def test_praise_is_published_only_with_consent_to_this_article(world: World, draft: Article) -> None:
    # A general consent to be named in the news is not a consent to this article.
    record_consent(person=world.li, purpose="news", wording="可以写到我", by=world.worker, now=NOON)
    with pytest.raises(Refusal, match="尚未同意"):
        article_review.submit_article_for_review(uuid=draft.uuid, by=world.worker, now=NOON)

    # Only the kind "praise" needs consent, so changing the kind must not be a way round it.
    as_story = replace(PRAISE_CONTENT, kind="story")
    with pytest.raises(Refusal, match="不能改为其他类别，其他文章也不能改为"):
        articles.update_article_draft(uuid=draft.uuid, said=as_story, based_on=1, by=world.worker, now=NOON)
    assert has_consent_task(world)

    praise.record_praise_consent(uuid=draft.uuid, by=world.worker, now=NOON)
    assert not has_consent_task(world)

    article_review.submit_article_for_review(uuid=draft.uuid, by=world.worker, now=NOON)
    praised_clerk = replace(world.clerk, person=str(world.li.uuid))
    with pytest.raises(Refusal, match="您是被表扬人"):
        article_review.approve_article(uuid=draft.uuid, by=praised_clerk, now=NOON)

    article_review.approve_article(uuid=draft.uuid, by=world.clerk, now=NOON)
    assert list_published_articles("BG/GH/", NOON).get().kind == "praise"


@pytest.mark.parametrize(
    ("days", "final_state"), [(0, State.WITHDRAWN), (2, State.DROPPED)], ids=["published", "scheduled"]
)
def test_withdrawing_consent_ends_the_article(world: World, draft: Article, days: int, final_state: str) -> None:
    praise.record_praise_consent(uuid=draft.uuid, by=world.worker, now=NOON)
    article_review.submit_article_for_review(uuid=draft.uuid, by=world.worker, now=NOON)
    article_review.approve_article(uuid=draft.uuid, by=world.clerk, now=NOON, on=NOON + timedelta(days=days))
    withdraw_consent(person=world.li, purpose="news", by=world.worker, now=NOON)
    article = Article.objects.get()

    assert (article.state, article.thread.title) == (final_state, "某某扫了一冬的雪")
    assert not article.revisions.filter(words__contains="李志强").exists()
    assert not list(checks.run_integrity_checks())


def test_praised_person_is_not_asked_twice(world: World, voice: str, draft: Article) -> None:
    with pytest.raises(Refusal, match=draft.thread.number):
        praise.create_praise_article(voice=voice, person=world.li, said=PRAISE_CONTENT, by=world.colleague, now=NOON)

    praise.decline_praise_article(uuid=draft.uuid, by=world.worker, now=NOON)
    with pytest.raises(Refusal, match="不同意刊登"):
        praise.create_praise_article(voice=voice, person=world.li, said=PRAISE_CONTENT, by=world.colleague, now=NOON)
    with pytest.raises(Http404):
        praise.create_praise_article(voice=voice, person=world.wang, said=PRAISE_CONTENT, by=world.stranger, now=NOON)


def test_a_child_does_not_agree_alone_and_erasure_reaches_a_draft(world: World, draft: Article) -> None:
    world.li.birth_year = 2018
    world.li.save()
    with pytest.raises(Refusal, match="监护人"):
        praise.record_praise_consent(uuid=draft.uuid, by=world.worker, now=NOON)

    store = personal_data.find_personal_data_store("press")
    assert store

    erasure = store.erase(world.li, world.clerk, NOON)
    assert erasure.gone == 1
    assert "李志强" not in Article.objects.get().words
    assert not Praise.objects.exists()


def test_a_confidential_request_is_not_made_into_an_article(world: World) -> None:
    slip = intake.record_voice(
        by=world.worker,
        now=NOON,
        words="老李真好",
        channel="hotline",
        place=world.door,
        speaker=Speaker(name="王"),
        confidential=True,
    )
    number = slip.voice.thread.number

    with pytest.raises(Refusal, match="来电人要求保密"):
        praise.create_praise_article(voice=number, person=world.li, said=PRAISE_CONTENT, by=world.worker, now=NOON)

    assert not Article.objects.exists()


def test_praise_of_somebody_who_has_died_is_asked_about(world: World, voice: str) -> None:
    record_departure(person=world.li, died=True, by=SYSTEM, now=NOON)
    world.li.refresh_from_db()

    with pytest.raises(Unconfirmed, match="已去世"):
        praise.create_praise_article(voice=voice, person=world.li, said=PRAISE_CONTENT, by=world.worker, now=NOON)
