"""The deadlines of a petition (信访) that was received on 2 March 2026."""

from __future__ import annotations

from datetime import UTC, date, datetime

import pytest

from mulin.apps.voice.rules import petition
from mulin.apps.voice.rules.petition import ACCEPTED, ANSWERED, DECLINED, EXTENDED, RECEIVED, SERVED
from mulin.core.records.writing import EntryData
from mulin.core.refusals import Refusal


def line(verb, day, **payload):
    return EntryData(verb, "system", "", datetime.fromisoformat(f"2026-{day}T00:30+08:00").astimezone(UTC), payload)


def served(day, today="", way="hand"):
    return line(SERVED, today or day, on=f"2026-{day}", way=way)


def fold(*entries):
    return petition.compute_petition_state_from_entries(
        [line(RECEIVED, "03-05", on="2026-03-02", limits=list(petition.STATUTORY)), *entries]
    )


TAKEN = (line(ACCEPTED, "03-10"), served("03-12"))


@pytest.mark.parametrize(
    ("lines", "due_on"),
    [
        ((), date(2026, 3, 17)),
        (TAKEN[:1], date(2026, 3, 17)),
        (TAKEN, date(2026, 5, 9)),
        ((*TAKEN, line(EXTENDED, "05-09", days=1)), date(2026, 5, 9)),
        ((*TAKEN, line(EXTENDED, "05-09", days=1), served("05-09")), date(2026, 5, 10)),
        ((*TAKEN, line(EXTENDED, "05-09", days=30), served("05-09")), date(2026, 6, 8)),
        ((*TAKEN, line(ANSWERED, "04-01"), served("04-03")), None),
        ((line(DECLINED, "03-10"), served("03-12")), None),
    ],
)
def test_a_deadline_stands_until_its_letter_is_served(lines, due_on):
    assert fold(*lines).due_on == due_on


def test_extensions_come_before_the_end_and_make_thirty_days_together():
    extended_once = (*TAKEN, line(EXTENDED, "05-01", days=20), served("05-01"))

    assert fold(*extended_once, line(EXTENDED, "05-29", days=10)).answer_by == date(2026, 6, 8)

    for day, days, message in (
        ("05-29", 11, "还可延长 10 天"),
        ("05-29", 0, "还可延长 10 天"),
        ("05-30", 1, "已超过期限"),
    ):
        with pytest.raises(Refusal, match=message):
            fold(*extended_once, line(EXTENDED, day, days=days))


@pytest.mark.parametrize(("accepted", "refused"), [("03-10", "03-09"), ("03-12", "03-13")])
def test_a_letter_is_served_between_its_day_and_today(accepted, refused):
    assert not fold(TAKEN[0], served(accepted, today="03-12")).unserved
    with pytest.raises(Refusal, match="送达日期"):
        fold(TAKEN[0], served(refused, today="03-12"))


def test_thirty_days_for_a_review_run_from_receiving_the_answer():
    answered_entries = (*TAKEN, line(ANSWERED, "04-01"))
    assert fold(*answered_entries, served("04-03", today="04-10", way="post")).review_by == date(2026, 5, 3)
    assert (fold(*answered_entries, served("04-03", way="unreachable")).review_by, fold(*TAKEN).review_by) == (
        None,
        None,
    )
