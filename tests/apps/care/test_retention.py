"""Assessments are welfare papers, which no nightly job destroys."""

from __future__ import annotations

import pytest

from mulin.apps.care.models import Assessment
from mulin.core.people.actions.moves import record_departure
from mulin.core.records import retention
from tests.apps.care.town import record_need
from tests.world import NOON, World, later

pytestmark = pytest.mark.django_db


def test_assessments_wait_thirty_years_and_then_for_appraisal(world: World) -> None:
    for risk in (1, 2):
        record_need(world.wang, world.worker, risk=risk)
    record_departure(person=world.wang, by=world.worker, now=NOON)
    list(retention.delete_all_expired(now=later(days=11_000)))

    assert Assessment.objects.count() == 2

    category = retention.find_retention_category("care.assessments")
    thirty_years_in_days = 10_958
    assert len(retention.list_expired_rows(category, now=later(days=thirty_years_in_days))) == 0
    assert len(retention.list_expired_rows(category, now=later(days=thirty_years_in_days + 1))) == 2
