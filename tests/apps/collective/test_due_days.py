"""Rent is due on the day that its contract names. Sums are fen."""

from __future__ import annotations

import pytest
from django.test import Client

from mulin.apps.collective import board
from mulin.apps.collective.actions import contracts, settlements
from mulin.apps.collective.arrears import list_rent_arrears
from mulin.apps.collective.imports.due_days import parse_first_due_date
from mulin.apps.collective.models import Contract
from mulin.apps.collective.rules import rent
from mulin.core.records import checks
from mulin.core.refusals import Refusal
from tests.apps.collective.cooperative import as_system_on, iso, moment
from tests.browsers import signed_in
from tests.news_stories import list_lines

YEARLY = {"last": "2028-12-31", "months": 12, "yearly": 144_000_00}


def read_public_arrears(contract, day):
    contract.refresh_from_db()
    return board.load_lease_summary(contract, iso(day))["owed"]


@pytest.mark.parametrize(
    ("months", "first", "expected"),
    [
        (12, "2026-12-20", ["2026-12-20", "2027-12-20"]),
        (12, "2025-12-01", ["2025-12-01", "2026-12-01"]),
        (6, "2026-06-30", ["2026-06-30", "2026-12-31", "2027-06-30", "2027-12-31"]),
        (rent.ONCE, "2026-03-01", ["2026-03-01"]),
    ],
)
def test_due_days_follow_the_first(months, first, expected):
    terms = rent.RentTerms(iso("2026-01-01"), iso("2027-12-31"), 1200, months, first_due_on=iso(first))
    assert [str(instalment.due_on) for instalment in rent.list_instalments(terms)] == expected


def test_who_pays_each_december_owes_nothing_in_february(coop):
    contract = coop.create_lease(first_due_on=iso("2026-12-31"), **YEARLY)

    assert contract.next_due == iso("2026-12-31")
    assert read_public_arrears(contract, "2026-02-15") == 0
    assert read_public_arrears(contract, "2027-01-30") == 0
    assert read_public_arrears(contract, "2027-01-31") == 144_000_00

    coop.pay(contract, "2026-01-01", 144_000_00, on="2027-02-03")
    assert contract.next_due == iso("2027-12-31")
    assert read_public_arrears(contract, "2027-02-15") == 0


def test_the_arrears_of_a_day_stay_when_they_are_paid_later(coop):
    contract = coop.create_lease(first_due_on=iso("2026-12-20"), **YEARLY)
    coop.pay(contract, "2026-01-01", 44_000_00, on="2026-12-21")
    coop.pay(contract, "2026-01-01", 100_000_00, on="2027-02-03")

    def read(day, **options):
        return [(row.fen, str(row.since)) for row in list_rent_arrears(coop.place.path, iso(day), **options)]

    assert read("2026-12-19") == []
    assert read("2026-12-31") == [(100_000_00, "2026-12-20")]
    assert read("2026-12-31", public=True) == []
    assert read("2027-02-03") == []

    (arrears,) = list_lines("arrears", iso("2026-01-01"), iso("2026-12-31"))
    assert arrears == f"截至12月31日，{contract.books.thread.holder}有1份合同欠租，共100,000.00元。"
    assert list_lines("arrears", iso("2027-02-03")) == []


def test_a_stored_contract_is_corrected_on_its_page_and_in_public(coop, world, time_machine):
    contract = coop.create_lease(**YEARLY)
    coop.pay(contract, "2026-01-01", 4_000_00)
    url = f"/contracts/{contract.thread.number}/"
    time_machine.move_to(moment("2026-06-15"))
    assert "欠租 140,000.00 元" in Client().get(url).text

    typed = {"do": "due_day", "first_due_on": "2026-12-31", "why": "合同第四条", "key": "a" * 32}
    assert signed_in("office-1", "office", world.street).post(url, typed).status_code == 302

    page = Client().get(url)
    assert "欠租" not in page.text
    assert "首期交租日期由2026年1月1日改为2026年12月31日" in page.text
    assert page.context["dues"][0] == ["2026年12月31日", "144,000.00 元", "4,000.00 元", "待收"]
    assert not list(checks.run_integrity_checks())


def test_a_correction_tracks_the_running_year_and_can_be_taken_back(coop):
    contract = coop.create_lease("2024-01-01", counts_from=iso("2026-01-10"), **YEARLY)

    def correct(first_due_on, on):
        settlements.correct_rent_due_day(contract=contract, first_due_on=first_due_on, why="原件", **as_system_on(on))
        return str(contract.next_due)

    assert correct(iso("2024-12-31"), on="2026-02-01") == "2026-12-31"
    assert correct(None, on="2026-02-02") == "2027-01-01"
    # By now the rent of 2026 has been paid without Mulin.
    assert correct(iso("2024-12-31"), on="2027-02-01") == "2027-12-31"

    with pytest.raises(Refusal, match="须在2023年1月1日至2025年1月31日之间"):
        correct(iso("2027-12-31"), on="2027-02-01")


@pytest.mark.parametrize(("first", "expected"), [("2024-12-31", "2026-01-01"), ("2023-12-01", "2028-01-01")])
def test_without_a_paid_day_only_rent_that_is_still_to_come_is_tracked(first, expected):
    contract = Contract(starts_on=iso("2024-01-01"), ends_on=iso("2028-12-31"), yearly=100, first_due_on=iso(first))
    assert contracts.compute_rent_tracking_start(contract, None, iso("2026-12-16")) == iso(expected)


@pytest.mark.parametrize(
    ("text", "months", "expected"),
    [
        ("每年12月", 12, "2024-12-31"),
        ("每年12月20日前付清当年租金", 12, "2024-12-20"),
        ("每年2月底前", 12, "2025-02-28"),
        ("年底", 12, "2024-12-31"),
        ("每月10号前", 1, "2024-06-10"),
        ("每季度末", 3, "2024-06-30"),
        ("期末", 6, "2024-11-14"),
        ("2024-04-15", 12, "2024-04-15"),
    ],
)
def test_a_lists_wording_gives_the_first_due_day(text, months, expected):
    assert parse_first_due_date(text, iso("2024-05-15"), iso("2029-05-14"), months) == iso(expected)


@pytest.mark.parametrize(
    ("text", "months"), [("每年12月交下一年租金", 12), ("每年12月", 3), ("每月0日", 1), ("秋后", 12)]
)
def test_an_unclear_due_day_is_refused(text, months):
    with pytest.raises(Refusal, match="交租日期"):
        parse_first_due_date(text, iso("2024-05-15"), iso("2029-05-14"), months)


def test_an_import_reads_the_due_day_from_either_column(village):
    head = "资产编号,承租方,起始日期,终止日期,年租金（元）,付款方式,交租时间\n"
    rows = "Z02,甲,2020-01-01,2039-12-31,1000,每年12月31日前,\nZ03,乙,2020-01-01,2039-12-31,1000,,每月10日前\n"

    assert not village.import_list("contracts", head + rows).problems

    stored = Contract.objects.order_by("pk").values_list("months", "first_due_on")
    assert list(stored) == [(12, iso("2020-12-31")), (1, iso("2020-01-10"))]

    (problem,) = village.import_list("contracts", head + rows.replace("12月31日", "11月30日")).problems
    assert "更正交租日期" in problem.what
