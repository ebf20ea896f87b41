"""The demo's invented households: many older residents, and newcomers who rent in villages and lanes.

The rows are inserted in bulk, like the places: who lives where is not part of the register (see
`core.people.actions`).
"""

from __future__ import annotations

import math
import random
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date, datetime, timedelta
from types import MappingProxyType

from mulin.core.people import search
from mulin.core.people.models import Household, Person
from mulin.core.places.normalization import build_name_key
from mulin.demo.layout import COMMUNITIES, CommunityLayout, Town
from mulin.demo.names import NameGenerator
from mulin.demo.neighbourhood import DemoPlaces, create_door_places
from mulin.demo.stories import StoryVoice

POPULATION_WEIGHTS = {"XZ": 12, "XS": 8, "LP": 8, "YQ": 6, "HB": 6, "HT": 5, "ZW": 4, "LJ": 4, "CP": 3}
_DEFAULT_POPULATION_WEIGHT = 7
_FLATS_PER_FLOOR = 4
NAMESAKES = ("王秀英", "陈建国", "李桂兰", "张志强", "周素珍", "沈阿毛")
# Household types, as the range of ages of each member.
OLD_PAIR = ((66, 92), (64, 90))
OLD_ALONE = ((68, 95),)
COUPLE = ((28, 60), (27, 58))
PARENTS = ((30, 48), (29, 46), (1, 17))
THREE_AGES = ((64, 84), (36, 56), (34, 54), (2, 20))
FULL = ((65, 86), (63, 84), (38, 56), (36, 54), (8, 22))
NEWCOMERS = ((20, 45), (19, 43))
SHARED_ROOM = ((18, 40), (18, 42), (19, 50))
# For each kind of community, its household types with their weights.
HOUSEHOLD_TYPES = {
    "city": ((OLD_PAIR, 24), (OLD_ALONE, 20), (COUPLE, 20), (PARENTS, 20), (THREE_AGES, 16)),
    "estate": ((OLD_PAIR, 18), (OLD_ALONE, 8), (COUPLE, 16), (PARENTS, 22), (FULL, 20), (NEWCOMERS, 16)),
    "village": ((OLD_PAIR, 30), (OLD_ALONE, 18), (THREE_AGES, 22), (FULL, 14), (NEWCOMERS, 16)),
    "mixed": ((OLD_PAIR, 14), (OLD_ALONE, 14), (COUPLE, 14), (PARENTS, 18), (NEWCOMERS, 24), (SHARED_ROOM, 16)),
}
HouseholdType = tuple[tuple[int, int], ...]

SHOWCASE_COMMUNITY = "GH"  # the one whose staff a visitor plays
SHOWCASE_BUILDING = 11
FLOORS_AND_FLATS = ((6, 6), (4, 4), (3, 4))  # of a building in each of its three compounds
EMPTY_FLAT_INTERVAL = 18  # flats from one empty flat to the next
# The households of the stories are old, so their neighbours are younger: together they are an ordinary community.
NEIGHBOUR_TYPES = (
    (((58, 78), (56, 77)), 22),
    (((62, 81),), 8),
    (((23, 58),), 10),
    (COUPLE, 28),
    (PARENTS, 24),
    (((60, 78), *THREE_AGES[1:]), 8),
)
# A resident of about 18 may be entered as a voter by birth year alone, and one of this year may not be born yet.
AGES_WITHOUT_BIRTH_DATE = frozenset({0, 17, 18, 19})


@dataclass(frozen=True)
class PlannedResident:
    """An invented resident who has not been saved as a `Person` yet."""

    community: str
    door: str
    name: str
    born: int | None


