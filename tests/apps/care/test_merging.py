"""Pairs and helpers when two records turn out to be one person."""

from __future__ import annotations

import pytest

from mulin.apps.care.actions import pairing, visits
from mulin.apps.care.models import Assessment, Helper, Pair
from mulin.core.people.actions import merge_people, unmerge_people
from mulin.core.people.models import Merge, Person
from mulin.core.records import checks
from mulin.core.refusals import Refusal
from tests.apps.care.town import helps, needs, paired, person
from tests.core.people.test_merging import everything
from tests.world import NOON, World, build, later

pytestmark = pytest.mark.django_db
ACTIVE = Pair.State.ACTIVE


@pytest.fixture
def world() -> World:
    return build()


def merge(world: World, keep: Person, other: Person) -> None:
    merge_people(keep=keep, other=other, by=world.worker, now=later(hours=1))


def test_two_records_of_somebody_who_is_helped(world: World) -> None:
    kept_record = person(world, "周阿婆")
    duplicate = person(world, "周阿婆")
    helper = helps(person(world, "陈大姐"), world.worker, capacity=2)
    for record in (kept_record, duplicate):
        needs(record, world.worker)

    assert len(paired(world)) == 2

    visit = visits.plan_visit(
        pair=Pair.objects.get(person=duplicate), service="company", starts_at=later(days=1), minutes=60,
        by=world.worker, now=NOON,
    )  # fmt: skip

    state_before = everything()
    merge(world, kept_record, duplicate)

    pair = Pair.objects.get(state=ACTIVE)
    assert [pair.person, pair.helper, pair.visits.get()] == [kept_record, helper, visit]
    assert Assessment.objects.get(ended_at=None).person == kept_record
    assert not list(checks.run_integrity_checks())

    unmerge_people(merge=Merge.objects.get(), by=world.worker, now=later(hours=2))
    assert everything() == state_before


def test_two_records_of_a_helper(world: World) -> None:
    kept_record = person(world, "陈大姐")
    duplicate = person(world, "陈大姐")
    for record in (kept_record, duplicate):
        needs(person(world, f"{record.pk}家"), world.worker)
        helps(record, world.worker)

    assert len(paired(world)) == 2

    state_before = everything()
    merge(world, kept_record, duplicate)
    helper = Helper.objects.get(left_at=None)
    assert [helper.person, helper.capacity, helper.pairs.filter(state=ACTIVE).count()] == [kept_record, 2, 2]
    assert not list(checks.run_integrity_checks())

    unmerge_people(merge=Merge.objects.get(), by=world.worker, now=later(hours=2))
    assert everything() == state_before


def test_nobody_becomes_her_own_helper(world: World) -> None:
    household = person(world, "周阿婆")
    helper = person(world, "陈大姐")
    needs(household, world.worker)
    helps(helper, world.worker)

    assert paired(world)

    state_before = everything()
    for keep, other in ((household, helper), (helper, household)):
        with pytest.raises(Refusal, match="互为帮扶人和帮扶对象"):
            merge(world, keep, other)
    assert everything() == state_before


def test_more_households_than_one_helper_has(world: World) -> None:
    kept_record = person(world, "陈大姐")
    duplicate = person(world, "陈大姐")
    for number in range(4):
        needs(person(world, f"第{number}家"), world.worker)

    for record in (kept_record, duplicate):
        helps(record, world.worker, capacity=2)

    assert len(paired(world)) == 4

    with pytest.raises(Refusal, match="4 户"):
        merge(world, kept_record, duplicate)

    pairing.close_pair(Pair.objects.filter(state=ACTIVE)[0], Pair.End.HOME, NOON)
    merge(world, kept_record, duplicate)
    assert Helper.objects.get(left_at=None).capacity == 3
