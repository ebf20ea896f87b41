"""Form setups that an earlier release stored."""

from __future__ import annotations

from importlib import import_module
from types import SimpleNamespace

import pytest
from django.apps import apps
from django.db import connection
from django.utils import timezone

from mulin.apps.sheets.models import RememberedForm
from mulin.apps.sheets.rules.setup import FormSetup, SlotAssignment


@pytest.mark.django_db
def test_columns_that_ask_rural_or_urban_move_from_hukou_to_hukou_area() -> None:
    """The fact "hukou" once held both whether a registration is local and whether it is rural. The latter has moved.

    A column's `codes`, which a worker confirmed, show which of the two it asks. Without codes, its heading decides.
    """
    slots = {
        "基本信息/户口性质": SlotAssignment("fact:hukou"),
        "户籍类别": SlotAssignment("fact:hukou", codes={"农业户口": "1-农业", "流动人口": ""}),
        "户口类型": SlotAssignment("fact:hukou", codes={"本地户籍": "01"}),
        "人口类型": SlotAssignment("fact:hukou"),
        "户籍地址": SlotAssignment("fact:hukou_address"),
    }
    RememberedForm.objects.create(title="参保名册", setup=FormSetup(slots=slots).to_json(), saved_at=timezone.now())
    migration = import_module("mulin.apps.sheets.migrations.0002_rural_or_urban_columns")

    migration.follow_rural_and_urban(apps, SimpleNamespace(connection=connection))

    migrated = FormSetup.from_json(RememberedForm.objects.get().setup).slots
    assert {heading: slot.source for heading, slot in migrated.items()} == {
        "基本信息/户口性质": "fact:hukou_area",  # this heading means rural or urban
        "户籍类别": "fact:hukou_area",  # it has a code for 农业户口 (rural)
        "户口类型": "fact:hukou",  # its code for 本地户籍 (local) outweighs the heading
        "人口类型": "fact:hukou",  # neither codes nor such a heading
        "户籍地址": "fact:hukou_address",  # another fact
    }
    assert migrated["户籍类别"].codes == {"农业户口": "1-农业", "流动人口": ""}
