"""The link with which a unit opens one matter without a login."""

from __future__ import annotations

import logging
import re
from datetime import date, datetime
from typing import Any
from uuid import UUID

import pytest
from django.test import Client
from django.utils import timezone
from pytest_django import Settings
from time_machine import TimeMachineFixture

from mulin.apps.voice.actions import assistance, evaluations, intake, link_revocation, matters, unit_actions
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.actions.photos import Photo
from mulin.apps.voice.dispatch_links import build_dispatch_url, build_link_viewer, compute_link_mac, get_dispatch_token
from mulin.apps.voice.models import Assistance, Commitment, Dispatch, Matter, Voice
from mulin.apps.voice.queries.timeline import build_thread_history
from mulin.apps.voice.rules.appointments import list_next_slots
from mulin.core.access.actor_names import get_actor_names_with_residents
from mulin.core.access.models import Look
from mulin.core.dates import ZONE, to_deadline_day
from mulin.core.groups.models import Group
from mulin.core.notifications.models import Notification
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from mulin.core.places.queries import clear_community_cache
from mulin.core.records import checks
from mulin.core.records.models import Attachment, Entry, Restore
from mulin.core.refusals import Refusal
from tests.browsers import signed_in
from tests.browsing import Page
from tests.new_street import build_photo
from tests.world import NOON, World, build_jpeg, later

TITLE = "3幢门口的下水道堵了"
DISPATCH_TEXT = "污水漫到路上，老人容易滑倒。"
RESIDENT_PHONE = "00000001001"
WECHAT = {"User-Agent": "Mozilla/5.0 (Linux; Android 13) MicroMessenger/8.0.50", "Accept-Language": "zh-CN"}


def open_matter(world: World, **consents: Any) -> str:
    """Record a report with a photo, hand its matter to the property firm, and return the number."""
    receipt = intake.record_voice(
        words="我是王桂芳，下水道堵了",
        channel="counter",
        place=world.door,
        speaker=Speaker(person=world.wang),
        photos=[Photo(build_jpeg())],
        words_for_unit=True,
        by=world.worker,
        now=NOON,
        **consents,
    )
    number = receipt.voice.thread.number
    matters.open_matter(
        number=number,
        title=TITLE,
        description="",
        category="shared",
        klass="ordinary",
        ask=world.property,
        dispatch_text=DISPATCH_TEXT,
        by=world.worker,
        now=NOON,
    )
    return number


@pytest.fixture
def number(world: World, time_machine: TimeMachineFixture) -> str:
    time_machine.move_to(later(minutes=1), tick=True)
    Place.objects.filter(pk=world.gh.pk).update(phone="000-87654321")
    clear_community_cache()
    return open_matter(world, unit_may_call=True)


def get_link(unit: Group) -> str:
    return f"/j/{get_dispatch_token(Dispatch.objects.filter(unit=unit).earliest('pk'))}"


def open_link(link: str) -> Page:
    return Page(Client(headers=WECHAT), link)


def list_buttons(page: Page) -> list[str]:
    return [link.text_content().strip() for link in page.main.xpath('.//nav[@class="job__keys"]/a')]


def read_history() -> list[tuple[str, str, str]]:
    return [(line.who, line.what, line.text) for line in build_thread_history(Matter.objects.get().thread)]


def read_phase_and_deadline() -> tuple[str, date]:
    matter = Matter.objects.get()
    assert matter.due_at is not None
    return matter.phase, to_deadline_day(matter.due_at)


def assert_register_agrees() -> None:
    assert not list(checks.run_integrity_checks())


def test_the_link_is_short_stays_the_same_and_is_not_stored(world: World, number: str, settings: Settings) -> None:
    settings.MULIN_ORIGIN = "https://mulin.example.cn"
    url = build_dispatch_url(Dispatch.objects.get())

    assert re.fullmatch(r"https://mulin\.example\.cn/j/[A-Za-z0-9]{8}", url)
    assert build_dispatch_url(Dispatch.objects.get()) == url
    assert url[-8:] not in f"{Dispatch.objects.values().get()}{list(Entry.objects.values())}"


