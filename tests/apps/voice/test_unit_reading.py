"""What a unit reads of a speaker's own texts, on its link, its page and the printed work order.

The speaker is 王桂芳 of 3 幢 201, unless another is given.
"""

from __future__ import annotations

from typing import Any

import pytest
from django.test import Client
from time_machine import TimeMachineFixture

from mulin.apps.voice.actions import intake, linking, location, speaker_choices, unit_actions
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.actions.location import parse_problem_location
from mulin.apps.voice.actions.photos import Photo
from mulin.apps.voice.models import CallRequest, Matter, Voice
from mulin.apps.voice.queries.dispatch_content import get_dispatch_content
from mulin.apps.voice.queries.speaker_choices import SpeakerChoice
from mulin.apps.voice.queries.speaker_input import load_locations_and_supplements
from mulin.core.people.models import Person
from mulin.core.places.models import Kind, Place
from tests.apps.voice.test_dispatch_link import get_link, open_link
from tests.apps.voice.test_matter_workflow import open_sample_matter, promise_and_deliver, record_sample_voice
from tests.apps.voice.test_speaker_input import open_client_with_slip, record_evaluation
from tests.browsers import signed_in
from tests.browsing import Page
from tests.engines.typeset.pdf_text import extract_pdf_text
from tests.queries import no_query_per_row
from tests.world import World, build_jpeg, later

MOBILE = "13800001111"
SIGNATURE = f"我叫王桂芳，住3幢201，电话{MOBILE}"


@pytest.fixture(autouse=True)
def stay_on_the_day(time_machine: TimeMachineFixture) -> None:
    time_machine.move_to(later(hours=6), tick=True)


def open_matter(world: World, where: str = "", *, at_home: bool = False, **more: Any) -> str:
    problem_location = parse_problem_location(where, home=more.get("place", world.door), at_home=at_home)
    number = record_sample_voice(world, where=problem_location, **more).voice.thread.number
    open_sample_matter(world, number)
    return number


def add_words(world: World, number: str, words: str) -> None:
    intake.add_voice_supplement(number=number, words=words, for_unit=True, by=world.worker, now=later(hours=4))


def read_locations() -> list[str]:
    return [f"{spot.words}|{spot.place}" for spot in get_dispatch_content(Matter.objects.get()).spots]


def read_additions() -> list[str]:
    return [addition.text for addition in load_locations_and_supplements(Matter.objects.get(), staff=False).added]


def open_as_worker(world: World, address: str) -> Page:
    return Page(signed_in("gh-worker", "worker", world.gh), address)


def open_as_unit(world: World, address: str) -> Page:
    return Page(signed_in("unit-gh-property", None, world.gh), address)


def assert_anonymous(text: str, number: str) -> None:
    text = text.replace(number, "")
    assert [detail for detail in ("王桂芳", "201", MOBILE) if detail in text] == []


def test_location_and_addition_reach_link_and_page_without_her_details(world: World) -> None:
    number = open_matter(world, f"3幢201门口，找王桂芳 {MOBILE}")
    add_words(world, number, f"漏得更厉害了。{SIGNATURE}")

    for page in (open_link(get_link(world.property)), open_as_unit(world, f"/unit/matter/{number}/")):
        assert "3幢2楼门口" in page.text
        assert "漏得更厉害了" in page.text
        assert_anonymous(page.text, number)

    staff_text = open_as_worker(world, f"/desk/matter/{number}/").text
    assert SIGNATURE in staff_text
    assert "单位看到 3幢2楼门口" in staff_text


def test_the_reason_why_it_is_unsolved_loses_her_details(world: World) -> None:
    number = open_matter(world)
    promise_and_deliver(world, number)

    record_evaluation(world, number, comment=f"还是不亮。{SIGNATURE}", for_unit=True)

    text = open_as_unit(world, f"/unit/matter/{number}/").text
    assert "还是不亮" in text
    assert_anonymous(text, number)


def test_the_work_order_that_a_worker_prints_holds_what_the_unit_may_read(world: World) -> None:
    number = open_matter(world, "3幢201门口")
    add_words(world, number, f"漏得更厉害了。{SIGNATURE}")
    intake.add_voice_supplement(number=number, words="只告诉社区的话", by=world.worker, now=later(hours=5))

    text = "".join(extract_pdf_text(open_as_worker(world, f"/t/{number}/carry.pdf").content).split())

    assert "3幢2楼门口" in text
    assert "漏得更厉害了" in text
    assert "只告诉社区的话" not in text
    assert_anonymous(text, number)


@pytest.mark.parametrize(
    ("words", "expected"),
    [
        ("三幢二〇一也漏了", ["三幢某户也漏了"]),
        ("水从201那边流过来", ["水从某户那边流过来"]),
        ("楼上502的小满说还在漏", ["楼上某居民说还在漏"]),
        ("下午在家 6666 8888", ["下午在家 ***"]),
        (f"我叫小满，电话{MOBILE}", []),
        ("3幢2单元四楼的灯，坏了15天", ["3幢2单元四楼的灯，坏了15天"]),
    ],
)
def test_an_addition_loses_details_however_they_are_written(world: World, words: str, expected: list[str]) -> None:
    number = open_matter(world, speaker=Speaker(name="小满", phone="66668888"))

    add_words(world, number, words)

    assert read_additions() == expected


