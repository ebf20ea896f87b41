"""随手记: words, photos and a place, for the diary or as a voice."""

from __future__ import annotations

from typing import Any
from uuid import uuid4

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client

from mulin.apps.diary.models import DiaryEntry, DiaryPhoto
from mulin.apps.diary.personal_data import redact_person_from_entry
from mulin.apps.voice.models import Voice
from tests.browsers import signed_in
from tests.world import World, build_jpeg

NOTE = "/desk/diary/note/"
SEND = "/desk/diary/note/send/"


@pytest.fixture
def worker(world: World) -> Client:
    return signed_in("gh-worker", "worker", world.gh)


def build_note_form(world: World, picture: bytes | None = None, **overrides: str) -> dict[str, Any]:
    fields = {"uuid": str(uuid4()), "text": "车棚的灯不亮", "door": "北门车棚", "keep_as": "diary"}
    author_fields = {"community": world.gh.path, "owner": world.worker.ref.removeprefix("login:")}
    return fields | author_fields | {"photos": SimpleUploadedFile("a.jpg", picture or build_jpeg())} | overrides


def test_a_photo_alone_is_a_note_that_only_its_author_sees(world: World, worker: Client) -> None:
    page = worker.post(NOTE, build_note_form(world, text=""), follow=True)
    url = f"/desk/diary/photo/{DiaryPhoto.objects.get().uuid}/"

    assert url in page.text
    assert worker.get(url)["Content-Type"] == "image/jpeg"

    secretary = signed_in("gh-colleague", "secretary", world.gh)
    assert secretary.get(url).status_code == 404
    assert not Voice.objects.exists()
    assert "（仅照片）" in worker.get("/desk/diary/").text


def test_a_report_sent_twice_is_one_voice_with_its_place_and_photo(world: World, worker: Client) -> None:
    report_fields = {"uuid": str(uuid4()), "keep_as": "report", "heard_at": "2026-03-02T02:00:00Z"}
    responses = [worker.post(SEND, build_note_form(world, **report_fields)).json() for _ in range(2)]
    voice = Voice.objects.get()

    assert (voice.words.text, voice.where, voice.state) == ("车棚的灯不亮", "北门车棚", "waiting")
    assert voice.heard_at.isoformat() == "2026-03-02T02:00:00+00:00"
    assert voice.thread.attachments.count() == 1
    assert DiaryPhoto.objects.count() == 1
    assert [response["url"] for response in responses] == [f"/desk/voice/{voice.thread.number}/"] * 2


@pytest.mark.parametrize(
    ("picture", "overrides", "message"),
    [
        (None, {"text": "", "keep_as": "report"}, "请填写情况说明"),
        (b"no picture", {}, "文件不是照片"),
        (b"%PDF-1.4 %%EOF", {}, "请上传 JPG"),
    ],
)
def test_a_refused_note_says_why_and_stores_nothing(
    world: World, worker: Client, picture: bytes | None, overrides: dict[str, str], message: str
) -> None:
    response = worker.post(SEND, build_note_form(world, picture, **overrides))
    assert message in response.json()["error"]

    page = worker.post(NOTE, build_note_form(world, picture, **overrides))
    assert page.status_code == 422
    assert message in page.text
    assert "北门车棚" in page.text
    assert not DiaryEntry.objects.exists()


def test_colleagues_note_is_refused_and_a_fast_clock_is_tolerated(world: World, worker: Client) -> None:
    colleagues_response = worker.post(SEND, build_note_form(world, owner=str(uuid4())))
    fast_clock_response = worker.post(SEND, build_note_form(world, heard_at="2099-01-01T00:00:00Z"))

    assert colleagues_response.status_code == 409
    assert fast_clock_response.status_code == 200


def test_a_note_becomes_a_voice_later_with_its_photo(world: World, worker: Client) -> None:
    url = worker.post(NOTE, build_note_form(world))["Location"]
    form = worker.get(f"{url}?do=draw").context["form"]
    offered_values = {field.name: field.value() or "" for field in form}
    worker.post(url, {"do": "draw"} | offered_values)
    voice = Voice.objects.get()

    assert voice.where == "北门车棚"
    assert voice.thread.attachments.count() == 1


def test_forgetting_a_resident_removes_the_photos_of_entries_about_her(world: World, worker: Client) -> None:
    worker.post(NOTE, build_note_form(world, text="王桂芳家漏水"))
    redact_person_from_entry(DiaryEntry.objects.get(), world.wang)
    assert not DiaryPhoto.objects.exists()


def test_the_door_can_be_given_in_the_address(worker: Client) -> None:
    assert worker.get(f"{NOTE}?door=3-201").context["form"]["door"].value() == "3-201"
