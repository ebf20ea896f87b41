"""An issue of the newspaper: from what was published and what happened to a file nobody changes any more."""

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
from tests.world import NOON, World, later, photo

SHAPE = IssueSettings(name="桂花报", day=to_local_date(NOON), pages=2)
SAID = "三幢的灯坏了两个月，昨天换好了。物业的人爬上去看了三回，才找到是哪一根线。"


def published(world: World, title: str, text: str = SAID * 6, **more: object) -> str:
    said = ArticleContent(title, (Paragraph(text), Heading("后来"), Paragraph(SAID)), **more)
    row = articles.create_article(said=said, place=world.gh, by=world.worker, now=NOON)
    article_review.submit_article_for_review(uuid=row.uuid, by=world.worker, now=NOON)
    return f"article:{article_review.approve_article(uuid=row.uuid, by=world.clerk, now=NOON).thread.number}"


def begun(world: World, shape: IssueSettings = SHAPE) -> Issue:
    return issues.create_newspaper_issue(place=world.gh, shape=shape, by=world.clerk, now=later(days=1), key="begin")


def laid(issue: Issue) -> Issue:
    issue.refresh_from_db()
    assert issues.lay_out_newspaper_issue(uuid=issue.uuid, version=issue.version, now=later(days=1))
    issue.refresh_from_db()
    return issue


def slot(issue: Issue, key: str) -> Slot:
    return Slot.objects.get(issue=issue, key=key)


def change(world: World, issue: Issue, key: str, edit: PieceEdit, version: int = 1) -> Slot:
    row = slot(issue, key)
    return issues.update_newspaper_piece_slot(
        uuid=issue.uuid, slot=row.uuid, edit=edit, version=version, by=world.clerk, now=later(days=1)
    )


def test_what_was_published_stands_on_the_pages_and_is_printed_once(world: World) -> None:
    keys = [published(world, title) for title in ("楼道灯亮了", "水管换了新的", "图书馆送书上门")]
    issue = laid(begun(world))
    assert issue.state == Issue.State.PROOF
    assert {piece.key for piece in issue.pieces} >= set(keys)
    assert issue.pictures.count() == 2
    seen = hashlib.sha256(bytes(issue.sheet)).hexdigest()
    issue_publishing.publish_newspaper_issue(uuid=issue.uuid, version=issue.version, by=world.clerk, now=later(days=2))
    paper = issue.outputs.get(kind="paper").file
    assert paper.sha256 == seen, "printed is what was looked at"
    assert seen in Entry.objects.get(verb="issue_printed").payload
    with pytest.raises(Refusal, match="本期已出版"):
        change(world, issue, keys[0], PieceEdit(out=True))
    assert not [finding for finding in checks.run_integrity_checks() if "报纸" in finding.what]
    (Path(settings.MEDIA_ROOT) / paper.path).write_bytes(b"%PDF- other %%EOF")
    paper.sha256 = "0" * 64
    paper.save(update_fields=["sha256"])
    assert [finding for finding in checks.run_integrity_checks() if "报纸文件" in finding.what]


def test_two_editors_on_one_issue_lose_nothing(world: World) -> None:
    one = published(world, "楼道灯亮了")
    two = published(world, "水管换了新的")
    issue = begun(world)
    change(world, issue, one, PieceEdit(title="灯亮了，夜里不怕了"))
    change(world, issue, two, PieceEdit(weight=9))
    with pytest.raises(Changed, match="已被他人修改"):
        change(world, issue, one, PieceEdit(title="另一个标题"), version=1)
    assert (slot(issue, one).title, slot(issue, two).weight) == ("灯亮了，夜里不怕了", 9)
    seen = laid(issue)
    change(world, issue, two, PieceEdit(weight=8), version=2)
    with pytest.raises(Changed, match="请查看最新版面"):
        issue_publishing.publish_newspaper_issue(
            uuid=issue.uuid, version=seen.version, by=world.clerk, now=later(days=2)
        )
    assert Job.objects.filter(kind=issues.JOB).count() == 3


