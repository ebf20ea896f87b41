"""A browser for the pages: one for the whole run, one window for each text size."""

from __future__ import annotations

import os
import shutil
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest
from django.conf import settings as plain_settings
from django.contrib.staticfiles.handlers import StaticFilesHandler
from django.core.cache import cache
from django.utils.decorators import method_decorator
from django.views.decorators.cache import cache_control
from playwright.sync_api import Browser, BrowserContext, Page, ViewportSize, expect
from pytest_django.live_server_helper import LiveServer

from tests.fast_hasher import use_quick_hasher
from tests.pages import samples
from tests.pages.checks import AXE
from tests.pages.offline_phone import CONTEXT
from tests.pages.script_errors import collect_script_errors
from tests.snapshot import Snapshot, take_snapshot

# The whole browser works too, but it draws toolbars that nobody sees: five seconds more at each start.
CHROMIUM = shutil.which("chromium-headless-shell") or shutil.which("chromium")
ADVICE = "no chromium: apt-get install --no-install-recommends chromium-headless-shell fonts-noto-cjk"
SWITCHES = [
    "--no-sandbox",
    "--disable-gpu",
    "--js-flags=--no-maglev --no-turbofan",  # a page is gone before optimising its scripts has paid
    "--enable-features=RenderDocument:level/crashed-frame",  # no new frame and compositor for each page
]
expect.set_options(timeout=30_000)  # as long as every other wait: the machine may be busy
WINDOWS: dict[str, ViewportSize] = {
    "m": {"width": 390, "height": 844},
    "l": {"width": 390, "height": 844},
    "xl": {"width": 320, "height": 640},
}


@pytest.fixture(scope="session")
def script_errors() -> Iterator[list[str]]:
    """Yield what scripts have thrown during the running test, in any window of any browser."""
    with collect_script_errors() as errors:
        yield errors


@pytest.fixture(autouse=True)
def _no_script_failed(script_errors: list[str]) -> Iterator[None]:
    """Fail a test in which a script threw an error or left a rejected promise unhandled."""
    yield
    errors = list(script_errors)
    script_errors.clear()

    assert not errors, "a script failed:\n" + "\n".join(errors)


@pytest.fixture(scope="session")
def browser_type_launch_args() -> Iterator[dict[str, object]]:
    if CHROMIUM is None:
        if os.environ.get("CI"):
            pytest.fail(ADVICE)
        pytest.skip(ADVICE)
    with pytest.MonkeyPatch.context() as patch:
        # the browser's driver keeps an event loop in this thread, at which Django would refuse the database
        patch.setenv("DJANGO_ALLOW_ASYNC_UNSAFE", "true")
        yield {"executable_path": CHROMIUM, "args": SWITCHES}


@pytest.fixture(autouse=True)
def _quick_passwords(settings: Any) -> None:
    use_quick_hasher(settings)


@pytest.fixture(autouse=True)
def _static_files_are_cached(monkeypatch: pytest.MonkeyPatch) -> None:
    """Let the browser cache static files as in production; otherwise it fetches fifteen files with every page."""
    cache_for_years = method_decorator(cache_control(max_age=10**9))  # the browser's clock is not that of the tests
    monkeypatch.setattr(StaticFilesHandler, "serve", cache_for_years(StaticFilesHandler.serve))


@pytest.fixture(scope="session")
def sampled(tmp_path_factory: pytest.TempPathFactory) -> Callable[[], None]:
    """Return a function that fills the empty database with the samples' rows and files.

    They are built by its first call and restored by later ones.
    """
    saved_files = tmp_path_factory.mktemp("sampled") / "files"
    snapshot: Snapshot | None = None

    def fill_database() -> None:
        nonlocal snapshot
        media_root = Path(plain_settings.MEDIA_ROOT)
        if snapshot is not None:
            snapshot.restore()
            shutil.copytree(saved_files, media_root, dirs_exist_ok=True)
            return

        for build_rows in samples.WORLD:
            build_rows()

        snapshot = take_snapshot()
        shutil.copytree(media_root, saved_files)

    return fill_database


@pytest.fixture
def server(live_server: LiveServer, sampled: Callable[[], None]) -> Iterator[LiveServer]:
    """Mulin, running, with the rows of every sample."""
    cache.clear()
    sampled()
    yield live_server
    cache.clear()


@pytest.fixture(scope="session")
def windows(browser: Browser) -> Iterator[Callable[..., Page]]:
    """Return a function that gives the window of a text size, opened once; `script=False` turns JavaScript off."""
    open_windows: dict[tuple[str, bool], tuple[BrowserContext, Page]] = {}

    def window(
        server: LiveServer, size: str, *, script: bool = True, cookies: dict[str, str] | None = None, width: int = 0
    ) -> Page:
        if (size, script) not in open_windows:
            # `CONTEXT` sets the Chinese locale and reduced motion. `AXE` lets each page load the accessibility checker.
            context = browser.new_context(viewport=WINDOWS[size], has_touch=True, java_script_enabled=script, **CONTEXT)
            context.add_init_script(AXE)
            open_windows[size, script] = context, context.new_page()

        context, page = open_windows[size, script]
        # The window may still show the page on which an election's ballots are counted. That page polls the server, and
        # reloads itself once its cookie is cleared below, which would abort the test's next `goto`.
        if "/count/" in page.url:
            page.close()
            page = context.new_page()
            open_windows[size, script] = context, page

        context.clear_cookies()
        all_cookies = {"size": size, **(cookies or {})}
        context.add_cookies([{"name": name, "value": value, "url": server.url} for name, value in all_cookies.items()])
        page.set_viewport_size({**WINDOWS[size], "width": width or WINDOWS[size]["width"]})
        return page

    yield window
    for context, _page in open_windows.values():
        context.close()
