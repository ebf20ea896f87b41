"""What a unit is given of a report: its words without personal details, its photos and its place."""

from __future__ import annotations

from typing import Any

import pytest
from django.test import Client
from django.urls import reverse

from mulin.apps.voice.actions import intake, linking, matter_merging, matters, tickets
from mulin.apps.voice.actions.dispatch_texts import ReleasedContent
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.actions.photos import Photo
from mulin.apps.voice.models import Matter, Route, Voice
from mulin.apps.voice.personal_data import erase_voice
from mulin.apps.voice.queries.dispatch_content import get_dispatch_content
from mulin.core.gate import SYSTEM
from mulin.core.groups.models import Membership
from mulin.core.places.models import Kind, Place
from mulin.core.records.models import Attachment, Entry, Sealed
from mulin.core.refusals import Refusal
from tests.apps.voice.test_few_presses import Finger, start_as_unit, start_as_worker
from tests.apps.voice.test_matter_workflow import is_register_intact, open_sample_matter, record_sample_voice
from tests.world import NOON, World, build_jpeg, later


@pytest.fixture(autouse=True)
def route_to_property_firm(world: World) -> None:
    route = {"place": world.gh, "place_path": world.gh.path, "category": "", "source": "物业合同"}
    Route.objects.create(**route, unit=world.property, starts_on=NOON.date(), set_by="system", set_at=NOON)


@pytest.fixture
def second_building_three(world: World) -> Place:
    """The building 3幢 of the estate 稻香园; the speaker lives in the community's other 3幢."""
    estate = Place.objects.create(
        kind=Kind.COMPOUND, parent=world.gh, code="DX", path=f"{world.gh.path}DX/", name="稻香园", name_key="稻香园"
    )
    return Place.objects.create(
        kind=Kind.BUILDING, parent=estate, code="3", path=f"{estate.path}3/", name="3幢", name_key="3幢"
    )


def open_form(world: World, words: str, **more: Any) -> tuple[Finger, str]:
    number = record_sample_voice(world, words, **more).voice.thread.number
    worker = start_as_worker(world)
    worker.open(f"/desk/voice/{number}/?do=open")
    return worker, number


def read_fields(worker: Finger, *names: str) -> list[str]:
    fields = [worker.main.xpath(f".//*[@name='{name}']")[0] for name in names]
    return [(field.value or "").strip() for field in fields]


def follow_link(worker: Finger, label: str) -> None:
    [query] = worker.main.xpath(f".//a[contains(., '{label}')]/@href")
    worker.open(worker.address.partition("?")[0] + query)


def read_as_unit(world: World, number: str) -> str:
    unit = start_as_unit(world)
    unit.open(f"/unit/matter/{number}/")
    return str(unit.main.text_content())


def open_with_text(world: World, text: str, **more: Any) -> str:
    number = record_sample_voice(world, f"{text}，请来看看。", **more).voice.thread.number
    open_sample_matter(world, number, dispatch_text=text)
    return number


def read_text(number: str) -> str:
    return get_dispatch_content(Matter.objects.get(thread__number=number)).text


def test_the_unit_reads_her_words_without_names_doors_and_telephones(world: World) -> None:
    words = f"书记您好！北门进来右手边车棚旁的那盏路灯不亮了，{world.li.name}昨晚摔了一跤。"
    worker, number = open_form(world, words + "我是201的王桂芳，电话13800001111。")

    assert worker.main.xpath(".//blockquote//del/text()") == [world.li.name, "201", "王桂芳", "13800001111"]
    worker.press("受理")

    assert Matter.objects.get().title == "桂花新村社区 路灯不亮"
    assert read_text(number) == "书记您好！北门进来右手边车棚旁的那盏路灯不亮了，某居民昨晚摔了一跤。"
    assert "某居民昨晚摔了一跤" in read_as_unit(world, number)
    assert "摔了一跤" not in Client().get(f"/t/{number}/").text
    assert not Entry.objects.filter(payload__contains="摔了一跤").exists()
    assert is_register_intact()


