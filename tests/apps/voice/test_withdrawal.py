"""A matter whose last speaker withdraws waits for a worker's decision, and can end as neither solved nor overdue.

The sample report is made at noon on Monday, 2 March 2026, and its matter is due at the end of the 9th.
"""

from __future__ import annotations

from datetime import date, datetime
from typing import Any

import pytest
from django.db.models import Q
from django.test import Client
from time_machine import TimeMachineFixture

from mulin.apps.reports.queries.figures import build_overview_figure_queries
from mulin.apps.reports.queries.month import list_records_counted_in_month
from mulin.apps.voice.actions import (
    assistance,
    deadlines,
    evaluations,
    intake,
    linking,
    matter_merging,
    matters,
    reminders,
    unit_actions,
    withdrawals,
)
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.models import Commitment, Matter, Voice
from mulin.apps.voice.personal_data import erase_voice
from mulin.apps.voice.queries.matters import count_matters_by_state
from mulin.apps.voice.queries.rates import RateScope, compute_performance_rates
from mulin.apps.voice.rules.month import Month
from mulin.core.access.viewers import RECEIPTS_SESSION_KEY
from mulin.core.events import MeetingWanted, publish_event
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.notifications.models import Notification
from mulin.core.refusals import Refusal
from tests.apps.voice.matter_states import apply_entry, build_opened_state
from tests.apps.voice.test_matter_workflow import (
    is_register_intact,
    open_sample_matter,
    promise_and_deliver,
    record_sample_voice,
)
from tests.apps.voice.test_meeting_resolutions import publish_resolution
from tests.browsers import signed_in
from tests.browsing import Page
from tests.open_tasks import list_tasks_starting_with
from tests.world import World, later

pytestmark = pytest.mark.django_db


def at(text: str) -> datetime:
    return datetime.fromisoformat(f"2026-{text}+08:00")


def load_matter(number: str) -> Matter:
    return Matter.objects.get(thread__number=number)


def as_speaker(number: str) -> Viewer:
    return Viewer(slips=frozenset({number}))


def open_own_matter(world: World, *, klass: str = "ordinary", **of_voice: Any) -> str:
    number = record_sample_voice(world, **of_voice).voice.thread.number
    open_sample_matter(world, number, klass=klass)
    return number


def record_neighbour(world: World, now: datetime) -> str:
    return record_sample_voice(world, speaker=Speaker(person=world.li), now=now).voice.thread.number


def withdraw(number: str, when: str = "03-02T18:00", **more: Any) -> None:
    intake.withdraw_voice(number=number, by=as_speaker(number), now=at(when), **more)


def open_slip(number: str) -> Page:
    client = Client()
    session = client.session
    session[RECEIPTS_SESSION_KEY] = [number]
    session.save()
    return Page(client, f"/slip/{number}/")


def count_in_month(figure: str, month: int, now: str = "05-02T09:00") -> int:
    return list_records_counted_in_month(figure, Month(month), "", now=at(now)).count()


def test_undecided_matter_ends_after_two_working_days(world: World) -> None:
    number = open_own_matter(world)
    withdraw(number, "03-06T18:00")  # a Friday

    assert load_matter(number).ends_at == at("03-11T00:00")
    assert deadlines.escalate_overdue_matters(now=at("03-10T23:00")) == 0
    assert withdrawals.end_undecided_matters(now=at("03-10T23:59")) == 0
    assert withdrawals.end_undecided_matters(now=at("03-11T00:00")) == 1

    matter = load_matter(number)
    assert (matter.phase, matter.outcome, matter.thread.state) == ("closed", "withdrawn", "withdrawn")
    assert is_register_intact()


