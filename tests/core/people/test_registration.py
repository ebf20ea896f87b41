from datetime import date

import pytest
from django.http import Http404

from mulin.core.gate import ANONYMOUS, SYSTEM
from mulin.core.people import queries
from mulin.core.people.actions import (
    add_person,
    compute_person_version,
    find_or_add_person,
    move_person,
    record_departure,
    update_person,
)
from mulin.core.people.matching.resolver import Scope
from mulin.core.people.matching.typed_person import resolve_typed_person
from mulin.core.people.models import Household, Person
from mulin.core.records.models import Entry
from mulin.core.refusals import Changed, Refusal
from tests.core.street_setup import NOW, build

pytestmark = pytest.mark.django_db


@pytest.fixture
def town():
    return build()


def add_resident(town, name="王桂芳", at=None, **details):
    return add_person(name=name, place=at or town.door, by=SYSTEM, now=NOW, **details)


def test_resident_joins_the_household_of_her_door(town):
    wang = add_resident(town)
    son = add_resident(town, "王小强")

    assert wang.household == son.household
    assert queries.list_household_members(wang, viewer=town.worker) == [wang, son]
    assert Household.objects.get(door=town.door) == wang.household
    assert Entry.objects.count() == 0  # personal data stays out of the register


def test_two_households_behind_one_door_are_chosen_by_hand(town):
    east_household = Household.objects.create(door=town.door, label="东间")
    Household.objects.create(door=town.door, label="西间")

    without_choice = add_resident(town)
    assert without_choice.household is None

    with_choice = add_resident(town, "李", household=east_household)
    assert with_choice.household == east_household

    with pytest.raises(Refusal):
        add_resident(town, "李", at=town.at("3-202"), household=east_household)


@pytest.mark.parametrize("name", ["𠮷田𣑊", "阿依古丽·买买提", "👵奶奶", "O'Brien <b>", "长" * 120])
def test_names_are_kept_as_they_are_written(town, name):
    add_resident(town, name)

    assert Person.objects.get().name == name
    namesakes = resolve_typed_person(name, Scope(town.worker), on=NOW.date()).candidates
    assert [person.name for person in namesakes] == [name]


@pytest.mark.parametrize("name", ["", "   ", "长" * 121, "长" * 500, "·"])
def test_invalid_names_are_refused(town, name):
    with pytest.raises(Refusal):
        add_resident(town, name)


@pytest.mark.parametrize("year", [1899, 2027, 2999, 0, -5])
def test_impossible_birth_years_are_refused(town, year):
    with pytest.raises(Refusal):
        add_resident(town, birth_year=year)


@pytest.mark.parametrize("phone", ["abc", "1", "=cmd|calc", "1" * 41, "138-", "๑๒"])
def test_invalid_phone_numbers_are_refused(town, phone):
    with pytest.raises(Refusal):
        add_resident(town, phone=phone)


def test_resident_cannot_be_registered_at_the_subdistrict(town):
    with pytest.raises(Refusal):
        add_resident(town, at=town.street)

    registered_at_community = add_resident(town, at=town.gh)
    assert registered_at_community.household is None


def test_strangers_cannot_register_a_resident(town):
    with pytest.raises(Http404):
        add_person(name="某人", place=town.door, by=town.stranger, now=NOW)
    with pytest.raises(Http404):
        find_or_add_person(name="某人", place=town.door, by=ANONYMOUS, now=NOW)


def test_the_same_token_registers_once(town):
    first_person = add_resident(town, key="k1")
    second_person = add_resident(town, key="k1")

    assert first_person == second_person
    assert Person.objects.count() == 1


def test_find_or_add_knows_her_at_her_door(town):
    first_lookup = find_or_add_person(name="王桂芳", place=town.door, by=town.worker, now=NOW)
    second_lookup = find_or_add_person(name="王 桂芳", place=town.door, by=town.worker, now=NOW)

    assert first_lookup.added
    assert (second_lookup.person, second_lookup.added) == (first_lookup.person, False)


