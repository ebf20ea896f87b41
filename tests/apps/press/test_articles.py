"""An article from draft to publication and withdrawal, for writers, reviewers and readers."""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.http import Http404

from mulin.apps.press.actions import article_review, articles, photos
from mulin.apps.press.actions.articles import ArticleContent
from mulin.apps.press.actions.photos import PhotoDetails
from mulin.apps.press.forms.articles import ArticleCorrectionForm
from mulin.apps.press.models import Article, Photo, State
from mulin.apps.press.queries.article_display import build_markup_vocabulary
from mulin.apps.press.queries.articles import list_published_articles
from mulin.apps.press.rules.blocks import Paragraph, Picture
from mulin.core.dates import to_local_date
from mulin.core.people.actions.consents import withdraw_consent
from mulin.core.records import checks, search
from mulin.core.records.models import Attachment
from mulin.core.refusals import Changed, Refusal
from tests.world import NOON, World, build_jpeg

HOUR = timedelta(hours=1)
ARTICLE_CONTENT = ArticleContent("楼道灯亮了", (Paragraph("三幢的灯坏了两个月，昨天换好了。"),))


def create_draft(world: World, said: ArticleContent = ARTICLE_CONTENT) -> Article:
    return articles.create_article(said=said, place=world.gh, by=world.worker, now=NOON)


def publish_article(world: World, said: ArticleContent = ARTICLE_CONTENT) -> Article:
    article = create_draft(world, said)
    article_review.submit_article_for_review(uuid=article.uuid, by=world.worker, now=NOON)
    return article_review.approve_article(uuid=article.uuid, by=world.clerk, now=NOON)


def list_findings() -> list[str]:
    return [f"{finding.where}: {finding.what}" for finding in checks.run_integrity_checks()]


@pytest.mark.both_databases
def test_article_is_not_public_until_somebody_else_approves_it(world: World) -> None:
    article = create_draft(world)
    article_review.submit_article_for_review(uuid=article.uuid, by=world.worker, now=NOON)
    with pytest.raises(Http404):
        article_review.approve_article(uuid=article.uuid, by=world.worker, now=NOON)

    article_review.return_article_to_writer(uuid=article.uuid, note="请写上是哪一天", by=world.clerk, now=NOON)
    revised_content = ArticleContent("楼道灯亮了", (Paragraph("三幢的灯坏了两个月，三月一日换好了。"),))
    articles.update_article_draft(uuid=article.uuid, said=revised_content, based_on=1, by=world.clerk, now=NOON)
    article_review.submit_article_for_review(uuid=article.uuid, by=world.worker, now=NOON)
    with pytest.raises(Refusal, match="您参与了该文章的撰写"):
        article_review.approve_article(uuid=article.uuid, by=world.clerk, now=NOON)
    assert not list_published_articles("BG/GH/", NOON).exists()
    assert not list_findings()


def test_scheduled_article_appears_and_expires_on_its_dates(world: World) -> None:
    last_day = to_local_date(NOON) + timedelta(days=3)
    article = create_draft(world, ArticleContent("周五停水", ARTICLE_CONTENT.blocks, kind="notice", until=last_day))
    article_review.submit_article_for_review(uuid=article.uuid, by=world.worker, now=NOON)
    article_review.approve_article(uuid=article.uuid, on=NOON + HOUR, by=world.clerk, now=NOON)

    published_too_early = article_review.publish_scheduled_articles(now=NOON)
    assert published_too_early == 0
    assert not list_published_articles("BG/GH/", NOON + HOUR).exists()

    published_on_time = article_review.publish_scheduled_articles(now=NOON + HOUR)
    published_again = article_review.publish_scheduled_articles(now=NOON + HOUR)
    assert published_on_time == 1
    assert published_again == 0

    notices = list_published_articles("BG/", NOON + HOUR, kinds=["notice"])
    assert [notice.title for notice in notices] == ["周五停水"]
    assert not list_published_articles("BG/YX/", NOON + HOUR).exists()
    assert not list_published_articles("BG/GH/", NOON + timedelta(days=4)).exists()
    assert not list_findings()


