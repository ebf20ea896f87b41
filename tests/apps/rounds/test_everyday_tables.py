"""Everyday tasks that are done with a table, up to the answer or the paper."""

from __future__ import annotations

from datetime import date

from django.utils import timezone

from mulin.apps.rounds.actions.answers import AnswerInput
from mulin.apps.rounds.actions.row_editing import add_row
from mulin.apps.rounds.models import HandOut, Row, Table
from mulin.apps.rounds.queries.cells import match_answer_words
from mulin.core.dates import to_local_date
from mulin.core.people.history import list_person_history
from mulin.core.publications.results import list_results
from mulin.core.publications.work_summary import SummaryScope
from tests.apps.rounds.running_tables import KEEPER, act_now
from tests.new_street import NewStreet, street
from tests.round_pages import start_round

__all__ = ["street"]


def add_free_row(**values: str) -> None:
    answers = {key: AnswerInput(value) for key, value in values.items()}
    add_row(table=Table.objects.get(), target=None, answers=answers, **act_now())


def summarize_month(month: int) -> list[str]:
    scope = SummaryScope(
        viewer=KEEPER,
        path="BG/GH/",
        first_day=date(2026, month, 1),
        last_day=date(2026, month, 28),
        now=timezone.now(),
        period_word="本月",
    )
    return [result.text for result in list_results(scope)]


def test_a_log_typed_late_stands_at_its_days_on_record_and_summary(street: NewStreet) -> None:
    table = start_round(street, "errands")
    add_free_row(day="2026-12-02", resident="高立群", progress="已办好")
    add_free_row(day="2026-11-20", resident="高立群", progress="办理中")
    add_free_row(progress="已办好")

    paper = table.open("?do=print")
    items = list_person_history(street.people["高立群"], KEEPER, 5, "visits")

    assert paper.main.xpath("(.//tbody)[1]/tr/td[2]/text()") == ["2026-12-02", "2026-11-20"]
    assert "按办理情况汇总 办理情况 行数 已办好 2 办理中 1 合计 3" in paper.text
    assert [to_local_date(item.at) for item in items] == [date(2026, 12, 2), date(2026, 11, 20)]
    assert "登记“代办登记”1条。" in summarize_month(11)
    assert "登记“代办登记”2条。" in summarize_month(12)


def test_a_number_plate_leads_to_its_owner_however_it_is_punctuated(street: NewStreet) -> None:
    table = start_round(street, "vehicles")
    add_free_row(plate="浙A·12B45", owner="许志远")
    add_free_row(plate="浙A77777")

    row = table.open("?q=浙a12b45").follow("编辑")

    assert row.main.xpath('.//a[.="许志远的档案和电话"]/@href') == [f"/desk/people/{street.people['许志远'].uuid}/"]
    assert Row.objects.get(match_answer_words(["plate"], "浙A·777")).cells.get().value == "浙A77777"


def test_a_pasted_list_loses_a_stray_line_and_takes_somebody_without_a_record(street: NewStreet) -> None:
    age_column = {"label_new1": "年龄", "kind_new1": "fact"}
    table = start_round(street, "insurance", source="pasted", pasted="贺敏\n周外来 13900001111", **age_column)
    age = Table.objects.get().columns[-1]
    assert (age.fact, HandOut.objects.get().asked_keys) == ("age", "paid amount remarks")
    assert "未匹配人员的电话没有保存" in table.text

    table.follow("匹配").follow("编辑或删除此行").follow("删除此行").submit()
    addition = table.follow("新增一行")
    assert "恢复已删除的行 周外来" in addition.text

    column = addition.send(target="郑外人", cell_paid="未缴费")
    column.submit(**column.choose("郑外人（不在册）"))
    assert [row.title for row in Row.objects.filter(deleted_at=None).order_by("pk")] == ["贺敏", "郑外人"]
