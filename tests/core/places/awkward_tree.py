"""A community whose places are named in every way that makes an address hard to read."""

from __future__ import annotations

from mulin.core.places.models import Kind, Place
from tests.world import World, _create_place

# By the estate's code and name ("" for none), then by the building's: the code and name of each door.
TREE = {
    "TQ 天勤家园": {
        "1 1幢": ["101 1幢101", "1101 1幢1101", "M 1幢门卫室"],
        "2 2幢": ["1-101 2幢1单元101", "2-101 2幢2单元101"],
        "A A座": ["1201 A座1201"],
        "J 敬老楼": ["202 敬老楼202", "2-301 敬老楼2单元301"],
        "18 18幢": ["101 18幢101"],
    },
    "TE 天勤家园二期": {
        "1 1号楼": ["101 1号楼101"],
        "A A座": ["1201 A座1201"],
        "J 敬老楼": ["202 敬老楼202"],
        "JIA 甲幢": ["101 甲幢101"],
        "9 19幢": ["101 19幢102"],  # both were renumbered
    },
    "XT 新天勤家园": {"1 1幢": ["101 1幢101"], "5 新天勤家园5幢": ["101 新天勤家园5幢101"]},
    "GG 公馆1912": {"1 1幢": ["101 1幢101"], "5 5幢": ["101 5-101"], "7 7幢": ["101 7幢101"]},
    "HY 青年路8号院": {"1 1幢": ["101 1幢101"], "D4 东4幢": ["101 东4幢101"], "X4 西4幢": ["101 西4幢101"]},
    "WY 五一": {"6 六组": ["1 六组1号", "12-1 六组12-1号"]},
    "LZ 李庄": {"6 6组": ["1 6组1号", "12-1 6组12-1号"], "6Z 6幢": ["1 6幢1"]},
    "": {
        "7 7幢": ["101 7幢101"],
        "RM 人民路": ["18 人民路18号", "18-1 人民路18-1号", "20 人民路20号", "20A 人民路甲20号"],
        "JS 经三路": ["18 经三路18号"],
        "ZS 中山路25弄": ["3 中山路25弄3号"],
    },
}


def plant_awkward_tree(world: World) -> Place:
    """Create the community 东大街社区 (`BG/DD/`) with the places of `TREE`, and return it."""
    community = _create_place(Kind.COMMUNITY, "DD", "东大街社区", world.gh.parent)
    plant_awkward_places(community)
    return community


def plant_awkward_places(community: Place) -> None:
    for estate_words, buildings in TREE.items():
        estate = _plant(Kind.COMPOUND, estate_words, community) if estate_words else community
        for building_words, doors in buildings.items():
            building = _plant(Kind.BUILDING, building_words, estate)
            for door_words in doors:
                _plant(Kind.DOOR, door_words, building)

    estate = community.children.get(code="TE")
    estate.name_en = "Tianqin Gardens Phase 2"
    estate.save()


def _plant(kind: Kind, words: str, parent: Place) -> Place:
    code, name = words.split()
    return _create_place(kind, code, name, parent)
