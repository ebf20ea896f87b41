"""Dangers, denials and ended pairs reach a named worker the same day, and both sides hear what concerns them.

In `pair`, 李志强 (`world.li`) is the helper who visits 王桂芳 (`world.wang`); he has room for one household.
`world.worker` is the login "gh-worker", who assessed her, and `world.colleague` is "gh-colleague".

`NOON` is 12:00 on 2 March 2026, and `days=` counts from it. Unless told otherwise, `plan_hour_visit` and
`complete_visit` use 12:00 to 13:00 on 3 March. `record_departure` records that a resident has gone; moving away and
dying end a pair in the same way.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import date

import pytest
from django.urls import reverse
from django.utils import timezone

from mulin.apps.care.actions import absence, existing_pairs, follow_ups, pairing, visits
from mulin.apps.care.models import FollowUp, Pair, Visit
from mulin.core.access import task_assignment
from mulin.core.access.models import Login
from mulin.core.people.actions.moves import record_departure, undo_departure
from mulin.core.records.tasks import Task
from mulin.core.refusals import Refusal
from tests.apps.care.town import (
    add_neighbour,
    build_card_viewer,
    complete_visit,
    enlist_as_helper,
    list_tasks_of_kind,
    pair_everybody,
    plan_hour_visit,
    read_pending_news,
    record_need,
)
from tests.browsers import signed_in
from tests.browsing import Page
from tests.world import NOON, World, later

pytestmark = pytest.mark.django_db


def test_household_is_told_of_a_planned_visit_and_of_its_cancellation(world: World, pair: Pair) -> None:
    visit = plan_hour_visit(pair, build_card_viewer(world.li))

    assert "李志强将于" in read_pending_news(world.wang)
    assert "12:00" in read_pending_news(world.wang)

    visits.cancel_visit(visit=visit, by=build_card_viewer(world.li), now=NOON)
    assert "李志强将于" not in read_pending_news(world.wang)
    assert "走访已取消" in read_pending_news(world.wang)


def get_task_owner(task: Task, world: World) -> str:
    """Return the name of the worker who was assigned the task or claimed it, or "" if there is none."""
    (assignee,) = task_assignment.find_task_assignees([task], viewer=world.worker, today=task.due).values()
    is_assigned_or_claimed = assignee.taken  # false for somebody who is only responsible by default
    return assignee.name if is_assigned_or_claimed else ""


@pytest.mark.parametrize("outcome", ["danger", "nobody"])
def test_danger_task_stays_open_until_somebody_finishes_it(world: World, pair: Pair, outcome: str) -> None:
    """A visit that found "danger", or met "nobody" at the door, raises a task that a later good visit does not end."""
    complete_visit(pair, world.worker, outcome)
    complete_visit(pair, world.worker, "well", days=2)
    (task,) = list_tasks_of_kind(world.worker, "care.danger")

    # The task is due on the day of the visit that raised it, and is assigned to the worker who assessed the household.
    assert (task.due, task.kind.urgent) == (date(2026, 3, 3), True)
    assert get_task_owner(task, world) == "gh-worker"
    assert not list_tasks_of_kind(world.stranger, "care.danger")
    assert signed_in("yx-worker", "worker", world.yx).get(task.url).status_code == 404

    desk = signed_in("gh-colleague", "worker", world.gh)
    response = desk.post(task.url, {"do": "finish"}, follow=True)  # without the required `result`
    assert "请选择处理结果" in response.text

    desk.post(task.url, {"do": "take"})
    taken_task = list_tasks_of_kind(world.worker, "care.danger")[0]
    assert get_task_owner(taken_task, world) == "gh-colleague"

    desk.post(task.url, {"do": "finish", "result": "went"})
    assert not list_tasks_of_kind(world.worker, "care.danger")
    assert "社区已处理" in read_pending_news(world.li)


@pytest.mark.both_databases
def test_a_denied_visit_goes_to_somebody_who_did_not_record_it(world: World, pair: Pair) -> None:
    visit = plan_hour_visit(pair, world.worker)
    now = visit.ends_at
    visits.begin_visit(visit=visit, how="phone", by=world.worker, now=visit.starts_at)
    visits.end_visit(visit=visit, outcome="well", by=world.worker, now=now)
    visits.confirm_or_deny_visit(visit=visit, happened=False, by=build_card_viewer(world.wang), now=now)

    assert FollowUp.objects.get().owner.username == "gh-colleague"
    assert "未通过核实" in read_pending_news(world.li)

    with pytest.raises(Refusal, match="其他同事"):
        visits.undo_visit_denial(visit=visit, by=world.worker, now=now)

    visits.undo_visit_denial(visit=visit, by=world.colleague, now=now)
    confirmed_visit = visits.confirm_or_deny_visit(
        visit=visit, happened=True, by=build_card_viewer(world.wang), now=now
    )
    assert confirmed_visit.state == "confirmed"


def test_visit_that_is_never_ended_creates_an_urgent_task(world: World, pair: Pair) -> None:
    visit = plan_hour_visit(pair, world.worker)
    visits.begin_visit(visit=visit, how="code", by=build_card_viewer(world.li), now=visit.starts_at)
    # The task is raised once the visit has overrun its planned hour by more than an hour, and is raised only once.
    for hours, task_count in ((2, 0), (3, 1), (20, 1)):
        visits.cancel_lapsed_visits(now=later(days=1, hours=hours))
        assert len(list_tasks_of_kind(world.worker, "care.danger")) == task_count

    arguments = {"visit": visit, "outcome": "well", "now": later(days=2)}
    with pytest.raises(Refusal, match="他人"):
        visits.end_visit_retroactively(left_at=visit.ends_at, by=build_card_viewer(world.li), **arguments)

    with pytest.raises(Refusal, match="八小时"):
        visits.end_visit_retroactively(left_at=later(days=2), by=world.worker, **arguments)

    ended_visit = visits.end_visit_retroactively(left_at=visit.ends_at, by=world.worker, **arguments)
    assert ended_visit.state == "ended"
    assert not list_tasks_of_kind(world.worker, "care.danger")


@pytest.mark.parametrize("passed_on", [False, True])
def test_undoing_a_death_restores_only_the_visits_it_cancelled(world: World, pair: Pair, *, passed_on: bool) -> None:
    """A departure gives a worker the follow-up of telling both sides that their pair has ended.

    With `passed_on` the worker has done so (the result "spoke") before the departure is undone. The wrong news then has
    to be corrected, which is a follow-up of the kind "resumed".
    """
    cancelled_visit = plan_hour_visit(pair, world.worker, days=2)
    restored_visit = plan_hour_visit(pair, world.worker, days=3)
    visits.cancel_visit(visit=cancelled_visit, by=world.worker, now=NOON)
    record_departure(person=world.wang, by=world.worker, now=NOON)

    assert "不用再去" in read_pending_news(world.li)
    assert [task.due for task in list_tasks_of_kind(world.worker, "care.follow_up")] == [NOON.date()]

    if passed_on:
        follow_ups.record_follow_up_result(row=FollowUp.objects.get(), result="spoke", by=world.worker, now=NOON)

    undo_departure(person=world.wang, by=world.worker, now=later(hours=1))
    assert Visit.objects.get(state="planned") == restored_visit
    assert "不用再去" not in read_pending_news(world.li)
    assert "结对已恢复" in read_pending_news(world.li)

    expected_kinds = ["resumed"] if passed_on else []
    assert [follow_up.kind for follow_up in FollowUp.objects.filter(done_at=None)] == expected_kinds


@pytest.mark.both_databases
def test_worker_who_is_also_the_helper_cannot_check_their_own_work(world: World) -> None:
    helping_worker = replace(world.worker, person=str(world.li.uuid))
    record_need(world.wang, helping_worker)
    enlist_as_helper(world.li, helping_worker)
    run = pairing.create_pairing_run(path=world.gh.path, by=helping_worker, now=NOON)
    (pair,) = pairing.adopt_pairing_run(run=run, by=helping_worker, now=NOON)
    pairing.answer_proposed_pair(pair=pair, side="helper", yes=True, by=helping_worker, now=NOON)
    with pytest.raises(Refusal, match="同事"):
        pairing.answer_proposed_pair(pair=pair, side="home", yes=True, by=helping_worker, now=NOON)

    pairing.answer_proposed_pair(pair=pair, side="home", yes=True, by=world.colleague, now=NOON)
    visit = complete_visit(pair, helping_worker, "danger")
    with pytest.raises(Refusal, match="不能自行核实"):
        visits.confirm_or_deny_visit(visit=visit, happened=True, by=helping_worker, now=visit.ends_at)

    with pytest.raises(Refusal, match="同事"):
        visits.mark_visit_followed_up(visit=visit, by=helping_worker, now=visit.ends_at)


@pytest.mark.parametrize(("own_side", "other_side"), [("helper", "home"), ("home", "helper")])
@pytest.mark.parametrize("has_other_side_agreed", [False, True])
def test_one_side_of_a_proposal_enters_it_as_an_existing_pair_only_once_the_other_agreed(
    world: World, own_side: str, other_side: str, *, has_other_side_agreed: bool
) -> None:
    own_person = world.li if own_side == "helper" else world.wang
    involved_worker = replace(world.worker, person=str(own_person.uuid))
    record_need(world.wang, world.colleague)
    enlist_as_helper(world.li, world.colleague)
    run = pairing.create_pairing_run(path=world.gh.path, by=world.colleague, now=NOON)
    (proposal,) = pairing.adopt_pairing_run(run=run, by=world.colleague, now=NOON)
    same_people = existing_pairs.ExistingPair(helper=world.li, person=world.wang)

    with pytest.raises(Refusal, match="请由同事征求另一方的意见"):
        existing_pairs.record_existing_pair(pair=same_people, by=involved_worker, now=NOON)

    if has_other_side_agreed:
        pairing.answer_proposed_pair(pair=proposal, side=other_side, yes=True, by=world.colleague, now=NOON)
    recorder = involved_worker if has_other_side_agreed else world.colleague
    assert existing_pairs.record_existing_pair(pair=same_people, by=recorder, now=NOON).state == "active"


def test_a_death_entered_twice_is_undone_whole(world: World, pair: Pair) -> None:
    for hours in (0, 1):
        record_departure(person=world.wang, by=world.worker, now=later(hours=hours))
    undo_departure(person=world.wang, by=world.worker, now=later(hours=2))

    assert Pair.objects.get(state="active") == pair


@pytest.mark.usefixtures("pair")
def test_undone_death_is_announced_even_if_the_helper_has_another_household(world: World) -> None:
    record_departure(person=world.wang, by=world.worker, now=NOON)
    record_need(add_neighbour(world, "赵阿婆"), world.worker)
    pair_everybody(world)  # gives 李志强's only place to 赵阿婆
    undo_departure(person=world.wang, by=world.worker, now=later(hours=1))

    assert all("王桂芳仍住在本社区" in read_pending_news(resident) for resident in (world.li, world.wang))
    # He is full, so the old pair cannot resume, and the worker has the task of finding 王桂芳 another helper.
    assert list_tasks_of_kind(world.worker, "care.alone")


def test_a_week_to_find_another_helper_counts_from_the_loss_of_the_last(world: World, pair: Pair) -> None:
    record_departure(person=pair.helper.person, by=world.worker, now=later(days=40))

    (task,) = list_tasks_of_kind(world.worker, "care.alone", later(days=40))
    assert task.due == later(days=47).date()


def test_undone_death_tells_the_household_of_the_helpers_absence(world: World, pair: Pair) -> None:
    plan_hour_visit(pair, world.worker, days=3)
    record_departure(person=world.wang, by=world.worker, now=NOON)
    days = {"first_on": later(days=2).date(), "last_on": later(days=30).date()}
    absence.record_helper_absence(helper=pair.helper, by=world.worker, now=NOON, **days)
    undo_departure(person=world.wang, by=world.worker, now=later(hours=1))

    assert "请假" in read_pending_news(world.wang)
    assert not Visit.objects.filter(state="planned").exists()


def test_a_pairs_page_names_the_stand_in_of_an_absent_owner(world: World, pair: Pair) -> None:
    complete_visit(pair, world.worker, "danger")
    colleague = signed_in("gh-colleague", "worker", world.gh)
    assert "由gh-worker当天处理" in colleague.get(reverse("care:pair", args=[pair.uuid])).text

    uuids = dict(Login.objects.values_list("username", "uuid"))
    today = timezone.localdate()
    leave_form = Page(signed_in("office-1", "office", world.street), "/in/away/?do=absence")
    leave_form.submit(login=uuids["gh-worker"], stand_in=uuids["gh-colleague"], starts_on=today, ends_on=today)

    assert "由gh-colleague当天处理" in colleague.get(reverse("care:pair", args=[pair.uuid])).text


def test_the_page_for_cancelling_a_visit_that_is_over_gives_the_reason(world: World, pair: Pair) -> None:
    visit = plan_hour_visit(pair, world.worker)
    visits.cancel_visit(visit=visit, by=world.worker, now=NOON)

    page = Page(
        signed_in("gh-worker", "worker", world.gh), f"/desk/care/pairs/{pair.uuid}/?do=cancel&visit={visit.uuid}"
    )

    assert "这次走访已结束。" in page.text
    assert not page.main.xpath('.//button[normalize-space()="取消走访"]')
