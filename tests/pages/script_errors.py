"""Listens for script errors in every browser window, however a test opens it."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any

import pytest
from playwright.sync_api import Browser, BrowserContext, BrowserType, Page, WebError

# Every page comes from one of these.
OPENERS = ((Browser, "new_context"), (Browser, "new_page"), (BrowserType, "launch_persistent_context"))


@contextmanager
def collect_script_errors() -> Iterator[list[str]]:
    """Yield a list that gets the uncaught errors and unhandled rejections of all windows opened in the block."""
    errors: list[str] = []

    def record_error(thrown: WebError) -> None:
        url = thrown.page.url if thrown.page else ""
        errors.append(f"{url}: {thrown.error.stack or thrown.error.message}")

    def add_listener(opener: Callable[..., Any]) -> Callable[..., Any]:
        def open_and_listen(*args: Any, **kwargs: Any) -> BrowserContext | Page:
            opened: BrowserContext | Page = opener(*args, **kwargs)
            context = opened.context if isinstance(opened, Page) else opened
            context.on("weberror", record_error)
            return opened

        return open_and_listen

    with pytest.MonkeyPatch.context() as patch:
        for owner, name in OPENERS:
            patch.setattr(owner, name, add_listener(getattr(owner, name)))
        yield errors
