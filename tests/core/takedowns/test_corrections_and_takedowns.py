"""Corrections and take-downs of one text, and both in the printed newspaper."""

from __future__ import annotations

import pytest
from django.test import Client

from mulin.apps.press.actions.issue_publishing import publish_newspaper_issue
from mulin.apps.press.models import Issue
from mulin.apps.voice.actions import finishing, intake, linking, matter_corrections
from mulin.apps.voice.actions.photos import Photo
from mulin.apps.voice.models import Voice
from mulin.core.notifications.models import Notification
from mulin.core.records.models import Attachment, Thread
from tests.apps.press.test_issues import create_issue, lay_out_issue
from tests.apps.press.test_redaction import read_printed_texts
from tests.apps.voice.test_corrections import open_matter, record_report
from tests.browsers import signed_in
from tests.core.takedowns.matter_setup import NAME, PHONE
from tests.core.takedowns.test_takedowns import list_findings, read_matter_page, restore_takedown, take_down_words
from tests.world import World, build_jpeg, build_world, later

NOTE = f"已联系{NAME}，电话{PHONE}，灯换好了"


@pytest.fixture
def world(db: None) -> World:
    return build_world()


def finish_named_matter(world: World) -> str:
    """Have a worker finish a matter with a photo and with `NOTE`, which names a resident; return its number."""
    number = open_matter(world)
    picture = Photo(build_jpeg("red", (900, 600)), "新灯")
    finishing.finish_matter(number=number, text=NOTE, photos=[picture], by=world.worker, now=later(hours=1))
    return number


def print_newspaper(world: World) -> Issue:
    issue = create_issue(world)
    Issue.objects.update(site="https://mulin.example")
    issue = lay_out_issue(issue)
    return publish_newspaper_issue(uuid=issue.uuid, version=issue.version, by=world.clerk, now=later(days=2))


def correct_note(world: World, number: str, text: str, **options: object) -> None:
    """Correct the unit's first report of delivery, which is where `finish_named_matter` put the note."""
    matter_corrections.correct_unit_report(
        number=number, report="delivered_0", text=text, reason="写错了", by=world.unit, now=later(days=3), **options
    )


def test_a_corrected_note_and_photo_are_at_no_public_address(world: World) -> None:
    number = finish_named_matter(world)
    wrong_photo = Attachment.objects.get()
    issue = print_newspaper(world)
    paper_text, _large_print_text = read_printed_texts(issue)
    assert NAME in paper_text

    correct_note(world, number, "灯换好了", remove=[wrong_photo.sha256])

    addresses = [
        f"/t/{number}/",
        f"/t/{number}/large/",
        "/newspaper/GH/1/",
        "/newspaper/GH/1/aloud.txt",
        "/newspaper/GH/1/letter.txt",
        "/newspaper/feed.atom",
        f"/post/{number}/",
        f"/api/v1/matters/{number}",
        "/open311/v2/requests.json",
    ]
    texts = [
        *(Client().get(address).getvalue().decode() for address in addresses),
        *read_printed_texts(issue),
        *Notification.objects.values_list("text", flat=True),
    ]
    public_text = "".join(texts)
    assert NAME not in public_text
    assert PHONE not in public_text
    assert str(wrong_photo.uuid) not in public_text
    assert "〔已更正〕" in Client().get("/newspaper/GH/1/").text
    assert Client().get(f"/photo/{wrong_photo.uuid}/").status_code == 404

    worker = signed_in("gh-worker", "worker", world.gh)
    assert f"更正前：{NOTE}" in worker.get(f"/desk/matter/{number}/").text
    assert worker.get(f"/photo/{wrong_photo.uuid}/").status_code == 200
    assert list_findings() == []


