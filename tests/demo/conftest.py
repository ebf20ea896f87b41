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

TODAY = to_local_date(timezone.now())  # as `make demo` builds it: what looks at the clock finds the day it expects
FEW = build.DemoOptions(TODAY, seed=3, residents=220, communities=("HB", "CP"))


@dataclass(frozen=True)
class Home:
    """Where a demo lies."""

    database: Path
    files: Path
    built: build.DemoInfo | None = None


def _part() -> None:
    """Let go of the connection, so that the next use makes one from the settings of then."""
    connections["default"].close()
    del connections["default"]


@contextmanager
def lives_in(home: Home) -> Iterator[None]:
    """Let the default database be that file and the files that folder, whatever the run uses otherwise."""
    entry = connections.settings["default"]
    plain = dict(entry)
    media = plain_settings.MEDIA_ROOT
    _part()
    entry.update({**build_database_settings(""), "NAME": home.database})
    plain_settings.MEDIA_ROOT = home.files
    cache.clear()
    try:
        yield
    finally:
        _part()
        entry.clear()
        entry.update(plain)
        plain_settings.MEDIA_ROOT = media
        cache.clear()


@pytest.fixture(scope="session")
def demo_home(tmp_path_factory: pytest.TempPathFactory, django_db_blocker: DjangoDbBlocker) -> Home:
    """The whole demo, verified, in a folder of its own."""
    folder = tmp_path_factory.mktemp("demo")
    home = Home(folder / "mulin.sqlite3", folder / "files")
    with django_db_blocker.unblock(), lives_in(home):
        built = build.build_demo(build.DemoOptions(TODAY, showcase=True))
    return Home(home.database, home.files, built)


@pytest.fixture
def demo(
    demo_home: Home, django_db_blocker: DjangoDbBlocker, _files_in_a_folder_of_their_own: None
) -> Iterator[build.DemoInfo]:
    """Be in the demo; what a test writes there stays for the next, so it writes no more than sessions."""
    with django_db_blocker.unblock(), lives_in(demo_home):
        assert demo_home.built is not None
        yield demo_home.built


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """The demo lies in a file whatever the run uses, so once is enough."""
    for item in items:
        if "demo_home" in getattr(item, "fixturenames", ()):
            item.add_marker(pytest.mark.once)


@pytest.fixture
def all_stories() -> list[stories.Story]:
    return [
        *stories.load_all_demo_stories(),
        *year.load_open_matter_stories(),
        *routine_repairs.load_routine_repair_stories(),
        *routine_repairs.load_showcase_repair_stories(),
    ]
