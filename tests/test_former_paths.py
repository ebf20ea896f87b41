"""Former module paths and released names lead to today's code."""

from __future__ import annotations

import dataclasses
import subprocess
import sys
from importlib import import_module
from importlib.machinery import PathFinder
from operator import attrgetter
from pkgutil import resolve_name

import pytest

from mulin import former
from mulin.core.records.models import Sealed


@pytest.fixture
def _finder_first(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(sys, "meta_path", [former.FormerPaths(), *sys.meta_path])  # pytest puts its own finder first


@pytest.mark.usefixtures("_finder_first")
def test_every_former_path_warns_and_gives_todays_module(monkeypatch: pytest.MonkeyPatch) -> None:
    assert former.MODULES["mulin.core.records.finding.kinds"] == "mulin.core.records.search.kinds"

    for old_name, new_name in former.MODULES.items():
        monkeypatch.delitem(sys.modules, old_name, raising=False)
        with pytest.warns(DeprecationWarning, match="was renamed to"):
            module = import_module(old_name)
        assert module is import_module(new_name), old_name


@pytest.mark.usefixtures("_finder_first")
def test_module_that_left_its_package_is_still_imported_from_the_former_package(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    """The package `project.imports` is now `core.imports`, but its module `books` went to `apps.sharing.imports`."""
    # The former package is an alias of `core.imports`, so Python looks for `books` there. Forget any earlier import.
    monkeypatch.delitem(sys.modules, "mulin.core.imports.books", raising=False)
    monkeypatch.delattr("mulin.core.imports.books", raising=False)

    with pytest.warns(DeprecationWarning, match="was renamed to"):
        module = __import__("mulin.project.imports", fromlist=["books"]).books  # as `from ... import books` does

    assert module.__name__ == "mulin.apps.sharing.imports.books"


def test_no_former_path_hides_a_module() -> None:
    for old_name in former.MODULES:
        package, _dot, name = old_name.rpartition(".")
        if package not in former.MODULES:
            assert PathFinder.find_spec(name, import_module(package).__path__) is None, old_name


@pytest.mark.parametrize("path", former.NAMES)
def test_every_former_name_warns_and_gives_todays_object(path: str) -> None:
    module = import_module(path)
    for old_name, new_name in former.NAMES[path].items():
        with pytest.warns(DeprecationWarning, match=f"{old_name} was renamed to {new_name}"):
            former_object = attrgetter(old_name)(module)

        # A new name may begin with "module:" if it moved; an old name begins with "Class." if it is a member.
        new_module_path, _colon, name = new_name.rpartition(":")
        owner, dot, _old_member = old_name.rpartition(".")
        todays_object = attrgetter(f"{owner}{dot}{name}")(import_module(new_module_path or path))
        assert former_object == todays_object, old_name


@pytest.mark.usefixtures("_finder_first")
@pytest.mark.filterwarnings("ignore:.* was renamed to :DeprecationWarning")
@pytest.mark.parametrize(
    ("released_path", "todays_name"),
    [
        ("apps.voice.personal_data:on_release", "register_voice_erasure_hook"),
        ("core.notifications.policies:withhold", "register_withheld_notifications"),
        ("core.people.expected:remark", "register_booking_remark"),
        ("core.printed:dress", "register_theme_provider"),
        ("core.records.appendonly:bring", "register_custom_triggers"),
        ("core.records.appendonly:protect", "register_append_only_model"),
        ("core.records.entry_text:call_residents", "register_resident_label"),
        ("core.records.sealed:listen", "register_erasure_listener"),
    ],
)
def test_names_of_the_first_two_releases_are_served(released_path: str, todays_name: str) -> None:
    assert resolve_name(f"mulin.{released_path}").__name__ == todays_name


def test_an_unknown_name_is_still_an_error() -> None:
    with pytest.raises(AttributeError, match="has no attribute 'nothing'"):
        _ = import_module("mulin.portal.page_cache").nothing


def test_the_warning_names_the_callers_line() -> None:
    code = "import django; django.setup()\nfrom mulin.portal.unchanged import kept"
    process = subprocess.run([sys.executable, "-c", code], capture_output=True, text=True, check=True)

    assert (
        "<string>:2: DeprecationWarning: mulin.portal.unchanged was renamed to mulin.portal.page_cache"
        in process.stderr
    )
    assert "<string>:2: DeprecationWarning: mulin.portal.page_cache.kept was renamed to " in process.stderr


def test_removed_replace_still_works_with_a_warning() -> None:
    with pytest.warns(DeprecationWarning, match="was removed"):
        assert import_module("mulin.core.frozen").replace is dataclasses.replace


@pytest.mark.django_db
def test_removed_prepared_module_still_works_with_a_warning() -> None:
    with pytest.warns(DeprecationWarning, match="was removed"):
        module = import_module("mulin.core.prepared")
    sealed = Sealed.objects.create(text="路灯")

    assert module.prepared(lambda text: Sealed.objects.filter(text=text))("路灯") == [sealed]
    assert module.first(Sealed, uuid=sealed.uuid) == sealed
