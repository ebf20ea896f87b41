"""Fixtures that every test may use."""

from __future__ import annotations

import gc
import os
from collections.abc import Iterator
from itertools import count
from pathlib import Path
from types import SimpleNamespace
from typing import TYPE_CHECKING, Any

import pytest
from pytest_django.plugin import DjangoDbBlocker

from tests.fast_hasher import use_quick_hasher
from tests.network_guard import block_outbound_connections

if TYPE_CHECKING:
    from tests.snapshot import Snapshot

collect_ignore = ["children"]  # looking there for doctests would set the clock a second time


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
    """Start each test with the feature switches of an empty database; they are read again after a change."""
    from mulin.core.practices import state  # settings first

    monkeypatch.setattr(state, "SECONDS", float("inf"))
    # Changes by other processes are noticed only in tests that ask for it.
    monkeypatch.setattr(state, "_read_feature_switch_version", lambda: 0)
    monkeypatch.setattr(state, "_memory", state._SwitchCache(version=0, until=float("inf")))


@pytest.fixture(scope="session")
def _lent(django_db_modify_db_settings: None) -> bool:
    """Return whether the run reuses the tables of an earlier run, because no migration has changed since."""
    from tests import schema_dump  # settings first

    return schema_dump.create_database_from_cache()


@pytest.fixture(scope="session")
def django_db_keepdb(_lent: object) -> bool:
    """Drop the test database at the start of the next run, not at the end: PostgreSQL cannot drop one in use."""
    return True


@pytest.fixture(scope="session")
def django_db_setup(
    request: pytest.FixtureRequest, django_db_setup: None, django_db_blocker: DjangoDbBlocker
) -> Iterator[Snapshot]:
    """Snapshot the migrated database, and restore the snapshot wherever Django would flush the tables."""
    from django.core.management.commands import flush  # settings first

    from tests import schema_dump, snapshot  # settings first

    with django_db_blocker.unblock():
        if not request.getfixturevalue("_lent"):
            schema_dump.cache_sqlite_tables()
        empty_snapshot = snapshot.take_snapshot()
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(flush.Command, "handle", lambda _self, **_options: empty_snapshot.restore())
        yield empty_snapshot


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


@pytest.fixture(autouse=True)
def _prebuilt_data_is_replayed(request: pytest.FixtureRequest) -> Iterator[None]:
    from tests.prebuilt import track_writes  # settings first

    with track_writes(str(request.path)):
        yield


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


@pytest.fixture(autouse=True)
def _files_in_a_folder_of_their_own(settings: object, _folders: Iterator[Path]) -> None:
    folder = next(_folders)
    folder.mkdir()
    settings.MEDIA_ROOT = folder  # type: ignore[attr-defined]


@pytest.fixture(autouse=True)
def _quick_passwords(request: pytest.FixtureRequest, settings: Any) -> None:
    """Quick tests hash passwords and PINs with little work. Full ones may share them with a real server."""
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
