"""有事找社区 without a script: the picker's steps, the one choice, what the phone remembers, and a photo alone."""

from __future__ import annotations

import io
from pathlib import Path
from typing import Any

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client
from PIL import Image

from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.queries.dispatch_content import get_dispatch_content
from mulin.core.records.models import Attachment
from tests.apps.care.town import sign_in_by_card
from tests.apps.voice.estates import NORTH, SOUTH, create_estates
from tests.apps.voice.own_phone import accept_and_assign
from tests.browsers import signed_in
from tests.browsing import Page
from tests.world import World, build_jpeg

MOBILE = "13922220528"
SEND = "发给社区"
HOME = {"place_area": NORTH, "place_building": f"{NORTH}5/", "place_home": "on", "place_door": "2单元302"}


@pytest.fixture(autouse=True)
def outbox(world: World, settings: Any, tmp_path: Path, time_machine: Any) -> Path:
    time_machine.move_to("2026-12-16T02:00:00+00:00")
    settings.MEDIA_ROOT = tmp_path / "files"
    settings.MULIN_SMS = "file"
    settings.HOME = tmp_path
    create_estates(world)
    return tmp_path / "outbox" / "sms"


def open_form(client: Client | None = None) -> Page:
    return Page(client or Client(), "/say/?community=GH")


def choose_photo(data: bytes = b"") -> SimpleUploadedFile:
    return SimpleUploadedFile("a.jpg", data or build_jpeg())


def read_row(page: Page) -> str:
    return " ".join(page.main.get_element_by_id("where-row").text_content().split())


def is_picker_open(page: Page) -> bool:
    return "over--open" in page.main.get_element_by_id("where").classes


def get_last_voice() -> Voice:
    return Voice.objects.latest("pk")


def test_picking_a_place_keeps_words_and_photos_and_sends_nothing() -> None:
    answers = {"place_area": NORTH, "place_building": f"{NORTH}3/"}
    page = open_form().press("选好了", words="灯不亮", photos=[choose_photo(), choose_photo()], **answers)
    assert (read_row(page), Voice.objects.count()) == ("在哪里 桂花北院 3幢 换", 0)

    page.press(SEND, **{"photos_without_kept-photo-1": "on"})
    voice = get_last_voice()
    assert (voice.shown_words, voice.where, voice.spot.path) == ("灯不亮", "桂花北院3幢", f"{NORTH}3/")
    assert Attachment.objects.count() == 1


def test_three_large_photos_are_still_carried() -> None:
    file = io.BytesIO()
    Image.effect_noise((2000, 1500), 60).save(file, "JPEG", quality=90)
    assert file.tell() > 1_500_000

    open_form().press("选好了", photos=[choose_photo(file.getvalue()) for _photo in range(3)]).press(SEND)

    assert Attachment.objects.count() == 3


def test_file_that_is_no_photo_is_named_at_once() -> None:
    page = open_form().send(step="pick", words="灯不亮", photos=[choose_photo(b"text"), choose_photo()])

    assert "文件不是照片" in page.text
    assert ("照片1" in page.text, "照片2" in page.text) == (True, False)


def test_answers_count_only_after_they_are_confirmed() -> None:
    open_form().press(SEND, words="灯不亮", **HOME)

    assert Voice.objects.values_list("where", "spot", "at_home", "address").get() == ("", None, False, "")


def test_building_in_her_words_refines_the_picked_estate() -> None:
    open_form().press("选好了", place_area=SOUTH).press(SEND, words="3幢的楼道灯不亮了")

    assert get_last_voice().spot.path == f"{SOUTH}3/"


def test_unknown_community_is_chosen_before_the_picker_opens(world: World) -> None:
    page = Page(Client(), "/say/").press("在哪里", community=str(world.gh.pk), words="灯不亮")
    assert is_picker_open(page)
    assert "桂花北院" in page.text

    page = page.press("选好了", place_area=NORTH, community=str(world.yx.pk))
    assert is_picker_open(page)
    assert "桂花北院" not in page.text

    page.press("选好了", place_words="菜场门口").press(SEND)
    assert Voice.objects.values_list("place", "where").get() == (world.yx.pk, "菜场门口")


def test_problem_at_home_needs_a_door_and_an_answer() -> None:
    page = open_form().send(step="pick", **HOME | {"place_door": ""})
    assert is_picker_open(page)
    assert "请填写门牌" in page.text

    page = page.press("选好了", place_door="2单元302")
    assert read_row(page) == "在哪里 我家里：桂花北院 5幢 2单元302 换"
    assert "门牌和电话给上门的人看吗？" in page.text

    page = page.send(words="厨房漏水")
    assert (page.status, Voice.objects.count()) == (422, 0)
    assert "事情在您家里，请选一个" in page.text


