"""Her page, which is also her receipt, and 催一催. The day is Monday, 2 March 2026."""

from __future__ import annotations

from datetime import date
from typing import Any

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client
from django.utils import timezone

from mulin.apps.voice.actions import finishing, intake, linking, reminders, unit_actions
from mulin.apps.voice.actions.photos import Photo
from mulin.apps.voice.dispatch_links import get_dispatch_token
from mulin.apps.voice.models import Dispatch, Evaluation, Matter, Voice
from mulin.apps.voice.rules.appointments import DayPart, Slot
from mulin.core.records import checks
from mulin.core.records.models import Entry
from tests.apps.voice.own_phone import Phone
from tests.apps.voice.test_matter_workflow import open_sample_matter, record_sample_voice
from tests.apps.voice.test_next_steps import FIRM, WORKER, act_as, list_own_tasks, open_page, world
from tests.apps.voice.test_standing import make_appointment
from tests.browsers import signed_in
from tests.browsing import Page
from tests.world import World, build_jpeg, later

__all__ = ["world"]
pytestmark = pytest.mark.django_db
WORDS = "二单元门口下水道堵了"


def report(world: World, *, accepted: bool = True) -> tuple[Client, str]:
    """Return her browser and the number of her report, which the firm has and knows of if it is `accepted`."""
    phone = Phone()
    number = phone.report(world, WORDS)
    if accepted:
        open_sample_matter(world, number, ask=world.property)
        open_page(world, FIRM, number)
    return phone.client, number


def list_steps(page: Page, *, folded: bool = False) -> list[str]:
    container = "details" if folded else "section"
    return page.main.xpath(f'.//{container}/ol/li/p[@class="track__what"]/text()')


def list_keys(page: Page) -> list[str]:
    return [key.text_content().strip() for key in page.main.xpath('./div[@class="tracking__keys"]/*')]


def read_link() -> str:
    return Page(Client(), f"/j/{get_dispatch_token(Dispatch.objects.get())}").text


def test_the_steps_stand_newest_first_and_the_sixth_is_folded(world: World, time_machine: Any) -> None:
    client, number = report(world)
    for _neighbour in range(2):
        other = record_sample_voice(world, speaker=intake.Speaker()).voice.thread.number
        linking.link_voice_to_matter(voice=other, matter=number, by=world.worker, now=timezone.now())
    make_appointment(number, Slot(date(2026, 3, 3), DayPart.MORNING))

    page = Page(client, f"/slip/{number}/")
    assert "物业明天上午来处理" in page.text
    assert list_steps(page) == ["物业约在3月3日上午上门", "又有2位邻居遇到了", "交给物业办", "您反映了这件事"]
    assert list_keys(page) == ["补充", "催一催", "撤回"]
    assert "还有2位邻居反映了，这件事会接着办。" in page.text

    time_machine.move_to(later(hours=2), tick=False)
    page = page.press("帮我催一下").press("发给社区", text="污水漫到路上了")
    assert list_steps(page)[:2] == ["您补充了情况", "您催了一次"]
    assert list_steps(page, folded=True) == ["您反映了这件事"]

    public = Page(Client(), f"/t/{number}/")
    assert (list_steps(public)[0], list_steps(public)[-1]) == ("一位反映人催了一次", "有居民反映")
    assert WORDS not in public.text
    assert "污水" not in public.text


def test_a_waiting_report_can_be_called_dangerous(world: World) -> None:
    client, number = report(world, accepted=False)
    page = Page(client, f"/said/{number}/")
    assert list_keys(page) == ["补充", "有危险", "撤回"]

    page = page.press("现在有人身危险")

    assert Voice.objects.get().danger_since is not None
    assert "已标为紧急" in page.text
    assert list_keys(page) == ["补充", "撤回"]


def test_after_a_week_words_withdrawal_and_settings_ask_for_the_code(world: World, time_machine: Any) -> None:
    client, number = report(world)
    secret = Page(client, f"/said/{number}/").main.xpath('string(.//b[contains(@class, "number--secret")])')
    time_machine.move_to(later(days=8), tick=False)

    page = Page(client, f"/slip/{number}/")
    assert [link.text.strip() for link in page.main.xpath('.//a[@href="#code"]')] == [
        "撤回",
        "输入查询码看原话",
        "输入",
    ]
    assert WORDS not in page.text

    page = page.press("查询", secret=secret)
    assert WORDS in page.text
    assert "撤回并删除原话" in page.text


def test_a_photo_alone_can_be_added_and_outlasts_a_refusal(world: World) -> None:
    client, number = report(world)
    photo = SimpleUploadedFile("a.jpg", build_jpeg(), "image/jpeg")

    refused = Page(client, f"/slip/{number}/").send("/more/", text="长" * 20_001, photos=photo)
    assert refused.status == 422
    page = refused.press("发给社区", text="")

    assert list_steps(page)[0] == "您补充了情况"
    assert len(page.main.xpath(".//ol/li[1]//img")) == 1


def test_not_solved_goes_with_its_reason_and_a_refusal_keeps_it(world: World) -> None:
    client, number = report(world)
    finishing.finish_matter(text="已疏通", photos=[Photo(build_jpeg())], **act_as(FIRM, number))
    page = Page(client, f"/slip/{number}/")
    assert page.text.count("已疏通") == 1

    refused = page.send("/judge/", solved="no", comment="还在冒水", satisfied="9")
    assert "还在冒水" in refused.main.xpath('string(.//div[contains(@class, "over--open")]//textarea)')

    page = page.press("没解决", comment="还在冒水")
    assert Evaluation.objects.get().comment.text == "还在冒水"
    assert "您评价：没解决" in list_steps(page)


