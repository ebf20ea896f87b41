"""Two records of one person are made one and taken apart again."""

from __future__ import annotations

from typing import Any

import pytest
from django.apps import apps
from django.db import connection
from django.http import Http404
from django.test.utils import CaptureQueriesContext

from mulin.core.access.actions.cards import issue_neighbour_card, sign_in_by_card
from mulin.core.access.viewers import build_login_viewer
from mulin.core.gate import SYSTEM
from mulin.core.people import actions, merging, personal_data, queries
from mulin.core.people.models import Merge, Person
from mulin.core.records import checks
from mulin.core.records.models import Entry
from mulin.core.refusals import Refusal
from tests.core.street_setup import NOW, TODAY, build, later, make_viewer, sign_in_with_role

pytestmark = pytest.mark.django_db
REGISTER_MODELS = {
    "records.Entry",
    "records.Chain",
    "records.Thread",
    "records.Series",
    "records.Findable",
    "sessions.Session",
}


@pytest.fixture
def town():
    return build()


def add_resident(town, name="王桂芳", at=None, **options):
    return actions.add_person(name=name, place=at or town.door, by=SYSTEM, now=NOW, **options)


def dump_tables() -> dict[str, list[Any]]:
    """Every row of every table but the register, and but what the journal keeps of acts that were undone."""
    models = [model for model in apps.get_models(include_auto_created=True) if model._meta.label not in REGISTER_MODELS]
    tables = {model._meta.label: list(model._base_manager.order_by("pk").values()) for model in models}
    tables["people.Change"] = [row for row in tables["people.Change"] if row["undone_id"] is None]
    standing_edit_ids = {row["edit_id"] for row in tables["people.Change"]}
    tables["people.Edit"] = [row for row in tables["people.Edit"] if row["id"] in standing_edit_ids]
    return tables


def merge_records(keep, other, by=SYSTEM, **options):
    """Merge two records. The option `taken` names the fields whose values come from `other` instead of `keep`."""
    return actions.merge_people(keep=keep, other=other, by=by, now=NOW, **options)


def unmerge_record(other, by=SYSTEM):
    return actions.unmerge_people(merge=Merge.objects.get(other=other), by=by, now=later(hours=1))


def test_rows_are_moved_in_one_update(town):
    for name in ("王一", "王二", "王三"):
        add_resident(town, name)
    residents = Person.objects.filter(name__in=["王一", "王二", "王三"])

    with CaptureQueriesContext(connection) as captured:
        merging.update_with_undo(steps=[], rows=residents, values={"birth_year": 1950})

    assert sum(query["sql"].startswith("UPDATE") for query in captured) == 1
    assert [resident.birth_year for resident in residents] == [1950, 1950, 1950]


def list_person_foreign_keys() -> set[str]:
    """Every foreign key to a person, as `app.Model.field`."""
    return {
        f"{model._meta.label}.{field.name}"
        for model in apps.get_models(include_auto_created=True)
        for field in model._meta.concrete_fields
        if field.is_relation and field.related_model is Person
    }


def test_every_foreign_key_to_a_person_says_what_merging_does():
    declared_fields = [name for rule in merging.list_merge_rules() for name in (*rule.moves, *rule.stays)]
    assert not list_person_foreign_keys() - set(declared_fields), (
        "say in the package's merging.py whether it moves to the kept record"
    )
    assert not set(declared_fields) - list_person_foreign_keys(), "a part names a field that points at nobody"
    assert len(declared_fields) == len(set(declared_fields))


def test_merged_record_has_the_data_of_both(town):
    original = add_resident(town, phone="13800001234")
    duplicate = add_resident(town, "王桂芬", at=town.at("4-302"), birth_year=1944)
    actions.record_consent(person=duplicate, purpose="photo", wording="可以", by=SYSTEM, now=NOW)
    merged_person = merge_records(original, duplicate, by=town.secretary, taken=["home"])

    assert (merged_person.name, merged_person.phone, merged_person.birth_year) == ("王桂芳", "13800001234", 1944)
    assert merged_person.place.name == "4幢302"
    assert list(Person.objects.all()) == [original]
    assert original.consents.get().wording == "可以"
    assert duplicate.consents.count() == 0
    assert not queries.search_people("王桂芬", viewer=town.secretary)

    entry = Entry.objects.get(verb="people.merged")
    assert str(original.uuid) in entry.payload
    assert str(duplicate.uuid) in entry.payload
    assert "王" not in entry.payload


