"""Rent and apportionment, each checked against an independent count; measures as accountants write them.

Sums are in fen (0.01 yuan). A lease's rent is paid in advance every `months` months. Every `rise_years` years it goes
up by `rise`, which is in hundredths of a percent.
"""

from __future__ import annotations

from collections import Counter
from datetime import date, timedelta
from fractions import Fraction
from itertools import pairwise
from math import floor
from random import Random

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from mulin.apps.collective.imports import terms as collective_terms
from mulin.apps.collective.rules import apportionment, law, measures, rent
from mulin.core import parsing
from mulin.core.refusals import Refusal

DAY = timedelta(days=1)
HUNDRED_PERCENT = 10_000
# Ten years have two or three leap days.
SHORT_DECADE_DAYS = 3652
LONG_DECADE_DAYS = 3653


def parse_area_in_hundredths(text):
    return parsing.parse_area(text).hundredths


def round_half_up(value: Fraction) -> int:
    return floor(value + Fraction(1, 2))


def list_period_starts(terms: rent.RentTerms, months: int) -> list[date]:
    """Return the first day of each period of `months` months, and then the first such day after the lease's end.

    The calendar is walked day by day, to avoid the month arithmetic under test. A month that lacks the lease's day of
    the month uses its last day. For example, a monthly lease from 31 January goes on with 28 February and 31 March.
    """
    period_starts = []
    day = terms.starts_on
    months_passed = 0
    while not period_starts or period_starts[-1] <= terms.ends_on:
        ends_a_shorter_month = (day + DAY).day == 1 and day.day < terms.starts_on.day
        if day.day == terms.starts_on.day or ends_a_shorter_month:
            if months_passed % months == 0:
                period_starts.append(day)
            months_passed += 1
        day += DAY
    return period_starts


def count_dues_by_day(terms: rent.RentTerms) -> Counter[date]:
    """Return the rent that falls due on each due day of a lease."""
    is_paid_at_once = terms.months == 0  # then it is counted by years, and all due on the first day
    months = 12 if is_paid_at_once else terms.months

    dues = Counter[date]()
    yearly_rent = terms.yearly
    for order, (first, next_start) in enumerate(pairwise(list_period_starts(terms, months))):
        years_passed, months_into_year = divmod(order * months, 12)
        starts_on_anniversary = years_passed > 0 and months_into_year == 0
        if starts_on_anniversary and years_passed % terms.rise_years == 0:
            yearly_rent = round_half_up(yearly_rent * (1 + Fraction(terms.rise, HUNDRED_PERCENT)))

        # A year's periods must add up to its rent exactly, so the running total is rounded down and each period gets
        # the difference. For example, 103 fen a year are paid in quarters of 25, 26, 26 and 26.
        total_before_period = yearly_rent * months_into_year // 12
        total_after_period = yearly_rent * (months_into_year + months) // 12
        period_rent = total_after_period - total_before_period

        # The lease's last day is charged like any other, unless a period would begin on it. For example, a yearly lease
        # from 1 May to 1 May pays for one year, and a lease to 2 May pays for one year and two days.
        if first < terms.ends_on:
            period_days = (next_start - first).days
            days_used = min(period_days, (terms.ends_on - first).days + 1)
            due_on = terms.starts_on if is_paid_at_once else first
            dues[due_on] += round_half_up(Fraction(period_rent * days_used, period_days))

    return +dues  # without the days on which nothing is due


