"""Twelve invented residents with birth dates, identity numbers and marks. No district has the code 990101."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date

from mulin.core.groups.models import Group, Membership
from mulin.core.parsing.identity_numbers import compute_identity_check_digit
from mulin.core.people import encryption, search
from mulin.core.people.models import Household, IdentityNumber, Mark, Person
from mulin.core.places.models import Place
from mulin.core.places.normalization import build_name_key
from tests.world import NOON, World

DAY = date(2026, 6, 30)  # the day that ages are counted to: `lu` turns 80 on it, `gu` the day after

# key, name, sex, born, the number's serial, estate/building/door, relation, marks (kind[:value][<last day])
PEOPLE = """
    shen91  沈桂英  female  1935-03-08  012  桂花新村/1/101  head    alone,dibao
    lu      陆阿根  male    1946-06-30  031  桂花新村/1/102  head    veteran
    gu      顾秀珍  female  1946-07-01  024  桂花新村/1/102  spouse  -
    zhou    周德明  male    1940-10-12  051  桂花北院/2/201  head    dibao
    wu      吴月娥  female  1943-01-20  062  桂花北院/2/201  spouse  dibao,disabled:二级
    son     周建华  male    1970-05-05  071  桂花北院/2/201  son     dibao
    shen68  沈桂英  female  1958-02-14  082  桂花新村/3/301  head    alone
    jiang   蒋宝林  male    1932-11-02  -    桂花新村/3/302  head    alone<2026-03-31
    yang    杨小兰  female  1990-08-16  102  桂花新村/3/401  head    -
    long    龙志强  male    1988-12-01  111  桂花新村/3/401  spouse  veteran
    sun     孙阿娣  female  1938-04-04  122  桂花新村/3/402  head    alone
    xu      许文彬  male    1960-09-09  131  -               head    alone
"""
NEWCOMERS = {"yang", "long"}
LEFT = {"sun": date(2026, 2, 1)}
ESTATES = {"桂花新村": "XC", "桂花北院": "BY"}


@dataclass
class Roll:
    """`people` and `numbers` by key; `buildings` by their number. `xu` lives in `hb`, and nobody in `qs`."""

    people: dict[str, Person]
    numbers: dict[str, str]
    buildings: dict[str, Place]
    hb: Place
    qs: Place

    def __getitem__(self, key: str) -> Person:
        return self.people[key]


def _get_or_create_place(kind: str, code: str, name: str, parent: Place) -> Place:
    defaults = {"kind": kind, "code": code, "name": name, "name_key": build_name_key(name), "parent": parent}
    place, _created = Place.objects.get_or_create(path=f"{parent.path}{code}/", defaults=defaults)
    return place


def _add_marks(person: Person, marks: str) -> None:
    """Add marks written as in `PEOPLE`, such as "dibao,disabled:二级" or "alone<2026-03-31"."""
    for mark in marks.split(","):
        kind_and_value, _, last_day = mark.partition("<")
        kind, _, value = kind_and_value.partition(":")
        Mark.objects.create(
            person=person,
            kind=kind,
            value=value,
            ends_on=date.fromisoformat(last_day) if last_day else None,
            checked_on=date(2026, 3, 2),
            checked_by="system",
            check_due_on=date(2027, 3, 2),
        )


def _add_home(world: World, roll: Roll, home: str) -> tuple[Place, Household]:
    """Return the door and the household at "estate/building/door", and note the building on the roll."""
    estate, building, door = home.split("/")
    compound = _get_or_create_place("compound", code=ESTATES[estate], name=estate, parent=world.gh)
    roll.buildings[building] = _get_or_create_place("building", code=building, name=f"{building}幢", parent=compound)
    place = _get_or_create_place("door", code=door, name=door, parent=roll.buildings[building])
    household, _created = Household.objects.get_or_create(door=place, label="")
    return place, household


def _add_identity_number(person: Person, born: str, serial: str) -> str:
    """Store a valid identity number for the person, and return it."""
    first_digits = f"990101{born.replace('-', '')}{serial}"
    number = first_digits + compute_identity_check_digit(first_digits)
    identity_number = IdentityNumber(person=person, recorded_at=NOON, recorded_by="system")
    encryption.encrypt_identity_number(identity_number, number).save()
    return number


def build_roll(world: World) -> Roll:
    """Add the twelve to a world, whose own residents stay. `lu` is a member of the party branch."""
    hb = _get_or_create_place("community", "HB", "河埠头社区", world.street)
    qs = _get_or_create_place("community", "QS", "青石桥社区", world.street)
    roll = Roll(people={}, numbers={}, buildings={}, hb=hb, qs=qs)

    for position, line in enumerate(PEOPLE.strip().splitlines(), 1):
        key, name, sex, born, serial, home, relation, marks = line.split()
        place = hb
        household = None
        if home != "-":
            place, household = _add_home(world, roll, home)

        person = roll.people[key] = Person.objects.create(
            name=name,
            name_key=build_name_key(name),
            place=place,
            place_path=place.path,
            household=household,
            phone=f"138000000{position:02}",
            birth_date=date.fromisoformat(born),
            sex=sex,
            relation=relation,
            hukou_kind="newcomer" if key in NEWCOMERS else "",
            left_on=LEFT.get(key),
            added_at=NOON,
        )
        search.index_person(person)
        if serial != "-":
            roll.numbers[key] = _add_identity_number(person, born, serial)
        if marks != "-":
            _add_marks(person, marks)

    branch_name = "桂花新村社区党支部"
    branch = Group.objects.create(
        key="gh-branch",
        kind="branch",
        name=branch_name,
        name_key=build_name_key(branch_name),
        place=world.gh,
        place_path=world.gh.path,
    )
    Membership.objects.create(group=branch, person=roll["lu"], starts_on=date(2020, 1, 1))
    return roll
