"""Typed balances and prices."""

import pytest

from mulin.apps.timebank.rules.durations import parse_duration
from mulin.core.refusals import Refusal


@pytest.mark.parametrize(
    ("text", "minutes"),
    [
        ("１２.５", 750),
        ("1,200", 72000),
        ("3 小时 20 分钟", 200),
        ("12小时30分", 750),
        ("一个半小时", 90),
        ("半小时", 30),
        ("36h", 2160),
        ("45分钟", 45),
        ("十二个小时", 720),
        ("20000", 1200000),
    ],
)
def test_a_duration_is_read(text: str, minutes: int) -> None:
    assert parse_duration(text) == minutes


@pytest.mark.parametrize("text", ["-3", "20001", "120分", "3天", "1 2", "12:30", "约10", "10元"])
def test_anything_else_is_refused(text: str) -> None:
    with pytest.raises(Refusal):
        parse_duration(text)
