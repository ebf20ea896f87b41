"""我也遇到了: a neighbour joins a matter with one press, from the list, the matter's page or the form."""

from __future__ import annotations

from datetime import timedelta
from pathlib import Path
from typing import Any

import pytest
from django.test import Client
from django.utils import timezone

from mulin.apps.voice.actions import finishing, intake, matter_merging, unit_actions
from mulin.apps.voice.actions.location import ProblemLocation
from mulin.apps.voice.actions.photos import Photo
from mulin.apps.voice.models import Dispatch, Matter, Voice
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.notifications.models import Notification
from mulin.core.places.models import Place
from mulin.core.records import checks
from tests.apps.care.town import sign_in_by_card
from tests.apps.voice.estates import NORTH, SOUTH, create_estates
from tests.apps.voice.own_phone import Phone
from tests.apps.voice.test_matter_workflow import open_sample_matter, record_sample_voice
from tests.browsers import signed_in
from tests.open_tasks import list_tasks_starting_with
from tests.world import World, build_jpeg

pytestmark = pytest.mark.django_db
DRAIN = "桂花北院3幢 下水道堵塞"
MOBILE = "13922223333"


@pytest.fixture(autouse=True)
def _estates_and_gateway(world: World, settings: Any, tmp_path: Path, time_machine: Any) -> None:
    time_machine.move_to("2026-12-16T02:00:00+00:00")
    settings.MEDIA_ROOT = tmp_path / "files"
    settings.MULIN_SMS = "file"
    settings.HOME = tmp_path
    create_estates(world)


def open_matter_at(world: World, path: str = f"{NORTH}3/", title: str = DRAIN, **more: object) -> str:
    """Open a matter from a report that nobody is to be told about, and return its number."""
    now = timezone.now()
    where = ProblemLocation(place=Place.objects.get(path=path))
    receipt = record_sample_voice(world, title, now=now, place=world.gh, speaker=intake.ANONYMOUS, where=where)
    number = receipt.voice.thread.number
    open_sample_matter(world, number, title=title, description="", now=now, **more)
    return number


def join_from_list(client: Client | None = None, **typed: str) -> Phone:
    neighbour = Phone(client).open("/matters/")
    neighbour.follow("我也遇到了")
    neighbour.press("算我一个", **typed)
    assert neighbour.status == 200
    return neighbour


def list_ways_to_neighbours() -> list[str]:
    numbers = Voice.objects.filter(source_key__startswith="me-too:").values("thread__number")
    return list(Notification.objects.filter(number__in=numbers).values_list("way", flat=True))


def test_a_neighbour_joins_in_two_presses_without_words(world: World) -> None:
    open_matter_at(world)

    neighbour = join_from_list()

    voice = Voice.objects.latest("pk")
    assert neighbour.presses == 2
    assert "查询码" in neighbour.text
    assert (voice.state, voice.is_me_too, voice.danger_question, voice.links.get().judges) == (
        "linked",
        True,
        "",
        False,
    )
    assert "2人反映 有您一个" in neighbour.open("/matters/").text
    assert "2人反映 我也遇到了" in Phone().open("/matters/").text
    assert list(checks.run_integrity_checks()) == []


def test_pressing_twice_or_again_later_counts_once(world: World) -> None:
    address = f"/t/{open_matter_at(world)}/me-too/"
    neighbour = Phone()

    first = neighbour.client.post(address, {"key": "a"})
    lost_answer = Client().post(address, {"key": "a"})
    neighbour.lose_session()
    next_week = neighbour.client.post(address, {"key": "b"})

    own_number = Voice.objects.latest("pk").thread.number
    assert Voice.objects.count() == 2
    assert own_number in first.url
    assert own_number in lost_answer.url
    assert own_number in next_week.url
    assert own_number not in neighbour.client.session.get("slip-keys", {}), "the phone alone does not open the receipt"
    assert own_number in neighbour.client.get(address).url


def test_ten_neighbours_make_no_task_no_call_and_no_text_to_the_unit(world: World) -> None:
    number = open_matter_at(world)
    unit_actions.accept_matter(number=number, by=world.unit, now=timezone.now())
    dispatch_columns = ("news", "news_since", "sent_ways", "call_from")
    dispatch_before = Dispatch.objects.values_list(*dispatch_columns).get()
    tasks_before = len(list_tasks_starting_with("", world.worker, now=timezone.now()))

    for index in range(8):
        join_from_list(phone=f"1392222333{index}" if index % 2 else "")
    join_from_list(sign_in_by_card(world.li))
    due = to_local_date(timezone.now()) + timedelta(days=2)
    unit_actions.make_commitment(number=number, what="疏通", due=due, by=world.unit, now=timezone.now())

    assert "10人反映" in Phone().open("/matters/").text
    staff_page = Phone(signed_in("gh-worker", "worker", world.gh)).open(f"/desk/matter/{number}/")
    assert "10 人反映" in staff_page.text
    assert "（我也遇到了" not in staff_page.text
    assert Matter.objects.count() == 1
    assert Dispatch.objects.values_list(*dispatch_columns).get() == dispatch_before
    assert len(list_tasks_starting_with("", world.worker, now=timezone.now())) == tasks_before
    assert set(list_ways_to_neighbours()) == {"sms"}


