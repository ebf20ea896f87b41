"""撤销 on the residents' list restores all that an edit changed, also what its cell does not show."""

from __future__ import annotations

from datetime import date, timedelta

import pytest
from django.utils import timezone

from mulin.core.gate import SYSTEM
from mulin.core.people.actions import add_person
from mulin.core.people.actions.marks import add_resident_mark, set_resident_column
from mulin.core.people.changes import reviews
from mulin.core.people.models import Mark
from mulin.core.people.models.residence import RecordReview
from tests.new_street import street as street  # noqa: PLC0414 - a fixture
from tests.roll_pages import get_person, read_columns, save_cell

SON = {"contact": "高小军", "contact_phone": "13900000001"}
UNDO = "撤销刚才的修改"


def fill_column(street, column, value, *names):
    ids = "&".join(f"id={get_person(name).uuid}" for name in names)
    return street.open(f"/desk/people/?do=fill&fill_column={column}&{ids}", "worker").submit(value=value)


def test_a_bulk_edit_of_emergency_contacts_is_undone_with_their_numbers(street):
    fill_column(street, "mark.contact", "高小军 13900000001", "高立群")
    fill_column(street, "mark.contact", "贺丽", "贺敏")
    filled_page = fill_column(street, "mark.contact", "王芳 13700000003", "高立群", "贺敏", "段建军")
    assert "13900000001" not in filled_page.content.decode()

    undone_page = filled_page.press(UNDO)

    assert "已撤销 3 项修改。" in undone_page.text
    assert [read_columns(name) for name in ("高立群", "贺敏", "段建军")] == [SON, {"contact": "贺丽"}, {}]


def test_a_new_number_under_the_same_name_counts_as_a_change_and_is_undone(street):
    fill_column(street, "mark.contact", "高小军 13900000001", "高立群")

    filled_page = fill_column(street, "mark.contact", "高小军 13700000003", "高立群")
    assert "已修改 1 项。" in filled_page.text
    filled_page.press(UNDO)

    assert read_columns("高立群") == SON


def test_a_number_that_a_colleague_corrected_since_stays_and_no_success_is_claimed(street):
    filled_page = fill_column(street, "mark.contact", "王芳 13700000003", "高立群")
    person = get_person("高立群")
    set_resident_column(person=person, kind="contact_phone", value="13600000006", by=SYSTEM, now=timezone.now())

    undone_page = filled_page.press(UNDO)

    assert "1 项未撤销：相关内容此后又被修改，无法恢复原值。" in undone_page.text
    assert "已撤销" not in undone_page.text
    assert read_columns("高立群") == {"contact": "王芳", "contact_phone": "13600000006"}


@pytest.mark.parametrize(
    ("kind", "starts_on"),
    [("disabled", date(2020, 5, 1)), ("disabled", date(2026, 12, 28)), ("remark", date(2020, 5, 1))],
    ids=["a_tag_is_ended", "a_tag_of_today_is_deleted", "a_text_is_deleted"],
)
def test_an_emptied_mark_comes_back_with_its_detail_and_dates(street, kind, starts_on):
    checked_at = timezone.now() - timedelta(days=100)
    dates = {"starts_on": starts_on, "ends_on": date(2027, 6, 30)}
    add_resident_mark(person=get_person("贺敏"), kind=kind, value="二级", by=SYSTEM, now=checked_at, **dates)

    fill_column(street, f"mark.{kind}", "", "贺敏").press(UNDO)

    stored = Mark.objects.values_list("value", "starts_on", "ends_on", "checked_on").get()
    assert stored == ("二级", starts_on, date(2027, 6, 30), date(2026, 9, 19))


def test_a_review_that_the_edit_settled_is_open_again(street):
    now = timezone.now()
    person = get_person("贺敏")
    add_resident_mark(person=person, kind="alone", by=SYSTEM, now=now)
    add_person(name="贺丽", place=person.place, by=SYSTEM, now=now)
    reviews.review_households([person.household_id], now)
    filled_page = fill_column(street, "mark.alone", "", "贺敏")
    assert not RecordReview.objects.exists()

    filled_page.press(UNDO)

    assert list(RecordReview.objects.values_list("person__name", "reason")) == [("贺敏", RecordReview.Reason.NOT_ALONE)]


def test_single_cells_are_undone_in_turn_and_a_repeated_undo_is_harmless(street):
    page = street.open("/desk/people/", "worker")
    first = save_cell(page, "高立群", "mark.contact", "高小军 13900000001")
    second = save_cell(page, "高立群", "mark.contact", "王芳 13700000003", was="高小军")

    for _press in range(2):
        result = save_cell(page, "高立群", "mark.contact", "高小军", was="王芳", token=second["token"])
        assert result == {"value": "高小军", "text": "高小军"}
        assert read_columns("高立群") == SON

    save_cell(page, "高立群", "mark.contact", "", was="高小军", token=first["token"])
    assert read_columns("高立群") == {}


def test_a_token_undoes_only_its_own_cell_for_its_own_login(street):
    page = street.open("/desk/people/", "worker")
    colleagues_page = street.open("/desk/people/", "colleague")
    token = save_cell(page, "高立群", "mark.contact", "高小军 13900000001")["token"]

    results = [
        save_cell(page, "贺敏", "mark.contact", "", token=token),
        save_cell(colleagues_page, "高立群", "mark.contact", "", was="高小军", token=token),
        save_cell(page, "高立群", "mark.contact", "", was="高小军", token="损坏"),
    ]

    assert results == [{"error": "已无法撤销，请直接修改。"}] * 3
    assert read_columns("高立群") == SON
