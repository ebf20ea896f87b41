"""Every form is sent with all its fields filled in, and twice; docs/simulation.md says what is checked.

One app: `-k care`. Some of its forms: also `FORMS=care:pair`, a pattern for the names that a failure gives.
"""

from __future__ import annotations

import os
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from random import Random
from shutil import copytree
from typing import Any

import pytest
import time_machine
from django.conf import settings
from pytest_django.plugin import DjangoDbBlocker

from mulin.core.worklog.actions import WriteupInput
from mulin.core.worklog.forms import WriteupForm
from tests.fast_hasher import use_quick_hasher
from tests.pages.samples import iter_addresses
from tests.simulation.faults import Fault, Promise
from tests.simulation.life import draw_secrets_from
from tests.snapshot import Snapshot
from tests.trust.crawler import keep_rows_for_module
from tests.trust.filled_forms.exemptions import is_exempt
from tests.trust.filled_forms.town import BUILT_AT, OFFICE, Town, build_rows
from tests.trust.filled_forms.unreached import STORE_NOTHING, UNREACHED, list_routes
from tests.trust.filled_forms.walk import Walk, name_app

pytestmark = [pytest.mark.full, pytest.mark.once]

POST_ROUTES = {name for name, _view in iter_addresses(method="POST")}
APPS = sorted({name_app(route) for route in POST_ROUTES})


@pytest.fixture(scope="module")
def sample_files(
    django_db_setup: Snapshot, django_db_blocker: DjangoDbBlocker, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[Path]:
    """Keep the samples' rows in the database until the module ends, and yield the folder of their files."""
    files = tmp_path_factory.mktemp("filled")
    with django_db_blocker.unblock():
        with (
            pytest.MonkeyPatch.context() as patch,
            time_machine.travel(BUILT_AT, tick=False),
            draw_secrets_from(Random("the samples")),
        ):
            patch.setattr(settings, "MEDIA_ROOT", files)
            patch.setattr(settings, "PASSWORD_HASHERS", ["tests.fast_hasher.QuickArgon2"])
            build_rows()

        with keep_rows_for_module(django_db_setup):
            yield files


@pytest.fixture
def town(sample_files: Path, db: None, time_machine: Any, settings: Any, _unset_paper: None) -> Iterator[Town]:
    use_quick_hasher(settings)
    copytree(sample_files, settings.MEDIA_ROOT, dirs_exist_ok=True)
    secrets = Random("the forms")
    with draw_secrets_from(secrets):
        yield Town(time_machine, secrets)


def list_faults(town: Town) -> list[Fault]:
    return [fault for fault in dict.fromkeys(town.faults) if not is_exempt(fault)]


@pytest.mark.parametrize("app", APPS)
def test_what_is_typed_is_stored_once_and_shown(town: Town, app: str) -> None:
    only = os.environ.get("FORMS", "")
    walk = Walk(town, app, only)
    walk.run()

    print(*(f"refused {name}: {why}" for name, why in walk.refusals.items()), sep="\n")  # noqa: T201 - for a failure
    print(*(f"not filled {name}: {why}" for name, why in walk.unfilled.items()), sep="\n")  # noqa: T201
    problems = [str(fault) for fault in list_faults(town)]

    routes = {route for route in POST_ROUTES if name_app(route) == app}
    listed_routes = list_routes(UNREACHED) | list_routes(STORE_NOTHING)
    problems += [f"{route} stores, so take it off the list" for route in sorted(walk.stored_routes & listed_routes)]
    if not only:
        missed_routes = sorted(routes - walk.stored_routes - listed_routes)
        problems += [f"{route} stored nothing, and is not listed" for route in missed_routes]

    assert not problems, "\n".join(problems)


def test_most_routes_that_store_are_reached() -> None:
    unreached_routes = list_routes(UNREACHED)
    storing_routes = POST_ROUTES - list_routes(STORE_NOTHING)

    assert list_routes(STORE_NOTHING) <= POST_ROUTES
    assert unreached_routes <= storing_routes
    assert len(unreached_routes) <= 0.15 * len(storing_routes)


def test_planted_faults_are_found(town: Town, monkeypatch: pytest.MonkeyPatch) -> None:
    """The write-up loses a day and a tick, stores its first point twice and no longer asks about the dead."""
    build_content = WriteupForm.build_content

    def build_careless_content(form: WriteupForm) -> WriteupInput:
        content = build_content(form)
        notes = [replace(note, becomes_report=False) for note in content.notes]
        return replace(content, notified_on=None, notes=[*notes, *notes[:1]])

    monkeypatch.setattr(WriteupForm, "build_content", build_careless_content)
    monkeypatch.setattr("mulin.core.people.forms.person_field.require_present", lambda *_people, **_options: None)
    Walk(town, "worklog", "worklog:new").run()

    assert set(list_faults(town)) >= {
        Fault(Promise.STORED, "worklog:new notified_on"),
        Fault(Promise.STORED, "worklog:new report-N"),
        Fault(Promise.ONCE, "worklog:new note-N in worklog_note"),
        Fault(Promise.DEAD, "worklog:new role-chair-N"),
        Fault(Promise.DEAD, "worklog:new opinion-speaker-N"),
    }


def test_a_private_text_that_another_community_reads_is_found(town: Town, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("tests.trust.filled_forms.checks.STRANGER", OFFICE)  # who may read it, as a stranger must not
    Walk(town, "mediation", "mediation:new").run()

    assert Fault(Promise.PRIVATE, "mediation:new text") in list_faults(town)