def test_a_solved_matter_shows_its_result_and_offers_to_say_that_it_is_back(world: World, time_machine: Any) -> None:
    client, number = report(world)
    finishing.finish_matter(text="已疏通", photos=[Photo(build_jpeg())], **act_as(FIRM, number))
    Page(client, f"/slip/{number}/").press("解决了")
    time_machine.move_to(later(days=3), tick=False)

    page = Page(client, f"/slip/{number}/")
    assert "结果 居民确认已解决 承办单位说：已疏通" in page.text
    assert list_keys(page) == ["补充", "问题又出现了"]

    assert "下一步" in page.press("请上一级重新办理", text="又堵了").text


def test_only_her_own_page_has_the_photos_of_a_private_matter(world: World) -> None:
    client, number = report(world)
    finishing.finish_matter(text="已疏通", photos=[Photo(build_jpeg())], **act_as(FIRM, number))
    Matter.objects.update(in_home=True)

    assert len(Page(client, f"/slip/{number}/").main.xpath(".//img")) == 1
    for address in (f"/t/{number}/", f"/slip/?number={number}"):
        assert not Page(Client(), address).main.xpath(".//img"), address


def test_a_job_in_her_flat_asks_for_the_door_until_she_has_answered(world: World) -> None:
    phone = Phone()
    number = phone.report(world, "我家厨房下水反水，请派人来")
    page = Page(phone.client, f"/said/{number}/")
    assert page.main.xpath('.//h2[@id="visit"]')
    assert "请填上门牌或电话" in page.send("/choice/", contact="yes").text

    page = page.press("可以看", door="7幢1203")
    assert not page.main.xpath('.//h2[@id="visit"]')
    open_sample_matter(world, number, ask=world.property, in_home=True)
    assert "7幢1203" in read_link()

    page = page.press("可以看", door="7幢1302", phone="00000000528")
    assert ("7幢1203" in read_link(), "7幢1302" in read_link(), "打给居民" in read_link()) == (False, True, True)

    page.press("不给看")
    assert ("1302" in read_link(), "打给居民" in read_link()) == (False, False)
    assert not list(checks.run_integrity_checks())


def test_the_street_is_not_her_flat(world: World) -> None:
    client, number = report(world)
    assert "门牌和电话给上门的人看吗" not in Page(client, f"/slip/{number}/").text


def test_another_browser_can_print_the_receipt_for_half_an_hour(world: World, time_machine: Any) -> None:
    client, number = report(world, accepted=False)
    _other_client, other_number = report(world, accepted=False)
    (address,) = Page(client, f"/said/{number}/").main.xpath('.//a[contains(@href, "slip.pdf")]/@href')

    time_machine.move_to(later(hours=1, minutes=30), tick=False)
    assert Client().get(address)["Content-Type"] == "application/pdf"
    assert Client().get(address.replace(number, other_number)).status_code == 302
    assert Client().get(f"/said/{number}/slip.pdf").status_code == 404

    time_machine.move_to(later(hours=1, minutes=31), tick=False)
    assert "打印链接已过期" in Page(Client(), address).text
    assert client.get(address)["Content-Type"] == "application/pdf"


def test_a_nudge_in_time_is_a_line_once_a_day_and_moves_no_deadline(world: World, time_machine: Any) -> None:
    client, number = report(world)
    due = Matter.objects.get().due_at

    Page(client, f"/slip/{number}/").press("帮我催一下")
    assert "今天已经催过了" in Page(client, f"/slip/{number}/nudge/", {}).text
    time_machine.move_to(later(days=1), tick=False)
    Page(client, f"/slip/{number}/").press("帮我催一下")

    line = "居民已催2次，最近在3月3日。"
    assert line in read_link()
    assert line in open_page(world, WORKER, number).text
    assert (Matter.objects.get().due_at, list_own_tasks(WORKER)) == (due, [])

    unit_actions.report_matter_progress(text="已派人", **act_as(FIRM, number))
    assert "居民已催" not in read_link()


@pytest.mark.both_databases
def test_a_nudge_on_late_work_is_a_task_until_somebody_chases_it(world: World, time_machine: Any) -> None:
    client, number = report(world)
    time_machine.move_to(later(days=9), tick=False)

    Page(client, f"/slip/{number}/").press("帮我催一下")
    assert list_own_tasks(WORKER) == ["voice.nudged", "voice.overdue"]
    assert not list(checks.run_integrity_checks())

    reminders.remind_responsible_unit(text="请抓紧", due=date(2026, 3, 12), **act_as(WORKER, number))
    assert "voice.nudged" not in list_own_tasks(WORKER)
    assert "居民已催1次" in read_link()


def test_a_worker_nudges_for_her_and_a_stranger_cannot(world: World) -> None:
    _client, number = report(world)
    assert Client().post(f"/slip/{number}/nudge/").status_code == 404

    Page(signed_in(WORKER, None, world.gh), f"/desk/hers/{number}/").press("代本人保存", what="nudge")

    assert Entry.objects.get(verb="nudged").actor.startswith("login:")


def test_ended_work_cannot_be_nudged(world: World) -> None:
    client, number = report(world)
    finishing.finish_matter(text="已疏通", photos=[], without_photo=True, **act_as(FIRM, number))

    assert "不用催了" in Page(client, f"/slip/{number}/nudge/", {}).text
    assert not Entry.objects.filter(verb="nudged").exists()
