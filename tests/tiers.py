"""Splits the tests between `make test` and `make test-full` (a plugin named in pyproject.toml).

`make test` runs the tests that need no database and those marked `main_path` or `quick`.

A test without the mark `full` needs nothing but Python. It runs with an empty PATH and with a generated typeface in
place of the machine's, so a test that needs more fails on every machine, and not only on a newcomer's.
"""

from __future__ import annotations

import os
from collections.abc import Generator
from pathlib import Path

import pytest

FULL_MARKS = {"full", "browser", "postgresql", "soak", "simulate", "chrome69", "windows", "linux"}
FULL_FIXTURES = {"postgres_url", "fixed_demo"}
FULL_PATHS = (
    # real typefaces or a C compiler
    "src/mulin/engines/identity/",
    "src/mulin/engines/typeset/",
    "tests/engines/identity/",
    "tests/engines/typeset/",
    "tests/test_compiled.py",
    # whole installations, packages and servers
    "tests/promises/test_installations.py",
    "tests/operations/checking/",
    "tests/operations/serving/",
    "tests/operations/test_backup_",
    "tests/project/test_command_errors.py",
    "tests/project/test_command_startup.py",
    "tests/operations/test_deploy.py",
    "tests/operations/test_erasure_canaries.py",
    "tests/operations/test_interrupted_restore_and_move.py",
    "tests/operations/test_migrating.py",
    "tests/operations/test_move.py",
    "tests/project/test_package.py",
    "tests/operations/test_restore.py",
    "tests/operations/test_two_schemas.py",
    "tests/trust/test_migrations_over_rows.py",
    "tests/trust/test_two_servers.py",
    # the demo, the benchmarks and simulated years
    "tests/bench/",
    "tests/demo/",
    "tests/project/year/",
    "tests/simulation/",
)
# A test with one of these may make an installation of its own, on the kind of database that the run uses.
OWN_INSTALLATION_MARKS = {"postgresql", "soak"}
ON_REQUEST = {
    "soak": "MULIN_SOAK",
    "simulate": "MULIN_SIMULATE",
    "postgresql": "DATABASE_URL",
    "chrome69": "CHROME69",
    "windows": "WINDOWS_ZIP",
    "linux": "LINUX_BUNDLES",
}  # each mark runs only if its environment variable is set


def _has_mark(item: pytest.Item, names: set[str]) -> bool:
    return any(mark.name in names for mark in item.iter_markers())


def _is_full(item: pytest.Item) -> bool:
    return (
        item.nodeid.startswith(FULL_PATHS)
        or _has_mark(item, FULL_MARKS)
        or not FULL_FIXTURES.isdisjoint(getattr(item, "fixturenames", ()))
    )


def _uses_database(item: pytest.Item) -> bool:
    """Whether a test may reach the test database; pytest-django blocks it for all others."""
    return item.get_closest_marker("django_db") is not None or "django_db_setup" in getattr(item, "fixturenames", ())


@pytest.hookimpl(wrapper=True)
def pytest_collect_file(file_path: Path) -> Generator[None, list[pytest.Collector], list[pytest.Collector]]:
    """Look for doctests only in files that have some; searching all of them takes a third of the collection."""
    collectors = yield
    if file_path.suffix != ".py" or b">>>" in file_path.read_bytes():
        return collectors
    return [collector for collector in collectors if type(collector).__name__ != "DoctestModule"]


@pytest.hookimpl(tryfirst=True)  # before -m looks at the marks
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    """Give the marks by which the Makefile selects. Tests that run only on request are deselected, not skipped."""
    for item in items:
        uses_database = _uses_database(item)
        if _is_full(item):
            item.add_marker(pytest.mark.full)
        elif not uses_database or _has_mark(item, {"main_path"}):
            item.add_marker(pytest.mark.quick)

        if not uses_database and not _has_mark(item, OWN_INSTALLATION_MARKS):
            item.add_marker(pytest.mark.once)

    disabled_marks = {mark for mark, variable in ON_REQUEST.items() if not os.environ.get(variable)}
    deselected = [item for item in items if _has_mark(item, disabled_marks)]
    if deselected:
        deselected_set = set(deselected)
        items[:] = [item for item in items if item not in deselected_set]
        config.hook.pytest_deselected(items=deselected)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_protocol(item: pytest.Item) -> Generator[None, object, object]:
    """Hide the machine's programs and typefaces from a test that is not `full`, and from the fixtures it sets up."""
    if item.get_closest_marker("full"):
        return (yield)
    from tests.typeface import load_font_book  # settings first

    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("PATH", "")
        patch.setattr("mulin.engines.typeset.FontBook.of_machine", load_font_book)
        return (yield)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport() -> Generator[None, pytest.TestReport, pytest.TestReport]:
    """In CI a skipped test fails."""
    report = yield
    if report.skipped and os.environ.get("CI"):
        report.outcome = "failed"
        report.longrepr = f"skipped in CI: {report.longrepr}"
    return report
