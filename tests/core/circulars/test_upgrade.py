"""Form collections and shared tables become circulars, and come back."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from tests import schema_dump
from tests.project.homes import new_home


@pytest.mark.full
@pytest.mark.django_db
def test_running_collections_and_shared_tables_survive_with_their_claims_and_nothing_is_sent(tmp_path: Path) -> None:
    with new_home(tmp_path) as installation:
        schema_dump.create_home_tables(installation.folder, installation.url)
        output = installation.ask(
            "from tests.core.circulars.upgrade_rows import print_upgrade_report\nprint_upgrade_report()"
        )

    assert json.loads(output.splitlines()[-1]) == {
        "circulars": [
            "人口表 form 2020-03-09 False 周五前报",
            "低保名册 form 2020-03-09 True 周五前报",
            "用印登记 table 2020-03-09 True ",
        ],
        "answers": [
            "人口表 BG/GH/ read ",
            "人口表 BG/YX/ read ",
            "低保名册 BG/GH/ returned 少了一位",
            "低保名册 BG/YX/ submitted ",
            "用印登记 BG/GH/ read ",
            "用印登记 BG/YX/ submitted ",
        ],
        "tasks": ["circulars.answer 低保名册 李娜", "circulars.answer 用印登记 王芳"],
        "submissions": [["BG/YX/", 4]],
        "messages": 0,
        "is_restored": True,
    }
