"""Marks on the resident's page, their checks, and a community's own kinds.

The roll (`tests.sample_residents.PEOPLE`) has twelve marks, checked on NOON's day, 2026-03-02, and due again on
2027-03-02. One of them ended on 2026-03-31. `gu` has no mark and `lu` has one; `xu` lives in another community.
A check posts its result as `found`: the mark "holds", has "ended" or was "wrong".
"""

from datetime import UTC, date, datetime

import pytest
from django.test import Client

from mulin.core.access import actions as access
from mulin.core.gate import SYSTEM
from mulin.core.people import actions
from mulin.core.people.actions.mark_kinds import approve_resident_mark_kind, propose_resident_mark_kind
from mulin.core.people.actions.marks import add_resident_mark
from mulin.core.people.changes.data_handovers import log_data_handover
from mulin.core.people.models import Handover, Mark, MarkKind
from mulin.core.people.queries.mark_kinds import list_visible_resident_mark_kinds
from mulin.core.people.queries.marks import list_resident_marks_to_review
from mulin.core.records import retention
from mulin.core.refusals import Refusal
from tests import world as worlds
from tests.browsers import signed_in
from tests.queries import no_query_per_row
from tests.sample_residents import build_roll
from tests.staff_pages import read_rows
from tests.world import NOON

KINDS = "/desk/people/mark-kinds/"
DUE = "/desk/people/marks/"
EMPTY_NEST = {"name": "空巢", "purpose": "安排节日探访", "ground": "居民委员会组织法第十条", "months": 6}


def local_noon(year, month, day):
    return datetime(year, month, day, 4, tzinfo=UTC)


@pytest.fixture
def world(db, time_machine):
    time_machine.move_to(local_noon(2027, 3, 1), tick=False)  # the marks of the roll are due the day after
    return worlds.build_world()


@pytest.fixture
def roll(world):
    return build_roll(world)


@pytest.fixture
def worker(world):
    return signed_in("gh-worker", "worker", world.gh)


def test_every_installation_has_the_built_in_kinds_and_names_them_in_its_notice(world):
    assert [kind.title for kind in list_visible_resident_mark_kinds(world.worker)] == [
        "独居",
        "低保",
        "残疾",
        "退役军人",
        "失地农民",
        "紧急联系人",
        "紧急联系电话",
        "备用电话",
        "备注",
    ]

    notice = Client().get("/privacy/").text
    assert "用途：协助申请和复核社会救助，安排慰问。依据：社会救助法第五条" in notice


def test_a_mark_is_added_once_ended_and_taken_up_again(roll, worker):
    gu = roll["gu"]
    add_url = f"/desk/people/{gu.uuid}/marks/"
    form_data = {"kind": "disabled", "value": "三级", "starts_on": "2027-01-05"}

    # Added once; a disability is checked again after two years.
    response = worker.post(add_url, form_data, follow=True)
    assert "三级" in response.text
    response = worker.post(add_url, form_data)
    assert "已有“残疾”标签" in response.text

    mark = gu.marks.get()
    assert (mark.checked_on, mark.check_due_on) == (date(2027, 3, 1), date(2029, 3, 1))

    # Ended: its last day is yesterday.
    mark_url = f"{DUE}{mark.uuid}/"
    response = worker.post(mark_url, {"found": "ended"}, follow=True)
    assert "已结束" in response.text
    assert gu.marks.get().ends_on == date(2027, 2, 28)

    # Taken up again, but only without the past end date.
    response = worker.post(mark_url, {"found": "holds", "ends_on": "2027-02-28"})
    assert "结束日期已过" in response.text

    worker.post(mark_url, {"found": "holds"})
    assert gu.marks.get().ends_on is None

    # Found to be wrong: deleted.
    worker.post(mark_url, {"found": "wrong"})
    assert not gu.marks.exists()


