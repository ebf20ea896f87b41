"""Deadlines: days end at local midnight, matters keep the rules they were opened under, pauses end, and lateness is
escalated.

`NOON` is Monday 2 March 2026, and `later` counts from it. The class sets a matter's deadline: the end of the 7th day
after the report for "ordinary", 24 hours for "utility" and 2 hours for "danger". A late ordinary matter is reported
upwards in three steps, after 24, 72 and 168 hours.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import UTC, date, datetime, timedelta

import pytest
from django.http import Http404
from hypothesis import given
from hypothesis import strategies as st

from mulin.apps.voice.actions import deadlines, evaluations, intake, linking, matters, unit_actions, verdicts
from mulin.apps.voice.actions.photos import Photo
from mulin.apps.voice.actions.rules import ResponseClassValues, add_response_class_version
from mulin.apps.voice.models import Matter, ResponseClass
from mulin.apps.voice.queries import response_classes
from mulin.apps.voice.queries.matters import can_report_recurrence
from mulin.apps.voice.queries.timeline import build_thread_history
from mulin.apps.voice.rules import deadlines as deadlines_rules
from mulin.apps.voice.rules.deadlines import TimeAllowance
from mulin.core.dates import ZONE, end_of_day, to_deadline_day, to_local_date
from mulin.core.publications.news import NewsPeriod
from mulin.core.records import checks
from mulin.core.records.holidays import NOTICES
from mulin.core.records.workdays import WorkingCalendar
from mulin.core.refusals import Refusal
from tests.browsers import signed_in
from tests.news_stories import list_stories
from tests.world import NOON, World, build_jpeg, later

FIRST = datetime(1986, 1, 1, tzinfo=UTC)
# Any minute in the 42 years from FIRST.
moments = st.integers(0, 42 * 365 * 24 * 60).map(lambda minute: FIRST + timedelta(minutes=minute))
CALENDAR = WorkingCalendar({day: works for notice in NOTICES for day, works, _name in notice.days()})


def is_midnight(moment: datetime) -> bool:
    local = moment.astimezone(ZONE)
    return (local.hour, local.minute, local.second, local.microsecond) == (0, 0, 0, 0)


@given(start=moments, days=st.integers(0, 400))
def test_a_due_day_ends_at_local_midnight_whatever_the_zone_did_that_year(start: datetime, days: int) -> None:
    end = deadlines_rules.add_time_allowance(start, TimeAllowance(days=days))
    assert is_midnight(end)
    assert to_deadline_day(end) == to_local_date(start) + timedelta(days=days)
    assert end > start


@given(start=moments, days=st.integers(1, 40))
def test_working_days_end_at_the_midnight_of_a_worked_day(start: datetime, days: int) -> None:
    end = deadlines_rules.add_time_allowance(start, TimeAllowance(working_days=days), CALENDAR)
    assert is_midnight(end)
    assert CALENDAR.is_working_day(to_deadline_day(end))

    first_counted_day = to_local_date(start) + timedelta(days=1)
    assert CALENDAR.count_working_days(first_counted_day, to_deadline_day(end)) == days
    assert end >= deadlines_rules.add_time_allowance(start, TimeAllowance(days=days))


@given(
    start=moments,
    minutes_until_pause=st.integers(0, 5000),
    pause_days=st.integers(0, 90),
    minutes_until_resumed=st.integers(0, 100_000),
)
def test_a_pause_extends_a_deadline_and_ending_it_early_extends_it_no_further(
    start: datetime, minutes_until_pause: int, pause_days: int, minutes_until_resumed: int
) -> None:
    """A pause extends a deadline by its planned length, or by the time that it lasted if it is ended early.

    A deadline in days moves by whole days. These are working days if a calendar is passed as `working`.
    """
    paused_at = start + timedelta(minutes=minutes_until_pause)
    until = to_local_date(paused_at) + timedelta(days=pause_days)
    resumed_at = min(paused_at + timedelta(minutes=minutes_until_resumed), end_of_day(until))
    for allowance, working in (
        (TimeAllowance(days=7), None),
        (TimeAllowance(working_days=5), CALENDAR),
        (TimeAllowance(hours=24), None),
    ):
        original_deadline = deadlines_rules.add_time_allowance(start, allowance, CALENDAR)
        after_full_pause = deadlines_rules.extend_deadline_for_pause(
            original_deadline, at=paused_at, until=until, working=working
        )
        after_shortened_pause = deadlines_rules.compute_resumed_deadline(
            original_deadline, paused_at=paused_at, at=resumed_at, working=working
        )
        assert original_deadline <= after_shortened_pause <= after_full_pause
        if not allowance.hours:
            assert is_midnight(after_full_pause)
            assert is_midnight(after_shortened_pause)
        if allowance.days:
            extension = to_deadline_day(after_full_pause) - to_deadline_day(original_deadline)
            assert extension.days == deadlines_rules.count_pause_days(paused_at, until)


def open_matter(world: World, klass: str = "ordinary", now: datetime = NOON) -> str:
    receipt = intake.record_voice(by=world.worker, now=now, words="灯不亮", channel="counter", place=world.door)
    number = receipt.voice.thread.number
    matters.open_matter(
        number=number,
        title="楼道灯不亮",
        description="二楼",
        category="shared",
        klass=klass,
        ask=world.property,
        by=world.worker,
        now=now,
    )
    return number


def load_matter(number: str) -> Matter:
    return Matter.objects.select_related("thread", "holder").get(thread__number=number)


def load_deadline_day(number: str) -> date:
    return to_deadline_day(load_matter(number).due_at)


FIVE_WORKING_DAYS = ResponseClassValues(
    name="一般的事",
    name_en="ordinary",
    hours=0,
    days=0,
    working_days=5,
    pause_days=10,
    tell_community=24,
    tell_office=48,
    tell_leaders=72,
)


def test_a_new_version_holds_from_its_day_and_old_matters_keep_theirs(world: World) -> None:
    old_number = open_matter(world)
    add_response_class_version(
        code="ordinary",
        version=FIVE_WORKING_DAYS,
        starts_on=date(2026, 3, 3),
        source="区里的通知",
        by=world.clerk,
        now=NOON,
    )
    same_day_number = open_matter(world)
    new_number = open_matter(world, now=later(days=1))

    assert load_deadline_day(old_number) == date(2026, 3, 9)
    assert load_deadline_day(same_day_number) == date(2026, 3, 9)
    assert load_deadline_day(new_number) == date(2026, 3, 10)  # Tuesday, and five working days

    ended_version = ResponseClass.objects.get(code="ordinary", ends_on__isnull=False)
    assert response_classes.describe_response_class(load_matter(old_number)).source == ended_version.source

    # The old matter goes into a second round.
    unit_actions.explain_why_matter_unsolvable(
        number=old_number, text="办不了", ground="没钱", by=world.unit, now=later(days=2)
    )
    voice = load_matter(old_number).links.get().voice
    evaluations.record_evaluation(
        voice=voice.thread.number,
        heard=True,
        solved=False,
        satisfied=1,
        how="phone",
        by=world.callback,
        now=later(days=2),
    )
    assert load_matter(old_number).round == 2
    assert load_deadline_day(old_number) == date(2026, 3, 11)  # seven days as when it was opened, not five
    assert not list(checks.run_integrity_checks())


def test_a_version_ends_on_the_day_before_the_next_begins(world: World) -> None:
    add_response_class_version(
        code="ordinary",
        version=FIVE_WORKING_DAYS,
        starts_on=date(2026, 4, 1),
        source="区里的通知",
        by=world.clerk,
        now=NOON,
    )
    versions = ResponseClass.objects.filter(code="ordinary").order_by("starts_on")

    assert [version.ends_on for version in versions] == [date(2026, 3, 31), None]


def test_the_newspaper_calls_a_promise_late_only_after_its_day(world: World) -> None:
    number = open_matter(world)
    unit_actions.make_commitment(number=number, what="修", due=date(2026, 3, 5), by=world.unit, now=NOON)
    (on_the_day,) = list_stories("", NewsPeriod("BG/", later(days=-1), later(days=3)))
    (after,) = list_stories("", NewsPeriod("BG/", later(days=-1), later(days=4)))

    assert on_the_day.table.rows[0][3:] == ("3月5日", "尚未到期")
    assert after.title.endswith("已逾期，尚未办好")
    assert after.text[0].endswith("桂花新村物业原定3月5日前完成的“修”已逾期。")


def test_a_version_is_refused_when_it_makes_no_sense(world: World) -> None:
    def add_version(
        version: ResponseClassValues, day: date = date(2026, 4, 1), source: str = "通知", by=world.clerk
    ) -> None:
        add_response_class_version(code="ordinary", version=version, starts_on=day, source=source, by=by, now=NOON)

    for invalid_version in (
        replace(FIVE_WORKING_DAYS, hours=2),  # a time limit in both hours and working days
        replace(FIVE_WORKING_DAYS, working_days=0),  # no time limit at all
        replace(FIVE_WORKING_DAYS, tell_office=1),  # the office would be told before the community (24 hours)
        replace(FIVE_WORKING_DAYS, name=" "),
        replace(FIVE_WORKING_DAYS, working_days=999),  # more than the 366 days allowed
    ):
        with pytest.raises(Refusal):
            add_version(invalid_version)

    with pytest.raises(Refusal):
        add_version(FIVE_WORKING_DAYS, source=" ")
    with pytest.raises(Refusal, match="今天"):
        add_version(FIVE_WORKING_DAYS, day=date(2026, 3, 1))
    with pytest.raises(Http404):
        add_version(FIVE_WORKING_DAYS, by=world.worker)

    add_version(FIVE_WORKING_DAYS)
    with pytest.raises(Refusal, match="2026-04-01"):
        add_version(FIVE_WORKING_DAYS)


def test_an_older_voice_moves_the_end_by_whole_days(world: World) -> None:
    # Opened on 4 March, the matter is due on the 11th. A voice of 2 March starts its clock two days earlier.
    old_receipt = intake.record_voice(by=world.worker, now=NOON, words="早说了", channel="counter", place=world.door)
    number = open_matter(world, now=later(days=2, hours=5))
    linking.link_voice_to_matter(
        voice=old_receipt.voice.thread.number, matter=number, by=world.worker, now=later(days=3)
    )
    end = load_matter(number).due_at

    assert is_midnight(end)
    assert to_deadline_day(end) == date(2026, 3, 9)
    assert not list(checks.run_integrity_checks())


def test_pauses_are_limited_in_all_and_a_pause_broken_off_counts_what_it_took(world: World) -> None:
    number = open_matter(world, "utility")

    assert ResponseClass.objects.get(code="utility").pause_days == 7

    # A pause includes its first and last day, so seven days from 2 March end on the 8th.
    with pytest.raises(Refusal, match="最晚可挂起至 2026-03-08"):
        deadlines.pause_matter_clock(
            number=number, reason="party", until=date(2026, 3, 9), text="", by=world.worker, now=NOON
        )

    deadlines.pause_matter_clock(
        number=number, reason="party", until=date(2026, 3, 8), text="出差", by=world.worker, now=NOON
    )
    pause_length = end_of_day(date(2026, 3, 8)) - NOON
    assert load_matter(number).due_at == later(hours=24) + pause_length

    deadlines.resume_matter_clock(number=number, by=world.worker, now=later(days=2))
    assert load_matter(number).due_at == later(days=3)  # 24 hours, and two days of pause

    # It is 4 March. Two of the seven days are used, and the other five reach to the 8th.
    with pytest.raises(Refusal, match="剩余 5 天"):
        deadlines.pause_matter_clock(
            number=number, reason="party", until=date(2026, 3, 9), text="", by=world.worker, now=later(days=2)
        )

    deadlines.pause_matter_clock(
        number=number, reason="party", until=date(2026, 3, 8), text="", by=world.worker, now=later(days=2)
    )
    # At noon on 8 March the pause still runs. On the 9th it is ended, and a second run finds nothing more.
    for day, expected_count in ((6, 0), (7, 1), (7, 0)):
        resumed_count = deadlines.resume_expired_pauses(now=later(days=day))
        assert resumed_count == expected_count, day

    with pytest.raises(Refusal, match="已达上限"):
        deadlines.pause_matter_clock(
            number=number, reason="party", until=date(2026, 3, 9), text="", by=world.worker, now=later(days=7)
        )
    assert load_matter(number).paused_until is None
    assert not list(checks.run_integrity_checks())


def test_a_promise_during_a_pause_keeps_its_day(world: World) -> None:
    number = open_matter(world)
    deadlines.pause_matter_clock(
        number=number, reason="season", until=date(2026, 3, 20), text="", by=world.worker, now=NOON
    )
    unit_actions.make_commitment(number=number, what="修", due=date(2026, 3, 25), by=world.unit, now=later(days=1))
    deadlines.resume_matter_clock(number=number, by=world.worker, now=later(days=2))

    assert load_deadline_day(number) == date(2026, 3, 25)
    assert not list(checks.run_integrity_checks())


def list_escalations(number: str) -> list[str]:
    return [line.what for line in build_thread_history(load_matter(number).thread) if line.verb == "late_told"]


def test_late_matter_is_escalated_one_step_at_a_time_and_never_twice(world: World) -> None:
    signed_in("office-1", "office", world.street)  # only an office with an account is told
    number = open_matter(world)
    end = load_matter(number).due_at

    too_early_count = deadlines.escalate_overdue_matters(now=end + timedelta(hours=23, minutes=59))
    first_count = deadlines.escalate_overdue_matters(now=end + timedelta(hours=24))
    repeated_count = deadlines.escalate_overdue_matters(now=end + timedelta(hours=24))
    assert too_early_count == 0
    assert first_count == 1
    assert repeated_count == 0

    # Both remaining steps are due, but a run takes only one.
    after_a_week = end + timedelta(days=7)
    counts_by_run = [deadlines.escalate_overdue_matters(now=after_a_week) for _ in range(4)]
    assert counts_by_run == [1, 1, 0, 0]
    assert list_escalations(number) == [
        "已逾期，已上报桂花新村居委会",
        "已逾期，已上报街道办事处",
        "已逾期，已上报街道办事处领导班子",
    ]
    assert load_matter(number).holder == world.property  # escalating does not change who is responsible

    # `told` counts the steps of escalation. A promise made after the deadline counts as a request for an extension,
    # and only its approval starts the count anew.
    unit_actions.make_commitment(number=number, what="修", due=date(2026, 3, 20), by=world.unit, now=after_a_week)
    matter = load_matter(number)
    assert (matter.told, matter.due_at) == (3, end), "a promise alone does not end being late"
    assert "超过期限（3月9日）后才作出承诺" in [line.what for line in build_thread_history(matter.thread)]

    matters.decide_extension_request(number=number, agreed=True, by=world.worker, now=after_a_week)
    assert load_matter(number).told == 0

    escalated_count = deadlines.escalate_overdue_matters(now=end_of_day(date(2026, 3, 20)) + timedelta(hours=25))
    assert escalated_count == 1
    assert len(list_escalations(number)) == 4
    assert not list(checks.run_integrity_checks())


def test_the_offices_own_late_matter_goes_only_to_its_leaders(world: World) -> None:
    signed_in("office-1", "office", world.street)  # only an office with an account is told
    number = open_matter(world)
    matters.assign_matter_to_unit(number=number, unit=world.office, by=world.worker, now=NOON)
    end = load_matter(number).due_at

    assert deadlines.escalate_overdue_matters(now=end + timedelta(hours=25)) == 0
    assert [deadlines.escalate_overdue_matters(now=end + timedelta(days=7)) for _ in range(2)] == [1, 0]
    assert list_escalations(number) == ["已逾期，已上报街道办事处领导班子"]
    assert not list(checks.run_integrity_checks())


def test_the_office_cannot_put_its_own_matter_on_hold(world: World) -> None:
    number = open_matter(world)
    matters.assign_matter_to_unit(number=number, unit=world.office, by=world.worker, now=NOON)
    clerk_by_role_alone = replace(world.clerk, groups=frozenset())

    with pytest.raises(Refusal, match="不能自行挂起"):
        deadlines.pause_matter_clock(
            number=number, reason="season", until=date(2026, 3, 4), text="", by=clerk_by_role_alone, now=NOON
        )


def test_dangerous_matter_is_escalated_the_minute_it_is_late(world: World) -> None:
    number = open_matter(world, "danger")
    count_before_deadline = deadlines.escalate_overdue_matters(now=later(hours=1, minutes=59))
    count_at_deadline = deadlines.escalate_overdue_matters(now=later(hours=2))

    assert count_before_deadline == 0
    assert count_at_deadline == 1
    assert list_escalations(number) == ["已逾期，已上报桂花新村居委会"]


@pytest.mark.parametrize("done", [True, False])
def test_result_can_be_evaluated_for_seven_days_and_reopened_for_ninety_more(world: World, *, done: bool) -> None:
    number = open_matter(world)
    as_unit = {"by": world.unit, "now": NOON}
    if done:
        unit_actions.make_commitment(number=number, what="修", due=date(2026, 3, 5), **as_unit)
        promise = load_matter(number).commitments.get().uuid
        unit_actions.deliver_commitment(
            number=number, commitment=promise, text="修好了", photos=[Photo(build_jpeg())], **as_unit
        )
    else:
        unit_actions.explain_why_matter_unsolvable(number=number, text="办不了", ground="没钱", **as_unit)

    end = end_of_day(date(2026, 3, 9))
    last_moment = end_of_day(date(2026, 6, 7))
    second = timedelta(seconds=1)

    closed_before_end = verdicts.close_evaluation_windows(now=end - second)
    closed_at_end = verdicts.close_evaluation_windows(now=end)

    assert closed_before_end == 0
    assert closed_at_end == 1
    assert can_report_recurrence(load_matter(number), now=last_moment) is True
    assert can_report_recurrence(load_matter(number), now=last_moment + second) is False

    recurrence = {"voice": number, "text": "又坏了", "by": world.worker}
    with pytest.raises(Refusal, match="超过 90 天"):
        evaluations.reopen_closed_matter(**recurrence, now=last_moment + second)

    reopened_matter = evaluations.reopen_closed_matter(**recurrence, now=last_moment)
    assert reopened_matter.round == 2
