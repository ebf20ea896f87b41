"""Several households at a door, their moves, and what follows from a move, a birth or a death.

Besides `FAMILIES`, the `street` fixture has residents of its own in building 3; 高立群 is the only one at door 101.

A page's `send` posts its form and returns whatever comes back, such as a further question or a refusal. `submit` does
the same and asserts that the form was accepted. `choose` returns the form values that tick the choice with that label.

`read_households` returns each household at a door as its number (户号, "" if it has none) and its members' relations to
the head. `read_columns` returns a resident's current marks as {kind: value}; a yes-or-no mark has the value "".
"""

from __future__ import annotations

from datetime import date

import pytest

from mulin.core.people.models import Dwelling, Person, RecordReview
from mulin.core.people.personal_data import collect_personal_data
from tests.new_street import list_verify_findings
from tests.new_street import street as street  # noqa: PLC0414 - a fixture
from tests.roll_pages import (
    add_neighbouring_community,
    get_person,
    import_list,
    open_door,
    open_record,
    read_columns,
    read_csv,
    read_households,
)

FAMILIES = """户号,姓名,门牌,出生年份,与户主关系,电话
H1,禹大成,3-501,1940,户主,13800000001
H1,柯秀云,3-501,1942,配偶,
H2,冉来顺,3-502,1985,户主,
H2,禹小梅,3-502,1986,配偶,
H2,冉小满,3-502,2015,子,
"""


@pytest.fixture(autouse=True)
def families(street):
    import_list(street, FAMILIES)


def open_move_form(street, door):
    return open_door(street, door).follow("搬迁、分户或合户")


def open_only_review(street, role="worker"):
    todo = street.open("/desk/?all=1&suggestions=1", role)
    (url,) = set(todo.main.xpath('.//a[contains(@href, "/reviews/")]/@href'))
    return todo.open(url)


def build_relation_fields(relations_by_name):
    """Return the form's values that give these residents these relations to the head of their household."""
    return {f"relation-{get_person(name).uuid}": relation for name, relation in relations_by_name.items()}


def test_a_household_moves_as_a_whole_with_its_number_and_relations(street):
    open_move_form(street, "502").submit(door="3-601")

    assert read_households("502") == []
    assert read_households("601") == [("H2", {"冉来顺": "head", "禹小梅": "spouse", "冉小满": "son"})]
    assert not RecordReview.objects.exists()
    assert list_verify_findings() == []


def test_a_household_moves_in_beside_another_and_later_joins_it(street):
    question = open_move_form(street, "502").send(door="3-501")
    assert "3幢501已有住户" in question.text
    question.submit(household="own")
    assert read_households("501") == [
        ("H1", {"禹大成": "head", "柯秀云": "spouse"}),
        ("H2", {"冉来顺": "head", "禹小梅": "spouse", "冉小满": "son"}),
    ]

    moved_household = get_person("冉来顺").household
    question = open_door(street, "501").open(f"?do=move&household={moved_household.uuid}").send()
    question.submit(**question.choose("并入禹大成一户"), **build_relation_fields({"禹小梅": "daughter"}))

    members = {"禹大成": "head", "柯秀云": "spouse", "冉来顺": "", "禹小梅": "daughter", "冉小满": ""}
    assert read_households("501") == [("H1", members)]
    assert get_person("禹大成").place.households.count() == 1


def test_a_household_splits_at_its_door(street):
    leaving = [str(get_person(name).uuid) for name in ("禹小梅", "冉小满")]

    question = open_move_form(street, "502").send(people=leaving)
    question.submit(**build_relation_fields({"禹小梅": "head", "冉小满": "son"}))

    assert read_households("502") == [("H2", {"冉来顺": "head"}), ("", {"禹小梅": "head", "冉小满": "son"})]


def test_a_second_head_cannot_join_a_household(street):
    question = open_move_form(street, "502").send(door="3-501")

    refusal = question.send(**question.choose("并入禹大成一户"), **build_relation_fields({"冉来顺": "head"}))

    assert "每户只能有一位户主" in refusal.text
    assert get_person("冉来顺").place.name == "3幢502"


def test_a_daughter_who_moves_home_is_asked_for_her_relation(street):
    question = open_record(street, "禹小梅", "edit/").send(door="3-501")
    assert get_person("禹小梅").place.name == "3幢502"

    question.submit(**question.choose("并入禹大成一户"), **build_relation_fields({"禹小梅": "daughter"}))

    assert read_households("501") == [("H1", {"禹大成": "head", "柯秀云": "spouse", "禹小梅": "daughter"})]


def test_a_move_that_nobody_is_asked_about_forgets_the_old_relation(street):
    import_list(street, "姓名,门牌,出生年份,同一位\n禹小梅,3-501,1986,是\n")

    moved_person = get_person("禹小梅")
    assert (moved_person.place.name, moved_person.relation) == ("3幢501", "")


def test_a_death_reads_as_a_death_on_page_list_and_export(street):
    open_record(street, "禹大成", "left/").submit(died="on", on="2026-12-20")

    record = open_record(street, "禹大成")
    assert "2026年12月20日去世" in record.text
    assert "迁回登记" not in record.text
    call_path = f"{get_person('禹大成').uuid}/call/"
    assert not record.main.xpath(f'.//form[contains(@action, "{call_path}")]')

    departed = street.open("/desk/people/?state=died", "worker")
    assert "禹大成 已去世" in departed.text
    assert "拨打" not in departed.text
    assert "禹大成" not in departed.open("?state=moved").text

    _headings, died_row, *_rest = read_csv(departed.follow("CSV"))
    assert "2026-12-20 已去世" in died_row

    _headings, left_row, *_rest = read_csv(departed.open("?state=left&save=csv"))
    *_other_cells, state, day = left_row
    assert (state, day) == ("已去世", "2026-12-20")


