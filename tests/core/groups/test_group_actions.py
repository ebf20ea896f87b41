from datetime import date

import pytest
from django.db import IntegrityError, transaction
from django.http import Http404

from mulin.core.gate import ANONYMOUS, SYSTEM
from mulin.core.groups import queries
from mulin.core.groups.actions import (
    add_group_member,
    appoint_to_office,
    compute_group_version,
    create_group,
    dissolve_group,
    end_group_membership,
    end_office_term,
    update_group,
)  # fmt: skip
from mulin.core.groups.models import EscalationLevel, Group, GroupKind, Membership, Office
from mulin.core.people.actions import add_person
from mulin.core.places.models import Kind as PlaceKind
from mulin.core.refusals import Changed, Refusal
from tests.core.street_setup import NOW, TODAY, build, make_group, make_place

pytestmark = pytest.mark.django_db


@pytest.fixture
def town():
    return build()


@pytest.fixture
def wang(town):
    return add_person(name="王桂芳", place=town.door, by=SYSTEM, now=NOW)


def test_group_kind_sets_the_escalation_level(town):
    assert (town.committee.level, town.committee.answers) == (EscalationLevel.COMMUNITY, True)
    assert town.office.level == EscalationLevel.STREET
    assert town.property.level == EscalationLevel.UNIT

    team = make_group(town.gh, "GH:team", GroupKind.TEAM, "银发义工队")
    assert (team.level, team.answers) == (EscalationLevel.UNIT, False)


def test_the_nearest_units_come_first(town):
    make_group(town.gh, "GH:team", GroupKind.TEAM, "银发义工队")  # answers for nothing
    make_group(town.yx, "YX:committee", GroupKind.COMMITTEE, "银杏村委会")
    water_works = make_group(town.gh, "GH:water", GroupKind.UNIT, "水务所")
    compound_a = make_place(town.gh, PlaceKind.COMPOUND, "A", "甲小区")
    compound_b = make_place(town.gh, PlaceKind.COMPOUND, "B", "乙小区")
    house = make_place(compound_a, PlaceKind.BUILDING, "8", "8幢")
    own_property = make_group(compound_a, "A:p", GroupKind.PROPERTY, "甲物业")
    other_property = make_group(compound_b, "B:p", GroupKind.PROPERTY, "乙物业")
    # The community's committee, its property managers and its other units come before the sub-district's.
    expected = [town.committee, town.property, own_property, water_works, town.bureau, town.office]

    assert queries.list_units_for_place(house.path) == expected
    assert other_property in queries.list_units_for_place(town.gh.path)

    dissolve_group(group=town.property, by=SYSTEM, now=NOW)
    assert town.property not in queries.list_units_for_place(house.path)


def test_committee_and_office_lookups_refuse_when_there_is_none(town):
    assert queries.get_community_committee(town.door.path) == town.committee
    assert queries.get_subdistrict_office() == town.office

    with pytest.raises(Refusal):
        queries.get_community_committee(town.yx.path)

    dissolve_group(group=town.office, by=SYSTEM, now=NOW)
    with pytest.raises(Refusal):
        queries.get_subdistrict_office()


@pytest.mark.parametrize(
    "wrong",
    [{"name": ""}, {"name": "长" * 500}, {"kind": "gang"}, {"key": ""}, {"key": "k" * 61}, {"key": "GH:property"}],
    ids=["no_name", "long_name", "unknown_kind", "no_key", "long_key", "key_taken"],
)
def test_invalid_group_is_refused(town, wrong):
    valid_fields = {"key": "x", "kind": GroupKind.TEAM, "name": "队", "place": town.gh}
    with pytest.raises(Refusal):
        create_group(**{**valid_fields, **wrong}, by=SYSTEM, now=NOW)

    # A worker may not create even a valid group.
    with pytest.raises(Http404):
        create_group(**valid_fields, by=town.worker, now=NOW)


def test_update_based_on_a_stale_version_is_refused(town):
    old_version = compute_group_version(town.property)
    update_group(group=town.property, name="新物业", phone="000-1", by=town.secretary, now=NOW, based_on=old_version)

    with pytest.raises(Changed):
        update_group(group=town.property, name="别的", by=town.secretary, now=NOW, based_on=old_version)
    assert Group.objects.get(key="GH:property").name == "新物业"


