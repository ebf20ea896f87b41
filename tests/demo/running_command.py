"""`mulin demo` in a process of its own, with a build that waits for the test and then copies the fixed demo."""

from __future__ import annotations

import json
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

# At 8% it waits for a file in the home folder, which names the demo to copy or the cause of a failure.
BUILDER = """
import functools, json, shutil, sys, time
from pathlib import Path
from mulin.operations import django_setup
from mulin.project import cli
django_setup.prepare()
from django.conf import settings
from django.db import connection
from mulin.demo import build

def copy_when_told(_options, *, progress):
    progress("单位和账号 · units and accounts", 8)
    while not (settings.HOME / "go").exists():
        time.sleep(0.05)
    order = json.loads((settings.HOME / "go").read_text("utf-8"))
    if "failure" in order:
        raise django_setup.NotReady(order["failure"])

    connection.close()
    shutil.copyfile(Path(order["demo"], "mulin.sqlite3"), connection.settings_dict["NAME"])
    shutil.copytree(Path(order["demo"], "files"), settings.MEDIA_ROOT, dirs_exist_ok=True)

build.DemoOptions = functools.partial(build.DemoOptions, communities=("HB",))  # few photos are drawn meanwhile
build.migrate_database = connection.ensure_connection
build.seed_database = copy_when_told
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
    """The command, whose build stands still at 8% until the test lets it finish or fail."""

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

    def let_build_finish(self, fixed_home: Path) -> None:
        self._tell_builder(demo=str(fixed_home))

    def let_build_fail(self, cause: str) -> None:
        self._tell_builder(failure=cause)

    def _tell_builder(self, **order: str) -> None:
        draft = self.home / "go.part"
        draft.write_text(json.dumps(order), "utf-8")
        draft.replace(self.home / "go")


@contextmanager
def start_waiting_demo(home: Path, *options: str) -> Iterator[RunningDemo]:
    port = find_free_port()
    with subprocess.Popen(
        [sys.executable, "-c", COMMAND, "demo", "--port", str(port), *options],
        env=build_environment(home),
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        encoding="utf-8",
    ) as process:
        try:
            yield RunningDemo(process, home, f"http://127.0.0.1:{port}")
        finally:
            process.terminate()
