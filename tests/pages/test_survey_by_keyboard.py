"""A stack of survey forms typed from paper: no mouse, no key too many, and nothing lost by going away."""

from __future__ import annotations

from collections.abc import Callable
from datetime import date

import pytest
from django.core.cache import cache
from playwright.sync_api import Page, expect
from pytest_django.live_server_helper import LiveServer

from mulin.apps.surveys.models import Survey, SurveyAnswer
from tests import world as street
from tests.apps.surveys import surveys
from tests.browsers import signed_in

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True)]
ON_PAPER = ("3", "1", "13", "5", "2", "213", "2")  # age, then the six questions that are answered in numbers


class Keys:
    """A keyboard that counts the keys pressed."""

    def __init__(self, page: Page) -> None:
        self.page = page
        self.pressed = 0

    def press(self, *keys: str) -> None:
        for key in keys:
            self.page.keyboard.press(key)
            self.pressed += 1

    def type(self, text: str) -> None:
        self.press(*text)


@pytest.fixture
def desk(live_server: LiveServer, windows: Callable[..., Page]) -> tuple[Page, str, Survey]:
    cache.clear()
    world = street.build_world()
    surveys.create_households(6)
    survey = surveys.open_street_survey(world, total=6)
    Survey.objects.filter(pk=survey.pk).update(closes_on=date(2099, 1, 1))

    office = signed_in("office-1", "office", world.street)
    cookies = {name: cookie.value for name, cookie in office.cookies.items()}
    page = windows(live_server, size="m", width=1280, cookies=cookies)  # "m" is the standard text size
    return page, live_server.url, survey


def test_paper_form_is_typed_with_the_fewest_keys_and_its_draft_is_kept(desk: tuple[Page, str, Survey]) -> None:
    page, url, survey = desk
    codes = surveys.list_invitation_codes(survey)
    page.goto(f"{url}/desk/survey/{survey.thread.number}/")
    page.get_by_role("button", name="录入纸质问卷").press("Enter")
    page.wait_for_url("**/stack/**")

    # The eight characters of the code, a Tab before each answer, its digits, and Enter.
    fewest_keys = 8 + len(ON_PAPER) + sum(len(number) for number in ON_PAPER) + 1
    assert fewest_keys == 26

    for turn, code in enumerate(codes[:2], start=1):
        expect(page.locator("[name=code]")).to_be_focused()
        keys = Keys(page)
        keys.type(code.replace("-", ""))
        for number in ON_PAPER:
            keys.press("Tab")
            keys.type(number)
        keys.press("Enter")
        expect(page.get_by_text(f"本批已录 {turn} 份")).to_be_visible()
        assert keys.pressed <= fewest_keys

    stored_answers = SurveyAnswer.objects.values_list("values", "age", "door")
    assert set(stored_answers) == {('{"q1":[1],"q2":[1,3],"q3":[5],"q4":[2],"q5":[2,1,3],"q6":[2]}', "60-74", "paper")}

    expect(page.locator("[name=code]")).to_be_focused()
    keys = Keys(page)  # called to the door with a form half typed
    keys.type(codes[2].replace("-", ""))
    keys.press("Tab")
    keys.type("4")
    page.wait_for_timeout(600)

    page.goto(f"{url}/desk/survey/{survey.thread.number}/")
    page.get_by_role("link", name="继续上一批").press("Enter")
    expect(page.get_by_text("本批已录 2 份")).to_be_visible()
    expect(page.locator("[name=code]")).to_have_value(codes[2].replace("-", ""))
    expect(page.locator("[name=age]")).to_have_value("4")


def test_the_code_of_a_scanned_form_is_filled_in_and_leaves_the_address(desk: tuple[Page, str, Survey]) -> None:
    page, url, survey = desk
    code = surveys.list_invitation_codes(survey)[0]
    page.goto(f"{url}/survey/{survey.thread.number}/answer/#{code}")
    expect(page.locator("[name=code]")).to_have_value(code)

    assert code not in page.url


def test_invalid_answer_is_focused_and_replaced_by_typing(desk: tuple[Page, str, Survey]) -> None:
    page, url, survey = desk
    # Paper forms are typed in by the stack, and any new UUID begins one.
    new_stack_uuid = "7d3f7c1e-2f43-4d26-9f0a-53a1c9b7c003"
    page.goto(f"{url}/desk/survey/{survey.thread.number}/stack/{new_stack_uuid}/")
    keys = Keys(page)
    code = surveys.list_invitation_codes(survey)[0]
    invalid_age = "9"
    for text in (code, invalid_age, "1"):
        keys.type(text)
        keys.press("Tab")

    keys.press("Enter")
    expect(page.get_by_role("alert")).to_contain_text("年龄请填 1 至 4")
    expect(page.locator("[name=age]")).to_be_focused()
    keys.type("3")
    expect(page.locator("[name=age]")).to_have_value("3")


def test_conditional_question_appears_with_its_answer(desk: tuple[Page, str, Survey]) -> None:
    page, url, survey = desk
    page.goto(f"{url}/survey/{survey.thread.number}/answer/")
    conditional_question = page.get_by_role("group", name="食堂多远走得到")
    expect(conditional_question).to_be_hidden()
    page.get_by_label("吃饭").check()
    expect(conditional_question).to_be_visible()
