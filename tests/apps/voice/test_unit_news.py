"""A unit is told of each change in its matter, once, in the way that the job went; and its page shows it first.

`NOON` is on Monday 2 March 2026. The firm is `world.property`; `Firm` is its phone.
"""

from __future__ import annotations

import json
import re
from collections.abc import Callable
from datetime import date, datetime
from pathlib import Path
from typing import Any

import pytest
from django.test import Client
from django.utils import timezone

from mulin.apps.voice.actions import (
    assistance,
    attention,
    evaluations,
    finishing,
    intake,
    linking,
    location,
    matter_corrections,
    matter_merging,
    matters,
    reminders,
    unit_actions,
    unit_contacts,
    voice_corrections,
    withdrawals,
)
from mulin.apps.voice.actions.dispatch_backfill import backfill_dispatch_facts
from mulin.apps.voice.actions.dispatch_texts import ReleasedContent
from mulin.apps.voice.actions.overdue_notices import notify_of_overdue_matters
from mulin.apps.voice.actions.photos import Photo
from mulin.apps.voice.models import Dispatch, Matter, UnitContact, Voice
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.notifications.gateways import aliyun
from mulin.core.records import checks
from mulin.core.records.models import Attachment
from tests.apps.voice.test_dispatch_link import open_link
from tests.apps.voice.test_dispatches import Aliyun, list_tasks, open_page, run_jobs
from tests.browsers import signed_in
from tests.browsing import Page
from tests.world import NOON, World, build_jpeg, later

MOBILE = "13800000316"
TITLE = "车库水管滴水"
CALL = "voice.dispatch_call"


class Firm:
    """The text messages that have left, read as they arrive."""

    def __init__(self, outbox: Path) -> None:
        self.outbox = outbox
        self.link = ""
        self.numbers: list[str] = []

    def read(self) -> list[str]:
        """Send what is due, and return the texts that are new, without their links."""
        run_jobs(timezone.now())
        texts = []
        for path in sorted(self.outbox.glob("*.json"), key=lambda path: path.stat().st_mtime_ns):
            message = json.loads(path.read_text("utf-8"))
            path.unlink()
            if "请立即打开待办" in message["text"]:  # the duty worker's alarm
                continue
            if link := re.search(r"/j/\w+", message["text"]):
                self.link = link[0]
            self.numbers.append(message["to"])
            texts.append(re.sub(r"(打开链接查看和反馈，无需登录：)?https://\S+", "", message["text"]))
        return texts

    def open(self) -> Page:
        return open_link(self.link)


@pytest.fixture
def firm(world: World, time_machine: Any, settings: Any, tmp_path: Path) -> Firm:
    time_machine.move_to(NOON, tick=False)
    settings.HOME = tmp_path
    settings.MULIN_ORIGIN = "https://baiguo.example"
    settings.MULIN_SMS = "file"
    UnitContact.objects.create(unit=world.property, mobile=MOBILE)
    return Firm(tmp_path / "outbox" / "sms")


@pytest.fixture
def worker(world: World) -> Client:
    return signed_in("gh-worker", "worker", world.gh)


@pytest.fixture
def number(world: World, firm: Firm) -> str:
    """A matter that the firm was sent and has opened."""
    number = assign(world)
    firm.read()
    firm.open()
    return number


def report(world: World, words: str = "车库的水管在滴水", **options: Any) -> str:
    receipt = intake.record_voice(
        by=Viewer(), words=words, channel="web", place=world.gh, words_for_unit=True, now=timezone.now(), **options
    )
    return receipt.voice.thread.number


def assign(world: World, unit: Group | None = None, title: str = TITLE, **options: Any) -> str:
    number = report(world, **options)
    wording = {"title": title, "description": "", "category": "shared", "klass": "ordinary", "where": "3幢车库"}
    matters.open_matter(number=number, ask=unit or world.property, by=world.worker, now=timezone.now(), **wording)
    return number


def as_worker(world: World, number: str) -> dict[str, Any]:
    return {"number": number, "by": world.worker, "now": timezone.now()}


