"""Next month is a tab (期) with the rows kept, and saved templates have become tables."""

from __future__ import annotations

from datetime import date
from importlib import import_module

import pytest
from django.db import connection

from mulin.apps.rounds.actions.hand_outs import HandOutTerms, hand_out_rows
from mulin.apps.rounds.actions.periods import PeriodTerms, open_due_periods, open_next_period
from mulin.apps.rounds.models import Answer, Row, Table
from mulin.apps.rounds.rules.columns import Column, dump_columns
from mulin.apps.rounds.secret_cells import load_whole_values
from mulin.apps.voice.models import Voice
from mulin.core.access.models import Look
from mulin.core.dates import start_of_day
from mulin.core.people.actions import record_departure
from mulin.core.refusals import Refusal
from tests.apps.rounds.former_names import build_apps_before_0020, create_template_table
from tests.apps.rounds.running_tables import act_now, create_table, set_answer
from tests.new_street import NOW, NewStreet, street
from tests.roll_pages import get_person
from tests.round_pages import get_row, type_cell

__all__ = ["street"]
DAYS = Column("days", "number", "天数")
RATE = Column("rate", "money", "标准")
CARD = Column("card", "text", "银行卡号", secret=True)
JANUARY = PeriodTerms("1月", present_name="12月")


def create_allowances() -> Table:
    table = create_table(selection="", title="督导员补贴", columns=[DAYS, RATE, CARD])
    for name in ("高立群", "贺敏"):
        for column, value in ((DAYS, "26"), (RATE, "30"), (CARD, "6200000000000004417")):
            set_answer(row=get_row(name), column=column, value=value, **act_now())
    return table


def read_cells(table: Table, name: str) -> dict[str, str]:
    cells = Answer.objects.filter(shown_in__table=table, shown_in__person__name=name)
    return dict(cells.values_list("column", "value"))


@pytest.mark.both_databases
def test_the_next_period_keeps_the_living_and_the_unticked_columns(street: NewStreet) -> None:
    table = create_allowances()
    record_departure(person=get_person("贺敏"), died=True, on=NOW.date(), **act_now())
    december = street.open(f"/desk/rounds/{table.uuid}/", "worker")

    form = december.follow("下一期")
    assert "不带入 1 行：贺敏（已去世）" in form.text
    january = form.submit(cleared_keys=["days"])

    period = Table.objects.latest("pk")
    assert january.main.xpath('.//nav[@class="periods"]/a/text()') == ["2026年12月", "2027年1月"]
    assert read_cells(period, "高立群") == {"rate": "30.00", "card": "尾号 4417"}
    assert list(load_whole_values(period).values()) == ["6200000000000004417"]
    assert not period.rows.filter(person__name="贺敏").exists()
    assert january.follow("下一期").main.xpath('.//input[@name="cleared_keys"][@checked]/@value') == ["days"]

    type_cell(december, "高立群", "rate", "35", was="30.00")
    assert [read_cells(each, "高立群")["rate"] for each in (table, period)] == ["35.00", "30.00"]

    links = street.open("/desk/rounds/", "worker").main.xpath('.//tbody//a[contains(., "督导员补贴")]/@href')
    assert links == [f"/desk/rounds/{period.uuid}/"]


def test_a_period_is_opened_once_and_taken_back_by_deleting_it(street: NewStreet) -> None:
    table = create_allowances()
    period = open_next_period(table=table, terms=JANUARY, **act_now())

    with pytest.raises(Refusal, match="已经开了下一期"):
        open_next_period(table=table, terms=PeriodTerms("2月"), **act_now())
    with pytest.raises(Refusal, match="已有名为“12月”的一期"):
        open_next_period(table=period, terms=PeriodTerms("12月"), **act_now())

    tables = street.open(f"/desk/rounds/{period.uuid}/?do=remove", "worker").submit()
    assert tables.main.xpath('.//tbody//a[contains(., "督导员补贴")]/@href') == [f"/desk/rounds/{table.uuid}/"]


