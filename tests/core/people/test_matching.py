"""Matching a row of a list to a registered person."""

from __future__ import annotations

import pytest

from mulin.core.people.match_rows import ImportedListIndex, PersonInRow, RegisteredPerson
from mulin.core.people.matching import MatchDoubt, MatchResult, match_row_to_person

HERE = "BG/GH/"
DOOR = "BG/GH/3/201/"
OTHER = "BG/GH/4/101/"
FAR = "BG/YX/6/1/"
WANG = RegisteredPerson(1, "王桂芳", DOOR, 1944, "13800001234", since=2020)
BARE = RegisteredPerson(1, "王桂芳", HERE)
NUMBERED = RegisteredPerson(1, "王桂芳", DOOR, number="BG/GH/#A001")


def summarize_match(answer: MatchResult) -> int | str | None:
    """Return the doubt that is asked about, the matched person's pk, or None for a new person."""
    if answer.ask:
        return str(answer.why)
    return answer.person.pk if answer.person else None


@pytest.mark.parametrize(
    ("known", "row", "expected"),
    [
        (WANG, PersonInRow("王桂芳", DOOR, 1944, "13800001234"), 1),
        (WANG, PersonInRow("王桂芳", DOOR, 1944, "13900001234"), 1),  # a new telephone
        (WANG, PersonInRow("王桂芳", OTHER, 1944, "13800001234"), 1),  # moved, and kept her telephone
        (WANG, PersonInRow("王桂芳", HERE, 1944, "13900001234"), 1),
        (WANG, PersonInRow("王桂芳", HERE, phone="13900001234"), "phone"),  # a new telephone, or a namesake
        (WANG, PersonInRow("王桂芳", "BG/GH/3/"), 1),  # only the building
        (WANG, PersonInRow("王桂芳", HERE), 1),
        (BARE, PersonInRow("王桂芳", DOOR, 1944), 1),
        (WANG, PersonInRow("王桂芳", OTHER, 1944), "moved"),
        (
            WANG,
            PersonInRow("王桂芳", OTHER, 1944, "13900001234"),
            "moved",
        ),  # moved with a new telephone, or her namesake
        (WANG, PersonInRow("王桂芳", OTHER), "moved"),
        (WANG, PersonInRow("王桂芳", OTHER, phone="13900001234"), None),  # only the name agrees
        (WANG, PersonInRow("王桂芳", OTHER, 1950), None),
        (WANG, PersonInRow("王桂芳", HERE, 1950), None),
        (WANG, PersonInRow("王桂芳", DOOR, 1980), "year"),  # mother and daughter, or a slip
        (WANG, PersonInRow("王桂芳", HERE, 1945, "13800001234"), "year"),
        (WANG, PersonInRow("王桂英", DOOR, 1944, "13800001234"), "renamed"),  # one character
        (WANG, PersonInRow("张氏", DOOR, 1944, "13800001234"), "renamed"),  # another family name
        (WANG, PersonInRow("王桂英", DOOR, 1944), "renamed"),
        (WANG, PersonInRow("王桂英", DOOR, 1944, "13900001234"), None),
        (WANG, PersonInRow("王桂英", DOOR), None),
        (WANG, PersonInRow("李建国", DOOR, 1942, "13800001234"), None),  # her husband, on her telephone
        (WANG, PersonInRow("李建国", DOOR, phone="13800001234"), None),
        (NUMBERED, PersonInRow("王桂芳", OTHER, number="BG/GH/#A001"), 1),  # moved
        (NUMBERED, PersonInRow("李建国", OTHER, number="BG/GH/#A001"), "number"),
        (NUMBERED, PersonInRow("李建国", FAR, number="BG/YX/#A001"), None),  # a number of another list
        (NUMBERED._replace(number="BG/GH/#1"), PersonInRow("李建国", OTHER, number="BG/GH/#1"), None),  # it counts rows
        (NUMBERED._replace(number="BG/GH/#1"), PersonInRow("王桂芳", OTHER, number="BG/GH/#1"), 1),
        (WANG, PersonInRow("王桂芳", FAR, 1944), None),  # a namesake of another community
        (WANG, PersonInRow("王桂芳", FAR, 1944, "13800001234"), "elsewhere"),  # moved there, or a second home
        (WANG._replace(left=True), PersonInRow("王桂芳", DOOR, 1944), "left"),
        (WANG._replace(left=True), PersonInRow("王桂芳", FAR, 1944), "left"),
        (WANG._replace(left=True), PersonInRow("王桂芳", DOOR, 2026), None),  # a newborn bears her name
        (WANG._replace(left=True, year=None), PersonInRow("王桂芳", DOOR, 2026), None),
    ],
)
def test_row_is_matched_against_one_registered_person(
    known: RegisteredPerson, row: PersonInRow, expected: int | str | None
) -> None:
    assert summarize_match(match_row_to_person(row, [known])) == expected


