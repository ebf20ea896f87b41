"""Pairs and helpers when two records turn out to be one person."""

from __future__ import annotations

import pytest

from mulin.apps.care.actions import pairing, visits
from mulin.apps.care.models import Assessment, Helper, Pair
from mulin.core.people.actions import merge_people, unmerge_people
from mulin.core.people.models import Merge, Person
from mulin.core.records import checks
from mulin.core.refusals import Refusal
from tests.apps.care.town import add_neighbour, enlist_as_helper, pair_everybody, record_need
from tests.core.people.test_merging import dump_tables
from tests.world import NOON, World, build_world, later

pytestmark = pytest.mark.django_db
ACTIVE = Pair.State.ACTIVE


@pytest.fixture
def world() -> World:
    return build_world()


def merge_records(world: World, keep: Person, other: Person) -> None:
    merge_people(keep=keep, other=other, by=world.worker, now=later(hours=1))


def test_merging_a_helped_resident_keeps_one_pair_and_can_be_undone(world: World) -> None:
    kept_record = add_neighbour(world, "周阿婆")
    duplicate = add_neighbour(world, "周阿婆")
    helper = enlist_as_helper(add_neighbour(world, "陈大姐"), world.worker, capacity=2)
    for record in (kept_record, duplicate):
        record_need(record, world.worker)

    active_pairs = pair_everybody(world)
    assert len(active_pairs) == 2

    visit = visits.plan_visit(
        pair=Pair.objects.get(person=duplicate), service="company", starts_at=later(days=1), minutes=60,
        by=world.worker, now=NOON,
    )  # fmt: skip

    state_before = dump_tables()
    merge_records(world, kept_record, duplicate)

    pair = Pair.objects.get(state=ACTIVE)
    assert (pair.person, pair.helper) == (kept_record, helper)
    assert pair.visits.get() == visit
    assert Assessment.objects.get(ended_at=None).person == kept_record
    assert not list(checks.run_integrity_checks())

    unmerge_people(merge=Merge.objects.get(), by=world.worker, now=later(hours=2))
    assert dump_tables() == state_before


def test_merging_a_helper_keeps_both_pairs_and_can_be_undone(world: World) -> None:
    kept_record = add_neighbour(world, "陈大姐")
    duplicate = add_neighbour(world, "陈大姐")
    for record in (kept_record, duplicate):
        record_need(add_neighbour(world, f"{record.pk}家"), world.worker)
        enlist_as_helper(record, world.worker)

    active_pairs = pair_everybody(world)
    assert len(active_pairs) == 2

    state_before = dump_tables()
    merge_records(world, kept_record, duplicate)
    helper = Helper.objects.get(left_at=None)
    assert (helper.person, helper.capacity) == (kept_record, 2)
    assert helper.pairs.filter(state=ACTIVE).count() == 2
    assert not list(checks.run_integrity_checks())

    unmerge_people(merge=Merge.objects.get(), by=world.worker, now=later(hours=2))
    assert dump_tables() == state_before


def test_helper_and_household_of_one_pair_cannot_be_merged(world: World) -> None:
    household = add_neighbour(world, "周阿婆")
    helper = add_neighbour(world, "陈大姐")
    record_need(household, world.worker)
    enlist_as_helper(helper, world.worker)

    active_pairs = pair_everybody(world)
    assert active_pairs

    state_before = dump_tables()
    for keep, other in ((household, helper), (helper, household)):
        with pytest.raises(Refusal, match="互为帮扶人和帮扶对象"):
            merge_records(world, keep, other)
    assert dump_tables() == state_before


def test_merge_is_refused_if_the_helper_would_have_more_than_three_households(world: World) -> None:
    kept_record = add_neighbour(world, "陈大姐")
    duplicate = add_neighbour(world, "陈大姐")
    for number in range(4):
        record_need(add_neighbour(world, f"第{number}家"), world.worker)

    for record in (kept_record, duplicate):
        enlist_as_helper(record, world.worker, capacity=2)

    active_pairs = pair_everybody(world)
    assert len(active_pairs) == 4

    with pytest.raises(Refusal, match="4 户"):
        merge_records(world, kept_record, duplicate)

    pairing.close_pair(Pair.objects.filter(state=ACTIVE)[0], Pair.End.HOME, NOON)
    merge_records(world, kept_record, duplicate)
    assert Helper.objects.get(left_at=None).capacity == 3
