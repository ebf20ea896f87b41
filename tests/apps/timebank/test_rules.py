"""Figures of the time bank that need no database."""

from __future__ import annotations

from mulin.apps.timebank.queries.community_balances import CommunityBalance, compute_debts_from_balances
from mulin.apps.timebank.queries.totals import HoursTotal, filter_publishable_totals
from mulin.apps.timebank.rules.account_numbers import compute_account_number, is_account_number
from mulin.apps.timebank.rules.packs import load_city_rule_packs
from mulin.apps.timebank.rules.refusal_text import format_minutes


def test_an_account_number_ends_in_its_luhn_digit() -> None:
    assert [compute_account_number(serial) for serial in (0, 1, 4, 5, 9, 90_000)] == [
        100008,
        100016,
        100040,
        100057,
        100099,
        1000009,
    ]
    assert [digit for digit in range(10) if is_account_number(f"10005{digit}")] == [7]


def test_an_account_number_has_six_to_nine_digits() -> None:
    assert [is_account_number("0" * length) for length in (5, 6, 9, 10)] == [False, True, True, False]
    assert [is_account_number(text) for text in (" 100016 ", "１０００１６", "10001x")] == [True, False, False]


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


def test_the_figures_of_the_rule_packs() -> None:
    names = ("day_cap", "store_cap", "redeem_age", "grace")

    assert {code: tuple(map(pack.figures.get, names)) for code, pack in load_city_rule_packs().items()} == {
        "mulin": (480, None, None, 15),
        "beijing": (480, None, 60, 15),
        "changning": (120, 36_000, None, 15),
        "nanjing": (480, 90_000, 60, 15),
    }


def test_sums_add_up_round_down_to_hours_and_show_from_ten_helpers() -> None:
    total = HoursTotal(2, 100, 4) + HoursTotal(3, 19, 6)
    assert (total, total.shown, total.hours) == (HoursTotal(5, 119, 10), HoursTotal(5, 119, 10), 1)
    assert (HoursTotal(9, 120, 9).shown, HoursTotal(9, 120, 9).hours) == (None, 2)


def test_no_group_of_fewer_than_ten_is_found_by_subtraction() -> None:
    def shown(**helpers: int) -> str:
        totals_by_group = {name: HoursTotal(1, 60, count) for name, count in helpers.items()}
        return "".join(sorted(filter_publishable_totals(totals_by_group)))

    assert [shown(a=10, b=11), shown(a=10, b=11, c=1), shown(a=12, b=11, c=9)] == ["ab", "b", "a"]
    assert [shown(a=10, b=5, c=5), shown(a=10, b=5, c=4)] == ["a", ""]


def test_open_balances_are_turned_into_debts_between_communities() -> None:
    assert CommunityBalance("BG/GH/", "", gave=300, got=120, settled=50).open == 130
    assert compute_debts_from_balances({"a": 100, "b": 21, "c": -70, "d": -51}) == [
        ("c", "a", 70),
        ("d", "a", 30),
        ("d", "b", 21),
    ]
    assert compute_debts_from_balances({"a": 1, "b": -1}) == [("b", "a", 1)]
    assert compute_debts_from_balances({"a": 0}) == []
    assert compute_debts_from_balances({}) == []
