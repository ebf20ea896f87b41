"""The default sign-up deadline, and the seed phrase of the draw."""

from __future__ import annotations

import pytest

from mulin.apps.culture.rules import sign_up_period
from tests.boundary_values import moment, refusal_of


# The activity begins on 10 March. Signing up ends at 17:00 three days before. If that is less than six hours from
# `now`, it ends a day later, and so on, but never on the day of the activity.
@pytest.mark.parametrize(
    ("now", "end"),
    [
        ("2027-03-01 09:00", "2027-03-07 17:00"),
        ("2027-03-07 11:00", "2027-03-07 17:00"),  # exactly six hours are left
        ("2027-03-07 11:01", "2027-03-08 17:00"),
        ("2027-03-08 11:01", "2027-03-09 17:00"),
        ("2027-03-09 11:00", "2027-03-09 17:00"),
        ("2027-03-09 11:01", None),  # too late for any default deadline
    ],
)
def test_default_deadline_is_the_first_of_three_afternoons_that_is_six_hours_away(now: str, end: str | None) -> None:
    expected = moment(end) if end else None
    for first_start in ("2027-03-10 00:00", "2027-03-10 23:00"):
        assert sign_up_period.compute_default_sign_up_deadline(moment(first_start), moment(now)) == expected


def test_seed_phrase_keeps_only_letters_and_digits() -> None:
    default_phrase = "远亲不如近邻"  # used when nothing is typed
    phrase_by_typed_text = {
        "活到老， 学到老！２０２６": "活到老学到老2026",
        " ": default_phrase,
        "Ａ-b": "Ab",
        "好，" * 40: "好" * 40,
    }
    for typed_text, phrase in phrase_by_typed_text.items():
        assert sign_up_period.normalize_lottery_seed_phrase(typed_text) == phrase
    assert refusal_of(sign_up_period.normalize_lottery_seed_phrase, "好" * 41) == "最多 40 字，当前 41 字。"
    assert refusal_of(sign_up_period.normalize_lottery_seed_phrase, "……") == "抽签用语须包含文字或数字。"