@pytest.mark.parametrize(
    ("door", "contact", "location", "may_call"),
    [
        ("2单元302", "yes", "5幢2单元302", True),
        ("2单元302", "no", "5幢", False),
        ("1单元801", "yes", "桂花北院5幢1单元801", True),
        ("1单元801", "no", "5幢", False),
    ],
)
def test_one_choice_covers_door_and_telephone(
    world: World, door: str, contact: str, location: str, *, may_call: bool
) -> None:
    open_form().press("选好了", **HOME | {"place_door": door}).press(SEND, words="漏水", phone=MOBILE, contact=contact)
    voice = get_last_voice()
    accept_and_assign(world, voice.thread.number)

    (spot,) = get_dispatch_content(Matter.objects.get()).spots
    assert (spot.words + spot.place, voice.unit_may_call, voice.at_home) == (location, may_call, True)


def test_unanswered_choice_shows_nothing_and_a_mobile_gets_messages() -> None:
    open_form().press(SEND, words="灯不亮", phone=MOBILE)
    open_form().press(SEND, words="灯不亮", phone="0571-88001234", contact="yes")

    assert list(Voice.objects.order_by("pk").values_list("unit_may_call", "wants_sms")) == [
        (False, True),
        (True, False),
    ]


def test_phone_remembers_her_estate_and_telephone_but_no_door() -> None:
    client = Client()
    open_form(client).press("选好了", **HOME).press(SEND, words="漏水", phone=MOBILE, contact="yes")
    open_form(client).press("选好了", place_area=SOUTH).press(SEND, words="太吵")
    assert get_last_voice().speaker_phone == MOBILE

    page = Page(client, "/say/")
    assert "上次的，尾号0528" in page.text
    assert page.main.xpath(".//input[@name='place_area'][@checked]/@value") == [NORTH]
    assert page.main.xpath(".//input[@name='place_door']/@value") == [""]
    assert MOBILE not in page.response.text

    page.press(SEND, words="灯不亮", other_phone="on")
    assert (get_last_voice().speaker_phone, get_last_voice().spot) == ("", None)


def test_signed_in_resident_is_not_asked_for_her_door(world: World) -> None:
    page = Page(sign_in_by_card(world.wang), "/say/").press("选好了", place_home="on")
    assert read_row(page) == "在哪里 我家里：3 幢 201 换"

    page.press(SEND, words="漏水", contact="yes")
    assert Voice.objects.values_list("speaker", "place", "spot").get() == (world.wang.pk, world.door.pk, world.door.pk)


def test_worker_finds_a_photo_under_its_picked_place(world: World) -> None:
    open_form().press("选好了", place_area=SOUTH).press(SEND, photos=[choose_photo()])
    open_form().press("选好了", place_area=NORTH, place_building=f"{NORTH}3/").press(SEND, photos=[choose_photo()])

    pile = Page(signed_in("gh-worker", "worker", world.gh), "/desk/voices/")
    (sorting_link,) = pile.main.xpath(".//thead//a[contains(., '位置')]/@href")
    rows = [row.text_content() for row in pile.open(sorting_link).main.xpath(".//tbody/tr")]
    assert ["桂花北院3幢" in row for row in rows] == [True, False]
    assert "桂花南院" in pile.open("?save=csv&as_shown=1").content.decode()


def test_counter_asks_the_same_choice(world: World) -> None:
    typed = {"words": "漏水", "door": "桂花北院5幢2单元302", "phone": MOBILE, "in_home": "on"}
    page = Page(signed_in("gh-worker", "worker", world.gh), "/desk/say/")
    (form,) = page.main.xpath(".//form[@data-draft]")
    refusal = Page(page.client, page.url, dict(form.form_values()) | typed)
    assert "请询问本人后选择" in refusal.text

    refusal.press("保存", contact="no")
    page.open("/desk/say/").press("保存", contact="yes", **typed)
    assert list(Voice.objects.order_by("pk").values_list("at_home", "spot__path", "unit_may_call")) == [
        (True, f"{NORTH}5/", False),
        (True, f"{NORTH}5/2-302/", True),
    ]


def test_worker_hides_a_typed_door_at_her_request(world: World) -> None:
    answers = HOME | {"place_door": "1单元801"}
    open_form().press("选好了", **answers).press(SEND, words="漏水", phone=MOBILE, contact="yes")

    url = f"/desk/voice/{get_last_voice().thread.number}/?do=locate"
    Page(signed_in("gh-worker", "worker", world.gh), url).press("保存", contact="no")
    assert Voice.objects.values_list("where", "spot__path", "unit_may_call").get() == ("", f"{NORTH}5/", False)


def test_nothing_at_all_is_refused() -> None:
    assert "请写一句话，或者录音、拍照" in open_form().send().text