def test_a_late_job_lays_nothing_over_a_newer_decision(world: World) -> None:
    key = published(world, "楼道灯亮了")
    issue = begun(world)
    change(world, issue, key, PieceEdit(title="新标题"))
    assert not issues.lay_out_newspaper_issue(uuid=issue.uuid, version=1, now=later(days=1))
    assert laid(issue).pieces[0].title == "新标题"


def test_forty_pieces_for_two_pages_each_dropped_one_says_why(world: World) -> None:
    keys = [published(world, f"第{number}件事办好了") for number in range(40)]
    issue = begun(world)
    change(world, issue, keys[7], PieceEdit(must=True, page=2))
    change(world, issue, keys[8], PieceEdit(out=True))
    laid(issue)
    assert slot(issue, keys[7]).stands == 2
    assert slot(issue, keys[8]).stands is None
    left = issue.slots.filter(stands=None, out=False)
    assert left.count() > 15
    assert all(row.why for row in left)


def test_long_titles_long_texts_and_rare_signs_are_named_not_lost(world: World) -> None:
    rare = chr(0x2FFFD)
    title = (
        "关于做好冬季取暖安全检查工作并请各楼栋居民互相提醒照看独居老人以及行动不便的邻居的第三次通知和办理情况的说明书"
    )
    long = published(world, "九千字", SAID * 250)
    wide = published(world, title)
    odd = published(world, f"{rare}家的灯")
    issue = laid(begun(world))
    assert "请删短" in slot(issue, long).why
    assert "U+2FFFD" in "".join(issue.noted)
    assert {wide, odd} <= {piece.key for piece in issue.pieces}
    assert title in {piece.heading for piece in issue.pieces}


def test_an_article_withdrawn_after_printing_is_put_right_on_the_web(world: World) -> None:
    key = published(world, "楼道灯亮了")
    other = published(world, "水管换了新的")
    issue = laid(begun(world))
    address = "/newspaper/GH/1/"
    assert Client().get(address).status_code == 404
    issue_publishing.publish_newspaper_issue(uuid=issue.uuid, version=issue.version, by=world.clerk, now=later(days=2))
    article = articles.Article.objects.get(thread__number=key.removeprefix("article:"))
    article_review.withdraw_article(uuid=article.uuid, why="灯其实没有修好", by=world.clerk, now=later(days=3))
    issue_publishing.add_newspaper_correction(
        uuid=issue.uuid, key=other, text="是四幢，不是三幢", by=world.clerk, now=later(days=3)
    )
    page = Client().get(address).content.decode()
    assert "灯其实没有修好" in page
    assert "是四幢，不是三幢" in page
    assert "楼道灯亮了" in page
    following = issues.create_newspaper_issue(place=world.gh, shape=SHAPE, by=world.clerk, now=later(days=4))
    assert "是四幢，不是三幢" in slot(following, "corrections").offered_text


