"""A worker's phone for offline tests: a browser that stores diary drafts and can be disconnected, killed and
restarted.

The page's script `kept.js` keeps the drafts in the browser's IndexedDB, "the store". `kept.of(owner)` returns the
unsent drafts of a login, and `kept.noted('who')` what the page has noted about its user, including that `owner`.
"""

from __future__ import annotations

import os
import signal
import time
from contextlib import suppress
from pathlib import Path
from typing import Any

from playwright.sync_api import BrowserContext, Error, Page, Playwright

from tests import world as street
from tests.browsers import signed_in

HOME = "/desk/diary/write/"
CONTEXT: dict[str, Any] = {"locale": "zh-CN", "reduced_motion": "reduce"}  # smooth scrolling would draw every frame


def cut_off(page: Page) -> None:
    """Take the browser offline and clear its HTTP cache, which would hide a file that the service worker did not
    keep.
    """
    page.context.set_offline(True)
    page.context.new_cdp_session(page).send("Network.clearBrowserCache")


def list_browser_processes(profile: Path) -> list[int]:
    """Return the process ids of the browser that uses this profile, and of its children."""
    pids = []
    for folder in Path("/proc").glob("[0-9]*"):
        try:
            if str(profile).encode() in (folder / "cmdline").read_bytes():
                pids.append(int(folder.name))
        except OSError:
            continue
    return pids


class Phone:
    """A phone: a browser with a profile that outlives it."""

    def __init__(self, playwright: Playwright, profile: Path, launch: dict[str, Any], url: str) -> None:
        self.profile = profile
        self.url = url
        self.playwright = playwright
        self.launch = launch
        self.context = self._open()

    def _open(self) -> BrowserContext:
        context = self.playwright.chromium.launch_persistent_context(
            str(self.profile), viewport={"width": 390, "height": 844}, **CONTEXT, **self.launch
        )
        context.clock.install(time=time.time())  # the phone has the time of the tests, as the server does
        return context

    def page(self) -> Page:
        return self.context.pages[0]

    def sign_in(self, name: str) -> None:
        client = signed_in(name, "worker", street.Place.objects.get(code="GH"))
        cookies = [
            {"name": cookie_name, "value": morsel.value, "url": self.url}
            for cookie_name, morsel in client.cookies.items()
        ]
        self.context.add_cookies(cookies)  # type: ignore[arg-type]

    def open(self) -> Page:
        page = self.page()
        try:
            page.goto(self.url + HOME)
        except Error as error:
            if "interrupted by another navigation" not in str(error):
                raise
            page.wait_for_load_state()  # the page was already navigating there by itself, being online again
            page.goto(self.url + HOME)

        page.wait_for_selector("[data-note][data-open]")
        return page

    def kill(self) -> None:
        """Kill the browser without warning, and start it again with the same profile and nobody signed in."""
        for pid in list_browser_processes(self.profile):
            os.kill(pid, signal.SIGKILL)

        deadline = time.monotonic() + 20
        while list_browser_processes(self.profile) and time.monotonic() < deadline:
            time.sleep(0.05)

        (self.profile / "SingletonLock").unlink(missing_ok=True)
        self.context = self._open()
        # Chromium saves cookies to disk only about every half minute, so whether the session survived the kill depends
        # on timing. Clearing the cookies gives every test the same start.
        self.context.clear_cookies()


def edit_first_draft(page: Page, text: str) -> None:
    """Reopen the first draft and save it with a new text."""
    page.locator("[data-drafts] li button").first.click()
    page.fill("[name=text]", text)
    page.click(".jot__save button")
    page.wait_for_function("text => document.querySelector('[data-drafts] li')?.textContent.includes(text)", arg=text)


def write_draft(page: Page, text: str, day: str) -> None:
    draft_count = page.locator("[data-drafts] li").count()
    page.fill("[name=text]", text)
    page.locator(".jot details:has([name=on])").evaluate("it => { it.open = true; }")
    page.fill("[name=on]", day)
    page.click(".jot__save button")
    page.wait_for_function("n => document.querySelectorAll('[data-drafts] li').length > n", arg=draft_count)


def count_drafts(page: Page) -> int:
    return page.locator("[data-drafts] li").count()


def wait_for_store_value(page: Page, question: str, wanted: Any) -> None:
    """Poll the phone's store until it gives the wanted value, ignoring errors while the page navigates.

    `question` is the source of a JavaScript function, which is called with the store's owner.
    """
    value = None
    deadline = time.monotonic() + 30
    while value != wanted and time.monotonic() < deadline:
        with suppress(Error):
            value = page.evaluate(question, get_store_owner(page))
        page.wait_for_timeout(50)

    assert value == wanted


def wait_until_all_sent(page: Page) -> None:
    wait_for_store_value(page, "async owner => (await kept.of(owner, '*')).length", 0)


def get_store_owner(page: Page) -> str:
    return str(page.evaluate("async () => (await kept.noted('who')).owner"))


def write_online(page: Page, text: str) -> None:
    page.fill("[name=text]", text)
    page.click(".jot__save button")
    page.wait_for_function("() => !document.querySelector('[name=text]').value")