def test_all_periods_share_a_new_title(street: NewStreet) -> None:
    period = open_next_period(table=create_allowances(), terms=JANUARY, **act_now())

    street.open(f"/desk/rounds/{period.uuid}/?do=edit", "worker").submit(title="桶边值守")

    assert [table.full_title for table in Table.objects.order_by("pk")] == ["桶边值守（12月）", "桶边值守（1月）"]


def test_a_copied_fault_is_not_reported_again(street: NewStreet) -> None:
    gas = Column("gas", "one", "燃气", ("正常", "软管老化"), reported=("软管老化",))
    table = create_table(selection="", columns=[gas])
    set_answer(row=get_row("高立群"), column=gas, value="软管老化", **act_now())

    period = open_next_period(table=table, terms=JANUARY, **act_now())

    assert read_cells(period, "高立群") == {"gas": "软管老化"}
    assert Voice.objects.count() == 1


def test_an_export_has_the_whole_number_and_is_logged(street: NewStreet) -> None:
    table = create_allowances()

    response = street.get_client("worker").get(f"/desk/rounds/{table.uuid}/?save=csv")

    assert "6200000000000004417" in response.getvalue().decode()
    assert Look.objects.filter(subject=table.uuid).count() == 1


def test_the_address_of_a_saved_template_copies_its_table(street: NewStreet) -> None:
    table = create_allowances()

    assert "银行卡号" in street.open(f"/desk/rounds/new/table/?template={table.uuid}", "worker").text
    unknown = street.open("/desk/rounds/new/table/?template=00000000-0000-4000-8000-000000000000", "worker")
    assert "该模板已改为原社区的一张空表" in unknown.text


@pytest.mark.django_db
def test_an_upgrade_makes_an_empty_table_of_each_template() -> None:
    migration = import_module("mulin.apps.rounds.migrations.0020_templates_become_tables")
    templates = create_template_table()
    common = {"place_path": "BG/GH/", "stored_questions": dump_columns([DAYS]), "purpose": "补贴", "way": "visit"}
    by_hand = templates.objects.create(title="用印", target="free", **common)
    templates.objects.create(title="独居", target="people", selection="mark=alone", **common)

    migration.turn_templates_into_tables(build_apps_before_0020(), connection.schema_editor())

    first, second = Table.objects.order_by("pk")
    assert (first.uuid, first.title, first.columns, first.closed_at) == (by_hand.uuid, "用印", [DAYS], None)
    assert (second.selection, second.closed_at is not None, second.rows.count()) == ("mark=alone", True, 0)


def list_due_days() -> set[tuple[str, date | None]]:
    rows = Row.objects.filter(hand_out__isnull=False).select_related("table", "hand_out")
    return {(row.table.period_name, row.due_on) for row in rows}


@pytest.mark.both_databases
def test_a_monthly_hand_out_opens_the_next_period_and_ends_the_former(street: NewStreet) -> None:
    table = create_allowances()
    form = street.open(f"/desk/rounds/{table.uuid}/?do=again", "worker")
    assert "1月1日自动开下一期，清空：天数" in form.submit(asked=["days"], due_on="2026-12-31", repeat_months="1").text
    chase = HandOutTerms("call", date(2026, 12, 30))
    hand_out_rows(table=table, row_ids=[get_row("贺敏").pk], terms=chase, **act_now())

    open_due_periods(now=start_of_day(date(2026, 12, 31)))
    assert Table.objects.count() == 1
    for _tick in range(2):
        open_due_periods(now=start_of_day(date(2027, 1, 1)))

    _december, january = Table.objects.order_by("pk")
    assert [column.label for column in january.columns] == ["上期天数", "天数", "标准", "银行卡号"]
    assert read_cells(january, "高立群") == {"last_period": "26", "rate": "30.00", "card": "尾号 4417"}
    assert list_due_days() == {("2027年1月", date(2027, 1, 31))}
    assert not january.rows.exclude(turn_outcome="", hand_out__way="visit").exists()

    open_due_periods(now=start_of_day(date(2027, 4, 2)))

    april = Table.objects.latest("pk")
    assert list_due_days() == {("2027年4月", date(2027, 4, 30))}
    assert (len(april.columns), read_cells(april, "高立群")) == (4, {"rate": "30.00", "card": "尾号 4417"})
