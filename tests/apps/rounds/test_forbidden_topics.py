"""No table selects people by a forbidden topic, and the secretary and the residents see which tables there are."""

from __future__ import annotations

from typing import Any

import pytest
from django.utils import timezone

from mulin.apps.rounds.actions.answers import AnswerInput
from mulin.apps.rounds.actions.columns import ColumnChange, add_column
from mulin.apps.rounds.actions.row_editing import add_row
from mulin.apps.rounds.actions.tables import TableTerms, create_tables
from mulin.apps.rounds.models import Table
from mulin.apps.rounds.queries.targets import TargetList
from mulin.apps.rounds.rules.columns import Column
from mulin.core.access.viewers import build_login_viewer
from mulin.core.records.tasks import list_open_tasks
from mulin.core.refusals import Refusal
from tests.apps.care.town import sign_in_by_card
from tests.apps.rounds.running_tables import act_now, set_answer
from tests.browsing import Page
from tests.new_street import NOW, NewStreet, street

__all__ = ["street"]
REMARK = Column("remark", "text", "备注")


def act_as(street: NewStreet, role: str) -> dict[str, Any]:
    return {"by": build_login_viewer(street.logins[role], today=NOW.date()), "now": timezone.now()}


def create_table(street: NewStreet, title: str, target: str = "people", role: str = "worker") -> Table:
    terms = TableTerms(title=title, purpose="提醒有高血压的老人按时服药", columns=[REMARK])
    targets = TargetList(target, [], communities=["BG/GH/"])
    (table,) = create_tables(kind="table", terms=terms, targets=targets, **act_as(street, role))
    return table


def list_suggested_titles(street: NewStreet, role: str) -> list[str]:
    viewer = act_as(street, role)["by"]
    return sorted(task.text for task in list_open_tasks(viewer, now=timezone.now(), only="rounds.new"))


@pytest.mark.parametrize("target", ["people", "households", "doors"])
def test_a_table_of_residents_names_no_topic_in_its_title_columns_or_options(street: NewStreet, target: str) -> None:
    with pytest.raises(Refusal, match="不得询问疾病诊断"):
        create_table(street, "糖尿病人名单", target)

    table = create_table(street, "两癌筛查陪同看病", target)
    for column in (Column("c", "text", "信什么宗教"), Column("c", "one", "类别", ("无", "基督教"))):
        with pytest.raises(Refusal, match="不得询问宗教信仰"):
            add_column(table=table, change=ColumnChange(column), **act_now())


@pytest.mark.parametrize("target", ["free", "buildings", "shops"])
def test_another_table_may_name_a_topic(street: NewStreet, target: str) -> None:
    table = create_table(street, "宗教场所消防检查", target)
    column = Column("kind", "one", "宗教类别", ("佛教", "基督教"))
    add_column(table=table, change=ColumnChange(column), **act_now())

    assert Table.objects.get().columns == [REMARK, column]


def test_a_cell_on_a_topic_is_neither_counted_nor_a_filter_nor_an_option(street: NewStreet) -> None:
    table = create_table(street, "冬季走访")
    for name, words in (("贺敏", "有糖尿病"), ("钱美芳", "有糖尿病"), ("程嘉敏", "晚上访问方便")):
        row = table.rows.create(person=street.people[name])
        set_answer(row=row, column=REMARK, value=words, **act_now())
    url = f"/desk/rounds/{table.uuid}/"

    menu = street.open(f"{url}?column=remark", "worker")
    assert "晚上访问方便" in menu.text
    assert "其他" in menu.text
    assert "糖尿病" not in menu.content.decode()
    assert "不能按此项筛选" in street.open(f"{url}?is.remark=有糖尿病", "worker").text

    column_page = street.open(f"{url}column/?key=remark", "worker").send(kind="one")
    assert "2 格与新的类型不符，已按原文保留" in column_page.text
    assert Table.objects.get().columns[0].options == ("晚上访问方便",)
    assert "糖尿病" not in street.open(f"{url}?column=remark", "worker").content.decode()


@pytest.mark.both_databases
def test_the_secretary_sees_each_new_table_of_people_once(street: NewStreet) -> None:
    table = create_table(street, "特别关心的人")
    create_table(street, "街道下发的表", role="office")
    create_table(street, "书记自己的表", role="secretary")
    log = create_table(street, "用章登记", "free")
    assert list_suggested_titles(street, "secretary") == ["特别关心的人", "街道下发的表"]
    assert list_suggested_titles(street, "colleague") == list_suggested_titles(street, "office") == []

    url = f"/desk/rounds/{table.uuid}/"
    assert "已阅" not in street.open(url, "worker").text
    assert "已阅" not in street.open(url).press("已阅").text

    add_column(table=log, change=ColumnChange(Column("who", "person", "申请人")), **act_now())
    add_row(table=log, target=None, answers={"who": AnswerInput("贺敏")}, **act_now())
    assert list_suggested_titles(street, "secretary") == ["用章登记", "街道下发的表"]


def test_the_address_of_the_former_review_leads_to_the_table(street: NewStreet) -> None:
    url = f"/desk/rounds/{create_table(street, '陪同看病').uuid}/"

    assert street.get_client("colleague").get(f"{url}?do=review")["Location"] == url


def test_a_resident_sees_the_titles_of_her_own_tables(street: NewStreet) -> None:
    create_table(street, "冬季送温暖").rows.create(person=street.people["贺敏"])
    create_table(street, "欠费催缴").rows.create(person=street.people["钱美芳"])

    own_page = Page(sign_in_by_card(street.people["贺敏"]), "/rounds/")

    assert "冬季送温暖" in own_page.text
    assert "欠费催缴" not in own_page.text
