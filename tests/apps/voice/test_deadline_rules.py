"""The arithmetic of clocks, with the days written out.

A moment such as "02T23:30" is a day of March 2026 and a local time. 2 March is a Monday.

A deadline in days is the midnight that ends its last day, so "10T00:00" means "by the end of the 9th". A deadline at
any other time is taken to be one in hours.
"""

from __future__ import annotations

from datetime import date

import pytest

from mulin.apps.voice.rules import deadlines, rounds
from mulin.apps.voice.rules.deadlines import TimeAllowance
from mulin.apps.voice.rules.month import Month, parse_month
from mulin.core.dates import to_deadline_day
from mulin.core.records.workdays import WorkingCalendar
from tests.apps.voice.matter_states import build_march_moment

HOLIDAY = WorkingCalendar({date(2026, 3, 4): False})  # Monday to Friday, but Wednesday the 4th is not a working day


@pytest.mark.parametrize(
    ("start", "allowance", "end"),
    [
        ("02T23:30", TimeAllowance(hours=2), "03T01:30"),
        # The starting day is not counted, so seven days from any time on the 2nd are the 3rd to the 9th.
        ("02T00:00", TimeAllowance(days=7), "10T00:00"),
        ("02T23:59", TimeAllowance(days=7), "10T00:00"),
        ("02T12:00", TimeAllowance(), "03T00:00"),  # the end of the same day
        ("02T00:00", TimeAllowance(working_days=1), "04T00:00"),  # the 3rd
        ("02T12:00", TimeAllowance(working_days=2), "06T00:00"),  # the 3rd and, after the holiday, the 5th
        ("06T12:00", TimeAllowance(working_days=1), "10T00:00"),  # from Friday to Monday the 9th
    ],
)
def test_allowance_is_added_to_the_start(start, allowance, end):
    assert deadlines.add_time_allowance(build_march_moment(start), allowance, HOLIDAY) == build_march_moment(end)


def test_a_midnight_belongs_to_the_day_it_ends():
    assert to_deadline_day(build_march_moment("10T00:00")).day == 9
    assert to_deadline_day(build_march_moment("10T00:00:00.000001")).day == 10


def test_pause_counts_its_first_and_last_day_but_not_the_day_it_is_broken_off():
    paused_at = build_march_moment("03T00:30")

    assert deadlines.count_pause_days(paused_at, until=date(2026, 3, 3)) == 1
    assert deadlines.count_pause_days(paused_at, until=date(2026, 3, 5)) == 3
    assert deadlines.count_elapsed_pause_days(paused_at, at=build_march_moment("03T23:59")) == 0
    assert deadlines.count_elapsed_pause_days(paused_at, at=build_march_moment("04T00:00")) == 1


@pytest.mark.parametrize(
    ("end", "working", "paused", "resumed"),
    [
        # A deadline in hours moves by the exact time.
        pytest.param(
            "03T18:00",
            None,
            "10T06:00",  # plus 6 days and 12 hours, up to the end of Monday
            "06T15:00",  # plus 2 days and 21 hours, up to Friday at 9
            id="hours",
        ),
        # A deadline in days moves by whole days.
        pytest.param(
            "10T00:00",  # the end of the 9th
            None,
            "17T00:00",  # plus 7 paused days (the 3rd to the 9th)
            "13T00:00",  # plus 3 paused days (the 3rd to the 5th)
            id="days",
        ),
        # Given a calendar as `working`, it moves by working days. Neither the 4th nor the weekend is one.
        pytest.param(
            "10T00:00",  # the end of Monday the 9th
            HOLIDAY,
            "14T00:00",  # the end of Friday: plus 4 paused working days (the 3rd, 5th, 6th and 9th)
            "12T00:00",  # the end of Wednesday: plus 2 paused working days (the 3rd and 5th)
            id="working days",
        ),
    ],
)
def test_a_pause_from_tuesday_noon_until_monday_that_is_broken_off_on_friday(end, working, paused, resumed):
    """The deadline `end` becomes `paused` when the pause begins, and `resumed` when it is broken off."""
    paused_at = build_march_moment("03T12:00")

    paused_deadline = deadlines.extend_deadline_for_pause(
        build_march_moment(end), at=paused_at, until=date(2026, 3, 9), working=working
    )
    assert paused_deadline == build_march_moment(paused)

    resumed_deadline = deadlines.compute_resumed_deadline(
        build_march_moment(end), paused_at=paused_at, at=build_march_moment("06T09:00"), working=working
    )
    assert resumed_deadline == build_march_moment(resumed)