def as_speaker(number: str) -> dict[str, Any]:
    return {"by": Viewer(slips=frozenset({number})), "now": timezone.now()}


def move(world: World, number: str, where: str) -> None:
    matter = Matter.objects.get(thread__number=number)
    wording = {"title": matter.title, "description": "", "where": where, "based_on": matter.version}
    matters.edit_matter_text(**as_worker(world, number), **wording)


def add_words(number: str, words: str) -> None:
    intake.add_voice_supplement(number=number, words=words, for_unit=True, **as_speaker(number))


def reject_result(number: str) -> None:
    answers: dict[str, Any] = {"heard": True, "solved": False, "satisfied": 1, "how": "slip", "for_unit": True}
    evaluations.record_evaluation(voice=number, comment="第二天又滴了", **answers, **as_speaker(number))


def book_tomorrow(firm: Firm) -> None:
    page = firm.open()
    page.press("约在这个时间", **page.choose("明天上午"))


def read_changes(page: Page) -> str:
    return " ".join(" ".join(page.main.xpath('.//section[@id="changes"]//text()')).split())


def list_keys(page: Page) -> list[str]:
    return [
        key.text_content().strip() for key in page.main.xpath('.//nav[@class="job__keys"]//*[self::a or self::button]')
    ]


def list_calls(world: World, now: datetime) -> list[str]:
    return [name for name in list_tasks(world.worker, now) if "dispatch" in name]


def test_a_corrected_place_is_sent_and_stands_first_until_a_key_is_pressed(
    world: World, firm: Firm, number: str
) -> None:
    book_tomorrow(firm)
    assert firm.read() == []  # its own step

    move(world, number, "5幢车库")
    assert firm.read() == ["地点更正：车库水管滴水。地点：桂花新村社区 5幢车库。请于3月3日前办理。"]
    assert (list_calls(world, later(minutes=29)), list_calls(world, later(minutes=30))) == ([], [CALL])

    firm.open()
    page = firm.open()
    assert list_calls(world, later(hours=1)) == []
    assert re.fullmatch("有1条新情况 地点改了 · .*12:00 是5幢车库，不是3幢车库", read_changes(page))
    assert list_keys(page) == ["知道了，照约去", "已完成", "改时间", "不归我们"]

    assert read_changes(page.press("知道了，照约去")) == ""
    assert not list(checks.run_integrity_checks())


def test_a_key_on_an_older_page_clears_no_later_news(world: World, firm: Firm, number: str) -> None:
    page = firm.open()
    move(world, number, "5幢车库")

    assert "是5幢车库" in read_changes(page.press("约在这个时间"))


def test_changes_of_the_night_are_one_message_and_one_that_is_taken_back_is_none(
    world: World, firm: Firm, number: str, time_machine: Any
) -> None:
    time_machine.move_to(later(hours=11), tick=False)
    move(world, number, "5幢车库")
    move(world, number, "3幢车库")
    assert list_calls(world, later(days=1)) == []

    add_words(number, "滴得更快了")
    reminders.remind_responsible_unit(**as_worker(world, number), text="请今天去", due=date(2026, 3, 3))
    assert firm.read() == []

    time_machine.move_to(later(hours=20), tick=False)
    assert firm.read() == ["有补充：车库水管滴水。催办，请尽快答复。地点：桂花新村社区 3幢车库。请于3月9日前办理。"]
    assert "请今天去" in read_changes(firm.open())


def test_her_location_leaves_the_link_once_a_worker_has_corrected_it(world: World, firm: Firm) -> None:
    number = assign(world, where=location.ProblemLocation("3幢车库", for_unit=True))
    firm.read()
    move(world, number, "5幢车库")
    assert "3幢车库" not in firm.open().press("知道了").text

    move(world, number, "")
    assert "3幢车库" in firm.open().press("知道了").text


