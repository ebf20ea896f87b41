"""The demo in a database file of its own, built once for a whole run."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

import pytest
from django.conf import settings as plain_settings
from django.core.cache import cache
from django.db import connections
from django.utils import timezone
from pytest_django.plugin import DjangoDbBlocker

from mulin.core.dates import to_local_date
from mulin.demo import build, routine_repairs, stories, year
from mulin.project.settings import build_database_settings

TODAY = to_local_date(timezone.now())  # as in `make demo`, so that code reading the clock sees the demo's day
SMALL_DEMO_OPTIONS = build.DemoOptions(TODAY, seed=3, residents=220, communities=("HB", "CP"))


@dataclass(frozen=True)
class Home:
    """The database file and media folder of a demo."""

    database: Path
    files: Path
    built: build.DemoInfo | None = None


def _drop_connection() -> None:
    """Drop the default connection, so that the next use reconnects with the current settings."""
    connections["default"].close()
    del connections["default"]


@contextmanager
def use_demo_home(home: Home) -> Iterator[None]:
    """Switch the default database and MEDIA_ROOT to those of `home` for the block."""
    database_settings = connections.settings["default"]
    original_settings = dict(database_settings)
    original_media_root = plain_settings.MEDIA_ROOT

    _drop_connection()
    database_settings.update({**build_database_settings(""), "NAME": home.database})
    plain_settings.MEDIA_ROOT = home.files
    cache.clear()

    try:
        yield
    finally:
        _drop_connection()
        database_settings.clear()
        database_settings.update(original_settings)
        plain_settings.MEDIA_ROOT = original_media_root
        cache.clear()


@pytest.fixture(scope="session")
def demo_home(tmp_path_factory: pytest.TempPathFactory, django_db_blocker: DjangoDbBlocker) -> Home:
    """The whole demo, verified, in a folder of its own."""
    folder = tmp_path_factory.mktemp("demo")
    home = Home(folder / "mulin.sqlite3", folder / "files")
    with django_db_blocker.unblock(), use_demo_home(home):
        demo_info = build.build_demo(build.DemoOptions(TODAY, showcase=True))
    return Home(home.database, home.files, demo_info)


@pytest.fixture
def demo(
    demo_home: Home, django_db_blocker: DjangoDbBlocker, _files_in_a_folder_of_their_own: None
) -> Iterator[build.DemoInfo]:
    """Run the test in the shared demo. Writes persist, so a test may write nothing but sessions."""
    with django_db_blocker.unblock(), use_demo_home(demo_home):
        assert demo_home.built is not None
        yield demo_home.built


@pytest.fixture
def all_stories() -> list[stories.Story]:
    return [
        *stories.load_all_demo_stories(),
        *year.load_open_matter_stories(),
        *routine_repairs.load_routine_repair_stories(),
        *routine_repairs.load_showcase_repair_stories(),
    ]