def test_taking_apart_gives_the_same_rows_as_before(town):
    original = add_resident(town, phone="13800001234")
    duplicate = add_resident(town, "王桂芬", at=town.at("4-302"), birth_year=1944)
    son = add_resident(town, "王小明")
    for person in (original, duplicate):
        actions.record_consent(person=person, purpose="photo", wording="可以", by=SYSTEM, now=NOW)
        actions.create_delegation(
            principal=person, delegate=son, purposes=["voice"], starts_on=TODAY, by=SYSTEM, now=NOW
        )
        card = issue_neighbour_card(person, by=SYSTEM, now=NOW, pin="739146")
        sign_in_by_card(card.card, pin="739146", now=NOW)

    actions.withdraw_consent(person=duplicate, purpose="photo", by=SYSTEM, now=later(minutes=1))
    tables_before = dump_tables()
    merge_records(original, duplicate, taken=["name", "home", "phone"])

    assert dump_tables() != tables_before

    unmerge_record(duplicate)
    assert dump_tables() == tables_before
    assert not list(checks.run_integrity_checks())


def test_both_cards_open_one_login_after_a_merge(town):
    original = add_resident(town)
    duplicate = add_resident(town, "王桂芬")
    cards = [issue_neighbour_card(person, by=SYSTEM, now=NOW, pin="739146").card for person in (original, duplicate)]
    kept_login, closed_login = (sign_in_by_card(card, pin="739146", now=NOW) for card in cards)

    merge_records(original, duplicate)

    for card in cards:
        card.refresh_from_db()
        login = sign_in_by_card(card, pin="739146", now=NOW)
        assert login == kept_login

    closed_login.refresh_from_db()
    assert not closed_login.is_active
    assert build_login_viewer(closed_login, today=TODAY).person == str(original.uuid)


def test_merging_and_unmerging_need_permission_for_both_records(town):
    original = add_resident(town)
    duplicate = add_resident(town, "王桂芬")
    other_communitys_person = add_resident(town, "王桂芬", at=town.at("6组1号", town.yx))
    with pytest.raises(Http404):
        merge_records(original, other_communitys_person, by=town.worker)

    with pytest.raises(Http404):
        merge_records(original, duplicate, by=town.stranger)

    merge_records(original, duplicate, by=town.worker)
    with pytest.raises(Http404):
        unmerge_record(duplicate, by=town.stranger)

    unmerge_record(duplicate, by=town.worker)
    assert Person.objects.filter(pk=duplicate.pk).exists()


def test_impossible_merges_are_refused_with_the_reason(town):
    original = add_resident(town)
    duplicate = add_resident(town, "王桂芬")
    third = add_resident(town, "王桂花")
    with pytest.raises(Refusal, match="同一份档案"):
        merge_records(original, original)

    actions.create_delegation(
        principal=original, delegate=third, purposes=["voice"], starts_on=TODAY, by=SYSTEM, now=NOW
    )
    with pytest.raises(Refusal, match="委托"):
        merge_records(original, third)

    merge_records(original, duplicate)
    with pytest.raises(Refusal, match="已与其他档案合并"):
        merge_records(original, duplicate)

    with pytest.raises(Refusal, match="已与其他档案合并"):
        merge_records(third, duplicate)


def test_a_chain_is_taken_apart_in_turn(town):
    original, duplicate, third = (add_resident(town, name) for name in ("王桂芳", "王桂芬", "王桂花"))
    actions.record_consent(person=third, purpose="photo", wording="可以", by=SYSTEM, now=NOW)
    tables_before = dump_tables()
    merge_records(duplicate, third)
    merge_records(original, duplicate)

    assert original.consents.count() == 1
    assert {row.pk for row in personal_data.list_records_of_person(original)} == {original.pk, duplicate.pk, third.pk}

    with pytest.raises(Refusal, match="先撤销最近一次合并"):
        unmerge_record(third)

    unmerge_record(duplicate)
    unmerge_record(third)
    assert dump_tables() == tables_before


