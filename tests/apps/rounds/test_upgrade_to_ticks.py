"""The options of earlier tables get ticks for what their words used to set off."""

from __future__ import annotations

import json
from importlib import import_module

import pytest
from django.db import connection

from mulin.apps.rounds.models import Answer, Table
from tests.apps.rounds.former_names import build_former_apps
from tests.new_street import NOW

migration = import_module("mulin.apps.rounds.migrations.0012_fill_tables")


@pytest.mark.parametrize(
    "option",
    [
        "不需帮助",
        "不需要帮助",
        "不用帮忙",
        "不要帮忙",
        "不必帮忙",
        "不再需要帮助",
        "暂不需要帮助",
        "暂时不需要帮助",
        "还好，不需帮助",
        "没有不舒服",
        "身体没有不舒服",
        "线路未损坏",
        "燃气没隐患",
        "检查无不合格",
        "不存在隐患",
        "暂无隐患",
        "目前无隐患",
        "未发现明显隐患",
        "无故障、损坏",
        "燃气无隐患",
        "不需要帮助，有子女帮忙",
        "无隐患，此前故障已修复",
        "无隐患，线路未发现明显故障",
    ],
)
def test_a_denial_sets_off_nothing(option: str) -> None:
    assert migration.find_tick(option) is None


@pytest.mark.parametrize(
    ("option", "consequence"),
    [
        ("不舒服", "urgent"),
        ("目前需要帮助", "urgent"),
        ("不能自理需要帮助", "urgent"),
        ("目前无法自理需要帮助", "urgent"),
        ("不需送医，需要帮助", "urgent"),
        ("不需送医但需要帮助", "urgent"),
        ("无人照顾，需要帮助", "urgent"),
        ("有隐患，需要帮助", "urgent"),
        ("暂时没电需要帮助", "urgent"),
        ("目前无人帮忙", "urgent"),
        ("说不清有没有不舒服", "urgent"),
        ("吃饭没胃口不舒服", "urgent"),
        ("身体没有不舒服，线路有故障", "reported"),
        ("电表被淹没损坏", "reported"),
        ("尚未整改隐患", "reported"),
        ("不合格", "reported"),
        ("存在隐患", "reported"),
        ("已损坏", "reported"),
        ("不需帮助，有隐患", "reported"),
        ("燃气无隐患，线路有故障", "reported"),
    ],
)
def test_what_is_not_denied_has_its_consequence(option: str, consequence: str) -> None:
    assert migration.find_tick(option) == consequence


@pytest.mark.django_db
@pytest.mark.both_databases
def test_an_earlier_table_gets_its_ticks_cells_and_way() -> None:
    columns = [
        {"key": "state", "kind": "many", "label": "情况", "options": ["无隐患", "有隐患", "需要帮助", "燃气泄漏"]},
        {"key": "rice", "kind": "one", "label": "大米", "options": ["已领取", "不需要"]},
        {"key": "count", "kind": "number", "label": "数量", "options": []},
    ]
    former_apps = build_former_apps()
    Table.objects.create(kind="welfare", made_at=NOW)
    row = Table.objects.create(kind="call", made_at=NOW, stored_columns=json.dumps(columns)).rows.create()
    attempt = row.attempts.create(visit=row.uuid, at=NOW, outcome="reached")
    for key, value in (
        ("state", "有隐患、需要帮助"),
        ("rice", "已领取"),
        ("rice", "不需要"),
        ("count", "2"),
        ("count", "3"),
    ):
        attempt.answers.create(column=key, value=value, at=NOW)
    attempt.answers.create(column="count", value="很多", at=NOW, state="refused")
    attempt.answers.create(column="count", value="9", at=NOW, replaced=True)

    migration.fill_tables(former_apps, connection.schema_editor())

    former_tables = former_apps.get_model("rounds", "Round").objects
    assert list(former_tables.order_by("pk").values_list("way", "checks_safety")) == [("visit", True), ("call", False)]
    table = Table.objects.get(kind="call")
    state = table.columns[0]
    receipts = json.loads(table.stored_columns)[1]["receipts"]
    assert (state.urgent, state.reported, receipts) == (("需要帮助",), ("有隐患", "燃气泄漏"), ["已领取"])
    cells = Answer.objects.filter(shown_in=row).order_by("pk").values_list("value", "number", "calls_for_help")
    assert list(cells) == [("有隐患、需要帮助", None, True), ("已领取", None, False), ("3", 30_000, False)]
