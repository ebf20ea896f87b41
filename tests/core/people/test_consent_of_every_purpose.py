"""For every purpose: consent is required, can be withdrawn, and is given by a guardian for a child."""

from __future__ import annotations

from datetime import timedelta

import pytest

from mulin.core.gate import SYSTEM
from mulin.core.people import actions, queries
from mulin.core.people.actions.delegations import DELEGABLE_PURPOSES
from mulin.core.people.models import Purpose
from mulin.core.people.rules.consent import is_consent_withdrawn
from mulin.core.refusals import Refusal
from tests.core.street_setup import NOW, TODAY, build, later

pytestmark = [pytest.mark.django_db, pytest.mark.parametrize("purpose", Purpose.values)]


@pytest.fixture
def town():
    return build()


def add_resident(town, name, **details):
    return actions.add_person(name=name, place=town.door, by=SYSTEM, now=NOW, **details)


def has_consent(person, purpose, now, subject=""):
    return queries.has_consented(person, purpose, now=now, subject=subject)


def give_consent(person, purpose, town, *, now=NOW, **options):
    return actions.record_consent(person=person, purpose=purpose, wording="可以", by=town.worker, now=now, **options)


def test_consent_to_other_purposes_does_not_count(town, purpose):
    wang = add_resident(town, "王桂芳", birth_year=1944)
    assert not has_consent(wang, purpose, NOW)

    for other_purpose in set(Purpose.values) - {purpose}:
        give_consent(wang, other_purpose, town)
    assert not has_consent(wang, purpose, NOW), "a yes to something else"


def test_withdrawn_consent_ends_at_once_and_can_be_given_again(town, purpose):
    wang = add_resident(town, "王桂芳", birth_year=1944)
    give_consent(wang, purpose, town)

    assert has_consent(wang, purpose, later(days=1))

    actions.withdraw_consent(person=wang, purpose=purpose, by=town.worker, now=later(days=2))
    assert not has_consent(wang, purpose, later(days=2))
    assert is_consent_withdrawn(wang.load_consent_facts(), purpose, "", later(days=2))

    give_consent(wang, purpose, town, now=later(days=3))
    assert has_consent(wang, purpose, later(days=3))
    assert not is_consent_withdrawn(wang.load_consent_facts(), purpose, "", later(days=3)), (
        "her last word is a yes again"
    )


def test_never_consenting_is_not_a_withdrawal(town, purpose):
    wang = add_resident(town, "王桂芳", birth_year=1944)
    assert not is_consent_withdrawn(wang.load_consent_facts(), purpose, "", NOW)


def test_consent_for_one_subject_does_not_cover_another(town, purpose):
    wang = add_resident(town, "王桂芳", birth_year=1944)
    give_consent(wang, purpose, town, subject="GH-2026-000001-1")

    assert has_consent(wang, purpose, NOW, "GH-2026-000001-1")
    assert not has_consent(wang, purpose, NOW, "GH-2026-000002-2")
    assert not has_consent(wang, purpose, NOW)


def test_under_fourteen_only_a_guardian_agrees(town, purpose):
    child = add_resident(town, "小雨", birth_year=TODAY.year - 13)
    mother = add_resident(town, "小雨妈妈", birth_year=1985)
    with pytest.raises(Refusal):
        give_consent(child, purpose, town)

    with pytest.raises(Refusal):
        give_consent(child, purpose, town, given_by=mother)

    actions.create_delegation(
        principal=child, delegate=mother, purposes=[purpose], starts_on=TODAY, by=town.worker, now=NOW
    )
    give_consent(child, purpose, town, given_by=mother)

    assert has_consent(child, purpose, NOW)


def test_a_delegate_agrees_only_inside_her_days(town, purpose):
    wang = add_resident(town, "王桂芳", birth_year=1944)
    son = add_resident(town, "王小明", birth_year=1970)
    period = {"starts_on": TODAY + timedelta(days=1), "ends_on": TODAY + timedelta(days=2)}
    actions.create_delegation(principal=wang, delegate=son, purposes=[purpose], by=town.worker, now=NOW, **period)

    with pytest.raises(Refusal):
        give_consent(wang, purpose, town, given_by=son, now=later(days=0))

    for day in (1, 2):
        consent = give_consent(wang, purpose, town, given_by=son, now=later(days=day))
        assert consent

    with pytest.raises(Refusal):
        give_consent(wang, purpose, town, given_by=son, now=later(days=3))


def test_every_purpose_may_be_entrusted(town, purpose):
    assert purpose in dict(DELEGABLE_PURPOSES)
