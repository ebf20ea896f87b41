"""Where a visitor lives, the notices on her home page, and finding them by a question."""

from __future__ import annotations

from datetime import date

import pytest
from django.core.cache import cache
from django.test import Client

from mulin.apps.culture.actions.planning import ActivityDescription
from mulin.core.places.models import Place
from mulin.core.records import fragment_cache
from tests.apps.care.town import sign_in_by_card
from tests.apps.culture.activity_setup import Class
from tests.apps.sharing import station_setup
from tests.apps.voice.estates import NORTH, SOUTH, create_estates
from tests.browsing import Page
from tests.own_items import publish_notice, read_rows
from tests.world import NOON, World, build_world, later


@pytest.fixture
def world(db: None, time_machine) -> World:
    cache.clear()
    time_machine.move_to(NOON, tick=False)  # Monday 2 March 2026
    world = build_world()
    create_estates(world)
    return world


def choose_estate(path: str) -> Client:
    phone = Client()
    phone.get(f"/place/{Place.objects.get(path=path).uuid}/")
    return phone


def read_notices(phone: Client) -> list[str]:
    return [row.removesuffix(" 请相互转告。") for row in read_rows(phone, section="notices")]


def search_titles(question: str, phone: Client | None = None) -> list[str]:
    page = Page(phone or Client(), f"/search/?q={question}")
    return [link.text_content() for link in page.main.xpath(".//section[starts-with(@aria-labelledby, 'found')]//li/a")]


def test_the_streets_address_asks_for_the_community_and_then_for_the_estate(world: World) -> None:
    phone = Client()
    home = Page(phone, "/")
    assert home.main.xpath("string(.//h2[@id='which'])") == "您住哪个社区？"

    home = home.follow(world.gh.name)
    assert home.main.xpath("string(.//h2[@id='which'])") == "您住哪个小区？"

    home.follow("桂花北院")
    home = Page(phone, "/")
    assert not home.main.xpath(".//h2[@id='which']")
    assert home.main.find_class("estate")[0].text == "桂花北院"
    assert f"<b>{world.gh.name}</b>" in phone.get("/privacy/").text


def test_a_phone_cannot_remember_a_building_or_a_door(world: World) -> None:
    for place in (Place.objects.get(path=f"{NORTH}3/"), world.door, world.street):
        assert Client().get(f"/place/{place.uuid}/").status_code == 404


def test_outages_come_first_and_other_estates_are_left_out(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(fragment_cache, "SECONDS", 60)  # one estate's page must not be served to the other
    publish_notice(world.gh, "桂花北院3月4日停水")
    publish_notice(world.gh, "桂花南院明天停电")
    publish_notice(world.gh, "今天免费理发")
    publish_notice(world.street, "社区报请您写稿")
    publish_notice(world.yx, "银杏里停气")

    assert read_notices(choose_estate(NORTH)) == ["周三 桂花北院3月4日停水", "今天 今天免费理发", "社区报请您写稿"]
    assert read_notices(choose_estate(SOUTH)) == ["明天 桂花南院明天停电", "今天 今天免费理发", "社区报请您写稿"]
    assert read_notices(choose_estate("BG/GH/"))[:2] == ["明天 桂花南院明天停电", "周三 桂花北院3月4日停水"]
    assert read_notices(Client()) == ["社区报请您写稿"]


def test_an_estate_that_is_named_only_in_the_text_hides_nothing(world: World) -> None:
    publish_notice(world.gh, "免费理发", "在桂花南院活动室。")
    publish_notice(world.gh, "停水通知", "可到桂花南院门口取水。")

    assert read_notices(choose_estate(NORTH)) == ["免费理发 在桂花南院活动室。", "停水通知 可到桂花南院门口取水。"]
    assert read_notices(choose_estate(SOUTH))[0] == "停水通知 可到桂花南院门口取水。"


@pytest.mark.parametrize(
    ("title", "until", "last_day"),
    [
        ("明天停水", None, 1),
        ("3月20日停水", None, 18),
        ("临时停水", None, 6),
        ("服务台晚上多开一小时", None, 29),
        ("明天起停暖", date(2026, 3, 12), 10),
    ],
)
def test_a_notice_leaves_the_home_page_when_it_is_over(
    world: World, time_machine, title: str, until: date | None, last_day: int
) -> None:
    publish_notice(world.gh, title, until=until)
    phone = choose_estate(NORTH)

    time_machine.move_to(later(days=last_day))
    assert len(read_notices(phone)) == 1

    time_machine.move_to(later(days=last_day + 1))
    assert read_notices(phone) == []


def test_the_day_under_a_notice_is_not_the_day_of_the_outage(world: World, time_machine) -> None:
    publish_notice(world.gh, "周五停水", "物业，2026年3月2日")
    time_machine.move_to(later(days=4))

    assert read_notices(choose_estate(NORTH)) == ["周五停水 物业，2026年3月2日"]


@pytest.mark.parametrize(
    "question", ["停水", "明天停水吗", "后天会不会停水", "我们小区什么时候停水", "听说三幢要停水是真的吗"]
)
def test_a_question_finds_the_notice_that_its_subject_finds(world: World, question: str) -> None:
    publish_notice(world.gh, "清洗水箱", "3月3日上午停水。")
    publish_notice(world.gh, "免费理发")

    assert search_titles(question) == ["清洗水箱"]


@pytest.mark.parametrize(
    ("question", "title"),
    [
        ("周六有义诊吗", "专家来社区"),
        ("有没有教用手机的课", "学用智能手机"),
        ("我的帮扶人", "有事找谁"),
        ("怎么查进度", "我的事"),
    ],
)
def test_a_sentence_finds_what_one_of_its_words_names(world: World, question: str, title: str) -> None:
    publish_notice(world.gh, "专家来社区", "3月7日在广场义诊。")
    Class(world.gh, words=ActivityDescription("学用智能手机"))

    assert search_titles(question) == [title]


def test_a_wish_finds_the_thing_to_borrow(db: None) -> None:
    station_setup.town().add_item("轮椅", kind="tool")
    assert search_titles("想借个轮椅") == ["轮椅"]


def test_all_services_holds_what_the_foot_had(world: World) -> None:
    links = set(Page(Client(), "/").follow("全部服务").main.xpath(".//a/@href"))
    former_foot = (
        "/paper/ /privacy/ /activities/ /newspaper/ /briefs/ /elections/ /associations/ /lessons/ /collective/"
        " /methods/ /distances/ /register/"
    )
    assert set(former_foot.split()) - links == set()
    assert "/help/" not in links
    assert "/help/" in Page(sign_in_by_card(world.wang), "/services/").main.xpath(".//a/@href")
