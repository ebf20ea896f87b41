"""Addresses of doors and buildings whose names do not follow their neighbours'."""

from __future__ import annotations

from mulin.core.imports.place_index import PlaceIndex
from mulin.core.places.models import Kind
from mulin.core.places.queries import find_place_by_address, resolve_address
from tests.world import _create_place, build_world


def test_door_with_own_name_and_building_beside_its_annex_are_read(db):
    community = _create_place(Kind.COMMUNITY, "NY", "南园社区", build_world().gh.parent)
    estate = _create_place(Kind.COMPOUND, "DX", "稻香园", community)
    building = _create_place(Kind.BUILDING, "4", "4幢", estate)
    annex = _create_place(Kind.BUILDING, "D4", "东4幢", estate)
    for code, name in (("101", "4幢101"), ("102", "门卫室"), ("103", "桂花楼103"), ("104", "车库")):
        _create_place(Kind.DOOR, code, name, building)
    for code, name in (("101", "东4幢101"), ("104", "车库")):
        _create_place(Kind.DOOR, code, name, annex)

    expected_paths = {
        "门卫室": "BG/NY/DX/4/102/",
        "稻香园门卫室": "BG/NY/DX/4/102/",
        "桂花楼103": "BG/NY/DX/4/103/",
        "东4幢车库": "BG/NY/DX/D4/104/",
        "4-101": "BG/NY/DX/4/101/",
        "稻香园4栋101": "BG/NY/DX/4/101/",
        "东4幢101": "BG/NY/DX/D4/101/",
    }
    for text, path in expected_paths.items():
        assert find_place_by_address("BG/NY/", text).path == path
        assert PlaceIndex().resolve_address(community, text, "door").path == path
        house, parsed_address = resolve_address("BG/NY/", text)
        assert f"{house.path}{parsed_address.code}/" == path

    for text in ("车库", "9幢门卫室", "天勤家园门卫室"):
        assert find_place_by_address("BG/NY/", text) is None
    assert find_place_by_address("BG/GH/", "门卫室") is None
