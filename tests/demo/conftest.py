"""A copy of the demo in a database file of its own."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

import pytest
from django.conf import settings as plain_settings
from django.core.cache import cache
from django.db import connections
from pytest_django.plugin import DjangoDbBlocker

from mulin.demo import build, routine_repairs, stories, year
from mulin.demo.clock import END
from mulin.project.settings import build_database_settings
from tests.demo.fixed_demo import FixedDemo

SMALL_DEMO_OPTIONS = build.DemoOptions(seed=3, residents=220, communities=("HB", "CP"))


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
def demo_home(
    fixed_demo: FixedDemo, tmp_path_factory: pytest.TempPathFactory, django_db_blocker: DjangoDbBlocker
) -> Home:
    """The copy of the demo that the tests of one process read."""
    folder = fixed_demo.copy_to(tmp_path_factory.mktemp("demo"))
    home = Home(folder / "mulin.sqlite3", folder / "files")
    with django_db_blocker.unblock(), use_demo_home(home):
        return replace(home, built=build.find_installed_demo())


@pytest.fixture
def demo(
    demo_home: Home, django_db_blocker: DjangoDbBlocker, time_machine: Any, _files_in_a_folder_of_their_own: None
) -> Iterator[build.DemoInfo]:
    """Run the test in the shared demo, at its moment. Writes persist, so a test may write nothing but sessions."""
    time_machine.move_to(END.timestamp())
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
