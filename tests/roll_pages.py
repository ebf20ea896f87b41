"""Helpers that work on a new street's list of residents through its pages."""

from __future__ import annotations

import csv
import io
import json

from django.core.files.uploadedfile import SimpleUploadedFile
from django.utils import timezone

from mulin.core.access import actions as access
from mulin.core.gate import SYSTEM
from mulin.core.people.models import Mark, Person
from mulin.core.places.actions import add_place
from mulin.core.places.models import Place
from tests.browsing import Page
from tests.new_street import NewStreet, finish_import


def preview_list(street: NewStreet, table: str, role: str = "worker") -> Page:
    """Upload a list of residents and return its preview."""
    file = SimpleUploadedFile("roll.csv", table.encode("utf-8-sig"))
    return street.open("/desk/import/people/", role).submit(file=file)


def import_list(street: NewStreet, table: str, role: str = "worker") -> Page:
    """Import a list of residents and return the import's own page."""
    return finish_import(preview_list(street, table, role))


def get_person(name: str) -> Person:
    """Return the one resident of this name, freshly loaded."""
    return Person.objects.select_related("place", "household").get(name=name)


def open_record(street: NewStreet, name: str, page: str = "", role: str = "worker") -> Page:
    """Open a resident's record, or one of the pages below it."""
    return street.open(f"/desk/people/{get_person(name).uuid}/{page}", role)


def open_door(street: NewStreet, number: str, role: str = "worker") -> Page:
    """Open the page of a door in building 3."""
    door = Place.objects.get(name=f"3幢{number}")
    return street.open(f"/desk/households/{door.uuid}/", role)


def read_columns(name: str) -> dict[str, str]:
    """Return a resident's open marks and column values, by code."""
    return dict(Mark.objects.filter(person__name=name, ends_on=None).values_list("kind", "value"))


def read_households(number: str) -> list[tuple[str, dict[str, str]]]:
    """Return each occupied household at a door of building 3 as its 户号 and its members' relations."""
    households: dict[int | None, tuple[str, dict[str, str]]] = {}
    for person in Person.objects.filter(place__name=f"3幢{number}", left_on=None).order_by("pk"):
        listed_number = person.household.number if person.household else "none"
        _number, relations = households.setdefault(person.household_id, (listed_number, {}))
        relations[person.name] = person.relation
    return list(households.values())


def save_cell(page: Page, name: str, column: str, value: str, was: str = "", *, token: str = "") -> dict[str, str]:
    """Send one cell of the residents' list as its script does, and return the result; an undo has a `token`."""
    changes = json.dumps([[str(get_person(name).uuid), column, value, was, token]])
    data = {"do": "cells", "changes": changes}
    response = page.client.post("/desk/people/", data, headers={"Accept": "application/json"})
    return response.json()["results"][0]


def read_csv(download: Page) -> list[list[str]]:
    """Return the rows of a downloaded CSV file."""
    return list(csv.reader(io.StringIO(download.content.decode("utf-8-sig"))))


def add_neighbouring_community(street: NewStreet) -> Place:
    """Add 银杏社区 with a building 1, and its worker under the role name "neighbour"."""
    system = {"by": SYSTEM, "now": timezone.now()}
    community = add_place(parent=street.street, kind="community", code="YX", name="银杏社区", **system)
    add_place(parent=community, kind="building", code="1", name="1幢", **system)
    login = access.create_staff_login(username="neighbour", display_name="周敏", place=community, **system)
    access.grant_role(login, role="worker", place=community, **system)
    street.logins["neighbour"] = login
    return community
