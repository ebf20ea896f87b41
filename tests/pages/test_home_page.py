"""The home page on a phone: three screens at any text size, and its sheets, all without a script."""

from __future__ import annotations

from collections.abc import Callable
from datetime import timedelta

import pytest
from django.utils import timezone
from playwright.sync_api import Page, expect
from pytest_django.live_server_helper import LiveServer

from mulin.apps.voice.actions import evaluations, finishing, intake, matters
from mulin.apps.voice.actions.unit_actions import Photo
from mulin.core.gate import Grant, Viewer
from mulin.core.groups.models import Group
from mulin.core.places.models import Kind, Place
from tests.apps.voice.estates import create_place
from tests.own_items import publish_notice
from tests.world import build_jpeg

SCREEN = {"width": 390, "height": 750}
HEIGHT = "document.documentElement.scrollHeight"
LONG_TITLE = "桂花新村北院十二幢二单元门口的下水道又堵塞了污水横流"
VERBS = ("voice.record", "voice.read", "matter.open")
WORKER = Viewer(ref="login:worker", grants=tuple(Grant(verb, "BG/GH/") for verb in VERBS))


def finish_report(community: Place) -> intake.Receipt:
    how = {"by": WORKER, "now": timezone.now() - timedelta(hours=1)}
    receipt = intake.record_voice(
        words="下水道堵了", channel="counter", place=community, speaker=intake.Speaker(), **how
    )
    number = receipt.voice.thread.number
    matters.open_matter(number=number, title=LONG_TITLE, description="门口", category="shared", klass="ordinary", **how)
    matters.assign_matter_to_unit(number=number, unit=Group.objects.filter(kind="property").first(), **how)
    finishing.finish_matter(
        number=number, text="已经疏通，并且更换了损坏的管道。" * 5, photos=[Photo(build_jpeg())], **how
    )
    return receipt


def measure_heights(window: Page, url: str) -> dict[str, int]:
    heights = {}
    for language in ("en", "zh-hans"):
        for size in ("m", "l", "xl"):
            choices = {"language": language, "size": size}
            window.context.add_cookies([{"name": name, "value": value, "url": url} for name, value in choices.items()])
            window.goto(url + "/community/GH/")
            heights[f"{language} {size}"] = window.evaluate(HEIGHT)
    return heights


@pytest.mark.browser
def test_the_fullest_home_page_is_three_screens(server: LiveServer, windows: Callable[..., Page]) -> None:
    community = Place.objects.get(path="BG/GH/")
    for code in "ABCD":
        create_place(community, Kind.COMPOUND, code, f"桂花新村{code}区")
        publish_notice(community, f"明天停水：{LONG_TITLE}", LONG_TITLE * 3)
    solved, *waiting = (finish_report(community) for _report in range(5))
    number = solved.voice.thread.number
    evaluations.record_evaluation(
        voice=number,
        heard=True,
        solved=True,
        satisfied=3,
        how="slip",
        by=Viewer(slips=frozenset({number})),
        now=timezone.now(),
    )
    window = windows(server, "m", script=False)
    window.set_viewport_size(SCREEN)

    first_heights = measure_heights(window, server.url)
    expect(window.locator("#which")).to_be_visible()

    for receipt in waiting:
        window.goto(server.url + "/mine/")
        window.get_by_role("link", name="凭回执找回").click()
        window.get_by_label("编号或报名号").fill(receipt.voice.thread.number)
        window.get_by_label("查询码").fill(receipt.secret)
        window.get_by_role("button", name="找回").click()
    later_heights = measure_heights(window, server.url)

    expect(window.locator(".rows li:visible")).to_have_count(6)
    expect(window.locator(".solved:visible")).to_have_count(1)
    assert max(first_heights.values()) <= 3 * SCREEN["height"], first_heights
    assert max(later_heights.values()) <= 3 * SCREEN["height"], later_heights

    expect(window.locator(".tally")).to_be_hidden()
    window.set_viewport_size({"width": 1280, "height": 750})
    expect(window.locator(".tally")).to_be_visible()


@pytest.mark.browser
def test_a_sheet_that_shows_a_refusal_can_be_closed(server: LiveServer, windows: Callable[..., Page]) -> None:
    window = windows(server, "m", script=False)
    window.set_viewport_size(SCREEN)
    window.goto(server.url + "/mine/#find")
    window.get_by_label("编号或报名号").fill("1234")
    window.get_by_label("查询码").fill("AAAA-AAAA")
    window.get_by_role("button", name="找回").click()
    expect(window.locator("#find")).to_contain_text("报名号或查询码不正确")
    expect(window.get_by_label("编号或报名号")).to_be_visible()

    window.get_by_role("link", name="取消").click()
    expect(window.locator("#find")).to_be_hidden()
