"""Sexes, relations, identity numbers and marks of the demo's invented residents.

No real district has the code 990101. These details are added after the year has been seeded, so no
story depends on them.
"""

from __future__ import annotations

import random
from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from datetime import date, datetime, timedelta

from django.db import connection

from mulin.core.parsing.identity_numbers import compute_identity_check_digit
from mulin.core.people import encryption, mark_kinds
from mulin.core.people.actions.mark_kinds import approve_resident_mark_kind, propose_resident_mark_kind
from mulin.core.people.actions.marks import set_resident_mark_reviewed
from mulin.core.people.choices import HukouArea, HukouKind, Relation, Sex
from mulin.core.people.models import IdentityNumber, Mark, MarkKind, Person
from mulin.demo.context import DemoContext
from mulin.demo.dwellings import seed_dwellings
from mulin.demo.layout import COMMUNITIES
from mulin.demo.names import MEN, MINORITY, WOMEN
from mulin.demo.people import SHOWCASE_COMMUNITY

DISTRICT = "990101"
_FEMALE_NAME_CHARACTERS, _MALE_NAME_CHARACTERS = (Counter("".join(names.values())) for names in (WOMEN, MEN))
_ETHNICITIES = dict(zip(MINORITY, ("维吾尔族",) * 3 + ("藏族",) * 2 + ("蒙古族",) * 2 + ("维吾尔族",), strict=True))
_HOMETOWNS = ("云岭省青溪县石桥镇", "江原省柳河县双井乡", "南泽省平湾市白沙镇")  # invented
_UPDATE = (
    "UPDATE people_person SET sex = %s, relation = %s, ethnicity = %s, hukou_kind = %s,"
    " hukou_area = %s, hukou_address = %s WHERE id = %s"
)


def _guess_sex(name: str) -> str:
    """Guess a sex from the characters of a given name; some stay unknown, as on a real roll."""
    leaning = sum(_FEMALE_NAME_CHARACTERS[sign] - _MALE_NAME_CHARACTERS[sign] for sign in name[1:])
    return "" if not leaning or name in MINORITY else Sex.FEMALE if leaning > 0 else Sex.MALE


def _choose_relation_to_household_head(person: Person, home: Sequence[Person], year: int) -> str:
    head = home[0]
    if person is head:
        return Relation.HEAD
    if not (head.birth_year and person.birth_year and person.sex):
        return ""
    gap = person.birth_year - head.birth_year
    woman = person.sex == Sex.FEMALE
    if gap < 18:
        is_pair = person is home[1] and head.sex not in {"", person.sex} and year - person.birth_year > 22
        return Relation.SPOUSE if is_pair and gap > -18 else Relation.OTHER_KIN
    if gap > 46:
        return Relation.SONS_DAUGHTER if woman else Relation.SONS_SON
    before = home[home.index(person) - 1]
    if before.relation not in {Relation.SON, Relation.DAUGHTER} or year - person.birth_year < 23:
        return Relation.DAUGHTER if woman else Relation.SON
    in_law = Relation.SONS_WIFE if woman else Relation.DAUGHTERS_HUSBAND
    return Relation.OTHER_KIN if before.sex == person.sex else in_law


def _set_household_details(home: Sequence[Person], kind: str, today: date, chance: random.Random) -> None:
    ages = [today.year - (one.birth_year or 0) for one in home]
    rents = all(18 <= age <= 50 for age in ages) and chance.random() < (0.35 if kind == "city" else 0.6)
    hometown = chance.choice(_HOMETOWNS) if rents else ""
    for person in home:
        person.sex = _guess_sex(person.name)
    for person, age in zip(home, ages, strict=True):
        person.relation = _choose_relation_to_household_head(person, home, today.year)
        person.ethnicity = _ETHNICITIES.get(person.name, "汉族" if age >= 60 or rents else "")
        person.hukou_kind = HukouKind.NEWCOMER if rents else HukouKind.LOCAL
        person.hukou_area = HukouArea.RURAL if rents or kind == "village" else HukouArea.URBAN
        person.hukou_address = hometown


def _generate_resident_marks(home: Sequence[Person], kind: str, year: int, chance: random.Random) -> Iterator[Mark]:
    is_poor = home[0].hukou_kind != HukouKind.NEWCOMER and chance.random() < 0.03
    lost_land = kind in {"estate", "village"} and home[0].hukou_kind != HukouKind.NEWCOMER and chance.random() < 0.2
    for person in home:
        age = year - (person.birth_year or year)
        holding = {
            mark_kinds.ALONE: len(home) == 1 and age >= 70 and chance.random() < 0.8,
            mark_kinds.DIBAO: is_poor,
            mark_kinds.DISABLED: age >= 18 and chance.random() < 0.025,
            mark_kinds.VETERAN: person.sex == Sex.MALE and age >= 30 and chance.random() < 0.05,
            mark_kinds.LANDLESS: lost_land and age >= 40,
        }
        for code in (code for code, holds in holding.items() if holds):
            value = chance.choice(("一级", "二级", "三级", "四级")) if code == mark_kinds.DISABLED else ""
            yield Mark(person=person, kind=code, value=value)


