"""The list 大家的事: her estate's matters, what a card says, and the addresses that were released."""

from __future__ import annotations

from datetime import timedelta
from pathlib import Path
from typing import Any

import pytest
from django.test import Client
from django.urls import reverse
from django.utils import timezone

from mulin.apps.voice.actions import evaluations, finishing, unit_actions, verdicts, voice_corrections
from mulin.apps.voice.actions.photos import Photo
from mulin.apps.voice.models import Voice
from mulin.core.gate import Viewer
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from mulin.core.records.models import Attachment
from tests.apps.care.town import sign_in_by_card
from tests.apps.voice.estates import NORTH, SOUTH, create_estates
from tests.apps.voice.test_matter_workflow import open_sample_matter, record_sample_voice
from tests.apps.voice.test_me_too import open_matter_at
from tests.browsing import Page
from tests.queries import no_query_per_row
from tests.world import World, build_jpeg

pytestmark = pytest.mark.django_db


@pytest.fixture(autouse=True)
def _estates(world: World, settings: Any, tmp_path: Path, time_machine: Any) -> None:
    time_machine.move_to("2026-12-16T02:00:00+00:00", tick=False)
    settings.MEDIA_ROOT = tmp_path / "files"
    create_estates(world)


def list_titles(page: Page) -> list[str]:
    return page.main.xpath(".//article//h2/text()")


def finish(world: World, number: str, text: str = "已疏通") -> None:
    finishing.finish_matter(number=number, text=text, photos=[Photo(build_jpeg())], by=world.unit, now=timezone.now())


def rate(number: str, *, solved: bool) -> None:
    speaker = Viewer(slips=frozenset({number}))
    evaluations.record_evaluation(voice=number, solved=solved, how="slip", by=speaker, now=timezone.now())


def test_she_sees_her_estate_and_can_switch_to_another(world: World) -> None:
    open_matter_at(world)
    open_matter_at(world, f"{SOUTH}3/", "桂花南院3幢 电梯故障")
    open_matter_at(world, world.gh.path, "公交站没有座椅")
    door = Place.objects.get(path=f"{NORTH}5/2-302/")
    Person.objects.filter(pk=world.li.pk).update(place=door, place_path=door.path)

    own_list = Page(sign_in_by_card(Person.objects.get(pk=world.li.pk)), "/matters/")

    assert list_titles(own_list) == ["公交站没有座椅", "3幢 下水道堵塞"]
    assert "正在办 2 有结果 0" in own_list.text
    assert "已交给物业，等答复" in own_list.text
    assert list_titles(own_list.follow("桂花南院")) == ["公交站没有座椅", "3幢 电梯故障"]
    assert len(list_titles(own_list.follow("全部社区"))) == 3
    assert list_titles(own_list.follow("银杏里社区")) == []


def test_unrated_and_unsolved_results_are_listed_like_solved_ones(world: World, time_machine: Any) -> None:
    solved, unrated, explained = (open_matter_at(world, title=title) for title in ("甲事", "乙事", "丙事"))
    open_matter_at(world, title="丁事")
    finish(world, solved)
    rate(solved, solved=True)
    finish(world, unrated, "重新划了线")
    unit_actions.explain_why_matter_unsolvable(
        number=explained, text="住户不同意", ground="民法典", by=world.unit, now=timezone.now()
    )
    time_machine.shift(timedelta(days=20))
    verdicts.close_evaluation_windows(now=timezone.now())

    under_way = Page(Client(), f"/matters/?place={NORTH}")
    results = under_way.follow("有结果")

    assert list_titles(under_way) == ["丁事"]
    assert "晚了" in under_way.text
    assert "甲事 已疏通。 居民确认已解决 物业，用了1天" in results.text
    assert "乙事 重新划了线。 没人评价，先结案 物业" in results.text
    assert "丙事 住户不同意。 已解释，没解决 物业" in results.text
    assert len(results.main.xpath(".//img")) == 2