def test_joining_and_leaving_check_dates_and_permissions(town, wang):
    membership = add_group_member(group=town.committee, person=wang, on=date(2026, 1, 1), by=town.secretary, now=NOW)
    repeated_membership = add_group_member(group=town.committee, person=wang, by=town.secretary, now=NOW)

    assert repeated_membership == membership
    assert queries.list_group_memberships(town.committee, TODAY, viewer=town.worker).get() == membership
    assert not queries.list_group_memberships(town.committee, TODAY, viewer=ANONYMOUS).exists()

    # She cannot leave before she joined, or leave twice.
    with pytest.raises(Refusal):
        end_group_membership(group=town.committee, person=wang, on=date(2025, 1, 1), by=town.secretary, now=NOW)

    end_group_membership(group=town.committee, person=wang, by=town.secretary, now=NOW)
    with pytest.raises(Refusal):
        end_group_membership(group=town.committee, person=wang, by=town.secretary, now=NOW)

    # She cannot join in the far future, or be added by a worker.
    with pytest.raises(Refusal):
        add_group_member(group=town.committee, person=wang, on=date(2999, 1, 1), by=town.secretary, now=NOW)

    with pytest.raises(Http404):
        add_group_member(group=town.committee, person=wang, by=town.worker, now=NOW)


def test_one_person_may_hold_two_offices(town, wang):
    for title in ("书记", "主任"):
        appoint_to_office(group=town.committee, title=title, person=wang, starts_on=TODAY, by=town.secretary, now=NOW)

    # The first is 俞主任, who is in office from the start.
    assert [office.title for office in queries.list_office_holders(town.committee, TODAY)] == ["主任", "书记", "主任"]
    assert queries.list_local_offices(town.door.path, TODAY).count() == 3


@pytest.mark.parametrize(
    "wrong",
    [
        pytest.param({"title": ""}, id="no_title"),
        pytest.param({"title": "长" * 41}, id="long_title"),
        pytest.param({"holder_name": ""}, id="no_holder"),
        pytest.param({"holder_name": "长" * 500}, id="long_holder_name"),
        pytest.param({"starts_on": date(1899, 12, 31)}, id="starts_too_long_ago"),
        pytest.param({"starts_on": date(2999, 1, 1)}, id="starts_too_far_ahead"),
        pytest.param({"ends_on": TODAY}, id="ends_on_its_first_day"),
        pytest.param({"ends_on": date(2999, 1, 1)}, id="ends_too_far_ahead"),
        pytest.param({"ends_on": date(2020, 1, 1)}, id="ends_before_it_starts"),
    ],
)
def test_invalid_office_is_refused(town, wrong):
    valid_fields = {"group": town.committee, "title": "主任", "holder_name": "某人", "starts_on": TODAY}
    with pytest.raises(Refusal):
        appoint_to_office(**{**valid_fields, **wrong}, by=SYSTEM, now=NOW)


def test_an_office_ends_after_it_starts(town):
    with pytest.raises(Refusal):
        end_office_term(office=town.head, on=town.head.starts_on, by=town.secretary, now=NOW)

    end_office_term(office=town.head, by=town.secretary, now=NOW)

    # The term ends today, 24 November, and still includes that day.
    assert queries.list_office_holders(town.committee, TODAY).count() == 1
    assert not queries.list_office_holders(town.committee, date(2026, 11, 25)).exists()

    with pytest.raises(Refusal):
        end_office_term(office=town.head, by=town.secretary, now=NOW)

    # The database also refuses an office, or a membership, that ends before it starts.
    person = add_person(name="某人", place=town.gh, by=SYSTEM, now=NOW)
    backwards_term = {"group": town.committee, "person": person, "starts_on": TODAY, "ends_on": date(2026, 1, 1)}
    with pytest.raises(IntegrityError), transaction.atomic():
        Office.objects.create(title="x", holder_name="x", **backwards_term)
    with pytest.raises(IntegrityError), transaction.atomic():
        Membership.objects.create(**backwards_term)


def test_dissolving_a_group_ends_its_memberships_and_offices(town, wang):
    add_group_member(group=town.committee, person=wang, on=date(2026, 1, 1), by=SYSTEM, now=NOW)
    dissolve_group(group=town.committee, by=town.secretary, now=NOW)

    assert Membership.objects.get().ends_on == Office.objects.get().ends_on == TODAY

    # A dissolved group cannot be dissolved again, and takes no members or officers.
    with pytest.raises(Refusal):
        dissolve_group(group=town.committee, by=SYSTEM, now=NOW)
    with pytest.raises(Refusal):
        add_group_member(group=town.committee, person=wang, by=SYSTEM, now=NOW)

    dissolved_committee = Group.objects.get(pk=town.committee.pk)
    with pytest.raises(Refusal):
        appoint_to_office(
            group=dissolved_committee, title="x", holder_name="y", starts_on=date(2027, 1, 1), by=SYSTEM, now=NOW
        )