def test_a_place_that_was_sent_and_is_then_taken_back_is_sent_again(world: World, firm: Firm, number: str) -> None:
    move(world, number, "5幢车库")
    firm.read()
    move(world, number, "3幢车库")

    assert firm.read() == ["地点更正：车库水管滴水。地点：桂花新村社区 3幢车库。请于3月9日前办理。"]
    assert list_calls(world, later(hours=1)) == [CALL]


def test_her_words_reach_the_link_cleaned_and_neither_a_message_nor_the_stored_facts(firm: Firm, number: str) -> None:
    add_words(number, "我叫王桂芳，电话13912345678，现在漏到车上了")

    assert firm.read() == ["有补充：车库水管滴水。地点：桂花新村社区 3幢车库。请于3月9日前办理。"]
    page = firm.open()
    assert "居民补充" in read_changes(page)
    assert page.text.count("漏到车上了") == 1
    assert not re.search("王桂芳|13912345678", page.text)
    assert not re.search("[\u4e00-\u9fff]|13912345678", str(Dispatch.objects.values().get()))


def test_words_in_a_row_wait_for_one_message(firm: Firm, number: str, time_machine: Any) -> None:
    add_words(number, "更多了")
    assert len(firm.read()) == 1

    add_words(number, "还在漏")
    add_words(number, "地上全是")
    assert firm.read() == []

    time_machine.move_to(later(minutes=10), tick=False)
    assert len(firm.read()) == 1


def replace_photo(world: World, number: str) -> None:
    remove = [str(Attachment.objects.get().uuid)]
    voice_corrections.correct_voice_photos(number=number, remove=remove, **as_speaker(number))


def rewrite_dispatch_text(world: World, number: str) -> None:
    matters.edit_dispatch_texts(**as_worker(world, number), contents={number: ReleasedContent("是消防管")})


def locate(world: World, number: str) -> None:
    location.set_voice_location(**as_worker(world, number), text="负二层东头", at_home=False)


def raise_class(world: World, number: str) -> None:
    matter_corrections.correct_matter_urgency(**as_worker(world, number), klass="utility", reason="停水了")


@pytest.mark.parametrize(
    ("change", "event", "shown"),
    [
        (replace_photo, "有补充", "照片有更新"),
        (rewrite_dispatch_text, "有补充", "是消防管"),
        (locate, "地点更正", "负二层东头"),
        (raise_class, "期限变更", "请于3月3日 12:00前完成"),
    ],
)
def test_each_kind_of_change_is_sent_and_shown(
    world: World, firm: Firm, change: Callable[[World, str], None], event: str, shown: str
) -> None:
    number = assign(world, photos=[Photo(build_jpeg())])
    firm.read()
    change(world, number)

    assert [text.partition("：")[0] for text in firm.read()] == [event]
    assert shown in read_changes(firm.open())


def test_a_photo_that_she_adds_reaches_the_unit_only_when_a_worker_has_seen_it(
    world: World, firm: Firm, number: str, worker: Client, time_machine: Any
) -> None:
    photos = [Photo(build_jpeg())]
    intake.add_voice_supplement(number=number, words="请看照片", photos=photos, for_unit=True, **as_speaker(number))
    firm.read()
    assert firm.open().press("知道了").main.xpath(".//img") == []

    time_machine.move_to(later(minutes=10), tick=False)
    page = Page(worker, f"/desk/voice/{number}/")
    voice_corrections.correct_voice_photos(
        number=number, photos=[Photo(build_jpeg(size=(50, 40)))], **as_speaker(number)
    )
    page = page.press("照片发给承办单位")

    assert [text.partition("：")[0] for text in firm.read()] == ["有补充"]
    assert len({image.get("src") for image in firm.open().main.xpath(".//img")}) == 1
    assert "承办单位还看不到以下照片" in page.text  # the one that came while the page was open


def test_a_neighbours_worse_news_goes_with_the_workers_release(
    world: World, firm: Firm, number: str, worker: Client
) -> None:
    second = report(world, "我叫王桂芳，车库那根水管现在爆了")
    Page(worker, f"/desk/voice/{second}/?do=open").follow("合并到已有事项").submit(matter=number)

    assert [text[:4] for text in firm.read()] == ["有补充："]
    changes = read_changes(firm.open())
    assert "邻居反映" in changes
    assert "爆了" in changes
    assert "王桂芳" not in changes