@pytest.mark.parametrize(
    ("end", "old_standard_end", "new_standard_end", "expected"),
    [
        ("15T00:00", "12T00:00", "10T00:00", "13T00:00"),  # 2 days earlier; the 3 days of pause are kept
        ("05T18:00", "03T12:00", "03T09:30", "05T15:30"),  # 2.5 hours earlier; the 54 hours of pause are kept
    ],
)
def test_an_older_voice_brings_the_end_forward_and_keeps_what_pauses_added(
    end, old_standard_end, new_standard_end, expected
):
    """A matter's clock runs from its oldest report (voice), so linking an older one gives it an earlier start.

    A standard end is the deadline without any pause: `was` from the old start, and `now` from the new one. The actual
    `end`, which pauses have put off, moves by their difference.
    """
    shifted_end = deadlines.shift_deadline_to_new_start(
        build_march_moment(end), was=build_march_moment(old_standard_end), now=build_march_moment(new_standard_end)
    )
    assert shifted_end == build_march_moment(expected)


@pytest.mark.parametrize(
    ("start", "now", "nearness"),
    [
        ("02T00:00", "09T23:59:59", "far"),
        ("02T00:00", "10T00:00", "soon"),
        ("02T00:00", "11T23:59:59", "soon"),
        ("02T00:00", "12T00:00", "late"),
        ("11T22:00", "11T22:59:59", "far"),
        ("11T22:00", "11T23:00", "soon"),
    ],
)
def test_a_clock_is_near_in_its_last_fifth_or_hour_and_late_from_its_end(start, now, nearness):
    end = build_march_moment("12T00:00")
    started_at = build_march_moment(start)
    asked_at = build_march_moment(now)

    assert deadlines.classify_deadline(end, start=started_at, now=asked_at) == nearness
    assert deadlines.classify_deadline(None, start=started_at, now=asked_at) == "none"


@pytest.mark.parametrize(
    ("steps_told", "now", "expected"),
    [
        (0, "02T23:59:59", False),
        (0, "03T00:00", True),
        (1, "04T23:59:59", False),
        (1, "05T00:00", True),
        (2, "09T00:00", True),
        (3, "31T00:00", False),
    ],
)
def test_each_escalation_step_is_due_after_its_own_hours(steps_told, now, expected):
    due = build_march_moment("02T00:00")
    hours_overdue_by_step = (24, 72, 168)
    asked_at = build_march_moment(now)

    assert deadlines.is_escalation_due(due, steps_told, hours_overdue_by_step, now=asked_at) is expected
    assert not deadlines.is_escalation_due(None, steps_told, hours_overdue_by_step, now=asked_at)


@pytest.mark.parametrize(
    ("judged", "window_over", "verdict"),
    [
        ("yyy", False, None),
        ("yyyn", False, "solved"),
        ("yynn", False, "not_solved"),
        ("y", True, "solved"),
        ("yn", True, "not_solved"),
        ("yyn", True, "solved"),
        ("", True, "unjudged"),
    ],
)
def test_more_than_half_of_those_who_judged_call_it_solved(judged, window_over, verdict):
    # `judged` has a letter for each of the four speakers who has judged: "y" for solved, "n" for not.
    speakers = "abcd"
    solved_by_speaker = {speaker: mark == "y" for speaker, mark in zip(speakers, judged, strict=False)}
    solved_by_speaker["did not speak"] = True

    assert rounds.compute_joint_evaluation_verdict(speakers, solved_by_speaker, window_over=window_over) == verdict


def test_a_month_runs_from_local_midnight_to_local_midnight():
    assert Month(202603).start == build_march_moment("01T00:00")
    assert Month(202602).end == build_march_moment("01T00:00")
    assert Month(202611).following == 202612
    assert Month(202612).following == 202701
    assert Month(202601, "BG/").compared == (Month(202512, "BG/"), Month(202501, "BG/"))


@pytest.mark.parametrize(("text", "number"), [("2000-01", 200001), ("2999-12", 299912)])
def test_a_month_is_read_from_an_address(text, number):
    assert parse_month(text) == number


@pytest.mark.parametrize("text", ["1999-12", "3000-01", "2026-00", "2026-13", "2026-1", "02026-01"])
def test_an_invalid_month_is_read_as_zero(text):
    assert parse_month(text) == 0
