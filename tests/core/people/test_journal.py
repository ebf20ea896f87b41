"""The journal of the roll: what each act records, in which order, and what an undo puts back."""

from __future__ import annotations

import random
from datetime import date, timedelta

import pytest
from django.utils import timezone

from mulin.core.gate import SYSTEM
from mulin.core.people import actions
from mulin.core.people.actions.households import move_household_members
from mulin.core.people.actions.journal import correct_arrival, correct_change_day, undo_change
from mulin.core.people.actions.marks import set_resident_column
from mulin.core.people.actions.personal_details import set_identity_number, update_personal_details
from mulin.core.people.changes.erasure import erase_person
from mulin.core.people.models import Change, Household, Merge
from mulin.core.people.past.lives import iter_mark_steps
from mulin.core.places.models import Place
from mulin.core.records import retention
from mulin.core.refusals import Refusal
from tests.core.people.journal_guard import journal_guard as journal_guard  # noqa: PLC0414 - a fixture
from tests.new_street import finish_import, undo_import
from tests.new_street import street as street  # noqa: PLC0414 - a fixture
from tests.roll_pages import get_person, import_list, preview_list, read_columns, read_households

pytestmark = [pytest.mark.both_databases, pytest.mark.usefixtures("street", "journal_guard")]

TODAY = date(2026, 12, 28)
MARCH = date(2026, 3, 1)
JUNE = date(2026, 6, 1)


def act(action, **arguments):
    return action(by=SYSTEM, now=timezone.now(), **arguments)


def get_door(number: str) -> Place:
    return Place.objects.get(name=f"3幢{number}")


def move(name: str, number: str, on: date | None = None) -> None:
    act(actions.move_person, person=get_person(name), to=get_door(number), on=on)


def get_last_change(name: str, field: str) -> Change:
    return get_person(name).changes.standing().filter(field=field).latest("pk")


def read_changes(name: str, field: str, columns: tuple[str, ...] = ("old", "new", "on")) -> list[tuple]:
    return list(get_person(name).changes.standing().filter(field=field).order_by("on", "pk").values_list(*columns))


def read_moves(name: str) -> list[tuple]:
    return read_changes(name, Change.PLACE, ("old_place__code", "new_place__code", "on"))


def remove_expired(category: str, days: int) -> None:
    later = timezone.now() + timedelta(days=days)
    retention.delete_expired_batch(retention.find_retention_category(category), now=later)


def test_a_move_typed_after_a_later_one_goes_before_it_and_can_be_undone():
    move("贺敏", "103", JUNE)
    move("贺敏", "201", MARCH)

    assert get_person("贺敏").place.code == "103"
    assert read_moves("贺敏") == [("102", "201", MARCH), ("201", "103", JUNE)]

    act(undo_change, change=get_last_change("贺敏", Change.PLACE))

    assert get_person("贺敏").place.code == "103"
    assert read_moves("贺敏") == [("102", "103", JUNE)]


@pytest.mark.parametrize("seed", [1, 2])
def test_the_value_on_any_day_agrees_with_a_plain_model(seed):
    chance = random.Random(seed)
    person = get_person("贺敏")
    days = [date(2026, 1, 1) + timedelta(days=10 * index) for index in range(30)]
    typed: list[tuple[date, str]] = []  # the plain model: what was said to hold from which day

    for step in range(30):
        if typed and chance.random() < 0.3:
            act(undo_change, change=get_last_change("贺敏", "hukou_address"))
            typed.pop()
        else:
            typed.append((chance.choice(days), f"文一路{step}号"))
            day, address = typed[-1]
            act(update_personal_details, person=person, values={"hukou_address": address}, on=day)

        changes = read_changes("贺敏", "hukou_address")
        present = get_person("贺敏").hukou_address
        in_order = sorted(typed, key=lambda statement: statement[0])
        for day in [date(2025, 12, 31), *days]:
            expected = ["", *(address for since, address in in_order if since <= day)][-1]
            assert next((old for old, _new, on in changes if on > day), present) == expected, (step, day)


