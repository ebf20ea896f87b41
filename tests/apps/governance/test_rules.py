"""Periods of regular meetings, grades of the appraisal, and missing signatures."""

from __future__ import annotations

from datetime import date

import pytest

from mulin.apps.governance import rules

iso = date.fromisoformat


@pytest.mark.parametrize(
    ("day", "months", "last"),
    [
        ("2026-01-01", 3, "2026-03-31"),
        ("2026-03-31", 3, "2026-03-31"),
        ("2026-04-01", 3, "2026-06-30"),
        ("2026-06-30", 6, "2026-06-30"),
        ("2026-07-01", 6, "2026-12-31"),
        ("2026-01-01", 12, "2026-12-31"),
        ("2026-12-31", 12, "2026-12-31"),
        ("2028-02-01", 1, "2028-02-29"),
    ],
)
def test_a_period_ends_on_the_last_day_of_its_last_month(day, months, last):
    assert rules.compute_period_end(iso(day), months) == iso(last)


@pytest.mark.parametrize(
    ("last_held", "due"),
    [(None, "2026-12-31"), ("2026-01-01", "2026-06-30"), ("2026-03-31", "2026-06-30"), ("2026-10-01", "2027-03-31")],
)
def test_a_quarterly_meeting_is_due_in_the_quarter_after_the_last(last_held, due):
    last_day = iso(last_held) if last_held else None
    assert rules.compute_next_meeting_deadline(last_day, months=3, today=iso("2026-11-24")) == iso(due)


@pytest.mark.parametrize(
    ("fit", "unfit", "present", "grade"),
    [
        (6, 4, 10, "fit"),
        (5, 0, 10, "fair"),
        (0, 5, 10, "fair"),
        (4, 6, 10, "unfit"),
        (6, 5, 11, "fit"),
        (5, 6, 11, "unfit"),
    ],
)
def test_a_grade_needs_over_half_of_those_present(fit, unfit, present, grade):
    assert rules.compute_appraisal_grade(fit, unfit, present) == grade


@pytest.mark.parametrize(("signed", "missing"), [(0, 10), (9, 1), (10, 0), (11, 0)])
def test_how_many_signatures_are_missing(signed, missing):
    assert rules.DemandSupport("adults", signed, total=100, needed=10).missing == missing


@pytest.mark.parametrize(
    ("since", "staffed_on", "due"),
    [
        ("2026-03-01", "2025-01-01", "2026-12-31"),
        ("0001-01-01", "2025-03-01", "2026-12-31"),  # the practice was always on
        ("0001-01-01", "2025-12-31", "2027-12-31"),
        ("2025-03-01", "2027-01-01", "2027-12-31"),  # the community joined later
        ("2026-12-01", "2025-01-01", "2026-12-31"),
        ("2026-12-02", "2025-01-01", "2027-12-31"),  # less than 30 days were left
    ],
)
def test_a_yearly_meeting_that_was_never_held_stays_owed(since, staffed_on, due):
    days = {"today": iso("2027-01-01"), "since": iso(since), "staffed_on": iso(staffed_on)}
    assert rules.compute_next_meeting_deadline(None, months=12, **days) == iso(due)


@pytest.mark.parametrize(("today", "due"), [("2026-12-31", "2026-12-31"), ("2027-01-01", "2027-12-31")])
def test_an_old_meeting_typed_into_a_new_installation_makes_nothing_overdue(today, due):
    deadline = rules.compute_next_meeting_deadline(iso("2024-05-01"), 12, iso(today), staffed_on=iso("2026-12-28"))
    assert deadline == iso(due)
