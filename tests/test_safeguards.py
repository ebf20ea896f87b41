"""The tests of the rules in docs/safeguards.md, listed in safeguards.txt, exist and run on both databases."""

from __future__ import annotations

from importlib import import_module
from pathlib import Path

import pytest

SAFEGUARD_TESTS = Path(__file__).with_name("safeguards.txt").read_text(encoding="utf-8").splitlines()
MARKS_THAT_LIMIT_RUNS = {"once", "browser", "soak", "postgresql"}


def get_mark_names(test_or_module: object) -> set[str]:
    pytestmark = getattr(test_or_module, "pytestmark", [])
    marks = pytestmark if isinstance(pytestmark, list) else [pytestmark]
    return {mark.name for mark in marks}


@pytest.mark.parametrize("test_id", SAFEGUARD_TESTS, ids=lambda test_id: test_id.partition("::")[2])
def test_a_safeguard_has_its_test(test_id: str) -> None:
    path, name = test_id.split(".py::")
    module = import_module(path.replace("/", "."))

    mark_names = get_mark_names(module) | get_mark_names(getattr(module, name))

    assert "both_databases" in mark_names
    assert not mark_names & MARKS_THAT_LIMIT_RUNS
