"""One declaration gives a column of `Person` its form, import, undo, merge, data copy and mask."""

from __future__ import annotations

import pytest
from django.urls import reverse

from mulin.core.gate import SYSTEM
from mulin.core.people import actions, facts
from mulin.core.people.declarations.personal_data import _list_person_data
from mulin.core.people.facts import catalogue
from mulin.core.people.models import Person
from mulin.operations.backup import keys_file
from tests.core.imports.import_runner import import_rows, undo_last_import
from tests.core.street_setup import NOW, build, sign_in_with_role

pytestmark = pytest.mark.django_db
COLUMN = "source_list"  # a text column that is no personal detail; it stands in for a new one


@pytest.fixture
def town():
    workplace = facts.build_detail_fact(COLUMN, "原工作单位", ("原工作单位",), key="workplace")
    with catalogue._facts.override({workplace.key: workplace}):
        yield build()


def add_resident(town, workplace=""):
    person = actions.add_person(name="王桂芳", place=town.door, by=SYSTEM, now=NOW)
    Person.objects.filter(pk=person.pk).update(**{COLUMN: workplace})
    return Person.objects.get(pk=person.pk)


def read_workplace(person):
    return Person.objects.values_list(COLUMN, flat=True).get(pk=person.pk)


def test_new_detail_is_edited_and_shown_on_the_record(town):
    person = add_resident(town)
    worker = sign_in_with_role("worker", town.gh)

    response = worker.post(reverse("people:particulars", args=[person.uuid]), {COLUMN: " 第二棉纺厂 "})

    assert response.status_code == 302
    assert read_workplace(person) == "第二棉纺厂"
    page = worker.get(reverse("people:person", args=[person.uuid])).text
    assert "原工作单位" in page
    assert "第二棉纺厂" in page


def test_new_detail_is_imported_and_the_import_undone(town):
    person = add_resident(town, "第一棉纺厂")

    import_rows("people", f"姓名,门牌,原工作单位\n王桂芳,{town.door.name},第二棉纺厂\n", community=town.gh)
    assert read_workplace(person) == "第二棉纺厂"

    undo_last_import()
    assert read_workplace(person) == "第一棉纺厂"


def test_merge_keeps_a_new_detail_that_only_the_other_record_has(town):
    kept_person = add_resident(town)
    duplicate = add_resident(town, "第二棉纺厂")

    actions.merge_people(keep=kept_person, other=duplicate, by=town.worker, now=NOW)

    assert read_workplace(kept_person) == "第二棉纺厂"


def test_new_detail_is_in_the_residents_copy_and_erased_in_backups(town):
    person = add_resident(town, "第二棉纺厂")

    assert ("原工作单位", "第二棉纺厂") in [(row.what, row.text) for row in _list_person_data(person)]
    assert keys_file._list_erasable_columns("people.Person") == ["phone", "ethnicity", "hukou_address", COLUMN]
