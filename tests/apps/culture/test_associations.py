"""An association's life from founding to its last annual account, for the counter, its leader and the sub-district.

`NOON` is on 2 March 2026, and `later(days=...)` counts from it. `world.worker` works at the community's counter and
`world.clerk` at the sub-district office. The choir's leader, `world.li` (李志强), is its first member; `world.wang`
(王桂芳) is another resident. Money is in fen, so `500_00` is 500 yuan.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import date, timedelta
from typing import Any

import pytest
from django.http import Http404
from django.test import Client
from django.urls import reverse

from mulin.apps.culture.actions import associations as actions
from mulin.apps.culture.actions.associations import AssociationProfile
from mulin.apps.culture.models import Activity, Association, Occasion, Presence, YearAccount
from mulin.apps.culture.queries import associations as queries
from mulin.apps.culture.rules import associations
from mulin.core.access.models import Login
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.groups.actions import create_group
from mulin.core.notifications.models import Notification
from mulin.core.people import personal_data, search
from mulin.core.people.models import Person
from mulin.core.records import checks, money
from mulin.core.records.models import Thread
from mulin.core.refusals import Refusal
from tests.browsers import signed_in
from tests.browsing import Page
from tests.open_tasks import list_tasks_starting_with
from tests.staff_pages import read_offered_actions
from tests.world import NOON, World, build_world, later

CHOIR = AssociationProfile(name="桂花合唱团", kind="culture", field="leisure", purpose="唱歌", meets="每周二上午")
FILING = associations.DEFAULT_REQUIREMENTS[associations.FILED]
REGISTERING = associations.DEFAULT_REQUIREMENTS[associations.REGISTERED]
CODE = "51000000MJ0000001" + associations.compute_credit_check_character("51000000MJ0000001")


@pytest.fixture
def world(db: None) -> World:
    return build_world()


@pytest.fixture
def choir(world: World) -> Association:
    return actions.found_association(about=CHOIR, place=world.gh, leader=world.li, by=world.worker, now=NOON)


def add_members(world: World, association: Association, count: int) -> None:
    people = [
        Person(name=f"邻居{index}", place=world.door, place_path=world.door.path, added_at=NOON)
        for index in range(count)
    ]
    for person in Person.objects.bulk_create(people):
        search.index_person(person)
    actions.add_association_members(number=association.number, people=people, by=world.worker, now=NOON)


def record_filing(world: World, row: Association, **overrides: Any) -> None:
    arguments = {"step": associations.FILED, "papers": FILING.papers, "by": world.clerk, "now": NOON} | overrides
    actions.record_association_filing(number=row.number, **arguments)


def get_task_due_dates(viewer: Viewer, days: int = 0) -> dict[str, date]:
    return {task.kind.name: task.due for task in list_tasks_starting_with("culture.", viewer, now=later(days=days))}


def test_association_is_filed_suspended_reactivated_and_closed(world: World, choir: Association) -> None:
    as_leader: dict[str, Any] = {
        "number": choir.number,
        "by": Viewer("login:li", person=str(world.li.uuid)),
        "now": NOON,
    }

    # Filing is asked for once there are ten members, the leader among them.
    add_members(world, choir, 8)
    with pytest.raises(Refusal, match=r"须达到 10 人，现有 9 人.*本地做法"):
        actions.request_association_filing(**as_leader)

    add_members(world, choir, 1)
    actions.request_association_filing(**as_leader)

    # The office has 15 days from the request on 2 March.
    assert get_task_due_dates(world.clerk)["culture.filing"] == date(2026, 3, 17)

    # The office files it: not as one of its officers, and only with all papers.
    with pytest.raises(Http404):
        record_filing(world, choir, by=world.worker)

    with pytest.raises(Refusal, match="任职"):
        record_filing(world, choir, by=replace(world.clerk, person=str(world.li.uuid)))

    _application_form, *other_papers = FILING.papers
    with pytest.raises(Refusal, match="缺少材料：备案申请表。"):
        record_filing(world, choir, papers=tuple(other_papers))

    record_filing(world, choir)
    assert "culture.filing" not in get_task_due_dates(world.clerk)
    assert "已在街道备案" in Notification.objects.get().text

    # Once it is filed, its leader may suspend it, but only the office renames or closes it.
    with pytest.raises(Refusal, match="如需变更请联系街道办"):
        actions.update_association(about=replace(CHOIR, name="另一个团"), **as_leader)

    actions.suspend_or_close_association(why="天冷", for_good=False, **as_leader)
    actions.reactivate_association(**as_leader)
    assert Association.objects.get().state == associations.FILED

    with pytest.raises(Refusal, match="由街道办"):
        actions.suspend_or_close_association(
            number=choir.number, why="散了", for_good=True, by=world.worker, now=later(days=9)
        )

    actions.suspend_or_close_association(
        number=choir.number, why="散了", for_good=True, by=world.clerk, now=later(days=9)
    )
    # Closing posts a last annual account. It is `whole`, which means final, although the year is not over.
    assert queries.parse_posted_figures(YearAccount.objects.get(whole=True)).members == 10
    assert not queries.list_visible_associations(world.worker, "list").exists()
    assert not list(checks.run_integrity_checks())

    # Verification finds both a changed account and a changed state.
    YearAccount.objects.update(figures="{}")
    Association.objects.update(state=associations.FILED)
    assert len(list(checks.run_integrity_checks())) == 2


def test_registration_requires_fifty_members_thirty_thousand_yuan_and_a_credit_code(
    world: World, choir: Association
) -> None:
    registration = {
        "step": associations.REGISTERED,
        "papers": REGISTERING.papers,
        "fen": 30_000_00,
        "code": CODE.lower(),
    }
    add_members(world, choir, 48)
    with pytest.raises(Refusal, match=r"须达到 50 人.*社会团体登记管理条例"):
        record_filing(world, choir, **registration)

    add_members(world, choir, 1)
    for mistake, message in (
        ({"fen": 29_999_99}, "30,000"),
        ({"code": CODE.replace("MJ", "JM")}, "代码有误"),
        ({"code": "91350100M000100Y43"}, "企业"),
    ):
        with pytest.raises(Refusal, match=message):
            record_filing(world, choir, **registration | mistake)

    record_filing(world, choir, **registration)

    assert Association.objects.get().credit_code == CODE


def test_local_filing_requirements_apply_from_their_start_date(world: World, choir: Association) -> None:
    local_requirements = associations.FilingRequirements(
        starts_on=date(2026, 3, 2), members=1, fen=0, papers=(), source="区里的办法"
    )
    actions.set_filing_requirements(step=associations.FILED, terms=local_requirements, by=world.clerk, now=NOON)
    with pytest.raises(Refusal, match="10 人"):
        record_filing(world, choir, on=date(2026, 3, 1))

    record_filing(world, choir, papers=())

    assert "区里的办法" in choir.thread.entries.get(verb="association_filed").payload


@pytest.mark.parametrize(
    ("name", "founders"),
    [
        ("老年协会", "committee"),
        ("桂花业委会", "neighbours"),
        ("老王理发店（东门）", "neighbours"),
        ("自来水营业所", "neighbours"),
    ],
)
def test_a_committee_or_a_shop_is_refused_with_the_rule(world: World, name: str, founders: str) -> None:
    profile = replace(CHOIR, name=name)
    with pytest.raises(Refusal, match=r"不属于社团.*单位与组织"):
        actions.found_association(
            about=profile, founders=founders, place=world.street, leader=world.li, by=world.clerk, now=NOON
        )


def test_existing_group_is_taken_over_only_once(world: World) -> None:
    group = create_group(key="GH:choir", kind="association", name=CHOIR.name, place=world.gh, by=SYSTEM, now=NOON)
    association = actions.found_association(about=CHOIR, place=world.gh, leader=world.li, by=world.worker, now=NOON)

    assert association.group == group

    with pytest.raises(Refusal, match=association.number):
        actions.found_association(about=CHOIR, place=world.gh, leader=world.wang, by=world.worker, now=NOON)


def test_the_year_is_counted_posted_and_printed(world: World, choir: Association) -> None:
    """An association's annual account covers its own money lines and the occasions and money of its activities."""
    add_members(world, choir, 9)
    record_filing(world, choir)
    practice_thread = Thread.objects.create(number="x", kind="activity", state="open", opened_at=NOON, changed_at=NOON)
    practice = Activity.objects.create(
        thread=practice_thread, kind="practice", title="排练", place=world.gh, group=choir.group
    )

    # An occasion counts as held if it was not cancelled and its attendance was recorded, which sets `rolled_at`.
    # Only the first two count in 2026. Each lasts 90 minutes and 5 people came, of whom Wang and Li are known by name.
    occasion_specs: list[tuple[int, dict[str, Any]]] = [
        # (days after NOON, the fields that differ)
        (1, {}),
        (8, {}),
        (15, {"cancelled": True}),
        (22, {"rolled_at": None}),
        (310, {}),  # in 2027
    ]
    for order, (day, overrides) in enumerate(occasion_specs):
        start = later(days=day)
        fields = {
            "starts_at": start,
            "ends_at": start + timedelta(minutes=90),
            "rolled_at": start,
            "came": 5,
        } | overrides
        occasion = Occasion.objects.create(activity=practice, order=order, changed_at=NOON, **fields)
        Presence.objects.bulk_create(
            [
                Presence(occasion=occasion, person=world.wang),
                Presence(occasion=occasion, person=world.li, helped=day == 1),
            ]
        )

    as_worker: dict[str, Any] = {"by": world.worker, "now": later(days=320)}  # in January 2027
    grant = money.MoneyLineInput("grant", 500_00, date(2026, 12, 31), incoming=True)
    expense = money.MoneyLineInput("goods", 70_00, date(2026, 5, 1), incoming=False)
    planned_expense = replace(expense, planned=True)
    next_years_expense = replace(expense, day=date(2027, 1, 1))

    # Of the choir's own lines only the grant counts, because the expense is reversed.
    _grant_line, duplicate_line = money.record_money_lines(choir.thread, [grant, expense], **as_worker)
    money.reverse_money_line(choir.thread, str(duplicate_line.uuid), why="重了", **as_worker)

    # Of the practice's lines only the first counts in 2026.
    money.record_money_lines(practice_thread, [expense, planned_expense, next_years_expense], **as_worker)

    assert get_task_due_dates(world.worker, days=320)["culture.account"] == date(2027, 3, 31)

    for _twice in range(2):
        actions.post_annual_account(number=choir.number, year=2026, **as_worker)
    assert choir.thread.entries.filter(verb="association_account").count() == 1
    assert queries.parse_posted_figures(YearAccount.objects.get()) == queries.AnnualFigures(
        members=10,  # the leader and 9 others
        held=2,
        minutes=180,  # 2 occasions of 90 minutes
        came=10,  # 2 occasions with 5 people
        people=2,  # Wang and Li
        helped_minutes=90,  # Li helped at the first occasion
        fen_before=0,  # the balance from earlier years
        fen_in=500_00,  # the grant
        fen_out=70_00,  # the one expense that counts
    )
    assert queries.compute_annual_figures(choir, 2027, date(2027, 2, 1)).fen_before == 430_00  # 500 - 70 yuan
    assert "culture.account" not in get_task_due_dates(world.worker, days=320)
    assert Client().get(f"/associations/{choir.number}/2026.pdf").content.startswith(b"%PDF")

    # An association cannot be suspended while it has coming occasions. Back at NOON all five are still to come, and
    # one of them is cancelled, which leaves 4.
    with pytest.raises(Refusal, match="还有 4 场"):
        actions.suspend_or_close_association(number=choir.number, why="歇歇", for_good=False, by=world.worker, now=NOON)


