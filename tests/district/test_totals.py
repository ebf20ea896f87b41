"""The district's figures equal the street's own, over several months and with a merged matter."""

from __future__ import annotations

from datetime import UTC, datetime

import pytest
from django.test import Client
from django.utils import timezone

from mulin.apps.reports.queries.overview import Period, compute_overview
from mulin.apps.voice.actions import matter_merging
from mulin.apps.voice.models import Round
from mulin.core.access.actions import create_api_key
from mulin.core.gate import SYSTEM
from mulin.district import api_schemas
from mulin.district.models import Street
from mulin.district.totals import sum_street_figures
from tests.portal.api.sample_data import create_matter

OCTOBER, NOVEMBER, DECEMBER = (datetime(2026, month, 9, 2, tzinfo=UTC) for month in (10, 11, 12))


@pytest.fixture
def street(world, time_machine) -> Street:
    """A street as its district has read it: one matter in October, three in November, two in December.

    November's second matter is merged into its first.
    """
    numbers = []
    for moment, count in ((OCTOBER, 1), (NOVEMBER, 3), (DECEMBER, 2)):
        time_machine.move_to(moment, tick=False)
        numbers += [create_matter(world, f"{moment:%m} 月的路灯 {index}") for index in range(count)]
        if moment == NOVEMBER:
            matter_merging.merge_matters(
                number=numbers[2], into=numbers[1], by=world.worker, now=moment, reason="同一盏"
            )

    time_machine.move_to(datetime(2026, 12, 30, 2, tzinfo=UTC), tick=False)
    api_key = create_api_key(world.street, name="区里", scope="district.read", by=SYSTEM, now=timezone.now())
    response = Client(headers={"Authorization": f"Bearer {api_key.token}"}).get(f"{api_schemas.ROOT}/figures")
    return Street(name="百果街道", figures=response.text, added_at=timezone.now(), answered_at=timezone.now())


def sum_last_months(street: Street, span: int):
    months = [month.text for month in Period.ending_this_month(timezone.now(), span).months]
    return sum_street_figures([street], months, timezone.now())


@pytest.mark.parametrize(("span", "opened"), [(1, 2), (3, 5)])
def test_total_counts_only_the_months_of_the_period(world, street, span, opened):
    overview = compute_overview(world.clerk, span=span, now=timezone.now())

    assert sum_last_months(street, span).counts["opened"] == opened
    assert overview.sum_period("opened") == opened


def test_merged_matter_owes_no_answer_of_its_own(street):
    totals = sum_last_months(street, span=3)

    assert Round.objects.count() == 6
    assert [totals.sum_month(month, "answer_due") for month in ("2026-10", "2026-11", "2026-12")] == [1, 2, 2]
