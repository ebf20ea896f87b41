"""Two records of one person are made one and taken apart again."""

from __future__ import annotations

from typing import Any

import pytest
from django.apps import apps
from django.http import Http404

from mulin.core.access.actions.cards import issue_neighbour_card, sign_in_by_card
from mulin.core.access.viewers import build_login_viewer
from mulin.core.gate import SYSTEM
from mulin.core.people import actions, merging, personal_data, queries
from mulin.core.people.models import Merge, Person
from mulin.core.records import checks
from mulin.core.records.models import Entry
from mulin.core.refusals import Refusal
from tests.core.street_setup import NOW, TODAY, build, client, later, viewer

pytestmark = pytest.mark.django_db
LOG = {"records.Entry", "records.Chain", "records.Thread", "records.Series", "records.Findable", "sessions.Session"}


@pytest.fixture
def town():
    return build()


def add(town, name="王桂芳", at=None, **more):
    return actions.add_person(name=name, place=at or town.door, by=SYSTEM, now=NOW, **more)


def everything() -> dict[str, list[Any]]:
    """Every row of every table but the register."""
    models = [model for model in apps.get_models(include_auto_created=True) if model._meta.label not in LOG]
    return {model._meta.label: list(model._base_manager.order_by("pk").values()) for model in models}


def merge(keep, other, by=SYSTEM, **more):
    return actions.merge_people(keep=keep, other=other, by=by, now=NOW, **more)


def apart(other, by=SYSTEM):
    return actions.unmerge_people(merge=Merge.objects.get(other=other), by=by, now=later(hours=1))


def pointing() -> set[str]:
    """Every foreign key to a person, as `app.Model.field`."""
    return {
        f"{model._meta.label}.{field.name}"
        for model in apps.get_models(include_auto_created=True)
        for field in model._meta.concrete_fields
        if field.is_relation and field.related_model is Person
    }


def test_every_foreign_key_to_a_person_says_what_merging_does():
    said = [name for part in merging.list_merge_rules() for name in (*part.moves, *part.stays)]
    assert not pointing() - set(said), "say in the package's merging.py whether it moves to the kept record"
    assert not set(said) - pointing(), "a part names a field that points at nobody"
    assert len(said) == len(set(said))


def test_one_is_left_and_has_what_both_had(town):
    one = add(town, phone="13800001234")
    two = add(town, "王桂芬", at=town.at("4-302"), birth_year=1944)
    actions.record_consent(person=two, purpose="photo", wording="可以", by=SYSTEM, now=NOW)
    kept = merge(one, two, by=town.secretary, taken=["home"])
    assert [kept.name, kept.phone, kept.birth_year, kept.place.name] == ["王桂芳", "13800001234", 1944, "4幢302"]
    assert list(Person.objects.all()) == [one]
    assert [one.consents.get().wording, two.consents.count()] == ["可以", 0]
    assert not queries.search_people("王桂芬", viewer=town.secretary)
    entry = Entry.objects.get(verb="people.merged")
    assert str(one.uuid) in entry.payload
    assert str(two.uuid) in entry.payload
    assert "王" not in entry.payload


def test_taking_apart_gives_the_same_rows_as_before(town):
    one = add(town, phone="13800001234")
    two = add(town, "王桂芬", at=town.at("4-302"), birth_year=1944)
    son = add(town, "王小明")
    for her in (one, two):
        actions.record_consent(person=her, purpose="photo", wording="可以", by=SYSTEM, now=NOW)
        actions.create_delegation(principal=her, delegate=son, purposes=["voice"], starts_on=TODAY, by=SYSTEM, now=NOW)
        card = issue_neighbour_card(her, by=SYSTEM, now=NOW, pin="739146")
        sign_in_by_card(card.card, pin="739146", now=NOW)
    actions.withdraw_consent(person=two, purpose="photo", by=SYSTEM, now=later(minutes=1))
    before = everything()
    merge(one, two, taken=["name", "home", "phone"])
    assert everything() != before
    apart(two)
    assert everything() == before
    assert not list(checks.run_integrity_checks())


def test_both_cards_open_one_door(town):
    one = add(town)
    two = add(town, "王桂芬")
    cards = [issue_neighbour_card(her, by=SYSTEM, now=NOW, pin="739146").card for her in (one, two)]
    old = [sign_in_by_card(card, pin="739146", now=NOW) for card in cards]
    merge(one, two)
    for card in cards:
        card.refresh_from_db()
        assert sign_in_by_card(card, pin="739146", now=NOW) == old[0]
    old[1].refresh_from_db()
    assert not old[1].is_active
    assert build_login_viewer(old[1], today=TODAY).person == str(one.uuid)


