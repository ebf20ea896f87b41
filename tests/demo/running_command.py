"""`mulin demo` in a process of its own, with a small build that waits for the test."""

from __future__ import annotations

import os
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import datetime
from pathlib import Path

import pytest

from mulin.core.dates import ZONE
from tests.ports import find_free_port

# Builds one community. Before the year it waits for a file in the home folder, and fails if that file has a text.
BUILDER = """
import functools, sys, time
from mulin.operations import django_setup
from mulin.project import cli
django_setup.prepare()
from django.conf import settings
from mulin.demo import build, year
build.DemoOptions = functools.partial(build.DemoOptions, communities=("HB",))
seed_demo_year = year.seed_demo_year

def seed_when_told(*arguments, **keywords):
    while not (settings.HOME / "go").exists():
        time.sleep(0.05)
    if cause := (settings.HOME / "go").read_text("utf-8"):
        raise django_setup.NotReady(cause)
    seed_demo_year(*arguments, **keywords)

year.seed_demo_year = seed_when_told
sys.exit(cli.main())
"""
COMMAND = f"""
import sys
from mulin.operations import django_setup
from mulin.project import cli
django_setup.prepare()
from mulin.demo import builder
builder.MULIN_COMMAND = (sys.executable, "-c", {BUILDER!r})
sys.exit(cli.main())
"""


def build_environment(home: Path, mode: str = "demo") -> dict[str, str]:
    inherited_variables = {name: value for name, value in os.environ.items() if name != "DATABASE_URL"}
    return {
        **inherited_variables,
        "MULIN_HOME": str(home),
        "MULIN_MODE": mode,
        "DJANGO_SETTINGS_MODULE": "mulin.project.settings",
    }


def set_clock_to(moment: str) -> dict[str, str]:
    """Return the variable with which a started process finds the machine's clock at a moment of Shanghai."""
    seconds_from_now = datetime.fromisoformat(moment).replace(tzinfo=ZONE).timestamp() - time.time()
    return {"MULIN_TEST_AHEAD": str(float(os.environ["MULIN_TEST_AHEAD"]) + seconds_from_now)}


@dataclass
class RunningDemo:
    """The command, whose build stands still at 8% until `let_build_go_on` is called."""

    process: subprocess.Popen[str]
    home: Path
    site: str

    def read_until(self, words: str) -> str:
        """Return the command's further output, up to the line with these words."""
        output = ""
        for line in self.process.stdout:
            output += line
            if words in line:
                return output
        pytest.fail(f"the command ended without saying {words}:\n{output}")

    def let_build_go_on(self, *, failure: str = "") -> None:
        draft = self.home / "go.part"
        draft.write_text(failure, "utf-8")
        draft.replace(self.home / "go")


@contextmanager
def start_small_demo(home: Path, *options: str) -> Iterator[RunningDemo]:
    port = find_free_port()
    with subprocess.Popen(
        [sys.executable, "-c", COMMAND, "demo", "--port", str(port), "--residents", "60", *options],
        env=build_environment(home),
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        encoding="utf-8",
    ) as process:
        try:
            yield RunningDemo(process, home, f"http://127.0.0.1:{port}")
        finally:
            process.terminate()
