"""The start and end of help, as they are typed."""

from __future__ import annotations

from datetime import timedelta

import pytest

from mulin.apps.timebank.forms.helps import HelpTimesForm


@pytest.mark.parametrize(
    ("starts", "ends", "hours"),
    [("20:00", "06:00", 10), ("20:00", "00:00", 4), ("9:00", "11:00", 2), ("10:00", "09:00", -1), ("9:00", "9:00", 0)],
)
def test_overnight_help_ends_next_morning_but_mistyped_times_do_not(starts: str, ends: str, hours: int) -> None:
    form = HelpTimesForm({"day": "2026-12-31", "starts": starts, "ends": ends})
    assert form.is_valid()

    began, ended = form.get_start_and_end()
    assert ended - began == timedelta(hours=hours)
