"""Earning hours: help is planned, given, confirmed by a second person and approved by a third.

Recording with `signed=True` says that the recipient signed a paper slip, which confirms the help at once. Nobody who
planned, recorded or confirmed help may approve it, and `create_planned_help` plans as `world.worker`.
"""

from __future__ import annotations

import uuid
from dataclasses import replace
from datetime import date, datetime, timedelta

import pytest
from django.http import Http404
from django.utils import timezone

from mulin.apps.care.actions import visits
from mulin.apps.timebank import checks, ledger_store
from mulin.apps.timebank.actions import claims, helping, rule_sets
from mulin.apps.timebank.actions.helping import HelpPlan
from mulin.apps.timebank.models import Account, Help, Holder
from mulin.apps.timebank.queries.rules import summarise_rule_set
from mulin.apps.timebank.queries.statement import build_card_statement
from mulin.apps.timebank.queries.totals import HoursTotal, add_up_totals, compute_totals_by_home
from mulin.core import events
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.people.actions import move_person
from mulin.core.people.models import Person
from mulin.core.refusals import Refusal
from tests.apps.care.town import enlist_as_helper, pair_everybody, record_need
from tests.browsers import signed_in
from tests.world import NOON, World, _create_viewer, build_world, later

pytestmark = pytest.mark.django_db
State = Help.State


@pytest.fixture
def world() -> World:
    return build_world()


def as_resident(person: Person) -> Viewer:
    return Viewer(ref=f"login:{uuid.uuid4()}", name=person.name, person=str(person.uuid))


def create_third_worker(world: World) -> Viewer:
    return _create_viewer("gh-third", "worker", world.gh, None)


def in_march(day: int, hour: int, minute: int = 0) -> datetime:
    """Return a local time in March 2026; `NOON` is 12:00 on 2 March."""
    return later(days=day - 2, hours=hour - 12, minutes=minute)


NOON_ON_3_MARCH = in_march(3, hour=12)


def create_planned_help(
    world: World,
    hours: int = 2,
    starts: datetime = NOON_ON_3_MARCH,
    *,
    helper: Person | None = None,
    recipient: Person | None = None,
) -> Help:
    """Plan a visit, by default Li's to Wang."""
    plan = HelpPlan("visit", helper or world.li, recipient or world.wang, starts, starts + timedelta(hours=hours))
    return helping.schedule_help_session(plan=plan, place_path=world.gh.path, by=world.worker, now=NOON)


def create_confirmed_help(
    world: World,
    hours: int = 2,
    starts: datetime = NOON_ON_3_MARCH,
    *,
    began: datetime | None = None,
    helper: Person | None = None,
    recipient: Person | None = None,
) -> Help:
    """Plan, record and confirm a visit, by default Li's to Wang; it goes as planned unless it `began` earlier."""
    helper = helper or world.li
    recipient = recipient or world.wang
    help_session = create_planned_help(world, hours, starts, helper=helper, recipient=recipient)

    assert help_session.planned_from

    began = began or help_session.planned_from
    ended = help_session.planned_until
    helping.record_help_given(row=help_session, began=began, ended=ended, by=as_resident(helper), now=ended)
    return helping.confirm_help(row=help_session, by=as_resident(recipient), now=ended)


def list_findings() -> list[str]:
    # A check yields its findings and, between them, numbers that report its progress.
    steps = [*checks._verify_ledger(), *checks._verify_each_day_has_rules(), *checks._verify_credited_help()]
    return [step.what for step in steps if not isinstance(step, int)]


def test_hours_stay_in_the_community_that_a_helper_leaves(world: World) -> None:
    help_session = create_confirmed_help(world)

    move_person(person=world.li, to=world.yx, by=SYSTEM, now=later(days=3))
    claims.approve_help(row=help_session, by=world.colleague, now=later(days=4))

    totals = compute_totals_by_home(date(2026, 1, 1), date(2026, 12, 31))
    assert add_up_totals(totals, world.gh.path) == HoursTotal(times=1, minutes=120, helpers=1)
    assert add_up_totals(totals, world.yx.path) == HoursTotal()


def test_help_between_neighbours_becomes_minutes_on_the_card(world: World) -> None:
    help_session = create_confirmed_help(world)

    assert help_session.state == State.CONFIRMED

    help_session = claims.approve_help(row=help_session, by=world.colleague, now=later(hours=30))
    assert (help_session.state, help_session.minutes) == (State.CREDITED, 120)

    card = build_card_statement(Holder.objects.get(person=world.li).account)
    assert card.balance == 120
    assert [line.minutes for line in card.lines] == [120]
    assert "上门看望" in card.lines[0].what

    approved_again = claims.approve_help(row=help_session, by=world.worker, now=later(hours=31))
    assert approved_again.approver == help_session.approver
    assert Account.objects.get(pk=ledger_store.ISSUE).posted == -120
    assert not list_findings()