def test_a_neighbours_name_in_the_title_is_questioned_and_the_text_kept(world: World) -> None:
    worker, _number = open_form(world, "楼道灯不亮了")
    typed = {"title": f"{world.li.name}家门口的灯", "dispatch_text": "灯座也松了", "category": "shared"}

    response = worker.client.post(worker.address, {**typed, "klass": "ordinary"})

    assert list(response.context["form"].errors) == ["title"]
    assert "灯座也松了" in response.text
    assert not Matter.objects.exists()


def test_the_place_is_read_from_her_words(world: World, second_building_three: Place) -> None:
    worker, number = open_form(world, "稻香园三栋二单元四楼的楼道灯不亮了")

    worker.press("受理")

    matter = Matter.objects.get()
    assert (matter.where, matter.place) == ("稻香园3幢二单元四楼", second_building_three)
    assert get_dispatch_content(matter).place == f"{world.gh.name} 稻香园3幢二单元四楼"
    assert "稻香园3幢二单元四楼" in read_as_unit(world, number)


def test_a_typed_building_is_given_its_estate(world: World, second_building_three: Place) -> None:
    Place.objects.filter(pk=second_building_three.pk).update(name="8幢")
    number = record_sample_voice(world).voice.thread.number

    open_sample_matter(world, number, where="8栋东侧")

    assert "稻香园8栋东侧" in read_as_unit(world, number)


@pytest.mark.usefixtures("second_building_three")
def test_between_two_buildings_of_one_number_the_worker_is_asked(world: World) -> None:
    worker, _number = open_form(world, "3幢二单元的楼道灯不亮了")

    assert "原话没有说明是哪一处：桂花新村社区3 幢、稻香园3幢。" in worker.main.text_content()
    worker.press("受理")

    assert get_dispatch_content(Matter.objects.get()).place == f"{world.gh.name} 3幢二单元"


@pytest.mark.parametrize(
    ("words", "more", "reason"),
    [
        ("3幢二单元的楼道灯不亮了", {"words_for_unit": False}, "登记时未告知反映人"),
        ("物业的保安收了钱就放外面的车进来", {}, "可能涉及承办单位自己的人员"),
        ("桂花新村物业的人把楼道灯拆走了", {}, "可能涉及承办单位自己的人员"),
    ],
)
def test_words_that_are_not_filled_in_take_one_more_press(world: World, words: str, more: Any, reason: str) -> None:
    worker, number = open_form(world, words, **more)

    assert read_fields(worker, "dispatch_text") == [""]
    assert "单元" not in read_fields(worker, "where")[0]
    assert reason in worker.main.text_content()

    follow_link(worker, "填入原话")
    worker.press("受理")
    assert read_text(number) == words


def test_the_words_of_the_units_own_employee_are_not_filled_in(world: World) -> None:
    Membership.objects.create(group=world.property, person=world.wang, starts_on=NOON.date())

    worker, _number = open_form(world, "电梯半年没有检修了")

    assert read_fields(worker, "dispatch_text") == [""]


def test_the_worker_does_without_words_and_photo(world: World) -> None:
    worker, number = open_form(world, "修路灯的师傅骂人", photos=[Photo(build_jpeg())])

    follow_link(worker, "不使用原话")
    worker.fill("title", "维修人员服务态度问题")
    worker.press("受理")

    content = get_dispatch_content(Matter.objects.get())
    assert (content.text, content.photos) == ("", [])
    assert "骂人" not in read_as_unit(world, number)


def test_a_confidential_callers_words_cannot_be_filled_in(world: World) -> None:
    worker, number = open_form(world, "3幢楼顶有人搭了鸽棚", confidential=True)

    worker.open(f"/desk/voice/{number}/?do=open&words=use")

    assert read_fields(worker, "title", "dispatch_text", "where") == ["桂花新村社区 公共空间被占用", "", ""]
    assert "该诉求须保密" in worker.main.text_content()
    assert not worker.main.xpath(".//a[contains(@href, 'words=use')]")


@pytest.mark.parametrize(
    ("sent", "status"),
    [({"sends_photos": "on"}, 200), ({}, 404)],
    ids=["ticked", "unticked"],
)
def test_the_photo_goes_to_the_unit_only_if_ticked(world: World, sent: dict[str, str], status: int) -> None:
    worker, number = open_form(world, "楼道灯不亮了", photos=[Photo(build_jpeg())])
    fields = {"title": "楼道灯不亮", "category": "shared", "klass": "ordinary", "ask": "routed"}

    worker.client.post(worker.address, fields | sent)

    unit = start_as_unit(world)
    unit.open(f"/unit/matter/{number}/")
    addresses = set(unit.main.xpath(".//img/@src"))
    address = reverse("voice:her_photo", args=[Attachment.objects.get().uuid])
    assert (address in addresses) == (status == 200)
    assert unit.client.get(address).status_code == status
    assert worker.client.get(address).status_code == 200


