"""Fixtures that every test may use.

An import marked "settings first" stands inside its fixture so that Django's settings are loaded before it runs.
"""

from __future__ import annotations

import gc
import os
from collections.abc import Callable, Iterator
from datetime import datetime
from itertools import count
from pathlib import Path
from types import SimpleNamespace
from typing import TYPE_CHECKING, Any

import pytest
from django.core.signals import setting_changed
from django.dispatch import receiver
from pytest_django.plugin import DjangoDbBlocker

from tests.fast_hasher import use_quick_hasher
from tests.network_guard import block_outbound_connections

if TYPE_CHECKING:
    from tests.demo.fixed_demo import FixedDemo
    from tests.new_street import NewStreet
    from tests.saved_rows import RowsSaver, SavedRows
    from tests.snapshot import Snapshot

# `children/sitecustomize.py` shifts the clock when it is imported, which `tests/clock.py` has already done. Collecting
# its doctests would import it again and shift the clock twice.
collect_ignore = ["children"]


@pytest.fixture(scope="session")
def postgres_url() -> Iterator[str]:
    """URL of a PostgreSQL to test with: the one the run already uses, else a throw-away cluster."""
    from tests.cluster import NoPostgres, cluster  # settings first

    if os.environ.get("DATABASE_URL"):
        yield os.environ["DATABASE_URL"]
        return
    try:
        with cluster() as url:
            yield url
    except NoPostgres as reason:
        pytest.skip(str(reason))


@pytest.fixture(scope="session")
def fixed_demo() -> FixedDemo:
    """The demo that all processes of the run share."""
    from tests.demo.fixed_demo import load_fixed_demo  # settings first

    return load_fixed_demo()


@pytest.fixture(scope="session", autouse=True)
def outbound() -> Iterator[list[str]]:
    """Allow sockets to this machine only; yield the other addresses that the running test tried."""
    with block_outbound_connections() as attempts:
        yield attempts


@pytest.fixture(autouse=True)
def _nothing_went_out(outbound: list[str]) -> Iterator[None]:
    """Fail a test that tried to reach another machine, even if a library swallowed the error."""
    yield
    attempts = list(outbound)
    outbound[:] = []

    assert not attempts, f"outbound: {attempts}"


@pytest.fixture(autouse=True)
def _duty_is_asked_once(monkeypatch: pytest.MonkeyPatch) -> None:
    """Never expire the cached duty telephone, so that query counts do not depend on the clock."""
    from mulin.portal import context_processors  # settings first

    monkeypatch.setattr(context_processors, "DUTY_SECONDS", None)


@pytest.fixture(autouse=True)
def _every_practice_is_on(monkeypatch: pytest.MonkeyPatch) -> None:
    """Start each test with every optional feature ("practice") switched on.

    A feature is on unless it was switched off, so an empty cache of switches (`state._memory`) has them all on. The
    cache is reloaded from the database when its `version` is out of date or the time `until` has passed, and these
    patches prevent both. A test can still switch a feature, because doing so sets `until` to 0.
    """
    from mulin.core.notifications import channel_settings  # settings first
    from mulin.core.practices import state  # settings first

    empty_cache = state._SwitchCache(version=0, until=float("inf"))
    monkeypatch.setattr(state, "SECONDS", float("inf"))  # after a reload, `until` is this many seconds ahead
    monkeypatch.setattr(state, "_read_feature_switch_version", lambda: 0)
    monkeypatch.setattr(state, "_memory", empty_cache)
    # The saved channels are read again whenever the switches are.
    monkeypatch.setattr(channel_settings, "_memory", channel_settings._SavedChannelCache(empty_cache.switches))


@pytest.fixture(scope="session")
def _database_from_cache(django_db_modify_db_settings: None) -> bool:
    """Create the test database anew; return whether it has all its tables from the cache of migrated tables."""
    from tests import schema_dump  # settings first

    return schema_dump.create_database_from_cache()


@pytest.fixture(scope="session")
def django_db_keepdb(_database_from_cache: object) -> bool:
    """Make pytest-django use the database that `_database_from_cache` creates, and leave it there after the run.

    pytest-django asks for this fixture before it sets up the database, so the argument makes ours exist by then.
    PostgreSQL cannot drop a database in use, so it is dropped at the start of the next run instead.
    """
    return True


