"""A row with entries stays and counts when its resident or household has gone; only the doors to visit drop it.

高立群, 贺敏 and 段建军 live alone at 3幢101, 102 and 103, and have paid 500, 250 and 120 yuan.
"""

from __future__ import annotations

import pytest
from django.utils import timezone

from mulin.apps.rounds.actions.following import follow_roll
from mulin.apps.rounds.models import Table
from mulin.apps.rounds.rules.columns import Column
from mulin.core.gate import SYSTEM
from mulin.core.people.actions import add_person
from mulin.core.people.actions.moves import move_person, record_departure, undo_departure
from mulin.core.people.models import Person
from tests.apps.rounds.running_tables import PAID, act_now, create_table, list_counted_rows, set_answer, type_payment
from tests.apps.rounds.test_importing import create, export, paste, upload
from tests.browsing import Page
from tests.contact_pages import mark_as_alone
from tests.new_street import NOW, NewStreet, street
from tests.roll_pages import add_neighbouring_community, get_person
from tests.round_pages import list_walk, type_cell

__all__ = ["street"]

AMOUNT = Column("amount", "money", "金额", has_total=True)
GIFTS = "姓名\t住址\t金额（元）\n高立群\t3-101\t500\n贺敏\t3-102\t250\n段建军\t3-103\t120"


def collect_money(street: NewStreet, target: str) -> Page:
    """Start a table to be walked, in which the three have paid a part each, and return its page."""
    mark_as_alone("高立群", "贺敏", "段建军")
    table = create_table(target, columns=[PAID, AMOUNT])
    for row, amount in zip(table.rows.order_by("pk"), ("500", "250", "120"), strict=True):
        set_answer(row=row, column=AMOUNT, value=amount, **act_now())
    return street.open(f"/desk/rounds/{table.uuid}/", "worker")


def let_two_go(street: NewStreet) -> None:
    """Record that 贺敏 has died, and that 段建军 has moved to another community."""
    record_departure(person=get_person("贺敏"), died=True, **act_now())
    move_person(person=get_person("段建军"), to=add_neighbouring_community(street), by=SYSTEM, now=timezone.now())


def read_file(table: Page) -> list[tuple[object, ...]]:
    """Return the first two cells, the amount and the result of each exported row."""
    headings, *rows = export(table).worksheets[0].iter_rows(values_only=True)
    return [(*row[:2], row[headings.index("金额")], row[headings.index("结果")]) for row in rows]


@pytest.mark.both_databases
def test_the_money_of_residents_who_have_gone_stays_on_page_paper_and_file(street: NewStreet) -> None:
    table = collect_money(street, "people")

    let_two_go(street)

    page = table.open(table.url).text
    assert "贺敏 已去世" in page
    assert "段建军 已迁出" in page
    assert "870" in page
    paper = table.open("?do=print").text
    assert "贺敏（已去世） 3幢102" in paper
    assert "段建军（已迁出） 3幢103" in paper
    assert "） 870.00" in paper
    assert read_file(table) == [
        ("高立群", "3幢101", 500, "待办"),
        ("贺敏", "3幢102", 250, "已去世"),
        ("段建军", "3幢103", 120, "已迁出"),
    ]


@pytest.mark.both_databases
def test_a_household_keeps_its_money_and_its_names_when_the_next_family_comes(street: NewStreet) -> None:
    table = collect_money(street, "households")
    flat = get_person("贺敏").place

    let_two_go(street)
    add_person(name="方晓梅", place=flat, **act_now())

    assert "） 870.00" in table.open("?do=print").text
    assert read_file(table) == [
        ("3幢101", "高立群", 500, "待办"),
        ("3幢102", "贺敏", 250, "已去世"),
        ("3幢103", "段建军", 120, "已迁出"),
    ]
    assert "） 250.00" in table.open("?do=print&q=贺敏").text
    assert "250" not in table.open("?q=方晓梅").text


@pytest.mark.parametrize("target", ["people", "households"])
def test_nobody_is_sent_to_them_and_the_progress_stays(street: NewStreet, target: str) -> None:
    table = collect_money(street, target)
    type_payment(Table.objects.get().rows.latest("pk"), "已缴费")

    let_two_go(street)

    assert list_walk(street) == ["101"]
    door_sheet = table.open("?print=1").text
    assert "3幢101" in door_sheet
    assert "3幢102" not in door_sheet
    assert "1 / 2" in street.open("/desk/rounds/", "worker").text


def test_a_leavers_incomplete_row_keeps_no_table_running(street: NewStreet) -> None:
    table = collect_money(street, "people")
    type_payment(Table.objects.get().rows.earliest("pk"), "已缴费")
    links = f'.//a[@href="{table.url}"]'
    assert table.open("/desk/rounds/?state=running").main.xpath(links)

    let_two_go(street)

    assert not table.open("/desk/rounds/?state=running").main.xpath(links)


def test_a_leavers_amount_can_be_put_right_and_a_mistaken_death_taken_back(street: NewStreet) -> None:
    table = collect_money(street, "people")
    let_two_go(street)

    type_cell(table, "段建军", "amount", "20", was="120.00")
    undo_departure(person=get_person("贺敏"), **act_now())

    paper = table.open("?do=print").text
    assert "） 770.00" in paper
    assert "已去世" not in paper
    assert list_walk(street) == ["101", "102"]


@pytest.mark.both_databases
@pytest.mark.parametrize("change", ["", "left"])
@pytest.mark.parametrize("is_ended", [True, False])
def test_who_left_under_an_earlier_version_counts_again(street: NewStreet, change: str, *, is_ended: bool) -> None:
    table = collect_money(street, "people")
    Person.objects.filter(name="贺敏").update(left_on=NOW.date())
    Table.objects.get().rows.filter(person__name="贺敏").update(change=change)
    Table.objects.update(closed_at=NOW if is_ended else None)

    paper = table.open("?do=print").text

    assert "） 870.00" in paper
    assert "贺敏（已迁出" in paper
    assert "102" not in list_walk(street)


def test_a_household_that_leaves_after_the_end_keeps_its_names(street: NewStreet) -> None:
    table = collect_money(street, "households")
    Table.objects.update(closed_at=NOW)

    let_two_go(street)

    assert [row[1::2] for row in read_file(table)[1:]] == [
        ("贺敏", "已去世"),
        ("段建军", "已迁出"),
    ]


def test_an_imported_list_keeps_its_total_and_its_file_comes_back_unchanged(street: NewStreet) -> None:
    table = create(paste(street, GIFTS))
    let_two_go(street)

    preview = upload(street, export(table), Table.objects.get())

    assert "） 870.00" in table.open("?do=print").text
    assert list_counted_rows(Table.objects.get()) == ["高立群", "贺敏", "段建军"]
    assert "将修改 0 格，新增 0 行、0 列" in preview.text


def test_the_file_of_a_household_table_does_not_give_the_next_family_the_money(street: NewStreet) -> None:
    table = collect_money(street, "households")
    flat = get_person("贺敏").place
    let_two_go(street)
    add_person(name="方晓梅", place=flat, **act_now())
    mark_as_alone("方晓梅")
    follow_roll(Table.objects.get(), timezone.now())
    assert Table.objects.get().rows.filter(place=flat).count() == 2

    preview = upload(street, export(table), Table.objects.get())

    assert "将修改 0 格，新增 0 行、0 列" in preview.text
