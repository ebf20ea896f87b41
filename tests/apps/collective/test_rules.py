"""Rent and apportionment, each checked against an independent count; measures as accountants write them."""

from __future__ import annotations

from collections import Counter
from datetime import date, timedelta
from fractions import Fraction
from itertools import pairwise
from math import floor

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from mulin.apps.collective.imports import terms as collective_terms
from mulin.apps.collective.rules import apportionment, law, measures, rent
from mulin.core import parsing
from mulin.core.refusals import Refusal

DAY = timedelta(days=1)


def parse_area_in_hundredths(text):
    return parsing.parse_area(text).hundredths


def round_half_up(value: Fraction) -> int:
    return floor(value + Fraction(1, 2))


def count_dues_by_day(terms: rent.RentTerms) -> Counter[date]:
    """Walks the calendar day by day, without the month arithmetic under test."""
    months = terms.months or 12
    period_starts = []
    day = terms.starts_on
    months_passed = 0
    while not period_starts or period_starts[-1] <= terms.ends_on:
        if day.day == terms.starts_on.day or ((day + DAY).day == 1 and day.day < terms.starts_on.day):
            if months_passed % months == 0:
                period_starts.append(day)
            months_passed += 1
        day += DAY

    dues = Counter[date]()
    yearly = terms.yearly
    charged_this_year = 0
    for order, (first, next_start) in enumerate(pairwise(period_starts)):
        year, month = divmod(order * months, 12)
        if month == 0:
            charged_this_year = 0
            if year and year % terms.rise_years == 0:
                yearly = round_half_up(yearly * (1 + Fraction(terms.rise, 10_000)))

        period_rent = floor(Fraction(yearly * (month + months), 12)) - charged_this_year
        charged_this_year += period_rent
        if first < terms.ends_on:
            days_used = min((next_start - first).days, (terms.ends_on - first).days + 1)
            dues[first if terms.months else terms.starts_on] += round_half_up(
                Fraction(period_rent * days_used, (next_start - first).days)
            )

    return +dues