def test_words_about_the_firm_itself_are_not_released_by_default(
    world: World, firm: Firm, number: str, worker: Client
) -> None:
    second = report(world, "桂花新村物业的师傅说了不管")
    page = Page(worker, f"/desk/voice/{second}/?do=open").follow("合并到已有事项").submit(matter=number)

    assert "原话未发给单位" in page.tree.text_content()
    assert firm.read() == []


def test_a_neighbour_who_joins_by_himself_is_a_task_until_a_worker_releases_his_words(
    world: World, firm: Firm, number: str, worker: Client
) -> None:
    second = report(world, "那根水管现在爆了")
    linking.link_own_voice_to_matter(voice=second, matter=number, **as_speaker(second))
    assert list_tasks(world.worker) == ["voice.later_words"]
    assert (firm.read(), "爆了" in firm.open().text) == ([], False)

    Page(worker, f"/desk/voice/{second}/").follow("发给承办单位").submit()
    assert list_tasks(world.worker) == []
    assert (len(firm.read()), "爆了" in firm.open().text) == (1, True)


def test_a_danger_goes_at_night_and_offers_no_later_day(
    world: World, firm: Firm, number: str, time_machine: Any
) -> None:
    book_tomorrow(firm)
    time_machine.move_to(later(hours=11), tick=False)
    add_words(number, "水漫进电表箱，漏电了")

    assert firm.read() == [
        "有危险：车库水管滴水。请马上去；有补充的情况或照片。地点：桂花新村社区 3幢车库。请立即办理。"
    ]
    assert list_calls(world, timezone.now()) == ["voice.dispatch_urgent"]

    page = firm.open()
    assert re.match("有危险，请马上去 居民补充 .* 水漫进电表箱，漏电了 不要碰电线", read_changes(page))
    assert list_keys(page) == ["我马上去", "已完成", "去不了"]

    page = page.press("我马上去")
    assert (read_changes(page), list_keys(page)) == ("", ["已完成", "反馈进展", "去不了"])
    assert Matter.objects.get().commitments.get().due_on == date(2026, 3, 2)
    assert firm.read() == []


def test_a_unit_that_cannot_go_to_a_danger_raises_the_alarm_again(world: World, firm: Firm, number: str) -> None:
    attention.raise_voice_urgency(**as_worker(world, number))
    attention.record_danger_attended(**as_worker(world, number))

    firm.open().press("告知社区去不了", text="师傅在外地")

    assert Voice.objects.get().open_unit_warning == "现在去不了。师傅在外地"
    assert "voice.danger" in list_tasks(world.worker)
    assert Matter.objects.get().phase == "returned"


def test_a_job_that_waits_for_the_morning_goes_at_once_when_it_becomes_a_danger(
    world: World, firm: Firm, time_machine: Any
) -> None:
    time_machine.move_to(later(hours=11), tick=False)
    number = assign(world)
    attention.raise_voice_urgency(**as_worker(world, number))
    assert [text[:5] for text in firm.read()] == ["紧急派单："]

    time_machine.move_to(later(hours=20), tick=False)
    assert firm.read() == []


def test_both_units_of_a_handover_hear_what_became_of_it(world: World, firm: Firm, number: str) -> None:
    as_firm: dict[str, Any] = {"number": number, "by": world.unit, "now": NOON}
    as_waterworks: dict[str, Any] = {"number": number, "text": "", "by": world.water_unit, "now": NOON}
    unit_actions.accept_matter(**as_firm)
    unit_actions.propose_matter_handover(**as_firm, unit=world.water, text="")
    unit_actions.accept_or_refuse_handover(**as_waterworks, agreed=False)
    assert [text[:6] for text in firm.read()] == ["对方未接手："]

    unit_actions.propose_matter_handover(**as_firm, unit=world.water, text="")
    unit_actions.accept_or_refuse_handover(**as_waterworks, agreed=True)
    assert firm.read() == ["不用去了：车库水管滴水。已改由自来水营业所办。如有疑问，请致电社区 000-12345678。"]


