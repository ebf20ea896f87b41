"""The two kinds of installation for browser tests: a sub-district's, and one that a community runs by itself.

Their pages differ: with one community, nobody is asked to choose a community. Both have the community GH with the
workers gh-worker and gh-colleague, and the resident 王桂芳 at 3-201.
"""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from django.core.cache import cache
from pytest_django.live_server_helper import LiveServer

from mulin.core.access.actions import create_staff_login
from mulin.core.access.models import Login
from mulin.core.gate import SYSTEM
from mulin.core.people.actions import add_person
from mulin.core.places.actions import add_place, get_or_create_door
from mulin.core.places.models import Kind
from mulin.core.practices.actions import switch_feature
from mulin.core.practices.registry import list_switchable_features
from mulin.operations.installing.community_alone import create_community_alone
from tests.world import NOON, build_world

SUB_DISTRICT = "sub_district"
ONE_COMMUNITY = "one_community"
on_both_installations = pytest.mark.parametrize("town", [SUB_DISTRICT, ONE_COMMUNITY], indirect=True)


def build_one_community() -> None:
    community = create_community_alone("桂花新村社区", Kind.COMMUNITY, "GH", NOON)
    for feature in list_switchable_features():
        if not feature.always:
            switch_feature(code=feature.code, place=community.parent, on=True, by=SYSTEM, now=NOON)

    for name in ("gh-worker", "gh-colleague"):
        create_staff_login(username=name, display_name=name, place=community, by=SYSTEM, now=NOON)
    Login.objects.update(first_until=None)  # they have chosen their passwords

    add_place(parent=community, kind=Kind.BUILDING, code="3", name="3 幢", by=SYSTEM, now=NOON)
    door = get_or_create_door(community=community, text="3-201", by=SYSTEM, now=NOON)
    add_person(name="王桂芳", place=door, birth_year=1944, by=SYSTEM, now=NOON)


@pytest.fixture
def town(request: pytest.FixtureRequest, live_server: LiveServer) -> Iterator[LiveServer]:
    """Mulin, running for a sub-district unless the test names the kind of installation."""
    cache.clear()
    if getattr(request, "param", SUB_DISTRICT) == ONE_COMMUNITY:
        build_one_community()
    else:
        build_world()
    yield live_server
    cache.clear()
