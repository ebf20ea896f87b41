"""A task is in the name of somebody who may do it; a secretary assigns tasks and names stand-ins.

A task goes to the first of these who may do it: whoever claimed it or was assigned it, whoever last worked on its
matter, and then the other staff, from the community's secretary up to the sub-district office. `open_sample_matter`
acts as `WORKER`, so a matter's tasks are hers unless something bars her.
"""

from __future__ import annotations

from datetime import date
from typing import Any

import pytest
from django.test import Client
from django.utils import timezone

from mulin.apps.voice.actions import evaluations, matters, unit_actions
from mulin.apps.voice.actions.dispatches import record_unit_told
from mulin.apps.voice.models import Dispatch, Matter
from mulin.core.access.absences import load_absences
from mulin.core.access.actions import grant_role
from mulin.core.access.models import Absence, Login, RoleGrant
from mulin.core.access.viewers import build_login_viewer
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.groups.models import Membership
from mulin.portal.todo.rows import list_task_items
from tests.apps.voice.test_matter_workflow import (
    build_slip_holder,
    open_sample_matter,
    promise_and_deliver,
    record_sample_voice,
)
from tests.browsers import signed_in
from tests.browsing import Page
from tests.queries import record_statements
from tests.world import NOON, World, build_world, later

pytestmark = pytest.mark.django_db
WORKER = "gh-worker"
COLLEAGUE = "gh-colleague"
SECRETARY = "gh-secretary"
OFFICE = "office-1"


@pytest.fixture
def world(time_machine: Any) -> World:
    """A community with two workers and a secretary, on Tuesday, 3 March 2026; no account is tied to a unit."""
    time_machine.move_to(later(days=1))
    world = build_world()
    Login.objects.create(username=SECRETARY, display_name=SECRETARY, kind="staff", created_at=NOON)
    Login.objects.filter(kind="staff").update(group=None)
    for name, role, place in (
        (WORKER, "worker", world.gh),
        (COLLEAGUE, "worker", world.gh),
        (SECRETARY, "secretary", world.gh),
        ("yx-worker", "worker", world.yx),
        (OFFICE, "office", world.street),
    ):
        grant_role(Login.objects.get(username=name), role=role, place=place, by=SYSTEM, now=NOON)

    return world


def get_viewer(username: str) -> Viewer:
    return build_login_viewer(Login.objects.get(username=username), today=to_local_date(timezone.now()))


def sign_in(world: World, username: str) -> Client:
    return signed_in(username, None, world.gh)


def list_assignees(kind: str, seen_by: str = OFFICE) -> list[str]:
    items = list_task_items(get_viewer(seen_by), timezone.now())
    return [item.hand.name for item in items if item.task.kind.name == kind]


def list_own_kinds(username: str) -> list[str]:
    items = list_task_items(get_viewer(username), timezone.now())
    return [item.task.kind.name for item in items if item.is_mine and item.task.kind.name.startswith("voice.")]


def open_matter_for_new_voice(world: World, **options: Any) -> str:
    voice = record_sample_voice(world).voice
    return open_sample_matter(world, voice.thread.number, **options).thread.number


def open_unassigned_matter(world: World) -> str:
    """Leave a task `voice.assign`, on which the worker acted last."""
    return open_matter_for_new_voice(world, ask=None)


def deliver_matter(world: World, *, recorder: str = WORKER, writer: str = "") -> str:
    """Leave a call-back; `writer` is the worker who types the unit's answer, if it does not itself."""
    voice = record_sample_voice(world, by=get_viewer(recorder)).voice
    number = open_sample_matter(world, voice.thread.number).thread.number
    answering_viewer = get_viewer(writer) if writer else None
    # `promise_and_deliver` promises `start` hours after noon, and makes the promise's idempotency key from that number.
    # A repeated key would be taken for a form sent twice, so each matter gets an hour of its own.
    hours_after_noon = 1 + Matter.objects.count()
    promise_and_deliver(world, number, by=answering_viewer, start=hours_after_noon)
    return number


def post_assignment(world: World, token: str, username: str, by: str = SECRETARY) -> Any:
    assignee = get_viewer(username).ref if username else "nobody"
    return sign_in(world, by).post(f"/desk/tasks/?do=assign&id={token}", {"assignee": assignee})


def record_absence(world: World, absent: str, stand_in: str, march_days: tuple[int, int], by: str = SECRETARY) -> Any:
    first_day, last_day = march_days
    fields = {
        "login": Login.objects.get(username=absent).uuid,
        "stand_in": Login.objects.get(username=stand_in).uuid,
        "starts_on": date(2026, 3, first_day),
        "ends_on": date(2026, 3, last_day),
    }
    return sign_in(world, by).post("/in/away/?do=absence", fields, follow=True)


