"""Servers and streets on one PostgreSQL: who may start, when the night begins, and what they hear of each other."""

from __future__ import annotations

import shutil
from collections.abc import Iterator
from datetime import datetime, timedelta
from pathlib import Path
from select import select
from typing import Any

import psycopg
import pytest
from django.core.cache import cache
from django.core.exceptions import ImproperlyConfigured
from django.db import connection, connections

from mulin.core.dates import ZONE
from mulin.core.db import shared_cache
from mulin.core.jobs.models import Job
from mulin.core.practices import state
from mulin.operations import nightly
from mulin.operations.serving import peer_checks
from mulin.operations.storage_settings import build_storage_settings

pytestmark = pytest.mark.both_databases

# Returns a number that must change whenever a feature is switched on or off, so that a process reloads its switches.
# It is taken at import, because tests/conftest.py replaces the function.
READ_VERSION = state._read_feature_switch_version
STORE = {
    "MULIN_S3_ENDPOINT": "https://store.example.cn",
    "MULIN_S3_BUCKET": "mulin",
    "MULIN_S3_ACCESS_KEY": "k",
    "MULIN_S3_SECRET_KEY": "s",
}


@pytest.fixture
def own_connection(transactional_db: None) -> Iterator[None]:
    """Locks and subscriptions end with the test."""
    yield
    connection.close()


@pytest.mark.parametrize(
    ("change", "named"),
    [
        ({"MULIN_S3_BUCKET": ""}, "also needs MULIN_S3_BUCKET"),
        ({"MULIN_S3_BUKET": "mulin"}, "Unknown setting MULIN_S3_BUKET"),
        ({"MULIN_S3_ENDPOINT": "store.example.cn"}, "MULIN_S3_ENDPOINT is not valid"),
        ({"MULIN_S3_PREFIX": "../other"}, "MULIN_S3_PREFIX is not valid"),
        ({"MULIN_S3_SECRET_KEY": "ａｂ"}, "MULIN_S3_SECRET_KEY contains a space"),
    ],
)
def test_a_wrong_setting_of_the_store_is_named(change: dict[str, str], named: str) -> None:
    with pytest.raises(ImproperlyConfigured, match=named):
        build_storage_settings(STORE | change)


@pytest.mark.django_db
def test_a_nightly_job_is_asked_for_once_at_the_streets_minute(settings: Any) -> None:
    settings.MULIN_NIGHT_MINUTE = 21
    due = datetime(2026, 12, 16, 3, 21, tzinfo=ZONE)
    counts = []
    for now in (due - timedelta(seconds=1), due, due, due + timedelta(hours=5)):
        nightly.queue_due_nightly_jobs(now)
        counts.append(Job.objects.filter(kind="verify").count())

    assert counts == [0, 1, 1, 1]


@pytest.mark.postgresql
@pytest.mark.django_db
def test_sixty_streets_of_one_database_begin_the_night_at_sixty_minutes() -> None:
    """A street waits 7 minutes, modulo 60, for each older schema that has a `records_chain` table.

    Every installation has that table, so an empty one stands for a street. As 7 and 60 share no factor, sixty streets
    all get different minutes.
    """
    delays = []
    with connection.cursor() as cursor:
        for number in range(60):
            cursor.execute(f"CREATE SCHEMA s{number}; CREATE TABLE s{number}.records_chain ()")
        for number in range(60):
            cursor.execute(f"SET LOCAL search_path = s{number}")
            delays.append(nightly.compute_nightly_delay())
    assert sorted(delays) == [timedelta(minutes=minute) for minute in range(60)]


def join_as_another_server() -> str:
    """Let a new worker join the servers; return its complaint, or an empty string.

    A server counts as running while it holds a lock in the database. That lock belongs to Django's connection, so every
    worker that has joined keeps running until the test closes the connection.
    """
    return peer_checks.WorkerPresence().join_servers()


@pytest.mark.postgresql
@pytest.mark.usefixtures("own_connection")
def test_a_second_server_needs_the_folder_and_the_key_of_the_first(settings: Any, tmp_path: Path) -> None:
    shared_folder = settings.MEDIA_ROOT
    key = settings.SECRET_KEY

    for _server in range(2):
        complaint = join_as_another_server()
        assert complaint == ""

    settings.SECRET_KEY = "another"
    complaint = join_as_another_server()
    assert "a different MULIN_SECRET_KEY" in complaint

    settings.SECRET_KEY = key
    settings.MEDIA_ROOT = tmp_path / "own"
    complaint = join_as_another_server()
    assert f"does not share the files in {tmp_path}/own" in complaint

    # With no other server running, one with a folder of its own may start, and it needs nothing from the old folder.
    shutil.rmtree(shared_folder)
    connection.close()  # the others stop
    complaint = join_as_another_server()
    assert complaint == ""


@pytest.mark.postgresql
@pytest.mark.usefixtures("own_connection")
@pytest.mark.parametrize(("channel", "cached_value"), [("mulin_cache", None), ("mulin_practices", "old")])
def test_a_process_hears_of_dropped_values_and_of_switches_on_one_connection(
    channel: str, cached_value: str | None
) -> None:
    """A notification on "mulin_cache" drops the cached value that it names, and one on "mulin_practices" does not.

    The version is a count of all notifications that the connection has received, so it rises on either channel.
    """
    connection.ensure_connection()
    shared_cache._start_cache_invalidation_listener(connections["default"])
    version_before = READ_VERSION()
    cache.set("calendar", "old")
    parameters = connection.get_connection_params()
    with psycopg.connect(**parameters) as other_connection:
        other_connection.execute("SELECT pg_notify(%s, 'calendar')", [channel])
    readable, _writable, _failed = select([connection.connection.fileno()], [], [], 120)
    assert readable, "the notification arrives"

    shared_cache.apply_pending_cache_invalidations()
    assert cache.get("calendar") == cached_value
    assert READ_VERSION() > version_before
