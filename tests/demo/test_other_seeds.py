"""`--seed` and `--residents` give a year that nobody has tried: it is built all the same."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial
from pathlib import Path
from typing import Any

import pytest
from django.utils import timezone
from pytest_django.plugin import DjangoDbBlocker

from mulin.apps.care.actions import weekly_visits
from mulin.apps.care.models import Visit
from mulin.apps.privacy import actions as privacy_actions
from mulin.core.refusals import Refusal
from mulin.demo import build
from mulin.project.cli import main
from tests.demo.conftest import Home, use_demo_home

pytestmark = pytest.mark.once


@pytest.fixture
def _home_of_two_communities(
    tmp_path: Path, settings: Any, monkeypatch: pytest.MonkeyPatch, django_db_blocker: DjangoDbBlocker
) -> Iterator[None]:
    settings.MULIN_MODE = "demo"
    settings.HOME = tmp_path
    monkeypatch.setenv("MULIN_MODE", "demo")
    monkeypatch.setattr(timezone, "now", timezone.now)  # so that the demo's clock ends with the test
    monkeypatch.setattr(build, "DemoOptions", partial(build.DemoOptions, communities=("GH", "HB")))
    with django_db_blocker.unblock(), use_demo_home(Home(tmp_path / "mulin.sqlite3", tmp_path / "files")):
        yield


def refuse_first_call(monkeypatch: pytest.MonkeyPatch, module: Any, name: str) -> None:
    action = getattr(module, name)

    def refuse(**_arguments: Any) -> None:
        monkeypatch.setattr(module, name, action)
        raise Refusal("不可以。")

    monkeypatch.setattr(module, name, refuse)


@pytest.mark.usefixtures("_home_of_two_communities", "_unset_paper")  # the latter replaces each PDF by its text
def test_refused_filler_steps_are_skipped_and_counted(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    refuse_first_call(monkeypatch, weekly_visits, "record_paper_visit_reports")
    refuse_first_call(monkeypatch, privacy_actions, "create_compliance_sheet")

    assert main(["demo", "--no-serve", "--seed", "7", "--residents", "220"]) == 0

    assert "Steps skipped because the rules refused them: 2." in capsys.readouterr().out
    assert Visit.objects.filter(state=Visit.State.CONFIRMED).count() > 10  # the later rounds took place
