"""Matching a row of a list to a registered person.

The name finds the candidates, and birth year, door and telephone decide among them. A value that either side lacks
counts neither for nor against. Where two answers are possible, the user is asked, and the row is matched again with
the answer in `is_same_person`. A question has one of these doubts:

- "moved", "phone", "year", "renamed": the door, the telephone, the birth year or the name differs.
- "number": the row's number in the list belongs to a person of another name.
- "left": the person is registered as moved away or dead.
- "elsewhere": the person is registered in another community.
- "unasked": the user answered "no", but the row fits somebody whom that question was not about.
- "several": more than one person, or more than one row, may be meant.

A path is an address: "BG/GH/3/201/" is door 201 of building 3 in the community "BG/GH/". A row whose path is
`COMMUNITY` gives no door. An `ImportedListIndex` tells the matcher about the other rows of the list.
"""

from __future__ import annotations

from collections.abc import Sequence

import pytest

from mulin.core.people.matching.decision import match_row_to_person
from mulin.core.people.matching.evidence import MatchDoubt, MatchResult
from mulin.core.people.matching.rows import EMPTY_LIST_INDEX, ImportedListIndex, PersonInRow, RegisteredPerson

COMMUNITY = "BG/GH/"
DOOR = "BG/GH/3/201/"
OTHER_DOOR = "BG/GH/4/101/"
FAR_DOOR = "BG/YX/6/1/"  # in another community
# `since` is the year in which the person was registered.
# A row is written as name, path, birth year, telephone; a registered person the same, after its pk.
WANG = RegisteredPerson(1, "王桂芳", DOOR, 1944, "13800001234", since=2020)
BARE = RegisteredPerson(1, "王桂芳", COMMUNITY)
NUMBERED = RegisteredPerson(1, "王桂芳", DOOR, number="BG/GH/#A001")


def match_row(
    row: PersonInRow, known: list[RegisteredPerson], list_index: ImportedListIndex = EMPTY_LIST_INDEX
) -> int | str | None:
    """Match a row; return the doubt that is asked about, the matched person's pk, or None for a new person."""
    answer = match_row_to_person(row, known, list_index)
    if answer.ask:
        return str(answer.why)
    return answer.person.pk if answer.person else None


def index_rows(*rows: PersonInRow, names: Sequence[str] = (), has_only_names: bool = False) -> ImportedListIndex:
    """Index the rows of a list.

    `names` are the names on the list, each behind the path of its community. `has_only_names` marks a list with
    neither doors nor birth years; it may still have telephones.
    """
    list_index = ImportedListIndex(names, has_only_names=has_only_names)
    for row in rows:
        list_index.add(row)
    return list_index


