"""Money of a thread: written once, put right by a counter-line, found by `mulin verify` when it is changed."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta
from typing import Any

import pytest
from django.template.loader import render_to_string

from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import ANONYMOUS, SYSTEM
from mulin.core.records import attachments, checks, entry_text, money
from mulin.core.records.models import Money, Thread
from mulin.core.records.money_forms import MoneyForm, MoneyReversalForm
from mulin.core.records.writing import load_thread_entries, write_to_register
from mulin.core.refusals import Refusal
from tests.world import NOON

pytestmark = pytest.mark.django_db
DAY = to_local_date(NOON)
KINDS = {"gift": money.MoneyCategory("捐款", incoming=True), "tea": money.MoneyCategory("茶水", incoming=False)}
GIFT = money.MoneyLineInput("gift", 50_000, DAY, incoming=True, what="商户捐的")
TEA = money.MoneyLineInput("tea", 12_345, DAY, incoming=False, what="<茶叶>", receipt=b"%PDF-1.4 %%EOF")


@pytest.fixture
def thread() -> Thread:
    with write_to_register(by=SYSTEM, now=NOON) as writer:
        new_thread = writer.open_thread(kind="test", place_code="GH", place_path="BG/GH/", state="open", year=2026)
        writer.add_entry(new_thread, "said", {})
    return new_thread


def test_many_lines_are_one_entry_and_plans_are_summed_apart(thread: Thread) -> None:
    planned_line = replace(GIFT, planned=True, fen=7, day=DAY + timedelta(days=9))
    for _press in range(2):
        money.record_money_lines(thread, [GIFT, TEA, planned_line], by=SYSTEM, now=NOON, key="once")
    rows = list(money.list_money_lines(thread))

    assert money.compute_money_totals(rows).left == 37_655  # the gift less the tea
    assert money.compute_money_totals(rows, planned=True).came == 7

    _opening_entry, money_entry = load_thread_entries(thread)
    sentence, _detail = entry_text.describe_entry("test", money_entry)
    assert sentence == "登记 3 笔收支"
    assert not gate.filter_visible(Money.objects.all(), ANONYMOUS, "list").exists()
    assert not list(checks.run_integrity_checks())


@pytest.mark.parametrize("wrong", [{"fen": 0}, {"fen": -5}, {"day": DAY + timedelta(days=1)}, {"what": "长" * 121}])
def test_one_bad_line_keeps_all_out(thread: Thread, wrong: dict[str, Any]) -> None:
    with pytest.raises(Refusal):
        money.record_money_lines(thread, [GIFT, replace(GIFT, **wrong)], by=SYSTEM, now=NOON)
    assert not Money.objects.exists()


def test_a_counter_line_cancels_once_and_both_stay_in_sight(thread: Thread) -> None:
    gift, tea = money.record_money_lines(thread, [GIFT, TEA], by=SYSTEM, now=NOON)
    counter_line = money.reverse_money_line(thread, str(gift.uuid), why="记了两遍", by=SYSTEM, now=NOON)

    assert counter_line

    for line in (gift, counter_line):
        with pytest.raises(Refusal):
            money.reverse_money_line(thread, str(line.uuid), why="再来", by=SYSTEM, now=NOON)

    rows = list(money.list_money_lines(thread))
    assert money.list_unreversed_money_lines(rows) == [tea]
    assert money.compute_money_totals(rows) == money.MoneyTotals(came=0, went=12_345)
    assert "商户捐的" not in str(MoneyReversalForm(rows=rows))

    page = render_to_string("records/money.html", {"table": money.build_money_table(rows, KINDS), "caption": "收支"})
    assert tea.receipt
    for expected_text in ("已冲销", "−¥500.00", "&lt;茶叶&gt;", str(tea.receipt.uuid)):
        assert expected_text in page
    assert not list(checks.run_integrity_checks())


@pytest.mark.parametrize("change", [{"fen": 1}, {"what": "酒"}, {"planned": True}, {"receipt": None}, {}])
def test_a_changed_or_deleted_line_is_found(thread: Thread, change: dict[str, Any]) -> None:
    money.record_money_lines(thread, [TEA], by=SYSTEM, now=NOON)
    if change:
        updated_count = Money.objects.update(**change)
        assert updated_count
    else:
        deleted_count, _counts_by_model = Money.objects.all().delete()
        assert deleted_count

    assert [finding.where for finding in checks.run_integrity_checks()] == [thread.number]


def test_receipt_deleted_through_the_action_is_no_finding(thread: Thread) -> None:
    (line,) = money.record_money_lines(thread, [TEA], by=SYSTEM, now=NOON)
    assert line.receipt

    attachments.delete_attachment(line.receipt, by=SYSTEM, now=NOON)
    assert not list(checks.run_integrity_checks())


def test_the_form_reads_sums_as_people_write_them() -> None:
    form_data = {"kind": "tea", "fen": "１.２万元", "day": "2026年3月5日", "what": "茶叶", "key": "k"}
    form = MoneyForm(form_data, kinds=KINDS)

    assert form.is_valid()
    line = form.build_money_line()
    assert (line.fen, line.incoming) == (1_200_000, False)

    vague_form = MoneyForm({**form_data, "fen": "三四千"}, kinds=KINDS)
    assert "三四千" in str(vague_form.errors["fen"])
