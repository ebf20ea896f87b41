"""Forty entries on their way while the server is killed with -9 and started again: forty are in the diary."""

from __future__ import annotations

import time
from pathlib import Path
from typing import Any

import pytest
from playwright.sync_api import Page, Playwright

from mulin.apps.diary.models import DiaryEntry
from tests import world as street
from tests.live_server import SECRET, run_live_server
from tests.pages.offline_phone import Phone, get_store_owner, wait_until_all_sent
from tests.ports import find_free_port

ENTRY_COUNT = 40
# `kept` is the page's store of what was written on the device and has not reached the server yet. This script puts
# `many` unsent diary entries into it, one minute apart.
FILL = """async (many) => {
  const who = (await kept.noted("who")).owner;
  const community = document.querySelector("[name=community]").value;
  for (let n = 0; n < many; n++) {
    const heard = new Date(Date.UTC(2026, 2, 2, 2, n)), at = heard.toISOString().slice(0, 16), text = `第${n}件`;
    const values = { text, door: "", heard_at: at, community, way: "", whom: "", due_on: "", follow_on: "" };
    const rest = { written_at: heard.toISOString(), heard_at: at, heard_utc: heard.toISOString(), text, door: "" };
    await kept.put({ uuid: crypto.randomUUID(), owner: who, values, ...rest });
  }
}"""


def wait_for_entries(more_than: int) -> int:
    """Wait up to 30 seconds for the diary to hold over `more_than` entries, and return their number."""
    deadline = time.monotonic() + 30
    count = DiaryEntry.objects.count()
    while count <= more_than and time.monotonic() < deadline:
        time.sleep(0.005)
        count = DiaryEntry.objects.count()
    return count


def trigger_sync(page: Page) -> None:
    page.evaluate("() => void dispatchEvent(new Event('online'))")


def check_sync_across_kills(times: int, playwright: Playwright, launch_args: dict[str, Any], home: Path) -> None:
    street.build_world()
    port = find_free_port()
    entry_count = 0
    phone = Phone(playwright, home / "profile", launch_args, f"http://127.0.0.1:{port}")

    try:
        for turn in range(times):
            with run_live_server(home, port) as server:
                if turn == 0:  # this one page stays open through all restarts of the server
                    phone.sign_in("gh-worker")
                    page = phone.open()
                    page.wait_for_selector("[data-outbox][data-ready]", state="attached")
                    page.evaluate(FILL, ENTRY_COUNT)
                    phone.open()
                trigger_sync(page)
                # The server is killed after one to four more entries have arrived.
                entry_count = wait_for_entries(more_than=entry_count + turn % 4)
                server.kill()

        unsent_count = page.evaluate("async o => (await kept.of(o, '*')).length", get_store_owner(page))

        assert 0 < unsent_count < ENTRY_COUNT, "killed in mid-send"

        with run_live_server(home, port):
            trigger_sync(page)
            wait_until_all_sent(page)
    finally:
        phone.context.close()

    texts = DiaryEntry.objects.order_by("heard_at").values_list("text", flat=True)

    assert list(texts) == [f"第{index}件" for index in range(ENTRY_COUNT)]


@pytest.mark.soak  # test_diary_without_a_connection.py loses requests and answers without starting servers
@pytest.mark.browser
@pytest.mark.django_db(transaction=True)
def test_a_server_killed_in_mid_send_gets_each_entry_once(
    playwright: Playwright, browser_type_launch_args: dict[str, Any], settings: Any, tmp_path: Path
) -> None:
    settings.SECRET_KEY = SECRET
    check_sync_across_kills(times=10, playwright=playwright, launch_args=browser_type_launch_args, home=tmp_path)