def test_the_same_name_behind_another_door_is_asked_about(town):
    wang = add_resident(town, birth_year=1944, phone="138 0000 1234")
    lookup = find_or_add_person(name="王桂芳", place=town.at("4-1"), by=town.worker, now=NOW)

    assert lookup.person is None
    (candidate,) = lookup.candidates
    assert candidate.person == wang
    assert (candidate.door, candidate.birth_year, candidate.phone) == ("3幢201", 1944, "138****1234")

    forced_lookup = find_or_add_person(name="王桂芳", place=town.at("4-1"), by=town.worker, now=NOW, another=True)
    assert forced_lookup.added
    assert forced_lookup.person != wang


def test_another_year_of_birth_is_another_person(town):
    add_resident(town, birth_year=1944)
    lookup = find_or_add_person(name="王桂芳", place=town.door, birth_year=1971, by=town.worker, now=NOW)
    assert lookup.added


def test_matching_phone_identifies_the_person(town):
    wang = add_resident(town, phone="13800001234")
    lookup = find_or_add_person(name="王桂芳", place=town.gh, phone="138-0000-1234", by=town.worker, now=NOW)
    assert lookup.person == wang


def test_namesakes_at_one_door_are_both_offered(town):
    older_person = add_resident(town, birth_year=1944)
    younger_person = add_resident(town, birth_year=1980)
    lookup = find_or_add_person(name="王桂芳", place=town.door, by=town.worker, now=NOW)

    assert [candidate.person for candidate in lookup.candidates] == [older_person, younger_person]


def test_another_community_is_not_asked_about(town):
    add_resident(town)

    lookup = find_or_add_person(name="王桂芳", place=town.yx, by=SYSTEM, now=NOW)

    assert lookup.added


def test_moving_takes_the_household_along(town):
    wang = add_resident(town)
    new_door = town.at("4-302")
    moved_person = move_person(person=wang, to=new_door, by=town.worker, now=NOW)

    assert (moved_person.place, moved_person.place_path) == (new_door, "BG/GH/4/302/")
    assert moved_person.household.door == new_door

    # The other community's worker cannot fetch her, and her own cannot choose a door there.
    for destination, by in ((town.yx, town.stranger), (town.at("6-1", town.yx), town.worker)):
        with pytest.raises(Http404):
            move_person(person=wang, to=destination, by=by, now=NOW)

    handed_over_person = move_person(person=wang, to=town.yx, by=town.worker, now=NOW)
    assert (handed_over_person.place_path, handed_over_person.household) == (town.yx.path, None)


def test_departed_resident_is_not_found_until_she_moves_back(town):
    wang = add_resident(town)
    record_departure(person=wang, on=date(2026, 11, 1), by=town.worker, now=NOW)

    assert not queries.search_people("王", viewer=town.worker).exists()
    assert queries.list_current_residents(date(2026, 10, 31)).get() == wang

    move_person(person=wang, to=town.door, by=town.worker, now=NOW)
    assert queries.search_people("王", viewer=town.worker).get() == wang

    for day in (date(1899, 1, 1), date(2026, 11, 25), date(2999, 1, 1)):
        with pytest.raises(Refusal):
            record_departure(person=wang, on=day, by=town.worker, now=NOW)


def test_edit_based_on_a_stale_version_is_refused(town):
    wang = add_resident(town)
    old_version = compute_person_version(wang)
    update_person(person=wang, name="王桂英", phone="110", by=town.worker, now=NOW, based_on=old_version)
    with pytest.raises(Changed):
        update_person(person=wang, name="王桂香", by=town.worker, now=NOW, based_on=old_version)
    person = Person.objects.get()

    assert (person.name, person.name_key, person.phone) == ("王桂英", "王桂英", "110")


@pytest.mark.parametrize("text", ["王", "桂芳", "3-201", "３幢２０１", "3幢", "3幢201", "３栋2单元201"])
def test_searching_by_name_and_door(town, text):
    wang = add_resident(town)
    add_resident(town, "李四", at=town.at("4-101"))
    assert queries.search_people(text, viewer=town.worker).get() == wang


@pytest.mark.parametrize("text", ["赵", "9-201", "··", "%", "王_"])
def test_search_without_a_match_finds_nobody(town, text):
    add_resident(town)
    assert not queries.search_people(text, viewer=town.worker).exists()


def test_search_stays_within_the_viewers_place(town):
    add_resident(town)
    assert not queries.search_people("王", viewer=town.stranger).exists()
    assert not queries.search_people("王", viewer=ANONYMOUS).exists()
    assert resolve_typed_person("王桂芳", Scope(town.stranger), on=NOW.date()).candidates == ()
