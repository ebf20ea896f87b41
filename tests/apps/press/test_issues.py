"""A newspaper issue, from published articles and events to an unchangeable file.

Each piece that is offered to an issue has a `Slot`, which holds the editors' changes. A slot and the issue each have
a `version` that starts at 1. Editing a piece raises both, and queues a job that lays out the issue again.
`edit_piece` takes the slot's version; laying out and publishing take the issue's.
"""

from __future__ import annotations

import hashlib
import io
from email import message_from_bytes
from email.policy import default
from pathlib import Path

import pytest
from django.conf import settings
from django.http import Http404
from django.test import Client
from django.urls import reverse
from PIL import Image

from mulin.apps.press.actions import article_review, articles, issue_publishing, issues, photos
from mulin.apps.press.actions.articles import ArticleContent
from mulin.apps.press.actions.issues import IssueSettings
from mulin.apps.press.actions.photos import PhotoDetails
from mulin.apps.press.models import Issue, Photo, Slot
from mulin.apps.press.rules.blocks import Heading, Paragraph, Picture
from mulin.apps.press.rules.issue_composition import PieceEdit
from mulin.core.dates import to_local_date
from mulin.core.jobs.models import Job
from mulin.core.people.actions.consents import withdraw_consent
from mulin.core.records import checks
from mulin.core.records.models import Entry
from mulin.core.refusals import Changed, Refusal
from mulin.engines.typeset.newspaper import Photo as Shown
from mulin.engines.typeset.newspaper import remove_photo_from_pdf
from tests.browsers import signed_in
from tests.world import NOON, World, build_jpeg, later

SHAPE = IssueSettings(name="桂花报", day=to_local_date(NOON), pages=2)
ARTICLE_TEXT = "三幢的灯坏了两个月，昨天换好了。物业的人爬上去看了三回，才找到是哪一根线。"


def publish_piece(world: World, title: str, text: str = ARTICLE_TEXT * 6, **content_fields: object) -> str:
    """Publish an article and return the key that it has in an issue."""
    content = ArticleContent(title, (Paragraph(text), Heading("后来"), Paragraph(ARTICLE_TEXT)), **content_fields)
    article = articles.create_article(said=content, place=world.gh, by=world.worker, now=NOON)
    article_review.submit_article_for_review(uuid=article.uuid, by=world.worker, now=NOON)
    approved_article = article_review.approve_article(uuid=article.uuid, by=world.clerk, now=NOON)
    return f"article:{approved_article.thread.number}"


def create_issue(world: World, shape: IssueSettings = SHAPE) -> Issue:
    return issues.create_newspaper_issue(place=world.gh, shape=shape, by=world.clerk, now=later(days=1), key="begin")


def lay_out_issue(issue: Issue) -> Issue:
    issue.refresh_from_db()
    is_laid_out = issues.lay_out_newspaper_issue(uuid=issue.uuid, version=issue.version, now=later(days=1))
    assert is_laid_out

    issue.refresh_from_db()
    return issue


def get_slot(issue: Issue, key: str) -> Slot:
    return Slot.objects.get(issue=issue, key=key)


def edit_piece(world: World, issue: Issue, key: str, edit: PieceEdit, version: int = 1) -> Slot:
    piece_slot = get_slot(issue, key)
    return issues.update_newspaper_piece_slot(
        uuid=issue.uuid, slot=piece_slot.uuid, edit=edit, version=version, by=world.clerk, now=later(days=1)
    )


def test_what_was_published_stands_on_the_pages_and_is_printed_once(world: World) -> None:
    keys = [publish_piece(world, title) for title in ("楼道灯亮了", "水管换了新的", "图书馆送书上门")]
    issue = lay_out_issue(create_issue(world))

    assert issue.state == Issue.State.PROOF
    assert {piece.key for piece in issue.pieces} >= set(keys)
    assert issue.pictures.count() == 2

    proof_hash = hashlib.sha256(bytes(issue.sheet)).hexdigest()
    issue_publishing.publish_newspaper_issue(uuid=issue.uuid, version=issue.version, by=world.clerk, now=later(days=2))
    paper_file = issue.outputs.get(kind="paper").file
    assert paper_file.sha256 == proof_hash, "printed is what was looked at"
    assert proof_hash in Entry.objects.get(verb="issue_printed").payload

    with pytest.raises(Refusal, match="本期已出版"):
        edit_piece(world, issue, keys[0], PieceEdit(out=True))
    assert not [finding for finding in checks.run_integrity_checks() if "报纸" in finding.what]

    # The check notices a file that was swapped afterwards.
    (Path(settings.MEDIA_ROOT) / paper_file.path).write_bytes(b"%PDF- other %%EOF")
    paper_file.sha256 = "0" * 64
    paper_file.save(update_fields=["sha256"])
    assert [finding for finding in checks.run_integrity_checks() if "报纸文件" in finding.what]


