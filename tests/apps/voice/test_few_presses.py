"""The presses that a unit and a worker need from their to-do lists, counted on the pages themselves."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Any

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client
from django.utils import timezone
from lxml import html

from mulin.apps.voice.actions import evaluations, linking
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.group_posts import build_group_chat_posts
from mulin.apps.voice.models import Commitment, Matter, Route
from mulin.core.groups.models import Group
from mulin.core.notifications.models import Notification
from tests.apps.voice.test_finishing import finish_as_unit, list_verbs, promise_as_unit
from tests.apps.voice.test_matter_workflow import is_register_intact, open_sample_matter, record_sample_voice
from tests.apps.voice.test_relayed_answers import create_assigned_matter
from tests.browsers import signed_in
from tests.world import NOON, World, build_jpeg, later


@dataclass
class Finger:
    """Somebody who uses pages as they are; each link, each field filled in and each button is one press."""

    client: Client
    presses: int = 0
    typed: dict[str, Any] = field(default_factory=dict)

    def open(self, address: str) -> None:
        self._show(self.client.get(address, follow=True))

    def follow(self, number: str) -> None:
        self.presses += 1
        links = self.main.xpath(f".//a[contains(@href, '/{number}/')]/@href")
        self.open(links[0])

    def fill(self, name: str, value: Any) -> None:
        assert self.main.xpath(f".//*[@name='{name}']")
        self.presses += 1
        self.typed[name] = value

    def press(self, label: str) -> None:
        self.presses += 1
        [form] = self.main.xpath(f".//form[.//button[normalize-space()='{label}']]")
        values: dict[str, Any] = {}
        for name, value in form.form_values():
            values.setdefault(name, []).append(value)

        action = form.get("action") or self.address
        self._show(self.client.post(action, values | self.typed, follow=True))

    def _show(self, response: Any) -> None:
        self.main = html.fromstring(response.content.decode()).xpath("//main")[0]
        assert response.status_code == 200, self.main.xpath(".//*[contains(@class, 'error')]//text()")
        self.address = response.wsgi_request.get_full_path()


def start_as_unit(world: World) -> Finger:
    unit = Finger(signed_in("unit-gh-property", role=None, place=world.gh))
    unit.open("/unit/")
    return unit


def start_as_worker(world: World) -> Finger:
    worker = Finger(signed_in("gh-worker", "worker", world.gh))
    worker.open("/desk/")
    return worker


def record_evaluation(world: World, voice: str, *, solved: bool) -> Matter:
    answers = {"heard": True, "solved": solved, "satisfied": 3}
    return evaluations.record_evaluation(voice=voice, **answers, how="phone", by=world.callback, now=later(hours=6))


@pytest.mark.main_path("basics")
@pytest.mark.parametrize("promises", [(), ("换灯",), ("换灯", "修扶手")])
def test_the_unit_finishes_in_four_presses(world: World, promises: tuple[str, ...]) -> None:
    number = create_assigned_matter(world)
    for promise_text in promises:
        promise_as_unit(world, number, promise_text)
    unit = start_as_unit(world)

    unit.follow(number)
    unit.fill("photos", SimpleUploadedFile("after.jpg", build_jpeg()))
    unit.fill("text", "已更换灯泡")
    unit.press("办结")

    assert unit.presses == 4
    assert Matter.objects.get().phase == "done"
    assert Commitment.objects.count() == len(promises)
    assert is_register_intact()


def test_the_unit_finishes_again_after_not_solved(world: World) -> None:
    number = create_assigned_matter(world)
    finish_as_unit(world, number)
    record_evaluation(world, number, solved=False)
    unit = start_as_unit(world)

    unit.follow(number)
    unit.fill("without_photo", "on")
    unit.fill("text", "换了灯座")
    unit.press("办结")

    # "Not solved" escalates the matter to the committee, but the unit that did the work may still finish it. It does so
    # without a promise, and `Commitment.objects` hides such work.
    matter = Matter.objects.get()
    assert (matter.phase, matter.round, matter.holder) == ("done", 2, world.committee)
    assert Commitment.with_unpromised.get(round=2).owner == world.property

    other_unit = signed_in("unit-water", role=None, place=world.gh)
    assert other_unit.get(f"/unit/matter/{number}/").status_code == 404
    assert is_register_intact()


def test_a_worker_enters_the_units_report_with_who_said_so(world: World) -> None:
    number = create_assigned_matter(world)
    worker = start_as_worker(world)
    worker.open(f"/desk/matter/{number}/?do=deliver")

    worker.fill("without_photo", "on")
    worker.fill("text", "已更换灯泡")
    worker.fill("told_by", "duty")
    worker.fill("told_at", "2026-03-03T09:00")
    worker.press("办结")

    delivered_at = timezone.localtime(Commitment.with_unpromised.get().delivered_at)
    assert f"{delivered_at:%Y-%m-%dT%H:%M}" == "2026-03-03T09:00"
    assert "accepted" not in list_verbs(number)


def test_a_worker_need_not_say_who_reported_work_of_today(world: World) -> None:
    number = create_assigned_matter(world)
    worker = start_as_worker(world)
    worker.open(f"/desk/matter/{number}/?do=deliver")

    worker.fill("without_photo", "on")
    worker.fill("text", "已更换灯泡")
    worker.fill("told_by", "")
    worker.press("办结")

    assert Matter.objects.get().phase == "done"


def test_an_earlier_hour_of_today_needs_somebody_who_said_so(world: World, time_machine) -> None:
    number = create_assigned_matter(world)
    time_machine.move_to("2026-03-03 15:00 +0800")
    typed = {"without_photo": "on", "text": "已更换灯泡", "told_by": "", "told_at": "2026-03-03 09:00"}

    response = signed_in("gh-worker", "worker", world.gh).post(f"/desk/matter/{number}/?do=deliver", typed)

    errors = response.context["form"].errors
    assert "told_by" in errors
    assert "told_at" not in errors
    assert Matter.objects.get().phase != "done"


def test_a_worker_accepts_a_plain_report_in_two_presses(world: World) -> None:
    route = {"place": world.gh, "place_path": world.gh.path, "category": "shared", "source": "物业合同"}
    Route.objects.create(**route, unit=world.property, starts_on=NOON.date(), set_by="system", set_at=NOON)
    number = record_sample_voice(world, "我是王桂芳，电话13800001111，3幢201门口的楼道灯又不亮了").voice.thread.number
    worker = start_as_worker(world)

    worker.follow(number)
    assert "按分工表由桂花新村物业承办；" in worker.main.text_content()
    worker.press("受理")

    matter = Matter.objects.get()
    assert worker.presses == 2
    assert (matter.title, matter.description, matter.klass) == ("3 幢 楼道灯不亮", "", "ordinary")
    assert (matter.phase, matter.holder) == ("asked", world.property)


def test_the_title_of_a_long_letter_names_its_category(world: World) -> None:
    letter = "交房两年还办不下房产证，我们找过开发商很多次。" * 9 + "楼道灯也不亮。"
    number = record_sample_voice(world, letter).voice.thread.number
    worker = start_as_worker(world)

    worker.follow(number)

    title_field = worker.main.xpath(".//input[@name='title']")[0]
    assert title_field.value == "桂花新村社区 拆迁安置问题"


def test_a_smell_of_gas_is_proposed_as_urgent(world: World) -> None:
    number = record_sample_voice(world, "12幢楼道里煤气味很重").voice.thread.number
    worker = start_as_worker(world)

    worker.open(f"/desk/voice/{number}/?do=open")
    worker.press("受理")

    assert Matter.objects.values_list("title", "klass", "category").get() == (
        "12幢 燃气问题",
        "danger",
        "utilities",
    )


def test_the_title_of_a_personal_matter_names_no_building(world: World) -> None:
    number = record_sample_voice(world, "3幢的独居老人张阿婆想申请低保和送餐").voice.thread.number
    worker = start_as_worker(world)

    worker.follow(number)

    assert worker.main.xpath(".//input[@name='title']/@value") == ["桂花新村社区 住户家中的事"]


def test_before_any_unit_exists_the_page_says_what_comes_first(world: World) -> None:
    number = record_sample_voice(world).voice.thread.number
    Group.objects.update(ended_on=NOON.date())
    worker = start_as_worker(world)

    for query in ("", "?do=open"):
        worker.open(f"/desk/voice/{number}/{query}")
        assert "请管理员填写承办单位" in worker.main.text_content()


def test_with_a_committee_but_no_office_a_report_is_accepted_and_assigned(world: World) -> None:
    number = record_sample_voice(world).voice.thread.number
    Group.objects.filter(pk=world.office.pk).update(ended_on=NOON.date())
    worker = start_as_worker(world)

    worker.follow(number)
    worker.press("受理")
    worker.open(f"/desk/matter/{number}/?do=ask")

    assert Matter.objects.get().holder == world.committee


@pytest.mark.parametrize("description", ["", "楼道灯不亮"], ids=["none", "stored_by_an_earlier_version"])
def test_the_title_is_printed_once_and_the_picture_says_what_was_done(world: World, description: str) -> None:
    number = record_sample_voice(world).voice.thread.number
    open_sample_matter(world, number, title="楼道灯不亮", description=description)
    finish_as_unit(world, number, text="已更换灯泡")
    matter = record_evaluation(world, number, solved=True)
    passer_by = Finger(Client())

    passer_by.open(f"/t/{number}/")
    [post] = build_group_chat_posts(matter.thread, later(hours=7))  # the content of the picture for a group chat

    header_text = passer_by.main.xpath("string(.//h1/..)")
    assert header_text.count("楼道灯不亮") == 1
    assert post.text == ""
    assert post.facts[-1] == ("办理情况", "已更换灯泡")


@pytest.mark.parametrize("solved", [True, False])
def test_speaker_is_not_notified_of_a_verdict_just_given(world: World, *, solved: bool) -> None:
    first_number = create_assigned_matter(world)
    second_number = record_sample_voice(world, speaker=Speaker(person=world.li)).voice.thread.number
    linking.link_voice_to_matter(
        voice=second_number, matter=first_number, reason="同一件", by=world.worker, now=later(hours=2)
    )
    finish_as_unit(world, first_number)
    record_evaluation(world, first_number, solved=solved)

    record_evaluation(world, second_number, solved=solved)

    # `about` is the matter, which has the first voice's number, and `number` is the recipient's own voice.
    pending_notifications = Notification.objects.filter(about=first_number, done_at=None)
    assert list(pending_notifications.values_list("number", flat=True)) == [first_number]
