"""The demo's units have their matters, so that a fresh demo is no list of calls."""

from __future__ import annotations

from typing import Any

import pytest

from mulin.apps.voice.models import Dispatch
from mulin.core.access.models import Login
from mulin.demo.dispatches import settle_unanswered_dispatches
from tests.apps.voice.test_dispatches import assign
from tests.world import NOON, build_world, later


@pytest.mark.django_db
def test_only_todays_newest_dispatch_waits_for_its_call(time_machine: Any) -> None:
    world = build_world()
    Login.objects.filter(group=world.water).update(is_active=False)
    for moment, unit in ((NOON, world.property), (later(days=1), world.water), (later(days=1), world.property)):
        time_machine.move_to(moment, tick=False)
        assign(world, unit)

    settle_unanswered_dispatches(later(days=1, hours=1))
    assert list(Dispatch.objects.order_by("pk").values_list("proof", flat=True)) == ["opened", "told", ""]
