"""Where a place is, as it is written to people: no part of it twice."""

from __future__ import annotations

import pytest
from django.utils import translation

from mulin.core.people import personal_data
from mulin.core.people.actions import add_person
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import format_full_address
from tests.core.street_setup import NOW, build, make_place

pytestmark = pytest.mark.django_db


def test_a_door_names_its_building_once_in_both_languages() -> None:
    town = build()
    Place.objects.filter(pk=town.gh.pk).update(name_en="Guihua Village")

    assert format_full_address(Place.objects.get(pk=town.door.pk)) == "桂花新村社区 3幢201"
    assert format_full_address(town.gh) == "桂花新村社区"
    assert format_full_address(town.street) == town.street.title

    with translation.override("en"):
        assert format_full_address(Place.objects.get(pk=town.door.pk)) == "Guihua Village Building 3-201"


def test_a_door_with_its_own_name_is_written_after_its_building() -> None:
    build()
    hall = make_place(Place.objects.get(path="BG/GH/3/"), Kind.DOOR, "H", "门卫室")
    assert format_full_address(hall) == "桂花新村社区 3幢门卫室"


def test_personal_data_copy_shows_the_full_address() -> None:
    town = build()
    wang = add_person(name="王桂芳", place=town.door, by=town.worker, now=NOW)
    text_by_label = {row.what: row.text for part in personal_data.collect_personal_data(wang) for row in part.rows}

    assert text_by_label["住址"] == "桂花新村社区 3幢201"