def test_two_editors_on_one_issue_lose_nothing(world: World) -> None:
    first_key = publish_piece(world, "楼道灯亮了")
    second_key = publish_piece(world, "水管换了新的")
    issue = create_issue(world)
    edit_piece(world, issue, first_key, PieceEdit(title="灯亮了，夜里不怕了"))
    edit_piece(world, issue, second_key, PieceEdit(weight=9))
    with pytest.raises(Changed, match="已被他人修改"):
        edit_piece(world, issue, first_key, PieceEdit(title="另一个标题"), version=1)
    assert get_slot(issue, first_key).title == "灯亮了，夜里不怕了"
    assert get_slot(issue, second_key).weight == 9

    proof = lay_out_issue(issue)
    edit_piece(world, issue, second_key, PieceEdit(weight=8), version=2)
    with pytest.raises(Changed, match="请查看最新版面"):
        issue_publishing.publish_newspaper_issue(
            uuid=issue.uuid, version=proof.version, by=world.clerk, now=later(days=2)
        )

    # Creating the issue queues no layout job. Each of the three accepted edits queues one.
    assert Job.objects.filter(kind=issues.JOB).count() == 3


def test_outdated_layout_job_does_not_overwrite_a_newer_edit(world: World) -> None:
    key = publish_piece(world, "楼道灯亮了")
    issue = create_issue(world)
    edit_piece(world, issue, key, PieceEdit(title="新标题"))

    is_laid_out = issues.lay_out_newspaper_issue(uuid=issue.uuid, version=1, now=later(days=1))
    assert not is_laid_out

    lay_out_issue(issue)
    assert issue.pieces[0].title == "新标题"


def test_forty_pieces_for_two_pages_each_dropped_one_says_why(world: World) -> None:
    keys = [publish_piece(world, f"第{number}件事办好了") for number in range(40)]
    issue = create_issue(world)
    pinned_key = keys[7]
    excluded_key = keys[8]
    edit_piece(world, issue, pinned_key, PieceEdit(must=True, page=2))
    edit_piece(world, issue, excluded_key, PieceEdit(out=True))
    lay_out_issue(issue)

    assert get_slot(issue, pinned_key).stands == 2
    assert get_slot(issue, excluded_key).stands is None

    dropped_slots = issue.slots.filter(stands=None, out=False)
    assert dropped_slots.count() > 15
    assert all(dropped_slot.why for dropped_slot in dropped_slots)


def test_long_titles_long_texts_and_rare_signs_are_named_not_lost(world: World) -> None:
    rare_character = chr(0x2FFFD)
    title = (
        "关于做好冬季取暖安全检查工作并请各楼栋居民互相提醒照看独居老人以及行动不便的邻居的第三次通知和办理情况的说明书"
    )
    long_text_key = publish_piece(world, "九千字", ARTICLE_TEXT * 250)
    long_title_key = publish_piece(world, title)
    rare_character_key = publish_piece(world, f"{rare_character}家的灯")
    issue = lay_out_issue(create_issue(world))

    assert "请删减" in get_slot(issue, long_text_key).why
    assert "U+2FFFD" in "".join(issue.noted)
    assert {long_title_key, rare_character_key} <= {piece.key for piece in issue.pieces}
    assert title in {piece.heading for piece in issue.pieces}


def test_an_article_withdrawn_after_printing_is_put_right_on_the_web(world: World) -> None:
    key = publish_piece(world, "楼道灯亮了")
    other_key = publish_piece(world, "水管换了新的")
    issue = lay_out_issue(create_issue(world))
    address = "/newspaper/GH/1/"

    assert Client().get(address).status_code == 404

    issue_publishing.publish_newspaper_issue(uuid=issue.uuid, version=issue.version, by=world.clerk, now=later(days=2))
    article = articles.Article.objects.get(thread__number=key.removeprefix("article:"))
    article_review.withdraw_article(uuid=article.uuid, why="灯其实没有修好", by=world.clerk, now=later(days=3))
    issue_publishing.add_newspaper_correction(
        uuid=issue.uuid, key=other_key, text="是四幢，不是三幢", by=world.clerk, now=later(days=3)
    )
    page = Client().get(address).content.decode()
    assert "灯其实没有修好" in page
    assert "是四幢，不是三幢" in page
    assert "楼道灯亮了" in page

    next_issue = issues.create_newspaper_issue(place=world.gh, shape=SHAPE, by=world.clerk, now=later(days=4))
    assert "是四幢，不是三幢" in get_slot(next_issue, "corrections").offered_text