@pytest.fixture(scope="session")
def django_db_setup(
    request: pytest.FixtureRequest, django_db_setup: None, django_db_blocker: DjangoDbBlocker
) -> Iterator[Snapshot]:
    """Snapshot the migrated database, and restore the snapshot wherever Django would flush the tables."""
    from django.core.management.commands import flush  # settings first

    from tests import schema_dump, snapshot  # settings first

    with django_db_blocker.unblock():
        # `django_db_keepdb` has already run this fixture; only its result is read here. On PostgreSQL that is always
        # True. On SQLite it is False if the cache was empty, in which case Django has just run the migrations.
        tables_came_from_cache = request.getfixturevalue("_database_from_cache")
        if not tables_came_from_cache:
            schema_dump.cache_sqlite_tables()
        empty_snapshot = snapshot.take_snapshot()
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(flush.Command, "handle", lambda _self, **_options: empty_snapshot.restore())
        yield empty_snapshot


@pytest.fixture(scope="session")
def rows_saver(
    django_db_setup: Snapshot, django_db_blocker: DjangoDbBlocker, tmp_path_factory: pytest.TempPathFactory
) -> RowsSaver:
    """Return the function with which a session's fixture builds rows at a moment."""
    from tests.saved_rows import save_rows  # settings first

    def save(build: Callable[[], Any], moment: datetime) -> SavedRows[Any]:
        with django_db_blocker.unblock():
            return save_rows(build, moment=moment, folder=tmp_path_factory.mktemp("rows"))

    return save


@pytest.fixture(scope="session")
def street_rows(rows_saver: RowsSaver) -> SavedRows[NewStreet]:
    """The rows of the fixture `street`, which test files import from `tests/new_street.py`."""
    from tests.new_street import NOW, NewStreet  # settings first

    return rows_saver(NewStreet, NOW)


@pytest.fixture(scope="module", autouse=True)
def _dead_rows_are_removed(request: pytest.FixtureRequest, django_db_blocker: DjangoDbBlocker) -> None:
    """PostgreSQL keeps the rows of every test that was rolled back, and the test cluster runs no vacuum."""
    from django.db import connection  # settings first

    if connection.vendor != "postgresql" or connection.connection is None:
        return
    empty_snapshot = request.getfixturevalue("django_db_setup")
    with django_db_blocker.unblock():
        if empty_snapshot.is_bloated():
            empty_snapshot.restore()


@pytest.fixture(scope="session")
def _folders(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Path]:
    """Return an endless supply of new folder paths."""
    root = tmp_path_factory.mktemp("files")
    return (root / str(number) for number in count())


@pytest.fixture(autouse=True)
def _every_page_is_built(monkeypatch: pytest.MonkeyPatch) -> None:
    """No test reads a page or a figure that was cached for another."""
    from django.core.cache import cache  # settings first

    from mulin.core.records import fragment_cache  # settings first

    cache.clear()
    monkeypatch.setattr(fragment_cache, "SECONDS", 0)


@receiver(setting_changed)
def _forget_task_statements(**_signal: object) -> None:
    """A task's SQL may depend on the settings, which only tests change while the process runs."""
    from mulin.core.records import kept_sql  # settings first

    kept_sql.forget_statements()


@pytest.fixture(autouse=True)
def _files_in_a_folder_of_their_own(settings: object, _folders: Iterator[Path]) -> None:
    folder = next(_folders)
    folder.mkdir()
    settings.MEDIA_ROOT = folder  # type: ignore[attr-defined]


@pytest.fixture(autouse=True)
def _no_time_is_noted() -> Iterator[None]:
    """Forget the times that a test's worker noted, so that later tests and fixtures may travel without an alarm."""
    from mulin.core import clock  # settings first
    from mulin.operations.upkeep.system_status import HEARTBEAT_FILE  # settings first

    state_path = clock._get_state_path()
    yield
    state_path.unlink(missing_ok=True)
    state_path.with_name(HEARTBEAT_FILE).unlink(missing_ok=True)


@pytest.fixture(autouse=True)
def _quick_passwords(request: pytest.FixtureRequest, settings: Any) -> None:
    """Hash passwords and PINs with little work, except in `full` tests, which may share them with a real server."""
    if not request.node.get_closest_marker("full"):
        use_quick_hasher(settings)


@pytest.fixture
def _unset_paper(monkeypatch: pytest.MonkeyPatch) -> None:
    """Replace each PDF by the text that it would show, which can be searched and needs no typesetting."""

    def sheet(_name: str, data: object, **_more: object) -> SimpleNamespace:
        return SimpleNamespace(pdf=f"%PDF- {data!r} %%EOF".encode(), pages=1, missing=())

    monkeypatch.setattr("mulin.engines.typeset.sheet", sheet)


def pytest_collection_finish() -> None:
    """Freeze what is loaded by now, so that the garbage collector does not scan it again and again."""
    gc.collect()
    gc.freeze()
    gc.set_threshold(100_000, 20, 100)
