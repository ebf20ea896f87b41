"""Who is meant: one table of situations as lists have them, each with what is known and what the row says."""

from __future__ import annotations

import pytest

from mulin.core.people.matching import Answer, Known, Listed, Said, Why, match

HERE, DOOR, OTHER, FAR = "BG/GH/", "BG/GH/3/201/", "BG/GH/4/101/", "BG/YX/6/1/"
WANG = Known(1, "王桂芳", DOOR, 1944, "13800001234", since=2020)
BARE = Known(1, "王桂芳", HERE)
NUMBERED = Known(1, "王桂芳", DOOR, number="BG/GH/#A001")


def outcome(answer: Answer) -> int | str | None:
    """The person's number, what is asked, or None for somebody new."""
    return str(answer.why) if answer.ask else answer.person.pk if answer.person else None


@pytest.mark.parametrize(
    ("known", "said", "expected"),
    [
        (WANG, Said("王桂芳", DOOR, 1944, "13800001234"), 1),
        (WANG, Said("王桂芳", DOOR, 1944, "13900001234"), 1),  # a new telephone
        (WANG, Said("王桂芳", OTHER, 1944, "13800001234"), 1),  # moved, and kept her telephone
        (WANG, Said("王桂芳", HERE, 1944, "13900001234"), 1),
        (WANG, Said("王桂芳", HERE, phone="13900001234"), "phone"),  # a new telephone, or a namesake
        (WANG, Said("王桂芳", "BG/GH/3/"), 1),  # only the building
        (WANG, Said("王桂芳", HERE), 1),
        (BARE, Said("王桂芳", DOOR, 1944), 1),
        (WANG, Said("王桂芳", OTHER, 1944), "moved"),
        (WANG, Said("王桂芳", OTHER, 1944, "13900001234"), "moved"),  # moved with a new telephone, or her namesake
        (WANG, Said("王桂芳", OTHER), "moved"),
        (WANG, Said("王桂芳", OTHER, phone="13900001234"), None),  # only the name agrees
        (WANG, Said("王桂芳", OTHER, 1950), None),
        (WANG, Said("王桂芳", HERE, 1950), None),
        (WANG, Said("王桂芳", DOOR, 1980), "year"),  # mother and daughter, or a slip
        (WANG, Said("王桂芳", HERE, 1945, "13800001234"), "year"),
        (WANG, Said("王桂英", DOOR, 1944, "13800001234"), "renamed"),  # one character
        (WANG, Said("张氏", DOOR, 1944, "13800001234"), "renamed"),  # another family name
        (WANG, Said("王桂英", DOOR, 1944), "renamed"),
        (WANG, Said("王桂英", DOOR, 1944, "13900001234"), None),
        (WANG, Said("王桂英", DOOR), None),
        (WANG, Said("李建国", DOOR, 1942, "13800001234"), None),  # her husband, on her telephone
        (WANG, Said("李建国", DOOR, phone="13800001234"), None),
        (NUMBERED, Said("王桂芳", OTHER, number="BG/GH/#A001"), 1),  # moved
        (NUMBERED, Said("李建国", OTHER, number="BG/GH/#A001"), "number"),
        (NUMBERED, Said("李建国", FAR, number="BG/YX/#A001"), None),  # a number of another list
        (NUMBERED._replace(number="BG/GH/#1"), Said("李建国", OTHER, number="BG/GH/#1"), None),  # it counts rows
        (NUMBERED._replace(number="BG/GH/#1"), Said("王桂芳", OTHER, number="BG/GH/#1"), 1),
        (WANG, Said("王桂芳", FAR, 1944), None),  # a namesake of another community
        (WANG, Said("王桂芳", FAR, 1944, "13800001234"), "elsewhere"),  # moved there, or a second home
        (WANG._replace(left=True), Said("王桂芳", DOOR, 1944), "left"),
        (WANG._replace(left=True), Said("王桂芳", FAR, 1944), "left"),
        (WANG._replace(left=True), Said("王桂芳", DOOR, 2026), None),  # a newborn bears her name
        (WANG._replace(left=True, year=None), Said("王桂芳", DOOR, 2026), None),
    ],
)
def test_one_who_may_be_meant(known: Known, said: Said, expected: int | str | None) -> None:
    assert outcome(match(said, [known])) == expected


def test_a_list_without_doors_and_years_means_those_who_are_registered() -> None:
    row = Said("王桂芳", HERE, phone="13900001234")
    assert outcome(match(row, [WANG], Listed([f"{HERE}王桂芳"], bare=True))) == 1
    assert outcome(match(row, [WANG, Known(2, "王桂芳", OTHER)], Listed(bare=True))) == "several"


