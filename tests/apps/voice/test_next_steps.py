"""Every open matter has a next step, which 待办, its pages and 已上报 all read.

The day is Monday, 2 March 2026, and an ordinary matter is due by the end of 9 March.
"""

from __future__ import annotations

from datetime import date
from typing import Any

import pytest
from django.test import Client
from django.utils import timezone

from mulin.apps.voice.actions import assistance, deadlines, finishing, matter_merging, reminders, unit_actions
from mulin.apps.voice.actions.next_steps import backfill_next_steps
from mulin.apps.voice.models import NextStep
from mulin.core.access.actions import grant_role
from mulin.core.access.actions.tasks import assign_tasks
from mulin.core.access.models import Login, TakenTask
from mulin.core.access.task_assignment import _hash_task_key
from mulin.core.access.viewers import build_login_viewer
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.groups.actions import dissolve_group
from mulin.core.groups.models import Group
from mulin.core.jobs.models import Job
from mulin.core.notifications.models import Notification
from mulin.core.records import checks
from mulin.core.records.tasks import list_open_tasks
from mulin.portal.todo.rows import list_task_items
from tests.apps.voice.test_matter_workflow import open_sample_matter, record_sample_voice
from tests.browsers import signed_in
from tests.browsing import Page
from tests.queries import record_statements
from tests.world import NOON, World, build_world, later

pytestmark = pytest.mark.django_db
WORKER = "gh-worker"
COLLEAGUE = "gh-colleague"
SECRETARY = "gh-secretary"
OFFICE = "office-1"
FIRM = "unit-gh-property"
WATER = "unit-water"


@pytest.fixture
def world(time_machine: Any) -> World:
    """The test street with real roles; no member of staff is tied to a unit, as after `mulin init`."""
    time_machine.move_to(later(hours=1), tick=False)
    world = build_world()
    Login.objects.create(username=SECRETARY, display_name=SECRETARY, kind="staff", created_at=NOON)
    Login.objects.filter(kind="staff").update(group=None)
    Login.objects.filter(group=world.water).update(username=WATER)
    roles = {WORKER: "worker", COLLEAGUE: "worker", SECRETARY: "secretary", OFFICE: "office"}
    for name, role in roles.items():
        place = world.street if name == OFFICE else world.gh
        grant_role(Login.objects.get(username=name), role=role, place=place, by=SYSTEM, now=NOON)
    return world


def get_viewer(name: str) -> Viewer:
    return build_login_viewer(Login.objects.get(username=name), today=timezone.localdate())


def act_as(name: str, number: str) -> dict[str, Any]:
    return {"number": number, "by": get_viewer(name), "now": timezone.now()}


def give_matter_to(world: World, unit: Group | None, by: str = WORKER) -> str:
    number = record_sample_voice(world).voice.thread.number
    open_sample_matter(world, number, ask=unit, by=get_viewer(by))
    return number


def open_page(world: World, name: str, number: str) -> Page:
    area = "unit" if name in {FIRM, WATER} else "desk"
    return Page(signed_in(name, None, world.gh), f"/{area}/matter/{number}/")


def give_matter_to_informed_firm(world: World) -> str:
    number = give_matter_to(world, world.property)
    open_page(world, FIRM, number)
    return number


def list_own_tasks(name: str) -> list[str]:
    """Return the names of the tasks of matters under somebody's 我的, or on a unit's list."""
    items = [item for item in list_task_items(get_viewer(name), timezone.now()) if item.task.kind.variant_of]
    return sorted(item.task.kind.name for item in items if item.awaits_viewer)


def read_head(page: Page) -> tuple[str, str, list[str]]:
    """Return the colour, the line and the keys of a page's head."""
    head = page.main.xpath('.//div[contains(@class, "turn--step")]')[0]
    line = " ".join(head.xpath('string(.//p[@class="turn__step"])').split())
    keys = [key.text_content().strip() for key in head.xpath('.//*[contains(@class, "button")]')]
    return head.get("class").rpartition("--")[2], line, keys


