"""A date column that reminds (到期提醒) is one row of 待办, which opens its due rows."""

from __future__ import annotations

from datetime import date

import pytest
from django.utils import timezone

from mulin.apps.rounds.actions.columns import delete_column, restore_column
from mulin.apps.rounds.actions.periods import PeriodTerms, open_next_period
from mulin.apps.rounds.models import Table
from mulin.apps.rounds.rules.columns import Column
from mulin.core.people.actions import record_departure
from mulin.core.records.tasks import list_open_tasks
from tests.apps.rounds.running_tables import KEEPER, act_now, create_table, set_answer
from tests.new_street import NOW, NewStreet, street
from tests.roll_pages import get_person
from tests.round_pages import get_row, read_table

__all__ = ["street"]
UNTIL = Column("until", "date", "整改期限")
STATE = Column("state", "one", "整改情况", ("已整改", "拒绝整改"))
REMARK = Column("remark", "text", "复查人")


def create_hazards(street: NewStreet, until: str = "") -> Table:
    """On 28 December, one day is past, one is the last within a week, and one lies just beyond."""
    table = create_table(selection="", title="飞线整改", columns=[UNTIL, STATE, REMARK])
    for name, day in {"高立群": "2026-12-25", "贺敏": "2027-01-04", "段建军": "2027-01-05"}.items():
        set_answer(row=get_row(name), column=UNTIL, value=day, **act_now())

    editor = street.open(f"/desk/rounds/{table.uuid}/column/?key=until", "worker")
    editor.submit(**{"reminder-reminds": "on", "reminder-until": until})
    return table


def list_reminders() -> list[tuple[str, date]]:
    return [(task.text, task.due) for task in list_open_tasks(KEEPER, now=timezone.now(), only="rounds.reminder")]


@pytest.mark.both_databases
def test_a_column_is_one_task_that_opens_its_due_rows(street: NewStreet) -> None:
    create_hazards(street)

    assert list_reminders() == [("整改期限：1 行已过，1 行快到", date(2026, 12, 25))]
    desk = street.open("/desk/", "worker")
    assert "整改期限：1 行已过，1 行快到" in desk.text

    rows = read_table(desk.open(desk.main.xpath('.//a[contains(@href, "due=until")]/@href')[0]))
    assert list(rows) == ["高立群", "贺敏"]
    assert "逾期 3 天" in rows["高立群"]
    assert "还有 7 天" in rows["贺敏"]


def test_a_new_date_and_a_death_stop_it(street: NewStreet) -> None:
    create_hazards(street)

    set_answer(row=get_row("高立群"), column=UNTIL, value="2027-12-25", **act_now())
    assert list_reminders() == [("整改期限：1 行快到", date(2027, 1, 4))]

    record_departure(person=get_person("贺敏"), died=True, on=NOW.date(), **act_now())
    assert list_reminders() == []


@pytest.mark.both_databases
def test_only_the_chosen_option_stops_it_also_after_renaming(street: NewStreet) -> None:
    table = create_hazards(street, until="state 已整改")
    set_answer(row=get_row("高立群"), column=STATE, value="拒绝整改", **act_now())
    set_answer(row=get_row("贺敏"), column=STATE, value="已整改", **act_now())

    street.open(f"/desk/rounds/{table.uuid}/column/?key=state", "worker").submit(option_0="整改完毕")
    street.open(f"/desk/rounds/{table.uuid}/column/?key=until", "worker").submit(label="期限")

    assert list_reminders() == [("期限：1 行已过", date(2026, 12, 25))]


def test_a_filled_cell_stops_it_but_not_an_unsure_one(street: NewStreet) -> None:
    create_hazards(street, until="remark")

    set_answer(row=get_row("高立群"), column=REMARK, value="小白", **act_now())
    set_answer(row=get_row("贺敏"), column=REMARK, value="不清楚", **act_now())

    assert list_reminders() == [("整改期限：1 行快到", date(2027, 1, 4))]


def test_it_comes_back_with_its_column_and_goes_on_to_the_next_period(street: NewStreet) -> None:
    table = create_hazards(street)

    delete_column(table=table, key="until", **act_now())
    assert list_reminders() == []

    (deleted_key,) = Table.objects.get().deleted_columns
    restore_column(table=table, key=deleted_key, **act_now())
    period = open_next_period(table=table, terms=PeriodTerms("1月", present_name="12月"), **act_now())

    (task,) = list_open_tasks(KEEPER, now=timezone.now(), only="rounds.reminder")
    assert task.url == f"/desk/rounds/{period.uuid}/?due=until"
    assert "逾期" not in read_table(street.open(f"/desk/rounds/{table.uuid}/", "worker"))["高立群"]