def test_a_mark_lapses_into_a_task_until_it_is_checked(roll, world, worker):
    # A check becomes a task 14 days before it is due, which for these marks is on 2027-02-16.
    assert not list_resident_marks_to_review(world.worker, local_noon(2027, 2, 15)).exists()
    assert "核实居民标签" in worker.get("/desk/?suggestions=1").text

    # The list has a row for each mark. Two residents are called 沈桂英, with three marks between them, and 吴月娥 has
    # two. Three of the twelve marks are left out: 蒋宝林's has ended, 孙阿娣 has left, and 许文彬 lives elsewhere.
    due_rows = read_rows(worker.get(DUE).text)
    names = sorted(resident_cell.split()[0] for resident_cell, *_other_cells in due_rows)
    assert names == sorted(["沈桂英"] * 3 + ["吴月娥"] * 2 + ["陆阿根", "周德明", "周建华", "龙志强"])

    mark_uuids = list(
        list_resident_marks_to_review(world.worker, local_noon(2027, 3, 1)).values_list("uuid", flat=True)
    )
    assert len(mark_uuids) == 9

    query = "&".join(f"id={mark_uuid}" for mark_uuid in mark_uuids)
    response = worker.post(f"{DUE}?do=confirm&{query}", {"do": "confirm"})
    assert response.status_code == 302
    assert "核实居民标签" not in worker.get("/desk/?suggestions=1").text
    assert roll["shen68"].marks.get().check_due_on == date(2028, 3, 1)


def test_review_list_makes_no_query_per_row(world, worker):
    for index in range(8):
        person = actions.add_person(name=f"邻居{index}", place=world.door, by=SYSTEM, now=NOON)
        add_resident_mark(person=person, kind="alone", by=SYSTEM, now=NOON)

    with no_query_per_row():
        assert "邻居7" in worker.get(DUE).text


def test_own_mark_kind_needs_approval_by_a_second_person(roll, world, worker):
    proposal = {**EMPTY_NEST, "do": "propose", "place": world.gh.pk, "type": "flag"}
    kind_url = worker.post(KINDS, proposal)["Location"]
    kind = MarkKind.objects.get()
    add_mark_url = f"/desk/people/{roll['lu'].uuid}/marks/"

    # Until it is approved the kind only takes up its name, and the worker cannot approve it.
    response = worker.post(KINDS, proposal)
    assert "“空巢”已存在" in response.text
    response = worker.post(kind_url, {"do": "approve"})
    assert response.status_code == 404
    response = worker.post(add_mark_url, {"kind": kind.code})
    assert response.status_code == 422
    assert "空巢" not in Client().get("/privacy/").text

    office = signed_in("office-1", "office", world.street)
    assert "审核自设标签：空巢" in office.get("/desk/").text

    office.post(kind_url, {"do": "approve"})
    assert "空巢 · 桂花新村社区" in Client().get("/privacy/").text
    response = worker.post(add_mark_url, {"kind": kind.code})
    assert response.status_code == 302

    with pytest.raises(Refusal, match="本社区未启用"):
        add_resident_mark(person=roll["xu"], kind=kind.code, by=SYSTEM, now=NOON)

    # Retiring it deletes its marks.
    assert "已登记的 1 条记录将全部删除" in office.get(kind_url, {"do": "retire"}).text

    office.post(kind_url, {"do": "retire"})
    assert not Mark.objects.filter(kind=kind.code).exists()
    assert "空巢" not in Client().get("/privacy/").text


def test_own_mark_is_hidden_while_the_person_lives_in_another_community(roll, world):
    kind = propose_resident_mark_kind(place=world.gh, by=world.worker, now=NOON, **EMPTY_NEST)
    approve_resident_mark_kind(kind=kind, by=world.clerk, now=NOON)
    lu = roll["lu"]
    office = signed_in("office-1", "office", world.street)
    add_resident_mark(person=lu, kind=kind.code, by=SYSTEM, now=NOON)

    now = local_noon(2027, 3, 1)
    record_url = f"/desk/people/{lu.uuid}/"

    actions.move_person(person=lu, to=world.yx, by=SYSTEM, now=now)
    assert list_resident_marks_to_review(world.clerk, now).filter(person=lu).count() == 1  # the mark from the roll
    assert "空巢" not in office.get(record_url).text

    actions.move_person(person=lu, to=world.gh, by=SYSTEM, now=now)
    assert list_resident_marks_to_review(world.clerk, now).filter(person=lu).count() == 2
    assert "空巢" in office.get(record_url).text