def test_a_private_matter_shows_no_picture_and_nothing_of_the_work(world: World) -> None:
    drain = open_matter_at(world)
    quarrel = open_matter_at(world, title="桂花北院 邻里纠纷", category="noise")
    for number, text in ((drain, "已疏通"), (quarrel, "3幢楼上答应铺地毯")):
        finish(world, number, text)
        rate(number, solved=True)

    results = Page(Client(), f"/matters/?place={NORTH}")

    assert list_titles(results) == ["邻里纠纷", "3幢 下水道堵塞"]
    assert "地毯" not in results.text
    assert len(results.main.xpath(".//img")) == 1

    home = Page(Client(), "/community/GH/")
    assert home.main.xpath(".//section[@aria-labelledby='results']//h3/a/@href") == [f"/t/{drain}/"]
    assert "地毯" not in home.text


def test_her_photo_is_public_only_with_her_consent_and_once_a_worker_has_seen_it(world: World) -> None:
    now = timezone.now()
    number = record_sample_voice(world, now=now, photos=[Photo(build_jpeg())]).voice.thread.number
    address = reverse("voice:her_photo", args=[Attachment.objects.get().uuid])
    speaker = sign_in_by_card(world.wang)

    def find_public_photos() -> tuple[list[str], int]:
        return Page(Client(), "/matters/").main.xpath(".//img/@src"), Client().get(address).status_code

    speaker.post(f"/slip/{number}/choice/", {"on": "photo"})
    assert find_public_photos() == ([], 404)

    open_sample_matter(world, number, now=now)
    assert find_public_photos() == ([address], 200)
    assert address in Client().get(f"/t/{number}/").text

    speaker.post(f"/slip/{number}/choice/", {"off": "photo"})
    assert find_public_photos() == ([], 404)

    speaker.post(f"/slip/{number}/choice/", {"on": "photo"})
    voice_corrections.correct_voice_photos(
        number=number,
        remove=[str(Attachment.objects.get().uuid)],
        photos=[Photo(build_jpeg("red"))],
        by=Viewer(slips=frozenset({number})),
        now=now + timedelta(seconds=1),
    )
    assert find_public_photos() == ([], 404), "no worker has seen the new one"


@pytest.mark.parametrize("acceptance", [{"withholds_photos": True}, {"category": "noise"}])
def test_a_withheld_photo_and_that_of_a_private_matter_stay_private(world: World, acceptance: dict[str, Any]) -> None:
    number = record_sample_voice(world, now=timezone.now(), photos=[Photo(build_jpeg())]).voice.thread.number
    sign_in_by_card(world.wang).post(f"/slip/{number}/choice/", {"on": "photo"})

    open_sample_matter(world, number, now=timezone.now(), **acceptance)

    assert Voice.objects.get().photos_public
    assert Page(Client(), "/matters/").main.xpath(".//img") == []
    assert Client().get(reverse("voice:her_photo", args=[Attachment.objects.get().uuid])).status_code == 404


def test_a_reopened_matter_does_not_show_the_work_that_failed(world: World) -> None:
    number = open_matter_at(world)
    finish(world, number)
    rate(number, solved=False)

    page = Page(Client(), "/matters/")

    assert "正在办 1" in page.text
    assert "已疏通" not in page.text
    assert page.main.xpath(".//img") == []


def test_released_filters_still_narrow_the_list(world: World) -> None:
    solved = open_matter_at(world, title="井盖松动")
    open_matter_at(world, title="井盖丢了")
    open_matter_at(world, title="垃圾没人清", category="clean")
    finish(world, solved)
    rate(solved, solved=True)

    def find_titles(query: str) -> list[str]:
        return sorted(list_titles(Page(Client(), f"/matters/?{query}")))

    assert find_titles("state=solved") == ["井盖松动"]
    assert find_titles("state=running&place=BG/GH/") == ["井盖丢了", "垃圾没人清"]
    assert find_titles("q=井盖") == ["井盖丢了", "井盖松动"]
    assert find_titles("category=clean") == ["垃圾没人清"]
    assert find_titles("state=running&place=BG/YX/") == []
    assert Client().get(f"/matters/?place={NORTH}3/").status_code == 404


def test_queries_do_not_grow_with_the_cards(world: World) -> None:
    for index in range(8):
        number = open_matter_at(world, title=f"第{index}处")
        finish(world, number)

    with no_query_per_row():
        assert len(list_titles(Page(Client(), "/matters/"))) == 8