def test_a_reassignment_cancels_the_visit_and_the_next_unit_sees_what_happened(
    world: World, firm: Firm, number: str
) -> None:
    UnitContact.objects.create(unit=world.water, mobile="13900000002")
    old_link = firm.link
    book_tomorrow(firm)
    unit_actions.report_matter_progress(number=number, text="挖开看过了", by=world.unit, now=NOON)
    matters.assign_matter_to_unit(**as_worker(world, number), unit=world.water, message="是市政管道")

    ending, job = sorted(firm.read())
    assert ending.startswith("不用去了：车库水管滴水。已改由自来水营业所办。您约的3月3日上午已取消。")
    assert job.startswith("新派单：")
    assert re.search("是市政管道 .*此前的经过 .*挖开看过了", firm.open().text)
    assert list_calls(world, later(hours=1)) == [CALL]

    assert "不用去了 已改由自来水营业所办。 您约的3月3日上午已取消。" in open_link(old_link).text
    assert list_calls(world, later(hours=1)) == []


def test_a_reassignment_that_is_taken_back_in_time_sends_nothing(world: World, firm: Firm, number: str) -> None:
    for unit in (world.water, world.property):
        matters.assign_matter_to_unit(**as_worker(world, number), unit=unit)

    assert (firm.read(), list_calls(world, later(hours=1))) == ([], [])
    assert list_keys(firm.open()) == ["已完成", "约时间", "不归我们"]


def test_a_unit_that_cannot_be_texted_is_rung_also_after_the_end(world: World, firm: Firm, worker: Client) -> None:
    number = assign(world, world.water)
    open_page(worker, number).press("我已告知")
    intake.withdraw_voice(number=number, **as_speaker(number))
    withdrawals.end_withdrawn_matter(**as_worker(world, number))
    assert list_calls(world, NOON) == [CALL]

    page = open_page(worker, number)
    assert "需告知自来水营业所：“不用去了：居民撤回了。”" in page.text

    page = page.press("我已告知")
    assert list_calls(world, NOON) == []

    page.press("撤回告知")
    assert list_calls(world, NOON) == [CALL]


def test_a_worker_does_not_vouch_for_news_that_came_after_her_page(world: World, firm: Firm, worker: Client) -> None:
    number = assign(world, world.water)
    page = open_page(worker, number)
    move(world, number, "5幢车库")

    assert "事项又有新情况" in page.send(do="told").text
    assert list_calls(world, NOON) == [CALL]


@pytest.mark.parametrize(("is_kept", "events"), [(False, []), (True, ["新派单"])])
def test_a_withdrawn_job_is_held_back_and_its_end_is_no_news(
    world: World, firm: Firm, time_machine: Any, events: list[str], *, is_kept: bool
) -> None:
    time_machine.move_to(later(hours=11), tick=False)
    number = assign(world)
    intake.withdraw_voice(number=number, **as_speaker(number))
    time_machine.move_to(later(hours=21), tick=False)
    assert (firm.read(), list_calls(world, timezone.now())) == ([], [])

    decide = withdrawals.keep_withdrawn_matter if is_kept else withdrawals.end_withdrawn_matter
    decide(**as_worker(world, number))
    assert [text.partition("：")[0] for text in firm.read()] == events
    assert list_calls(world, timezone.now()) == []


def test_a_link_that_is_merged_into_the_same_firms_job_opens_that(world: World, firm: Firm, number: str) -> None:
    old_link = firm.link
    other = assign(world, title="车库积水")
    firm.read()
    matter_merging.merge_matters(**as_worker(world, number), into=other, reason="同一处")

    assert firm.read() == [
        "已合并：车库积水。“车库水管滴水”是同一件事，请一起办。地点：桂花新村社区 3幢车库。请于3月9日前办理。"
    ]
    page = open_link(old_link)
    assert (page.url, "另一处已合并进来" in read_changes(page)) == (firm.link, True)
    assert list_calls(world, later(hours=1)) == []


