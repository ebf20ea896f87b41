"""Consent that is withdrawn after printing.

`world.wang` is 王桂芳 and `world.li` is 李志强. An issue here has two pages. Its `outputs` are two PDFs, the paper and
the large print, and its `pictures` are one image of each page.
"""

from __future__ import annotations

from datetime import date
from typing import Any
from unittest.mock import patch

import pytest
from django.test import Client
from django.utils import timezone

from mulin.apps.press.actions import article_review, articles, issue_publishing, issues, photos, redaction
from mulin.apps.press.actions.articles import ArticleContent
from mulin.apps.press.actions.photos import PhotoDetails
from mulin.apps.press.models import Issue, Photo, Revision
from mulin.apps.press.rules.blocks import Paragraph, Picture
from mulin.apps.timebank.actions import claims
from mulin.apps.voice.actions import unit_actions
from mulin.apps.voice.models import Commitment
from mulin.core.jobs.models import Job
from mulin.core.people.actions.consents import record_consent, withdraw_consent
from mulin.core.records import attachments, checks
from mulin.core.records.models import Attachment
from mulin.core.refusals import Refusal
from mulin.engines.typeset import BadSheet
from tests.apps.press.test_issues import ARTICLE_TEXT, create_issue, lay_out_issue
from tests.apps.timebank.test_earning import create_confirmed_help
from tests.apps.voice.test_matter_workflow import open_sample_matter, record_sample_voice
from tests.browsers import signed_in
from tests.engines.typeset.pdf_text import extract_pdf_text
from tests.media_folder import get_media_folder
from tests.world import NOON, World, build_jpeg, later


def publish_issue(world: World) -> Issue:
    issue = lay_out_issue(create_issue(world))
    return issue_publishing.publish_newspaper_issue(
        uuid=issue.uuid, version=issue.version, by=world.clerk, now=later(days=2)
    )


def read_printed_texts(issue: Issue) -> list[str]:
    """The text of the paper and of the large print, without blanks."""
    files = [get_media_folder() / issue.outputs.get(kind=kind).file.path for kind in ("paper", "large")]
    return ["".join(extract_pdf_text(file.read_bytes()).split()) for file in files]


def publish_article_with_photo(world: World) -> str:
    """Publish an article whose photo shows 王桂芳, and return its address."""
    content = ArticleContent("王桂芳家的灯", (Picture(1, "笑得真开心"), Paragraph(f"王桂芳说：{ARTICLE_TEXT * 6}")))
    article = articles.create_article(said=content, place=world.gh, by=world.worker, now=NOON)
    photo_args = {"uuid": article.uuid, "data": build_jpeg("red", (900, 600)), "by": world.worker, "now": NOON}
    nobody_named = PhotoDetails(alt="笑得真开心", credit="李敏", people=Photo.People.AGREED)
    with pytest.raises(Refusal, match="可辨认人员的姓名"):
        photos.add_article_photo(taken=nobody_named, **photo_args)

    wang_named = PhotoDetails(alt="笑得真开心", credit="李敏", people=Photo.People.AGREED, shown=[world.wang])
    photos.add_article_photo(taken=wang_named, **photo_args)
    article_review.submit_article_for_review(uuid=article.uuid, by=world.worker, now=NOON)
    approved_article = article_review.approve_article(uuid=article.uuid, by=world.clerk, now=NOON)
    return f"/news/{approved_article.thread.number}/"


def test_caption_and_name_leave_every_edition(world: World) -> None:
    article_url = publish_article_with_photo(world)
    issue = publish_issue(world)

    paper_text, _large_print_text = read_printed_texts(issue)
    assert "照片上：王桂芳" in paper_text
    assert "照片上：王桂芳" in Client().get(article_url).text

    withdraw_consent(person=world.wang, purpose="photo", by=world.worker, now=later(days=4))
    urls = [
        article_url,
        "/news/feed.atom",
        "/newspaper/feed.atom",
        *(f"/newspaper/GH/1/{path_suffix}" for path_suffix in ("", "aloud.txt", "letter.txt")),
    ]
    revision_texts = Revision.objects.values_list("words", flat=True)
    web_texts = [Client().get(url).text for url in urls]
    for text in (*read_printed_texts(issue), *web_texts, *revision_texts):
        assert "王桂芳" not in text
        assert "笑得真开心" not in text
        assert "三幢的灯" in text  # the rest of the article stays; ARTICLE_TEXT begins with these words
    assert not list(checks.run_integrity_checks())


