"""An office holder may manage the group during the term of office."""

from __future__ import annotations

from datetime import date

from mulin.core.gate import ANONYMOUS, Viewer
from mulin.core.groups.models import Office
from mulin.core.groups.queries import list_groups_managed_by, may_manage_group
from tests.world import build_world


def test_an_office_counts_between_its_days_and_only_for_its_group(db):
    world = build_world()
    term = {"starts_on": date(2026, 3, 1), "ends_on": date(2026, 6, 30)}
    Office.objects.create(group=world.property, title="会长", person=world.wang, holder_name="王桂芳", **term)
    wang, li = (Viewer(ref="login:card", person=str(person.uuid)) for person in (world.wang, world.li))
    first_day = term["starts_on"]
    last_day = term["ends_on"]

    assert may_manage_group(wang, world.property, date(2026, 2, 28)) is False
    assert may_manage_group(wang, world.property, first_day) is True
    assert may_manage_group(wang, world.property, last_day) is True
    assert may_manage_group(wang, world.property, date(2026, 7, 1)) is False
    assert list(list_groups_managed_by(wang, first_day)) == [world.property]
    assert list(list_groups_managed_by(world.unit, first_day)) == [world.property]
    assert not list_groups_managed_by(li, first_day)
    assert not list_groups_managed_by(ANONYMOUS, first_day)

    world.property.ended_on = first_day
    world.property.save()
    assert not may_manage_group(wang, world.property, last_day)