def test_nobody_gives_or_chases_work_until_the_matter_is_kept(world: World) -> None:
    number = open_own_matter(world)
    withdraw(number)
    arguments = {"number": number, "by": world.worker, "now": at("03-03T09:00")}

    with pytest.raises(Refusal, match="反映人已撤回"):
        matters.assign_matter_to_unit(unit=world.water, **arguments)
    with pytest.raises(Refusal, match="反映人已撤回"):
        reminders.remind_responsible_unit(text="", due=date(2026, 3, 4), **arguments)
    with pytest.raises(Refusal, match="反映人已撤回"):
        assistance.add_assisting_unit(unit=world.water, text="关阀门", **arguments)

    assert withdrawals.keep_withdrawn_matter(**arguments).due_at == at("03-10T00:00")
    matters.assign_matter_to_unit(unit=world.water, **arguments)
    assert withdrawals.end_undecided_matters(now=at("04-01T09:00")) == 0
    with pytest.raises(Refusal, match="无需决定"):
        withdrawals.keep_withdrawn_matter(**arguments)

    assert withdrawals.end_withdrawn_matter(**arguments).outcome == "withdrawn"  # she thinks again
    assert is_register_intact()


@pytest.mark.parametrize("forget", [False, True])
@pytest.mark.parametrize(
    ("klass", "columns"), [("danger", {}), ("ordinary", {"danger": "gas"}), ("ordinary", {"ticket": "12345-7"})]
)
def test_danger_or_ticket_goes_on_until_a_worker_ends_it(
    world: World, klass: str, columns: dict[str, str], *, forget: bool
) -> None:
    number = open_own_matter(world, klass=klass)
    Voice.objects.update(**columns)
    withdraw(number, forget=forget)

    matter = load_matter(number)
    assert (matter.withdrawn_at, matter.ends_at) == (at("03-02T18:00"), None)
    assert matter.due_at is not None
    assert withdrawals.end_undecided_matters(now=at("06-01T09:00")) == 0
    assert withdrawals.end_withdrawn_matter(number=number, by=world.worker, now=at("06-01T09:00")).closed_at


def test_neighbour_who_only_joined_keeps_the_matter_going(world: World) -> None:
    number = open_own_matter(world)
    joined = record_sample_voice(world, by=Viewer(), speaker=intake.ANONYMOUS, channel="web", now=later(hours=2))
    follower = joined.voice.thread.number
    linking.link_own_voice_to_matter(voice=follower, matter=number, by=as_speaker(follower), now=later(hours=2))

    withdraw(number)
    assert (load_matter(number).follower_count, load_matter(number).withdrawn_at) == (1, None)
    with pytest.raises(Refusal, match="仍有反映人"):
        withdrawals.end_withdrawn_matter(number=number, by=world.worker, now=at("03-02T19:00"))

    withdraw(follower, "03-02T20:00")
    assert load_matter(number).withdrawn_at == at("03-02T20:00")


def test_erasure_is_no_withdrawal(world: World) -> None:
    number = open_own_matter(world)
    erase_voice(Voice.objects.get(), by=SYSTEM, now=at("03-03T09:00"))

    assert (load_matter(number).withdrawn_at, load_matter(number).due_at) == (None, at("03-10T00:00"))
    with pytest.raises(Refusal, match="只删除了个人信息"):
        withdrawals.end_withdrawn_matter(number=number, by=world.worker, now=at("03-03T10:00"))


def test_finished_work_is_not_turned_into_a_withdrawal(world: World) -> None:
    number = open_own_matter(world)
    promise_and_deliver(world, number)
    withdraw(number)
    assert (load_matter(number).phase, load_matter(number).withdrawn_at) == ("done", None)

    withdrawals.undo_voice_withdrawal(number=number, by=as_speaker(number), now=at("03-03T09:00"))
    matter = evaluations.record_evaluation(
        voice=number, heard=True, solved=True, satisfied=5, how="slip", by=as_speaker(number), now=at("03-03T10:00")
    )
    assert matter.outcome == "solved"
    assert is_register_intact()


def test_resolution_outweighs_a_withdrawal(world: World) -> None:
    number = open_own_matter(world)
    withdraw(number, "03-05T09:00")
    publish_resolution(world, number, "换全部楼道灯")

    assert (load_matter(number).phase, load_matter(number).withdrawn_at) == ("promised", None)
    with pytest.raises(Refusal, match="会议决议"):
        withdrawals.end_withdrawn_matter(number=number, by=world.worker, now=at("03-06T09:00"))


