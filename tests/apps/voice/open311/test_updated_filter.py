"""A program that mirrors reports asks for those that changed."""

from __future__ import annotations

from datetime import datetime, timedelta

import pytest
from django.test import Client

from tests.apps.voice.test_rates import Street
from tests.world import build_world, later

pytestmark = pytest.mark.django_db
ADDRESS = "/open311/v2/requests.json"


def list_request_numbers(**moments: datetime) -> set[str]:
    rows = Client().get(ADDRESS, {name: moment.isoformat() for name, moment in moments.items()}).json()
    return {row["service_request_id"] for row in rows}


def test_only_what_changed_is_listed_however_old_it_is(time_machine) -> None:
    """Both requests are created on day 0; one changes on day 200, and the queries are made on day 201.

    `start_date` filters on creation. A query without any date covers only what was created in the last 90 days.
    """
    street = Street(build_world())
    (changed_number, _voices) = street.open_matter()
    unchanged_number = street.record_voice()
    changed_at = later(days=200)
    second = timedelta(seconds=1)
    street.make_commitment(changed_number, changed_at)
    time_machine.move_to(later(days=201))

    assert list_request_numbers() == set()
    assert list_request_numbers(updated_after=changed_at) == {changed_number}
    assert list_request_numbers(updated_after=changed_at + second) == set()
    assert list_request_numbers(updated_before=changed_at - second) == {unchanged_number}
    assert list_request_numbers(updated_before=changed_at) == {changed_number, unchanged_number}
    assert list_request_numbers(updated_after=changed_at, start_date=later(days=150)) == set()

    (service_request,) = Client().get(ADDRESS, {"service_request_id": changed_number}).json()
    assert datetime.fromisoformat(service_request["updated_datetime"]) == changed_at


def test_a_moment_that_cannot_be_read_is_refused() -> None:
    build_world()
    assert Client().get(ADDRESS, {"updated_after": "yesterday"}).status_code == 400
