"""A street with two communities, a steward, a worker, an old neighbour and a unit."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import UTC, date, datetime
from typing import Any

import pytest
from django.utils import timezone

from mulin.core.access import actions
from mulin.core.access.models import Login
from mulin.core.access.viewers import build_login_viewer
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.groups.models import Group
from mulin.core.people import search
from mulin.core.people.models import Person
from mulin.core.places.models import Kind, Place

NOW = datetime(2026, 11, 24, 2, 0, tzinfo=UTC)  # ten in the morning in Shanghai
LONG_AGO = date(2020, 1, 1)  # the pages ask the real clock


@dataclass
class Town:
    """The places, people and logins that the tests use."""

    street: Place
    here: Place
    there: Place
    wang: Person
    unit: Group
    steward: Login
    worker: Login

    def viewer(self, login: Login) -> Viewer:
        """What the login may do today, also when midnight came between."""
        return build_login_viewer(Login.objects.get(pk=login.pk), today=to_local_date(timezone.now()))

    @property
    def by(self) -> Viewer:
        """The steward."""
        return self.viewer(self.steward)

    @property
    def at_counter(self) -> Viewer:
        """The worker."""
        return self.viewer(self.worker)


def create_place(kind: str, code: str, name: str, parent: Place | None = None) -> Place:
    parent_path = parent.path if parent else ""
    path = f"{parent_path}{code}/"
    return Place.objects.create(kind=kind, parent=parent, code=code, path=path, name=name, name_key=name)


def create_person(name: str, home: Place) -> Person:
    resident = Person.objects.create(name=name, name_key=name, place=home, place_path=home.path, added_at=NOW)
    search.index_person(resident)
    return resident


@pytest.fixture(autouse=True)
def _no_landing_pages(settings: Any) -> None:
    settings.MULIN_LANDING = {}


@pytest.fixture
def now() -> datetime:
    return NOW


@pytest.fixture
def town(db: None) -> Town:
    street = create_place(Kind.STREET, "BG", "柏果街道")
    here = create_place(Kind.COMMUNITY, "GH", "桂花社区", street)
    there = create_place(Kind.COMMUNITY, "YX", "银杏社区", street)
    wang = create_person("王桂芳", here)
    unit = Group.objects.create(
        key="wy", kind="property", name="安居物业", name_key="安居物业", place=here, place_path=here.path, answers=True
    )
    steward = actions.create_staff_login(username="steward", display_name="管理员", place=street, by=SYSTEM, now=NOW)
    worker = actions.create_staff_login(username="xiaoli", display_name="小李", place=here, by=SYSTEM, now=NOW)
    actions.grant_role(steward, role="steward", place=street, starts_on=LONG_AGO, by=SYSTEM, now=NOW)
    actions.grant_role(worker, role="worker", place=here, starts_on=LONG_AGO, by=SYSTEM, now=NOW)
    return Town(street, here, there, wang, unit, steward, worker)
