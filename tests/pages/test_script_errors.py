"""Script errors reach the list that fails a browser test, from shared windows and from phones."""

from __future__ import annotations

from collections.abc import Callable

import pytest
from playwright.sync_api import Page

from tests.pages.offline_phone import Phone
from tests.pages.test_diary_without_a_connection import phone, town

__all__ = ["phone", "town"]
pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True)]


def test_uncaught_errors_and_unhandled_rejections_are_noticed(
    phone: Phone, windows: Callable[..., Page], town, script_errors: list[str]
) -> None:
    scripts = {
        "throw new Error('thrown')": windows(town, "m"),
        "Promise.reject(new Error('rejected'))": phone.page(),
    }
    for script, page in scripts.items():
        page.goto("about:blank")
        with page.context.expect_event("weberror"):
            page.add_script_tag(content=script)

    first_lines = [error.splitlines()[0] for error in script_errors]
    script_errors.clear()

    assert first_lines == ["about:blank: Error: thrown", "about:blank: Error: rejected"]