def test_a_list_without_doors_and_years_means_those_who_are_registered() -> None:
    row = PersonInRow("王桂芳", HERE, phone="13900001234")

    assert summarize_match(match_row_to_person(row, [WANG], ImportedListIndex([f"{HERE}王桂芳"], bare=True))) == 1

    namesakes = [WANG, RegisteredPerson(2, "王桂芳", OTHER)]
    assert summarize_match(match_row_to_person(row, namesakes, ImportedListIndex(bare=True))) == "several"


def test_the_number_of_the_earlier_list_says_which_of_two_has_a_new_telephone() -> None:
    row = PersonInRow("王桂芳", HERE, phone="139", number="BG/GH/#2")
    numbered_person = RegisteredPerson(1, "王桂芳", DOOR, 1944, "138", "BG/GH/#2")
    namesake = RegisteredPerson(2, "王桂芳", OTHER, 1953, "137")

    assert summarize_match(match_row_to_person(row, [namesake, numbered_person], ImportedListIndex(bare=True))) == 1

    list_index = ImportedListIndex(bare=True)
    for listed_row in (
        row,
        row._replace(number="BG/GH/#7", phone="136"),
    ):  # two on the list: the numbers may have moved
        list_index.add(listed_row)
    assert summarize_match(match_row_to_person(row, [namesake, numbered_person], list_index)) == "several"


def test_an_answer_settles_the_question_and_the_next_copy_of_the_list_agrees() -> None:
    moved_row = PersonInRow("王桂芳", OTHER, 1944)

    assert summarize_match(match_row_to_person(moved_row._replace(same=True), [WANG])) == 1
    assert summarize_match(match_row_to_person(moved_row._replace(same=False), [WANG])) is None

    added_person = RegisteredPerson(2, "王桂芳", OTHER, 1944)
    assert summarize_match(match_row_to_person(moved_row._replace(same=False), [WANG, added_person])) == 2
    assert summarize_match(match_row_to_person(moved_row, [WANG, added_person])) == 2


def test_answering_no_to_a_namesake_does_not_duplicate_a_person_who_moved() -> None:
    namesake = RegisteredPerson(1, "王桂芳", OTHER)
    person = RegisteredPerson(2, "王桂芳", DOOR, 1932, "139")
    moved_row = PersonInRow("王桂芳", OTHER, 1932, "139", same=False)

    assert summarize_match(match_row_to_person(moved_row, [namesake, person])) == 2
    assert summarize_match(match_row_to_person(moved_row, [namesake, person._replace(left=True)])) is None


def test_answering_no_applies_only_to_the_people_asked_about() -> None:
    namesake = RegisteredPerson(1, "王桂芳", OTHER, 1932, "137")
    person = RegisteredPerson(2, "王桂芳", DOOR, phone="139")
    row = PersonInRow("王桂芳", "BG/GH/5/1/", 1932, "139", same=False)

    assert match_row_to_person(row, [namesake, person]) == MatchResult(ask=(person,), why=MatchDoubt.UNASKED)
    assert summarize_match(match_row_to_person(row._replace(same=True), [namesake, person])) == 2
    assert summarize_match(match_row_to_person(row, [namesake])) is None

    list_index = ImportedListIndex()  # a mother and a daughter with one telephone: the one record is asked about
    for listed_row in (row, row._replace(year=1960)):
        list_index.add(listed_row)
    assert summarize_match(match_row_to_person(row, [person], list_index)) is None