def test_matter_put_on_an_agenda_while_it_waits_goes_on(world: World) -> None:
    number = open_own_matter(world)
    withdraw(number)
    publish_event(MeetingWanted(number, "楼道灯", world.gh.path, at("03-03T09:00")))

    assert withdrawals.end_undecided_matters(now=at("03-05T00:00")) == 0
    assert (load_matter(number).phase, load_matter(number).withdrawn_at) == ("asked", None)


def test_undone_merge_leaves_the_withdrawn_matter_to_decide(world: World) -> None:
    number = open_own_matter(world)
    other = record_neighbour(world, later(hours=0))
    open_sample_matter(world, other)
    matter_merging.merge_matters(number=number, into=other, reason="同一盏", by=world.worker, now=later(hours=2))
    withdraw(number)
    assert not Matter.objects.exclude(withdrawn_at=None).exists()

    matter_merging.unmerge_matter(number=number, reason="不是同一盏", by=world.worker, now=at("03-03T09:00"))
    assert [load_matter(number).ends_at, load_matter(other).ends_at] == [at("03-06T00:00"), None]
    assert is_register_intact()


def test_withdrawal_of_an_earlier_release_asks_for_nothing() -> None:
    state = apply_entry(build_opened_state(), "speakers_marked", gone=["a"], speakers=0)

    assert not state.awaits_withdrawal_decision
    assert state.running_due == at("03-10T00:00")


@pytest.mark.parametrize("has_ended", [False, True])
def test_neighbours_report_makes_the_matter_go_on(world: World, *, has_ended: bool) -> None:
    number = open_own_matter(world)
    withdraw(number)
    if has_ended:
        withdrawals.end_withdrawn_matter(number=number, by=world.worker, now=at("03-03T09:00"))

    neighbour = record_neighbour(world, at("03-04T09:00"))
    matter = linking.link_voice_to_matter(voice=neighbour, matter=number, by=world.worker, now=at("03-04T10:00"))

    assert (matter.phase, matter.outcome, matter.ends_at, matter.speaker_count) == ("asked", "", None, 1)
    assert matter.due_at == at("03-11T00:00" if has_ended else "03-10T00:00")
    assert is_register_intact()


def test_matter_that_is_taken_up_asks_its_unit_anew(world: World) -> None:
    number = open_own_matter(world)
    unit_actions.make_commitment(number=number, what="换灯", due=date(2026, 3, 5), by=world.unit, now=later(hours=2))
    withdraw(number)
    withdrawals.end_withdrawn_matter(number=number, by=world.worker, now=at("03-03T09:00"))
    assert Commitment.objects.get().dropped_at == at("03-02T18:00")

    matter = withdrawals.take_up_withdrawn_matter(number=number, by=world.worker, now=at("03-17T09:00"))

    assert (matter.phase, matter.holder, matter.round, matter.withdrawn_at) == ("asked", world.property, 1, None)
    assert matter.due_at == at("03-20T00:00")  # the 14 days for which it was closed do not count
    assert matter.rounds.get().result == ""
    with pytest.raises(Refusal, match="只有按撤回结案"):
        withdrawals.take_up_withdrawn_matter(number=number, by=world.worker, now=at("03-17T09:00"))
    assert is_register_intact()


def test_report_withdrawn_before_acceptance_waits_again(world: World) -> None:
    number = record_sample_voice(world).voice.thread.number
    withdraw(number)

    with pytest.raises(Refusal, match="已不能恢复"):
        withdrawals.undo_voice_withdrawal(number=number, by=as_speaker(number), now=at("05-31T18:01"))
    voice = withdrawals.undo_voice_withdrawal(number=number, by=as_speaker(number), now=at("05-31T18:00"))
    assert voice.state == "waiting"

    withdraw(number, "06-01T09:00", forget=True)
    with pytest.raises(Refusal, match="原话已删除"):
        withdrawals.undo_voice_withdrawal(number=number, by=as_speaker(number), now=at("06-01T10:00"))
    assert is_register_intact()


