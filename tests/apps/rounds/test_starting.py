"""Starting tables: by a rule, a pasted list or none, from templates and copies, and for all communities."""

from __future__ import annotations

from datetime import date, datetime, timedelta

import pytest

from mulin.apps.rounds.actions.tables import TableTerms, create_tables, set_table_closed
from mulin.apps.rounds.models import Table
from mulin.apps.rounds.queries.rows import select_rows
from mulin.apps.rounds.queries.targets import Target, TargetList, find_targets
from mulin.apps.rounds.retention import select_expired_tables
from mulin.apps.rounds.rules.columns import Column
from mulin.apps.rounds.rules.conditions import parse_condition, split_condition
from mulin.apps.rounds.rules.kinds import TEMPLATES
from mulin.core.access.viewers import build_login_viewer
from mulin.core.gate import Viewer
from mulin.core.people.facts import Condition
from mulin.core.people.models import Person
from mulin.core.people.rules.choices import Arrival
from tests.apps.rounds.running_tables import set_answer
from tests.browsing import Page
from tests.contact_pages import mark_as_alone
from tests.new_street import NOW, NewStreet, street

__all__ = ["street"]

BLANK = "/desk/rounds/new/table/"
TERMS = {"title": "助餐登记", "purpose": "安排老年助餐"}


@pytest.fixture
def worker(street: NewStreet) -> Viewer:
    return build_login_viewer(street.logins["worker"], today=NOW.date())


def list_rows(worker: Viewer) -> list[str]:
    """Return the rows that count in the latest table."""
    return [row.title for row in select_rows(worker).filter(table=Table.objects.latest("pk")).order_by("pk")]


def is_expired(year: int, month: int, day: int) -> bool:
    return select_expired_tables(datetime(year, month, day, 3, tzinfo=NOW.tzinfo), days=1).exists()


@pytest.mark.parametrize(
    ("stored", "choice", "bound"),
    [
        ("age:80..", "age>=", "80"),
        ("age:..0", "age<=", "0"),
        ("age:60..69", "age:60..69", ""),
        ("arrived:2026-12-01..", "arrived>=", "2026-12-01"),
        ("mark:alone,dibao", "mark:alone,dibao", ""),
    ],
)
def test_a_condition_comes_back_from_the_form_unchanged(stored: str, choice: str, bound: str) -> None:
    assert split_condition(Condition.from_text(stored)) == (choice, bound)
    assert str(parse_condition(choice, bound)) == stored


def test_every_ready_made_table_can_be_started_without_a_review(street: NewStreet, worker: Viewer) -> None:
    path = street.community.path
    for template in TEMPLATES.values():
        if template.selection is not None:
            find_targets(template.target, template.selection, [path], worker, NOW)

        columns = (*template.columns, *template.spare_columns)
        terms = TableTerms(title=str(template.name) or "空白", purpose=template.purpose or "试用", columns=columns)
        targets = TargetList(template.target, [], communities=[path])
        (table,) = create_tables(kind="table", terms=terms, targets=targets, by=worker, now=NOW)
        assert table.columns == list(columns), template.name


def test_a_rule_is_put_together_counted_and_changed_later(street: NewStreet, worker: Viewer) -> None:
    mark_as_alone("高立群", "钱美芳")
    Person.objects.filter(name__in=["高立群", "贺敏"]).update(birth_year=1940)
    Person.objects.filter(name="段建军").update(birth_year=None)
    Person.objects.filter(name="孙国平").update(arrival=Arrival.MOVED_IN, arrived_on=date(2026, 12, 3))

    form = street.open(BLANK, "worker").press("添加条件", condition_1="年龄：不小于", bound_1="80")
    assert "目前有 2 人符合。 另有 1 人资料不全" in form.text
    assert "需要修改" not in form.text

    table = form.submit(condition_2="有标签：独居", joined_by="any", **TERMS)
    assert list_rows(worker) == ["高立群", "贺敏", "钱美芳"]

    rule = table.follow("修改名单条件")
    rule.submit(condition_2="无标签：独居", joined_by="all")
    assert list_rows(worker) == ["贺敏"]
    assert "请在条件后填写" in rule.send(bound_1="").text

    outdated = rule.send(condition_1="迁入日期：不早于", bound_1="2026-12-01")
    assert "现有条件：年龄：80 岁及以上 且 独居：未登记" in outdated.text
    outdated.submit()
    assert sorted(list_rows(worker)) == ["孙国平", "钱美芳", "高立群"]