@pytest.mark.parametrize(
    ("known", "row", "expected"),
    [
        # In her community, her name with her door or her telephone is a match.
        (WANG, PersonInRow("王桂芳", DOOR, 1944, "13800001234"), 1),
        (WANG, PersonInRow("王桂芳", DOOR, 1944, "13900001234"), 1),  # a new telephone
        (WANG, PersonInRow("王桂芳", OTHER_DOOR, 1944, "13800001234"), 1),  # moved, and kept her telephone
        # Without a door, another telephone is taken as her new one only if the birth year agrees.
        (WANG, PersonInRow("王桂芳", COMMUNITY, 1944, "13900001234"), 1),
        (WANG, PersonInRow("王桂芳", COMMUNITY, phone="13900001234"), "phone"),  # a new telephone, or a namesake
        # The name is enough if nothing conflicts.
        (WANG, PersonInRow("王桂芳", "BG/GH/3/"), 1),  # only the building
        (WANG, PersonInRow("王桂芳", COMMUNITY), 1),
        (BARE, PersonInRow("王桂芳", DOOR, 1944), 1),
        # Another door is asked about, unless the telephone differs too and no birth year agrees.
        (WANG, PersonInRow("王桂芳", OTHER_DOOR, 1944), "moved"),
        (WANG, PersonInRow("王桂芳", OTHER_DOOR, 1944, "13900001234"), "moved"),  # a new telephone too, or her namesake
        (WANG, PersonInRow("王桂芳", OTHER_DOOR), "moved"),
        (WANG, PersonInRow("王桂芳", OTHER_DOOR, phone="13900001234"), None),  # only the name agrees
        # Another birth year means somebody else, unless the door or the telephone agrees.
        (WANG, PersonInRow("王桂芳", OTHER_DOOR, 1950), None),
        (WANG, PersonInRow("王桂芳", COMMUNITY, 1950), None),
        (WANG, PersonInRow("王桂芳", DOOR, 1980), "year"),  # mother and daughter, or a slip
        (WANG, PersonInRow("王桂芳", COMMUNITY, 1945, "13800001234"), "year"),
        # Another name is asked about if year, door and telephone all agree. If the names differ by one character,
        # two of the three are enough, provided that the third does not conflict.
        (WANG, PersonInRow("王桂英", DOOR, 1944, "13800001234"), "renamed"),  # one character
        (WANG, PersonInRow("张氏", DOOR, 1944, "13800001234"), "renamed"),  # another family name
        (WANG, PersonInRow("王桂英", DOOR, 1944), "renamed"),
        (WANG, PersonInRow("王桂英", DOOR, 1944, "13900001234"), None),
        (WANG, PersonInRow("王桂英", DOOR), None),
        (WANG, PersonInRow("李建国", DOOR, 1942, "13800001234"), None),  # her husband, on her telephone
        (WANG, PersonInRow("李建国", DOOR, phone="13800001234"), None),
        # A number such as A001 identifies a person within one list.
        (NUMBERED, PersonInRow("王桂芳", OTHER_DOOR, number="BG/GH/#A001"), 1),  # moved
        (NUMBERED, PersonInRow("李建国", OTHER_DOOR, number="BG/GH/#A001"), "number"),
        (NUMBERED, PersonInRow("李建国", FAR_DOOR, number="BG/YX/#A001"), None),  # a number of another list
        # A number such as 1 only counts the rows of its list.
        (NUMBERED._replace(number="BG/GH/#1"), PersonInRow("李建国", OTHER_DOOR, number="BG/GH/#1"), None),
        (NUMBERED._replace(number="BG/GH/#1"), PersonInRow("王桂芳", OTHER_DOOR, number="BG/GH/#1"), 1),
        # A namesake in another community needs more than the birth year to be asked about.
        (WANG, PersonInRow("王桂芳", FAR_DOOR, 1944), None),  # a namesake of another community
        (WANG, PersonInRow("王桂芳", FAR_DOOR, 1944, "13800001234"), "elsewhere"),  # moved there, or a second home
        # Somebody who has left may come back to any community, so the name and the birth year are enough to ask.
        (WANG._replace(left=True), PersonInRow("王桂芳", DOOR, 1944), "left"),
        (WANG._replace(left=True), PersonInRow("王桂芳", FAR_DOOR, 1944), "left"),
        (WANG._replace(left=True), PersonInRow("王桂芳", DOOR, 2026), None),  # a newborn bears her name
        # Her birth year is unknown, but she was registered in 2020 and so cannot have been born in 2026.
        (WANG._replace(left=True, year=None), PersonInRow("王桂芳", DOOR, 2026), None),
    ],
)
def test_row_is_matched_against_one_registered_person(
    known: RegisteredPerson, row: PersonInRow, expected: int | str | None
) -> None:
    assert match_row(row, [known]) == expected


