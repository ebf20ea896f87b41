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
from mulin.core.people import encryption
from mulin.core.people.actions.mark_kinds import approve_resident_mark_kind, propose_resident_mark_kind
from mulin.core.people.actions.marks import set_resident_mark_reviewed
from mulin.core.people.models import IdentityNumber, Mark, MarkKind, Person
from mulin.core.people.queries import mark_kinds
from mulin.core.people.rules.choices import HukouArea, HukouKind, Relation, Sex
from mulin.demo.clock import TODAY
from mulin.demo.context import DemoContext
from mulin.demo.dwellings import seed_dwellings
from mulin.demo.layout import COMMUNITIES, CommunityPlan
from mulin.demo.names import MEN, MINORITY, WOMEN
from mulin.demo.people import SHOWCASE_COMMUNITY

DISTRICT = "990101"
# How often each character occurs in the given names of women and of men.
_FEMALE_NAME_CHARACTERS = Counter("".join(WOMEN.values()))
_MALE_NAME_CHARACTERS = Counter("".join(MEN.values()))
# The ethnicity of each name in `MINORITY`, in its order: three Uyghur, two Tibetan, two Mongolian and one more Uyghur.
_ETHNICITIES = dict(zip(MINORITY, ("维吾尔族",) * 3 + ("藏族",) * 2 + ("蒙古族",) * 2 + ("维吾尔族",), strict=True))
_HOMETOWNS = ("云岭省青溪县石桥镇", "江原省柳河县双井乡", "南泽省平湾市白沙镇")  # invented
_UPDATE_PERSON_SQL = (
    "UPDATE people_person SET sex = %s, relation = %s, ethnicity = %s, hukou_kind = %s,"
    " hukou_area = %s, hukou_address = %s WHERE id = %s"
)


def _guess_sex(name: str) -> str:
    """Guess a sex from the characters of a given name; some stay unknown, as on a real roll."""
    given_name = name[1:]
    leaning = sum(_FEMALE_NAME_CHARACTERS[character] - _MALE_NAME_CHARACTERS[character] for character in given_name)
    if not leaning or name in MINORITY:
        return ""
    return Sex.FEMALE if leaning > 0 else Sex.MALE


def _choose_relation_to_household_head(person: Person, home: Sequence[Person], year: int) -> str:
    """Choose a relation that fits the ages and sexes; the members before this one must already have theirs."""
    head = home[0]
    if person is head:
        return Relation.HEAD
    if not (head.birth_year and person.birth_year and person.sex):
        return ""

    age = year - person.birth_year
    years_younger = person.birth_year - head.birth_year
    is_woman = person.sex == Sex.FEMALE
    if years_younger < 18:  # too close in age to be the head's child
        is_of_other_sex = head.sex not in {"", person.sex}
        is_spouse = person is home[1] and is_of_other_sex and age > 22 and years_younger > -18
        return Relation.SPOUSE if is_spouse else Relation.OTHER_KIN
    if years_younger > 46:  # a grandchild
        return Relation.SONS_DAUGHTER if is_woman else Relation.SONS_SON

    previous_member = home[home.index(person) - 1]
    may_be_married_to_previous = previous_member.relation in {Relation.SON, Relation.DAUGHTER} and age >= 23
    if not may_be_married_to_previous:
        return Relation.DAUGHTER if is_woman else Relation.SON

    in_law = Relation.SONS_WIFE if is_woman else Relation.DAUGHTERS_HUSBAND
    return Relation.OTHER_KIN if previous_member.sex == person.sex else in_law


def _set_household_details(home: Sequence[Person], community_kind: str, rng: random.Random) -> None:
    ages = [TODAY.year - (member.birth_year or 0) for member in home]
    renting_share = 0.35 if community_kind == "city" else 0.6
    is_renting = all(18 <= age <= 50 for age in ages) and rng.random() < renting_share
    hometown = rng.choice(_HOMETOWNS) if is_renting else ""
    for person in home:
        person.sex = _guess_sex(person.name)

    for person, age in zip(home, ages, strict=True):
        person.relation = _choose_relation_to_household_head(person, home, TODAY.year)
        usual_ethnicity = "汉族" if age >= 60 or is_renting else ""
        person.ethnicity = _ETHNICITIES.get(person.name, usual_ethnicity)
        person.hukou_kind = HukouKind.NEWCOMER if is_renting else HukouKind.LOCAL
        person.hukou_area = HukouArea.RURAL if is_renting or community_kind == "village" else HukouArea.URBAN
        person.hukou_address = hometown


def _generate_resident_marks(
    home: Sequence[Person], community_kind: str, year: int, rng: random.Random
) -> Iterator[Mark]:
    is_local = home[0].hukou_kind != HukouKind.NEWCOMER
    is_poor = is_local and rng.random() < 0.03
    lost_land = community_kind in {"estate", "village"} and is_local and rng.random() < 0.2
    for person in home:
        age = year - (person.birth_year or year)
        applies_by_kind = {
            mark_kinds.ALONE: len(home) == 1 and age >= 70 and rng.random() < 0.8,
            mark_kinds.DIBAO: is_poor,
            mark_kinds.DISABLED: age >= 18 and rng.random() < 0.025,
            mark_kinds.VETERAN: person.sex == Sex.MALE and age >= 30 and rng.random() < 0.05,
            mark_kinds.LANDLESS: lost_land and age >= 40,
        }
        applying_codes = [code for code, applies in applies_by_kind.items() if applies]
        for code in applying_codes:
            value = rng.choice(("一级", "二级", "三级", "四级")) if code == mark_kinds.DISABLED else ""
            yield Mark(person=person, kind=code, value=value)