def test_an_office_computer_has_no_link_to_give(world: World, number: str, settings: Settings) -> None:
    settings.MULIN_ORIGIN = "http://192.168.1.5:8000"
    settings.MULIN_PRIVATE_HOSTS = ["192.168.1.5"]
    settings.MULIN_PUBLIC_ORIGIN = ""

    assert build_dispatch_url(Dispatch.objects.get()) == ""


def test_a_link_outlives_a_change_of_the_secret_key(world: World, number: str, settings: Settings) -> None:
    link = get_link(world.property)
    settings.SECRET_KEY_FALLBACKS = [settings.SECRET_KEY]
    settings.SECRET_KEY = "another key " * 5

    assert get_link(world.property) == link
    assert DISPATCH_TEXT in open_link(link).text


def test_opening_shows_the_job_and_proves_delivery_without_accepting(world: World, number: str) -> None:
    page = open_link(get_link(world.property) + "。")

    assert f"派给桂花新村物业 · {number} {TITLE}" in page.text
    assert "3月9日（星期一）前完成 剩 7 天" in page.text
    assert DISPATCH_TEXT in page.text
    assert list_buttons(page) == ["已完成", "约时间", "不归我们"]
    assert page.main.xpath('.//a[normalize-space()="打给社区"]/@href') == ["tel:00087654321"]
    assert "王桂芳" not in page.content.decode()
    assert RESIDENT_PHONE not in page.content.decode()
    assert Dispatch.objects.get().proof == "opened"
    assert Matter.objects.get().phase == "asked"


