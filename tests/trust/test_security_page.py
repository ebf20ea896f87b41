"""Every item of the checklist in docs/security.md has tests in security_checklist.txt, and all named tests exist."""

from __future__ import annotations

import ast
import re
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent.parent
PAGE = (ROOT / "docs" / "security.md").read_text(encoding="utf-8")
CHECKLIST = Path(__file__).with_name("security_checklist.txt").read_text(encoding="utf-8")
# Each line has an item's number and one of its tests: "7 tests/trust/test_every_page.py::test_…".
CHECKLIST_TESTS = re.findall(r"(?m)^(\d+) (tests/[\w/]+\.py)::(test_\w+)$", CHECKLIST)


def list_function_names(path: Path) -> set[str]:
    tree = ast.parse(path.read_text(encoding="utf-8"))
    return {node.name for node in ast.walk(tree) if isinstance(node, ast.FunctionDef)}


def is_existing_test(file: str, name: str) -> bool:
    """Return whether the file exists and, if a name is given, defines that function."""
    if not (ROOT / file).exists():
        return False
    return not name or name in list_function_names(ROOT / file)


def test_every_test_it_names_exists() -> None:
    named_tests = re.findall(r"`(tests/[\w/]+\.py)(?:::(\w+))?`", PAGE)
    named_tests += [(file, name) for _number, file, name in CHECKLIST_TESTS]

    assert len(CHECKLIST_TESTS) == len(CHECKLIST.splitlines())
    assert len(named_tests) > 40

    missing = [f"{file}::{name}" for file, name in named_tests if not is_existing_test(file, name)]
    assert not missing


def test_every_item_is_answered() -> None:
    item_numbers = re.findall(r"(?m)^(\d+)\. ", PAGE)

    assert [int(number) for number in item_numbers] == list(range(1, 28))  # the checklist has 27 items
    assert {number for number, _file, _name in CHECKLIST_TESTS} == set(item_numbers)