def test_a_list_without_doors_and_years_means_those_who_are_registered() -> None:
    """Such a list has nothing that could confirm a person, so another telephone is taken as her new one."""
    row = PersonInRow("王桂芳", COMMUNITY, phone="13900001234")
    list_index = index_rows(names=[f"{COMMUNITY}王桂芳"], has_only_names=True)

    assert match_row(row, [WANG], list_index) == 1

    namesakes = [WANG, RegisteredPerson(2, "王桂芳", OTHER_DOOR)]
    assert match_row(row, namesakes, list_index) == "several"


def test_the_number_of_the_earlier_list_says_which_of_two_has_a_new_telephone() -> None:
    row = PersonInRow("王桂芳", COMMUNITY, phone="139", number="BG/GH/#2")
    numbered_person = RegisteredPerson(1, "王桂芳", DOOR, 1944, "138", number="BG/GH/#2")
    namesake = RegisteredPerson(2, "王桂芳", OTHER_DOOR, 1953, "137")

    assert match_row(row, [namesake, numbered_person], ImportedListIndex(has_only_names=True)) == 1

    # With two of that name on the list, the numbers may have moved.
    namesake_row = row._replace(number="BG/GH/#7", phone="136")
    list_index = index_rows(row, namesake_row, has_only_names=True)
    assert match_row(row, [namesake, numbered_person], list_index) == "several"


def test_an_answer_settles_the_question_and_the_next_copy_of_the_list_agrees() -> None:
    moved_row = PersonInRow("王桂芳", OTHER_DOOR, 1944)

    assert match_row(moved_row._replace(is_same_person=True), [WANG]) == 1
    assert match_row(moved_row._replace(is_same_person=False), [WANG]) is None

    added_person = RegisteredPerson(2, "王桂芳", OTHER_DOOR, 1944)
    assert match_row(moved_row._replace(is_same_person=False), [WANG, added_person]) == 2
    assert match_row(moved_row, [WANG, added_person]) == 2


def test_answering_no_to_a_namesake_does_not_duplicate_a_person_who_moved() -> None:
    namesake = RegisteredPerson(1, "王桂芳", OTHER_DOOR)
    person = RegisteredPerson(2, "王桂芳", DOOR, 1932, "139")
    moved_row = PersonInRow("王桂芳", OTHER_DOOR, 1932, "139", is_same_person=False)

    # A "no" is never taken to be about a current resident who has the row's name, birth year and telephone.
    assert match_row(moved_row, [namesake, person]) == 2

    # That exception does not hold for somebody who has left, so the "no" stands and the row is a new person.
    assert match_row(moved_row, [namesake, person._replace(left=True)]) is None


def test_answering_no_applies_only_to_the_people_asked_about() -> None:
    """An answer does not record whom it was about, so a "no" rejects whoever the row alone would ask about."""
    namesake = RegisteredPerson(1, "王桂芳", OTHER_DOOR, 1932, "137")
    person = RegisteredPerson(2, "王桂芳", DOOR, phone="139")
    row = PersonInRow("王桂芳", "BG/GH/5/1/", 1932, "139", is_same_person=False)

    # `person` has the row's telephone and would raise no question, so the "no" does not reject her. To match her in
    # spite of a "no", the birth year would have to agree too, and hers is unknown. So she gets a question of her own.
    assert match_row_to_person(row, [namesake, person]) == MatchResult(ask=(person,), why=MatchDoubt.UNASKED)
    assert match_row(row._replace(is_same_person=True), [namesake, person]) == 2

    # `namesake` alone would be asked about as "moved", so the "no" rejects her and the row is a new person.
    assert match_row(row, [namesake]) is None

    # If the list has a mother and a daughter on this telephone, `person` may be either and would be asked about.
    # The "no" then rejects her too.
    list_index = index_rows(row, row._replace(year=1960))
    assert match_row(row, [person], list_index) is None


def test_two_rows_of_one_name_and_door_with_new_telephones_are_asked_about() -> None:
    rows = [PersonInRow("王桂芳", DOOR, phone=phone) for phone in ("2", "3")]
    list_index = index_rows(*rows)
    registered_people = [RegisteredPerson(1, "王桂芳", DOOR, 1944, phone="1")]

    for row in rows:
        assert match_row(row, registered_people, list_index) == "several"