@pytest.mark.parametrize("bar", ["recorded the report", "wrote the answer", "works for the unit", "unit's member"])
def test_the_call_back_goes_past_a_worker_who_may_not_make_it(world: World, bar: str) -> None:
    recorder = WORKER if bar == "recorded the report" else COLLEAGUE
    writer = WORKER if bar == "wrote the answer" else ""
    number = deliver_matter(world, recorder=recorder, writer=writer)
    if bar == "works for the unit":
        Login.objects.filter(username=WORKER).update(group=world.property)
    if bar == "unit's member":
        Login.objects.filter(username=WORKER).update(resident=world.li)
        Membership.objects.create(group=world.property, person=world.li, starts_on=date(2026, 1, 1))

    worker = sign_in(world, WORKER)
    assert 'name="solved"' not in worker.get(f"/desk/judge/{number}/").text
    assert list_assignees("voice.judgement", seen_by=WORKER) == []
    assert "您曾经办" in worker.get("/desk/calls/").text

    assert list_assignees("voice.judgement") == [SECRETARY]
    assert list_own_kinds(SECRETARY) == ["voice.judgement"]
    assert 'name="solved"' in sign_in(world, SECRETARY).get(f"/desk/judge/{number}/").text


def test_the_call_back_stays_with_a_worker_who_only_accepted_the_report(world: World) -> None:
    deliver_matter(world, recorder=COLLEAGUE)
    assert list_assignees("voice.judgement") == [WORKER]


def test_the_call_back_of_a_one_worker_community_reaches_the_office(world: World) -> None:
    Login.objects.filter(username__in=[COLLEAGUE, SECRETARY]).update(is_active=False)
    deliver_matter(world)
    assert list_own_kinds(OFFICE) == ["voice.judgement"]


def test_an_extension_is_not_reviewed_by_the_worker_who_requested_it(world: World) -> None:
    number = open_matter_for_new_voice(world)
    unit_actions.make_commitment(number=number, what="换灯", due=date(2026, 3, 5), by=world.unit, now=later(hours=2))
    unit_actions.propose_commitment_date(
        number=number, due=date(2026, 3, 9), text="没到货", by=world.worker, now=later(hours=3)
    )

    assert list_assignees("voice.later_day", seen_by=WORKER) == []
    assert list_assignees("voice.later_day", seen_by=COLLEAGUE) == [SECRETARY]


def test_not_solved_twice_makes_the_next_step_the_offices(world: World, time_machine: Any) -> None:
    """Each verdict of "not solved" moves the matter up: from the unit to the community, and then to the office."""
    slip = record_sample_voice(world)
    number = open_sample_matter(world, slip.voice.thread.number).thread.number

    def deliver_in_vain(by: Viewer, hour: int) -> None:
        promise_and_deliver(world, number, by=by, start=hour)
        verdict = {"heard": True, "solved": False, "satisfied": 2, "how": "slip"}
        evaluations.record_evaluation(voice=number, **verdict, by=build_slip_holder(slip), now=later(hours=hour + 2))

    deliver_in_vain(world.unit, hour=2)
    record_unit_told(number=number, dispatch=Dispatch.objects.get().uuid, by=world.worker, now=later(hours=4))
    assert list_own_kinds(WORKER) == ["voice.assign"]
    assert list_own_kinds(OFFICE) == []

    deliver_in_vain(world.worker, hour=5)
    assert list_own_kinds(WORKER) == []
    assert list_own_kinds(OFFICE) == ["voice.escalated"]
    assert "已提级到街道" in sign_in(world, WORKER).get(f"/desk/matter/{number}/").text

    # After the third time the secretary has to call a meeting.
    deliver_in_vain(world.clerk, hour=8)
    assert list_own_kinds(WORKER) == []
    assert list_own_kinds(OFFICE) == []
    assert list_assignees("meetings.call") == [SECRETARY]

    time_machine.move_to(later(days=30))
    assert list_assignees("voice.overdue", seen_by=WORKER) == []
    assert list_assignees("voice.overdue") == [OFFICE]


def test_a_returned_matter_is_its_handlers_task_and_the_offices_too_once_late(world: World, time_machine: Any) -> None:
    number = open_matter_for_new_voice(world)
    unit_actions.decline_matter(number=number, reason="不归我们管", by=world.unit, now=later(hours=2))
    assert (list_own_kinds(WORKER), list_own_kinds(OFFICE)) == (["voice.returned"], [])

    time_machine.move_to(later(days=8))
    assert (list_own_kinds(WORKER), list_own_kinds(OFFICE)) == (["voice.returned"], ["voice.overdue"])


