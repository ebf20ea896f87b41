"""The journal's rows under retention, and those that were moved into it from an earlier version."""

from __future__ import annotations

import json
from datetime import date
from importlib import import_module
from types import SimpleNamespace
from unittest.mock import MagicMock
from uuid import uuid4

import pytest
from django.apps import apps
from django.db import connection
from django.utils import timezone

from mulin.core.people import actions
from mulin.core.people.actions.marks import add_resident_mark
from mulin.core.people.changes import former_values
from mulin.core.people.models import Change, Edit, Merge
from tests.core.people.test_journal import act, get_door, move, read_changes, remove_expired
from tests.new_street import street as street  # noqa: PLC0414 - a fixture
from tests.roll_pages import get_person, open_record

pytestmark = pytest.mark.usefixtures("street")


def migrate_former_values(rows: list[SimpleNamespace]) -> None:
    old_table = MagicMock()  # the table itself is gone
    old_table.objects.using().order_by.return_value = rows

    def get_model(app: str, name: str):
        return old_table if name == "FormerValue" else apps.get_model(app, name)

    migration = import_module("mulin.core.people.migrations.0019_former_values_into_journal")
    migration.move_former_values(SimpleNamespace(get_model=get_model), SimpleNamespace(connection=connection))


def test_a_tags_history_goes_when_the_tag_does():
    act(add_resident_mark, person=get_person("贺敏"), kind="alone", ends_on=date(2024, 1, 1))
    assert len(read_changes("贺敏", "mark.alone")) == 1

    remove_expired("people.marks", days=0)

    assert read_changes("贺敏", "mark.alone") == []


def test_expired_changes_take_their_acts_along():
    move("贺敏", "103")

    remove_expired("people.former_values", days=733)

    assert (Change.objects.count(), Edit.objects.count()) == (0, 0)


def test_former_values_are_moved_with_nothing_added(street):
    person = get_person("贺敏")
    shared = {"person_id": person.pk, "replaced_at": timezone.now(), "by_hand": False}
    stored = {"name": "贺闵", "place_path": get_door("103").path, "phone": "0123456789abcdef", "mark.alone": ""}

    migrate_former_values(
        [SimpleNamespace(pk=0, uuid=uuid4(), field=field, value=value, **shared) for field, value in stored.items()]
    )

    assert Edit.objects.filter(source=Edit.Source.UPGRADE).count() == 1
    assert set(Change.objects.filter(edit__by="").values_list("on", "new", "new_place")) == {(None, "", None)}
    assert [row.key for row in former_values.list_former_values(former_values.select_replacing_changes())] == [
        "贺闵", get_door("103").path, "0123456789abcdef", "",
    ]  # fmt: skip
    page = open_record(street, "贺敏", "changes/")
    assert "日期不详 姓名 贺闵 未记录" in page.text
    assert "0123456789abcdef" not in page.text
    assert "撤销" not in page.text


def test_an_earlier_merge_that_moved_former_values_can_still_be_undone():
    kept = get_person("贺敏")
    other = act(actions.add_person, name="贺闵", place=kept.place)
    act(actions.merge_people, keep=kept, other=other)
    step = ["people.FormerValue", "person", str(kept.pk), [[str(other.pk), [7]]]]
    Merge.objects.update(steps=json.dumps([step, *json.loads(Merge.objects.get().steps)]))
    values = {"field": "name", "value": "贺明", "replaced_at": timezone.now(), "by_hand": True}

    migrate_former_values([SimpleNamespace(pk=7, uuid=uuid4(), person_id=kept.pk, **values)])
    assert [row["record"] for row in former_values.select_renamed_ids(["贺明"])] == [kept.pk]

    act(actions.unmerge_people, merge=Merge.objects.get())
    assert [row["record"] for row in former_values.select_renamed_ids(["贺明"])] == [other.pk]
