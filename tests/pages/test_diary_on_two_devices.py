"""One worker, offline on a phone and a tablet: each entry arrives once and no text overwrites another.

In the scripts, `kept` is a device's store of unsent drafts. `kept.of(o, '*')` returns those of the login `o`, which
`get_store_owner` gives, and `kept.put` stores one. A device's `open` loads the diary anew and returns its page.
"""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from django.core.cache import cache
from playwright.sync_api import Playwright
from pytest_django.live_server_helper import LiveServer

from mulin.apps.diary.models import DiaryEntry
from tests import world as street
from tests.pages.offline_phone import (
    Phone,
    count_drafts,
    cut_off,
    edit_first_draft,
    get_store_owner,
    wait_until_all_sent,
    write_draft,
)


@pytest.fixture
def devices(
    playwright: Playwright, browser_type_launch_args: dict[str, Any], live_server: LiveServer, tmp_path: Path
) -> Iterator[tuple[Phone, Phone]]:
    cache.clear()
    street.build_world()
    phone = Phone(playwright, tmp_path / "phone", browser_type_launch_args, live_server.url)
    tablet = Phone(playwright, tmp_path / "tablet", browser_type_launch_args, live_server.url)

    yield phone, tablet

    phone.context.close()
    tablet.context.close()

    cache.clear()


@pytest.mark.browser
@pytest.mark.django_db(transaction=True)
def test_offline_entries_of_two_devices_arrive_once_and_complete(devices: tuple[Phone, Phone]) -> None:
    pages = []
    for device in devices:
        device.sign_in("gh-worker")
        page = device.open()
        page.wait_for_selector("[data-outbox][data-ready]", state="attached")
        cut_off(page)
        pages.append(device.open())
    phone_page, tablet_page = pages

    write_draft(phone_page, "两处都有的一条", "2026-03-02")  # first in the list
    (shared_draft,) = phone_page.evaluate("async o => kept.of(o, '*')", get_store_owner(phone_page))
    tablet_page.evaluate("async one => kept.put(one)", shared_draft)  # what a new device takes over from the old one
    _phone, tablet = devices
    tablet.open()  # reloads `tablet_page`, so that it lists the draft

    for page, name in ((phone_page, "手机"), (tablet_page, "平板")):
        edit_first_draft(page, f"两处都有的一条，{name}上改过")
        for number in range(3):
            write_draft(page, f"{name}{number}", "2026-03-03")
        assert count_drafts(page) == 4

    for device in devices:
        device.context.set_offline(False)
    wait_until_all_sent(phone_page)
    wait_until_all_sent(tablet_page)

    for device in devices:  # the reply to the shared entry was lost, so both send it again
        page = device.open()
        page.evaluate("async one => kept.put(one)", shared_draft)
        page.evaluate("() => void dispatchEvent(new Event('online'))")
        wait_until_all_sent(page)

    assert DiaryEntry.objects.count() == 7  # three from each device, and the shared one
    shared_entry = DiaryEntry.objects.get(uuid=shared_draft["uuid"])
    words = [shared_entry.text, *(addition.text for addition in shared_entry.additions.all())]
    assert sorted(words) == ["两处都有的一条，平板上改过", "两处都有的一条，手机上改过"]

    other_texts = DiaryEntry.objects.exclude(pk=shared_entry.pk).values_list("text", flat=True)
    assert sorted(other_texts) == ["平板0", "平板1", "平板2", "手机0", "手机1", "手机2"]
