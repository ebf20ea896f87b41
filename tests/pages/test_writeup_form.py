"""The script of the write-up form in a real browser: fields by kind, members to tick and pasted points.

`NewStreet` has a party branch, 第二党支部, and `add_members` gives it seven members, among them 吕福生. The "m" that is
passed to `windows` is the standard text size.
"""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.utils import timezone
from playwright.sync_api import expect

from mulin.core.worklog.models import Note
from tests.new_street import NewStreet
from tests.pages.test_matter_workflow import read_cookies
from tests.world import build_jpeg

PASTE = """(box, text) => {
    const clipboardData = new DataTransfer();
    clipboardData.setData("text", text);
    box.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true, cancelable: true }));
}"""
# Intercepts only the page's next `fetch`, and leaves it unanswered; later ones reach the server. `releaseFirstAnswer()`
# then answers it with a list that has no members. It returns a promise that waits for a timer, so that the page's
# script has handled the answer when the test goes on.
HOLD_FIRST_ANSWER = """() => {
    const fetchFromServer = window.fetch;
    window.fetch = () => new Promise((answer) => {
        window.fetch = fetchFromServer;
        window.releaseFirstAnswer = () => {
            answer({ ok: true, text: async () => "<p></p>" });
            return new Promise((reacted) => setTimeout(reacted));
        };
    });
}"""


@pytest.mark.browser
def test_a_party_day_is_written_up_on_a_phone(live_server, windows) -> None:
    street = NewStreet()
    cookies = read_cookies(street.add_members().client)
    page = windows(live_server, "m", cookies=cookies, width=390)
    page.goto(f"{live_server.url}/desk/worklog/new/")
    expect(page.get_by_label("党课", exact=True)).to_be_hidden()

    page.get_by_label("主题党日").check()
    page.get_by_label("党课", exact=True).check()
    page.locator("[name=title]").fill("清理楼道")
    page.locator("[name=day]").fill(str(timezone.localdate() - timedelta(days=1)))
    page.locator("[name=group]").select_option(label="第二党支部")
    page.get_by_role("button", name="全选").click()
    page.get_by_label("吕福生").uncheck()

    page.locator("[name=note-0]").evaluate(PASTE, "第一条\n第二条\n第三条\n第四条")
    page.get_by_role("button", name="添加一条").click()
    page.keyboard.type("第五条")
    page.locator("[name=photo]").set_input_files({"name": "a.jpg", "mimeType": "image/jpeg", "buffer": build_jpeg()})
    page.get_by_role("button", name="保存记录").click()

    expect(page.locator("main")).to_contain_text("未到：吕福生")
    expect(page.locator("main")).to_contain_text("主题党日、党课")
    expect(page.locator(".event-files img")).to_have_count(1)
    assert list(Note.objects.values_list("text", flat=True)) == ["第一条", "第二条", "第三条", "第四条", "第五条"]


@pytest.mark.browser
def test_a_late_answer_about_the_day_does_not_replace_the_groups_members(live_server, windows) -> None:
    street = NewStreet()
    cookies = read_cookies(street.add_members().client)
    page = windows(live_server, "m", cookies=cookies, width=390)
    page.goto(f"{live_server.url}/desk/worklog/new/")
    page.evaluate(HOLD_FIRST_ANSWER)

    # Changing the day or the group reloads the members. The answer for the day is held back until after the group's.
    page.locator("[name=day]").dispatch_event("change")
    page.locator("[name=group]").select_option(label="第二党支部")
    expect(page.get_by_label("吕福生")).to_be_visible()
    page.evaluate("releaseFirstAnswer()")

    expect(page.get_by_label("吕福生")).to_be_visible()


@pytest.mark.browser
def test_rows_for_more_opinions_are_added_in_place(live_server, windows) -> None:
    street = NewStreet()
    page = windows(live_server, "m", cookies=read_cookies(street.get_client("secretary")), width=390)
    page.goto(f"{live_server.url}/desk/worklog/new/?category=talk")
    page.locator("[name=title]").fill("车棚")
    page.locator("[name=day]").fill(str(timezone.localdate() - timedelta(days=1)))

    page.get_by_text("意见和答复").click()
    page.get_by_role("group", name="意见和答复 1").get_by_label("意见").fill("太贵")
    page.get_by_role("button", name="继续添加").first.click()
    page.keyboard.type("贺敏")
    page.get_by_role("group", name="意见和答复 2").get_by_label("意见").fill("太远")
    page.get_by_role("button", name="保存记录").click()

    expect(page.locator("main .lines").first.locator("li")).to_have_text(["有人：太贵", "贺敏：太远"])
