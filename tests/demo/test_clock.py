"""The demo has a clock of its own, whatever the machine's says, and no other installation gets it."""

from __future__ import annotations

import shutil
import subprocess
import sys
from datetime import date, datetime, timedelta
from pathlib import Path
from typing import Any

import pytest
from django.test import Client
from django.utils.html import strip_tags

from mulin.core.dates import ZONE
from mulin.demo import build
from tests.demo.fixed_demo import FixedDemo
from tests.demo.running_command import build_environment, set_clock_to, start_waiting_demo

BEGINNING = datetime(2026, 12, 16, 10, tzinfo=ZONE)
NEW_YEARS_EVE = "2027-02-05T23:30"
READ_CLOCK = """
import django, os, time
django.setup()
from django.utils import timezone
time.sleep({seconds})
print(timezone.now().isoformat(), flush=True)
os._exit(0)  # as if killed
"""


@pytest.fixture
def home(fixed_demo: FixedDemo, tmp_path: Path) -> Path:
    """A home with the demo's clock and nothing else, as reading the time needs no database."""
    shutil.copy(fixed_demo.home / "demo-clock.json", tmp_path)
    return tmp_path


def read_clock(home: Path, machine_time: str, *, after_seconds: int = 0, **variables: str) -> datetime:
    """Return the time that a new process in a home reads."""
    environment = build_environment(home) | set_clock_to(machine_time) | variables
    command = [sys.executable, "-c", READ_CLOCK.format(seconds=after_seconds)]
    return datetime.fromisoformat(subprocess.check_output(command, env=environment, text=True).strip()).astimezone(ZONE)


def test_the_demo_is_built_for_its_fixed_day_and_skips_nothing(demo: build.DemoInfo) -> None:
    assert (demo.today, demo.skipped) == (date(2026, 12, 16), 0)


def test_the_clock_runs_with_the_demo_and_stands_still_for_years_between(home: Path) -> None:
    first_reading = read_clock(home, "2027-01-05T03:00", after_seconds=5)
    second_reading = read_clock(home, "2032-02-29T15:00")

    assert BEGINNING + timedelta(seconds=5) <= first_reading < second_reading < BEGINNING + timedelta(hours=1)


@pytest.mark.parametrize(
    "variables",
    [
        {"MULIN_MODE": "production", "MULIN_SECRET_KEY": "an installation's own key"},
        {"MULIN_SECRET_KEY": "an installation's own key"},
        {"DATABASE_URL": "postgresql:///real"},
    ],
    ids=["production", "another key", "another database"],
)
def test_another_installation_in_the_demos_home_has_the_real_clock(home: Path, variables: dict[str, str]) -> None:
    assert read_clock(home, NEW_YEARS_EVE, **variables).date() == date(2027, 2, 5)


def test_an_older_demo_keeps_the_real_clock(home: Path) -> None:
    (home / "demo-clock.json").unlink()

    assert read_clock(home, NEW_YEARS_EVE).date() == date(2027, 2, 5)
    assert not (home / "demo-clock.json").exists()


def test_fresh_returns_to_the_fixed_moment(fixed_demo: FixedDemo, tmp_path: Path) -> None:
    home = fixed_demo.copy_to(tmp_path / "served")
    clock_file = home / "demo-clock.json"
    clock_file.write_text(clock_file.read_text("utf-8").replace("2026-12-16", "2026-12-25"), "utf-8")
    assert read_clock(home, NEW_YEARS_EVE).date() == date(2026, 12, 25)

    with start_waiting_demo(home, "--fresh") as demo:
        demo.let_build_finish(fixed_demo.home)
        demo.read_until("Ctrl-C")
        assert read_clock(home, NEW_YEARS_EVE).date() == date(2026, 12, 16)


def test_a_fields_default_is_still_djangos_function_for_makemigrations(fixed_demo: FixedDemo, tmp_path: Path) -> None:
    home = fixed_demo.copy_to(tmp_path / "copy")
    command = [sys.executable, "-m", "django", "makemigrations", "--check", "--dry-run", "auth"]

    assert subprocess.run(command, env=build_environment(home), check=False).returncode == 0


@pytest.mark.usefixtures("demo")
def test_pages_of_residents_and_staff_say_which_day_it_is(settings: Any) -> None:
    browser = Client()
    assert "演示中的今天" not in browser.get("/matters/").text

    settings.MULIN_MODE = "demo"
    assert "演示中的今天：2026年12月16日" in strip_tags(browser.get("/matters/").text)
    assert "演示中的今天：2026年12月16日" in strip_tags(browser.post("/demo/step/worker/", follow=True).text)