def test_counter_reports_all_unknown_names_and_the_public_page_hides_members(world: World, choir: Association) -> None:
    manage_url = f"/associations/{choir.number}/keep/"
    worker = signed_in("gh-worker", "worker", world.gh)
    response = worker.post(manage_url, {"do": "admit", "names": "王桂芳、张无名\n赵没有"})

    assert response.status_code == 422
    for name in ("张无名", "赵没有"):
        assert response.text.count(name) > 1, "in the field, and again in the error"

    worker.post(manage_url, {"do": "admit", "names": "王桂芳，王桂芳"})
    assert queries.list_current_memberships(choir).count() == 2

    refusal = worker.post(manage_url, {"do": "release", "member": world.li.uuid})
    assert "请先更换负责人" in refusal.text

    worker.post(
        manage_url, {"do": "pay", "kind": "grant", "fen": "八百元", "day": "2026-03-02", "what": "扶持金", "key": "k"}
    )
    assert queries.list_association_money(choir).values_list("fen", "what").get() == (800_00, "扶持金")
    assert signed_in("yx-worker", "worker", world.yx).get(manage_url).status_code == 404

    public_page = Client().get(f"/associations/{choir.number}/").text
    assert "李志强" in public_page
    assert "王桂芳" not in public_page


def test_erasing_the_leader_removes_the_leaders_phone_from_the_association(world: World, choir: Association) -> None:
    """Erasure clears the phone of every association that shows the person's number, however it is spaced."""
    world.li.phone = "13800001234"  # `store.erase` reads this instance, so it need not be saved
    actions.update_association(
        number=choir.number, about=replace(CHOIR, phone="138 0000 1234"), by=world.worker, now=NOON
    )
    store = personal_data.find_personal_data_store("associations")

    assert store

    erasure = store.erase(world.li, world.clerk, NOON)
    assert erasure.gone == 1  # the number of associations whose phone was cleared
    assert not Association.objects.get().group.phone