def read_public_step(number: str) -> str:
    """Return the lines of the card on a matter's public page."""
    lines = Page(Client(), f"/t/{number}/").main.xpath('.//section[@aria-labelledby="standing"]/*[self::h2 or self::p]')
    return " ".join(line.text_content().strip() for line in lines)


def let_days_pass(time_machine: Any, days: int) -> None:
    time_machine.move_to(later(days=days), tick=False)
    while deadlines.escalate_overdue_matters(now=timezone.now()):
        pass


def test_the_committees_own_matter_is_its_workers_task_at_once(world: World) -> None:
    number = give_matter_to(world, world.committee)

    assert [list_own_tasks(name) for name in (WORKER, COLLEAGUE, OFFICE)] == [["voice.handle"], [], []]

    page = open_page(world, WORKER, number)
    tone, line, keys = read_head(page)
    assert (tone, line, keys[-1]) == ("own", "下一步：您办理并答复，3月9日前", "办结")
    assert "?do=accept" not in page.response.text

    tone, line, _keys = read_head(open_page(world, COLLEAGUE, number))
    assert (tone, line) == ("waiting", "下一步：社区（gh-worker）办理并答复，3月9日前")

    assert read_public_step(number) == "下一步 社区正在办 最迟3月9日（周一）答复"
    assert "接单" not in Page(Client(), f"/t/{number}/large/").main.xpath("string(.//*[@aria-current='step'])")
    assert number not in Page(page.client, "/desk/matters/?state=asked").text


def test_what_the_office_gives_to_a_committee_is_the_communitys_and_stays_so_when_urged(world: World) -> None:
    number = give_matter_to(world, world.committee, by=OFFICE)
    assert (list_own_tasks(WORKER), list_own_tasks(OFFICE)) == (["voice.handle"], [])  # she recorded the report

    unit_actions.report_matter_progress(text="已约双方", **act_as(COLLEAGUE, number))
    reminders.remind_responsible_unit(text="请抓紧", due=date(2026, 3, 4), **act_as(OFFICE, number))
    assert [list_own_tasks(name) for name in (COLLEAGUE, SECRETARY, OFFICE)] == [["voice.handle"], [], []]


def test_the_offices_own_matter_is_on_its_list_at_once_and_when_overdue(world: World, time_machine: Any) -> None:
    number = give_matter_to(world, world.office)
    assert (list_own_tasks(OFFICE), list_own_tasks(WORKER)) == (["voice.office_handle"], [])
    assert "单位答复人" not in open_page(world, OFFICE, number).open("?do=plan").text

    let_days_pass(time_machine, 40)
    assert (list_own_tasks(OFFICE), list_own_tasks(WORKER)) == (["voice.office_handle"], ["voice.overdue"])
    assert "已上报街道办事处领导班子" in Page(Client(), f"/t/{number}/").text


def test_a_late_firm_is_followed_up_by_the_community_and_then_by_the_office(world: World, time_machine: Any) -> None:
    number = give_matter_to_informed_firm(world)
    assert (list_own_tasks(FIRM), list_own_tasks(WORKER)) == (["voice.unit_accept"], [])
    assert read_head(open_page(world, WORKER, number))[:2] == ("waiting", "下一步：桂花新村物业签收，3月9日前")
    assert read_head(open_page(world, FIRM, number))[:2] == ("own", "下一步：本单位签收，3月9日前")

    let_days_pass(time_machine, 9)
    assert (list_own_tasks(WORKER), list_own_tasks(OFFICE)) == (["voice.overdue"], [])
    assert "已上报街道" not in Page(Client(), f"/t/{number}/").text
    assert read_public_step(number) == "晚了2天，下一步 社区来催物业 期限是3月9日，已逾期"

    let_days_pass(time_machine, 11)
    assert (list_own_tasks(WORKER), list_own_tasks(OFFICE)) == (["voice.overdue"], ["voice.supervise"])
    assert "已上报街道办事处" in Page(Client(), f"/t/{number}/").text
    tone, line, keys = read_head(open_page(world, OFFICE, number))
    assert (tone, line, keys[-1]) == ("pressing", "下一步：桂花新村物业签收，3月9日前 逾期 4 天", "催办")

    finishing.finish_matter(text="好了", photos=[], without_photo=True, **act_as(FIRM, number))
    assert [list_own_tasks(name) for name in (WORKER, OFFICE, FIRM)] == [[], [], []]