def test_files_are_deleted_even_when_the_issue_cannot_be_typeset_again(world: World) -> None:
    publish_article_with_photo(world)
    issue = publish_issue(world)
    with patch.object(redaction, "fit_to_fewest_pages", side_effect=BadSheet("稿件", "排不下")):
        withdraw_consent(person=world.wang, purpose="photo", by=world.worker, now=later(days=4))

    assert issue.outputs.count() == 0
    assert issue.pictures.count() == 0
    assert "某某家的灯" in Client().get("/newspaper/GH/1/").text
    assert not list(checks.run_integrity_checks())

    # A job is queued to print the issue again; `asked` holds its arguments. Running it twice makes the files once.
    pages = Job.objects.get(kind=redaction.JOB).asked["pages"]
    for _again in range(2):
        redaction.reprint_newspaper_issue(uuid=issue.uuid, pages=pages, now=later(days=4))
    assert issue.outputs.count() == 2
    assert issue.pictures.count() == 2


def test_withdrawn_consent_removes_a_helpers_name_from_the_thanks(world: World) -> None:
    claims.approve_help(row=create_confirmed_help(world), by=world.colleague, now=later(hours=30))
    record_consent(person=world.li, purpose="news", wording="可以写到我", by=world.worker, now=NOON)
    issue = create_issue(world)
    issues.lay_out_newspaper_issue(uuid=issue.uuid, version=1, now=later(days=2))
    issue_publishing.publish_newspaper_issue(uuid=issue.uuid, version=1, by=world.clerk, now=later(days=2))

    assert all("李志强" in text for text in read_printed_texts(issue))

    withdraw_consent(person=world.li, purpose="news", by=world.worker, now=later(days=4))
    assert not any("李志强" in text for text in read_printed_texts(issue))


def test_public_copy_of_a_photo_is_deleted_with_it(world: World) -> None:
    publish_article_with_photo(world)
    thread = Photo.objects.get().article.thread
    # A copy is recognised by its hash. The red image has the same bytes as the article's photo.
    _copy, other_attachment = (
        attachments.create_attachment(
            thread, build_jpeg(colour, (900, 600)), role="after", audience=Attachment.PUBLIC, now=NOON
        )
        for colour in ("red", "blue")
    )
    withdraw_consent(person=world.wang, purpose="photo", by=world.worker, now=NOON)

    assert Attachment.objects.get() == other_attachment


def test_photo_of_a_matter_names_who_is_on_it_and_is_removed_when_consent_is_withdrawn(world: World) -> None:
    number = record_sample_voice(world).voice.thread.number
    open_sample_matter(world, number)
    as_unit: dict[str, Any] = {"number": number, "by": world.unit, "now": later(hours=2)}
    unit_actions.make_commitment(what="换灯", due=date(2026, 3, 9), **as_unit)
    delivery_photo = unit_actions.Photo(build_jpeg("red", (900, 600)), "邻居在新灯下")
    unit_actions.deliver_commitment(
        commitment=Commitment.objects.get().uuid, text="换好了", photos=[delivery_photo], **as_unit
    )
    issue = create_issue(world)
    Issue.objects.update(site="https://mulin.example")
    issue = lay_out_issue(issue)

    assert any("尚未登记其中的人物" in remark for remark in issue.noted)

    # The editor says who is on the photo.
    slot = issue.slots.get(key=f"matter:{number}")
    editor = signed_in("gh-worker", "secretary", world.gh)
    url = f"/desk/newspaper/{issue.uuid}/piece/{slot.uuid}/"
    assert (
        "照片中没有能认出的人"
        in editor.post(f"/desk/newspaper/{issue.uuid}/?do=print", {"do": "print", "version": issue.version}).text
    )

    form_values = {"version": slot.version, "shown": "王桂芳 3-201"}
    response = editor.post(url, form_values)
    assert "所有人同意才能使用" in response.text

    response = editor.post(url, form_values | {"people": "agreed"})
    assert response.status_code == 302

    issue.refresh_from_db()
    issue = lay_out_issue(issue)
    assert not any("尚未登记其中的人物" in remark for remark in issue.noted)

    issue_publishing.publish_newspaper_issue(uuid=issue.uuid, version=issue.version, by=world.clerk, now=later(days=2))
    paper_text, _large_print_text = read_printed_texts(issue)
    assert "照片上：王桂芳" in paper_text

    # She withdraws her consent after printing.
    withdraw_consent(person=world.wang, purpose="photo", subject=number, by=world.worker, now=timezone.now())
    for text in (*read_printed_texts(issue), Client().get("/newspaper/GH/1/").text):
        assert "王桂芳" not in text
        assert "邻居在新灯下" not in text
        assert "换好了" in text
    assert not Attachment.objects.filter(role="after").exists()
    assert not list(checks.run_integrity_checks())