def test_a_suspension_and_its_end_are_typed_late_and_stay_in_order(world: World, choir: Association) -> None:
    add_members(world, choir, 9)
    record_filing(world, choir)
    page = Page(signed_in("gh-worker", "worker", world.gh), f"/associations/{choir.number}/keep/")

    page = page.follow("暂停活动").submit(why="天热", on="2026-03-10")
    assert "日期须在" in page.follow("恢复活动").send(on="2026-03-09").text
    page = page.follow("恢复活动").submit(on="2026-03-20")

    assert page.text.count("日补记") == 2


def test_filing_is_not_offered_to_an_officer_of_the_association(world: World, choir: Association) -> None:
    office = signed_in("office-1", "office", world.street)
    url = reverse("culture:association_keep", args=[choir.number])
    assert {"file", "register"} <= read_offered_actions(office.get(url).text)

    Login.objects.filter(username="office-1").update(resident=world.li)

    assert {"file", "register"}.isdisjoint(read_offered_actions(office.get(url).text))


def test_nobody_leaves_an_association_after_its_end(world: World, choir: Association) -> None:
    arguments: dict[str, Any] = {"number": choir.number, "by": world.worker, "now": NOON}
    actions.add_association_members(people=[world.wang], **arguments)
    actions.suspend_or_close_association(why="没人来", for_good=True, **arguments)

    with pytest.raises(Refusal, match="已解散"):
        actions.remove_association_member(person=world.wang, **arguments)