def test_nothing_is_reported_to_an_office_without_an_account(world: World, time_machine: Any) -> None:
    Login.objects.filter(username=OFFICE).update(is_active=False)
    with_firm = give_matter_to_informed_firm(world)
    with_office = give_matter_to(world, world.office)
    assert list_own_tasks(WORKER) == ["voice.office_handle"]
    assert "街道办尚无账号" in open_page(world, WORKER, with_office).text

    let_days_pass(time_machine, 40)
    for number in (with_firm, with_office):
        assert "已上报街道" not in Page(Client(), f"/t/{number}/").text

    Login.objects.filter(username=OFFICE).update(is_active=True)
    let_days_pass(time_machine, 41)
    assert list_own_tasks(OFFICE) == ["voice.office_handle", "voice.supervise"]
    assert list_own_tasks(WORKER) == ["voice.overdue", "voice.overdue"]


@pytest.mark.both_databases
@pytest.mark.parametrize(("author", "reviewer"), [(FIRM, WORKER), (WORKER, SECRETARY)])
def test_a_plan_beyond_the_limit_is_reviewed_by_somebody_else(world: World, author: str, reviewer: str) -> None:
    number = give_matter_to_informed_firm(world)
    unit_actions.set_next_milestone(text="立项", due=date(2026, 12, 1), **act_as(author, number))

    assert [name for name in (WORKER, COLLEAGUE, SECRETARY, OFFICE) if list_own_tasks(name)] == [reviewer]
    assert list_own_tasks(reviewer) == ["voice.later_day"]

    open_page(world, reviewer, number).follow_main_button().press("同意延期")
    assert list_own_tasks(reviewer) == ["voice.dispatch_call"]  # to tell the firm
    assert read_public_step(number) == "下一步 物业已列入计划 最迟12月1日（周二）完成下一步 立项"


def test_assisting_units_and_one_that_is_offered_the_matter_have_steps(world: World) -> None:
    number = give_matter_to_informed_firm(world)
    unit_actions.accept_matter(**act_as(FIRM, number))
    for unit in (world.water, world.committee):
        assistance.add_assisting_unit(unit=unit, text="协助", **act_as(WORKER, number))
    unit_actions.propose_matter_handover(unit=world.office, text="须街道协调", **act_as(FIRM, number))

    assert list_own_tasks(FIRM) == ["voice.unit_promise"]
    assert list_own_tasks(WATER) == ["voice.assist"]
    assert list_own_tasks(WORKER) == ["voice.dispatch_call", "voice.handle"]
    assert read_head(open_page(world, OFFICE, number))[0] == "own"
    assert list_own_tasks(OFFICE) == ["voice.office_handle"]


def test_a_dissolved_units_matter_must_be_given_to_another(world: World) -> None:
    number = give_matter_to_informed_firm(world)
    dissolve_group(group=world.property, by=get_viewer(SECRETARY), now=timezone.now())

    assert list_own_tasks(WORKER) == ["voice.assign"]
    page = open_page(world, WORKER, number)
    assert read_head(page)[1] == "下一步：您另找承办单位，3月9日前"
    assert "桂花新村物业已撤销。" in page.text


