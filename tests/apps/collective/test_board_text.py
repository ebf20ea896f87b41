"""The sums that are worked out when the board is put into words.

Money is in fen, so 12_000_00 is 12,000 yuan. Areas, shares and rises in per cent are in hundredths.
"""

from __future__ import annotations

from datetime import date

import pytest

from mulin.apps.collective import board_text, paper
from mulin.apps.collective.models import Payout, Portion, Stake
from mulin.core.parsing import amounts

LEASE = {
    "number": "HT-1",
    "what": "一号店面",
    "tenant": "荷香商店",
    "insider": "",
    "found": "",
    "state": "signed",
    "ground": "before",
    "revoked": False,
    "starts_on": "2026-01-01",
    "ends_on": "2028-12-31",
    "counts_from": "",
    "day": "2026-06-15",  # the board's date; rent counts as owed if it was due a month earlier, by 15 May
    "yearly": 12_000_00,
    "months": 3,
    "rise": 0,
    "rise_years": 1,
    "price": 240_00,  # the yearly rent per unit of area; None without an area
    "usual": 300_00,  # the median price of comparable leases
    "others": 2,  # how many of those there are
    "long": False,
    "too_long": False,
    "owed": 0,
    "paid": 0,
}
# The two funds, `reserve` and `welfare`, are taken off first. 90,000.03 - 7,000 - 3,000 = 80,000.03 yuan are shared.
PAYOUT = Payout(
    title="年度分配",
    fen=90_000_03,
    reserve=7000_00,
    welfare=3000_00,
    pay_on=date(2026, 7, 1),
    decided_on=date(2026, 6, 1),
    members=4,
    shares=3550,  # 35.5 shares in all
    odd=3,  # the fen that are left over when each member's portion is rounded down
)


@pytest.mark.parametrize(
    ("fen", "expected_text"),
    [
        (0, "0.00"),
        (5, "0.05"),
        (99, "0.99"),
        (100, "1.00"),
        (1_234_567_89, "1,234,567.89"),
        (-1, "−0.01"),
        (-150, "−1.50"),
    ],
)
def test_a_sum_is_shown_to_the_fen(fen, expected_text):
    assert board_text.format_yuan(fen) == f"{expected_text} 元"


@pytest.mark.parametrize(
    ("hundredths", "expected_text"),
    [(0, ""), (600_00, "600 平方米（0.9 亩）"), (49_99, "49.99 平方米（0.07 亩）"), (50_00, "50 平方米（0.08 亩）")],
)
def test_an_area_is_shown_in_mu_as_well(hundredths, expected_text):
    assert amounts.format_area(hundredths) == expected_text


@pytest.mark.parametrize(
    ("facts", "warnings"),
    [
        # The rent is called low at two thirds of `usual` or less: 300_00 * 2 / 3 = 200_00.
        ({"price": 200_01}, []),
        ({"price": 200_00}, ["租金偏低：单价仅为附近同类的 67%。"]),
        ({"price": 100_00, "long": True}, ["租期较长，租金偏低：单价仅为附近同类的 33%。"]),
        ({"long": True}, []),
        ({"price": None}, []),
        ({"usual": 0, "others": 0}, []),
        ({"owed": 1}, ["欠租一个月以上。"]),
        ({"too_long": True}, ["租期超过二十年，超过的部分无效（《民法典》第 705 条）。"]),
    ],
)
def test_the_warnings_of_a_lease(facts, warnings):
    assert board_text.build_lease_description(LEASE | facts).warnings == warnings


@pytest.mark.parametrize(
    ("facts", "expected_text"),
    [
        ({"owed": 1, "paid": 9000_00}, "欠租 0.01 元（截至2026年5月15日）"),
        ({"paid": 1}, "截至2026年5月15日的租金已交清"),
        ({}, "暂无收款，也没有逾期满一个月的租金"),
    ],
)
def test_arrears_are_said_whatever_else_was_paid(facts, expected_text):
    assert board_text.build_lease_description(LEASE | facts).payment_status == expected_text


@pytest.mark.parametrize(
    ("rise", "years", "expected_text"), [(0, 1, ""), (250, 1, "，每年递增 2.5%"), (500, 3, "，每 3 年递增 5%")]
)
def test_the_rent_is_said_with_its_rise(rise, years, expected_text):
    description = board_text.build_lease_description(LEASE | {"rise": rise, "rise_years": years})
    assert description.rent == f"每年 12,000.00 元，每季度交{expected_text}"


def test_the_account_reads_from_top_to_bottom_with_all_arrears_beside_it():
    account = {"opening": 100_00, "came": [["rent", 30_00]], "went": [["tax", 5_50]], "closing": 124_50}
    totals = board_text.list_account_totals(account | {"leases": [{"owed": 7_00}, {"owed": 0}, {"owed": 1_25}]})
    # The lines are the opening balance, income, spending, the closing balance, and the arrears of 7.00 + 1.25.
    assert [text for _name, text in totals] == ["100.00 元", "30.00 元", "−5.50 元", "124.50 元", "8.25 元"]


def test_a_plan_takes_both_funds_off_first():
    amounts_shown = [text for _name, text in board_text.describe_payout_plan(PAYOUT)]
    assert amounts_shown == ["90,000.03 元", "−7,000.00 元", "−3,000.00 元", "80,000.03 元", "2026年7月1日"]


def test_the_proof_adds_up_to_what_is_shared():
    assert [text for _name, text in board_text.describe_payout_arithmetic(PAYOUT)] == [
        "2026年6月1日",  # `decided_on`
        "4",  # `members`
        "80,000.03 元 ÷ 35.5 股 = 2,253.521971… 元",  # what one share gets
        "80,000.00 元",  # the sum of the portions, each rounded down
        "0.03 元",  # `odd`
        "80,000.03 元",  # the total: 80,000.00 + 0.03
    ]


@pytest.mark.parametrize(
    ("shares", "fen", "expected_text"),
    [
        (1000, 22_535_22, "10 股 ÷ 35.5 股 = 22,535.219718… 元，实得 22,535.22 元"),
        (1775, 40_000_02, "17.75 股 ÷ 35.5 股 = 40,000.015000 元，实得 40,000.02 元"),
    ],
)
def test_a_members_own_line_can_be_checked_with_a_calculator(shares, fen, expected_text):
    portion = Portion(stake=Stake(shares=shares), fen=fen)
    assert board_text.describe_member_payout_calculation(portion, PAYOUT) == f"80,000.03 元 × {expected_text}"


def test_the_bank_gets_yuan_to_the_fen():
    portions = [Portion(stake=Stake(name="荷大"), fen=22_535_22), Portion(stake=Stake(name="荷二"), fen=5)]
    _head, *rows = paper.list_bank_transfer_rows(PAYOUT, portions)
    assert [(number, name, str(yuan)) for number, name, _account, yuan, *_rest in rows] == [
        (1, "荷大", "22535.22"),
        (2, "荷二", "0.05"),
    ]