def test_the_link_pauses_after_not_solved_and_revives_with_her_reason(world: World, firm: Firm, number: str) -> None:
    link = firm.link
    firm.open().press("告知社区", text="已换接头。")
    reject_result(number)

    assert [text[:30] for text in firm.read()] == ["先不用去：车库水管滴水。居民说没解决，社区在重新安排。如果还"]
    assert "先不用去" in firm.open().text

    matters.assign_matter_to_unit(**as_worker(world, number), unit=world.property)
    assert [text[:16] for text in firm.read()] == ["没解决：车库水管滴水。请再去一次"]
    assert firm.link == link

    page = firm.open()
    assert re.fullmatch("没解决，请再去一次 居民说 .* 第二天又滴了 你们上次报的 .* 已换接头。", read_changes(page))
    assert list_keys(page) == ["约时间", "已完成", "不归我们"]
    assert read_changes(page.press("约在这个时间")) == ""


@pytest.mark.parametrize(("has_visit", "calls"), [(False, []), (True, [CALL])])
def test_work_that_a_worker_finishes_is_told_and_rung_if_a_visit_was_planned(
    world: World, firm: Firm, number: str, calls: list[str], *, has_visit: bool
) -> None:
    if has_visit:
        book_tomorrow(firm)
    finishing.finish_matter(**as_worker(world, number), text="关了阀门", photos=[], without_photo=True)

    assert [text[:19] for text in firm.read()] == ["不用去了：车库水管滴水。这件事已办结。"]
    assert list_calls(world, later(hours=1)) == calls
    assert "谢谢您" not in firm.open().text


@pytest.mark.parametrize("ending", ["released", "finished"])
def test_an_assisting_unit_hears_of_changes_and_of_its_end(world: World, firm: Firm, ending: str) -> None:
    number = assign(world, world.committee)
    part: dict[str, Any] = {**as_worker(world, number), "unit": world.property, "text": "开车库门"}
    assistance.add_assisting_unit(**part)
    assistance.remove_assisting_unit(**part)
    assert firm.read() == []

    assistance.add_assisting_unit(**part)
    assert [text[:3] for text in firm.read()] == ["协办："]
    move(world, number, "5幢车库")
    assert [text[:5] for text in firm.read()] == ["地点更正："]

    if ending == "released":
        assistance.remove_assisting_unit(**part)
    else:
        finishing.finish_matter(**as_worker(world, number), text="关了阀门", photos=[], without_photo=True)
    assert [text[:5] for text in firm.read()] == ["不用去了："]
    assert list_calls(world, later(hours=1)) == [CALL]


def test_a_corrected_report_is_told_to_its_unit(world: World, firm: Firm, number: str) -> None:
    firm.open().press("告知社区")
    matter_corrections.correct_unit_report(
        **as_worker(world, number), report="delivered_0", text="换了接头", reason="写错"
    )

    assert [text[:21] for text in firm.read()] == ["车库水管滴水：社区更正了贵单位填报的内容。"]


def test_a_unit_with_a_login_reads_the_same_changes_first(world: World, firm: Firm, number: str) -> None:
    move(world, number, "5幢车库")
    page = Page(signed_in("unit-gh-property", None, world.gh), f"/unit/matter/{number}/")

    assert page.text.startswith("有1条新情况 地点改了")
    assert list_calls(world, later(hours=1)) == []
    assert read_changes(page.press("知道了")) == ""


def test_a_message_goes_to_the_number_that_is_valid_when_it_is_sent(
    world: World, firm: Firm, number: str, time_machine: Any
) -> None:
    time_machine.move_to(later(hours=11), tick=False)
    move(world, number, "5幢车库")
    UnitContact.objects.update(mobile="13900000002")

    time_machine.move_to(later(hours=20), tick=False)
    firm.read()
    assert firm.numbers == [MOBILE, "13900000002"]