def test_batch_approval_judges_each_help_separately(world: World) -> None:
    valid_help = create_confirmed_help(world)  # 3 March, 12:00 to 14:00
    overlapping_help = create_confirmed_help(
        world, hours=1, starts=in_march(3, hour=14), began=in_march(3, hour=13, minute=30)
    )
    full_day_help = create_confirmed_help(world, hours=8, starts=in_march(4, hour=12))
    # A batch skips help that is not confirmed yet, without reporting it as refused.
    unrecorded_help = create_planned_help(world, hours=1, starts=in_march(6, hour=6))
    # The colleague who approves the batch records this one below, and so may not approve it.
    own_help = create_planned_help(world, hours=1, starts=in_march(5, hour=12))
    approval_time = later(days=4)
    over_limit_help = create_confirmed_help(world, hours=1, starts=in_march(4, hour=21))  # that day's ninth hour
    batch = [
        help_session.uuid
        for help_session in (valid_help, overlapping_help, full_day_help, over_limit_help, unrecorded_help, own_help)
    ]
    helping.record_help_given(
        row=own_help,
        began=own_help.planned_from,
        ended=own_help.planned_until,
        by=world.colleague,
        now=approval_time,
        signed=True,
    )

    refused_help = claims.approve_help_batch(uuids=batch, by=world.colleague, now=approval_time)

    refusals = {help_session.uuid: reason for help_session, reason in refused_help}
    assert refusals.keys() == {overlapping_help.uuid, over_limit_help.uuid, own_help.uuid}
    assert "其他同事" in refusals[own_help.uuid]
    assert "同一时段" in refusals[overlapping_help.uuid]
    assert "每天最多计 8 小时" in refusals[over_limit_help.uuid]
    card = build_card_statement(Holder.objects.get(person=world.li).account)
    assert card.balance == 600  # 2 hours and 8 hours

    states = dict(Help.objects.values_list("uuid", "state"))
    assert states[valid_help.uuid] == "credited"
    assert states[overlapping_help.uuid] == "confirmed"
    assert states[full_day_help.uuid] == "credited"
    assert states[over_limit_help.uuid] == "confirmed"
    assert states[unrecorded_help.uuid] == "planned"
    assert states[own_help.uuid] == "confirmed"

    refused_again = claims.approve_help_batch(uuids=batch, by=world.colleague, now=approval_time)
    assert len(refused_again) == 3
    assert not list_findings()


@pytest.mark.both_databases
def test_the_confirmer_approves_but_not_the_recorder_or_a_party(world: World) -> None:
    help_session = create_planned_help(world)
    helping.record_help_given(
        row=help_session,
        began=help_session.planned_from,
        ended=help_session.planned_until,
        by=world.worker,
        now=help_session.planned_until,
    )
    with pytest.raises(Refusal, match="以外的人确认"):
        helping.confirm_help(row=help_session, by=world.worker, now=help_session.planned_until)

    help_session = helping.confirm_help(row=help_session, by=world.colleague, now=help_session.planned_until)
    staff_parties = [replace(world.clerk, person=str(person.uuid)) for person in (world.li, world.wang)]
    for participant in (world.worker, *staff_parties):
        with pytest.raises(Refusal, match="其他同事"):
            claims.approve_help(row=help_session, by=participant, now=later(days=3))

    for outsider in (world.stranger, as_resident(world.li), as_resident(world.wang)):
        with pytest.raises(Http404):
            claims.approve_help(row=help_session, by=outsider, now=later(days=3))

    assert not Holder.objects.exists()

    approved_help = claims.approve_help(row=help_session, by=world.colleague, now=later(days=3))
    assert approved_help.state == State.CREDITED


def test_help_that_is_over_cannot_be_booked(world: World) -> None:
    plan = HelpPlan("visit", world.li, world.wang, later(hours=-2), later(hours=-1))
    with pytest.raises(Refusal, match="已完成的服务请使用“补记时长”"):
        helping.schedule_help_session(plan=plan, place_path=world.gh.path, by=world.worker, now=NOON)
    with pytest.raises(Refusal, match="同一个人"):
        helping.schedule_help_session(
            plan=replace(plan, recipient=world.li), place_path=world.gh.path, by=world.worker, now=NOON
        )