def test_correcting_the_day_of_a_death_keeps_it_a_death(street):
    open_record(street, "禹大成", "left/").submit(died="on")

    open_record(street, "禹大成").follow("更正去世日期").submit(on="2026-12-01")

    assert "2026年12月1日去世" in open_record(street, "禹大成").text


def test_a_widow_who_is_left_alone_becomes_a_task(street):
    confirmation = open_record(street, "禹大成", "left/").submit(died="on")
    assert "柯秀云：户内仅剩一人" in confirmation.text

    review = open_only_review(street)
    review.submit(**review.choose("柯秀云独居"))

    assert read_columns("柯秀云") == {"alone": ""}
    assert get_person("柯秀云").relation == "head"
    assert not RecordReview.objects.exists()


def test_undoing_a_death_takes_the_task_back(street):
    open_record(street, "禹大成", "left/").submit(died="on")

    open_record(street, "禹大成").follow("撤销去世登记").submit()

    assert not RecordReview.objects.exists()


def test_a_household_that_loses_its_head_is_asked_for_another(street):
    open_record(street, "冉来顺", "left/").submit()

    review = open_only_review(street)
    assert "该户暂无户主" in review.text
    review.submit(**build_relation_fields({"禹小梅": "head"}))

    assert read_households("502") == [("H2", {"禹小梅": "head", "冉小满": "son"})]


def test_somebody_who_moves_in_puts_the_tag_for_living_alone_in_doubt(street):
    open_record(street, "高立群", "marks/").submit(kind="alone")
    question = open_record(street, "禹小梅", "edit/").send(door="3-101")
    question.submit(**question.choose("并入高立群一户"))

    review = open_only_review(street)
    unticked_alone_box = {f"alone-{get_person('高立群').uuid}": []}
    review.submit(**unticked_alone_box)

    assert read_columns("高立群") == {}


def test_the_community_that_is_handed_a_resident_gets_a_task_to_set_her_door(street):
    community = add_neighbouring_community(street)
    open_record(street, "禹小梅", "left/").submit(to=community.pk)

    review = open_only_review(street, "neighbour")
    assert "禹小梅的档案由桂花社区转入" in review.text
    review.submit(door="1-101")

    arrived_person = get_person("禹小梅")
    assert (arrived_person.place_path, arrived_person.relation) == ("BG/YX/1/101/", "")
    assert not RecordReview.objects.exists()


def test_a_whole_household_is_handed_to_another_community(street):
    community = add_neighbouring_community(street)

    open_move_form(street, "501").submit(community=community.pk)

    moved_people = Person.objects.filter(place=community).order_by("pk")
    assert [(person.name, person.relation) for person in moved_people] == [("禹大成", "head"), ("柯秀云", "spouse")]
    assert RecordReview.objects.filter(reason="arrived").count() == 2


def test_newborn_is_registered_with_one_form(street):
    form = open_door(street, "502").follow("新增成员")

    form.submit(name="冉小雪", birth_year="2026年12月7日", sex="female", relation="daughter")

    baby = get_person("冉小雪")
    assert (baby.birth_date, baby.sex, baby.relation, baby.household.number) == (
        date(2026, 12, 7),
        "female",
        "daughter",
        "H2",
    )


def test_a_new_head_at_an_occupied_door_is_asked_about(street):
    question = street.open("/desk/people/new/", "worker").send(name="罗小军", door="3-501", relation="head")

    question.submit(**question.choose("单独一户"))

    assert read_households("501") == [("H1", {"禹大成": "head", "柯秀云": "spouse"}), ("", {"罗小军": "head"})]


def test_the_next_family_does_not_inherit_the_number_of_one_that_left(street):
    for name in ("禹大成", "柯秀云"):
        open_record(street, name, "left/").submit()

    street.open("/desk/people/new/", "worker").submit(name="罗小军", door="3-501")

    assert read_households("501") == [("", {"罗小军": ""})]


def test_an_owner_who_lives_elsewhere_can_be_rung_from_the_door(street):
    door = open_door(street, "502").follow("编辑房屋信息").submit(use="let", owner="钱有房", phone="13800000009")

    # An owner who is not among the residents gets a guest's record, which is the kind for people who live elsewhere.
    owner = Dwelling.objects.get().owner
    assert (owner.name, owner.guest) == ("钱有房", True)
    assert "13800000009" not in door.text

    call_page = door.submit(f"{owner.uuid}/call/")
    assert "13800000009" in call_page.text

    let_doors = street.open("/desk/doors/?use=let", "worker")
    hidden_edit_label = " 修改"  # an editable cell has this word after its text, for screen readers
    assert "3幢502 出租" in let_doors.text.replace(hidden_edit_label, "")


def test_an_owner_who_lives_in_the_flat_gets_no_second_record(street):
    open_door(street, "501").follow("编辑房屋信息").submit(use="owned", owner="禹大成")

    assert Dwelling.objects.get().owner == get_person("禹大成")
    sections = collect_personal_data(get_person("禹大成"))
    rows = [(row.what, row.text) for section in sections for row in section.rows]
    assert ("登记为房东", "桂花社区 3幢501") in rows
