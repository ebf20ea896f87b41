"""A small demo built by `mulin demo` at unusual moments verifies, shows a well-run community, and its links open."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, timedelta
from functools import partial
from pathlib import Path
from typing import Any

import pytest
from django.test import Client
from pytest_django.plugin import DjangoDbBlocker

from mulin.apps.care.models import FollowUp
from mulin.core.access.models import Login
from mulin.core.access.viewers import build_login_viewer
from mulin.core.dates import ZONE
from mulin.core.records.models import Entry
from mulin.core.records.tasks import Task, list_open_tasks
from mulin.demo import build, year
from mulin.demo.schedule import choose_todays_meeting_start, count_back_daytime
from mulin.demo.start_page import KEEPER, ROLES, DemoRole
from mulin.project.cli import main
from tests.demo.conftest import Home, use_demo_home
from tests.demo.link_crawler import crawl_links

AVAILABLE_ROLES = [role for role in ROLES if role.key != KEEPER]  # the keeper's village is not in the small demo
MOMENTS = {  # each with the roles whose links are followed
    "New Year, a public holiday, just after midnight": ("2026-01-01T00:00:20", AVAILABLE_ROLES[::2]),
    "the Spring Festival, a Sunday night": pytest.param("2027-02-07T23:40", [], marks=pytest.mark.soak),
    "29 February, a Sunday in a year without holiday data": pytest.param(
        "2032-02-29T15:00", AVAILABLE_ROLES[1::2], marks=pytest.mark.soak
    ),
}
# The demo leaves a few tasks overdue on purpose, to show how they look.
MOST_OVERDUE = {"gh-worker": 4, "gh-secretary": 4, "gh-property": 1, "office-1": 5, "callback": 0, "steward": 0}

# `crawl_links` follows links from one public page to another only with `strolls=True`. These two roles, a resident
# with a card and a worker, do that for all the others.
_ROLES_CRAWLING_PUBLIC_PAGES = {"card", "worker"}


def list_tasks(username: str, now: datetime) -> list[Task]:
    viewer = build_login_viewer(Login.objects.get(username=username), today=now.date())
    return list(list_open_tasks(viewer, now=now))


def list_overdue_types(username: str, now: datetime) -> list[str]:
    tasks = list_tasks(username, now)
    return [task.kind.name for task in tasks if task.due < now.date() or (task.ends and task.ends <= now)]


def check_first_screens(now: datetime) -> None:
    """Assert that a demo built `now` shows a well-run community, and nothing from the future."""
    assert Entry.objects.latest("at").at <= now

    for username, most_overdue in MOST_OVERDUE.items():
        overdue_types = list_overdue_types(username, now)
        assert len(overdue_types) <= most_overdue, (username, overdue_types)

    (alarm,) = FollowUp.objects.filter(kind=FollowUp.Kind.NOT_MET, done_at=None)
    assert now - timedelta(minutes=30) <= alarm.raised_at <= now
    assert "care.danger" not in list_overdue_types("gh-worker", now)

    assert "voice.waiting" in [task.kind.name for task in list_tasks("gh-worker", now)]
    assert "voice.waiting" not in list_overdue_types("office-1", now + timedelta(hours=8))

    work_log = Client().post("/tour/", {"stop": "log"}, follow=True)
    assert len(work_log.context["page"]) >= 4


@pytest.mark.once
@pytest.mark.usefixtures("_unset_paper")  # replaces each PDF by its text, so that nothing has to be typeset
@pytest.mark.parametrize(("moment", "roles"), MOMENTS.values(), ids=MOMENTS)
def test_demo_builds_and_links_open_on_an_unusual_date(
    *,
    moment: str,
    roles: Sequence[DemoRole],
    tmp_path: Path,
    settings: Any,
    time_machine: Any,
    monkeypatch: pytest.MonkeyPatch,
    django_db_blocker: DjangoDbBlocker,
) -> None:
    now = datetime.fromisoformat(moment).replace(tzinfo=ZONE)
    time_machine.move_to(now.timestamp(), tick=False)
    settings.MULIN_MODE = "demo"
    monkeypatch.setenv("MULIN_MODE", "demo")
    monkeypatch.setattr(build, "DemoOptions", partial(build.DemoOptions, communities=("GH", "HB")))
    with django_db_blocker.unblock(), use_demo_home(Home(tmp_path / "mulin.sqlite3", tmp_path / "files")):
        exit_status = main(["demo", "--no-serve", "--residents", "220"])
        assert exit_status == 0

        demo_info = build.find_installed_demo()
        assert demo_info is not None
        assert demo_info.today == now.date()
        check_first_screens(now)
        for role in roles:
            crawl_links(role, strolls=role.key in _ROLES_CRAWLING_PUBLIC_PAGES)


@pytest.mark.parametrize(
    ("moment", "oldest_request", "first_meeting"),
    [
        ("2027-01-01T00:00", "12-31 17:05", "01-01 08:00"),  # New Year
        ("2027-02-06T09:00", "02-05 18:05", "02-06 09:00"),  # the Spring Festival
        ("2027-08-15T23:59", "08-15 17:05", "08-15 18:00"),  # a Sunday night
        ("2032-02-29T14:30", "02-29 11:35", "02-29 14:00"),  # a year without holiday data
    ],
)
def test_what_is_still_open_is_dated_by_day_and_near_the_build(
    moment: str, oldest_request: str, first_meeting: str
) -> None:
    end = year.compute_demo_end_time(datetime.fromisoformat(moment).replace(tzinfo=ZONE))
    longest_wait = max(voice["before"] for voice in year.load_everyday_voices("waiting"))

    assert f"{count_back_daytime(end, longest_wait):%m-%d %H:%M}" == oldest_request
    assert f"{choose_todays_meeting_start(end):%m-%d %H:%M}" == first_meeting