def test_withdrawn_matter_is_neither_solved_nor_overdue(world: World) -> None:
    silent = open_own_matter(world)
    promised = open_own_matter(world)
    unit_actions.make_commitment(number=promised, what="换灯", due=date(2026, 3, 5), by=world.unit, now=later(hours=2))
    for number in (silent, promised):
        withdraw(number, "03-12T09:00")
    withdrawals.end_undecided_matters(now=at("03-17T00:00"))
    now = at("03-20T09:00")

    rates = compute_performance_rates(RateScope((202603,)), now=now, least=1)
    assert [(rate.n, rate.silent) for rate in rates] == [(0, 0), (0, 0), (0, 0)]
    assert count_matters_by_state(Q(), "late", "solved", "unsolved", now=now) == {
        "late": 0,
        "solved": 0,
        "unsolved": 0,
    }
    assert not build_overview_figure_queries(date(2026, 3, 20))["missed"].rows.exists()
    counts = [count_in_month(figure, 202603) for figure in ("withdrawn", "solved", "not_solved", "unjudged", "late")]
    assert counts == [2, 0, 0, 0, 0]


@pytest.mark.parametrize(("day", "late_in_march"), [(date(2026, 3, 8), 0), (date(2026, 4, 2), 1)])
def test_withdrawal_counts_from_the_day_on_which_she_said_it(world: World, day: date, late_in_march: int) -> None:
    number = open_own_matter(world)
    intake.withdraw_voice(number=number, by=world.worker, now=at("04-02T09:00"), on=day)
    assert load_matter(number).ends_at > at("04-03T09:00")  # the worker still has her time to decide
    withdrawals.end_withdrawn_matter(number=number, by=world.worker, now=at("04-02T10:00"))

    assert [count_in_month("late", 202603), count_in_month("late", 202604)] == [late_in_march, 0]
    assert count_in_month("raised", 202603) == 3 * late_in_march
    assert [count_in_month("withdrawn", 202603), count_in_month("withdrawn", 202604)] == [0, 1]
    assert is_register_intact()


def test_pages_say_what_happens_and_lead_back(world: World, time_machine: TimeMachineFixture) -> None:
    time_machine.move_to(later(hours=3))
    number = open_own_matter(world)
    worker = signed_in("gh-worker", "worker", world.gh)

    slip = open_slip(number).press("撤回反映")
    assert "社区会看一下这件事还要不要办。如果不用办，最迟3月4日结束。" in slip.text
    assert "社区正在确认是否继续办理" in Page(Client(), f"/t/{number}/").text

    ended = Page(worker, f"/desk/matter/{number}/?do=keep").press("按撤回结案")
    assert "结案：反映人已撤回" in ended.text
    public = Page(Client(), f"/t/{number}/").text
    assert "因反映人撤回而结案，不计为解决" in public
    assert "不再办理" in public
    assert "已办结" not in public
    assert "已撤回" in Page(Client(), "/matters/").text
    assert "3 幢楼道灯不亮" in Page(worker, "/desk/matters/?state=withdrawn").text

    slip = open_slip(number)
    assert "这件事已结束，不再办理。" in slip.text
    assert "您已撤回" not in slip.press("不撤回了，请继续办").text
    assert (load_matter(number).phase, load_matter(number).speaker_count) == ("asked", 1)
    assert is_register_intact()


def test_nobody_is_asked_to_work_on_a_withdrawn_matter(world: World) -> None:
    number = open_own_matter(world)
    unit_actions.request_call_to_reporting_resident(number=number, text="哪一层", by=world.unit, now=later(hours=2))
    unit_actions.accept_matter(number=number, by=world.unit, now=later(hours=2))
    reminders.remind_responsible_unit(number=number, text="", due=date(2026, 3, 3), by=world.clerk, now=later(hours=3))
    assert Notification.objects.filter(number=number, done_at=None).exists()

    def list_tasks() -> list[list[str]]:
        return [
            [task.kind.name for task in list_tasks_starting_with("voice.", viewer, now=at("03-04T09:00"))]
            for viewer in (world.worker, world.unit)
        ]

    withdraw(number)
    assert list_tasks() == [["voice.withdrawn"], []]
    assert not Notification.objects.filter(number=number, done_at=None).exists()

    withdrawals.end_withdrawn_matter(number=number, by=world.worker, now=at("03-03T09:00"))
    assert list_tasks() == [["voice.dispatch_call"], []]  # the unit has no mobile, and is rung not to come