@settings(max_examples=15, deadline=None)
@given(
    st.dates(date(2016, 1, 1), date(2024, 12, 31)) | st.sampled_from([date(2020, 2, 29), date(2021, 1, 31)]),
    st.integers(1, 3653) | st.just(3652),
    st.tuples(st.integers(1, 10**9), st.sampled_from([0, 1, 3, 6, 12]), st.integers(0, 2000), st.integers(1, 5)),
    st.randoms(use_true_random=False),
)
def test_on_every_day_of_ten_years_due_is_paid_plus_owed(first, days, how, chance):
    terms = rent.RentTerms(first, first + days * DAY, *how)
    dues = count_dues_by_day(terms)
    instalments = list(rent.list_instalments(terms))

    assert {instalment.day: instalment.fen for instalment in instalments} == dues

    middle = first + days // 2 * DAY
    assert list(rent.list_instalments(terms, middle)) == [
        instalment for instalment in instalments if instalment.day >= middle
    ]

    payments: dict[date, list[tuple[date, int]]] = {}
    for day, fen in dues.items():  # early, late, in parts, or never
        unpaid = fen
        for _part in range(chance.randint(0, 2)):
            amount = chance.choice([unpaid, unpaid // 3])
            payments.setdefault(max(first, day + chance.randint(-20, 400) * DAY), []).append((day, amount))
            unpaid -= amount

    paid = Counter[date]()
    total_due = 0
    total_paid = 0
    owed = 0
    for today in (first + offset * DAY for offset in range(3654)):
        total_due = total_due + dues[today]
        owed = owed + dues[today] - paid[today]
        for day, amount in payments.get(today, ()):
            paid[day] += amount
            total_paid = total_paid + amount
            owed = owed - amount * (day <= today)

        balance = rent.compute_rent_balance(instalments, paid, today)

        assert (balance.due, balance.paid + balance.owed, balance.owed) == (total_due, total_due, owed)
        assert balance.paid + balance.ahead == total_paid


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
    assert not rounded_up or min(rounded_up) >= max(rounded_down)


KINDS = {"机动地": "land", "机耕路": "other", "机房": "building", "地下车库": "parking", "停车场地": "parking"}


def parse_fen(text):
    return parsing.parse_money(text).hundredths


@pytest.mark.parametrize(
    ("parse", "text", "expected"),
    [
        (parse_area_in_hundredths, "３．５ 亩", 233_333),
        (parse_area_in_hundredths, "1,200.5㎡", 120_050),
        (parse_area_in_hundredths, "1.2万平方米", 1_200_000),
        (parse_fen, "1.2万元", 1_200_000),
        (parse_fen, "0", 0),
        (lambda head: measures.parse_yearly_rent("1200", head), "年租金（按季支付）", 120_000),
        (lambda head: measures.parse_yearly_rent("1200", head), "2026年月租金", 1_440_000),
        (lambda head: measures.parse_yearly_rent("1200", head), "第一年租金", 120_000),
        (parsing.find_area_unit, "面积（万平方米）", "万平方米"),
        (parsing.find_area_unit, "1.2万平方米", "平方米"),
        (lambda head: measures.parse_yearly_rent("1.8", head), "年租金（万元）", 1_800_000),
        *(
            (measures.parse_percent_increase, text, (250, 3))
            for text in ("三年一涨2.5%", "2.5%/3年", "每隔三年上浮百分之二点五")
        ),
        (measures.parse_percent_increase, "5% every 3 years", (500, 3)),
        (measures.parse_shares, "7.5股", 750),
        (measures.parse_shares, "0", 0),
        *(
            (measures.parse_rent_increase, text, (0, 2, 500_00))
            for text in ("每两年递增500元", "每2年500元", "500元/2年")
        ),
        (measures.parse_rent_increase, "每年增加0.1万元", (0, 1, 1000_00)),
        *((lambda text: collective_terms.parse_asset_kind(text, ""), word, kind) for word, kind in KINDS.items()),
        (collective_terms.parse_tenant_selection, "协商（未经招标）", "agreed"),
        *((collective_terms.is_household_land_contract, text, False) for text in ("非家庭承包", "家庭农场租赁")),
        (collective_terms.parse_payment_interval, "一年一交", 12),
        (collective_terms.parse_payment_interval, "每半年支付一次", 6),
        (collective_terms.parse_payment_interval, "一次性缴纳", 0),
    ],
)
def test_what_is_clear_is_read(parse, text, expected):
    assert parse(text) == expected


@pytest.mark.parametrize(
    ("parse", "text"),
    [
        *((parse_area_in_hundredths, text) for text in ("3.5", "两三亩", "3-5亩", "12,5亩", "1 200平方米")),
        *((parse_fen, text) for text in ("1.200", "-5", "1234,56", "1e5")),
        *(
            (measures.parse_percent_increase, text)
            for text in ("0.05", "每隔一年5%", "每两三年5%", "第三年起3%", "每年3%-5%", "每月1%")
        ),
        (measures.parse_shares, "-1"),
        *((measures.parse_rent_increase, text) for text in ("每两三年500元", "每月100元", "每年500")),
        *((collective_terms.parse_tenant_selection, text) for text in ("非公开招标", "未通过平台")),
        (lambda text: measures.parse_yearly_rent(text, "租金"), "1500"),
        (lambda text: measures.parse_yearly_rent(text, "租金（元/亩/年）"), "800"),
        (lambda text: measures.parse_yearly_rent(text, "年租金（万元/亩）"), "0.8"),
        *(
            (lambda text: measures.parse_yearly_rent(text, "租金"), text)
            for text in ("45000元/3年", "9000/三个月", "800/两年")
        ),
        *(
            (lambda head: measures.parse_yearly_rent("45000", head), head)
            for head in ("五年租金", "租金（月付）", "月租金/年")
        ),
    ],
)
def test_what_could_mean_two_things_is_refused(parse, text):
    with pytest.raises(Refusal):
        parse(text)


@pytest.mark.parametrize(
    ("reason", "ground"), [*((reason, "证明") for reason in law.UNLAWFUL_END_REASONS), ("charter", "第 5 条：外嫁女")]
)
def test_a_reason_that_the_law_forbids_ends_no_membership(reason, ground):
    with pytest.raises(Refusal, match="第 8、18 条"):
        law.require_lawful_end_reason(reason, ground)
