"""Every page, and the forms that use scripts, in the oldest supported browser: `make chrome69`."""

from __future__ import annotations

from base64 import b64encode
from collections.abc import Iterator

import pytest
from pytest_django.live_server_helper import LiveServer

from mulin.core.records import attachments
from mulin.core.records.models import Attachment
from tests.pages import samples
from tests.pages.chrome69 import Chrome69, start_chrome69
from tests.pages.test_photos import build_rotated_photo

pytestmark = pytest.mark.chrome69
STYLED = "Boolean(getComputedStyle(document.body).getPropertyValue('--brand'))"
FITS = "document.documentElement.scrollWidth <= innerWidth"


@pytest.fixture
def chrome(server: LiveServer) -> Iterator[Chrome69]:
    with start_chrome69() as window:
        yield window
        assert not window.errors


def test_every_page_is_styled_and_fits_a_phone(server: LiveServer, chrome: Chrome69) -> None:
    failures = []
    first_sample_by_name = {sample.name: sample for sample in reversed(samples.PAGES) if sample.status == 200}
    for sample in first_sample_by_name.values():
        chrome.open(server.url + sample.url(), cookies={**sample.cookies(), "size": "xl"}, size=(360, 640))
        failures += [f"{sample}: {check}" for check in (STYLED, FITS) if not chrome.run(check)]

    assert "Chrome/69." in chrome.run("navigator.userAgent")
    assert not failures


def test_oversized_photo_is_scaled_down_and_sent_with_a_report(
    server: LiveServer, chrome: Chrome69, monkeypatch: pytest.MonkeyPatch
) -> None:
    photo = build_rotated_photo()
    # `BYTES` is the largest upload that the server accepts, so the photo arrives only if the browser shrinks it.
    monkeypatch.setattr(attachments, "BYTES", len(photo) // 2)

    chrome.open(server.url + "/say/")
    chrome.run("""
        id_community.selectedIndex = 1;
        id_words.value = "楼道灯坏了";
    """)

    chrome.run(f"""
        const bytes = Uint8Array.from(atob("{b64encode(photo).decode()}"), (sign) => sign.charCodeAt(0));
        const chosen = new DataTransfer();
        chosen.items.add(new File([bytes], "a.jpg", {{ type: "image/jpeg" }}));
        id_photos.files = chosen.files;
        id_photos.dispatchEvent(new Event("change", {{ bubbles: true }}));
        id_photos.form.querySelector(".button--primary").click();
    """)
    chrome.until("location.pathname.startsWith('/said/')")

    # The photo has 3000 by 4000 pixels once it is turned upright, and a stored photo's longer edge is at most 2000.
    assert Attachment.objects.values_list("width", "height").latest("pk") == (1500, 2000)


def test_signing_out_takes_one_press(server: LiveServer, chrome: Chrome69) -> None:
    diary = next(sample for sample in samples.PAGES if sample.name == "diary:diary")
    chrome.open(server.url + diary.url(), diary.cookies())
    chrome.run("document.querySelector('[data-drafts-forget] button').click()")
    chrome.until("document.readyState == 'complete' && !document.querySelector('[data-drafts-forget]')")
