"""Times on a sign-in sheet are parsed as everywhere else; the meeting's hour resolves ambiguous ones."""

from __future__ import annotations

from datetime import datetime

import pytest

from mulin.apps.deliberation.rules.sign_in_sheet import parse_sign_in_sheet, resolve_clock_time_near_meeting
from mulin.core.dates import ZONE

BEGINS = datetime(2026, 11, 3, 19, tzinfo=ZONE)


@pytest.mark.parametrize(
    ("written", "came", "went"),
    [
        *((text, "19:05", "") for text in ("7点5分", "七点零五", "19时05分", "19.05", "7:05 PM", "2026.11.3 19:05")),
        ("1845", "18:45", ""),
        ("六点三刻到", "18:45", ""),
        ("晚七点半", "19:30", ""),
        ("8点一刻早退", "", "20:15"),
        ("离场：20:15", "", "20:15"),
        ("20:15走 19:05来", "19:05", "20:15"),
        ("19:05 离开20:15", "19:05", "20:15"),
        ("19:05 离开 20:15", "19:05", "20:15"),
        ("20:15 离开 19:05 到", "19:05", "20:15"),
    ],
)
def test_arrival_and_departure_times_are_parsed(written: str, came: str, went: str) -> None:
    [line] = parse_sign_in_sheet(f"李 志 强 5-702 {written}")

    assert line.text == "李 志 强 5-702"

    def format_time(clock_time) -> str:
        if not clock_time:
            return ""
        return f"{resolve_clock_time_near_meeting(BEGINS, clock_time):%H:%M}"

    assert format_time(line.arrived) == came
    assert format_time(line.went) == went


@pytest.mark.parametrize("written", ["李志强 5-2 1201", "王三时 5-702", "李志强 138 0000 1234"])
def test_a_door_a_name_or_a_telephone_is_not_taken_for_a_time(written: str) -> None:
    [line] = parse_sign_in_sheet(written)
    assert (line.text, line.arrived) == (written, None)


@pytest.mark.parametrize("written", ["19:65", "19:05 19:30 20:15", "7点70", "1944", "19h20", "7.5", "很晚" * 200])
def test_a_line_with_a_time_that_cannot_be_read_names_nobody(written: str) -> None:
    [line] = parse_sign_in_sheet(f"李志强 5-702 {written}")
    assert not line.is_readable
    assert line.typed.endswith(written)
