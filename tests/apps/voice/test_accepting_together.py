"""Neighbours who write of one problem in their own words make one matter, before and after it is accepted."""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.test import Client
from django.utils import timezone

from mulin.apps.voice.actions import intake, unit_actions
from mulin.apps.voice.actions.location import ProblemLocation
from mulin.apps.voice.models import Matter, Voice
from mulin.core.dates import to_local_date
from mulin.core.gate import ANONYMOUS, Viewer
from mulin.core.places.models import Place
from tests.apps.voice.estates import NORTH, SOUTH, create_estates
from tests.apps.voice.test_me_too import open_matter_at
from tests.browsers import signed_in
from tests.browsing import Page
from tests.queries import no_query_per_row
from tests.world import World

pytestmark = pytest.mark.django_db
BUILDING = f"{NORTH}3/"
TEN_NEIGHBOURS = (
    "下水道又堵了，污水漫到单元门口",
    "楼下窨井往外冒脏水，臭得没法开窗",
    "门口一地粪水，老人都不敢出门",
    "化粪池满了吧，赶紧叫人来抽一下",
    "排水管不通，一楼返水了",
    "麻烦你们了，阴沟堵了三天没人管",
    "单元门前污水横流，孩子上学鞋都湿了",
    "下水不通，请来疏通一下",
    "一出门就踩一脚，恶心死了",
    "又溢出来了，跟上个月一样",
)


@pytest.fixture
def worker(world: World) -> Client:
    create_estates(world)
    return signed_in("gh-worker", "worker", world.gh)


def report(world: World, words: str, path: str = BUILDING, *, at_home: bool = False) -> str:
    receipt = intake.record_voice(
        by=ANONYMOUS,
        now=timezone.now(),
        words=words,
        channel="web",
        place=world.gh,
        where=ProblemLocation(place=Place.objects.get(path=path), for_unit=True, at_home=at_home),
        words_for_unit=True,
    )
    return receipt.voice.thread.number


def open_acceptance(worker: Client, number: str) -> Page:
    return Page(worker, f"/desk/voice/{number}/?do=open")


def read_boxes(page: Page) -> dict[str, bool]:
    return {box.get("value"): box.checked for box in page.main.xpath(".//input[@name='together']")}


def test_ten_waiting_reports_are_accepted_in_one_press(world: World, worker: Client) -> None:
    first, *others = (report(world, words) for words in TEN_NEIGHBOURS)

    with no_query_per_row():
        form = open_acceptance(worker, first)

    # The worker decides on those that do not say what it is, and on the one that may tell of a threat (不敢出门).
    assert read_boxes(form) == dict(zip(others, [True, False, True, True, True, True, True, False, False], strict=True))
    assert "化粪池满了吧" in form.text
    assert "暂无相关事项" in Page(Client(), "/matters/").text

    form.press("受理", together=others)
    assert Matter.objects.get().voice_count == 10
    assert "10人反映" in Page(Client(), "/matters/").text


def test_other_places_kinds_and_homes_are_not_ticked(world: World, worker: Client) -> None:
    first = report(world, "下水道堵了")
    same = report(world, "窨井冒脏水")
    somewhere_in_estate = report(world, "污水横流", NORTH)
    report(world, "下水道堵了", f"{SOUTH}3/")
    report(world, "下水道堵了", f"{NORTH}5/")
    report(world, "下水道堵了", at_home=True)
    seemingly_a_door = report(world, "单元门口全是脏水，走不了路")
    report(world, "楼上半夜唱歌太吵")

    form = open_acceptance(worker, first)
    boxes = read_boxes(form)

    assert [number for number, is_ticked in boxes.items() if is_ticked] == [same]
    assert (boxes[somewhere_in_estate], boxes[seemingly_a_door]) == (False, False)
    assert "唱歌" not in form.text

    form.press("受理")
    assert Matter.objects.get().voice_count == 2
    assert len(Page(worker, "/desk/voices/").main.xpath(".//tbody/tr")) == 6, "equal words elsewhere are no heap"


def test_an_unticked_report_keeps_waiting_and_a_withdrawn_one_is_named(world: World, worker: Client) -> None:
    first, second, third = (report(world, words) for words in TEN_NEIGHBOURS[:3])
    form = open_acceptance(worker, first)
    intake.withdraw_voice(number=second, by=Viewer(slips=frozenset({second})), now=timezone.now())

    refused = form.send()
    assert f"{second} 刚被处理或撤回" in refused.text

    refused.press("受理", together=[])
    assert Voice.objects.get(thread__number=third).state == "waiting"


def test_each_later_report_is_offered_the_open_matter(world: World, worker: Client) -> None:
    first = report(world, TEN_NEIGHBOURS[0])
    open_acceptance(worker, first).press("受理")
    elsewhere = report(world, "窨井冒脏水", f"{SOUTH}3/")
    assert "可能已有相同事项" not in open_acceptance(worker, elsewhere).text

    for words in TEN_NEIGHBOURS[1:]:
        open_acceptance(worker, report(world, words)).press("合并到此事项")

    assert Matter.objects.get().voice_count == 10

    lamp = open_acceptance(worker, report(world, "楼道灯不亮"))
    assert "合并到此事项" in lamp.text
    assert "可能已有相同事项" not in lamp.text


def test_a_promised_matter_is_merged_without_typing_a_number(world: World, worker: Client) -> None:
    first = open_matter_at(world, title="污水外溢")
    second = open_matter_at(world, f"{NORTH}5/", "门前有积水")
    for number in (first, second):
        due = to_local_date(timezone.now()) + timedelta(days=2)
        unit_actions.make_commitment(number=number, what="疏通", due=due, by=world.unit, now=timezone.now())

    Page(worker, f"/desk/matter/{second}/?do=merge").press("合并", into="污水外溢")

    assert Matter.objects.get(thread__number=second).merged_into == first
