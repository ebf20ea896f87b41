"""At the counter with the keyboard alone: Enter chooses nobody, also without JavaScript."""

from __future__ import annotations

from collections.abc import Callable

import pytest
from playwright.sync_api import Page, expect
from pytest_django.live_server_helper import LiveServer

from mulin.apps.voice.models import Voice
from mulin.core.gate import SYSTEM
from mulin.core.people.actions import add_person
from mulin.core.places.models import Place
from tests.browsers import signed_in
from tests.world import NOON

pytestmark = pytest.mark.browser


@pytest.mark.parametrize(
    ("script", "width"),
    [
        (True, 390),
        (False, 1280),
        pytest.param(True, 1280, marks=pytest.mark.soak),
        pytest.param(False, 390, marks=pytest.mark.soak),
    ],
)
def test_enter_does_not_choose_among_namesakes(
    server: LiveServer, windows: Callable[..., Page], *, script: bool, width: int
) -> None:
    community = Place.objects.get(code="GH")
    people = [add_person(name="尹秀英", place=community, birth_year=year, by=SYSTEM, now=NOON) for year in (1938, 1942)]
    cookies = {name: cookie.value for name, cookie in signed_in("gh-worker", "worker", community).cookies.items()}
    page = windows(server, "m", script=script, cookies=cookies, width=width)  # "m" is the standard text size

    page.goto(f"{server.url}/desk/say/")
    expect(page.get_by_label("门牌")).to_be_focused()
    page.keyboard.press("Tab")
    page.keyboard.type("尹秀英")
    page.keyboard.press("Tab")
    page.keyboard.type("门口的石阶松了")
    page.keyboard.press("Enter")

    question = page.get_by_role("group", name="有多位同名居民，请选择")
    expect(question.get_by_role("radio").first).to_be_focused()
    # A worker who goes on pressing Enter must not thereby choose the first namesake.
    page.keyboard.press("Enter")
    page.keyboard.press("Enter")
    expect(question).to_be_visible()
    expect(question.locator(":checked")).to_have_count(0)

    assert not Voice.objects.filter(speaker__in=people).exists()

    page.keyboard.press("ArrowDown")
    page.keyboard.press("Enter")
    expect(page.get_by_text("已登记，编号")).to_be_visible()
    _first_namesake, second_namesake = people
    assert Voice.objects.get(speaker__in=people).speaker == second_namesake
