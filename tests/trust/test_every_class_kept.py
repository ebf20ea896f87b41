"""Every class of data there is, on the first day that something of it is due: that goes, the rest stays as it was.

A new app joins by naming its classes (`retention.register`).
"""

from __future__ import annotations

from datetime import datetime, timedelta
from typing import Any

import pytest
from django.db.models import Model
from django.utils import timezone

from mulin.core.access.actions import seal_pending_access_log
from mulin.core.records import checks, retention
from mulin.core.records.retention import RetentionCategory
from tests.trust.crawler import SOAK, WALK, Ground

pytestmark = [pytest.mark.django_db, WALK]
YEARS = timedelta(days=40_000)
Row = tuple[type[Any], Any]


def due(kept: RetentionCategory, now: datetime, **more: int) -> set[Row]:
    """Rows, and files that wait for a decision."""
    return {
        (type(row), row.pk if isinstance(row, Model) else row.uuid)
        for row in retention.list_expired_rows(kept, now=now, **more)
    }


def first_day(kept: RetentionCategory, now: datetime) -> datetime | None:
    """When the oldest of it is due."""
    early = -YEARS.days
    late = YEARS.days
    if not due(kept, now + YEARS):
        return None
    while early < late:
        middle = (early + late) // 2
        early, late = (early, middle) if due(kept, now + timedelta(days=middle)) else (middle + 1, late)
    return now + timedelta(days=early)


def rows(of: set[Row]) -> dict[Row, tuple[object, ...]]:
    """Every row of the tables these lie in."""
    models = {model for model, _key in of if issubclass(model, Model)}
    return {(model, row["pk"]): tuple(row.values()) for model in models for row in _values(model)}


def _values(model: type[Model]) -> Any:
    return model._default_manager.values("pk", *(field.attname for field in model._meta.concrete_fields))


def test_what_is_due_goes_and_nothing_else(ground: Ground) -> None:
    now = timezone.now()
    seen = []
    seal_pending_access_log(now=now + timedelta(hours=2))
    for kept in retention.list_data_categories():
        day = first_day(kept, now)
        if day is None:
            continue
        seen.append((kept, day))
        with ground.undone():
            going = due(kept, day)
            assert not due(kept, day, days=kept.days + 2), f"{kept.name}: a longer rule keeps it"
            before = rows(going)
            gone = 0
            while went := retention.delete_expired_batch(kept, now=day):
                gone += went
            assert gone >= len(going), kept.name
            assert not due(kept, day), kept.name
            after = rows(going)
            others = before.keys() - going
            assert {row: before[row] for row in others} == {row: after.get(row) for row in others}, kept.name
            assert not SOAK or list(checks.run_integrity_checks()) == [], kept.name
    assert len(seen) > len(retention.list_data_categories()) / 2, "the samples hold too little"
    with ground.undone():  # one verification for all classes
        for kept, day in seen:
            while retention.delete_expired_batch(kept, now=day):
                pass
        assert list(checks.run_integrity_checks()) == []