def generate_households(
    town: Town,
    speakers: Sequence[StoryVoice],
    *,
    residents: int,
    seed: int,
    year: int,
    visited: Mapping[str, Sequence[str]] = MappingProxyType({}),
) -> list[list[PlannedResident]]:
    """Generate households: those named in the stories, then random ones until there are enough residents.

    The doors listed in `visited` always get an older couple.
    """
    story_homes: dict[tuple[str, str], list[PlannedResident]] = {}
    for voice in speakers:
        home = story_homes.setdefault((voice.community, voice.door), [])
        if voice.speaker not in {person.name for person in home}:
            home.append(PlannedResident(voice.community, voice.door, voice.speaker, voice.born))

    households = list(story_homes.values())
    remaining_count = residents - sum(len(home) for home in households)
    weights = {plan.code: POPULATION_WEIGHTS.get(plan.code, _DEFAULT_POPULATION_WEIGHT) for plan in COMMUNITIES}
    for area in town.areas:
        code = area.plan.code
        target_count = remaining_count * weights[code] // sum(weights.values())
        taken_doors = {door for community, door in story_homes if community == code}
        visited_doors = [door for door in dict.fromkeys(visited.get(code, ())) if door not in taken_doors]
        rng = random.Random(f"{seed} people {code}")
        households += _generate_community_households(
            area, target_count, taken_doors=taken_doors, visited_doors=visited_doors, rng=rng, year=year
        )

    return households


def _generate_free_doors(
    area: CommunityLayout, resident_count: int, taken_doors: set[str], rng: random.Random
) -> Iterator[str]:
    """Yield unused door numbers in random order, adding floors or houses until there are enough."""
    building_numbers = [building.number for part in area.parts for building in part.buildings]
    household_count = resident_count // 2 + 10  # an estimate, at two residents a household and ten to spare
    if area.plan.village:
        doors_per_group = max(9, math.ceil(household_count / len(building_numbers)) + 2)
        doors = [f"{number}-{door}" for number in building_numbers for door in range(1, doors_per_group + 1)]
    else:
        floors_needed = math.ceil(household_count / (_FLATS_PER_FLOOR * len(building_numbers)))
        floors = max(6, floors_needed + 1)
        doors = [
            f"{number}-{floor * 100 + door}"
            for number in building_numbers
            for floor in range(1, floors + 1)
            for door in range(1, _FLATS_PER_FLOOR + 1)
        ]

    free_doors = [door for door in doors if door not in taken_doors]
    rng.shuffle(free_doors)
    if area.plan.code == SHOWCASE_COMMUNITY:  # its planned flats come first, so that no building grows a lone floor
        planned_flats = set(list_showcase_flats(area))
        free_doors.sort(key=lambda door: door not in planned_flats)

    yield from free_doors


def _generate_community_households(
    area: CommunityLayout,
    target_count: int,
    *,
    taken_doors: set[str],
    visited_doors: list[str],
    rng: random.Random,
    year: int,
) -> Iterator[list[PlannedResident]]:
    """Yield households until they hold `target_count` residents: first some namesakes, then the visited doors."""
    names = NameGenerator(rng)
    resident_count = 0
    types, weights = zip(*HOUSEHOLD_TYPES[area.plan.kind], strict=True)
    doors = _generate_free_doors(area, target_count, taken_doors.union(visited_doors), rng)

    if target_count > 40:
        namesake_count = 2 if area.plan.village else 4
        for name in NAMESAKES[:namesake_count]:
            for _ in range(2):  # two neighbours of one name, told apart by the door
                resident_count += 1
                door = next(doors)
                born = year - rng.randint(60, 88)
                yield [PlannedResident(area.plan.code, door, name, born)]

    while resident_count < target_count:
        ages: HouseholdType
        if visited_doors:
            ages = OLD_PAIR
            door = visited_doors.pop()
        else:
            (household_type,) = rng.choices(types, weights)
            ages = household_type[: max(1, target_count - resident_count)]  # the last household is cut to fit
            door = next(doors)

        home = _generate_household(area.plan.code, door, ages, names, year)
        resident_count += len(home)
        yield home


def _generate_household(
    community: str, door: str, ages: HouseholdType, names: NameGenerator, year: int
) -> list[PlannedResident]:
    rng = names.chance  # the name generator's own random numbers
    surname = names.pick_surname()
    home = []
    for position, (youngest, oldest) in enumerate(ages):
        born = year - rng.randint(youngest, oldest)
        # Either sex is equally likely at any position. The inversion changes no odds; it stays because removing it
        # would give the residents of each seed other names.
        coin_toss = rng.random() < 0.5
        is_woman = coin_toss if position % 2 else not coin_toss
        is_child = len(ages) > 2 and position == len(ages) - 1
        family_name = surname if position == 0 or is_child else ""  # the others get a surname of their own
        name = names.pick_full_name(born, woman=is_woman, surname=family_name)
        home.append(PlannedResident(community, door, name, born))

    return home