def test_helper_cannot_be_scheduled_twice_at_the_same_time(world: World) -> None:
    help_session = create_planned_help(world)
    with pytest.raises(Refusal, match="李志强在 3月3日 12:00 至 14:00 已有服务安排"):
        create_planned_help(world, hours=1, starts=in_march(3, hour=13))

    create_planned_help(world, hours=1, starts=in_march(3, hour=14))

    assert help_session.planned_from
    assert help_session.planned_until

    half_hour = timedelta(minutes=30)
    plan = HelpPlan(
        "visit", world.li, world.wang, help_session.planned_from - half_hour, help_session.planned_until - half_hour
    )
    rescheduled_help = helping.schedule_help_session(
        plan=plan, place_path=world.gh.path, row=help_session, by=world.worker, now=NOON
    )
    assert rescheduled_help.planned_from == plan.starts, "another time for the same help is no second one"

    with pytest.raises(Refusal, match="已有服务安排"):
        helping.schedule_help_session(
            plan=replace(plan, ends=plan.ends + 2 * half_hour),
            place_path=world.gh.path,
            row=help_session,
            by=world.worker,
            now=NOON,
        )


def test_a_visit_and_a_favour_are_not_arranged_for_the_same_hour(world: World) -> None:
    record_need(world.wang, world.worker)
    enlist_as_helper(world.li, world.worker)
    (pair,) = pair_everybody(world)
    visits.plan_visit(
        pair=pair, starts_at=in_march(3, hour=12), minutes=60, service="company", by=world.worker, now=NOON
    )
    with pytest.raises(Refusal, match="已有服务安排"):
        create_planned_help(world)

    create_planned_help(world, hours=1, starts=in_march(3, hour=18))
    with pytest.raises(Refusal, match="已有服务安排"):
        visits.plan_visit(
            pair=pair, starts_at=in_march(3, hour=18), minutes=30, service="company", by=world.worker, now=NOON
        )


