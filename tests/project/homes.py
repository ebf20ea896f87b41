"""Installations for tests: a small populated one in the test database, and empty ones to restore it to."""

from __future__ import annotations

import os
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from datetime import timedelta
from pathlib import Path

from django.db import connection
from django.utils import timezone

from mulin.apps.voice.actions import intake, matters, unit_actions
from mulin.apps.voice.actions.intake import Speaker
from mulin.core.access.actions import grant_role
from mulin.core.access.models import Login
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.records import attachments
from mulin.core.records.models import Attachment
from tests.cluster import empty_database
from tests.world import World, build_jpeg, build_world

SAID = "楼道灯不亮，𠮷大爷和𪚥阿姨摔过，备份里不该读到的原话"  # two signs of Extension B
SECOND = "垃圾没人收，也不该读到"


@dataclass
class Town:
    """The records that were created in the test database."""

    world: World
    first: str
    second: str
    photo: Attachment


def populate_town() -> Town:
    """Build the small street and let two people be heard; a unit works on one of their matters."""
    world = build_world()
    now = timezone.now() - timedelta(days=3)
    grant_role(Login.objects.get(username="gh-worker"), role="worker", place=world.gh, by=SYSTEM, now=now)

    threads = []
    for words, person in ((SAID, world.wang), (SECOND, world.li)):
        slip = intake.record_voice(
            by=world.worker, now=now, words=words, channel="counter", place=world.door, speaker=Speaker(person=person)
        )
        threads.append(slip.voice.thread)

    first_thread, second_thread = threads
    attachment = attachments.create_attachment(first_thread, build_jpeg(), role="photo", now=now)
    matters.open_matter(
        number=first_thread.number, title="楼道灯", description="坏了", category="shared", klass="ordinary",
        ask=world.property, by=world.worker, now=now,
    )  # fmt: skip
    unit_actions.make_commitment(
        number=first_thread.number, what="换灯", due=to_local_date(now) + timedelta(days=2), by=world.unit, now=now
    )
    return Town(world, first_thread.number, second_thread.number, attachment)


@dataclass
class Home:
    """An installation in a folder, with a database of its own."""

    folder: Path
    url: str = ""
    extra: dict[str, str] = field(default_factory=dict)

    def env(self) -> dict[str, str]:
        """Return the environment variables of this installation."""
        location = {"MULIN_HOME": str(self.folder), "DATABASE_URL": self.url}
        return {**os.environ, **location, **self.extra}

    def run(self, *words: str) -> subprocess.CompletedProcess[str]:
        """Run one `mulin` command."""
        return subprocess.run(
            [sys.executable, "-m", "mulin", *words], env=self.env(), capture_output=True, text=True, check=False
        )

    def succeeds(self, *words: str) -> str:
        """Run a command, assert that it succeeds, and return its output."""
        process = self.run(*words)
        assert process.returncode == 0, process.stdout[-2000:] + process.stderr
        return process.stdout

    def script(self, script: str) -> subprocess.CompletedProcess[str]:
        """Run Python code with Django set up."""
        setup = "from mulin.operations.django_setup import prepare; prepare()\n"
        return subprocess.run(
            [sys.executable, "-c", setup + script], env=self.env(), capture_output=True, text=True, check=False
        )

    def ask(self, script: str) -> str:
        """Run Python code, assert that it succeeds, and return its output."""
        process = self.script(script)
        assert process.returncode == 0, process.stderr
        return process.stdout.strip()


@contextmanager
def new_home(folder: Path) -> Iterator[Home]:
    """Yield an empty installation on the kind of database that the tests run on."""
    if connection.vendor == "sqlite":
        yield Home(folder)
        return
    with empty_database(os.environ["DATABASE_URL"], f"home_{folder.name}_{os.getpid()}") as url:
        yield Home(folder, url)
