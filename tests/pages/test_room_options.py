"""The meeting room's spending options in a real browser, changed by two recorders."""

from __future__ import annotations

import pytest
from playwright.sync_api import expect

from tests.apps.deliberation.meeting_setup import NAMES, create_evening
from tests.apps.deliberation.test_option_ballots import OPTIONS_FORM, read_listed_options
from tests.pages.test_matter_workflow import read_cookies


@pytest.mark.browser
def test_options_that_both_changed_are_both_shown(live_server, windows) -> None:
    evening = create_evening(items=1)
    for name in NAMES[:5]:
        evening.submit_form("come", who=name)
    evening.submit_form("open")
    evening.submit_form("options", **OPTIONS_FORM)  # 8,000 yuan, three options, and at most two ticks on a ballot

    page = windows(live_server, "m", cookies=read_cookies(evening.keeper), width=1280)  # "m" is the standard text size
    page.goto(live_server.url + evening.address)
    page.wait_for_selector("[data-open=yes]")

    # The menu's script overwrites the content of every element that has `data-count`, so the room must not have it.
    expect(page.locator("#room[data-count]")).to_have_count(0)

    page.click("#options summary")
    page.fill("#listed", "长凳 5000\n凉亭 6000")
    colleagues_form = OPTIONS_FORM | {"text": "长凳 5000\n花坛 3000", "money": "9000"}
    evening.submit_form("options", **colleagues_form)
    page.click("#options .button--primary")

    expect(page.locator("#room")).to_contain_text("同事刚将此项改为", timeout=30_000)
    expect(page.locator("#room")).to_contain_text("凉亭 6000")

    # The conflicting form was not saved, so what is stored is the colleague's.
    fen, option_names, ticks_per_ballot = read_listed_options()
    assert fen == 9000_00
    assert option_names == ["长凳", "花坛"]
    assert ticks_per_ballot == 2
