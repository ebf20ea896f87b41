"""Figures of the time bank that need no database."""

from __future__ import annotations

import pytest

from mulin.apps.timebank.queries.community_balances import CommunityBalance, compute_debts_from_balances
from mulin.apps.timebank.queries.totals import HoursTotal, filter_publishable_totals
from mulin.apps.timebank.rules.account_numbers import compute_account_number, is_account_number
from mulin.apps.timebank.rules.packs import load_city_rule_packs
from mulin.apps.timebank.rules.refusal_text import format_minutes


def test_an_account_number_ends_in_its_luhn_digit() -> None:
    # The number is 10000 plus the serial, followed by the check digit. Serial 5 gives 10005 and the check digit 7.
    number_by_serial = {0: 100008, 1: 100016, 4: 100040, 5: 100057, 9: 100099, 90_000: 1000009}
    for serial, expected_number in number_by_serial.items():
        assert compute_account_number(serial) == expected_number

    valid_last_digits = [digit for digit in range(10) if is_account_number(f"10005{digit}")]
    assert valid_last_digits == [7]


@pytest.mark.parametrize(
    ("text", "is_valid"),
    [
        pytest.param("0" * 5, False, id="five_digits"),
        pytest.param("0" * 6, True, id="six_digits"),
        pytest.param("0" * 9, True, id="nine_digits"),
        pytest.param("0" * 10, False, id="ten_digits"),
        pytest.param(" 100016 ", True, id="blanks_around"),
        pytest.param("１０００１６", False, id="full_width_digits"),
        pytest.param("10001x", False, id="letter"),
    ],
)
def test_an_account_number_has_six_to_nine_digits(text: str, *, is_valid: bool) -> None:
    assert is_account_number(text) is is_valid


def test_minutes_are_spoken_as_hours_and_minutes() -> None:
    expected_texts = {
        0: "0 分钟",
        59: "59 分钟",
        60: "1 小时",
        61: "1 小时 1 分钟",
        -1: "−1 分钟",
        -150: "−2 小时 30 分钟",
    }
    assert {minutes: format_minutes(minutes) for minutes in expected_texts} == expected_texts


def test_each_rule_pack_has_its_citys_caps_age_and_grace() -> None:
    """`day_cap` is the most minutes that count in a day, and `store_cap` the most that one person may hold.

    `redeem_age` is the age in years from which hours may be redeemed. `grace` is the minutes before and after the
    planned time that still count. None means that the pack sets no such limit.
    """
    names = ("day_cap", "store_cap", "redeem_age", "grace")
    figures_by_pack = {
        code: tuple(pack.figures.get(name) for name in names) for code, pack in load_city_rule_packs().items()
    }

    assert figures_by_pack == {
        "mulin": (480, None, None, 15),
        "beijing": (480, None, 60, 15),
        "changning": (120, 36_000, None, 15),
        "nanjing": (480, 90_000, 60, 15),
    }


def test_sums_add_up_round_down_to_hours_and_show_from_ten_helpers() -> None:
    total = HoursTotal(times=2, minutes=100, helpers=4) + HoursTotal(times=3, minutes=19, helpers=6)
    assert total == HoursTotal(times=5, minutes=119, helpers=10)
    assert total.publishable == HoursTotal(times=5, minutes=119, helpers=10)
    assert total.hours == 1

    total_of_nine = HoursTotal(times=9, minutes=120, helpers=9)
    assert total_of_nine.publishable is None
    assert total_of_nine.hours == 2


def test_no_group_of_fewer_than_ten_is_found_by_subtraction() -> None:
    def find_shown_groups(**helper_counts: int) -> set[str]:
        totals_by_group = {
            name: HoursTotal(times=1, minutes=60, helpers=count) for name, count in helper_counts.items()
        }
        return set(filter_publishable_totals(totals_by_group))

    # The hidden groups together must hold no helper, or at least ten.
    assert find_shown_groups(a=10, b=11) == {"a", "b"}
    assert find_shown_groups(a=10, b=11, c=1) == {"b"}
    assert find_shown_groups(a=12, b=11, c=9) == {"a"}
    assert find_shown_groups(a=10, b=5, c=5) == {"a"}
    assert find_shown_groups(a=10, b=5, c=4) == set()


def test_open_balances_are_turned_into_debts_between_communities() -> None:
    assert CommunityBalance("BG/GH/", "", minutes_given=300, minutes_received=120, minutes_settled=50).open == 130

    # A debt is (debtor, creditor, minutes).
    assert compute_debts_from_balances({"a": 100, "b": 21, "c": -70, "d": -51}) == [
        ("c", "a", 70),
        ("d", "a", 30),
        ("d", "b", 21),
    ]
    assert compute_debts_from_balances({"a": 1, "b": -1}) == [("b", "a", 1)]
    assert compute_debts_from_balances({"a": 0}) == []
    assert compute_debts_from_balances({}) == []