def test_her_door_is_read_while_she_agrees(world: World) -> None:
    number = open_matter(world, "201厨房", at_home=True)
    add_words(world, number, "3幢201的厕所也漏，502也是")

    assert (read_locations(), read_additions()) == (["201厨房|3 幢 201"], ["3幢201的厕所也漏，某户也是"])

    choice = {"choice": SpeakerChoice.DOOR, "is_on": False}
    speaker_choices.set_speaker_choice(number=number, **choice, by=world.worker, now=later(hours=5))

    assert (read_locations(), read_additions()) == (["2楼厨房|3 幢"], ["3幢某户的厕所也漏，某户也是"])


@pytest.mark.parametrize("is_asked_later", [False, True])
def test_consent_counts_for_a_door_that_only_the_location_gives(world: World, *, is_asked_later: bool) -> None:
    stranger = {"place": world.gh, "speaker": Speaker()}
    if is_asked_later:
        number = open_matter(world, **stranger)
        location.set_voice_location(number=number, text="9幢603厨房", at_home=True, by=world.worker, now=later(hours=2))
    else:
        open_matter(world, "9幢603厨房", at_home=True, **stranger)

    assert read_locations() == ["9幢603厨房|"]


def test_a_neighbours_door_stays_as_the_place_of_the_fault(world: World) -> None:
    number = open_matter(world, "3幢502门口")
    add_words(world, number, "502门口还在漏")

    assert (read_locations(), read_additions()) == (["3幢502门口|"], ["502门口还在漏"])


def test_a_door_that_may_be_an_unknown_speakers_own_becomes_its_floor(world: World) -> None:
    open_matter(world, "3-201", place=world.gh, speaker=Speaker())

    assert Voice.objects.get().spot == world.door
    assert read_locations() == ["3幢2楼|"]


def test_more_additions_cost_no_more_queries(world: World) -> None:
    number = open_matter(world, "3幢201门口")
    for day in range(1, 13):
        add_words(world, number, f"第{day}天了。{SIGNATURE}")

    with no_query_per_row():
        assert len(read_additions()) == 12


def test_a_name_in_the_dispatch_text_must_be_confirmed(world: World) -> None:
    number = record_sample_voice(world).voice.thread.number
    typed = {"dispatch_text": f"找王桂芳 {MOBILE}", "title": "楼道灯不亮", "category": "shared"}

    warned = open_as_worker(world, f"/desk/voice/{number}/?do=open").send(**typed)

    assert "含居民姓名“王桂芳”和电话号码，承办单位能看到，也可能转发。" in warned.text
    assert not Matter.objects.exists()

    warned.submit(**warned.choose("确需告知单位"))
    assert get_dispatch_content(Matter.objects.get()).text == f"找王桂芳 {MOBILE}"


def test_a_name_in_an_edited_dispatch_text_is_questioned(world: World) -> None:
    number = open_matter(world, speaker=Speaker(name="小满"))
    form = open_as_worker(world, f"/desk/matter/{number}/?do=dispatch_text")

    warned = form.send(**{f"text-{number}": "灯是小满发现坏的"})

    assert "含居民姓名“小满”" in warned.text
    assert get_dispatch_content(Matter.objects.get()).text == ""


def test_a_telephone_in_the_outcome_of_a_call_is_questioned(world: World) -> None:
    number = open_matter(world)
    call = unit_actions.request_call_to_reporting_resident(
        number=number, text="几点在家", by=world.unit, now=later(hours=2)
    )

    warned = open_as_worker(world, f"/desk/calls/{call.pk}/").send(text=f"下午在家，{MOBILE}")

    assert "含电话号码，承办单位能看到" in warned.text
    assert CallRequest.objects.get().outcome == ""


def test_a_photo_stays_with_the_community_unless_a_worker_sends_it(world: World) -> None:
    first = record_sample_voice(world, photos=[Photo(build_jpeg())]).voice.thread.number
    open_as_worker(world, f"/desk/voice/{first}/?do=open").submit(category="shared")
    second = record_sample_voice(world).voice.thread.number
    slip = Photo(build_jpeg("navy"))
    intake.add_voice_supplement(number=second, words="写在纸上了", photos=[slip], by=world.worker, now=later(hours=1))
    linking.link_voice_to_matter(voice=second, matter=first, reason="同一处", by=world.worker, now=later(hours=7))

    assert get_dispatch_content(Matter.objects.get()).photos == []

    matter_page = open_as_worker(world, f"/desk/matter/{first}/")
    assert "有照片未发给单位" in matter_page.text
    matter_page.follow("修改派单内容").submit(**{f"photos-{second}": "on"})

    assert [photo.thread.number for photo in get_dispatch_content(Matter.objects.get()).photos] == [second]


@pytest.mark.parametrize("address", ["/desk/hers/{}/who/", "/desk/judge/{}/"])
def test_her_old_community_does_not_read_her_new_door(world: World, address: str) -> None:
    number = open_matter(world)
    promise_and_deliver(world, number)
    path = f"{world.yx.path}77/908/"
    new_door = Place.objects.create(kind=Kind.DOOR, parent=world.yx, code="908", path=path, name="77幢908")
    Person.objects.filter(pk=world.wang.pk).update(place=new_door, place_path=path)

    text = Page(signed_in("gh-colleague", "worker", world.gh), address.format(number)).text

    assert "3 幢 201" in text
    assert "77幢908" not in text


def test_she_is_not_told_that_words_are_public_which_wait_for_a_worker(world: World) -> None:
    number = open_matter(world)
    receipt = Page(open_client_with_slip(number), f"/slip/{number}/").press("同意公开原话")

    assert "才会显示在公开页面上" in receipt.text
    assert "原话已公开" not in receipt.tree.text_content()
    assert "晚上不敢下楼" not in Client().get(f"/t/{number}/").text
