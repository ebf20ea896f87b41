"""Which of those in a household came only after another had gone. The former resident left on 10 March."""

from __future__ import annotations

from dataclasses import replace
from datetime import UTC, date, datetime

import pytest

from mulin.core.people.rules.families import Stay, split_off_first_family


def build_moment(day: int, hour: int = 2) -> datetime:
    return datetime(2026, 3, day, hour, tzinfo=UTC)


FORMER = Stay(1, None, build_moment(1), ended_on=date(2026, 3, 10), end_typed_at=build_moment(20))
FORMER_TYPED_LATE = replace(FORMER, begin_typed_at=build_moment(15))


@pytest.mark.parametrize(
    ("former", "other", "is_next"),
    [
        (FORMER, Stay(2, date(2026, 3, 10), build_moment(15)), True),
        (FORMER, Stay(2, date(2026, 3, 9), build_moment(15)), False),
        (FORMER, Stay(2, date(2026, 3, 9), build_moment(21)), True),  # the flat was vacant on the roll
        (FORMER, Stay(2, None, build_moment(15)), True),
        (FORMER, Stay(2, None, build_moment(9)), False),
        (FORMER, Stay(2, date(2026, 3, 12), build_moment(15), relation="spouse"), False),
        (FORMER, Stay(2, date(2026, 3, 12), build_moment(15), relation="not_kin"), True),
        (FORMER, Stay(2, date(2026, 3, 12), build_moment(15), is_birth=True), False),
        (FORMER_TYPED_LATE, Stay(2, None, build_moment(15, hour=3)), False),
        (replace(FORMER_TYPED_LATE, began_on=date(2025, 1, 1)), Stay(2, None, build_moment(15, hour=3)), True),
        (replace(FORMER_TYPED_LATE, began_on=date(2025, 1, 1)), Stay(2, None, build_moment(15)), False),
    ],
)
def test_somebody_follows_the_former_resident(former: Stay, other: Stay, *, is_next: bool) -> None:
    assert split_off_first_family([other, former]) == (([former], [other]) if is_next else None)


def test_one_who_stayed_holds_the_household_together() -> None:
    widow = Stay(2, None, build_moment(1))
    lodger = Stay(3, date(2026, 3, 12), build_moment(15))

    assert split_off_first_family([FORMER, widow, lodger]) is None
