"""A form that is too large is answered with what was typed, ready to be sent again."""

from __future__ import annotations

import html
import re

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client

from mulin.apps.voice.forms.fields import MAX_PHOTOS
from mulin.apps.voice.models import Voice
from mulin.core.places.models import Place
from mulin.core.records import attachments
from mulin.portal import uploads
from tests.world import build_world

WORDS = '三楼的灯坏了，"晚上"看不见 <路>'


def read_hidden_fields(page: str) -> dict[str, str]:
    fields = re.findall(r'<input type="hidden" name="([^"]+)" value="([^"]*)"', page)
    return {name: html.unescape(value) for name, value in fields}


@pytest.fixture
def client() -> Client:
    return Client(enforce_csrf_checks=True)


@pytest.fixture
def form(db: None, client: Client, monkeypatch: pytest.MonkeyPatch) -> dict[str, object]:
    """The values of a form whose two photos together are too large."""
    build_world()
    monkeypatch.setattr(uploads, "FORM_BYTES", 5000)
    return {
        **read_hidden_fields(client.get("/say/").text),
        "community": Place.objects.get(code="GH").pk,
        "words": WORDS,
        "photos": [SimpleUploadedFile(f"{index}.jpg", b"x" * 3000) for index in range(2)],
        "name": "写在照片后面的",
        "kind": "complaint",
    }


def test_a_form_holds_as_many_of_the_largest_photos_as_it_asks_for() -> None:
    assert uploads.FORM_BYTES > MAX_PHOTOS * attachments.BYTES


def test_what_was_typed_can_be_sent_again(client: Client, form: dict[str, object]) -> None:
    refusal = client.post("/say/", form)

    assert refusal.status_code == 413
    assert Voice.objects.count() == 0
    assert 'type="file" name="photos" multiple' in refusal.text
    assert "no-store" in refusal["Cache-Control"]

    second_try = client.post("/say/", read_hidden_fields(refusal.text))
    assert second_try.status_code == 302

    voice = Voice.objects.get()
    assert (voice.words.text, voice.speaker_name) == (WORDS, form["name"])


def test_without_its_token_the_text_is_only_shown(client: Client, form: dict[str, object]) -> None:
    refusal = client.post("/say/", {**form, "csrfmiddlewaretoken": ""})
    assert WORDS in html.unescape(refusal.text)
    assert "words" not in read_hidden_fields(refusal.text)


def test_an_endless_body_is_not_read(client: Client, form: dict[str, object]) -> None:
    refusal = client.post("/say/", form, CONTENT_LENGTH=str(uploads.READ_BYTES + 1))

    assert refusal.status_code == 413
    assert "三楼" not in refusal.text