def _generate_identity_numbers(people: Sequence[Person], now: datetime, by: str) -> Iterator[IdentityNumber]:
    born = Counter[date]()
    for person in people:
        if person.birth_date and person.sex:
            born[person.birth_date] += 1
            # The three-digit sequence number is odd for men and even for women, as in real identity numbers.
            first = f"{DISTRICT}{person.birth_date:%Y%m%d}{2 * born[person.birth_date] + (person.sex == Sex.MALE):03}"
            row = IdentityNumber(person=person, recorded_at=now, recorded_by=by)
            yield encryption.encrypt_identity_number(row, first + compute_identity_check_digit(first))


def _create_empty_nester_mark_kind(stage: DemoContext, now: datetime) -> MarkKind:
    then = now - timedelta(days=340)
    kind = propose_resident_mark_kind(
        place=stage.ground.communities[SHOWCASE_COMMUNITY],
        name="空巢",
        purpose="子女不在身边的老两口，节日和极端天气时安排探访",
        ground="居民委员会组织法第十条",
        months=12,
        by=stage.cast.get_worker(SHOWCASE_COMMUNITY, 0),
        now=then,
    )
    approve_resident_mark_kind(kind=kind, by=stage.cast.get_office_member(0), now=then + timedelta(days=1))
    return kind


def seed_resident_details(stage: DemoContext, *, seed: int, now: datetime) -> None:
    """Give demo residents personal details, status tags (marks), and identity numbers where forms need them."""
    today = stage.today
    chance = random.Random(f"{seed} particulars")  # noqa: S311 - a made-up town
    plans = {plan.code: plan for plan in COMMUNITIES}
    own = _create_empty_nester_mark_kind(stage, now)
    homes: dict[int, list[Person]] = defaultdict(list)
    for person in Person.objects.filter(left_on=None).exclude(household=None).order_by("pk"):
        homes[person.household_id or 0].append(person)
    marks: list[Mark] = []
    for home in homes.values():
        code = home[0].place_path.split("/")[1]
        _set_household_details(home, plans[code].kind, today, chance)
        drawn = list(_generate_resident_marks(home, plans[code].kind, today.year, chance))
        is_couple = [one.relation for one in home] == [Relation.HEAD, Relation.SPOUSE]
        if (
            code == SHOWCASE_COMMUNITY
            and is_couple
            and all((one.birth_year or today.year) < today.year - 70 for one in home)
        ):
            drawn += [Mark(person=one, kind=own.code) for one in home]
        for mark in drawn:
            checked_on = today - timedelta(days=chance.randint(5, 300))
            set_resident_mark_reviewed(
                mark, mark_kinds.BUILTIN_KINDS.get(mark.kind, own), stage.cast.get_worker(code, 0), checked_on
            )
        marks += drawn
    shown = stage.ground.communities[SHOWCASE_COMMUNITY].path
    alone = mark_kinds.BUILTIN_KINDS[mark_kinds.ALONE]
    for mark in [one for one in marks if one.kind == alone.code and one.person.place_path.startswith(shown)][:3]:
        set_resident_mark_reviewed(
            mark, alone, stage.cast.get_worker(SHOWCASE_COMMUNITY, 0), today - timedelta(days=359)
        )  # due within the week
    people = [person for home in homes.values() for person in home]
    rows: list[list[str | int]] = [
        [
            *map(str, (person.sex, person.relation, person.ethnicity, person.hukou_kind, person.hukou_area)),
            person.hukou_address,
            person.pk,
        ]
        for person in people
    ]
    with connection.cursor() as cursor:
        cursor.executemany(_UPDATE, rows)  # `bulk_update` takes several seconds for a whole street
    Mark.objects.bulk_create(marks)
    seed_dwellings(stage, list(homes.values()), showcase=SHOWCASE_COMMUNITY, seed=seed, now=now)
    marked = {mark.person_id for mark in marks}
    asked = [
        one
        for one in people
        if (one.pk in marked or one.hukou_address or (one.birth_year or today.year) <= today.year - 60)
        and chance.random() < 0.95
    ]
    IdentityNumber.objects.bulk_create(_generate_identity_numbers(asked, now, stage.cast.get_office_member(0).ref))
