"""The commands and example lists of the operator's guide work as printed."""

from __future__ import annotations

import re
import shlex
from pathlib import Path

import pytest
from django.test import Client

from mulin.core.exports.spreadsheets import build_csv
from mulin.core.places.models import Place
from mulin.operations.checking.environment import KNOWN_VARIABLES
from mulin.project import cli
from tests.child_processes import ROOT

GUIDE = (ROOT / "docs/guide/operator.md").read_text(encoding="utf-8")
COMMANDS = [shlex.split(line) for line in re.findall(r"deploy/run (?:@\w+ )?([a-z][^`#&\n]*)", GUIDE)]
LISTS = re.findall(r"`/desk/import/(\w+)/`[^|]*((?:\|.*\n)+)", GUIDE)


def test_its_commands_settings_and_files_exist() -> None:
    assert {cli.parser().parse_args(words).command for words in COMMANDS} >= {"migrate", "backup", "restore", "move"}
    assert set(re.findall(r"\bMULIN_[A-Z_]*[A-Z]\b", GUIDE)) <= KNOWN_VARIABLES
    assert [name for name in re.findall(r"deploy/[\w@.-]+", GUIDE) if not (ROOT / name).exists()] == []


@pytest.mark.django_db
def test_its_examples_lead_to_the_first_voice(tmp_path: Path, client: Client) -> None:
    assert cli.main(next(words for words in COMMANDS if words[0] == "steward")) == 0
    assert [kind for kind, _table in LISTS] == ["places", "units", "people", "facilities"]

    for kind, table in LISTS:
        rows = [map(str.strip, line.split("|")[1:-1]) for line in table.splitlines() if "---" not in line]
        (tmp_path / "list.csv").write_bytes(build_csv(rows))
        assert cli.main(["import", kind, str(tmp_path / "list.csv")]) == 0

    fields = {"community": Place.objects.get(code="GH").pk, "words": "楼道灯不亮", "kind": "complaint"}
    assert client.post("/say/", fields)["Location"].startswith("/said/GH-")
