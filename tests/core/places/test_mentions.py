"""The installation's own places are found in a line, with the words that name them."""

from __future__ import annotations

import pytest

from mulin.core.places.mentions import find_leading_door, find_places_in_lines
from tests.core.places.awkward_tree import plant_awkward_tree
from tests.world import build_world

pytestmark = pytest.mark.django_db

LINES = {
    "张三 天勤家园1幢101室": [("天勤家园1幢101室", "TQ/1/101/")],
    "张三天勤家园二期1-101 13800000000": [("天勤家园二期1-101", "TE/1/101/")],
    "1 张三 新天勤家园 １－１０１（党员）": [("新天勤家园 １－１０１", "XT/1/101/")],
    "东大街社区天勤家园小区2栋2单元101王五": [("东大街社区天勤家园小区2栋2单元101", "TQ/2/2-101/")],
    "张三 南通市崇川区天勤家园18-101": [("南通市崇川区天勤家园18-101", "TQ/18/101/")],
    "张三2-101 2人": [("2-101", "TQ/2/1-101/ TQ/2/2-101/")],
    "张三 天勤18-101": [("天勤18-101", "TQ/18/101/")],
    "王天勤18-101": [("18-101", "TQ/18/101/")],
    "张三六组1号": [("六组1号", "LZ/6/1/ WY/6/1/")],
    "张三 五一六组12-1号": [("五一六组12-1号", "WY/6/12-1/")],
    "张三 公馆1912 1幢101": [("公馆1912 1幢101", "GG/1/101/")],
    "张三 青年路8号院1幢101": [("青年路8号院1幢101", "HY/1/101/")],
    "张三 敬老楼202": [("敬老楼202", "TE/J/202/ TQ/J/202/")],
    "张三 天勤家园a座1201": [("天勤家园a座1201", "TQ/A/1201/")],
    "张三 1幢门卫室": [("1幢门卫室", "TQ/1/M/")],
    "张三人民路18号，李四 经三路18号": [("人民路18号", "RM/18/"), ("经三路18号", "JS/18/")],
    "张三 人民路18号之1": [("人民路18号之1", "RM/18-1/")],
    "张三 20号": [("20号", "RM/20/")],
    "张三 18幢 78岁": [("18幢", "TQ/18/")],
    "张三（天勤家园）": [("天勤家园", "TQ/")],
    "Li Ming Tianqin Gardens Phase 2 Building 1-101": [("Tianqin Gardens Phase 2 Building 1-101", "TE/1/101/")],
    "张三 18幢909": [("18幢909", "")],
    "张三 88-101": [("88-101", "")],
    "张三 李庄18幢101": [("李庄18幢101", "")],
    "张三 人民路20号之2": [("人民路20号之2", "")],
    "张三 1950-1-2 138-0000-0000 0513-85001234": [],
    "王五 二楼 1.5小时 2": [],
    "": [],
}


def test_each_line_gives_its_places_in_two_queries(django_assert_num_queries) -> None:
    community = plant_awkward_tree(build_world())

    with django_assert_num_queries(2):
        spans_by_line = find_places_in_lines(list(LINES), community.path)

    assert {
        line: [(line[span.start : span.end], " ".join(span.paths).replace("BG/DD/", "")) for span in spans]
        for line, spans in zip(LINES, spans_by_line, strict=True)
    } == LINES


def test_a_note_begins_with_one_certain_door_or_none() -> None:
    community = plant_awkward_tree(build_world())
    doors = {
        "18-101王奶奶水管漏": "18-101",
        "十八幢一零一室，水管漏": "十八幢一零一室",
        "人民路18号 水管漏": "人民路18号",
        "李庄6组1号、水管漏": "李庄6组1号",
        "李庄6组1、2号 漏水": None,
        "1幢1101 漏水": None,
        "20号去看王奶奶": None,
        "三楼的灯不亮": None,
        "王奶奶说18-101漏水": None,
        "": None,
    }

    for note, door in doors.items():
        span = find_leading_door(note, community.path)
        assert (span and span.text) == door, note