def test_undoing_a_households_move_restores_every_member_and_its_number():
    head = get_person("贺敏")
    daughter = act(actions.add_person, name="贺丽", place=head.place)
    relations = {head: "head", daughter: "daughter"}
    Household.objects.filter(pk=head.household_id).update(number="H7")
    for person, relation in relations.items():
        act(update_personal_details, person=person, values={"relation": relation})
    act(update_personal_details, person=get_person("段建军"), values={"relation": "head"})
    people = [get_person("贺敏"), get_person("贺丽")]
    joined = get_person("段建军").household
    act(move_household_members, people=people, to=get_door("103"), joins=joined, relations={head.pk: "spouse"})

    act(undo_change, change=get_last_change("贺丽", Change.PLACE))

    assert read_households("102") == [("H7", {"贺敏": "head", "贺丽": "daughter"})]
    assert read_households("103") == [("", {"段建军": "head"})]
    assert read_moves("贺敏") == []


def test_only_the_latest_change_of_a_fact_is_undone():
    move("贺敏", "103", MARCH)
    first_move = get_last_change("贺敏", Change.PLACE)
    move("贺敏", "201", JUNE)

    with pytest.raises(Refusal, match="此后又被修改"):
        act(undo_change, change=first_move)


def test_a_return_records_the_absence_and_its_undo_makes_her_absent_again():
    act(actions.record_departure, person=get_person("贺敏"), on=MARCH)
    with pytest.raises(Refusal, match="不能早于迁出日期"):
        move("贺敏", "103", MARCH - timedelta(days=1))
    move("贺敏", "103", JUNE)
    assert read_changes("贺敏", Change.RETURN) == [("2026-03-01", "moved", JUNE)]
    with pytest.raises(Refusal, match="不能早于迁入、出生或迁回日期"):
        act(actions.record_departure, person=get_person("贺敏"), on=MARCH)

    act(correct_change_day, change=get_last_change("贺敏", Change.DEPARTURE), on=date(2026, 2, 1))
    act(correct_change_day, change=get_last_change("贺敏", Change.RETURN), on=date(2026, 7, 1))
    assert read_changes("贺敏", Change.RETURN) == [("2026-02-01", "moved", date(2026, 7, 1))]
    assert read_moves("贺敏") == [("102", "103", date(2026, 7, 1))]

    act(undo_change, change=get_last_change("贺敏", Change.RETURN))
    person = get_person("贺敏")
    assert (person.place.code, person.left_on) == ("102", date(2026, 2, 1))
    assert read_changes("贺敏", Change.RETURN) == []


def test_a_corrected_death_stays_one_change_and_a_mistaken_one_leaves_none():
    act(actions.record_departure, person=get_person("贺敏"), on=JUNE)
    act(actions.record_departure, person=get_person("贺敏"), on=MARCH, died=True)
    assert read_changes("贺敏", Change.DEPARTURE) == [("", "died", MARCH)]

    act(actions.undo_departure, person=get_person("贺敏"))

    assert list(get_person("贺敏").changes.standing().values_list("field", flat=True)) == [Change.REGISTRATION]


def test_a_corrected_day_stays_between_its_neighbours():
    move("贺敏", "103", MARCH)
    first_move = get_last_change("贺敏", Change.PLACE)
    move("贺敏", "201", JUNE)

    with pytest.raises(Refusal, match="不能晚于下一次变动"):
        act(correct_change_day, change=first_move, on=date(2026, 6, 2))
    with pytest.raises(Refusal, match="不能早于上一次变动"):
        act(correct_change_day, change=get_last_change("贺敏", Change.PLACE), on=date(2026, 2, 28))


def test_an_arrival_lies_after_the_birth_and_before_the_departure():
    act(actions.record_departure, person=get_person("贺敏"), on=MARCH)

    for day, reason in [(date(1949, 1, 1), "出生年份不符"), (JUNE, "不能晚于下一次变动")]:
        with pytest.raises(Refusal, match=reason):
            act(correct_arrival, person=get_person("贺敏"), arrival="moved_in", on=day)


