"""A table picks nobody by ethnic group, logs what it tells, and deletes nothing early or of somebody else."""

from __future__ import annotations

from dataclasses import replace
from datetime import date
from typing import Any

import pytest
from django.urls import reverse
from django.utils import timezone

from mulin.apps.rounds.actions.answers import AnswerInput
from mulin.apps.rounds.actions.columns import ColumnChange, add_column, update_column
from mulin.apps.rounds.actions.imports import import_table
from mulin.apps.rounds.actions.row_editing import add_row
from mulin.apps.rounds.actions.tables import TableTerms, set_table_closed
from mulin.apps.rounds.models import Answer, Table
from mulin.apps.rounds.queries.import_plan import CellChange, RowChange
from mulin.apps.rounds.queries.targets import Target
from mulin.apps.rounds.rules.columns import Column, dump_columns
from mulin.core.access.models import Look
from mulin.core.gate import SYSTEM
from mulin.core.people.actions import add_person, create_data_request
from mulin.core.people.changes.erasure import erase_person
from mulin.core.people.models import Person
from mulin.core.people.personal_data import collect_personal_data
from mulin.core.refusals import Refusal
from tests.apps.rounds.running_tables import act_now
from tests.browsing import Page
from tests.new_street import NewStreet, street

__all__ = ["street"]

GROUP = Column("group", "text", "民族")


def build_target(person: Person) -> Target:
    return Target(person.place_path, person_id=person.pk)


@pytest.fixture
def table(street: NewStreet) -> Table:
    groups = {"贺敏": "回族", "段建军": "汉族", "高立群": ""}
    rows = [RowChange(build_target(street.people[name]), [CellChange(GROUP, group)]) for name, group in groups.items()]
    terms = TableTerms(title="补贴申报", purpose="申报", columns=[GROUP], keep_months=3)
    return import_table(
        community_path=street.community.path,
        target_kind="people",
        terms=terms,
        rows=rows,
        by=SYSTEM,
        now=timezone.now(),
    )


@pytest.mark.both_databases
@pytest.mark.parametrize("fact", ["", "ethnicity"])
def test_an_ethnic_group_is_shown_but_picks_nobody(street: NewStreet, table: Table, fact: str) -> None:
    Table.objects.update(stored_columns=dump_columns([Column("group", "text", "民族", fact=fact)]))
    for name, group in (("贺敏", "回族"), ("段建军", "汉族")):
        Person.objects.filter(name=name).update(ethnicity=group)

    page = street.open(f"/desk/rounds/{table.uuid}/?is.group=(filled)&sort=by_group&by=group")
    assert [words in page.text for words in ("回族", "汉族", "已填写 2", "高立群")] == [True, True, True, False]
    for query in ("?is.group=回族", "?q=回族"):
        assert "贺敏" not in page.open(query).text
    for query in ("?column=group", "?do=print&parts=group"):
        assert "回族" not in page.open(query).text


def test_a_count_of_one_resident_is_logged(street: NewStreet, table: Table) -> None:
    look_count = Look.objects.count()
    street.open(f"/desk/rounds/{table.uuid}/?column=group&q=贺敏")
    assert Look.objects.count() == look_count + 1


def test_ending_a_table_early_deletes_nothing_sooner(table: Table) -> None:
    table.hand_outs.create(way="visit", due_on=date(2027, 6, 30), made_at=table.made_at)
    for keep_until in (date(2027, 9, 30), None):  # a table of an earlier version has none
        Table.objects.update(keep_until=keep_until, closed_at=None)
        set_table_closed(table=table, closed=True, by=SYSTEM, now=timezone.now())
        assert Table.objects.get().keep_until == keep_until


def test_a_line_with_her_name_is_hers_only_at_her_door(street: NewStreet, table: Table) -> None:
    for door in ("3-101", "住女儿家", "", "3-202"):
        table.rows.create(place=street.community, typed_name="陆文华", typed_door=door)

    copy = str(collect_personal_data(street.people["陆文华"]))
    assert ("3-101" in copy, "3-202" in copy, copy.count("补贴申报")) == (False, True, 1)