def test_who_takes_back_her_yes_is_in_no_newspaper_any_more(world: World) -> None:
    row = articles.create_article(
        said=ArticleContent("楼道灯亮了", (Paragraph(SAID * 6),)), place=world.gh, by=world.worker, now=NOON
    )
    taken = PhotoDetails("王桂芳站在亮着灯的楼道里", "李敏", Photo.People.AGREED, [world.wang])
    shot = photos.add_article_photo(
        uuid=row.uuid, data=photo("red", (900, 600)), taken=taken, by=world.worker, now=NOON
    )
    said = ArticleContent("楼道灯亮了", (Picture(shot.number), Paragraph(SAID * 6)))
    articles.update_article_draft(uuid=row.uuid, said=said, based_on=1, by=world.worker, now=NOON)
    article_review.submit_article_for_review(uuid=row.uuid, by=world.worker, now=NOON)
    article_review.approve_article(uuid=row.uuid, by=world.clerk, now=NOON)
    issue = laid(begun(world))
    issue_publishing.publish_newspaper_issue(uuid=issue.uuid, version=issue.version, by=world.clerk, now=later(days=2))
    page = "/newspaper/GH/1/"
    assert taken.alt in Client().get(page).content.decode()
    assert reds(issue) > 0
    old = issue.outputs.get(kind="paper").file
    coming = laid(
        issues.create_newspaper_issue(place=world.gh, shape=SHAPE, by=world.clerk, now=later(days=3), since=NOON)
    )

    withdraw_consent(person=world.wang, purpose="photo", by=world.worker, now=later(days=4))

    new = issue.outputs.get(kind="paper").file
    pdf = (Path(settings.MEDIA_ROOT) / new.path).read_bytes()
    assert taken.alt not in Client().get(page).content.decode()
    assert reds(issue) == 0
    assert Client().get(f"/photo/{old.uuid}/").status_code == 404
    assert remove_photo_from_pdf(pdf, Shown(data=photo("red", (900, 600)), alt="x", caption="x")) == pdf
    coming.refresh_from_db()
    assert not coming.fresh, "what was laid out with the photo is not printed"
    assert "楼道灯亮了" in {piece.heading for piece in laid(coming).pieces}
    assert not [finding for finding in checks.run_integrity_checks() if "报纸" in finding.what]


def reds(issue: Issue) -> int:
    """How many pixels of its pages are as red as the photo."""
    found = 0
    for page in issue.pictures.all():
        with Image.open(io.BytesIO(page.picture)) as image:
            found += sum(n for n, (r, g, b) in image.getcolors(1 << 24) if r > 240 and g < 20 and b < 20)
    return found


def test_a_correction_comes_back_with_its_words(world: World) -> None:
    key = published(world, "楼道灯亮了")
    issue = laid(begun(world))
    issue_publishing.publish_newspaper_issue(uuid=issue.uuid, version=issue.version, by=world.clerk, now=later(days=2))
    browser = signed_in("gh-colleague", "secretary", world.gh)
    send = reverse("press:issue_act", args=[issue.uuid, "correct"])
    wrong = browser.post(send, {"piece": "", "text": "是四幢，不是三幢"})
    assert (wrong.status_code, issue.corrections.count()) == (422, 0)
    assert "是四幢，不是三幢</textarea>" in wrong.content.decode()
    assert browser.post(send, {"piece": key, "text": "是四幢，不是三幢"}).status_code == 302
    assert issue.corrections.get().text == "是四幢，不是三幢"


def test_every_edition_says_what_the_paper_says(world: World) -> None:
    published(world, "10月9日的灯")
    issue = laid(begun(world))
    issue_publishing.publish_newspaper_issue(uuid=issue.uuid, version=issue.version, by=world.clerk, now=later(days=2))
    found = {way: Client().get(f"/newspaper/GH/1/{way}.txt").content.decode() for way in ("aloud", "letter")}
    assert "十月九日的灯" in found["aloud"]
    assert "10月9日的灯" in found["letter"]
    draft = message_from_bytes(Client().get("/newspaper/GH/1/letter.eml").content, policy=default)
    assert [part.get_content_type() for part in draft.iter_parts()] == ["text/plain", "text/html"]
    assert all("10月9日的灯" in part.get_content() for part in draft.iter_parts())
    feed = Client().get("/newspaper/feed.atom").content.decode()
    assert "10月9日的灯" in feed
    assert issue.outputs.get(kind="large").file.size > 1000


def test_only_those_who_publish_there_make_a_newspaper(world: World) -> None:
    for somebody in (world.worker, world.stranger, world.unit):
        with pytest.raises(Http404):
            issues.create_newspaper_issue(place=world.gh, shape=SHAPE, by=somebody, now=NOON)
    issue = begun(world)
    assert begun(world) == issue
    with pytest.raises(Refusal, match="上一期"):
        issues.create_newspaper_issue(place=world.gh, shape=SHAPE, by=world.clerk, now=later(days=1))
