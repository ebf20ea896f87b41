"""Whatever reaches readers is seen by a second person, before or on the same day.

`world.worker` writes the articles, and `world.clerk` may review and publish them. `paper.edit_piece` is the clerk's
edit of one piece of a newspaper issue. Its `version` is that of the piece, which starts at 1 and rises with each edit.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import date

import pytest

from mulin.apps.press.actions import article_review, articles, issue_publishing, photos
from mulin.apps.press.models import Article
from mulin.apps.press.queries.articles import list_published_articles
from mulin.apps.press.rules.issue_composition import PieceEdit
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.refusals import Refusal
from tests.apps.press import test_issues as paper
from tests.apps.press.test_articles import ARTICLE_CONTENT, create_draft, list_findings, publish_article
from tests.open_tasks import list_tasks_starting_with
from tests.world import NOON, World, build_jpeg, later

REVIEW_DUE_TODAY = [("press.unreviewed", to_local_date(NOON))]


def list_press_tasks(viewer: Viewer) -> list[tuple[str, date]]:
    return [(task.kind.name, task.due) for task in list_tasks_starting_with("press.", viewer, now=NOON)]


def get_other_reviewer(world: World) -> Viewer:
    return replace(world.clerk, ref="login:other")


def submit_article(world: World, kind: str) -> Article:
    article = create_draft(world, replace(ARTICLE_CONTENT, kind=kind))
    return article_review.submit_article_for_review(uuid=article.uuid, by=world.worker, now=NOON)


@pytest.mark.both_databases
def test_an_urgent_notice_is_reviewed_the_same_day_by_somebody_else(world: World) -> None:
    other_reviewer = get_other_reviewer(world)
    notice = submit_article(world, "notice")

    article = article_review.publish_urgent_notice(uuid=notice.uuid, by=world.clerk, now=NOON)

    assert list(list_published_articles("BG/GH/", NOON)) == [article]
    assert list_press_tasks(world.clerk) == []
    assert list_press_tasks(other_reviewer) == REVIEW_DUE_TODAY
    assert list_findings() == []

    with pytest.raises(Refusal, match="须由其他同事审核"):
        article_review.confirm_published_article(uuid=article.uuid, by=world.clerk, now=NOON)

    article_review.confirm_published_article(uuid=article.uuid, by=other_reviewer, now=NOON)
    assert list_press_tasks(other_reviewer) == []
    assert list_findings() == []


def test_story_and_returned_notice_cannot_be_published_as_urgent(world: World) -> None:
    story = submit_article(world, "story")
    with pytest.raises(Refusal, match="只有紧急"):
        article_review.publish_urgent_notice(uuid=story.uuid, by=world.worker, now=NOON)

    notice = submit_article(world, "notice")
    article = article_review.return_article_to_writer(uuid=notice.uuid, note="日子错了", by=world.clerk, now=NOON)

    # The writer has the returned notice to rework. The clerk still has the story to review.
    for viewer, expected_kind in ((world.worker, "press.returned"), (world.clerk, "press.review")):
        first_task_kind, _due = list_press_tasks(viewer)[0]
        assert first_task_kind == expected_kind

    article_review.submit_article_for_review(uuid=article.uuid, by=world.worker, now=NOON)
    with pytest.raises(Refusal, match="已被退回"):
        article_review.publish_urgent_notice(uuid=article.uuid, by=world.worker, now=NOON)


@pytest.mark.both_databases
def test_a_correction_waits_for_somebody_else(world: World) -> None:
    article = publish_article(world)
    articles.correct_article(
        uuid=article.uuid,
        said=replace(ARTICLE_CONTENT, title="灯没亮"),
        correction="没亮",
        based_on=1,
        by=world.clerk,
        now=NOON,
    )

    assert list_press_tasks(get_other_reviewer(world)) == REVIEW_DUE_TODAY

    with pytest.raises(Refusal, match="须由其他同事审核"):
        article_review.confirm_published_article(uuid=article.uuid, by=world.clerk, now=NOON)


@pytest.mark.both_databases
def test_who_added_a_photo_does_not_publish_the_article(world: World) -> None:
    article = submit_article(world, "story")
    photo_details = photos.PhotoDetails(alt="灯", credit="李敏")
    photos.add_article_photo(uuid=article.uuid, data=build_jpeg(), taken=photo_details, by=world.clerk, now=NOON)

    with pytest.raises(Refusal, match="您参与了该文章的撰写"):
        article_review.approve_article(uuid=article.uuid, by=world.clerk, now=NOON)


@pytest.mark.both_databases
def test_who_rewrote_a_piece_does_not_print_it(world: World) -> None:
    other_reviewer = get_other_reviewer(world)
    tomorrow = later(days=1)
    article = publish_article(world)
    issue = paper.create_issue(world)
    key = f"article:{article.thread.number}"
    edit = PieceEdit(text="灯全都亮了。")

    # The article is corrected after its piece was rewritten, so the issue is refused.
    paper.edit_piece(world, issue, key, edit)
    corrected_content = replace(ARTICLE_CONTENT, deck="又灭了")
    articles.correct_article(
        uuid=article.uuid, said=corrected_content, correction="灭了", based_on=1, by=other_reviewer, now=NOON
    )
    paper.lay_out_issue(issue)  # also refreshes `issue`, whose own version rises with each edit too
    with pytest.raises(Refusal, match="原稿内容有更新"):
        issue_publishing.publish_newspaper_issue(
            uuid=issue.uuid, version=issue.version, by=other_reviewer, now=tomorrow
        )

    # The clerk rewrites it again, so only the other reviewer may print it.
    paper.edit_piece(world, issue, key, edit, version=2)
    paper.lay_out_issue(issue)
    with pytest.raises(Refusal, match="由您改写"):
        issue_publishing.publish_newspaper_issue(uuid=issue.uuid, version=issue.version, by=world.clerk, now=tomorrow)
    assert list_press_tasks(other_reviewer) == [("press.proof", issue.day)]

    issue_publishing.publish_newspaper_issue(uuid=issue.uuid, version=issue.version, by=other_reviewer, now=tomorrow)


@pytest.mark.parametrize("name", ["title", "deck"])
def test_a_rewritten_title_or_deck_holds_120_characters(world: World, name: str) -> None:
    article = publish_article(world)
    issue = paper.create_issue(world)
    key = f"article:{article.thread.number}"
    with pytest.raises(Refusal, match="不能超过 120 字"):
        paper.edit_piece(world, issue, key, PieceEdit(**{name: "灯" * 121}))

    paper.edit_piece(world, issue, key, PieceEdit(**{name: "灯" * 120}))

    assert getattr(issue.slots.get(key=key), name) == "灯" * 120
