"""Taking an answer back restores all that it changed, in the table and in the roll, or says what it could not."""

from __future__ import annotations

from datetime import date
from importlib import import_module

import pytest
from django.db import connection
from django.utils import timezone

from mulin.apps.rounds.actions.roll_updates import RollField
from mulin.apps.rounds.models import Answer, Attempt
from mulin.apps.rounds.rules.columns import Column
from mulin.apps.rounds.sealing import open_value, seal_value
from mulin.core.access.viewers import build_login_viewer
from mulin.core.gate import SYSTEM
from mulin.core.people.actions.marks import add_resident_mark, set_resident_column
from mulin.core.people.facts import get_facts
from mulin.core.people.models import Change, ContactRecord, IdentityNumber, Mark, Person
from tests.apps.rounds.former_names import build_former_apps
from tests.browsing import Page
from tests.new_street import NewStreet, street
from tests.roll_pages import get_person, read_columns
from tests.round_pages import answer_door, get_row, open_row_door, start_round, type_cell

__all__ = ["street"]
SON = {"contact": "高小军", "contact_phone": "13900000001"}


@pytest.fixture
def table(street: NewStreet) -> Page:
    """The table of a table that checks the record of 高立群, whose son is his emergency contact."""
    set_column("contact", "高小军 13900000001")
    return start_round(street, "check", "高立群")


def set_column(kind: str, value: str) -> None:
    set_resident_column(person=get_person("高立群"), kind=kind, value=value, by=SYSTEM, now=timezone.now())


def withdraw_visit(street: NewStreet, role: str = "worker") -> Page:
    door = open_row_door(street, "高立群", role)
    return Page(door.client, door.url, {"withdraw": str(Attempt.objects.get().uuid)})


def undo_cell(table: Page, column: str, earlier: str, result: dict[str, str]) -> dict[str, str]:
    return type_cell(table, "高立群", column, earlier, was=result["value"], token=result["token"])


def test_an_answer_withdrawn_at_the_door_gives_the_contacts_number_back(street: NewStreet, table: Page) -> None:
    answer_door(open_row_door(street, "高立群"), {"紧急联系人": "王芳 13700000003"})
    assert read_columns("高立群") == {"contact": "王芳", "contact_phone": "13700000003"}

    page = withdraw_visit(street)

    assert "已撤销。" in page.text
    assert read_columns("高立群") == SON
    undone_fields = Change.objects.filter(edit__source="round", undone__source="undo").values_list("field", flat=True)
    assert sorted(undone_fields) == ["mark.contact", "mark.contact_phone"]


def test_a_withdrawal_that_cannot_restore_the_roll_claims_no_success(street: NewStreet, table: Page) -> None:
    answer_door(open_row_door(street, "高立群"), {"紧急联系人": "王芳 13700000003"})
    set_column("contact_phone", "13600000006")

    page = withdraw_visit(street)

    assert "档案中的“紧急联系人”后来又被修改过，因此未恢复原值。" in page.text
    assert "已撤销。" not in page.text
    assert read_columns("高立群") == {"contact": "王芳", "contact_phone": "13600000006"}


@pytest.mark.parametrize(
    ("rows", "number"),
    [
        ([], "13700000003"),
        ([{"mark.contact_phone": [{"value": number}]} for number in ("13900000001", "13700000003")], "13900000001"),
    ],
    ids=["without_the_number", "with_the_number"],
)
def test_an_answer_from_before_the_journal_is_taken_back_with_a_warning(
    street: NewStreet, table: Page, rows: list[object], number: str
) -> None:
    answer_door(open_row_door(street, "高立群"), {"紧急联系人": "王芳 13700000003"})
    Answer.objects.filter(column="contact").update(
        edit=None, sealed=seal_value(["王芳 13700000003", "高小军", "王芳", *rows])
    )
    Change.objects.all().delete()

    page = withdraw_visit(street)

    assert "可能未恢复，请核对居民档案。" in page.text
    assert read_columns("高立群") == {"contact": "高小军", "contact_phone": number}


@pytest.mark.both_databases
def test_the_upgrade_links_an_answer_to_its_act_only_where_one_can_be_meant(table: Page) -> None:
    type_cell(table, "高立群", "alone", "yes")
    type_cell(table, "高立群", "contact", "王芳", was="高小军")
    type_cell(table, "高立群", "contact", "李芳", was="王芳")
    Answer.objects.update(edit=None)

    import_module("mulin.apps.rounds.migrations.0010_link_edits").link_edits(
        build_former_apps(), connection.schema_editor()
    )

    links = Answer.objects.order_by("pk").values_list("column", "edit__changes__field")
    assert list(links) == [("alone", "mark.alone"), ("contact", None), ("contact", None)]


def test_an_ended_tag_comes_back_with_its_days_and_the_undo_can_be_undone(table: Page) -> None:
    days = {"starts_on": date(2020, 5, 1), "ends_on": date(2027, 6, 30)}
    add_resident_mark(person=get_person("高立群"), kind="alone", by=SYSTEM, now=timezone.now(), **days)
    tag_days = Mark.objects.filter(kind="alone").values("starts_on", "ends_on")
    ending = type_cell(table, "高立群", "alone", "no", was="yes")
    assert open_value(Answer.objects.get().sealed) == ["no"]  # the old value is only in the journal

    # Typing the earlier value takes the answer back.
    taking_back = type_cell(table, "高立群", "alone", "yes", was="no")
    assert tag_days.get() == days
    assert not Answer.objects.exists()

    undo_cell(table, "alone", "no", taking_back)
    assert tag_days.get()["ends_on"] == date(2026, 12, 27)

    undo_cell(table, "alone", "yes", ending)
    assert tag_days.get() == days
    assert not Change.objects.standing().filter(edit__source="round").exists()


