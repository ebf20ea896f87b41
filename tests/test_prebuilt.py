"""Replayed test data is the same as built test data."""

from __future__ import annotations

import pytest
from django.db import transaction

from mulin.core.places.models import Place
from tests.prebuilt import prebuilt, track_writes

pytestmark = pytest.mark.django_db


@pytest.fixture
def calls() -> list[str]:
    return []


@pytest.fixture
def add_street(calls, time_machine):
    time_machine.move_to("2026-03-02 04:00 +0000", tick=False)

    @prebuilt
    def add(code: str) -> Place:
        calls.append(code)
        return Place.objects.create(kind="street", code=code, path=f"{code}/", name=code, name_key=code)

    return add


def run_and_undo(steps) -> list[tuple[int, str]]:
    """Run the steps as a test of their own, and return the places that they left."""
    with transaction.atomic():
        with track_writes(__file__):
            steps()
        places = list(Place.objects.order_by("pk").values_list("pk", "code"))
        transaction.set_rollback(True)
    return places


def test_a_second_call_writes_the_same_rows_without_running(add_street, calls) -> None:
    streets = []

    built_places = run_and_undo(lambda: streets.append(add_street("A")))
    replayed_places = run_and_undo(lambda: streets.append(add_street("A")))

    assert calls == ["A"]
    built_street, replayed_street = streets
    assert built_places == replayed_places == [(replayed_street.pk, "A")]
    assert built_street is not replayed_street


def test_other_arguments_get_new_ids_after_a_replay(add_street, calls) -> None:
    def add_two_streets() -> None:
        add_street("A")
        add_street("B")

    run_and_undo(lambda: add_street("A"))

    places = run_and_undo(add_two_streets)

    assert calls == ["A", "B"]
    assert [code for _pk, code in places] == ["A", "B"]


def test_nothing_is_replayed_after_another_write(add_street, calls) -> None:
    def write_and_add_street() -> None:
        Place.objects.update(phone="")
        add_street("A")

    run_and_undo(lambda: add_street("A"))

    run_and_undo(write_and_add_street)

    assert calls == ["A", "A"]


def test_nothing_is_replayed_at_another_time(add_street, calls, time_machine) -> None:
    run_and_undo(lambda: add_street("A"))
    time_machine.shift(60)

    run_and_undo(lambda: add_street("A"))

    assert calls == ["A", "A"]


def test_nothing_is_replayed_under_other_settings(add_street, calls, settings) -> None:
    run_and_undo(lambda: add_street("A"))
    settings.SECRET_KEY = "another key"

    run_and_undo(lambda: add_street("A"))

    assert calls == ["A", "A"]