def test_who_may(town):
    one = add(town)
    two = add(town, "王桂芬")
    far = add(town, "王桂芬", at=town.at("6组1号", town.yx))
    with pytest.raises(Http404):
        merge(one, far, by=town.worker)
    with pytest.raises(Http404):
        merge(one, two, by=town.stranger)
    merge(one, two, by=town.worker)
    with pytest.raises(Http404):
        apart(two, by=town.stranger)
    apart(two, by=town.worker)


def test_what_cannot_be_merged_is_said(town):
    one = add(town)
    two = add(town, "王桂芬")
    three = add(town, "王桂花")
    with pytest.raises(Refusal, match="同一份档案"):
        merge(one, one)
    actions.create_delegation(principal=one, delegate=three, purposes=["voice"], starts_on=TODAY, by=SYSTEM, now=NOW)
    with pytest.raises(Refusal, match="委托"):
        merge(one, three)
    merge(one, two)
    with pytest.raises(Refusal, match="已与其他档案合并"):
        merge(one, two)
    with pytest.raises(Refusal, match="已与其他档案合并"):
        merge(three, two)


def test_a_chain_is_taken_apart_in_turn(town):
    one, two, three = (add(town, name) for name in ("王桂芳", "王桂芬", "王桂花"))
    actions.record_consent(person=three, purpose="photo", wording="可以", by=SYSTEM, now=NOW)
    before = everything()
    merge(two, three)
    merge(one, two)
    assert one.consents.count() == 1
    assert {row.pk for row in personal_data.list_records_of_person(one)} == {one.pk, two.pk, three.pk}
    with pytest.raises(Refusal, match="先撤销较晚的合并"):
        apart(three)
    apart(two)
    apart(three)
    assert everything() == before


def test_what_came_since_stays_with_the_kept_record(town):
    one = add(town)
    two = add(town, "王桂芬", phone="13800001234")
    merge(one, two)
    actions.record_consent(person=one, purpose="photo", wording="可以", by=SYSTEM, now=NOW)
    actions.update_person(person=one, name="王桂芳", phone="13900001234", birth_year=None, by=SYSTEM, now=NOW)
    apart(two)
    one.refresh_from_db()
    assert [one.phone, two.phone] == ["13900001234", "13800001234"]
    assert [one.consents.count(), two.consents.count()] == [1, 0]


def test_her_copy_holds_both_and_erasure_forgets_both(town):
    one = add(town)
    two = add(town, "王桂芬")
    wish = actions.create_data_request(person=two, kind="erasure", proof="identity", by=town.secretary, now=NOW)
    with pytest.raises(Refusal, match="删除申请"):
        merge(one, two)
    actions.refuse_data_request(request=wish, reason="先并起来", by=town.secretary, now=NOW)
    merge(one, two)
    text = str([row.text for part in personal_data.collect_personal_data(one) for row in part.rows])
    assert "王桂芳" in text
    assert "王桂芬" in text
    wish = actions.create_data_request(person=one, kind="erasure", proof="identity", by=town.secretary, now=NOW)
    actions.grant_erasure_request(request=wish, by=SYSTEM, now=NOW)
    assert not Person.records.exists()
    assert not Merge.objects.exists()
    with pytest.raises(Http404):
        merge(one, add(town))


def test_the_record_that_was_erased_is_not_merged(town):
    one = add(town)
    two = add(town, "王桂芬")
    Person.records.filter(pk=two.pk).delete()
    with pytest.raises(Http404):
        merge(one, two)


def test_with_two_homes_both_communities_find_her(town):
    there = town.at("6-1", town.yx)
    keep = add(town, phone="13800001234")
    other = add(town, at=there, phone="13800001234")
    passer = client("worker", town.yx)
    merge(keep, other)
    assert passer.get(f"/desk/people/{keep.uuid}/").status_code == 404, "she has moved from there"
    apart(other)
    merge(keep, other, two_homes=True)
    page = passer.get(f"/desk/people/{keep.uuid}/").content.decode()
    assert "第二住址：" in page
    assert "编辑档案" not in page
    assert keep.name in passer.get("/desk/people/").content.decode()
    here = viewer("worker", town.yx)
    found = actions.find_or_add_person(name="王桂芳", place=there, by=here, now=NOW)
    assert (found.person, found.added) == (keep, False)
    assert queries.list_residents_by_name("王桂芳", town.gh.path).get() == keep
    third = add(town, at=town.at("4-302"))
    merge(third, keep)
    assert passer.get(f"/desk/people/{third.uuid}/").status_code == 200, "her second home goes with her"
    apart(keep)
    apart(other)
    assert passer.get(f"/desk/people/{keep.uuid}/").status_code == 404