def test_an_import_is_undated_and_its_undo_leaves_no_standing_change(street):
    finished = finish_import(preview_list(street, "姓名,门牌,出生年份,电话,独居\n贺敏,3-102,1950,13800000001,是\n"))
    assert read_changes("贺敏", "phone", ("new", "on", "day_unknown", "edit__source")) == [
        ("138****0001", TODAY, True, "import")
    ]

    undo_import(finished)

    assert list(get_person("贺敏").changes.standing().values_list("field", flat=True)) == [Change.REGISTRATION]


def test_a_list_dates_the_end_of_a_tag_only_if_it_names_the_day(street):
    import_list(street, "姓名,门牌,出生年份,独居,低保\n贺敏,3-102,1950,是,是\n")
    import_list(street, "姓名,门牌,出生年份,独居,低保\n贺敏,3-102,1950,否,是（已取消；至2026-12-27）\n")

    assert read_changes("贺敏", "mark.alone", ("on", "day_unknown"))[-1] == (TODAY, True)
    assert [step.term for _pk, step in iter_mark_steps("alone")] == ["entered", "removed"]
    assert [step.term for _pk, step in iter_mark_steps("dibao")] == ["entered", "lost"]


def test_a_stated_day_comes_after_an_undated_change(street):
    import_list(street, "姓名,门牌,出生年份,电话\n贺敏,3-102,1950,13800000001\n")

    act(actions.update_person, person=get_person("贺敏"), name="贺敏", birth_year=1950, phone="13800000002", on=JUNE)

    assert get_person("贺敏").phone == "13800000002"
    assert read_changes("贺敏", "phone") == [("", "138****0001", JUNE), ("138****0001", "138****0002", JUNE)]


def test_a_merge_corrects_the_kept_record_and_keeps_the_first_arrival():
    first = act(
        actions.add_person,
        name="贺丽",
        place=get_door("102"),
        phone="13800000001",
        arrival="moved_in",
        arrived_on=MARCH,
    )
    second = act(actions.add_person, name="贺莉", place=get_door("102"), arrival="moved_in", arrived_on=JUNE)

    act(actions.merge_people, keep=second, other=first)
    assert get_person("贺莉").arrived_on == MARCH
    assert read_changes("贺莉", "phone") == [("", "138****0001", None)]

    act(actions.unmerge_people, merge=Merge.objects.get())
    assert get_person("贺莉").arrived_on == JUNE
    assert read_changes("贺莉", "phone") == []


def test_no_identity_number_is_kept_and_its_undo_takes_back_what_it_filled_in():
    act(set_identity_number, person=get_person("贺敏"), number="11010519491231002X", right="number")
    assert "11010519491231002X" not in str(list(Change.objects.values()))

    act(undo_change, change=get_last_change("贺敏", Change.ID_NUMBER))

    person = get_person("贺敏")
    assert (person.birth_year, person.birth_date, person.sex) == (1950, None, "")
    assert not hasattr(person, "identity_number")


def test_a_replaced_telephone_number_is_forgotten_after_a_month():
    for contact in ("高小军 13900000001", "王芳 13700000003"):
        act(set_resident_column, person=get_person("贺敏"), kind="contact", value=contact)

    remove_expired("people.replaced_phones", days=29)
    assert "13900000001" in str(list(Change.objects.values()))
    remove_expired("people.replaced_phones", days=31)
    assert "13900000001" not in str(list(Change.objects.values()))

    with pytest.raises(Refusal, match="原值未保留"):
        act(undo_change, change=get_last_change("贺敏", "mark.contact"))
    assert read_columns("贺敏") == {"contact": "王芳", "contact_phone": "13700000003"}


def test_history_goes_with_an_erasure():
    move("贺敏", "103")
    person = get_person("贺敏")

    act(erase_person, person=person)

    assert not Change.objects.filter(person=person.pk).exists()


def test_a_household_keeps_one_head_when_a_former_one_comes_back():
    head = get_person("贺敏")
    act(update_personal_details, person=head, values={"relation": "head"})
    daughter = act(actions.add_person, name="贺丽", place=head.place)
    act(actions.record_departure, person=head, on=MARCH)
    act(update_personal_details, person=daughter, values={"relation": "head"})

    move("贺敏", "102")

    assert read_households("102") == [("", {"贺敏": "", "贺丽": "head"})]
