"""The parking story, built once for each test module; every test runs in a savepoint on top of it."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import timedelta

import pytest
from django.core.cache import cache
from django.db import connections, transaction
from django.utils import timezone
from pytest_django.plugin import DjangoDbBlocker

from tests import world
from tests.apps.deliberation import parking_story as telling
from tests.apps.deliberation.parking_story import Story


@pytest.fixture(scope="module")
def story(django_db_setup: object, django_db_blocker: DjangoDbBlocker) -> Iterator[Story]:
    """The parking story from the talk to the duties of its resolution; the council met twenty days ago."""
    connection = connections["default"]
    with django_db_blocker.unblock(), pytest.MonkeyPatch.context() as patch, transaction.atomic():
        patch.setattr(connection, "close", lambda: None)  # Django's test case would close it after each test
        cache.clear()

        town = world.build_world()
        start = timezone.now().replace(hour=11, minute=0) - timedelta(days=20)
        parking = telling.begin_story(place=town.gh, committee=town.committee, unit=town.property, start=start)
        telling.hold_talk(parking, town.wang)
        telling.open_council(parking)
        telling.hold_debate(parking)
        telling.assign_duties(parking, (start + timedelta(days=17)).date())

        yield parking
        transaction.set_rollback(True)