def _generate_identity_numbers(people: Sequence[Person], now: datetime, by: str) -> Iterator[IdentityNumber]:
    counts_by_birth_date = Counter[date]()
    for person in people:
        if person.birth_date and person.sex:
            counts_by_birth_date[person.birth_date] += 1
            # The three-digit sequence number is odd for men and even for women, as in real identity numbers.
            sequence = 2 * counts_by_birth_date[person.birth_date] + (person.sex == Sex.MALE)
            digits = f"{DISTRICT}{person.birth_date:%Y%m%d}{sequence:03}"
            identity_number = IdentityNumber(person=person, recorded_at=now, recorded_by=by)
            yield encryption.encrypt_identity_number(identity_number, digits + compute_identity_check_digit(digits))


def _create_empty_nester_mark_kind(stage: DemoContext, now: datetime) -> MarkKind:
    proposed_at = now - timedelta(days=340)
    kind = propose_resident_mark_kind(
        place=stage.places.communities[SHOWCASE_COMMUNITY],
        name="空巢",
        purpose="子女不在身边的老两口，节日和极端天气时安排探访",
        ground="居民委员会组织法第十条",
        months=12,
        by=stage.staff.get_worker(SHOWCASE_COMMUNITY, turn=0),
        now=proposed_at,
    )
    approve_resident_mark_kind(kind=kind, by=stage.staff.get_office_member(turn=0), now=proposed_at + timedelta(days=1))
    return kind


def seed_resident_details(stage: DemoContext, *, seed: int, now: datetime) -> None:
    """Give demo residents personal details, status tags, and identity numbers where forms need them."""
    rng = random.Random(f"{seed} particulars")
    plans = {plan.code: plan for plan in COMMUNITIES}
    empty_nester_kind = _create_empty_nester_mark_kind(stage, now)
    homes: dict[int, list[Person]] = defaultdict(list)
    for person in Person.objects.filter(left_on=None).exclude(household=None).order_by("pk"):
        homes[person.household_id or 0].append(person)

    marks: list[Mark] = []
    for home in homes.values():
        _street_code, code, *_below_community = home[0].place_path.split("/")
        _set_household_details(home, plans[code].kind, rng)
        marks += _generate_reviewed_marks(stage, home, plans[code], empty_nester_kind, rng)
    _make_showcase_marks_due(stage, marks)

    people = [person for home in homes.values() for person in home]
    _save_personal_details(people)
    Mark.objects.bulk_create(marks)
    seed_dwellings(stage, list(homes.values()), showcase=SHOWCASE_COMMUNITY, seed=seed, now=now)

    people_with_numbers = _choose_people_with_identity_numbers(people, marks, TODAY.year, rng)
    recorded_by = stage.staff.get_office_member(turn=0).ref
    IdentityNumber.objects.bulk_create(_generate_identity_numbers(people_with_numbers, now, recorded_by))


def _generate_reviewed_marks(
    stage: DemoContext, home: Sequence[Person], plan: CommunityPlan, empty_nester_kind: MarkKind, rng: random.Random
) -> list[Mark]:
    """Return a household's unsaved marks, each last reviewed on some day of the past ten months."""
    marks = list(_generate_resident_marks(home, plan.kind, TODAY.year, rng))
    is_couple = [member.relation for member in home] == [Relation.HEAD, Relation.SPOUSE]
    are_all_over_70 = all((member.birth_year or TODAY.year) < TODAY.year - 70 for member in home)
    if plan.code == SHOWCASE_COMMUNITY and is_couple and are_all_over_70:
        marks += [Mark(person=member, kind=empty_nester_kind.code) for member in home]

    for mark in marks:
        checked_on = TODAY - timedelta(days=rng.randint(5, 300))
        mark_kind = mark_kinds.BUILTIN_KINDS.get(mark.kind, empty_nester_kind)
        set_resident_mark_reviewed(mark, mark_kind, stage.staff.get_worker(plan.code, turn=0), checked_on)
    return marks


def _make_showcase_marks_due(stage: DemoContext, marks: Sequence[Mark]) -> None:
    """Date the review of three marks for living alone almost a year back, so that they fall due within the week."""
    showcase_path = stage.places.communities[SHOWCASE_COMMUNITY].path
    alone_kind = mark_kinds.BUILTIN_KINDS[mark_kinds.ALONE]
    showcase_alone_marks = [
        mark for mark in marks if mark.kind == alone_kind.code and mark.person.place_path.startswith(showcase_path)
    ]
    checked_on = TODAY - timedelta(days=359)
    for mark in showcase_alone_marks[:3]:
        set_resident_mark_reviewed(mark, alone_kind, stage.staff.get_worker(SHOWCASE_COMMUNITY, turn=0), checked_on)


def _save_personal_details(people: Sequence[Person]) -> None:
    rows: list[list[str | int]] = [
        [
            *map(str, (person.sex, person.relation, person.ethnicity, person.hukou_kind, person.hukou_area)),
            person.hukou_address,
            person.pk,
        ]
        for person in people
    ]
    with connection.cursor() as cursor:
        cursor.executemany(_UPDATE_PERSON_SQL, rows)  # `bulk_update` takes several seconds for a whole street


def _choose_people_with_identity_numbers(
    people: Sequence[Person], marks: Sequence[Mark], year: int, rng: random.Random
) -> list[Person]:
    """Return nearly all of those whom forms ask about: people with a mark, newcomers, and those aged 60 or more."""
    marked_ids = {mark.person_id for mark in marks}
    people_with_numbers = []
    for person in people:
        is_old = (person.birth_year or year) <= year - 60
        is_needed_on_forms = person.pk in marked_ids or person.hukou_address or is_old
        if is_needed_on_forms and rng.random() < 0.95:
            people_with_numbers.append(person)
    return people_with_numbers