def test_a_merged_matter_asks_for_nothing_until_the_merge_is_undone(world: World) -> None:
    kept = give_matter_to_informed_firm(world)
    merged = give_matter_to(world, world.committee)

    matter_merging.merge_matters(into=kept, reason="同一件事", **act_as(WORKER, merged))
    assert list_own_tasks(WORKER) == ["voice.dispatch_call"]  # to tell the other matter's firm
    assert read_public_step(kept) == "下一步 已交给物业，等答复 最迟3月9日（周一）答复"

    matter_merging.unmerge_matter(reason="不是一件事", **act_as(WORKER, merged))
    assert list_own_tasks(WORKER) == ["voice.handle"]
    assert not list(checks.run_integrity_checks())


def test_an_ended_matter_asks_only_for_the_call_to_its_unit(world: World) -> None:
    kept = give_matter_to(world, world.committee)
    merged = give_matter_to_informed_firm(world)
    matter_merging.merge_matters(into=kept, reason="同一件事", **act_as(WORKER, merged))

    page = open_page(world, WORKER, merged)
    assert read_head(page)[:2] == ("own", "下一步：您告知桂花新村物业，今天内")
    assert len(page.main.xpath('.//*[contains(@class, "button--primary")]')) == 1
    assert not list(checks.run_integrity_checks())

    page = page.press("我已告知")
    assert read_head(page)[1] == f"已合并到 {kept} 继续办理。"
    assert list_own_tasks(WORKER) == ["voice.handle"]


def test_the_matters_of_a_worker_who_has_left_pass_on_before_they_are_late(world: World) -> None:
    with_firm = give_matter_to_informed_firm(world)
    give_matter_to(world, world.committee)
    unit_actions.reply_to_evaluation(text="已安排物业", **act_as(COLLEAGUE, with_firm))
    unit_actions.reply_to_evaluation(text="物业明天来", **act_as(WORKER, with_firm))
    Login.objects.filter(username=WORKER).update(is_active=False)

    page = open_page(world, SECRETARY, with_firm)
    assert page.main.xpath('string(.//dt[.="经办人"]/following-sibling::dd)') == COLLEAGUE
    assert list_own_tasks(SECRETARY) == ["voice.handle"]


def test_all_steps_cost_one_query(world: World) -> None:
    give_matter_to(world, world.committee)
    viewer = get_viewer(OFFICE)

    with record_statements() as statements:
        list_open_tasks(viewer, now=timezone.now())

    assert sum("voice_nextstep" in str(statement) for statement in statements) == 1


def test_verify_computes_the_steps_again(world: World) -> None:
    give_matter_to(world, world.property)
    assert not list(checks.run_integrity_checks())

    NextStep.objects.filter(task="voice.overdue").delete()
    (finding,) = checks.run_integrity_checks()
    assert "下一步" in str(finding)


def test_an_upgrade_fills_the_steps_keeps_the_claims_and_sends_nothing(world: World, time_machine: Any) -> None:
    unassigned = give_matter_to(world, None)
    own = give_matter_to(world, world.committee)
    let_days_pass(time_machine, 8)
    secretary = get_viewer(SECRETARY)
    assign_tasks(tokens=[f"voice.assign {unassigned}"], assignee=secretary.ref, by=secretary, now=timezone.now())
    # An earlier release listed the committee's own matter only once it was overdue, and under that name.
    colleague = Login.objects.get(username=COLLEAGUE)
    TakenTask.objects.create(mark=_hash_task_key("voice.overdue", own), login=colleague, at=timezone.now())
    NextStep.objects.all().delete()
    sent_before = (Notification.objects.count(), Job.objects.count())

    backfill_next_steps()

    assert [list_own_tasks(name) for name in (WORKER, COLLEAGUE, SECRETARY)] == [[], ["voice.handle"], ["voice.assign"]]
    assert (Notification.objects.count(), Job.objects.count()) == sent_before
    assert not list(checks.run_integrity_checks())