def test_the_link_stays_out_of_logs_caches_and_search_engines(
    world: World, number: str, caplog: pytest.LogCaptureFixture, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(logging.getLogger("mulin.request"), "handlers", [caplog.handler])
    with caplog.at_level(logging.INFO, logger="mulin.request"):
        page = open_link(get_link(world.property))

    assert {(line["route"], line["path"]) for line in map(vars, caplog.records)} == {("voice:job", "")}
    assert "no-store" in page.response["Cache-Control"]
    assert "noindex" in page.response["X-Robots-Tag"]
    assert page.response["Referrer-Policy"] == "same-origin"
    assert not page.tree.xpath('//meta[@property="og:url"]')


@pytest.mark.parametrize(
    "headers",
    [
        {"User-Agent": "DingTalkBot-LinkService/1.0"},
        {"User-Agent": "Go-http-client/1.1"},
        {"User-Agent": WECHAT["User-Agent"]},
        {**WECHAT, "User-Agent": "Mozilla/5.0 (Macintosh) Safari/601.2.4 facebookexternalhit/1.1 Twitterbot/1.0"},
        {**WECHAT, "Sec-Purpose": "prefetch"},
        {**WECHAT, "Sec-Fetch-Mode": "cors"},
    ],
)
def test_a_preview_gets_only_the_title_and_is_no_delivery(world: World, number: str, headers: dict[str, str]) -> None:
    preview = Page(Client(headers=headers), get_link(world.property))

    assert preview.text == f"{TITLE} 查看派单"
    assert Dispatch.objects.get().delivered_at is None

    assert DISPATCH_TEXT in preview.press("查看派单").text  # a person who was taken for a program
    assert Dispatch.objects.get().proof == "opened"


def test_a_worker_who_tries_the_link_neither_delivers_nor_answers(world: World, number: str) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    page = Page(worker, get_link(world.property))

    assert "这是单位看到的页面" in page.text
    assert list_buttons(page) == []
    assert worker.post(page.url, {"do": "done"}).status_code == 404
    assert Dispatch.objects.get().delivered_at is None


def test_wrong_links_are_limited_and_right_ones_do_not_count(
    world: World, number: str, time_machine: TimeMachineFixture
) -> None:
    link = get_link(world.property)
    assert {open_link(f"/j/wrong{n:03d}").status for n in range(29)} == {404}
    assert [open_link(link).status for _n in range(2)] == [200, 200]

    assert open_link("/j/wrong999").status == 404
    assert open_link(link).status == 429

    time_machine.move_to(later(minutes=15))
    assert open_link(link).status == 200


def test_done_needs_nothing_typed_and_a_second_press_stores_nothing(world: World, number: str) -> None:
    page = open_link(get_link(world.property))
    page.press("告知社区")
    after = page.press("告知社区")

    assert "已告知社区，谢谢您" in after.text
    assert "没有保存" not in after.text
    assert read_history()[-1] == ("桂花新村物业（通过链接）", "已办好，请反映人评价", "已处理完毕。")
    assert Entry.objects.get(verb="delivered").actor == f"link:{world.property.uuid}"
    assert list_buttons(after) == []


def test_done_is_taken_back_with_its_photo_and_can_be_said_again(world: World, number: str) -> None:
    done = open_link(get_link(world.property)).press("告知社区", text="已疏通。", photos=build_photo(colour="blue"))
    assert Attachment.objects.get(role="after").audience == Attachment.PUBLIC

    again = done.press("撤回")
    assert "已不能撤回" not in done.press("撤回").text
    assert read_phase_and_deadline() == ("asked", date(2026, 3, 9))
    assert Attachment.objects.get(role="after").audience == Attachment.STAFF

    again.press("告知社区")
    assert Matter.objects.get().phase == "done"
    assert_register_agrees()


@pytest.mark.parametrize(
    ("hour", "expected_codes"),
    [
        (10, ["2026-03-02/morning", "2026-03-02/afternoon", "2026-03-03/morning"]),
        (11, ["2026-03-02/afternoon", "2026-03-03/morning", "2026-03-03/afternoon"]),
        (16, ["2026-03-02/afternoon", "2026-03-03/morning", "2026-03-03/afternoon"]),
        (17, ["2026-03-02/evening", "2026-03-03/morning", "2026-03-03/afternoon"]),
    ],
)
def test_the_offered_times_are_still_ahead(hour: int, expected_codes: list[str]) -> None:
    assert [slot.code for slot in list_next_slots(datetime(2026, 3, 2, hour, 59, tzinfo=ZONE))] == expected_codes


def test_an_appointment_is_a_commitment_and_can_be_changed(world: World, number: str) -> None:
    page = open_link(get_link(world.property))
    page.press("约在这个时间", **page.choose("明天上午"))
    page = page.press("约在这个时间", **page.choose("明天上午"))

    assert "已约 3月3日（星期二）上午" in page.text
    assert list_buttons(page) == ["已完成", "改时间", "不归我们"]
    assert Commitment.objects.values_list("what", "due_on").get() == ("约在3月3日上午上门", date(2026, 3, 3))

    page = page.press("约在这个时间", **page.choose("明天下午"))
    assert "已约 3月3日（星期二）下午" in page.text

    page = page.press("约在这个时间", **page.choose("今天下午"))
    assert "已约 3月2日（星期一）下午" in page.text

    assert "已约 3月3日（星期二）下午" in page.press("撤回").text
    assert_register_agrees()


@pytest.mark.parametrize(("day", "requested_day"), [("2026-03-09", None), ("2026-03-10", date(2026, 3, 10))])
def test_a_day_after_the_deadline_waits_for_the_community(
    world: World, number: str, day: str, requested_day: date | None
) -> None:
    page = open_link(get_link(world.property))
    assert "晚于3月9日，需要社区同意" in page.text
    page = page.press("约在这个时间", slot="other", day=day)

    assert read_phase_and_deadline() == ("promised", date(2026, 3, 9))
    assert Matter.objects.get().proposal == requested_day
    assert ("想约在3月10日，等社区同意" in page.text) == bool(requested_day)


def test_a_worker_records_that_a_unit_declined_after_it_came_to_look(world: World, number: str) -> None:
    open_link(get_link(world.property)).press("约在这个时间", slot="other", day="2026-03-03")
    desk = Page(signed_in("gh-worker", "worker", world.gh), f"/desk/matter/{number}/")

    desk.follow("退单").press("退单", text="是市政的管道", told_by="负责人")

    assert read_phase_and_deadline() == ("returned", date(2026, 3, 9))
    assert_register_agrees()


def test_an_appointment_taken_back_leaves_no_commitment_and_no_message(world: World, number: str) -> None:
    open_link(get_link(world.property)).press("约在这个时间", slot="other", day="2026-03-20").press("撤回")

    assert read_phase_and_deadline() == ("asked", date(2026, 3, 9))
    assert Matter.objects.get().proposal is None
    assert not Commitment.objects.exists()
    assert [what for _who, what, _text in read_history()[-2:]] == [
        "已安排桂花新村物业办理",
        "更正：撤回所报的时间，按原期限继续办理",
    ]
    assert not Notification.objects.filter(done_at=None, text__contains="上门").exists()
    assert_register_agrees()


@pytest.mark.parametrize(
    ("typed", "message"),
    [
        ({"do": "when", "slot": "other"}, "请选择日期"),
        ({"do": "when", "slot": "2026-03-01/morning"}, "3月1日已过"),
        ({"do": "when", "slot": "soon"}, "需要修改"),
        ({"do": "return", "why": "other"}, "请写明原因"),
        ({"do": "done", "text": "长" * 301}, "需要修改"),
    ],
)
def test_a_mistake_opens_its_sheet_again(world: World, number: str, typed: dict[str, str], message: str) -> None:
    page = Page(Client(), get_link(world.property), typed)

    (sheet,) = page.main.xpath('.//section[contains(@class, "is-open")]')
    assert (page.status, sheet.get("id")) == (422, typed["do"])
    assert message in sheet.text_content()
    assert Matter.objects.get().phase == "asked"


@pytest.mark.parametrize(("has_appointment", "phase"), [(False, "asked"), (True, "promised")])
def test_returning_ends_the_link_and_can_be_taken_back_from_it(
    world: World, number: str, *, has_appointment: bool, phase: str
) -> None:
    page = open_link(get_link(world.property))
    if has_appointment:
        page = page.press("约在这个时间")
    page.press("退回这件事", text="市政管道，请找城管科")
    returned = page.press("退回这件事", text="市政管道，请找城管科")

    assert returned.text.startswith("刚才已提交成功，未重复保存。 已退回，谢谢您")
    assert DISPATCH_TEXT not in returned.text
    assert read_history()[-1][2] == "不在服务范围。市政管道，请找城管科"
    assert not Commitment.objects.filter(dropped_at=None).exists()
    assert read_phase_and_deadline() == ("returned", date(2026, 3, 9))
    assert_register_agrees()

    assert DISPATCH_TEXT in returned.press("撤回").text
    assert Matter.objects.values_list("phase", "holder").get() == (phase, world.property.pk)
    assert Commitment.objects.filter(dropped_at=None).exists() == has_appointment
    assert_register_agrees()


def test_a_name_and_a_telephone_in_an_answer_reach_only_the_community(world: World, number: str) -> None:
    open_link(get_link(world.property)).press("告知社区", text="已疏通，王桂芳在场，有事打13800000002")

    _who, _what, public_text = read_history()[-1]
    assert "已疏通" in public_text
    assert "王桂芳" not in public_text
    assert "13800000002" not in public_text
    assert "13800000002" in Matter.objects.values_list("withheld_text__text", flat=True).get()


def test_a_unit_that_finds_gas_is_told_whom_to_ring_and_an_old_link_is_not(
    world: World, number: str, time_machine: TimeMachineFixture
) -> None:
    link = get_link(world.property)
    returned = open_link(link).press("退回这件事", why="other", text="到现场发现是燃气管漏气，煤气味很重")

    assert "tel:119" in returned.main.xpath(".//a/@href")
    assert Voice.objects.get().danger == "gas"

    time_machine.move_to(later(minutes=15))
    assert "燃气" not in open_link(link).text


def test_a_promise_of_the_result_still_cannot_be_returned(world: World, number: str) -> None:
    unit_actions.make_commitment(number=number, what="疏通", due=date(2026, 3, 4), by=world.unit, now=NOON)

    assert list_buttons(open_link(get_link(world.property))) == ["已完成", "改时间", "反馈进展"]


@pytest.mark.parametrize("is_reassigned", [False, True])
def test_a_return_stands_after_ten_minutes_or_a_reassignment(
    world: World, number: str, time_machine: TimeMachineFixture, *, is_reassigned: bool
) -> None:
    returned = open_link(get_link(world.property)).press("退回这件事")
    if is_reassigned:
        matters.assign_matter_to_unit(number=number, unit=world.water, by=world.clerk, now=timezone.now())
    else:
        time_machine.move_to(later(minutes=12))

    refused = returned.send(do="back")
    assert refused.status == 410
    assert "已不能撤回" in refused.text
    assert Matter.objects.get().holder != world.property


@pytest.mark.parametrize(
    ("ending", "reason"),
    [
        ("reassigned", "不用去了 已改由自来水营业所办。"),
        ("closed", "不用去了 居民已确认解决"),
        ("revoked", ""),
    ],
)
def test_a_dead_link_shows_a_telephone_and_at_most_the_title_and_why(
    world: World, number: str, ending: str, reason: str
) -> None:
    link = get_link(world.property)
    page = open_link(link)
    (photo_url,) = page.main.xpath(".//img/@src")

    arguments: dict[str, Any] = {"by": world.colleague, "now": later(minutes=2)}
    if ending == "reassigned":
        matters.assign_matter_to_unit(number=number, unit=world.water, **arguments)
    elif ending == "revoked":
        link_revocation.revoke_dispatch_link(number=number, unit=world.property, **arguments)
    else:
        page.press("告知社区")
        evaluations.record_evaluation(voice=number, heard=True, solved=True, satisfied=5, how="phone", **arguments)
    entry_count = Entry.objects.count()

    dead = open_link(link)
    assert dead.status == 410
    assert dead.text.startswith(f"{TITLE} {number} {reason}" if reason else "这个链接已不能使用")
    assert dead.main.xpath(".//a/@href") == ["tel:00087654321"]
    assert (TITLE in dead.content.decode()) == bool(reason)
    assert DISPATCH_TEXT not in dead.content.decode()
    assert page.open(photo_url).status == 404
    for answer in ("done", "call", "back"):
        assert Page(Client(), link, {"do": answer, "step": "delivered_0"}).status == 410
    assert (Entry.objects.count(), Look.objects.count()) == (entry_count, 0)


def test_a_link_from_the_lost_hours_is_not_made_again(world: World, number: str) -> None:
    backed_up_dispatch = Dispatch.objects.get()
    link_revocation.replace_dispatch_link(Dispatch.objects.get())
    lost_link = get_link(world.property)

    Restore.objects.create(backed_up_at=NOON, restored_at=NOON, seq=1, skipped=10_000, last_year=NOON.year)
    link_revocation.replace_dispatch_link(backed_up_dispatch)

    assert open_link(lost_link).status == 404
    assert open_link(get_link(world.property)).status == 200


def test_a_worker_stops_a_link_and_makes_a_new_one(world: World, number: str) -> None:
    old_link = get_link(world.property)
    desk = Page(signed_in("gh-worker", "worker", world.gh), f"/desk/matter/{number}/")

    desk = desk.follow("停用链接").press("停用链接")
    assert "已停用桂花新村物业的答复链接" in desk.text
    assert open_link(old_link).status == 410

    form = desk.follow("生成新链接")
    assert "持有链接的人都能代表该单位答复" in form.text
    form.press("生成新链接")
    desk = form.press("生成新链接")

    assert Dispatch.objects.get().link_serial == 2
    assert get_link(world.property) in desk.text
    assert DISPATCH_TEXT in open_link(get_link(world.property)).text
    assert open_link(old_link).status == 404


def test_a_link_opens_no_other_matter_of_its_unit(world: World, number: str) -> None:
    other_number = open_matter(world)
    own_photo, other_photo = Attachment.objects.order_by("pk")
    link = get_link(world.property)
    page = open_link(link)

    assert page.open(f"{link}/{own_photo.uuid}/").response["Content-Type"] == "image/jpeg"
    assert page.open(f"{link}/{other_photo.uuid}/").status == 404
    assert page.open(f"/say/photo/{own_photo.uuid}/").status == 404
    assert page.open(f"/unit/matter/{other_number}/").url.startswith("/in/")


def test_the_holder_of_a_link_cannot_judge(world: World, number: str) -> None:
    Voice.objects.update(speaker=None, speaker_group=world.property)  # the firm reported it itself
    open_link(get_link(world.property)).press("告知社区")

    with pytest.raises(Refusal):
        evaluations.record_evaluation(
            voice=number,
            heard=True,
            solved=True,
            satisfied=5,
            how="card",
            by=build_link_viewer(Dispatch.objects.get()),
            now=timezone.now(),
        )
    assert Matter.objects.get().phase == "done"


def test_ringing_the_resident_is_logged_and_then_shows_the_number(world: World, number: str) -> None:
    page = open_link(get_link(world.property)).press("打给居民")

    look = Look.objects.get()
    assert f"tel:{RESIDENT_PHONE}" in page.main.xpath(".//a/@href")
    assert (look.subject, look.field, look.purpose) == (world.wang.uuid, "phone", number)
    assert get_actor_names_with_residents([look.viewer])[look.viewer] == "桂花新村物业（通过链接）"


@pytest.mark.parametrize("obstacle", ["no consent", "confidential", "withdrawn", "dead"])
def test_the_number_is_withheld(world: World, number: str, obstacle: str) -> None:
    if obstacle == "no consent":
        Voice.objects.update(unit_may_call=False)
    elif obstacle == "confidential":
        Voice.objects.update(confidential=True)
    elif obstacle == "withdrawn":
        intake.withdraw_voice(number=number, by=world.worker, now=NOON)
    else:
        Person.objects.filter(pk=world.wang.pk).update(left_on=date(2026, 3, 2))

    page = Page(Client(), get_link(world.property), {"do": "call"})
    assert "如需联系居民，请通过社区" in page.text
    assert "打给居民" not in page.text
    assert RESIDENT_PHONE not in page.content.decode()
    assert not Look.objects.exists()


def test_an_assisting_unit_reports_only_on_its_part(world: World, number: str) -> None:
    assistance.add_assisting_unit(number=number, unit=world.water, text="查一下水管", by=world.worker, now=NOON)
    page = open_link(get_link(world.water))

    assert "办理要求： 查一下水管" in page.text
    assert list_buttons(page) == ["已完成", "反馈进展"]
    assert "没有保存" in Page(Client(), page.url, {"do": "return", "why": "area"}).text

    done = page.press("告知社区")
    assert "贵单位的部分已完成" in done.text
    assert (Assistance.objects.get().done, Matter.objects.get().phase) == (True, "asked")

    done.press("撤回")
    assert not Assistance.objects.get().done
    assert_register_agrees()


@pytest.mark.parametrize(("button", "is_taken"), [("告知社区", True), ("退回这件事", False)])
def test_a_unit_answers_a_handover_and_takes_that_back(
    world: World, number: str, button: str, *, is_taken: bool
) -> None:
    unit_actions.accept_matter(number=number, by=world.unit, now=NOON)
    unit_actions.propose_matter_handover(number=number, unit=world.water, text="", by=world.unit, now=NOON)
    page = open_link(get_link(world.water))
    assert list_buttons(page) == ["我们接手", "不归我们"]

    answered = page.press(button)
    assert Matter.objects.get().holder == (world.water if is_taken else world.property)

    assert list_buttons(answered.press("撤回")) == ["我们接手", "不归我们"]
    assert_register_agrees()


def test_a_typed_code_opens_the_link_and_wrong_ones_are_limited(world: World, number: str) -> None:
    token = get_dispatch_token(Dispatch.objects.get())
    form = open_link("/j/")
    assert DISPATCH_TEXT in form.submit(code=f" {token[:4]} {token[4:]}。").text

    refused = form.send(code="AAAAAAAA")
    assert "没有找到这个派单码" in refused.text
    assert refused.main.xpath('.//input[@name="code"]/@value') == ["AAAAAAAA"]

    for _attempt in range(29):
        form.send(code="AAAAAAAA")
    assert DISPATCH_TEXT not in form.send(code=token).text


def test_new_codes_have_no_look_alikes_and_earlier_ones_can_still_be_copied(settings: Settings) -> None:
    settings.SECRET_KEY = "made-up"
    dispatch = Dispatch(uuid=UUID(int=1), link_mac="1da04094ad61ea0be9a178742c0b5dd3f31884098577f21ea1bc8cc7aa1c7e8e")
    assert get_dispatch_token(dispatch) == "yus9kTY5"

    for serial in range(2, 30):
        dispatch.link_serial = serial
        dispatch.link_mac = compute_link_mac(dispatch)
        assert re.fullmatch("[a-km-zA-HJ-NP-Z2-9]{8}", get_dispatch_token(dispatch))
