"""The browser shrinks photos before it sends them."""

from __future__ import annotations

import io
from collections.abc import Callable

import pytest
from PIL import ExifTags, Image
from playwright.sync_api import Page
from pytest_django.live_server_helper import LiveServer

from mulin.core.records import attachments
from mulin.core.records.models import Attachment


def build_rotated_photo() -> bytes:
    """As a phone stores it: on its side, with a note to turn it."""
    exif = Image.Exif()
    file = io.BytesIO()
    exif[ExifTags.Base.Orientation] = 6  # turn it clockwise by a quarter
    Image.effect_noise((4000, 1000), 20).resize((4000, 3000)).save(file, "JPEG", quality=92, exif=exif)
    return file.getvalue()


@pytest.mark.browser
def test_a_photo_over_the_limit_arrives_small_and_upright(
    server: LiveServer, windows: Callable[..., Page], monkeypatch: pytest.MonkeyPatch
) -> None:
    photo = build_rotated_photo()
    window = windows(server, "m")
    monkeypatch.setattr(attachments, "BYTES", len(photo) // 2)

    window.goto(server.url + "/say/")
    window.locator("#id_community").select_option(index=1)
    window.locator("#id_words").fill("井盖松了")
    # The form is sent the instant that the photo is chosen. The page must hold it back until the photo is shrunk.
    window.evaluate("addEventListener('change', (event) => event.target.files && event.target.form.requestSubmit())")
    window.locator("#id_photos").set_input_files({"name": "a.jpg", "mimeType": "image/jpeg", "buffer": photo})
    window.wait_for_url("**/said/**")

    # Upright, with its longer edge shrunk to 2,000 pixels.
    assert Attachment.objects.values_list("width", "height").latest("pk") == (1500, 2000)
