"""One world shared by all crawls: building and crawling it costs more than the tests that use it."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from datetime import timedelta

import pytest
from django.conf import settings
from django.core.cache import cache
from pytest_django.plugin import DjangoDbBlocker

from mulin.core.access import sessions
from mulin.core.access.models import Login
from tests.snapshot import Snapshot, take_snapshot
from tests.trust.crawler import Ground, keep_rows_for_module


@pytest.fixture(scope="session")
def walked(django_db_setup: Snapshot, tmp_path_factory: pytest.TempPathFactory) -> Callable[[], Ground]:
    """Return a function that puts the world of the page samples into the empty test database, and returns its `Ground`.

    Constructing a `Ground` creates all the samples' rows and crawls every page. Only the first call does that; later
    calls restore a snapshot of the result.
    """
    built: tuple[Ground, Snapshot] | None = None

    def load_ground() -> Ground:
        nonlocal built
        cache.clear()
        if built is not None:
            ground, snapshot = built
            snapshot.restore()
            return ground

        _default_hasher, *other_hashers = settings.PASSWORD_HASHERS
        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(settings, "MEDIA_ROOT", tmp_path_factory.mktemp("ground"))
            patch.setattr(settings, "PASSWORD_HASHERS", ["tests.fast_hasher.QuickArgon2", *other_hashers])
            ground = Ground(settings.MEDIA_ROOT)
            built = (ground, take_snapshot())
        return ground

    return load_ground


@pytest.fixture(scope="module")
def ground(
    walked: Callable[[], Ground], django_db_setup: Snapshot, django_db_blocker: DjangoDbBlocker
) -> Iterator[Ground]:
    """Keep the crawled world in the database until the module ends; each test runs in a savepoint of it.

    `tests/conftest.py` overrides `django_db_setup` to give a snapshot of the empty database, restored at the end.
    """
    with django_db_blocker.unblock():
        crawled_ground = walked()
        with pytest.MonkeyPatch.context() as patch, keep_rows_for_module(django_db_setup):
            # The crawl's sessions serve all later tests, which on a busy machine takes longer than staff may be idle.
            patch.setitem(sessions.LIMITS, Login.Kind.STAFF, (timedelta(hours=8), timedelta(hours=4)))
            yield crawled_ground