def draw_payments(dues: Counter[date], first: date, chance: Random) -> dict[date, list[tuple[date, int]]]:
    """Pay early, late, in parts or never; return, by the day of payment, each due day with the amount paid for it."""
    payments: dict[date, list[tuple[date, int]]] = {}
    for due_on, fen in dues.items():
        unpaid = fen
        for _part in range(chance.randint(0, 2)):
            amount = chance.choice([unpaid, unpaid // 3])
            paid_on = max(first, due_on + chance.randint(-20, 400) * DAY)
            payments.setdefault(paid_on, []).append((due_on, amount))
            unpaid -= amount
    return payments


@settings(max_examples=15, deadline=None)
@given(
    first=st.dates(date(2016, 1, 1), date(2024, 12, 31)) | st.sampled_from([date(2020, 2, 29), date(2021, 1, 31)]),
    days=st.integers(1, LONG_DECADE_DAYS) | st.just(SHORT_DECADE_DAYS),
    figures=st.fixed_dictionaries(
        {
            "yearly": st.integers(1, 10**9),
            "months": st.sampled_from([0, 1, 3, 6, 12]),
            "rise": st.integers(0, 2000),
            "rise_years": st.integers(1, 5),
        }
    ),
    chance=st.randoms(use_true_random=False),
)
def test_on_every_day_of_ten_years_due_is_paid_plus_owed(first, days, figures, chance):
    terms = rent.RentTerms(starts_on=first, ends_on=first + days * DAY, **figures)
    dues = count_dues_by_day(terms)
    instalments = list(rent.list_instalments(terms))

    assert {instalment.day: instalment.fen for instalment in instalments} == dues

    middle = first + days // 2 * DAY
    later_instalments = [instalment for instalment in instalments if instalment.day >= middle]
    assert list(rent.list_instalments(terms, middle)) == later_instalments

    payments = draw_payments(dues, first, chance)
    paid_by_due_day = Counter[date]()
    total_due = 0
    total_paid = 0
    owed = 0
    for offset in range(LONG_DECADE_DAYS + 1):
        today = first + offset * DAY
        total_due += dues[today]

        # `owed` is the rent that has fallen due and is not paid. Today's rent is added to it, less what was paid for it
        # in advance. `paid_by_due_day` holds only the payments made up to yesterday at this point.
        paid_in_advance_for_today = paid_by_due_day[today]
        owed += dues[today] - paid_in_advance_for_today

        # Today's payments lower `owed` if their rent has fallen due. The others count when their due day comes.
        for due_on, amount in payments.get(today, ()):
            paid_by_due_day[due_on] += amount
            total_paid += amount
            if due_on <= today:
                owed -= amount

        balance = rent.compute_rent_balance(instalments, paid_by_due_day, today)

        assert balance.due == total_due
        assert balance.owed == owed
        assert balance.paid + balance.owed == total_due
        assert balance.paid + balance.paid_ahead == total_paid


@given(st.integers(0, 10**11), st.lists(st.integers(1, 5000), min_size=1, max_size=40))
def test_a_sum_is_shared_to_the_fen_and_the_largest_remainders_get_the_rest(fen, stakes):
    portions = apportionment.apportion_by_stakes(fen, stakes)
    exact = [Fraction(fen * stake, sum(stakes)) for stake in stakes]
    extra_fen = [portion - floor(exact_share) for portion, exact_share in zip(portions, exact, strict=True)]

    assert sum(portions) == fen
    assert set(extra_fen) <= {0, 1}
    assert sum(extra_fen) == apportionment.count_fen_left_by_rounding(fen, stakes)

    remainders = [(exact_share % 1, extra) for exact_share, extra in zip(exact, extra_fen, strict=True)]
    rounded_up = [remainder for remainder, extra in remainders if extra == 1]
    rounded_down = [remainder for remainder, extra in remainders if extra == 0]
    if rounded_up:
        assert min(rounded_up) >= max(rounded_down)


def parse_fen(text):
    return parsing.parse_money(text).hundredths


def parse_kind_without_name(text):
    return collective_terms.parse_asset_kind(text, name="")


@pytest.mark.parametrize(
    ("parse", "text", "expected"),
    [
        # Areas are in hundredths of a square metre, money in fen and shares in hundredths.
        (parse_area_in_hundredths, "３．５ 亩", 233_333),  # a mu (亩) is 2000/3 m², so this is 2,333.33 m²
        (parse_area_in_hundredths, "1,200.5㎡", 120_050),
        (parse_area_in_hundredths, "1.2万平方米", 1_200_000),
        (parse_fen, "1.2万元", 1_200_000),
        (parse_fen, "0", 0),
        (measures.parse_shares, "7.5股", 750),
        (measures.parse_shares, "0", 0),
        # 万 is ten thousand. After a digit it belongs to the number; in a heading it belongs to the unit.
        (parsing.find_area_unit, "面积（万平方米）", "万平方米"),
        (parsing.find_area_unit, "1.2万平方米", "平方米"),
        # Hundredths of a per cent, and the years between two rises.
        (measures.parse_percent_increase, "三年一涨2.5%", (250, 3)),
        (measures.parse_percent_increase, "2.5%/3年", (250, 3)),
        (measures.parse_percent_increase, "每隔三年上浮百分之二点五", (250, 3)),
        (measures.parse_percent_increase, "5% every 3 years", (500, 3)),
        # The same two figures, and a fixed rise in fen.
        (measures.parse_rent_increase, "每两年递增500元", (0, 2, 500_00)),
        (measures.parse_rent_increase, "每2年500元", (0, 2, 500_00)),
        (measures.parse_rent_increase, "500元/2年", (0, 2, 500_00)),
        (measures.parse_rent_increase, "每年增加0.1万元", (0, 1, 1000_00)),
        # The kind of an asset.
        (parse_kind_without_name, "机动地", "land"),
        (parse_kind_without_name, "机耕路", "other"),
        (parse_kind_without_name, "机房", "building"),
        (parse_kind_without_name, "地下车库", "parking"),
        (parse_kind_without_name, "停车场地", "parking"),
        # How the tenant was chosen, and whether a contract is a household's land contract.
        (collective_terms.parse_tenant_selection, "协商（未经招标）", "agreed"),
        (collective_terms.is_household_land_contract, "非家庭承包", False),
        (collective_terms.is_household_land_contract, "家庭农场租赁", False),
        # Months between two payments; 0 is all at once.
        (collective_terms.parse_payment_interval, "一年一交", 12),
        (collective_terms.parse_payment_interval, "每半年支付一次", 6),
        (collective_terms.parse_payment_interval, "一次性缴纳", 0),
    ],
)
def test_what_is_clear_is_read(parse, text, expected):
    assert parse(text) == expected


@pytest.mark.parametrize(
    ("text", "head", "yearly_fen"),
    [
        ("1200", "年租金（按季支付）", 120_000),
        ("1200", "2026年月租金", 1_440_000),
        ("1200", "第一年租金", 120_000),
        ("1.8", "年租金（万元）", 1_800_000),
    ],
)
def test_a_rent_is_read_with_the_period_and_unit_of_its_heading(text, head, yearly_fen):
    assert measures.parse_yearly_rent(text, head) == yearly_fen


@pytest.mark.parametrize(
    ("parse", "text"),
    [
        (parse_area_in_hundredths, "3.5"),  # mu or square metres
        (parse_area_in_hundredths, "两三亩"),  # "two or three mu"
        (parse_area_in_hundredths, "3-5亩"),  # a range
        (parse_area_in_hundredths, "12,5亩"),  # 12.5 or 125
        (parse_area_in_hundredths, "1 200平方米"),  # one number or two
        (parse_fen, "1.200"),  # 1.2 or 1,200
        (parse_fen, "-5"),  # a sum cannot be negative
        (parse_fen, "1234,56"),  # 1,234.56 or 123,456
        (parse_fen, "1e5"),  # exponents are not read
        (measures.parse_percent_increase, "0.05"),  # 5 % or 0.05 %
        # 每隔三年 is read as every three years, but people use 每隔一年 for both every year and every other year.
        (measures.parse_percent_increase, "每隔一年5%"),
        (measures.parse_percent_increase, "每两三年5%"),  # "every two or three years"
        (measures.parse_percent_increase, "第三年起3%"),  # "from the third year on", once or every year
        (measures.parse_percent_increase, "每年3%-5%"),  # a range
        (measures.parse_percent_increase, "每月1%"),  # monthly, but rises are counted in years
        (measures.parse_shares, "-1"),  # shares cannot be negative
        (measures.parse_rent_increase, "每两三年500元"),  # "every two or three years"
        (measures.parse_rent_increase, "每月100元"),  # monthly, but rises are counted in years
        (measures.parse_rent_increase, "每年500"),  # neither 元 nor %
        # These say only how the tenant was not chosen: "not by open tender" and "not through the platform".
        (collective_terms.parse_tenant_selection, "非公开招标"),
        (collective_terms.parse_tenant_selection, "未通过平台"),
    ],
)
def test_ambiguous_or_invalid_text_is_refused(parse, text):
    with pytest.raises(Refusal):
        parse(text)


@pytest.mark.parametrize(
    ("text", "head"),
    [
        ("1500", "租金"),
        ("800", "租金（元/亩/年）"),
        ("0.8", "年租金（万元/亩）"),
        ("45000元/3年", "租金"),
        ("9000/三个月", "租金"),
        ("800/两年", "租金"),
        ("45000", "五年租金"),
        ("45000", "租金（月付）"),
        ("45000", "月租金/年"),
    ],
)
def test_a_rent_whose_yearly_sum_is_unclear_is_refused(text, head):
    with pytest.raises(Refusal):
        measures.parse_yearly_rent(text, head)


@pytest.mark.parametrize(
    ("reason", "ground"), [*((reason, "证明") for reason in law.UNLAWFUL_END_REASONS), ("charter", "第 5 条：外嫁女")]
)
def test_a_reason_that_the_law_forbids_ends_no_membership(reason, ground):
    with pytest.raises(Refusal, match="第 8、18 条"):
        law.require_lawful_end_reason(reason, ground)