def test_a_claim_lapses_when_the_worker_moves_to_another_community(world: World) -> None:
    number = open_unassigned_matter(world)
    sign_in(world, COLLEAGUE).post("/desk/tasks/", {"take": f"voice.assign {number}"})
    assert list_assignees("voice.assign") == [COLLEAGUE]

    RoleGrant.objects.filter(login__username=COLLEAGUE).update(place=world.yx)
    assert list_assignees("voice.assign") == [WORKER]


def test_only_colleagues_who_may_do_a_task_are_offered(world: World) -> None:
    token = f"voice.judgement {deliver_matter(world)}"
    form = sign_in(world, SECRETARY).get("/desk/tasks/", {"do": "assign", "id": token}).context["form"]

    assert [name for _ref, name in form.fields["assignee"].choices] == [SECRETARY, COLLEAGUE, OFFICE]

    response = post_assignment(world, token, WORKER)
    assert response.status_code == 422


def test_an_assigned_task_is_announced_until_the_colleague_looks(world: World) -> None:
    token = f"voice.assign {open_unassigned_matter(world)}"
    post_assignment(world, token, COLLEAGUE)
    colleague = sign_in(world, COLLEAGUE)
    assert "gh-secretary指派给您：派单：3 幢楼道灯不亮" in colleague.get("/desk/").text
    assert "指派给您" not in sign_in(world, WORKER).get("/desk/").text

    response = colleague.post("/desk/tasks/", {"acknowledge": "1"}, follow=True)
    assert "gh-secretary指派" in response.text
    assert "指派给您" not in colleague.get("/desk/").text
    assert list_own_kinds(COLLEAGUE) == ["voice.assign"]


def test_an_assignment_can_be_changed_or_taken_back(world: World) -> None:
    token = f"voice.assign {open_unassigned_matter(world)}"

    post_assignment(world, token, COLLEAGUE)
    assert list_assignees("voice.assign") == [COLLEAGUE]

    post_assignment(world, token, OFFICE)
    assert list_assignees("voice.assign") == [OFFICE]

    post_assignment(world, token, username="")  # taken back
    assert list_assignees("voice.assign") == [WORKER]


def test_a_worker_cannot_assign(world: World) -> None:
    token = f"voice.assign {open_unassigned_matter(world)}"

    response = post_assignment(world, token, COLLEAGUE, by=WORKER)

    assert response.status_code == 404
    assert "do=assign" not in sign_in(world, WORKER).get("/desk/?view=all").text
    assert "do=assign" in sign_in(world, SECRETARY).get("/desk/?view=all").text


def test_tasks_go_to_the_stand_in_from_the_first_day_to_the_last(world: World, time_machine: Any) -> None:
    open_unassigned_matter(world)
    record_absence(world, absent=WORKER, stand_in=COLLEAGUE, march_days=(4, 5))
    assert "3月4日至3月5日，由您代办gh-worker的待办" in sign_in(world, COLLEAGUE).get("/desk/").text

    for march_day, assignee in ((3, WORKER), (4, COLLEAGUE), (5, COLLEAGUE), (6, WORKER)):
        time_machine.move_to(NOON.replace(day=march_day))
        assert list_assignees("voice.assign") == [assignee], march_day


def test_an_absence_ended_early_gives_the_tasks_back(world: World) -> None:
    record_absence(world, absent=WORKER, stand_in=COLLEAGUE, march_days=(2, 9), by=WORKER)
    token = f"voice.assign {open_unassigned_matter(world)}"
    post_assignment(world, token, WORKER)
    assert list_own_kinds(COLLEAGUE) == ["voice.assign"]
    assert "代gh-worker" in sign_in(world, COLLEAGUE).get("/desk/?view=mine").text

    end_url = f"/in/away/{Absence.objects.get().uuid}/end/"
    stand_ins_response = sign_in(world, COLLEAGUE).post(end_url)
    assert stand_ins_response.status_code == 404

    sign_in(world, SECRETARY).post(end_url)
    assert list_own_kinds(WORKER) == ["voice.assign"]


@pytest.mark.parametrize(
    ("second_stand_in", "expected"),
    [
        (OFFICE, OFFICE),  # from the worker to the colleague, and on to the office
        (WORKER, SECRETARY),  # the two stand in for each other and both are away, so it falls to the community's head
    ],
)
def test_tasks_pass_a_stand_in_who_is_away_herself(world: World, second_stand_in: str, expected: str) -> None:
    open_unassigned_matter(world)
    record_absence(world, absent=COLLEAGUE, stand_in=second_stand_in, march_days=(3, 4))

    response = record_absence(world, absent=WORKER, stand_in=COLLEAGUE, march_days=(3, 9))

    assert "在此期间也要请假" in response.text
    assert list_assignees("voice.assign") == [expected]


