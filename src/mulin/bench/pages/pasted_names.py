"""A roll of invented residents, and the measurement of matching pasted lines against the whole of it."""

from __future__ import annotations

import random
from collections.abc import Iterator
from datetime import datetime
from functools import partial
from itertools import cycle, product

from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.utils import timezone

from mulin.bench import Figure, time_callables_in_alternation
from mulin.bench.pages import town
from mulin.core.gate import SYSTEM, Grant, Viewer
from mulin.core.people.matching.lines import resolve_lines
from mulin.core.people.matching.resolver import Scope
from mulin.core.people.models import Person
from mulin.core.places.actions import add_place
from mulin.core.places.address import Address
from mulin.core.places.bulk import bulk_create_doors
from mulin.core.places.models import Kind, Place
from mulin.core.places.normalization import build_name_key
from mulin.demo.names import NameGenerator

LINES = 1000
_ESTATE_CHARACTERS = "桂梅兰竹菊荷桃杏枫松柏柳樟桐榆"  # one estate in each community
_BUILDINGS = 20  # of an estate
_FLATS = [f"{floor}0{flat}" for floor in range(1, 15) for flat in range(1, 5)]
_LINE_FORMS = (
    "{name}",
    "{name}🌹",
    "{name}（党员）",
    "{name} {building}-{flat}",
    "{name}{building}-{flat}",
    "{name} {estate}{building}幢{flat}室",
    "{building}-{flat} {name} {phone}",
    "{name} {phone}",
    "{surname}阿姨 {estate}{building}-{flat}",
    "{phone}",
)


def _seed_doors(now: datetime) -> list[Place]:
    add = partial(add_place, by=SYSTEM, now=now)
    street = add(parent=None, kind=Kind.STREET, code="BG", name="百果街道")

    buildings = []
    for position, character in enumerate(_ESTATE_CHARACTERS):
        code = "C" + chr(ord("A") + position)
        community = add(parent=street, kind=Kind.COMMUNITY, code=code, name=f"{character}园社区")
        estate = add(parent=community, kind=Kind.COMPOUND, code="E", name=f"{character}香家园")
        numbers = range(1, _BUILDINGS + 1)
        buildings += [
            add(parent=estate, kind=Kind.BUILDING, code=str(number), name=f"{number}幢") for number in numbers
        ]

    addresses = [(building, Address(building.code, door=flat)) for building, flat in product(buildings, _FLATS)]
    doors = bulk_create_doors(wanted=addresses, by=SYSTEM, now=now)
    return [doors[path] for path in sorted(doors)]


def seed_residents(count: int, chance: random.Random) -> list[Person]:
    now = timezone.now()
    names = NameGenerator(chance)

    residents = []
    for number, door in zip(range(count), cycle(_seed_doors(now))):
        year = chance.randint(1935, 2020)
        name = names.pick_full_name(year, woman=bool(number % 2))
        residents.append(
            Person(
                name=name,
                name_key=build_name_key(name),
                place=door,
                place_path=door.path,
                phone=f"138{number:08}",
                birth_year=year,
                added_at=now,
            )
        )
    return Person.objects.bulk_create(residents, batch_size=1000)


def _write_lines(people: list[Person]) -> list[str]:
    estate_names = dict(Place.objects.filter(kind=Kind.COMPOUND).values_list("parent__code", "name"))

    lines = []
    for person, form in zip(people, cycle(_LINE_FORMS)):
        _street, community, _estate, building, flat = person.place_path.strip("/").split("/")
        home = {"estate": estate_names[community], "building": building, "flat": flat}
        lines.append(form.format(name=person.name, surname=person.name[0], phone=person.phone, **home))
    return lines


def bench_pasted_names(resident_count: int, rounds: int) -> Iterator[Figure]:
    """Count the queries and the wrong answers, and time the lines beside merely loading the roll."""
    chance = random.Random(0)
    writers = chance.sample(seed_residents(resident_count, chance), LINES)
    lines = _write_lines(writers)
    town.update_planner_statistics()

    clerk = Viewer(ref="login:bench", grants=(Grant("people.read", "BG/"),))
    resolve = partial(resolve_lines, scope=Scope(clerk, "BG/"), on=timezone.localdate())

    with CaptureQueriesContext(connection) as few_queries:
        resolve(lines[: len(_LINE_FORMS)])
    with CaptureQueriesContext(connection) as queries:
        resolved_lines = resolve(lines)
    yield Figure(
        "lines1000.queries", len(queries), peer="ten lines", peer_value=len(few_queries), target=len(few_queries)
    )

    answers = [
        (writer, resolution)
        for writer, line in zip(writers, resolved_lines, strict=True)
        for resolution in line.resolutions
    ]
    right_count = sum(resolution.person == writer for writer, resolution in answers)
    asked_count = sum(resolution.is_question and writer in resolution.candidates for writer, resolution in answers)
    wrong_count = sum(not resolution.is_question and resolution.person != writer for writer, resolution in answers)
    note = f"taken for another or for nobody; {right_count} certain, {asked_count} asked with the writer on offer"
    yield Figure("lines1000.wrong", wrong_count, target=0, note=note)

    timings = time_callables_in_alternation(
        rounds, lines=lambda: resolve(lines), name=lambda: resolve(lines[:1]), roll=lambda: list(Person.objects.all())
    )
    peer = f"loading {resident_count:,} residents with the ORM"
    yield Figure("lines1000.cpu_s", timings["lines"].cpu_s, "s", rounds, peer, timings["roll"].cpu_s)
    yield Figure("name.cpu_ms", timings["name"].cpu_s * 1e3, "ms", rounds, note="one bare name")
