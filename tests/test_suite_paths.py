"""The paths and marks by which tests are selected and scheduled are whole, so nothing drops out unnoticed."""

from __future__ import annotations

import re

from mulin.portal.practices.catalogue import PRACTICES
from tests import shares, tiers
from tests.child_processes import ROOT


def test_every_path_prefix_of_the_plugins_matches_a_file() -> None:
    """The plugin `tiers` marks the slow tests, and `shares` distributes the tests over parallel workers.

    `TOGETHER` maps a path prefix to the name of a group that one worker runs, such as "tests/demo/" to "the demo".
    `ALONE` holds files whose tests may be split up. `LONGEST` holds what starts first: paths, and also names of groups.
    """
    group_names = set(shares.TOGETHER.values())
    prefixes = {*tiers.FULL_PATHS, *shares.TOGETHER, *shares.ALONE, *shares.LONGEST} - group_names

    assert len(prefixes) > 30
    assert [prefix for prefix in sorted(prefixes) if not any(ROOT.glob(f"{prefix}*"))] == []


def test_every_test_file_in_the_makefile_exists() -> None:
    files = re.findall(r"tests/[\w/]+\.py", (ROOT / "Makefile").read_text(encoding="utf-8"))
    assert len(files) > 5
    assert [file for file in files if not (ROOT / file).is_file()] == []


def test_every_practice_has_a_main_path() -> None:
    marked_codes = set()
    for file in (ROOT / "tests").rglob("test_*.py"):
        for arguments in re.findall(r"^@pytest\.mark\.main_path\((.*)\)", file.read_text("utf-8"), re.MULTILINE):
            marked_codes.update(re.findall(r"\w+", arguments))

    assert "timebank" in marked_codes
    assert marked_codes == {practice.code for practice in PRACTICES}