def test_the_text_and_photo_are_changed_later(world: World) -> None:
    number = open_with_text(world, "二楼的灯不亮", photos=[Photo(build_jpeg())])
    worker = start_as_worker(world)
    worker.open(f"/desk/matter/{number}/?do=dispatch_text")

    worker.fill(f"text-{number}", "是三楼的灯")
    worker.fill(f"photos-{number}", [])
    worker.press("保存")

    content = get_dispatch_content(Matter.objects.get())
    assert (content.text, content.photos) == ("是三楼的灯", [])
    assert start_as_unit(world).client.get(f"/unit/matter/{number}/?do=dispatch_text").status_code == 404
    assert is_register_intact()


@pytest.mark.parametrize("way", ["erasure", "withdrawal"])
def test_every_version_of_the_text_is_erased_with_the_words(world: World, way: str) -> None:
    number = open_with_text(world, "二楼的灯不亮")
    contents = {number: ReleasedContent("三楼的灯不亮")}
    matters.edit_dispatch_texts(number=number, contents=contents, by=world.worker, now=later(hours=2))

    if way == "erasure":
        erase_voice(Voice.objects.get(), by=SYSTEM, now=later(hours=3))
    else:
        intake.withdraw_voice(number=number, forget=True, by=world.worker, now=later(hours=3))

    assert not Sealed.objects.filter(text__contains="的灯不亮").exists()
    assert is_register_intact()


def test_a_withdrawn_reports_text_is_no_longer_shown(world: World) -> None:
    number = open_with_text(world, "二楼的灯不亮")

    intake.withdraw_voice(number=number, by=world.worker, now=later(hours=3))

    assert read_text(number) == ""


def test_a_later_mark_as_confidential_takes_the_text_from_the_unit(world: World) -> None:
    number = open_with_text(world, "楼顶有人搭了鸽棚")
    ticket = tickets.HotlineTicket("DH1", confidential=True)

    tickets.correct_hotline_ticket(number=number, ticket=ticket, by=world.worker, now=later(hours=3))

    assert "鸽棚" not in read_as_unit(world, number)
    contents = {number: ReleasedContent("王桂芳说楼顶有鸽棚")}
    with pytest.raises(Refusal, match="来电人要求保密"):
        matters.edit_dispatch_texts(number=number, contents=contents, by=world.worker, now=later(hours=4))


def test_a_text_follows_its_report_through_a_merge_and_back(world: World) -> None:
    first = open_with_text(world, "二楼的灯不亮")
    second = open_with_text(world, "开关也坏了", speaker=Speaker(person=world.li))
    step = {"reason": "同一处", "by": world.worker, "now": later(hours=2)}

    matter_merging.merge_matters(number=second, into=first, **step)
    assert read_text(first) == "二楼的灯不亮\n开关也坏了"

    matter_merging.unmerge_matter(number=second, **step)
    assert (read_text(first), read_text(second)) == ("二楼的灯不亮", "开关也坏了")


@pytest.mark.parametrize(("was_told", "text"), [(True, "某居民家门口的扶手断了"), (False, "")])
def test_a_split_off_matter_gets_the_text_of_its_own_report(world: World, text: str, *, was_told: bool) -> None:
    first = open_with_text(world, "二楼的灯不亮")
    second = record_sample_voice(world, "王桂芳家门口的扶手断了", words_for_unit=was_told).voice.thread.number
    step = {"reason": "另一件事", "by": world.worker, "now": later(hours=2)}
    linking.link_voice_to_matter(voice=second, matter=first, **step)
    wording = {"title": "扶手断了", "description": "", "category": "shared", "klass": "ordinary"}

    matter_merging.split_matter(number=first, voices=[second], **wording, **step)

    assert (read_text(first), read_text(second)) == ("二楼的灯不亮", text)
    assert is_register_intact()
