"""Every category of data, on the first day that something of it is due: that goes, the rest stays as it was.

A new app joins by naming its categories (`retention.register`). `ground` is the world of the page samples, and
`ground.undone()` rolls back what is done inside it. That world is slow to build, so the mark `WALK` keeps these tests
to the runs on PostgreSQL and to soak.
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


def list_due_rows(category: RetentionCategory, now: datetime, **options: int) -> set[Row]:
    """Return the type and the key of everything in the category that is due at `now`.

    Most items are model instances. An uploaded list that waits to be imported is a file instead, named by a `uuid`.
    """
    due_rows: set[Row] = set()
    for row in retention.list_expired_rows(category, now=now, **options):
        key = row.pk if isinstance(row, Model) else row.uuid
        due_rows.add((type(row), key))
    return due_rows


def find_first_due_day(category: RetentionCategory, now: datetime) -> datetime | None:
    """Return the first day on which any of it is due, by a binary search over the days before and after `now`."""
    early = -YEARS.days
    late = YEARS.days
    if not list_due_rows(category, now + YEARS):
        return None

    while early < late:
        middle = (early + late) // 2
        if list_due_rows(category, now + timedelta(days=middle)):
            late = middle
        else:
            early = middle + 1
    return now + timedelta(days=early)


def read_tables(due_rows: set[Row]) -> dict[Row, tuple[object, ...]]:
    """Every row of the tables these lie in."""
    models = {model for model, _key in due_rows if issubclass(model, Model)}
    return {(model, row["pk"]): tuple(row.values()) for model in models for row in _read_values(model)}


def _read_values(model: type[Model]) -> Any:
    return model._default_manager.values("pk", *(field.attname for field in model._meta.concrete_fields))


def test_what_is_due_goes_and_nothing_else(ground: Ground) -> None:
    now = timezone.now()
    due_categories = []
    # The access log expires by sealed hours, so it has nothing due until the current hour has been sealed.
    seal_pending_access_log(now=now + timedelta(hours=2))
    for category in retention.list_data_categories():
        day = find_first_due_day(category, now)
        if day is None:
            continue

        due_categories.append((category, day))
        with ground.undone():
            due_rows = list_due_rows(category, day)

            # `day` is the first day on which anything is due, so under a slightly longer period nothing is due yet.
            assert not list_due_rows(category, day, days=category.days + 2), f"{category.name}: a longer rule keeps it"

            # What is due goes. The count may be higher, as it can include the rows of other tables deleted by cascade.
            before = read_tables(due_rows)
            deleted_count = 0
            while batch_count := retention.delete_expired_batch(category, now=day):
                deleted_count += batch_count
            assert deleted_count >= len(due_rows), category.name
            assert not list_due_rows(category, day), category.name

            # The other rows of the tables in which the due rows lay are unchanged.
            after = read_tables(due_rows)
            other_rows = before.keys() - due_rows
            other_rows_before = {row: before[row] for row in other_rows}
            other_rows_after = {row: after.get(row) for row in other_rows}
            assert other_rows_before == other_rows_after, category.name
            if SOAK:
                assert list(checks.run_integrity_checks()) == [], category.name

    assert len(due_categories) > len(retention.list_data_categories()) / 2, "the samples hold too little"

    with ground.undone():  # one verification for all categories
        for category, day in due_categories:
            while retention.delete_expired_batch(category, now=day):
                pass
        assert list(checks.run_integrity_checks()) == []
