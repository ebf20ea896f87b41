"""Marks and identity numbers are read in bulk, only with their verb, and each read is logged.

A mark is a sensitive tag on a resident, a verb is a permission, and a `Look` is a row of the access log.

`build_roll` adds twelve residents, known by keys such as "lu". All but xu are in the worker's community, and all but
jiang have an identity number. Of those who still live in her community, shen91, shen68 and jiang are marked "alone".
That is jiang's only mark, and its last day is 31 March 2026. wu is marked "dibao" (on welfare) and "disabled", the
latter with the value 二级. `DAY` is 30 June 2026.
"""

from datetime import date

import pytest

from mulin.core.access.capabilities import ROLES
from mulin.core.access.models import Look
from mulin.core.gate import Grant, Viewer
from mulin.core.people.changes.data_handovers import describe_handover, list_data_handovers, log_data_handover
from mulin.core.people.models import IdentityNumber, Person
from mulin.core.people.queries.identity_numbers import (
    find_people_by_identity_numbers,
    list_undecryptable_numbers,
    read_identity_numbers,
)
from mulin.core.people.queries.marks import read_resident_marks
from mulin.core.refusals import Refusal
from tests import world as worlds
from tests.sample_residents import DAY, build_roll
from tests.world import NOON

STEWARD = Viewer(ref="login:steward", grants=tuple(Grant(verb) for verb in ROLES["steward"].verbs))


@pytest.fixture
def world(db):
    return worlds.build_world()


@pytest.fixture
def roll(world):
    return build_roll(world)


def test_numbers_are_read_for_her_own_community_and_each_look_is_logged(world, roll):
    with_number = roll["shen91"]
    without_number = roll["jiang"]
    of_another_community = roll["xu"]

    numbers = read_identity_numbers(
        [with_number, without_number, of_another_community], viewer=world.worker, purpose="填表", now=NOON
    )

    assert numbers == {with_number.pk: "990101193503080124"}
    looks = set(Look.objects.values_list("subject", "field"))
    assert looks == {(with_number.uuid, "identity"), (without_number.uuid, "identity")}


def test_the_administrator_gets_neither_numbers_nor_marks(roll):
    people = list(roll.people.values())
    assert read_identity_numbers(people, viewer=STEWARD, purpose="填表", now=NOON) == {}
    assert read_resident_marks(people, viewer=STEWARD, purpose="填表", now=NOON) == {}
    assert find_people_by_identity_numbers(roll.numbers.values(), viewer=STEWARD) == {}


def test_a_mark_holds_until_its_last_day(world, roll):
    def list_living_alone(day):
        people = list(Person.objects.filter(left_on=None))
        marks = read_resident_marks(people, viewer=world.worker, purpose="填表", now=NOON, on=day)
        return {person for person in people if "alone" in marks.get(person.pk, ())}

    assert list_living_alone(date(2026, 3, 31)) == {roll["shen91"], roll["shen68"], roll["jiang"]}
    assert list_living_alone(date(2026, 4, 1)) == {roll["shen91"], roll["shen68"]}

    marks_by_pk = read_resident_marks(
        [roll["wu"], roll["jiang"]], viewer=world.worker, purpose="填表", now=NOON, on=DAY
    )
    assert {kind: mark.value for kind, mark in marks_by_pk[roll["wu"].pk].items()} == {"dibao": "", "disabled": "二级"}
    assert marks_by_pk[roll["jiang"].pk] == {}


def test_numbers_are_read_and_matched_under_a_former_key_and_not_without_it(world, roll, settings):
    def read_lus_number():
        numbers = read_identity_numbers([roll["lu"]], viewer=world.worker, purpose="填表", now=NOON)
        return numbers[roll["lu"].pk]

    settings.SECRET_KEY_FALLBACKS = [settings.SECRET_KEY]
    settings.SECRET_KEY = "a new one " * 6
    assert read_lus_number() == "990101194606300315"
    people_by_number = find_people_by_identity_numbers(["990101194606300315"], viewer=world.worker)
    assert people_by_number == {"990101194606300315": [roll["lu"].pk]}

    settings.SECRET_KEY_FALLBACKS = []
    assert read_lus_number() is None
    assert list_undecryptable_numbers().count() == 11  # all twelve but jiang, who has none


def test_a_ciphertext_copied_into_another_row_is_not_read(world, roll):
    IdentityNumber.objects.filter(person=roll["gu"]).update(ciphertext=roll["lu"].identity_number.ciphertext)
    assert read_identity_numbers([roll["gu"]], viewer=world.worker, purpose="填表", now=NOON) == {roll["gu"].pk: None}


def test_a_handover_is_kept_for_each_person_in_it(world, roll):
    handover_args = {"purpose": "发高龄津贴", "columns": ["姓名", "身份证号"], "viewer": world.worker, "now": NOON}
    with pytest.raises(Refusal, match="接收单位"):
        log_data_handover([roll["lu"]], recipient=" ", **handover_args)
    log_data_handover([roll["lu"], roll["wu"]], recipient="区民政局", **handover_args)

    descriptions = [describe_handover(handover) for handover in list_data_handovers(roll["wu"])]
    assert descriptions == ["已提供给区民政局，用于发高龄津贴。内容：姓名、身份证号"]
    assert not list_data_handovers(roll["gu"])
