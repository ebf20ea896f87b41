"""Matching a row against its few indexed candidates gives the same result as matching it against everybody."""

from __future__ import annotations

import random
from collections import Counter
from itertools import product

import pytest

from mulin.core.people.matching.candidates import CandidateIndex
from mulin.core.people.matching.decision import match_row_to_person
from mulin.core.people.matching.evidence import MatchDoubt
from mulin.core.people.matching.rows import (
    ImportedListIndex,
    PersonInRow,
    RegisteredPerson,
    get_door_or_building_path,
    list_person_lookup_keys,
)

HERE = "BG/GH/"
DOOR = "BG/GH/3/201/"
GIVEN = "桂秀玉兰英芳珍华明国建春凤梅金红文云荣香"


def draw_person(chance: random.Random) -> PersonInRow:
    """Draw a row from few values of each fact, so that every way of agreeing and differing occurs.

    A path is an address: `DOOR` is door 201 of building 3 in the community `HERE`. `number` is the person's number in
    a community's list, where "#1" only counts the rows and "#A001" identifies somebody. `is_same_person` is the user's
    answer to an earlier question about the row, or None if there is no answer.
    """
    name = chance.choice("王李") + "".join(chance.choices("桂芳英", k=chance.randint(1, 2)))
    path = chance.choice([DOOR, DOOR, DOOR, "BG/GH/3/", HERE, "BG/YX/6/1/"])
    year = chance.choice([None, 1944, 1950])
    phone = chance.choice(["", "138", "139"])
    community_path = path[: len(HERE)]
    number = chance.choice(["", "", "", f"{community_path}#1", f"{community_path}#A001"])
    is_same_person = chance.choice([None, None, True, False])
    return PersonInRow(name, path, year, phone, number, is_same_person)


def draw_registered_person(chance: random.Random, pk: int) -> RegisteredPerson:
    person = draw_person(chance)
    has_left = chance.random() < 0.1
    return RegisteredPerson(pk, person.name, person.path, person.year, person.phone, person.number, left=has_left)


def get_name_key(row: PersonInRow) -> str:
    """Return the row's name behind the path of its community, which is the first of its lookup keys."""
    return list_person_lookup_keys(row)[0]


def list_all_candidates(row: PersonInRow, known: list[RegisteredPerson]) -> list[RegisteredPerson]:
    """All who share a key or the door with the row, in the order in which a question names them."""
    sharing_a_key = []
    for key in list_person_lookup_keys(row):
        sharing_a_key += [person for person in known if key in list_person_lookup_keys(person)]
    housemates = [person for person in known if get_door_or_building_path(person.path) == row.path]
    namesakes = [person for person in sharing_a_key if person.name == row.name]
    return list(dict.fromkeys(namesakes + housemates + sharing_a_key))


def test_the_answers_are_those_of_comparing_with_everybody() -> None:
    chance = random.Random(0)
    doubt_counts = Counter[MatchDoubt | None]()
    for _list in range(200):
        rows = [draw_person(chance) for _row in range(8)]
        # A row may be a misspelling of a housemate, but only of one whose own name is not among the list's `names`.
        # The first row's name is left out, so that its namesakes can be found both by name and as such housemates.
        list_index = ImportedListIndex(names=(get_name_key(row) for row in rows[1:]))
        for row in rows:
            list_index.add(row)  # this records the row's door, telephone and year

        registered_people = list[RegisteredPerson]()
        candidates = CandidateIndex(list_index)
        for row in rows:
            # `CandidateIndex` indexes the people of a door when a row first names that door. Two more people are
            # registered before each row, so that some arrive at a door that is already indexed.
            for _person in range(2):
                person = draw_registered_person(chance, pk=len(registered_people))
                registered_people.append(person)
                candidates.add(person)

            match = match_row_to_person(row, candidates.list_candidates(row), list_index)
            expected_match = match_row_to_person(row, list_all_candidates(row, registered_people), list_index)
            assert match == expected_match
            doubt_counts[match.why] += 1

    assert set(doubt_counts) == {
        None,
        "several",
        "moved",
        "phone",
        "year",
        "renamed",
        "number",
        "left",
        "elsewhere",
        "unasked",
    }


@pytest.mark.parametrize("family", ["王", "李"], ids=["the same people", "other people"])
def test_a_row_has_few_candidates_in_a_care_home_with_one_telephone(family: str) -> None:
    """Sharing the door and the telephone does not make all 400 residents candidates for a row.

    A row 王桂秀 finds only the resident 王桂秀, by her name. A row 李桂秀 finds her too, as a possible misspelling:
    the two names are equal once one character is left out of each.
    """
    names = ["".join(given) for given in product(GIVEN, repeat=2)]
    rows = [PersonInRow(family + name, DOOR, phone="88001234") for name in names]
    candidates = CandidateIndex(ImportedListIndex(get_name_key(row) for row in rows))
    for pk, name in enumerate(names):
        candidates.add(RegisteredPerson(pk, f"王{name}", DOOR, phone="88001234"))

    assert {len(candidates.list_candidates(row)) for row in rows} == {1}