def test_the_number_of_the_earlier_list_says_which_of_two_has_a_new_telephone() -> None:
    row, known = Said("王桂芳", HERE, phone="139", number="BG/GH/#2"), Known(1, "王桂芳", DOOR, 1944, "138", "BG/GH/#2")
    other = Known(2, "王桂芳", OTHER, 1953, "137")
    assert outcome(match(row, [other, known], Listed(bare=True))) == 1
    listed = Listed(bare=True)
    for said in (row, row._replace(number="BG/GH/#7", phone="136")):  # two on the list: the numbers may have moved
        listed.add(said)
    assert outcome(match(row, [other, known], listed)) == "several"


def test_an_answer_settles_the_question_and_the_next_copy_of_the_list_agrees() -> None:
    moved = Said("王桂芳", OTHER, 1944)
    assert outcome(match(moved._replace(same=True), [WANG])) == 1
    assert outcome(match(moved._replace(same=False), [WANG])) is None
    added = Known(2, "王桂芳", OTHER, 1944)
    assert outcome(match(moved._replace(same=False), [WANG, added])) == 2
    assert outcome(match(moved, [WANG, added])) == 2


def test_no_to_a_namesake_does_not_double_somebody_who_moved() -> None:
    namesake, she = Known(1, "王桂芳", OTHER), Known(2, "王桂芳", DOOR, 1932, "139")
    moved = Said("王桂芳", OTHER, 1932, "139", same=False)
    assert outcome(match(moved, [namesake, she])) == 2
    assert outcome(match(moved, [namesake, she._replace(left=True)])) is None


def test_no_holds_only_for_those_who_are_asked_about() -> None:
    namesake, she = Known(1, "王桂芳", OTHER, 1932, "137"), Known(2, "王桂芳", DOOR, phone="139")
    row = Said("王桂芳", "BG/GH/5/1/", 1932, "139", same=False)
    assert match(row, [namesake, she]) == Answer(ask=(she,), why=Why.UNASKED)
    assert outcome(match(row._replace(same=True), [namesake, she])) == 2
    assert outcome(match(row, [namesake])) is None
    listed = Listed()  # a mother and a daughter with one telephone: the one record is asked about
    for one in (row, row._replace(year=1960)):
        listed.add(one)
    assert outcome(match(row, [she], listed)) is None


def test_two_rows_of_one_name_and_door_with_new_telephones_are_asked_about() -> None:
    rows, listed = [Said("王桂芳", DOOR, phone=phone) for phone in ("2", "3")], Listed()
    for row in rows:
        listed.add(row)
    assert [outcome(match(row, [Known(1, "王桂芳", DOOR, 1944, "1")], listed)) for row in rows] == ["several"] * 2


def test_who_comes_back_is_known_by_her_telephone_though_a_namesake_has_her_old_door() -> None:
    back, listed = Said("王桂芳", OTHER, phone="1"), Listed()
    for row in (back, Said("王桂芳", DOOR, phone="2")):
        listed.add(row)
    assert outcome(match(back, [Known(1, "王桂芳", DOOR, 1944, "1", left=True)], listed)) == "left"


def test_two_of_one_name_behind_one_door() -> None:
    mother, daughter = Known(1, "王桂芳", DOOR, 1944, "1"), Known(2, "王桂芳", DOOR, 1980, "2")
    assert outcome(match(Said("王桂芳", DOOR, 1980), [mother, daughter])) == 2
    assert outcome(match(Said("王桂芳", DOOR, phone="1"), [mother, daughter])) == 1
    assert outcome(match(Said("王桂芳", DOOR), [mother, daughter])) == "several"


def listed(*rows: Said) -> Listed:
    made = Listed([f"{HERE}{row.name}" for row in rows], bare=not any(row.year for row in rows))
    for row in rows:
        made.add(row)
    return made


def test_the_list_itself_tells_namesakes_apart() -> None:
    old, other = Said("王桂芳", DOOR, 1944), Said("王桂芳", OTHER, 1944)
    assert outcome(match(other, [WANG], listed(old, other))) is None
    assert outcome(match(old, [WANG], listed(old, other))) == 1
    daughter = Said("王桂芳", DOOR, 1980)
    assert outcome(match(daughter, [WANG], listed(old, daughter))) is None
    phones = [Said("王桂芳", HERE, 1944, number) for number in ("13800001234", "13900001234")]
    known = [Known(1, "王桂芳", HERE, 1944, "13800001234")]
    assert [outcome(match(row, known, listed(*phones))) for row in phones] == [1, None]


def test_twins_on_one_telephone_stay_two() -> None:
    twins = [Said(name, DOOR, 2015, "13800001234") for name in ("李小明", "李小红")]
    known = [Known(1, "李小明", DOOR, 2015, "13800001234")]
    assert [outcome(match(row, known, listed(*twins))) for row in twins] == [1, None]
    assert match(twins[1], known).why == Why.RENAMED


def test_two_rows_that_cannot_be_told_apart_are_asked_about() -> None:
    rows = [Said("王桂芳", HERE, phone=number) for number in ("139", "137")]
    assert [outcome(match(row, [WANG], listed(*rows))) for row in rows] == ["several", "several"]