def test_words_that_only_the_newspaper_holds_are_taken_down_from_its_page(world: World) -> None:
    finish_named_matter(world)
    print_newspaper(world)
    Issue.objects.update(content=Issue.objects.get().content.replace(NAME, "柳月娥"))  # a name that the matter lacks
    number = Thread.objects.get(kind="newspaper").number
    worker = signed_in("gh-worker", "worker", world.gh)
    link = f'href="/desk/takedown/{number}/"'
    assert link in worker.get("/newspaper/GH/1/").text
    assert link in worker.get("/register/").text
    assert link not in signed_in("yx-worker", "worker", world.yx).get("/register/").text
    assert link not in Client().get("/register/").text

    takedown = take_down_words(world, number, "柳月娥")

    page = Client().get("/newspaper/GH/1/").text
    paper_text, _large_print_text = read_printed_texts(Issue.objects.get())
    assert "柳月娥" not in page
    assert "柳月娥" not in paper_text
    assert "桂花新村社区隐去了部分文字：涉及个人信息。" in page
    assert list_findings() == []

    restore_takedown(world, takedown)
    assert "柳月娥" in Client().get("/newspaper/GH/1/").text


def test_a_correction_from_an_older_form_leaves_the_words_hidden(world: World) -> None:
    number = finish_named_matter(world)
    takedown = take_down_words(world, number, NAME, PHONE)

    correct_note(world, number, f"{NOTE}，共两盏")

    page = read_matter_page(number)
    assert NAME not in page
    assert PHONE not in page
    assert "共两盏" in page

    restore_takedown(world, takedown)
    assert f"{NOTE}，共两盏" in read_matter_page(number)
    assert list_findings() == []


def test_words_that_a_correction_brought_in_can_be_taken_down(world: World) -> None:
    number = finish_named_matter(world)
    correct_note(world, number, "灯换好了，柳月娥在场")

    take_down_words(world, number, "柳月娥")

    assert "柳月娥" not in read_matter_page(number)
    assert "柳月娥" not in "".join(Notification.objects.values_list("text", flat=True))
    assert list_findings() == []


def test_restoring_does_not_publish_the_photo_of_a_result_taken_back(world: World) -> None:
    number = finish_named_matter(world)
    picture = Attachment.objects.get()
    takedown = take_down_words(world, number, NAME, photos=[str(picture.uuid)])
    matter_corrections.take_back_unit_result(
        number=number, report="delivered_0", reason="报错了", by=world.unit, now=later(hours=2)
    )

    restore_takedown(world, takedown)

    assert Client().get(f"/photo/{picture.uuid}/").status_code == 404
    assert NAME not in read_matter_page(number)
    assert list_findings() == []


def test_hiding_a_whole_note_also_hides_one_clause_of_it_in_a_notification(world: World) -> None:
    number = finish_named_matter(world)
    # A notification's headline may quote just one clause of a note. This is the first clause of `NOTE`.
    Notification.objects.update(text=f"解决了：已联系{NAME}")

    take_down_words(world, number, whole_texts=[NOTE])

    assert not Notification.objects.filter(text__contains=NAME).exists()


def test_the_reply_for_a_group_follows_take_down_and_correction(world: World) -> None:
    """A report that was pasted from a chat group gets a reply for that group, which a worker copies from /post/."""
    number = record_report(world)
    Voice.objects.update(source_key="group:1")  # the prefix "group:" marks a report as pasted from a chat
    intake.refer_voice_elsewhere(number=number, where=f"供电所，找{NAME}", by=world.worker, now=later(hours=1))
    worker = signed_in("gh-worker", "worker", world.gh)

    take_down_words(world, number, NAME)
    assert NAME not in worker.get(f"/post/{number}/").text

    # The part "ending" is how the report was closed: here, the place to which it was referred.
    form_data = {"part": "ending", "how": "replace", "text": f"水务所，找{NAME}", "reason": "转错了"}
    reply = worker.post(f"/desk/voice/{number}/?do=correct", form_data, follow=True)
    assert reply.redirect_chain == [(f"/post/{number}/", 302)]
    assert NAME not in reply.text
    assert "供电所" not in reply.text
    assert "水务所" in reply.text


def test_the_page_of_a_report_that_joined_a_matter_has_its_notice(world: World) -> None:
    number = finish_named_matter(world)
    joined_number = record_report(world)
    linking.link_voice_to_matter(voice=joined_number, matter=number, by=world.worker, now=later(hours=2))

    take_down_words(world, number, NAME)

    page = Client().get(f"/t/{joined_number}/", follow=True).text
    assert NAME not in page
    assert "隐去了部分文字" in page
    assert "隐去了部分文字" in Client().get(f"/t/{number}/large/").text
