"""A door names its building, however it was entered and after the building is renamed."""

from __future__ import annotations

from importlib import import_module
from pathlib import Path

import pytest
from django.apps import apps
from django.utils import timezone

from mulin.core.gate import SYSTEM
from mulin.core.places import actions, queries
from mulin.core.places.models import Kind, Place
from mulin.project import cli

pytestmark = pytest.mark.django_db
LIST = """类别,代号,名称,在哪里下面
街道,BG,百果街道,
社区,LY,柳园社区,
楼栋,7,7幢,LY
楼栋,8,8幢,LY
户,201,201室,LY/7
户,201,201室,LY/8
"""


def import_places(folder: Path, table: str = LIST) -> None:
    (folder / "places.csv").write_text(table, encoding="utf-8")
    exit_code = cli.main(["import", "places", str(folder / "places.csv")])
    assert exit_code == 0


def list_doors() -> list[str]:
    return list(Place.objects.filter(kind=Kind.DOOR).order_by("path").values_list("name", flat=True))


def test_imported_doors_name_their_buildings_once(tmp_path: Path) -> None:
    import_places(tmp_path)
    import_places(tmp_path)

    assert list_doors() == ["7幢201室", "8幢201室"]
    assert queries.find_place_by_address("BG/LY/", "8幢201室") == Place.objects.get(path="BG/LY/8/201/")


def test_doors_added_or_edited_by_hand_name_their_building(tmp_path: Path) -> None:
    import_places(tmp_path)
    building = Place.objects.get(path="BG/LY/7/")
    now = timezone.now()
    door = actions.add_place(parent=building, kind=Kind.DOOR, code="202", name="202", by=SYSTEM, now=now)

    assert door.name == "7幢202"

    renamed_door = actions.rename_place(place=door, name="门卫室", by=SYSTEM, now=now)
    assert renamed_door.name == "7幢门卫室"


def test_doors_follow_a_renamed_building(tmp_path: Path) -> None:
    import_places(tmp_path)
    for name, door in (("敬老楼", "敬老楼201室"), ("敬老楼东", "敬老楼东201室"), ("敬老楼", "敬老楼201室")):
        actions.rename_place(place=Place.objects.get(path="BG/LY/7/"), name=name, by=SYSTEM, now=timezone.now())
        assert list_doors() == [door, "8幢201室"]

    import_places(tmp_path, LIST.replace("8幢", "8号楼"))

    assert list_doors() == ["7幢201室", "8号楼201室"]


def test_stored_doors_get_their_building(tmp_path: Path) -> None:
    import_places(tmp_path)
    Place.objects.filter(path="BG/LY/7/201/").update(name="201室", name_key="201室")
    Place.objects.filter(path="BG/LY/8/").update(name="桂花楼")
    migration = import_module("mulin.core.places.migrations.0008_door_names")

    migration.name_doors(apps, editor=None)

    assert list_doors() == ["7幢201室", "桂花楼201室"]
    assert Place.objects.get(path="BG/LY/7/201/").name_key == "7幢201室"
