"""The deadlines of a petition (信访) that was received on 2 March 2026.

Under `petition.STATUTORY`, the petitioner must be told within 15 days of receipt whether it is accepted, which is by
17 March. The answer is due 60 days after acceptance, so an acceptance on 10 March gives 9 May. That may be extended by
30 days in all, to 8 June. Each step is a letter, and the next deadline applies only once that letter is served.
"""

from __future__ import annotations

from datetime import UTC, date, datetime

import pytest

from mulin.apps.voice.rules import petition
from mulin.apps.voice.rules.petition import ACCEPTED, ANSWERED, DECLINED, EXTENDED, RECEIVED, SERVED
from mulin.core.records.writing import EntryData
from mulin.core.refusals import Refusal


def build_entry(verb, day, **payload):
    at = datetime.fromisoformat(f"2026-{day}T00:30+08:00").astimezone(UTC)
    return EntryData(verb, "system", "", at, payload)


def build_served_entry(day, today="", way="hand"):
    return build_entry(SERVED, today or day, on=f"2026-{day}", way=way)


def compute_state(*entries):
    receipt_entry = build_entry(RECEIVED, "03-05", on="2026-03-02", limits=list(petition.STATUTORY))
    return petition.compute_petition_state_from_entries([receipt_entry, *entries])


ACCEPTANCE = build_entry(ACCEPTED, "03-10")
ACCEPTED_AND_SERVED = (ACCEPTANCE, build_served_entry("03-12"))


@pytest.mark.parametrize(
    ("entries", "due_on"),
    [
        ((), date(2026, 3, 17)),
        ((ACCEPTANCE,), date(2026, 3, 17)),
        (ACCEPTED_AND_SERVED, date(2026, 5, 9)),
        ((*ACCEPTED_AND_SERVED, build_entry(EXTENDED, "05-09", days=1)), date(2026, 5, 9)),
        (
            (*ACCEPTED_AND_SERVED, build_entry(EXTENDED, "05-09", days=1), build_served_entry("05-09")),
            date(2026, 5, 10),
        ),
        (
            (*ACCEPTED_AND_SERVED, build_entry(EXTENDED, "05-09", days=30), build_served_entry("05-09")),
            date(2026, 6, 8),
        ),
        ((*ACCEPTED_AND_SERVED, build_entry(ANSWERED, "04-01"), build_served_entry("04-03")), None),
        ((build_entry(DECLINED, "03-10"), build_served_entry("03-12")), None),
    ],
    ids=[
        "received",
        "accepted",
        "acceptance served",
        "extended",
        "extension by a day served",
        "extension by thirty days served",
        "answer served",
        "refusal served",
    ],
)
def test_a_deadline_stands_until_its_letter_is_served(entries, due_on):
    assert compute_state(*entries).due_on == due_on


def test_extensions_come_before_the_end_and_make_thirty_days_together():
    # The first 20 days move the answer from 9 May to 29 May, and leave 10.
    extended_once = (*ACCEPTED_AND_SERVED, build_entry(EXTENDED, "05-01", days=20), build_served_entry("05-01"))

    state = compute_state(*extended_once, build_entry(EXTENDED, "05-29", days=10))
    assert state.answer_by == date(2026, 6, 8)

    for day, days, message in (
        ("05-29", 11, "还可延长 10 天"),
        ("05-29", 0, "还可延长 10 天"),
        ("05-30", 1, "已超过期限"),
    ):
        with pytest.raises(Refusal, match=message):
            compute_state(*extended_once, build_entry(EXTENDED, day, days=days))


@pytest.mark.parametrize(("accepted_day", "refused_day"), [("03-10", "03-09"), ("03-12", "03-13")])
def test_a_letter_is_served_between_its_day_and_today(accepted_day, refused_day):
    state = compute_state(ACCEPTANCE, build_served_entry(accepted_day, today="03-12"))
    assert not state.unserved

    with pytest.raises(Refusal, match="送达日期"):
        compute_state(ACCEPTANCE, build_served_entry(refused_day, today="03-12"))


def test_thirty_days_for_a_review_run_from_receiving_the_answer():
    answered_entries = (*ACCEPTED_AND_SERVED, build_entry(ANSWERED, "04-01"))

    served_by_post = compute_state(*answered_entries, build_served_entry("04-03", today="04-10", way="post"))
    unreachable = compute_state(*answered_entries, build_served_entry("04-03", way="unreachable"))
    unanswered = compute_state(*ACCEPTED_AND_SERVED)

    assert served_by_post.review_by == date(2026, 5, 3)
    assert unreachable.review_by is None
    assert unanswered.review_by is None
