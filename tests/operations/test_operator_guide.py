"""The commands and example lists of the operator's guide work as printed."""

from __future__ import annotations

import re
import shlex
from pathlib import Path

import pytest
from django.test import Client

from mulin.core.exports.spreadsheets import build_csv
from mulin.core.places.models import Place
from mulin.operations.checking.variables import KNOWN_VARIABLES
from mulin.project import cli
from tests.child_processes import ROOT

GUIDE = (ROOT / "docs/guide/operator.md").read_text(encoding="utf-8")
# The arguments of each `deploy/run` command in the guide.
COMMANDS = [shlex.split(line) for line in re.findall(r"deploy/run (?:@\w+ )?([a-z][^`#&\n]*)", GUIDE)]
# For each import page that the guide names: its kind, and the Markdown table that follows.
LISTS = re.findall(r"`/desk/import/(\w+)/`[^|]*((?:\|.*\n)+)", GUIDE)


def test_its_commands_settings_and_files_exist() -> None:
    command_names = {cli.parser().parse_args(words).command for words in COMMANDS}
    assert command_names >= {"migrate", "backup", "restore", "move"}

    variables = set(re.findall(r"\bMULIN_[A-Z_]*[A-Z]\b", GUIDE))
    assert variables <= KNOWN_VARIABLES

    file_names = re.findall(r"deploy/[\w@.-]+", GUIDE)
    assert [name for name in file_names if not (ROOT / name).exists()] == []


def parse_markdown_table(table: str) -> list[list[str]]:
    rows = []
    for line in table.splitlines():
        if "---" not in line:
            _before_first_bar, *cells, _after_last_bar = line.split("|")
            rows.append([cell.strip() for cell in cells])
    return rows


@pytest.mark.django_db
def test_its_examples_lead_to_the_first_voice(tmp_path: Path, client: Client) -> None:
    steward_command = next(words for words in COMMANDS if words[0] == "steward")
    exit_code = cli.main(steward_command)
    assert exit_code == 0
    assert [kind for kind, _table in LISTS] == ["places", "units", "people", "facilities"]

    for kind, table in LISTS:
        (tmp_path / "list.csv").write_bytes(build_csv(parse_markdown_table(table)))
        exit_code = cli.main(["import", kind, str(tmp_path / "list.csv")])
        assert exit_code == 0

    fields = {"community": Place.objects.get(code="GH").pk, "words": "楼道灯不亮", "kind": "complaint"}
    response = client.post("/say/", fields)
    assert response["Location"].startswith("/said/GH-")
