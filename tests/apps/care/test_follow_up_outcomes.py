"""What follows when somebody who was not met is not found, is in hospital, or has died.

In `pair`, `world.li` is the helper who visits `world.wang`. `NOON` is 12:00 on 2 March 2026, and `days=` counts from
it. The logins of `world.worker`, `world.colleague` and `world.clerk` are "gh-worker", "gh-colleague" and "office-1".
"""

from __future__ import annotations

from datetime import date
from typing import Any

import pytest
from django.test import Client

from mulin.apps.care.actions import follow_up_outcomes, follow_ups
from mulin.apps.care.models import FollowUp, Pair, Visit
from mulin.apps.care.queries.due import filter_overdue_pairs
from mulin.core.access.actions import grant_role
from mulin.core.access.models import Login, Look
from mulin.core.gate import SYSTEM
from mulin.core.people.actions.moves import record_departure, undo_departure
from mulin.core.people.changes.departures import has_died
from mulin.core.refusals import Refusal
from tests.apps.care.town import (
    complete_visit,
    list_tasks_of_kind,
    plan_hour_visit,
    read_pending_news,
    record_need,
    sign_in_by_card,
)
from tests.browsers import signed_in
from tests.world import NOON, World, later

pytestmark = pytest.mark.django_db


@pytest.fixture
def desk(world: World, pair: Pair, time_machine: Any) -> Client:
    """A worker on the afternoon of 3 March, after a visit at which nobody opened; the next is on the 7th."""
    complete_visit(pair, world.worker, "nobody")
    plan_hour_visit(pair, world.worker, days=5)
    time_machine.move_to(later(days=1, hours=2))
    return signed_in("gh-worker", "worker", world.gh)


def get_urgent_task_url(world: World) -> str:
    (task,) = list_tasks_of_kind(world.worker, "care.danger")
    return task.url


def test_not_found_stays_urgent_and_goes_up_a_level_with_each_further_try(world: World, desk: Client) -> None:
    for name, role, place in (("gh-colleague", "secretary", world.gh), ("office-1", "office", world.street)):
        grant_role(Login.objects.get(username=name), role=role, place=place, by=SYSTEM, now=NOON)

    handovers = []
    for result in ("missing", "missing", "escalated"):
        response = desk.post(get_urgent_task_url(world), {"do": "finish", "result": result})
        assert response["Location"] == get_urgent_task_url(world)  # that of the next try
        handovers.append(FollowUp.objects.values_list("kind", "owner__username").get(done_at=None))

    assert handovers == [
        ("nobody", "gh-worker"),  # after one failed try the same worker goes on, and the kind is still "nobody opened"
        ("missing", "gh-colleague"),  # after the second the resident counts as missing, and the secretary takes over
        ("missing", "office-1"),  # escalating once more hands the search to the sub-district's office
    ]
    assert "社区已处理" not in read_pending_news(world.li)

    desk.post(get_urgent_task_url(world), {"do": "finish", "result": "went"})
    assert not list_tasks_of_kind(world.worker, "care.danger")
    assert "社区已处理" in read_pending_news(world.li)


def test_a_stay_in_hospital_pauses_visits_until_a_worker_resumes_them(world: World, pair: Pair, desk: Client) -> None:
    url = get_urgent_task_url(world)
    response = desk.post(url, {"do": "finish", "result": "hospital"})
    assert response["Location"] == f"{url}?do=hospital"

    # `until` is the day on which to ask whether she is home again. It must be after today, which is 3 March.
    response = desk.post(url, {"do": "hospital", "until": "2026-03-03"})
    assert response.status_code == 422
    assert get_urgent_task_url(world) == url

    desk.post(url, {"do": "hospital", "until": "2026-03-10"})
    assert not list_tasks_of_kind(world.worker, "care.danger")
    assert not Visit.objects.filter(state="planned").exists()
    assert "走访暂停" in read_pending_news(world.li)
    assert "住院" not in read_pending_news(world.li)
    assert "暂时不用上门" in sign_in_by_card(world.li).get("/help/").text
    assert "暂停走访" in desk.get(f"/desk/people/{world.wang.uuid}/").text

    record_need(world.wang, world.worker)  # a new assessment does not end the pause
    assert not filter_overdue_pairs(Pair.objects.all(), date(2026, 4, 1)).exists()

    with pytest.raises(Refusal, match="暂停"):
        plan_hour_visit(pair, world.worker, days=6)
    assert len(list_tasks_of_kind(world.worker, "care.paused", later(days=7))) == 0
    assert len(list_tasks_of_kind(world.worker, "care.paused", later(days=8))) == 1  # 10 March

    follow_up_outcomes.resume_visits(person=world.wang, by=world.worker, now=later(days=8))
    # Somebody who is home again is visited within three days: 10 March + 3 = 13 March.
    assert [task.due for task in list_tasks_of_kind(world.worker, "care.visit", later(days=8))] == [date(2026, 3, 13)]
    assert "请继续上门看望" in read_pending_news(world.li)
    assert "走访暂停" not in read_pending_news(world.li)


def test_a_death_ends_the_pair_and_taking_it_back_reopens_the_search(world: World, desk: Client) -> None:
    url = get_urgent_task_url(world)

    response = desk.post(url, {"do": "died", "on": "2026-03-04"})
    assert "不能晚于今天" in response.text

    desk.post(url, {"do": "died", "on": "2026-03-02"})
    world.wang.refresh_from_db()
    assert world.wang.left_on == date(2026, 3, 2)
    assert Pair.objects.get().state == "ended"
    assert [follow_up.kind for follow_up in FollowUp.objects.filter(done_at=None)] == ["ended"]

    undo_departure(person=world.wang, by=world.worker, now=later(days=1, hours=3))
    assert get_urgent_task_url(world) == url


def test_a_death_that_a_colleague_registered_keeps_its_day(world: World, desk: Client) -> None:
    record_departure(person=world.wang, on=date(2026, 3, 1), died=True, by=world.colleague, now=later(days=1))
    desk.post(get_urgent_task_url(world), {"do": "died", "on": "2026-03-03"})
    world.wang.refresh_from_db()

    assert world.wang.left_on == date(2026, 3, 1)
    assert list_tasks_of_kind(world.worker, "care.danger") == []


def test_the_death_of_somebody_who_moved_away_is_registered(world: World, desk: Client) -> None:
    record_departure(person=world.wang, on=date(2026, 3, 1), by=world.colleague, now=later(days=1))
    desk.post(get_urgent_task_url(world), {"do": "died", "on": "2026-03-03"})
    world.wang.refresh_from_db()

    assert has_died(world.wang)
    assert (world.wang.left_on, world.wang.later_death_on) == (date(2026, 3, 1), date(2026, 3, 3))
    assert list_tasks_of_kind(world.worker, "care.danger") == []


@pytest.mark.usefixtures("desk")
@pytest.mark.parametrize("result", ["missing", "escalated", "hospital", "died"])
def test_outcome_that_needs_a_further_step_cannot_be_recorded_alone(world: World, result: str) -> None:
    with pytest.raises(Refusal, match="处理结果"):
        follow_ups.record_follow_up_result(
            row=FollowUp.objects.get(), result=result, by=world.worker, now=later(days=2)
        )


def test_each_opening_of_a_record_logs_one_look_at_its_care_data(world: World, pair: Pair) -> None:
    complete_visit(pair, world.worker, "well")
    desk = signed_in("gh-worker", "worker", world.gh)
    looks = Look.objects.filter(subject=world.wang.uuid, field="care")
    for count in (1, 2):
        desk.get(f"/desk/people/{world.wang.uuid}/")
        assert looks.count() == count
