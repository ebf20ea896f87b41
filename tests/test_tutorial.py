"""The files and commands of docs/tutorial.md make an app that works."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from tests.schema_dump import ROOT, create_home_tables

PAGE = (ROOT / "docs" / "tutorial.md").read_text(encoding="utf-8")


def write_block(folder: Path, block: str) -> None:
    first_line = re.match(r"# (?P<file_name>[\w/]+\.py)(?P<continued>, continued)?\n", block)
    assert first_line, f"a block does not begin with its file's name: {block[:60]}"

    path = folder / first_line["file_name"]
    assert path.exists() == bool(first_line["continued"]), first_line[0]
    with path.open("a", encoding="utf-8") as file:
        file.write(block)


def run_django(line: str, folder: Path) -> str:
    env = {name: value for name, value in os.environ.items() if not name.startswith(("MULIN_", "DATABASE_URL"))}
    env |= {"DJANGO_SETTINGS_MODULE": "settings", "PYTHONPATH": str(ROOT / "src")}
    command = [sys.executable, "-W", "always::DeprecationWarning", "-m", "django", *line.split()]

    process = subprocess.run(command, cwd=folder, env=env, capture_output=True, text=True, check=False)

    assert process.returncode == 0, process.stdout + process.stderr
    assert "DeprecationWarning" not in process.stderr, process.stderr
    return process.stdout + process.stderr


@pytest.mark.full
@pytest.mark.once
@pytest.mark.django_db  # creates the tables that are copied into the home folder
def test_the_tutorial_builds_an_app_whose_tests_pass(tmp_path: Path) -> None:
    (tmp_path / "lostfound").mkdir()
    (tmp_path / "lostfound" / "__init__.py").touch()
    # Empty tables stand in for the demo's data, and spare the tutorial's test run its migrations.
    home = tmp_path / ".mulin"
    create_home_tables(home)
    shutil.copyfile(home / "mulin.sqlite3", home / "test.sqlite3")

    output = ""
    for language, block in re.findall(r"(?s)```(\w+)\n(.*?)```", PAGE):
        if language == "python":
            write_block(tmp_path, block)
        for line in re.findall(r"(?m)^python -m django (.*)", block):
            output += run_django(line, tmp_path)

    assert "Applying lostfound.0001_initial... OK" in output
    assert "Applying lostfound.0002_loss... OK" in output
    assert re.findall(r"Ran (\d+) tests", output) == ["3", "7"]
