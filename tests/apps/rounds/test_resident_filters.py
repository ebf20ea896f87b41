"""A table's rows and answers select residents, in their list and in a superior's form."""

from __future__ import annotations

import pytest
from django.utils import timezone

from mulin.apps.rounds.models import Row, Table
from mulin.core.gate import Viewer
from mulin.core.people.facts import Selection
from mulin.core.refusals import Refusal
from tests.apps.rounds.test_forms_from_tables import fill_row
from tests.apps.sheets.form_filling import Desk, build_sheet, read_rows, read_text
from tests.apps.sheets.test_selections import list_offered
from tests.new_street import NewStreet, street
from tests.roll_pages import get_person
from tests.round_pages import get_row, start_round

__all__ = ["street"]


def test_a_tables_answers_choose_a_list_and_are_counted(street: NewStreet) -> None:
    start_round(street, "pension", title="认证")
    start_round(street, "inspection", title="检查")
    pension, inspection = Table.objects.order_by("pk")
    fill_row(street, get_row("高立群"), "是", "2026-12-20")
    fill_row(street, get_row("贺敏"), "是")
    fill_row(street, get_row("段建军"), "否")
    fill_row(street, Row.objects.get(table=inspection, place=get_person("贺敏").place), "正常")
    desk = Desk(street.get_client("worker"))

    desk.upload(build_sheet("人员名单", "姓名 年龄"))
    desk.do("columns", table=list_offered(desk, "table")["认证（2026）"])
    answers = list_offered(desk, "answer")
    desk.do("columns", answer=[answers["是否已认证：是"], answers["是否已认证：否"], answers["认证日期：未填写"]])
    assert [row.split()[0] for row in read_rows(desk.download())] == ["贺敏", "段建军"]

    desk.upload(build_sheet("统计表", "项目 数量", "已认证 _", "合格户 _", free=0))
    desk.count("row:已认证", answer=answers["是否已认证：是"])
    desk.count("row:合格户", unit=f"count:rows_of={inspection.uuid}")
    normal = list_offered(desk, "answer", "?edit=row:合格户")["燃气软管和阀门：正常"]
    desk.count("row:合格户", answer=normal)
    assert read_rows(desk.download()) == ["已认证 2", "合格户 1"]

    residents = read_text(desk.client.get("/desk/people/", {"answer": normal}))
    assert "贺敏" in residents
    assert "高立群" not in residents

    with pytest.raises(Refusal, match="登记表中没有该选项"):
        Selection.from_query(f"table={pension.uuid}").run(Viewer(), timezone.now())