def list_showcase_flats(area: CommunityLayout) -> list[str]:
    """Return every flat of the community that a visitor enters, such as `11-606`."""
    return [
        f"{building.number}-{floor * 100 + position}"
        for part, (floors, flats) in zip(area.parts, FLOORS_AND_FLATS, strict=True)
        for building in part.buildings
        for floor in range(1, floors + 1)
        for position in range(1, flats + 1)
    ]


def generate_neighbours(
    town: Town, households: Sequence[Sequence[PlannedResident]], *, seed: int, year: int
) -> list[list[PlannedResident]]:
    """Generate a household for nearly every flat of the showcase community that `households` leave free."""
    rng = random.Random(f"{seed} neighbours")
    names = NameGenerator(rng)
    taken_doors = {home[0].door for home in households if home[0].community == SHOWCASE_COMMUNITY}
    free_doors = [
        door for door in list_showcase_flats(town.get_community_layout(SHOWCASE_COMMUNITY)) if door not in taken_doors
    ]
    del free_doors[EMPTY_FLAT_INTERVAL - 1 :: EMPTY_FLAT_INTERVAL]  # these flats stay empty

    neighbours = []
    for door in free_doors:
        is_shown = door.startswith(f"{SHOWCASE_BUILDING}-")  # older people, so that its chart shows every tag
        weighted_types = HOUSEHOLD_TYPES["city"] if is_shown else NEIGHBOUR_TYPES
        types, weights = zip(*weighted_types, strict=True)
        (ages,) = rng.choices(types, weights)
        neighbours.append(_generate_household(SHOWCASE_COMMUNITY, door, ages, names, year))
    return neighbours


def create_empty_flats(ground: DemoPlaces) -> None:
    """Create the showcase community's flats in which nobody lives."""
    flats = list_showcase_flats(ground.town.get_community_layout(SHOWCASE_COMMUNITY))
    doors = [(SHOWCASE_COMMUNITY, door) for door in flats]
    create_door_places(ground, [door for door in doors if door not in ground.doors])


def _pick_birth_date(born: int | None, year: int, rng: random.Random) -> date | None:
    """Pick a day in the year of birth; a few stay unknown, as on a real roll."""
    if born is None or year - born in AGES_WITHOUT_BIRTH_DATE or rng.random() < 0.03:
        return None
    return date(born, 1, 1) + timedelta(days=rng.randrange(365))


def create_demo_residents(
    ground: DemoPlaces, households: Sequence[Sequence[PlannedResident]], *, year: int, now: datetime
) -> dict[tuple[str, str], Person]:
    """Bulk-create doors, households and people; return the people by ("community door", name).

    Birth dates are set at once, because each month's stored indicators count residents by their age.
    """
    rng = random.Random("birthdays")
    create_door_places(ground, ((home[0].community, home[0].door) for home in households))
    household_rows = [Household(door=ground.doors[(home[0].community, home[0].door)]) for home in households]
    Household.objects.bulk_create(household_rows, batch_size=2000)

    people: list[Person] = []
    for household, home in zip(household_rows, households, strict=True):
        for resident in home:
            place = ground.doors[(resident.community, resident.door)]
            number = len(people)
            people.append(
                Person(
                    name=resident.name,
                    name_key=build_name_key(resident.name),
                    household=household,
                    place=place,
                    place_path=place.path,
                    phone=f"000-{number // 10_000 + 1:04d}-{number % 10_000:04d}",
                    birth_year=resident.born,
                    birth_date=_pick_birth_date(resident.born, year, rng),
                    added_at=now,
                )
            )

    Person.objects.bulk_create(people, batch_size=2000)
    search.index_people(people)

    residents = [resident for home in households for resident in home]
    people_by_key: dict[tuple[str, str], Person] = {}
    for person, resident in zip(people, residents, strict=True):
        people_by_key.setdefault((f"{resident.community} {resident.door}", resident.name), person)

    return people_by_key