def test_only_a_neighbour_with_a_card_is_asked_to_rate(world: World) -> None:
    number = open_matter_at(world)
    join_from_list(phone=MOBILE)
    join_from_list(sign_in_by_card(world.li))
    join_from_list(signed_in("unit-gh-property", None, world.gh))
    by_phone, by_card, by_unit = Voice.objects.order_by("pk")[1:]

    finishing.finish_matter(
        number=number, text="已疏通", photos=[Photo(build_jpeg())], by=world.unit, now=timezone.now()
    )

    assert [voice.links.get().judges for voice in (by_phone, by_card, by_unit)] == [False, True, False]
    result = Notification.objects.filter(number=by_phone.thread.number).latest("pk")
    assert (result.way, "已疏通" in result.text, "评价" in result.text) == ("sms", True, False)
    assert Notification.objects.get(number=by_card.thread.number).kind == "voice.assessment"


def test_she_can_take_it_back_and_join_again(world: World) -> None:
    open_matter_at(world)
    neighbour = join_from_list()
    own_number = Voice.objects.latest("pk").thread.number

    intake.withdraw_voice(number=own_number, by=Viewer(slips=frozenset({own_number})), now=timezone.now())

    assert "1人反映 我也遇到了" in neighbour.open("/matters/").text
    assert "2人反映 有您一个" in join_from_list(neighbour.client).open("/matters/").text


def test_a_private_or_finished_matter_cannot_be_joined(world: World) -> None:
    private = open_matter_at(world, title="桂花北院 邻里纠纷", category="noise")
    finished = open_matter_at(world)
    late_neighbour = Phone().open(f"/t/{finished}/me-too/")
    finishing.finish_matter(
        number=finished, text="已疏通", photos=[Photo(build_jpeg())], by=world.unit, now=timezone.now()
    )

    late_neighbour.press("算我一个")
    Client().post(f"/t/{private}/me-too/", {"key": "a"})

    assert "这件事现在不能加入" in late_neighbour.text
    assert Voice.objects.count() == 2
    assert "我也遇到了" not in Phone().open("/matters/").text
    assert Client().get("/t/GH-2026-999999-9/me-too/").status_code == 404


def test_a_press_on_a_matter_that_was_merged_meanwhile_joins_the_other(world: World) -> None:
    first, second = open_matter_at(world), open_matter_at(world)
    neighbour = Phone().open(f"/t/{second}/me-too/")
    matter_merging.merge_matters(number=second, into=first, reason="同一处", by=world.worker, now=timezone.now())

    neighbour.press("算我一个")

    assert Voice.objects.latest("pk").links.get().matter.thread.number == first


def test_a_landline_is_refused_and_kept_and_no_number_is_asked_without_a_gateway(world: World, settings: Any) -> None:
    address = f"/t/{open_matter_at(world)}/me-too/"
    neighbour = Phone().open(address)

    neighbour.press("算我一个", phone="0571-88886666")

    assert (neighbour.status, "座机收不到短信" in neighbour.text) == (422, True)
    assert "0571-88886666" in neighbour.source
    settings.MULIN_SMS = ""
    assert "手机号" not in Phone().open(address).text


def test_the_remembered_mobile_is_offered_by_its_last_digits(world: World) -> None:
    open_matter_at(world)
    neighbour = join_from_list(phone=MOBILE)

    neighbour.open(f"/t/{open_matter_at(world)}/me-too/")
    assert "尾号3333" in neighbour.text
    assert MOBILE not in neighbour.source

    neighbour.press("算我一个")
    neighbour.open(f"/t/{open_matter_at(world)}/me-too/").press("算我一个", wants_sms="")

    joined = Voice.objects.filter(source_key__startswith="me-too:").order_by("pk")
    assert list(joined.values_list("speaker_phone", "wants_sms")) == [(MOBILE, True), (MOBILE, True), ("", False)]


def test_the_form_offers_two_open_matters_of_the_picked_place(world: World) -> None:
    open_matter_at(world, NORTH, "院子里 路灯不亮")
    open_matter_at(world, title="北院3幢 下水道堵塞")
    open_matter_at(world, title="北院3幢 邻里纠纷", category="noise")
    open_matter_at(world, f"{SOUTH}3/", "南院3幢 电梯故障")

    def list_offers(path: str) -> list[str]:
        offers = Client().post("/say/alike/", {"place": path}).context["offers"]
        return [matter.title for matter, _own_number in offers]

    assert list_offers(f"{NORTH}3/") == ["北院3幢 下水道堵塞", "院子里 路灯不亮"]
    assert list_offers(f"{NORTH}5/") == list_offers(NORTH) == ["院子里 路灯不亮"]
    assert list_offers(world.gh.path) == list_offers(f"{NORTH}5/2-302/") == list_offers("no-such") == []

    open_matter_at(world, title="北院3幢 楼道灯不亮")
    assert list_offers(f"{NORTH}3/") == ["北院3幢 楼道灯不亮", "北院3幢 下水道堵塞"]


def test_an_offer_does_not_give_away_the_building_in_which_a_reporter_lives(world: World) -> None:
    door = Place.objects.get(path=f"{NORTH}5/2-302/")
    for title in ("公交站没有座椅", "桂花北院5幢楼道灯不亮"):
        open_sample_matter(world, record_sample_voice(world, title, place=door).voice.thread.number, title=title)

    offers = Client().post("/say/alike/", {"place": f"{NORTH}5/"}).text

    assert "楼道灯不亮" in offers
    assert "公交站" not in offers
