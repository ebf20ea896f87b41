"""The rules of circulars. 11 March 2027 is a Thursday."""

from __future__ import annotations

from datetime import date

import pytest

from mulin.core.circulars import rules
from mulin.core.circulars.desk.answer import choose_shown_columns
from mulin.core.circulars.kinds import PreviewColumn
from mulin.core.circulars.models import Answer
from mulin.core.records.workdays import WorkingCalendar

CALENDAR = WorkingCalendar({date(2027, 4, 5): False})


@pytest.mark.parametrize(
    ("state", "due_on", "day", "is_reminded"),
    [
        ("unread", date(2027, 3, 30), 1, True),
        ("unread", None, 1, True),
        ("read", None, 20, False),
        ("read", date(2027, 3, 15), 10, False),
        ("read", date(2027, 3, 15), 11, True),
        ("returned", date(2027, 3, 15), 20, True),
        ("submitted", date(2027, 3, 15), 20, False),
    ],
)
def test_who_has_read_is_reminded_only_from_two_working_days_before_the_deadline(state, due_on, day, is_reminded):
    assert rules.can_be_reminded(Answer(state=state, due_on=due_on), date(2027, 3, day), CALENDAR) is is_reminded


@pytest.mark.parametrize(
    ("due_on", "returned_on", "new_due_on"),
    [
        (date(2027, 3, 30), date(2027, 3, 11), date(2027, 3, 30)),
        (date(2027, 3, 11), date(2027, 3, 11), date(2027, 3, 12)),
        (date(2027, 3, 11), date(2027, 4, 2), date(2027, 4, 6)),  # past a weekend and a holiday
    ],
)
def test_a_return_leaves_at_least_one_working_day(due_on, returned_on, new_due_on):
    assert rules.compute_deadline_after_return(due_on, returned_on, CALENDAR) == new_due_on


def test_the_day_of_sending_is_no_working_day_that_was_given():
    assert rules.count_given_days(date(2027, 3, 8), date(2027, 3, 17), CALENDAR) == 7
    assert rules.count_given_days(date(2027, 3, 12), date(2027, 3, 14), CALENDAR) == 0


def test_a_wide_preview_keeps_its_first_and_its_asked_columns():
    columns = [PreviewColumn(label, [], is_asked=label in "hj") for label in "abcdefghij"]

    assert "".join(str(column.label) for column in choose_shown_columns(columns)) == "abcdehj"
