"""The generated residents: their number, ages and doors, and the speakers of the stories among them."""

from __future__ import annotations

from collections import Counter

import pytest

from mulin.demo import layout, people, stories
from mulin.demo.people import PlannedResident
from mulin.demo.stories import Story

YEAR = 2026


def plan_households(residents: int, all_stories: list[Story], seed: int = 1) -> list[list[PlannedResident]]:
    return people.generate_households(
        layout.generate_town_layout(seed),
        list(stories.list_non_anonymous_story_voices(all_stories)),
        residents=residents,
        seed=seed,
        year=YEAR,
    )


@pytest.mark.parametrize("residents", [3000, 50_000])
def test_there_are_as_many_as_asked_and_each_household_has_its_door(residents: int, all_stories: list[Story]) -> None:
    homes = plan_households(residents, all_stories)
    assert residents * 0.99 < sum(len(home) for home in homes) <= residents

    doors = Counter((home[0].community, home[0].door) for home in homes)
    assert max(doors.values()) == 1
    assert {(person.community, person.door) for home in homes for person in home} == set(doors)


def test_story_speakers_are_residents_at_their_stated_doors(all_stories: list[Story]) -> None:
    residents = {
        (person.community, person.door, person.name, person.born)
        for home in plan_households(3000, all_stories)
        for person in home
    }
    for voice in stories.list_non_anonymous_story_voices(all_stories):
        assert (voice.community, voice.door, voice.speaker, voice.born) in residents


def test_a_fifth_to_nearly_half_of_the_residents_are_65_or_older(all_stories: list[Story]) -> None:
    birth_years = [person.born for home in plan_households(3000, all_stories) for person in home if person.born]
    elderly_share = sum(YEAR - year >= 65 for year in birth_years) / len(birth_years)
    assert 0.2 < elderly_share < 0.45


def test_residents_include_namesakes_and_unusual_names(all_stories: list[Story]) -> None:
    everybody = [person for home in plan_households(3000, all_stories) for person in home]
    namesakes = Counter((person.community, person.name) for person in everybody)

    assert sum(count > 1 for count in namesakes.values()) >= 15
    assert any("·" in person.name for person in everybody)
    # A rare character, beyond Unicode's basic plane.
    assert any(ord(character) > 0xFFFF for person in everybody for character in person.name)


def test_the_same_seed_gives_the_same_people(all_stories: list[Story]) -> None:
    assert plan_households(400, all_stories) == plan_households(400, all_stories)
    assert plan_households(400, all_stories) != plan_households(400, all_stories, seed=2)
