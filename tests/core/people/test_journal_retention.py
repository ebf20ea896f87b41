"""The journal's rows under retention, and those that were moved into it from an earlier version."""

from __future__ import annotations

from datetime import date
from importlib import import_module
from types import SimpleNamespace
from unittest.mock import MagicMock
from uuid import uuid4

import pytest
from django.apps import apps
from django.db import connection
from django.utils import timezone

from mulin.core.people.actions.marks import add_resident_mark
from mulin.core.people.changes import former_values
from mulin.core.people.models import Change, Edit
from tests.core.people.test_journal import act, get_door, move, read_changes, remove_expired
from tests.new_street import street as street  # noqa: PLC0414 - a fixture
from tests.roll_pages import get_person, open_record

pytestmark = pytest.mark.usefixtures("street")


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
    old_table = MagicMock()  # the table itself is gone
    old_table.objects.using().order_by.return_value = [
        SimpleNamespace(uuid=uuid4(), field=field, value=value, **shared) for field, value in stored.items()
    ]
    old_apps = SimpleNamespace(
        get_model=lambda app, name: old_table if name == "FormerValue" else apps.get_model(app, name)
    )
    migration = import_module("mulin.core.people.migrations.0019_former_values_into_journal")

    migration.move_former_values(old_apps, SimpleNamespace(connection=connection))

    assert Edit.objects.filter(source=Edit.Source.UPGRADE).count() == 1
    assert set(Change.objects.filter(edit__by="").values_list("on", "new", "new_place")) == {(None, "", None)}
    assert [row.key for row in former_values.list_former_values(former_values.select_replacing_changes())] == [
        "贺闵", get_door("103").path, "0123456789abcdef", "",
    ]  # fmt: skip
    page = open_record(street, "贺敏", "changes/")
    assert "日期不详 姓名 贺闵 未记录" in page.text
    assert "0123456789abcdef" not in page.text
    assert "撤销" not in page.text