def test_a_blank_table_gets_the_ticks_of_a_ready_made_one(street: NewStreet) -> None:
    form = street.open(BLANK, "worker").press("确定此列", label_new1="空调", options_new1="正常 / 坏了", **TERMS)

    reworded = form.press("确定此列", urgent_new1="坏了", options_new1="正常 / 不制冷")
    assert "选项“坏了”已修改" in reworded.text
    reworded.submit(urgent_new1="不制冷", label_new2="电话", kind_new2="fact", label_new4="备注")

    table = Table.objects.get()
    assert not table.running_hand_outs
    assert [(column.label, column.urgent, column.fact) for column in table.columns] == [
        ("空调", ("不制冷",), ""),
        ("电话", (), "phone"),
        ("备注", (), ""),
    ]


def test_a_pasted_list_keeps_its_strangers_and_is_copied_without_answers(street: NewStreet, worker: Viewer) -> None:
    form = street.open("/desk/rounds/new/insurance/", "worker")
    assert "未选择“粘贴名单”" in form.send(pasted="高立群", source="rule").text
    page = form.submit(pasted="高立群\n欧阳远 9-901")
    table = Table.objects.get()
    row = table.rows.get(person__name="高立群")
    set_answer(row=row, column=table.columns[0], value="未缴费", by=worker, now=NOW + timedelta(minutes=5))
    assert "1 / 2 未缴费 1" in page.open("/desk/rounds/").text

    page.follow("复制为新表").submit()

    copy = Table.objects.latest("pk")
    assert list_rows(worker) == ["高立群", "欧阳远"]
    calls = copy.hand_outs.get()
    assert (copy.title, calls.way, calls.due_on) == ("12月28日医保催缴（副本）", "call", date(2027, 1, 27))
    assert calls.asked_keys == "paid amount remarks"
    assert not copy.rows.exclude(outcome="").exists()


def test_the_form_of_the_earlier_release_still_starts_a_table(street: NewStreet, worker: Viewer) -> None:
    mark_as_alone("钱美芳")
    values = {"title": "寒潮", "targets": "alone", "due_on": "2026-12-29", "has_questions": "True", "ask_well": "on"}
    values |= {"label_well": "还好吗", "kind_well": "one", "options_well": "还好 / 不舒服", "label_new3": "电话"}

    Page(street.get_client("worker"), "/desk/rounds/new/welfare/", values)

    table = Table.objects.get()
    assert list_rows(worker) == ["钱美芳"]
    assert table.hand_outs.get().checks_safety
    assert [(column.urgent, column.fact) for column in table.columns] == [(("不舒服",), ""), ((), "phone")]


def test_a_table_without_a_deadline_is_kept_only_while_it_is_wanted(street: NewStreet, worker: Viewer) -> None:
    column = Column("plate", "text", "车牌号")
    terms = TableTerms(title="车辆", purpose="挪车", keep_months=3, columns=[column])
    targets = TargetList("free", [Target(street.community.path)])
    (table,) = create_tables(kind="table", terms=terms, targets=targets, by=worker, now=NOW)
    assert table.review_due_on == date(2027, 12, 28)
    assert (is_expired(2028, 3, 28), is_expired(2028, 3, 29)) == (False, True)

    a_year_later = NOW.replace(year=2027)
    set_answer(row=table.rows.get(), column=column, value="苏E12345", by=worker, now=a_year_later)
    assert (is_expired(2028, 12, 28), is_expired(2028, 12, 29)) == (False, True)

    set_table_closed(table=table, closed=False, by=worker, now=a_year_later)
    assert (is_expired(2029, 3, 28), is_expired(2029, 3, 29)) == (False, True)

    set_table_closed(table=table, closed=True, by=worker, now=a_year_later + timedelta(days=10))
    assert (is_expired(2028, 4, 7), is_expired(2028, 4, 8)) == (False, True)