def test_a_mended_number_gets_what_the_firm_is_not_known_to_have(world: World, firm: Firm, number: str) -> None:
    assign(world, title="路灯不亮")
    firm.read()
    misdirected_link = firm.link

    unit_contacts.set_unit_contact(unit=world.property, addresses={"mobile": "13900000002"}, by=world.worker)

    assert [text[:8] for text in firm.read()] == ["新派单：路灯不亮"]
    assert firm.numbers[-1] == "13900000002"
    assert (open_link(misdirected_link).status, firm.open().status) == (404, 200)


def tick(time_machine: Any, moment: datetime) -> None:
    time_machine.move_to(moment, tick=False)
    notify_of_overdue_matters(now=moment)


def test_a_firm_is_reminded_once_a_day_of_all_its_overdue_matters(
    world: World, firm: Firm, number: str, time_machine: Any
) -> None:
    other = assign(world, title="路灯不亮")
    firm.read()

    tick(time_machine, later(days=7, hours=13))
    assert firm.read() == []  # at night

    tick(time_machine, later(days=7, hours=20))
    assert firm.read() == [
        "已逾期：贵单位有2件事，请尽快办理。\n车库水管滴水，应于3月9日前办理。\n路灯不亮，应于3月9日前办理。"
    ]
    tick(time_machine, later(days=8))
    assert firm.read() == []

    finishing.finish_matter(number=other, text="好了", photos=[], without_photo=True, by=world.unit, now=later(days=8))
    tick(time_machine, later(days=9))
    assert firm.read() == ["已逾期：车库水管滴水。地点：桂花新村社区 3幢车库。应于3月9日前办理，现已逾期。"]


@pytest.mark.parametrize("has_dispatch", [True, False])
def test_an_upgrade_sends_nothing_and_the_first_change_after_it_is_told(
    world: World, firm: Firm, number: str, time_machine: Any, *, has_dispatch: bool
) -> None:
    add_words(number, "滴得更快了")
    firm.read()
    new_columns = ("facts", "told_facts", "seen_facts", "changed_at", "news_since", "remind_from")
    Dispatch.objects.update(news="job", unproved_news="", **dict.fromkeys(new_columns))
    if not has_dispatch:
        Dispatch.objects.all().delete()

    time_machine.move_to(later(days=10), tick=False)
    backfill_dispatch_facts(using="default")
    for days in (10, 11):
        tick(time_machine, later(days=days))
    assert firm.read() == []

    move(world, number, "5幢车库")
    assert firm.read() == ["地点更正：车库水管滴水。地点：桂花新村社区 5幢车库。应于3月9日前办理，现已逾期。"]


def test_news_and_ends_fit_the_registered_templates(
    world: World, firm: Firm, settings: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    settings.MULIN_SMS = "aliyun"
    settings.MULIN_GATEWAYS = {
        "MULIN_SMS_ID": "id",
        "MULIN_SMS_SECRET": "secret",
        "MULIN_SMS_SIGN": "百果街道",
        "MULIN_SMS_TEMPLATE": "SMS_1",
        "MULIN_SMS_VARIABLES": "title,news,note",
        "MULIN_SMS_TEMPLATE_DISPATCH": "SMS_2",
        "MULIN_SMS_VARIABLES_DISPATCH": "event,title,place,when,token",
    }
    provider = Aliyun()
    provider.status = 3
    monkeypatch.setattr(aliyun, "request_provider_json", provider.answer)
    number = assign(world)
    run_jobs()

    move(world, number, "5幢车库")
    add_words(number, "滴得更快了")
    run_jobs()
    matters.assign_matter_to_unit(**as_worker(world, number), unit=world.committee)
    run_jobs()
    run_jobs(later(minutes=1))

    _job, news, ending = [(sms["TemplateCode"], json.loads(sms["TemplateParam"])) for sms in provider.sent]
    assert (news[0], news[1]["event"], news[1]["place"]) == ("SMS_2", "地点更正", "桂花新村社区 5幢车库")
    assert ending == ("SMS_1", {"title": TITLE, "news": "不用去了，已改由桂花新村居委会办", "note": "-"})
    assert list_calls(world, later(hours=1)) == []  # the receipt is its proof