def test_withdrawn_consent_removes_the_photo_from_every_issue(world: World) -> None:
    article = articles.create_article(
        said=ArticleContent("楼道灯亮了", (Paragraph(ARTICLE_TEXT * 6),)), place=world.gh, by=world.worker, now=NOON
    )
    photo_details = PhotoDetails(
        alt="王桂芳站在亮着灯的楼道里", credit="李敏", people=Photo.People.AGREED, shown=[world.wang]
    )
    saved_photo = photos.add_article_photo(
        uuid=article.uuid, data=build_jpeg("red", (900, 600)), taken=photo_details, by=world.worker, now=NOON
    )
    content = ArticleContent("楼道灯亮了", (Picture(saved_photo.number), Paragraph(ARTICLE_TEXT * 6)))
    articles.update_article_draft(uuid=article.uuid, said=content, based_on=1, by=world.worker, now=NOON)
    article_review.submit_article_for_review(uuid=article.uuid, by=world.worker, now=NOON)
    article_review.approve_article(uuid=article.uuid, by=world.clerk, now=NOON)

    issue = lay_out_issue(create_issue(world))
    issue_publishing.publish_newspaper_issue(uuid=issue.uuid, version=issue.version, by=world.clerk, now=later(days=2))

    url = "/newspaper/GH/1/"
    assert photo_details.alt in Client().get(url).content.decode()
    assert count_red_pixels(issue) > 0

    old_file = issue.outputs.get(kind="paper").file
    next_issue = lay_out_issue(
        issues.create_newspaper_issue(place=world.gh, shape=SHAPE, by=world.clerk, now=later(days=3), since=NOON)
    )

    withdraw_consent(person=world.wang, purpose="photo", by=world.worker, now=later(days=4))

    new_file = issue.outputs.get(kind="paper").file
    pdf = (Path(settings.MEDIA_ROOT) / new_file.path).read_bytes()
    assert photo_details.alt not in Client().get(url).content.decode()
    assert count_red_pixels(issue) == 0
    assert Client().get(f"/photo/{old_file.uuid}/").status_code == 404

    red_photo = Shown(data=build_jpeg("red", (900, 600)), alt="x", caption="x")
    assert remove_photo_from_pdf(pdf, red_photo) == pdf  # nothing is left to remove

    next_issue.refresh_from_db()
    assert not next_issue.fresh, "what was laid out with the photo is not printed"

    lay_out_issue(next_issue)
    assert "楼道灯亮了" in {piece.heading for piece in next_issue.pieces}
    assert not [finding for finding in checks.run_integrity_checks() if "报纸" in finding.what]


def count_red_pixels(issue: Issue) -> int:
    """How many pixels of its pages are as red as the photo."""
    red_pixels = 0
    for page in issue.pictures.all():
        with Image.open(io.BytesIO(page.picture)) as image:
            colours = image.getcolors(maxcolors=256**3)
        red_pixels += sum(pixel_count for pixel_count, (r, g, b) in colours if r > 240 and g < 20 and b < 20)
    return red_pixels


def test_refused_correction_keeps_its_text(world: World) -> None:
    key = publish_piece(world, "楼道灯亮了")
    issue = lay_out_issue(create_issue(world))
    issue_publishing.publish_newspaper_issue(uuid=issue.uuid, version=issue.version, by=world.clerk, now=later(days=2))
    browser = signed_in("gh-colleague", "secretary", world.gh)
    url = reverse("press:issue_act", args=[issue.uuid, "correct"])
    response = browser.post(url, {"piece": "", "text": "是四幢，不是三幢"})

    assert response.status_code == 422
    assert issue.corrections.count() == 0
    assert "是四幢，不是三幢</textarea>" in response.content.decode()

    response = browser.post(url, {"piece": key, "text": "是四幢，不是三幢"})
    assert response.status_code == 302
    assert issue.corrections.get().text == "是四幢，不是三幢"


def test_every_edition_says_what_the_paper_says(world: World) -> None:
    publish_piece(world, "10月9日的灯")
    issue = lay_out_issue(create_issue(world))
    issue_publishing.publish_newspaper_issue(uuid=issue.uuid, version=issue.version, by=world.clerk, now=later(days=2))
    editions = {way: Client().get(f"/newspaper/GH/1/{way}.txt").content.decode() for way in ("aloud", "letter")}

    assert "十月九日的灯" in editions["aloud"]
    assert "10月9日的灯" in editions["letter"]

    draft = message_from_bytes(Client().get("/newspaper/GH/1/letter.eml").content, policy=default)
    assert [part.get_content_type() for part in draft.iter_parts()] == ["text/plain", "text/html"]
    assert all("10月9日的灯" in part.get_content() for part in draft.iter_parts())

    feed = Client().get("/newspaper/feed.atom").content.decode()
    assert "10月9日的灯" in feed
    assert issue.outputs.get(kind="large").file.size > 1000


def test_only_those_who_publish_there_make_a_newspaper(world: World) -> None:
    for viewer in (world.worker, world.stranger, world.unit):
        with pytest.raises(Http404):
            issues.create_newspaper_issue(place=world.gh, shape=SHAPE, by=viewer, now=NOON)

    issue = create_issue(world)
    resent_issue = create_issue(world)  # with the same key

    assert resent_issue == issue

    with pytest.raises(Refusal, match="上一期"):
        issues.create_newspaper_issue(place=world.gh, shape=SHAPE, by=world.clerk, now=later(days=1))
