"""工作法: what a card needs, comparing a copy with its original, descent, and the export file."""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import replace
from datetime import date
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from mulin import canon
from mulin.apps.press.rules import working_method_file as files
from mulin.apps.press.rules import working_methods as rules
from mulin.apps.press.rules.working_methods import MethodCard
from mulin.core.refusals import Refusal

HEARING = MethodCard(
    title="居民听证会",
    problem="改造方案贴出来才知道，意见没有地方说。",
    steps=("方案先贴十天", "每幢楼推一位代表", "一条一条听", "每条意见写明采纳没有"),
    people="代表十五人",
    cost="一个晚上",
    result="每条意见都有回音",
    figures=("hearings",),
)
THREE_MEETINGS = replace(
    HEARING, title="党务公开三会", steps=("方案先贴十天", "请有权的人到场", "每条意见写明采纳没有"), why="要当场定"
)
DAY = date(2026, 11, 24)
ORIGINAL_UUID = "11111111-1111-4111-8111-111111111111"
COPY_UUID = "22222222-2222-4222-8222-222222222222"


def build_exported_methods(**changes: Any) -> list[files.ExportedMethod]:
    copy = files.ExportedMethod(
        uuid=COPY_UUID,
        revision=2,
        came_from=ORIGINAL_UUID,
        home="百果街道银杏里社区",
        card=THREE_MEETINGS,
        copied=HEARING,
        figures=(files.ExportedFigure(key="hearings", name="听证会", value="3 场", day="2026-11-24"),),
    )
    original = files.ExportedMethod(
        uuid=ORIGINAL_UUID, revision=1, came_from="", home="百果街道桂花新村社区", card=HEARING
    )
    return [replace(copy, **changes), original]


def test_a_card_says_everything_that_is_missing_at_once() -> None:
    with pytest.raises(Refusal) as refusal:
        rules.require_valid_working_method(replace(HEARING, problem=" ", steps=("贴", ""), cost="钱" * 301))
    assert all(part in str(refusal.value) for part in ("解决的问题", "第 2 步为空", "不能超过 300 字"))

    rules.require_valid_working_method(HEARING)


def test_a_copy_stands_beside_its_original_step_by_step() -> None:
    differences = [tuple(line) for line in rules.compare_working_method_cards(HEARING, THREE_MEETINGS) if not line.same]
    assert differences == [("第 2 步", "每幢楼推一位代表", "请有权的人到场"), ("原第 3 步", "一条一条听", "")]


@given(st.lists(st.sampled_from("abcd"), max_size=6), st.lists(st.sampled_from("abcd"), max_size=6))
def test_no_step_is_lost_beside_another(old: list[str], new: list[str]) -> None:
    *steps, _people_row, _cost_row = rules.compare_working_method_cards(
        replace(HEARING, steps=tuple(old)), replace(HEARING, steps=tuple(new))
    )

    assert [step.before for step in steps if step.before] == old
    assert [step.after for step in steps if step.after] == new


@given(st.lists(st.integers(-1, 6), max_size=8))
def test_a_tree_shows_every_card_once_below_the_one_it_came_from(parents: list[int]) -> None:
    came_from = {}
    for index, parent in enumerate(parents):
        is_copy_of_earlier_card = 0 <= parent < index
        came_from[str(index)] = str(parent) if is_copy_of_earlier_card else ""

    tree = rules.flatten_working_method_tree(came_from)

    assert sorted(name for _depth, name in tree) == sorted(came_from)
    for depth, name in tree:
        assert depth == len(list_working_method_ancestry(name, came_from)) - 1


def test_a_card_is_withdrawn_and_shown_again_but_never_drafted_again() -> None:
    assert rules.compute_next_working_method_state("withdrawn", "method_shown") == "shown"
    with pytest.raises(Refusal):
        rules.compute_next_working_method_state("shown", "method_written")


def test_a_file_brings_back_what_was_sent() -> None:
    content = files.dump_working_method_file(build_exported_methods(), exported_on=DAY)
    assert files.parse_working_method_file(content) == build_exported_methods()


def build_altered_file(change: Any) -> bytes:
    """A file that was changed and sealed again, as another program would make it."""
    document = json.loads(files.dump_working_method_file(build_exported_methods(), exported_on=DAY))
    del document["code"]
    change(document)
    document["code"] = canon.compute_check_code(canon.to_canonical_json(document))
    return json.dumps(document).encode()


def change_first_card(**changes: Any) -> Any:
    return lambda document: document["cards"][0].update(changes)


@pytest.mark.parametrize(
    ("content", "message"),
    [
        (b"\xff\xfe", "不是工作法文件"),
        (b"[" * 100_000, "不是工作法文件"),
        (b'{"format":"mulin.method"}', "不是工作法文件"),
        (b"[]", "不是工作法文件"),
        (b" " * (files.MAX_FILE_BYTES + 1), "过大"),
        (
            files.dump_working_method_file(build_exported_methods(), exported_on=DAY).replace(
                "十天".encode(), "一天".encode()
            ),
            "被修改",
        ),
        (build_altered_file(lambda document: document.update(version=2)), "先升级"),
        (build_altered_file(lambda document: document.update(cards=[])), "没有工作法"),
        (build_altered_file(lambda document: document.update(cards=document["cards"][:1])), "借鉴来源不一致"),
        (build_altered_file(lambda document: document["cards"].reverse()), "借鉴来源不一致"),
        (build_altered_file(lambda document: document["cards"].append(3)), "第 3 项：缺少编号"),
        (build_altered_file(change_first_card(uuid="x")), "第 1 项：缺少编号"),
        (build_altered_file(change_first_card(revision=True)), "缺少版本号"),
        (build_altered_file(change_first_card(home="")), "缺少所属单位"),
        (build_altered_file(change_first_card(card=None)), "部分字段缺失"),
        (build_altered_file(change_first_card(copied=3)), "部分字段缺失"),
        (build_altered_file(change_first_card(card=HEARING.to_dict() | {"steps": ["贴", ""]})), "第 1 项：第 2 步为空"),
        (build_altered_file(change_first_card(figures=[{"key": "hearings"}])), "数据格式有误"),
        (
            build_altered_file(change_first_card(figures=[{"key": "a", "name": "b", "value": "3", "day": "昨天"}])),
            "数据格式有误",
        ),
    ],
)
def test_invalid_file_is_refused_with_a_message(content: bytes, message: str) -> None:
    with pytest.raises(Refusal, match=message):
        files.parse_working_method_file(content)


def list_working_method_ancestry(method_name: str, came_from: Mapping[str, str]) -> list[str]:
    """Return the chain of working methods that one was copied from, the earliest first and itself last."""
    ancestry = [method_name]
    while (parent := came_from[ancestry[0]]) in came_from:
        ancestry.insert(0, parent)
    return ancestry


def test_original_method_without_a_copied_key_is_read() -> None:
    content = build_altered_file(lambda document: document["cards"][1].pop("copied"))

    _copy, original = files.parse_working_method_file(content)

    assert original.copied is None