@pytest.mark.parametrize("tick", ["urgent", "reported"])
def test_a_tick_and_an_ethnic_group_never_share_a_column(table: Table, tick: str) -> None:
    ticks: dict[str, Any] = {tick: ("其他",)}
    ticked = Column("sort", "one", "类别", ("汉", "其他"), **ticks)
    add_column(table=table, change=ColumnChange(ticked), **act_now())

    ticked_later = replace(GROUP, kind="one", options=("汉族", "回族", "其他"), **ticks)
    for column in (ticked_later, replace(ticked, label="所属民族"), replace(ticked, options=("汉族", "其他"))):
        with pytest.raises(Refusal, match="不得按民族筛选"):
            update_column(table=table, change=ColumnChange(column), **act_now())


@pytest.fixture
def gifts(street: NewStreet) -> Table:
    """A table that names 王建国 as text: in two unmatched lines, a deleted one, and the cells of 贺敏's row."""
    remark = Column("remark", "text", "备注")
    helpers = Column("helpers", "person", "经手人")
    line = Target("BG/GH/", place_id=street.community.pk, typed_name="王建国")
    rows = [RowChange(line, [CellChange(remark, gift)]) for gift in ("大米", "面粉", "棉被")]
    cells = [CellChange(remark, "王建国代领"), CellChange(helpers, "王建国、陆文华")]
    rows.append(RowChange(build_target(street.people["贺敏"]), cells))
    namesake = Person.objects.get(name="王建国", place__code="401")
    rows.append(RowChange(build_target(namesake), [CellChange(remark, "王建国自取")]))

    terms = TableTerms(title="春节慰问", purpose="发放", columns=[remark, helpers])
    table = import_table(community_path="BG/GH/", target_kind="people", terms=terms, rows=rows, **act_now())
    table.rows.filter(cells__value="棉被").update(deleted_at=timezone.now())
    return table


def open_request(street: NewStreet, kind: str, action: str, role: str) -> Page:
    request = create_data_request(person=street.people["王建国"], kind=kind, proof="identity", **act_now())
    return street.open(reverse("access:request", args=[request.uuid], query={"do": action}), role)


def list_boxes(page: Page, *texts: str) -> list[str]:
    return [page.main.xpath(".//label[contains(., $text)]/input/@value", text=text)[0] for text in texts]


@pytest.mark.both_databases
def test_a_copy_has_the_texts_that_the_worker_says_are_hers(street: NewStreet, gifts: Table) -> None:
    page = open_request(street, "copy", "give", "worker")
    assert "自取" not in page.text

    Answer.objects.filter(value="王建国代领").update(value="王建国的邻居代领")
    page = page.send(chosen=list_boxes(page, "大米", "代领", "经手人"))
    assert "刚被修改" in page.text

    copy = page.submit().follow("在线查看和打印").text
    assert [words for words in ("大米", "面粉", "棉被", "代领", "经手人", "贺敏") if words in copy] == [
        "大米",
        "经手人",
    ]


@pytest.mark.both_databases
def test_an_erasure_takes_the_texts_that_the_worker_says_are_hers(street: NewStreet, gifts: Table) -> None:
    page = open_request(street, "erasure", "erase", "secretary")
    page.submit(heard="on", chosen=list_boxes(page, "大米", "棉被", "经手人"))

    assert set(Answer.objects.values_list("value", flat=True)) == {
        "面粉",
        "王建国代领",
        "（已删除）、陆文华",
        "王建国自取",
    }
    assert gifts.rows.count() == 3


def test_an_erasure_spares_a_longer_name_and_the_reply_of_a_namesake(street: NewStreet, gifts: Table) -> None:
    resident = street.people["王建国"]
    relative = add_person(name="王建国安", place=resident.place, birth_year=1980, **act_now())
    answers = {"remark": AnswerInput("王建国替王建国安领")}
    add_row(table=gifts, target=build_target(relative), answers=answers, **act_now())
    for door in ("3-401", "3-402"):
        gifts.replies.create(name="王建国", door=door, received_at=timezone.now())

    erase_person(person=resident, **act_now())
    assert Answer.objects.get(shown_in__person=relative).value == "某人替王建国安领"
    assert gifts.replies.get().door == "3-401"
