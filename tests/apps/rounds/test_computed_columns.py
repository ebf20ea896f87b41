"""A column with a formula in a table of residents: nobody is asked it, and files have its results."""

from __future__ import annotations

from dataclasses import replace

import pytest

from mulin.apps.rounds.actions.columns import ColumnChange, delete_column, restore_column, update_column
from mulin.apps.rounds.models import Table
from mulin.apps.rounds.rules.columns import Column
from mulin.core.refusals import Refusal
from tests.apps.rounds.running_tables import act_now, create_table, set_answer
from tests.contact_pages import mark_as_alone
from tests.new_street import NewStreet, street
from tests.roll_pages import read_csv
from tests.round_pages import get_row

__all__ = ["street"]

TYPED_PAY = Column("pay", "money", "实发", has_total=True)
PAY = replace(TYPED_PAY, formula="{days}*30")
DAYS = Column("days", "number", "天数")


@pytest.fixture
def table(street: NewStreet) -> Table:
    """A table whose first column got its formula after it was handed out."""
    mark_as_alone("高立群")
    table = create_table(columns=[TYPED_PAY, DAYS])
    update_column(table=table, change=ColumnChange(PAY), **act_now())
    return Table.objects.get()


def test_nobody_is_asked_a_computed_column_and_the_file_has_its_result(street: NewStreet, table: Table) -> None:
    assert get_row("高立群").asked_columns == [DAYS]
    with pytest.raises(Refusal, match="由公式计算"):
        set_answer(row=get_row("高立群"), column=PAY, value="300", **act_now())

    set_answer(row=get_row("高立群"), column=DAYS, value="20", **act_now())

    assert get_row("高立群").turn_outcome == "reached"
    headings, line = read_csv(street.open(f"/desk/rounds/{table.uuid}/", "worker").follow("导出 CSV"))
    assert line[headings.index("实发")] == "600.00"


def test_a_formula_is_restored_only_after_the_column_that_it_reads(table: Table) -> None:
    with pytest.raises(Refusal, match="不能删除"):
        delete_column(table=table, key=DAYS.key, **act_now())
    for column in (PAY, DAYS):
        delete_column(table=table, key=column.key, **act_now())
    days_key, pay_key = Table.objects.get().deleted_columns

    with pytest.raises(Refusal, match="请先恢复该列"):
        restore_column(table=table, key=pay_key, **act_now())
    for key in (days_key, pay_key):
        restore_column(table=table, key=key, **act_now())

    assert Table.objects.get().columns == [PAY, DAYS]
