"""The nightly job tells SQLite how large its tables are."""

from __future__ import annotations

from datetime import UTC, datetime

import pytest
from django.contrib.sessions.models import Session
from django.db import connection

from mulin.core import jobs
from mulin.core.gate import SYSTEM
from mulin.core.jobs.running import run_next_job
from mulin.core.records import retention_job

pytestmark = [pytest.mark.django_db, pytest.mark.once]

NOW = datetime(2026, 3, 2, 18, tzinfo=UTC)


def run_night_with_sessions(count: int) -> None:
    Session.objects.all().delete()
    Session.objects.bulk_create(Session(session_key=str(number), expire_date=NOW) for number in range(count))

    jobs.enqueue_job(retention_job.NAME, by=SYSTEM, now=NOW)
    while run_next_job(lambda: NOW):
        pass


def list_statistics(table: str) -> list[str]:
    with connection.cursor() as cursor:
        cursor.execute("SELECT stat FROM sqlite_stat1 WHERE tbl = %s ORDER BY stat", [table])
        return [stat for (stat,) in cursor.fetchall()]


def test_a_large_table_is_analysed_each_night_and_an_empty_one_is_declared_small():
    run_night_with_sessions(1200)
    assert list_statistics("django_session") == ["1200 1", "1200 1200"]

    run_night_with_sessions(1500)
    assert list_statistics("django_session") == ["1500 1", "1500 1500"]
    assert list_statistics("press_permit") == ["1000"]


def test_a_new_installation_gets_no_statistics():
    run_night_with_sessions(3)

    assert "sqlite_stat1" not in connection.introspection.table_names()
