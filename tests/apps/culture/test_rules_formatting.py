"""How times and durations are worded on pages and on paper."""

from __future__ import annotations

import pytest
from django.utils.translation import override

from mulin.apps.culture.rules import formatting
from mulin.core.i18n.date_formats import format_full_date, format_time_range, format_weekday_and_time
from tests import boundary_values


def test_times_are_those_of_shanghai(time_machine) -> None:
    starts = boundary_values.moment("2027-03-02 07:05")
    ends = boundary_values.moment("2027-03-02 13:30")
    time_machine.move_to(starts)  # dates outside the current year are formatted with their year

    assert format_time_range(starts, ends) == "07:05–13:30"
    assert format_weekday_and_time(starts) == "3月2日 星期二 07:05"
    assert format_weekday_and_time(starts, ends) == "3月2日 星期二 07:05–13:30"


def test_date_with_year_is_formatted_in_both_languages() -> None:
    assert format_full_date(boundary_values.day("2027-03-02")) == "2027年3月2日"
    with override("en"):
        assert format_full_date(boundary_values.day("2027-03-02")) == "2 Mar 2027"


@pytest.mark.parametrize(
    ("minutes", "text"),
    [(0, "0 小时"), (59, "59 分钟"), (60, "1 小时"), (61, "1 小时 1 分钟"), (119, "1 小时 59 分钟"), (1500, "25 小时")],
)
def test_durations_are_formatted_as_hours_and_minutes(minutes: int, text: str) -> None:
    assert formatting.format_duration(minutes) == text


def test_announced_lottery_rules_match_the_applied_ones() -> None:
    order_rule, slips_rule, party_rule, answer_rule = formatting.describe_lottery_rules()

    assert "报名不分先后" in order_rule
    assert "每落选一次就多一支" in slips_rule
    assert "按第一人的签数" in party_rule
    assert "一天内答复" in answer_rule
    assert "SHA-256" in formatting.describe_lottery_algorithm()