def test_a_doors_use_and_an_identity_number_have_a_way_back(street: NewStreet, table: Page) -> None:
    worker = build_login_viewer(street.logins["worker"], today=date(2026, 12, 28))
    for fact_key, texts in (
        ("door_use", ("let", "empty")),
        ("id_number", ("990101194103020012", "")),
    ):
        Person.objects.filter(name="高立群").update(birth_year=None, birth_date=None, sex="")
        column = Column(key=fact_key, kind="text", label="问题", fact=fact_key)
        roll = RollField(get_row("高立群"), column, get_facts([fact_key])[fact_key], worker, timezone.now())
        answer = Answer(at=timezone.now())
        for text in texts:
            roll.apply(answer, text)

        roll.undo(answer)

        assert roll.read() == texts[0]


@pytest.mark.parametrize(("fact_key", "text"), [("id_number", "990101194103020012"), ("birth_date", "1941-03-02")])
def test_what_an_answer_filled_in_beside_its_fact_is_emptied_again(table: Page, fact_key: str, text: str) -> None:
    person = Person.objects.filter(name="高立群")
    person.update(birth_year=None, birth_date=None, sex="")
    column = Column(key=fact_key, kind="text", label="问题", fact=fact_key)
    roll = RollField(get_row("高立群"), column, get_facts([fact_key])[fact_key], SYSTEM, timezone.now())
    answer = Answer(at=timezone.now())
    roll.apply(answer, text)
    assert person.values_list("birth_year", "birth_date").get() == (1941, date(1941, 3, 2))

    assert roll.revert(answer) == ""

    assert person.values_list("birth_year", "birth_date", "sex").get() == (None, None, "")
    assert not IdentityNumber.objects.exists()


def test_a_number_that_is_masked_like_the_old_one_is_undone(table: Page) -> None:
    result = type_cell(table, "高立群", "contact_phone", "13955550001", was="139****0001")
    assert result["value"] == "139****0001"

    undo_cell(table, "contact_phone", "139****0001", result)

    assert read_columns("高立群") == SON
    assert not Attempt.objects.exists()


def test_the_roll_is_restored_behind_a_cell_that_showed_a_refusal_to_answer(table: Page) -> None:
    type_cell(table, "高立群", "contact", "不愿回答", was="高小军")
    result = type_cell(table, "高立群", "contact", "王芳 13700000003", was="不愿回答")

    assert undo_cell(table, "contact", "不愿回答", result)["value"] == "不愿回答"

    assert read_columns("高立群") == SON
    assert list(Answer.objects.values_list("value", flat=True)) == ["不愿回答"]


def test_an_overwritten_answer_comes_back_with_its_note(street: NewStreet) -> None:
    table = start_round(street, "welfare", "高立群")
    answer_door(open_row_door(street, "高立群"), {"身体还好": "不舒服"})
    Answer.objects.update(note="头晕两天了")
    result = type_cell(table, "高立群", "well", "还好", was="不舒服")

    undo_cell(table, "well", "不舒服", result)

    assert list(Answer.objects.filter(replaced=False).values_list("value", "note")) == [("不舒服", "头晕两天了")]
    assert ContactRecord.objects.get().finding == "help"


def test_an_emptied_row_comes_back_with_the_day_of_its_visit(street: NewStreet, time_machine) -> None:
    table = start_round(street, "welfare", "高立群")
    type_cell(table, "高立群", "well", "还好")
    visited_at = Attempt.objects.get().at
    time_machine.shift(60)
    result = type_cell(table, "高立群", "well", "", was="还好")
    assert not Attempt.objects.exists()

    undo_cell(table, "well", "还好", result)

    assert list(Answer.objects.values_list("value", "attempt__at")) == [("还好", visited_at)]


def test_an_undo_does_not_bring_back_a_visit_that_was_withdrawn_since(street: NewStreet) -> None:
    table = start_round(street, "welfare", "高立群")
    answer_door(open_row_door(street, "高立群"), {"身体还好": "还好"})
    result = type_cell(table, "高立群", "well", "", was="还好")
    withdraw_visit(street, "colleague")

    assert undo_cell(table, "well", "还好", result) == {"error": "相关内容此后又被修改，无法恢复原值。"}
    assert not Attempt.objects.exists()


def test_the_undo_of_a_bulk_edit_says_that_its_report_stays(street: NewStreet) -> None:
    table = start_round(street, "inspection", "高立群")
    query = "?do=fill&fill_column=gas&all_pages=1"
    filled_page = table.open(table.url.partition("?")[0] + query).submit(value="有隐患")
    number = Answer.objects.get().report_number

    undone_page = filled_page.press("撤销刚才的修改")

    assert f"诉求 {number} 仍保留" in undone_page.text
    assert not Attempt.objects.exists()


def test_taking_back_a_row_without_a_result_says_so(table: Page) -> None:
    url = f"{table.url.partition('?')[0]}?stop={get_row('高立群').uuid}&outcome="

    response = table.client.post(url, follow=True)

    assert "该行没有可撤回的记录。" in response.text


def test_a_bulk_edit_that_is_sent_twice_is_made_once(street: NewStreet) -> None:
    table = start_round(street, "inspection", "高立群")
    form = table.open(table.url.partition("?")[0] + "?do=fill&fill_column=gas&all_pages=1")
    form.submit(value="有隐患")

    assert "未重复保存" in form.submit(value="有隐患").text


def test_a_row_of_a_closed_table_has_no_button_to_delete_it(table: Page) -> None:
    table.follow("结束本表").submit()

    page = table.open(f"row/?row={get_row('高立群').uuid}&do=delete")

    assert "本表已结束" in page.text
    assert not page.main.xpath('.//button[normalize-space()="删除此行"]')