def test_what_came_since_stays_with_the_kept_record(town):
    original = add_resident(town)
    duplicate = add_resident(town, "王桂芬", phone="13800001234")
    merge_records(original, duplicate)
    actions.record_consent(person=original, purpose="photo", wording="可以", by=SYSTEM, now=NOW)
    actions.update_person(person=original, name="王桂芳", phone="13900001234", birth_year=None, by=SYSTEM, now=NOW)
    unmerge_record(duplicate)
    original.refresh_from_db()

    assert original.phone == "13900001234"
    assert original.consents.count() == 1
    assert duplicate.phone == "13800001234"
    assert duplicate.consents.count() == 0


def test_her_copy_holds_both_and_erasure_forgets_both(town):
    original = add_resident(town)
    duplicate = add_resident(town, "王桂芬")

    # An open erasure request stands in the way of a merge.
    erasure_request = actions.create_data_request(
        person=duplicate, kind="erasure", proof="identity", by=town.secretary, now=NOW
    )
    with pytest.raises(Refusal, match="删除申请"):
        merge_records(original, duplicate)

    # After the merge, her copy of her data holds both records.
    actions.refuse_data_request(request=erasure_request, reason="先并起来", by=town.secretary, now=NOW)
    merge_records(original, duplicate)
    text = str([row.text for part in personal_data.collect_personal_data(original) for row in part.rows])

    assert "王桂芳" in text
    assert "王桂芬" in text

    # Erasure removes both records and the merge.
    erasure_request = actions.create_data_request(
        person=original, kind="erasure", proof="identity", by=town.secretary, now=NOW
    )
    actions.grant_erasure_request(request=erasure_request, by=SYSTEM, now=NOW)
    assert not Person.records.exists()
    assert not Merge.objects.exists()

    newcomer = add_resident(town)
    with pytest.raises(Http404):
        merge_records(original, newcomer)


def test_the_record_that_was_erased_is_not_merged(town):
    original = add_resident(town)
    duplicate = add_resident(town, "王桂芬")
    Person.records.filter(pk=duplicate.pk).delete()
    with pytest.raises(Http404):
        merge_records(original, duplicate)


def test_with_two_homes_both_communities_find_her(town):
    second_home = town.at("6-1", town.yx)
    kept_person = add_resident(town, phone="13800001234")
    duplicate = add_resident(town, at=second_home, phone="13800001234")
    other_worker = sign_in_with_role("worker", town.yx)

    # Merged with one home.
    merge_records(kept_person, duplicate)

    assert other_worker.get(f"/desk/people/{kept_person.uuid}/").status_code == 404, "she has moved from there"

    # Merged with two homes.
    unmerge_record(duplicate)
    merge_records(kept_person, duplicate, two_homes=True)
    page = other_worker.get(f"/desk/people/{kept_person.uuid}/").content.decode()
    assert "第二住址：" in page
    assert "编辑档案" not in page
    assert kept_person.name in other_worker.get("/desk/people/").content.decode()

    other_viewer = make_viewer("worker", town.yx)
    lookup = actions.find_or_add_person(name="王桂芳", place=second_home, by=other_viewer, now=NOW)
    assert (lookup.person, lookup.added) == (kept_person, False)
    assert queries.list_residents_by_name("王桂芳", town.gh.path).get() == kept_person

    # Merged again, into a third record.
    third = add_resident(town, at=town.at("4-302"))
    merge_records(third, kept_person)
    assert other_worker.get(f"/desk/people/{third.uuid}/").status_code == 200, "her second home goes with her"

    # Taken apart.
    unmerge_record(kept_person)
    unmerge_record(duplicate)
    assert other_worker.get(f"/desk/people/{kept_person.uuid}/").status_code == 404
