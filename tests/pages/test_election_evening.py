"""Representatives elect a committee in one evening, in browsers: a difference, a dead connection, a second vote."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from django.core.cache import cache
from django.urls import reverse
from playwright.sync_api import Browser, Page, expect
from pytest_django.live_server_helper import LiveServer

from mulin.apps.election.models import Sheet
from mulin.core.records import checks
from tests.apps.election.election_setup import CREW, Poll
from tests.browsers import signed_in
from tests.pages.offline_phone import CONTEXT, cut_off
from tests.world import build_world

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True)]

# A ballot has one mark for each candidate: "o" in favour, "x" against, "-" none. `nominate_seven` puts up 丁一 and 王二
# for the one seat of head, and then 冯三, 刘四, 李五, 陈六 and 黄七 for the four seats of members.
#
# These ballots give 丁一 6 votes, 王二 1, 冯三 5, 刘四 6, 李五 6, 陈六 3 and 黄七 1. A winner needs more than half of
# the 7 ballots, so one member's seat stays open.
PAPERS = ["o-ooo--"] * 4 + ["ox-ooo-"] * 2 + ["-oo--oo"]
KEY_PRESSES = {"-": 0, "o": 1, "x": 2}  # how often the candidate's number is typed for each mark


def submit_action(page: Page, do: str, **fields: object) -> None:
    """Follow the filled button to the action `do`, fill in its form and send it; True ticks a box."""
    with page.expect_navigation():
        page.locator(f"main a.button--primary[href$='do={do}']").click()

    form = page.locator(f"form:has([name=do][value={do}])")
    for name, value in fields.items():
        field = form.locator(f"[name={name}]")
        is_radio_group = field.count() > 1
        if is_radio_group:
            form.locator(f"[name={name}][value={value}]").check()
        elif value is True:
            field.check()
        else:
            field.fill(str(value))

    with page.expect_navigation():
        form.locator("button").last.click()


def press_button(page: Page, label: str) -> None:
    with page.expect_navigation():
        page.get_by_role("button", name=label).click()


def type_ballot(page: Page, number: int, marks: str) -> None:
    expect(page.locator("[data-typing][data-open] [data-number]")).to_have_text(str(number))
    for candidate, mark in enumerate(marks, start=1):
        page.keyboard.type(str(candidate) * KEY_PRESSES[mark])
    page.keyboard.press("Enter")
    expect(page.locator("[data-number]")).to_have_text(str(number + 1))


@pytest.fixture
def devices(browser: Browser) -> Iterator[list[Page]]:
    cache.clear()
    contexts = [browser.new_context(**CONTEXT) for _ in range(4)]
    yield [context.new_page() for context in contexts]
    for context in contexts:
        context.close()
    cache.clear()


def test_committee_is_elected_despite_a_typing_difference_and_a_lost_connection(
    live_server: LiveServer, devices: list[Page]
) -> None:
    world = build_world()
    poll = Poll(world.committee).list_representatives(listed=7, came=7).nominate_seven()
    url = live_server.url
    keeper, first_typist, second_typist, scrutineer = devices
    cookies = signed_in("office-1", "office", world.street).cookies.items()
    keeper.context.add_cookies([{"name": key, "value": cookie.value, "url": url} for key, cookie in cookies])

    def open_desk(name: str) -> Page:
        keeper.goto(url + reverse(f"election:{name}", args=[poll.number]))
        return keeper

    def begin_count() -> None:
        """Print the ballots, enter the box's figures, set up a table, and seat its three devices."""
        submit_action(open_desk("day"), "print", printed=9)
        submit_action(keeper, "papers", issued=7, left=2, returned=7)

        crew_names = [f"{name} 不在册" for name in CREW]
        crew = dict(zip(("caller", "first", "second", "scrutineer"), crew_names, strict=True))
        submit_action(keeper, "table", on_paper="no", declared=True, **crew)

        for page, role in ((first_typist, "first"), (second_typist, "second"), (scrutineer, "scrutineer")):
            page.goto("about:blank")
            access_code = keeper.locator(f"[data-code={role}]").text_content()
            page.goto(f"{url}/count/#{access_code}")
            press_button(page, "进入计票")

    def end_count() -> None:
        """Close the table and announce the result."""
        expect(scrutineer.get_by_text("核对一致 7 张")).to_be_visible()
        press_button(scrutineer, "完成本桌计票")
        submit_action(open_desk("keep"), "announce")

    # First vote: the second typist mistypes ballot 2, and is offline from then on.
    begin_count()
    open_desk("wall")
    second_typist.evaluate("navigator.serviceWorker.ready")
    for number, marks in enumerate(PAPERS, start=1):
        type_ballot(first_typist, number, marks)
        second_marks = "o-oo-o-" if number == 2 else marks
        type_ballot(second_typist, number, second_marks)
        if number == 2:
            expect(keeper.get_by_text("第 1 桌第 2 张：两人录入不一致")).to_be_visible()
            press_button(scrutineer, "以甲为准")
            cut_off(second_typist)
        if number == 4:
            second_typist.reload()  # as after a power cut: the device alone knows where it was

    later_sheets = Sheet.objects.filter(number__gt=2)
    assert not later_sheets.exclude(second="").exists()  # nothing that was typed offline has arrived yet

    second_typist.context.set_offline(False)
    end_count()
    expect(keeper.get_by_text("尚有 1 个缺额")).to_be_visible()

    # Second vote: 陈六 and 黄七 stand for the seat that is left. A third of the ballots is now enough, and 陈六 gets 3.
    begin_count()
    second_papers = ["o-"] * 3 + ["-o"] * 2 + ["xx"] * 2
    for number, marks in enumerate(second_papers, start=1):
        for page in (first_typist, second_typist):
            type_ballot(page, number, marks)
    end_count()

    submit_action(keeper, "offices")
    scrutineer.goto(url + reverse("community", args=["GH"]))
    # The head, the three members of the first vote by their votes, and the winner of the second.
    expect(scrutineer.locator("[aria-labelledby=holders] li > b")).to_have_text(
        ["丁一", "刘四", "李五", "冯三", "陈六"]
    )
    assert list(checks.run_integrity_checks()) == []