def test_who_comes_back_is_known_by_her_telephone_though_a_namesake_has_her_old_door() -> None:
    returning_row = PersonInRow("王桂芳", OTHER_DOOR, phone="1")
    namesake_row = PersonInRow("王桂芳", DOOR, phone="2")
    departed_person = RegisteredPerson(1, "王桂芳", DOOR, 1944, phone="1", left=True)

    assert match_row(returning_row, [departed_person], index_rows(returning_row, namesake_row)) == "left"


def test_namesakes_at_one_door_are_told_apart_by_year_or_phone() -> None:
    mother = RegisteredPerson(1, "王桂芳", DOOR, 1944, phone="1")
    daughter = RegisteredPerson(2, "王桂芳", DOOR, 1980, phone="2")

    assert match_row(PersonInRow("王桂芳", DOOR, 1980), [mother, daughter]) == daughter.pk
    assert match_row(PersonInRow("王桂芳", DOOR, phone="1"), [mother, daughter]) == mother.pk
    assert match_row(PersonInRow("王桂芳", DOOR), [mother, daughter]) == "several"


def build_list_index(*rows: PersonInRow) -> ImportedListIndex:
    """Index the rows together with their names; a list without any birth year counts as `has_only_names`."""
    names = [f"{COMMUNITY}{row.name}" for row in rows]
    has_years = any(row.year for row in rows)
    return index_rows(*rows, names=names, has_only_names=not has_years)


def test_the_list_itself_tells_namesakes_apart() -> None:
    old_door_row = PersonInRow("王桂芳", DOOR, 1944)
    other_door_row = PersonInRow("王桂芳", OTHER_DOOR, 1944)

    # By their doors.
    list_index = build_list_index(old_door_row, other_door_row)
    assert match_row(other_door_row, [WANG], list_index) is None
    assert match_row(old_door_row, [WANG], list_index) == 1

    # By their birth years.
    daughter_row = PersonInRow("王桂芳", DOOR, 1980)
    list_index = build_list_index(old_door_row, daughter_row)
    assert match_row(daughter_row, [WANG], list_index) is None

    # By their telephones.
    same_phone_row = PersonInRow("王桂芳", COMMUNITY, 1944, "13800001234")
    other_phone_row = PersonInRow("王桂芳", COMMUNITY, 1944, "13900001234")
    registered_people = [RegisteredPerson(1, "王桂芳", COMMUNITY, 1944, "13800001234")]
    list_index = build_list_index(same_phone_row, other_phone_row)
    assert match_row(same_phone_row, registered_people, list_index) == 1
    assert match_row(other_phone_row, registered_people, list_index) is None


def test_twins_on_one_telephone_stay_two() -> None:
    registered_twin = PersonInRow("李小明", DOOR, 2015, "13800001234")
    new_twin = PersonInRow("李小红", DOOR, 2015, "13800001234")
    registered_people = [RegisteredPerson(1, "李小明", DOOR, 2015, "13800001234")]
    list_index = build_list_index(registered_twin, new_twin)

    assert match_row(registered_twin, registered_people, list_index) == 1
    assert match_row(new_twin, registered_people, list_index) is None

    # Without the rest of the list, the new twin looks like the other one renamed.
    assert match_row_to_person(new_twin, registered_people).why == MatchDoubt.RENAMED


def test_two_rows_that_cannot_be_told_apart_are_asked_about() -> None:
    """Neither telephone is Wang's, and the list has no doors or birth years, so either row may be her new number."""
    rows = [PersonInRow("王桂芳", COMMUNITY, phone=number) for number in ("139", "137")]
    list_index = build_list_index(*rows)

    for row in rows:
        assert match_row(row, [WANG], list_index) == "several"
