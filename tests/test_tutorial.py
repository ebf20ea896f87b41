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


def write_files(folder: Path) -> None:
    (folder / "lostfound").mkdir()
    (folder / "lostfound" / "__init__.py").touch()
    for block in re.findall(r"(?s)```python\n(.*?)```", PAGE):
        first_line = re.match(r"# (?P<file_name>[\w/]+\.py)\n", block)
        assert first_line, f"a block does not begin with its file's name: {block[:60]}"
        (folder / first_line["file_name"]).write_text(block, encoding="utf-8")


@pytest.mark.full
@pytest.mark.once
@pytest.mark.django_db  # creates the tables that are copied into the home folder
def test_the_tutorial_builds_an_app_whose_tests_pass(tmp_path: Path) -> None:
    write_files(tmp_path)
    # Empty tables stand in for the demo's data, and spare the tutorial's test run its migrations.
    home = tmp_path / ".mulin"
    create_home_tables(home)
    shutil.copyfile(home / "mulin.sqlite3", home / "test.sqlite3")
    env = {name: value for name, value in os.environ.items() if not name.startswith(("MULIN_", "DATABASE_URL"))}
    env |= {"DJANGO_SETTINGS_MODULE": "settings", "PYTHONPATH": str(ROOT / "src")}

    output = {}
    for line in re.findall(r"(?m)^python -m django (.*)", PAGE):
        subcommand, *arguments = line.split()
        command = [sys.executable, "-W", "always::DeprecationWarning", "-m", "django", subcommand, *arguments]
        process = subprocess.run(command, cwd=tmp_path, env=env, capture_output=True, text=True, check=False)
        assert process.returncode == 0, process.stdout + process.stderr
        assert "DeprecationWarning" not in process.stderr, process.stderr
        output[subcommand] = process.stdout + process.stderr

    assert "Applying lostfound.0001_initial... OK" in output["migrate"]
    assert "Ran 3 tests" in output["test"]