def test_day_without_rules_is_reported_when_help_is_scheduled(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    # The last rules end on 7 March.
    first_day = later(days=2).date()
    rule_sets.adopt_time_bank_rule_pack(
        pack="nanjing", starts_on=first_day, ends_on=first_day + timedelta(days=3), by=world.clerk, now=NOON
    )
    create_planned_help(world, starts=in_march(7, hour=12))
    with pytest.raises(Refusal, match="3月8日尚无适用的时长规则"):
        create_planned_help(world, starts=in_march(8, hour=12))

    # A home visit on such a day is planned all the same, with a warning.
    record_need(world.wang, world.worker)
    enlist_as_helper(world.li, world.worker)
    (pair,) = pair_everybody(world)
    monkeypatch.setattr(timezone, "now", lambda: NOON)
    fields = {"minutes": 30, "service": "company"}
    address = f"/desk/care/pairs/{pair.uuid}/"
    desk = signed_in("gh-worker", "worker", world.gh)
    for day, warned in ((5, False), (8, True)):
        response = desk.post(address, {**fields, "starts_at": f"2026-03-{day:02}T18:00"}, follow=True)
        page = response.content.decode()
        assert "已预约走访。" in page
        assert ("3月8日尚无适用的时长规则" in page) == warned


def test_scheduling_takes_over_the_matching_open_request(world: World) -> None:
    help_request = helping.request_or_offer_help(
        person=world.wang, service="visit", words="", is_offer=False, by=world.worker, now=NOON
    )

    first_help = create_planned_help(world)
    second_help = create_planned_help(world, starts=in_march(3, hour=18))

    assert first_help == help_request
    assert second_help != help_request


def test_impossible_times_are_refused_when_recorded_or_corrected(world: World) -> None:
    help_session = create_planned_help(world)
    now = later(days=4)
    planned_from = help_session.planned_from
    planned_until = help_session.planned_until

    assert planned_from
    assert planned_until

    wrong_times = (
        (planned_until, planned_from, "结束时间不能早于开始时间"),
        (planned_from, planned_from + timedelta(hours=25), "最多计 12 小时"),
        (planned_from + timedelta(days=1), planned_until + timedelta(days=1), "与约定时间不符"),
        (planned_from - timedelta(days=1), planned_until - timedelta(days=1), "与约定时间不符"),
    )
    for began, ended, message in wrong_times:
        with pytest.raises(Refusal, match=message):
            helping.record_help_given(row=help_session, began=began, ended=ended, by=world.worker, now=now, signed=True)

    help_session = helping.record_help_given(
        row=help_session, began=planned_from, ended=planned_until, by=world.worker, now=now, signed=True
    )
    for began, ended, message in wrong_times:
        with pytest.raises(Refusal, match=message):
            claims.correct_help_times(row=help_session, began=began, ended=ended, by=world.colleague, now=now)


def test_help_confirmed_elsewhere_waits_once_and_is_judged_by_the_ledger(world: World) -> None:
    help_given = events.HelpGiven(
        help=str(uuid.uuid4()), service="visit", place_path=world.wang.place_path, helper=str(world.li.uuid),
        served=str(world.wang.uuid), recorder=world.worker.ref, confirmer=world.colleague.ref, planned_at=NOON,
        planned_from=later(hours=1), planned_until=later(hours=2), began=later(hours=1), ended=later(hours=4),
    )  # fmt: skip
    event = events.HelpConfirmed((help_given,), later(hours=5))
    events.publish_event(event)
    events.publish_event(event)

    help_session = Help.objects.get()
    assert help_session.recorded_at == later(hours=5), "the approver's period starts with the confirmation"
    with pytest.raises(Refusal, match="其他同事"):
        claims.approve_help(row=help_session, by=world.worker, now=later(days=1))

    help_session = claims.approve_help(row=help_session, by=create_third_worker(world), now=later(days=1))

    assert help_session.minutes == 75, "an hour was planned, a quarter more is grace"


def test_a_slip_entered_twice_counts_once(world: World) -> None:
    help_session = create_planned_help(world)
    began = help_session.planned_from
    ended = help_session.planned_until
    for viewer in (world.worker, world.colleague, world.worker):
        help_session = helping.record_help_given(
            row=help_session, began=began, ended=ended, by=viewer, now=ended, signed=True
        )

    assert (help_session.state, help_session.recorder) == (State.CONFIRMED, world.worker.ref.removeprefix("login:"))

    with pytest.raises(Refusal, match="时间不一致"):
        helping.record_help_given(
            row=help_session, began=began, ended=ended - timedelta(hours=1), by=world.colleague, now=ended, signed=True
        )

    claims.approve_help(row=help_session, by=world.colleague, now=ended)
    assert build_card_statement(Holder.objects.get().account).balance == 120


def test_ledger_refusals_state_their_reason(world: World) -> None:
    # The daily limit.
    claims.approve_help(row=create_confirmed_help(world, hours=8), by=world.colleague, now=later(days=2))
    ninth_hour = create_confirmed_help(world, hours=1, starts=in_march(3, hour=21))
    with pytest.raises(Refusal, match="每天最多计 8 小时，当天已计 8 小时"):
        claims.approve_help(row=ninth_hour, by=world.colleague, now=later(days=2))

    # An overlap with credited help.
    overlapping_help = create_confirmed_help(
        world, hours=2, starts=in_march(4, hour=15), began=in_march(4, hour=14, minute=30)
    )
    earlier_help = create_confirmed_help(world, hours=2, starts=in_march(4, hour=13))
    claims.approve_help(row=earlier_help, by=world.colleague, now=later(days=3))
    with pytest.raises(Refusal, match="同一时段"):
        claims.approve_help(row=overlapping_help, by=world.colleague, now=later(days=3))

    # An approval that comes too late.
    old_help = create_confirmed_help(world, hours=1, starts=in_march(5, hour=20))
    with pytest.raises(Refusal, match="已超过 31 天"):
        claims.approve_help(row=old_help, by=world.colleague, now=later(days=60))
    assert not list_findings()


@pytest.mark.both_databases
def test_mutual_help_is_held_for_review(world: World) -> None:
    claims.approve_help(row=create_confirmed_help(world), by=world.colleague, now=later(days=2))
    returned_help = create_confirmed_help(
        world, hours=1, starts=in_march(5, hour=0), helper=world.wang, recipient=world.li
    )
    help_session = claims.approve_help(row=returned_help, by=world.colleague, now=later(days=4))
    account = Holder.objects.get(person=world.wang).account

    assert (help_session.state, help_session.why) == (State.HELD, "circle")
    assert build_card_statement(account).balance == 0

    # The review needs somebody new: the colleague approved this help, and the worker planned it.
    for involved in (world.colleague, world.worker):
        with pytest.raises(Refusal, match="其他同事"):
            claims.review_help_on_hold(row=help_session, accept=True, by=involved, now=later(days=5))

    review = {"row": help_session, "by": create_third_worker(world), "now": later(days=5)}
    assert claims.review_help_on_hold(accept=True, **review).state == State.CREDITED

    # The same verdict again changes nothing, and the opposite one is not reported as saved.
    assert claims.review_help_on_hold(accept=True, **review).state == State.CREDITED
    with pytest.raises(Refusal, match="已被处理"):
        claims.review_help_on_hold(accept=False, **review)
    assert build_card_statement(account).balance == 60
    assert not list_findings()


def test_corrected_help_is_reversed_in_full_and_credited_again(world: World) -> None:
    help_session = claims.approve_help(row=create_confirmed_help(world), by=world.colleague, now=later(days=2))
    account = Holder.objects.get().account
    began = help_session.began + timedelta(hours=1)
    help_session = claims.correct_help_times(
        row=help_session, began=began, ended=help_session.ended, by=world.worker, now=later(days=3)
    )

    assert help_session.state == State.GIVEN
    assert build_card_statement(account).balance == 0

    helping.confirm_help(row=help_session, by=as_resident(world.wang), now=later(days=3))
    claims.approve_help(row=help_session, by=world.colleague, now=later(days=3))
    assert [line.minutes for line in build_card_statement(account).lines] == [60, -120, 120]
    assert not list_findings()


def test_street_adopts_its_own_figures_and_names_the_deciding_meeting(world: World) -> None:
    day = later(days=10).date()
    own_figures = {"day_cap": 60, "expiry_days": 2 * 365}
    with pytest.raises(Refusal, match="依据的会议"):
        rule_sets.adopt_time_bank_rule_pack(
            pack="nanjing", starts_on=day, own=own_figures, decided=" ", by=world.clerk, now=NOON
        )

    rule_set = rule_sets.adopt_time_bank_rule_pack(
        pack="nanjing", starts_on=day, own=own_figures, decided="街道议事会第三次会", by=world.clerk, now=NOON
    )
    summary = summarise_rule_set(rule_set)

    assert (summary.title, summary.source) == ("本地自定规则", "街道议事会第三次会")
    assert "每天最多计 1 小时" in summary.note
    assert "存满 2 年" in summary.note
    assert "1500 小时" in summary.note  # what was not typed is Nanjing's

    two_hours_of_help = create_confirmed_help(world, starts=in_march(13, hour=12))
    with pytest.raises(Refusal, match="每天最多计 1 小时"):
        claims.approve_help(row=two_hours_of_help, by=world.colleague, now=later(days=12))


def test_rule_packs_leave_no_gap_and_apply_from_their_start_day(world: World) -> None:
    day = later(days=10).date()
    rule_sets.adopt_time_bank_rule_pack(
        pack="changning", starts_on=day, ends_on=day + timedelta(days=9), by=world.clerk, now=NOON
    )
    with pytest.raises(Refusal, match="不能早于开始"):
        rule_sets.adopt_time_bank_rule_pack(
            pack="nanjing", starts_on=day + timedelta(days=15), ends_on=day, by=world.clerk, now=NOON
        )

    with pytest.raises(Refusal, match=r"月\d+日 没有适用的规则"):
        rule_sets.adopt_time_bank_rule_pack(
            pack="nanjing", starts_on=day + timedelta(days=15), by=world.clerk, now=NOON
        )

    with pytest.raises(Http404):
        rule_sets.adopt_time_bank_rule_pack(
            pack="nanjing", starts_on=day + timedelta(days=10), by=world.worker, now=NOON
        )

    # Changning's rules, in force from the tenth day, credit two hours a day.
    long_help = create_confirmed_help(world, hours=3, starts=in_march(13, hour=12))
    short_help = create_confirmed_help(world, hours=2, starts=in_march(14, hour=12))

    credited_help = claims.approve_help(row=short_help, by=world.colleague, now=later(days=15))
    assert credited_help.minutes == 120

    with pytest.raises(Refusal, match="每天最多计 2 小时"):
        claims.approve_help(row=long_help, by=world.colleague, now=later(days=15))


def test_batch_approval_reports_how_many_went_to_review(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(timezone, "now", lambda: later(days=4))
    claims.approve_help(row=create_confirmed_help(world), by=world.colleague, now=later(days=2))
    returned_helps = [
        create_confirmed_help(world, hours=1, starts=starts, helper=world.wang, recipient=world.li)
        for starts in (in_march(5, hour=0), in_march(5, hour=10))
    ]
    batch = [str(help_session.uuid) for help_session in returned_helps]
    colleague = signed_in("gh-colleague", "worker", world.gh)
    page = colleague.post("/desk/hours/", {"row": batch}, follow=True).content.decode()

    assert "2 条须由其他同事复核" in page
    assert "审核通过并入账" not in page

    audit = {"do": "right", "row": batch}
    assert colleague.post("/desk/hours/?state=held", audit).status_code == 422
    signed_in("callback", "worker", world.gh).post("/desk/hours/?state=held", audit)
    assert Help.objects.filter(state="credited").count() == 3