def test_nobody_approves_her_own_proposal(world):
    kind = propose_resident_mark_kind(place=world.gh, by=world.clerk, now=NOON, **EMPTY_NEST)
    with pytest.raises(Refusal, match="不能审核自己"):
        approve_resident_mark_kind(kind=kind, by=world.clerk, now=NOON)


@pytest.mark.parametrize(
    ("overrides", "why"),
    [
        ({"name": "信教群众"}, "宗教信仰"),
        ({"name": "慢 性 病"}, "疾病诊断"),
        ({"name": "严重精神障碍"}, "疾病诊断"),
        ({"name": "刑满释放"}, "违法犯罪记录"),
        ({"name": "关注对象", "purpose": "掌握上访人员动向"}, "信访情况"),
        ({"name": "高龄老人"}, "年龄根据出生日期计算"),
        ({"name": "是否党员"}, "党支部成员"),
        ({"name": "流动人口"}, "户籍类别"),
        ({"name": "低保户"}, "已存在"),
        ({"name": "银行卡号"}, "必须加密保存"),
        ({"ground": " "}, "请填写名称、用途和依据"),
        ({"months": 61}, "核实周期"),
    ],
)
def test_forbidden_mark_kinds_are_refused(world, overrides, why):
    with pytest.raises(Refusal, match=why):
        propose_resident_mark_kind(place=world.gh, by=world.worker, now=NOON, **(EMPTY_NEST | overrides))


def test_mark_value_may_not_hold_a_diagnosis(roll):
    with pytest.raises(Refusal, match="疾病诊断"):
        add_resident_mark(person=roll["gu"], kind="disabled", value="精神分裂症", by=SYSTEM, now=NOON)

    mark = add_resident_mark(person=roll["gu"], kind="disabled", value="精神二级", by=SYSTEM, now=NOON)
    assert mark.value == "精神二级"


def test_resident_sees_accesses_and_handovers_of_her_own_data(roll, world, worker):
    shen = roll["shen91"]
    now = local_noon(2027, 3, 1)
    # The number is shown on her record page, which also shows her marks, so this logs a look at both.
    worker.post(f"/desk/people/{shen.uuid}/number/show/")
    for person, recipient in ((shen, "区民政局"), (roll["wu"], "区残联")):
        log_data_handover(
            [person], recipient=recipient, purpose="发补贴", columns=["姓名"], viewer=world.worker, now=now
        )

    issued = access.issue_neighbour_card(shen, by=SYSTEM, now=now)
    resident_client = Client()
    resident_client.post("/card/", {"number": issued.card.number, "pin": issued.pin})
    page = resident_client.get("/in/looks/").text

    assert "查看了身份证号，用途：办事时核对身份" in page
    assert "查看了登记的情况（如独居、低保），用途：查看居民档案" in page
    assert "已提供给区民政局，用于发补贴。内容：姓名" in page
    assert "区残联" not in page


def test_marks_go_two_years_after_their_end_or_their_missed_check_and_handovers_after_three(roll):
    log_data_handover([roll["lu"]], recipient="区民政局", purpose="发补贴", columns=[], viewer=SYSTEM, now=NOON)

    for now, marks_left, handovers_left in (
        (local_noon(2028, 3, 31), 12, 1),
        (local_noon(2028, 4, 1), 11, 1),  # the mark that had ended
        (local_noon(2029, 3, 2), 11, 1),
        (local_noon(2029, 3, 3), 0, 0),  # the marks that missed their check, and the handover
    ):
        for name in ("people.marks", "people.handovers"):
            retention.delete_expired_batch(retention.find_retention_category(name), now=now)

        assert Mark.objects.count() == marks_left, now
        assert Handover.objects.count() == handovers_left, now
