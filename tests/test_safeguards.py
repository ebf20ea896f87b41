"""Every row of docs/safeguards.md names a test that exists and runs on both databases."""

from __future__ import annotations

import re
from importlib import import_module
from pathlib import Path

import pytest

ROOT = Path(__file__).parent.parent
LINES = (ROOT / "docs/safeguards.md").read_text(encoding="utf-8").splitlines()
_HEADING_ROW, *ROWS = [line for line in LINES if line.startswith("| ")]
MARKS_THAT_LIMIT_RUNS = {"once", "browser", "soak", "postgresql"}


def get_mark_names(test_or_module: object) -> set[str]:
    pytestmark = getattr(test_or_module, "pytestmark", [])
    marks = pytestmark if isinstance(pytestmark, list) else [pytestmark]
    return {mark.name for mark in marks}


@pytest.mark.parametrize("row", ROWS, ids=lambda row: row.split("|")[1].strip())
def test_a_safeguard_has_its_test(row: str) -> None:
    named_tests = re.findall(r"`(tests/[\w/]+)\.py::(\w+)`", row)

    assert named_tests

    for path, name in named_tests:
        module = import_module(path.replace("/", "."))
        mark_names = get_mark_names(module) | get_mark_names(getattr(module, name))
        assert "both_databases" in mark_names
        assert not mark_names & MARKS_THAT_LIMIT_RUNS
