"""How typed lines are cut into names, and what goes with each name."""

from __future__ import annotations

from datetime import date

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext

from mulin.core.people.matching.lines import resolve_lines
from mulin.core.people.matching.reader import TypedName, read_lines
from mulin.core.people.matching.resolver import Scope
from tests.core.people import awkward_lines
from tests.core.people.hundred_lines import ROWS, Row, plant_roll
from tests.new_street import NewStreet
from tests.new_street import street as street  # noqa: PLC0414 - a fixture

# Each name's label; "?" marks a doubt, and "@" a unit.
READINGS = {
    "序号\t姓名\t性别\t门牌": [],
    "参加人员：": [],
    "天勤家园": [],
    "5幢": [],
    "第一党小组": [],
    "贺敏 高立群 林晓舟": ["贺敏", "高立群", "林晓舟"],
    "贺 敏 杨 梅": ["贺敏", "杨梅"],
    "1.贺敏 2.高立群 3.林晓舟": ["贺敏", "高立群", "林晓舟"],
    "①贺敏②高立群": ["贺敏", "高立群"],
    "主持人：贺敏 记录：高立群": ["贺敏", "高立群"],
    "贺敏、高立群和段建军": ["贺敏", "高立群", "段建军"],
    "贺敏、高立群、段建军等": ["贺敏", "高立群", "段建军"],
    "贺敏、杨梅等23人": ["贺敏", "杨梅"],
    "王建国 3-401 王建国 3-402": ["王建国 3-401", "王建国 3-402"],
    "3-102，贺敏，3-101，高立群": ["贺敏 3-102", "高立群 3-101"],
    "贺敏、高立群（请假）、段建军": ["贺敏", "高立群?", "段建军"],
    "出席：贺敏 请假：高立群、段建军": ["贺敏", "高立群?", "段建军?"],
    "贺敏、开心果、高立群": ["贺敏", "开心果?", "高立群"],
    "贺敏 逄博": ["贺敏", "逄博?"],
    "贺敏、贺阿姨": ["贺敏", "贺阿姨"],
    "贺敏、绿城物业、桂花社区居委会": ["贺敏", "绿城物业@", "桂花社区居委会@"],
    "贺敏 高立群 物业": ["贺敏", "高立群", "物业@"],
    "贺敏、百果街道、高立群": ["贺敏", "百果街道@", "高立群"],
    "绿城物业 林晓舟": ["林晓舟"],
    "贺敏、绿城物业林晓舟": ["贺敏", "林晓舟"],
    "贺敏 3-102 已交物业费": ["贺敏 3-102"],
    "贺敏、13900000001、3-101": ["贺敏 3-101"],
    "13900000001、13900000002": ["13900000001", "13900000002"],
    "外来客": ["外来客"],
    "代表1": ["代表1"],
    "甲、乙": ["甲", "乙"],
    "hm": ["hm"],
    "请大家准时到场": ["请大家准时到场?"],
    "周可能": ["周可能?"],
    "林改成": ["林改成"],
    "古丽.艾力": ["古丽.艾力"],
    "王大妈": ["王大妈"],
    "42": [],
    "贺敏等5人": ["贺敏"],
    "贺敏（未到）": ["贺敏?"],
    "贺敏（小）": ["贺敏?"],
    "贺敏 3-102、逄博": ["贺敏 3-102", "逄博?"],
    "贺敏、逄博 13700000001": ["贺敏", "逄博?"],
    "贺敏 3-102，逄博": ["贺敏 3-102", "逄博?"],
    "贺敏 3-102，上午": ["贺敏 3-102"],
    "贺敏，3-102，满族": ["贺敏 3-102"],
    "贺敏，3-102，常住": ["贺敏 3-102"],
    "贺敏，3-102，学生": ["贺敏 3-102"],
    "贺敏，3-102，农民，健康": ["贺敏 3-102"],
    "贺敏，3-102，逄博": ["贺敏 3-102", "逄博?"],
    "贺敏 三组": ["贺敏"],
    "贺敏 六组": ["贺敏 六组"],
    "贺敏 女 汉族 1950.03 初中 3幢102 1985年7月入党": ["贺敏 3幢102"],
    "林晓舟 中山路88号": ["林晓舟 中山路88号"],
    "逄博：13700000001": ["逄博"],
    "逄博 3-901 禚强 3-902": ["逄博 3-901 3-902?"],
    "Mary-Jane O'Brien": ["Mary-Jane O'Brien"],
    "绿城物业代表": ["绿城物业代表@"],
    # A heading speaks of the lines below it.
    "请假2人：": [],
    "高立群": ["高立群?"],
    "出席：": [],
    "段建军": ["段建军"],
}


def describe_name(name: TypedName) -> str:
    return name.mention.label + ("?" if name.mention.doubt else "") + ("@" if name.is_unit else "")


def test_a_line_is_cut_into_its_names(street: NewStreet) -> None:
    plant_roll(street.community)

    lines = read_lines(list(READINGS), street.community.path)

    readings = [[describe_name(name) for name in line.names] for line in lines]
    assert dict(zip(READINGS, readings, strict=True)) == READINGS


@pytest.mark.parametrize(("rows", "count"), [(ROWS, 109), (awkward_lines.ROWS, 84)])
def test_lines_get_their_answers_in_a_few_queries(street: NewStreet, rows: list[Row], count: int) -> None:
    names = {person: name for name, person in plant_roll(street.community, rows).items()}

    with CaptureQueriesContext(connection) as queries:
        lines = resolve_lines([row.line for row in rows], Scope(None, street.community.path), on=date(2026, 12, 27))

    answers = {
        row.line: [
            "?" if answer.is_question else names.get(answer.person, f"+{answer.mention.name}")
            for answer in line.resolutions
        ]
        for row, line in zip(rows, lines, strict=True)
    }
    assert answers == {row.line: row.answers for row in rows}
    assert len(answers) == count
    assert len(queries) <= 20
