"""A small demo built by `mulin demo` on unusual dates verifies, and its links open."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, timedelta
from functools import partial
from pathlib import Path
from typing import Any

import pytest
from pytest_django.plugin import DjangoDbBlocker

from mulin.core.dates import start_of_day
from mulin.demo import build
from mulin.demo.start_page import KEEPER, ROLES, DemoRole
from mulin.project.cli import main
from tests.demo.conftest import Home, use_demo_home
from tests.demo.link_crawler import crawl_links

AVAILABLE_ROLES = [role for role in ROLES if role.key != KEEPER]  # the keeper's village is not in the small demo
DAYS = {  # each with half of the roles
    "New Year, a public holiday": (date(2026, 1, 1), AVAILABLE_ROLES[::2]),
    "29 February, a Sunday": pytest.param(date(2032, 2, 29), AVAILABLE_ROLES[1::2], marks=pytest.mark.soak),
}

# `crawl_links` follows links from one public page to another only with `strolls=True`. These two roles, a resident
# with a card and a worker, do that for all the others.
_ROLES_CRAWLING_PUBLIC_PAGES = {"card", "worker"}


@pytest.mark.once
@pytest.mark.usefixtures("_unset_paper")  # replaces each PDF by its text, so that nothing has to be typeset
@pytest.mark.parametrize(("today", "roles"), DAYS.values(), ids=DAYS)
def test_demo_builds_and_links_open_on_an_unusual_date(
    *,
    today: date,
    roles: Sequence[DemoRole],
    tmp_path: Path,
    settings: Any,
    time_machine: Any,
    monkeypatch: pytest.MonkeyPatch,
    django_db_blocker: DjangoDbBlocker,
) -> None:
    ten_in_the_morning = start_of_day(today) + timedelta(hours=10)
    time_machine.move_to(ten_in_the_morning.timestamp())
    settings.MULIN_MODE = "demo"
    monkeypatch.setenv("MULIN_MODE", "demo")
    monkeypatch.setattr(build, "DemoOptions", partial(build.DemoOptions, communities=("GH", "HB")))
    with django_db_blocker.unblock(), use_demo_home(Home(tmp_path / "mulin.sqlite3", tmp_path / "files")):
        exit_status = main(["demo", "--no-serve", "--residents", "220"])
        assert exit_status == 0

        demo_info = build.find_installed_demo()
        assert demo_info is not None
        assert demo_info.today == today
        for role in roles:
            crawl_links(role, strolls=role.key in _ROLES_CRAWLING_PUBLIC_PAGES)