def test_two_rows_of_one_name_and_door_with_new_telephones_are_asked_about() -> None:
    rows = [PersonInRow("王桂芳", DOOR, phone=phone) for phone in ("2", "3")]
    list_index = ImportedListIndex()
    for row in rows:
        list_index.add(row)

    registered_people = [RegisteredPerson(1, "王桂芳", DOOR, 1944, "1")]
    outcomes = [summarize_match(match_row_to_person(row, registered_people, list_index)) for row in rows]
    assert outcomes == ["several"] * 2


def test_who_comes_back_is_known_by_her_telephone_though_a_namesake_has_her_old_door() -> None:
    returning_row = PersonInRow("王桂芳", OTHER, phone="1")
    list_index = ImportedListIndex()
    for row in (returning_row, PersonInRow("王桂芳", DOOR, phone="2")):
        list_index.add(row)

    departed_person = RegisteredPerson(1, "王桂芳", DOOR, 1944, "1", left=True)
    assert summarize_match(match_row_to_person(returning_row, [departed_person], list_index)) == "left"


def test_namesakes_at_one_door_are_told_apart_by_year_or_phone() -> None:
    mother = RegisteredPerson(1, "王桂芳", DOOR, 1944, "1")
    daughter = RegisteredPerson(2, "王桂芳", DOOR, 1980, "2")

    assert summarize_match(match_row_to_person(PersonInRow("王桂芳", DOOR, 1980), [mother, daughter])) == 2
    assert summarize_match(match_row_to_person(PersonInRow("王桂芳", DOOR, phone="1"), [mother, daughter])) == 1
    assert summarize_match(match_row_to_person(PersonInRow("王桂芳", DOOR), [mother, daughter])) == "several"


def build_list_index(*rows: PersonInRow) -> ImportedListIndex:
    list_index = ImportedListIndex([f"{HERE}{row.name}" for row in rows], bare=not any(row.year for row in rows))
    for row in rows:
        list_index.add(row)
    return list_index


def test_the_list_itself_tells_namesakes_apart() -> None:
    old_door_row = PersonInRow("王桂芳", DOOR, 1944)
    other_door_row = PersonInRow("王桂芳", OTHER, 1944)

    assert (
        summarize_match(match_row_to_person(other_door_row, [WANG], build_list_index(old_door_row, other_door_row)))
        is None
    )
    assert (
        summarize_match(match_row_to_person(old_door_row, [WANG], build_list_index(old_door_row, other_door_row))) == 1
    )

    daughter = PersonInRow("王桂芳", DOOR, 1980)
    assert summarize_match(match_row_to_person(daughter, [WANG], build_list_index(old_door_row, daughter))) is None

    phone_rows = [PersonInRow("王桂芳", HERE, 1944, number) for number in ("13800001234", "13900001234")]
    registered_people = [RegisteredPerson(1, "王桂芳", HERE, 1944, "13800001234")]
    assert [
        summarize_match(match_row_to_person(row, registered_people, build_list_index(*phone_rows)))
        for row in phone_rows
    ] == [1, None]


def test_twins_on_one_telephone_stay_two() -> None:
    twins = [PersonInRow(name, DOOR, 2015, "13800001234") for name in ("李小明", "李小红")]
    registered_people = [RegisteredPerson(1, "李小明", DOOR, 2015, "13800001234")]

    assert [
        summarize_match(match_row_to_person(row, registered_people, build_list_index(*twins))) for row in twins
    ] == [1, None]
    assert match_row_to_person(twins[1], registered_people).why == MatchDoubt.RENAMED


def test_two_rows_that_cannot_be_told_apart_are_asked_about() -> None:
    rows = [PersonInRow("王桂芳", HERE, phone=number) for number in ("139", "137")]
    assert [summarize_match(match_row_to_person(row, [WANG], build_list_index(*rows))) for row in rows] == [
        "several",
        "several",
    ]