def test_a_stand_in_gets_no_task_that_she_may_not_do(world: World) -> None:
    deliver_matter(world, recorder=COLLEAGUE)
    record_absence(world, absent=WORKER, stand_in=COLLEAGUE, march_days=(3, 9))
    assert list_assignees("voice.judgement") == [SECRETARY]


def test_standing_in_for_the_secretary_grants_no_permission(world: World) -> None:
    worker_before = get_viewer(WORKER)
    record_absence(world, absent=SECRETARY, stand_in=WORKER, march_days=(3, 9))

    absences = load_absences(date(2026, 3, 3))
    assert absences.find_colleague_at_work(get_viewer(SECRETARY).ref) == worker_before.ref
    assert get_viewer(WORKER) == worker_before


@pytest.mark.parametrize(
    ("stand_in", "march_days", "message"),
    [
        (COLLEAGUE, (20, 19), "不能早于开始日期"),
        (COLLEAGUE, (1, 2), "所选日期已过"),
        (WORKER, (20, 21), "不能是同一人"),
        ("yx-worker", (20, 21), "没有权限"),
        (SECRETARY, (9, 12), "3月3日至3月9日已由gh-colleague代岗"),
        (COLLEAGUE, (3, 9), "已安排代岗"),
    ],
    ids=["reversed", "past", "herself", "other_community", "overlap", "pressed_twice"],
)
def test_an_impossible_or_repeated_absence_adds_nothing(
    world: World, stand_in: str, march_days: tuple[int, int], message: str
) -> None:
    record_absence(world, absent=WORKER, stand_in=COLLEAGUE, march_days=(3, 9))

    response = record_absence(world, absent=WORKER, stand_in=stand_in, march_days=march_days, by=OFFICE)

    assert message in response.text
    assert Absence.objects.count() == 1


def test_queries_do_not_grow_with_tasks_that_are_passed_on(world: World) -> None:
    office = sign_in(world, OFFICE)

    def count_desk_queries() -> int:
        office.get("/desk/")  # fills the caches
        with record_statements() as queries:
            office.get("/desk/")
        return len(queries)

    deliver_matter(world, writer=WORKER)
    count_for_one_task = count_desk_queries()

    for writer in (WORKER, COLLEAGUE, SECRETARY, COLLEAGUE):
        deliver_matter(world, writer=writer)
    assert count_desk_queries() == count_for_one_task


def test_the_list_of_own_matters_follows_the_tasks_handler(world: World) -> None:
    number = open_unassigned_matter(world)

    def list_handlers() -> list[str]:
        pages = {name: sign_in(world, name).get("/desk/matters/?flag=mine") for name in (WORKER, COLLEAGUE, SECRETARY)}
        return [name for name, page in pages.items() if number in page.text]

    assert list_handlers() == [WORKER]

    record_absence(world, absent=WORKER, stand_in=COLLEAGUE, march_days=(3, 9))
    assert list_handlers() == [COLLEAGUE]

    post_assignment(world, f"voice.assign {number}", SECRETARY)
    assert list_handlers() == [SECRETARY]


def test_a_matter_whose_task_only_the_office_has_is_not_the_workers_too(world: World) -> None:
    number = open_unassigned_matter(world)
    matters.assign_matter_to_unit(number=number, unit=world.office, by=get_viewer(WORKER), now=timezone.now())

    for name in (WORKER, OFFICE):
        page = Page(sign_in(world, name), f"/desk/matter/{number}/")
        assert page.main.xpath('string(.//dt[.="经办人"]/following-sibling::dd)') == OFFICE
    assert number not in sign_in(world, WORKER).get("/desk/matters/?flag=mine").text
    assert number in sign_in(world, OFFICE).get("/desk/matters/?flag=mine").text


def test_a_matters_page_names_the_tasks_handler(world: World) -> None:
    number = open_unassigned_matter(world)

    def read_handler() -> str:
        page = Page(sign_in(world, SECRETARY), f"/desk/matter/{number}/")
        return page.main.xpath('string(.//dt[.="经办人"]/following-sibling::dd)')

    assert read_handler() == WORKER

    record_absence(world, absent=WORKER, stand_in=COLLEAGUE, march_days=(3, 9))
    assert read_handler() == COLLEAGUE

    post_assignment(world, f"voice.assign {number}", SECRETARY)
    assert read_handler() == SECRETARY
