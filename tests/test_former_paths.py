"""Former module paths and released names lead to today's code."""

from __future__ import annotations

import dataclasses
import subprocess
import sys
from importlib import import_module
from importlib.machinery import PathFinder
from operator import attrgetter

import pytest

from mulin import former
from mulin.core.records.models import Sealed


@pytest.fixture
def _finder_first(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(sys, "meta_path", [former.FormerPaths(), *sys.meta_path])  # pytest puts its own finder first


@pytest.mark.usefixtures("_finder_first")
def test_every_former_path_warns_and_gives_todays_module(monkeypatch: pytest.MonkeyPatch) -> None:
    assert former.MODULES["mulin.core.records.finding.kinds"] == "mulin.core.records.search.kinds"
    for old, new in former.MODULES.items():
        monkeypatch.delitem(sys.modules, old, raising=False)
        with pytest.warns(DeprecationWarning, match="was renamed to"):
            module = import_module(old)
        assert module is import_module(new), old


@pytest.mark.usefixtures("_finder_first")
def test_module_that_left_its_package_is_still_imported_from_the_former_package(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.delitem(sys.modules, "mulin.core.imports.books", raising=False)
    monkeypatch.delattr("mulin.core.imports.books", raising=False)

    with pytest.warns(DeprecationWarning, match="was renamed to"):
        module = __import__("mulin.project.imports", fromlist=["books"]).books

    assert module.__name__ == "mulin.apps.sharing.imports.books"


def test_no_former_path_hides_a_module() -> None:
    for old in former.MODULES:
        package, _dot, name = old.rpartition(".")
        if package not in former.MODULES:
            assert PathFinder.find_spec(name, import_module(package).__path__) is None, old


@pytest.mark.parametrize("path", former.NAMES)
def test_every_former_name_warns_and_gives_todays_object(path: str) -> None:
    module = import_module(path)
    for old, new in former.NAMES[path].items():
        with pytest.warns(DeprecationWarning, match=f"{old} was renamed to {new}"):
            found = attrgetter(old)(module)
        home, _colon, name = new.rpartition(":")
        owner = old[: old.rfind(".") + 1]
        assert found == attrgetter(owner + name)(import_module(home or path)), old


def test_an_unknown_name_is_still_an_error() -> None:
    with pytest.raises(AttributeError, match="has no attribute 'nothing'"):
        _ = import_module("mulin.portal.page_cache").nothing


def test_the_warning_names_the_callers_line() -> None:
    code = "import django; django.setup()\nfrom mulin.portal.unchanged import kept"
    done = subprocess.run([sys.executable, "-c", code], capture_output=True, text=True, check=True)
    assert (
        "<string>:2: DeprecationWarning: mulin.portal.unchanged was renamed to mulin.portal.page_cache" in done.stderr
    )
    assert "<string>:2: DeprecationWarning: mulin.portal.page_cache.kept was renamed to " in done.stderr


def test_replace_lives_on() -> None:
    with pytest.warns(DeprecationWarning, match="was removed"):
        assert import_module("mulin.core.frozen").replace is dataclasses.replace


@pytest.mark.django_db
def test_prepared_lives_on() -> None:
    with pytest.warns(DeprecationWarning, match="was removed"):
        module = import_module("mulin.core.prepared")
    row = Sealed.objects.create(text="路灯")
    assert module.prepared(lambda text: Sealed.objects.filter(text=text))("路灯") == [row]
    assert module.first(Sealed, uuid=row.uuid) == row
