"""Whatever was released is still there. More may be; see docs/compatibility.md."""

from __future__ import annotations

import doctest
from importlib import import_module
from pathlib import Path

import numpy as np
import pytest

from tests.promises import surface

# Django names the class of a field, and of its choices, by its import path.
FIELDS = {"mulin.core.records.terms", "mulin.core.db.choices"}


@pytest.mark.quick
@pytest.mark.django_db
@pytest.mark.parametrize("name", surface.SURFACES)
def test_nothing_released_is_gone_or_changed(name: str) -> None:
    released_lines = surface.read_released_lines(name)

    current_lines = set(surface.SURFACES[name]())

    assert released_lines
    assert sorted(released_lines - current_lines) == []


def test_no_migration_calls_live_code() -> None:
    live_imports = [
        f"{path.parts[-3]}/{path.name}: {module}"
        for path in surface.PACKAGE.rglob("migrations/0*.py")
        for module in surface.list_imported_modules(path)
        if module.startswith(("mulin", ".")) and module not in FIELDS
    ]

    assert live_imports == []


@pytest.mark.parametrize("path", sorted(surface.RELEASED.glob("examples/*.txt")), ids=lambda path: path.stem)
def test_the_released_examples_of_an_engine_run(path: Path) -> None:
    engine = import_module(f"mulin.engines.{path.stem}")
    names = {"np": np, **{name: getattr(engine, name) for name in engine.__all__}}

    result = doctest.testfile(str(path), module_relative=False, globs=names, encoding="utf-8", verbose=False)

    assert result.attempted
    assert not result.failed