def test_the_second_of_two_editors_is_told_and_overwrites_nothing(world: World) -> None:
    article = create_draft(world)
    worker_content = ArticleContent("楼道灯亮了", (Paragraph("我的"),))
    colleague_content = ArticleContent("楼道灯亮了", (Paragraph("她的"),))
    articles.update_article_draft(uuid=article.uuid, said=colleague_content, based_on=1, by=world.colleague, now=NOON)
    with pytest.raises(Changed):
        articles.update_article_draft(uuid=article.uuid, said=worker_content, based_on=1, by=world.worker, now=NOON)

    articles.update_article_draft(uuid=article.uuid, said=worker_content, based_on=2, by=world.worker, now=NOON)

    assert [revision.number for revision in article.revisions.order_by("number")] == [1, 2, 3]


def test_published_article_changes_only_with_a_correction_note(world: World) -> None:
    article = publish_article(world)
    corrected_content = ArticleContent("楼道灯亮了", (Paragraph("三幢的灯坏了三个月，昨天换好了。"),))
    with pytest.raises(Refusal):
        articles.update_article_draft(uuid=article.uuid, said=corrected_content, based_on=1, by=world.worker, now=NOON)

    with pytest.raises(Refusal, match="请填写更正说明"):
        articles.correct_article(
            uuid=article.uuid, said=corrected_content, correction=" ", based_on=1, by=world.clerk, now=NOON
        )

    correction_note = "灯坏了三个月，不是两个月。"
    articles.correct_article(
        uuid=article.uuid, said=corrected_content, correction=correction_note, based_on=1, by=world.clerk, now=NOON
    )

    assert search.filter_by_search(Article.objects.all(), "article", "三个月").get() == article
    assert not search.filter_by_search(Article.objects.all(), "article", "两个月").exists()
    assert not list_findings()

    Article.objects.update(blocks='[{"is":"paragraph","text":"灯从来没有坏过。"}]')
    assert any("没有更正说明" in line for line in list_findings())


def test_a_withdrawn_article_is_in_no_list_and_is_not_found(world: World) -> None:
    article = publish_article(world)
    article_review.withdraw_article(uuid=article.uuid, why="写错了地方", by=world.clerk, now=NOON)

    assert not list_published_articles("", NOON).exists()
    assert not search.filter_by_search(Article.objects.all(), "article", "楼道灯").exists()

    with pytest.raises(Refusal):
        article_review.withdraw_article(uuid=article.uuid, why="写错了地方", by=world.clerk, now=NOON)
    assert not list_findings()


def test_withdrawn_consent_removes_the_photo_from_the_article(world: World) -> None:
    article = create_draft(world)
    without_consent = PhotoDetails(alt="x", credit="y", shown=[world.wang])
    with pytest.raises(Refusal, match="须经所有人同意"):
        photos.add_article_photo(uuid=article.uuid, data=build_jpeg(), taken=without_consent, by=world.worker, now=NOON)

    photo_details = PhotoDetails(
        alt="王桂芳站在亮着灯的楼道里", credit="李敏", people=Photo.People.AGREED, shown=[world.wang]
    )
    saved_photo = photos.add_article_photo(
        uuid=article.uuid, data=build_jpeg(), taken=photo_details, by=world.worker, now=NOON
    )
    content = ArticleContent("楼道灯亮了", (*ARTICLE_CONTENT.blocks, Picture(saved_photo.number, "灯亮了")))
    articles.update_article_draft(uuid=article.uuid, said=content, based_on=1, by=world.worker, now=NOON)
    article_review.submit_article_for_review(uuid=article.uuid, by=world.worker, now=NOON)
    article_review.approve_article(uuid=article.uuid, by=world.clerk, now=NOON)
    withdraw_consent(person=world.wang, purpose="photo", by=world.worker, now=NOON + HOUR)

    assert not Photo.objects.exists()
    assert not Attachment.objects.exists()

    article = Article.objects.get()
    assert article.state == State.PUBLISHED
    initial_data = ArticleCorrectionForm.build_initial_data(article, build_markup_vocabulary(article.place_path))
    # In the form's text a picture is a line such as 【照片1】灯亮了. A line for a deleted photo could not be saved, so
    # the correction form leaves it out.
    assert "照片" not in initial_data["text"]
    assert not list_findings()
