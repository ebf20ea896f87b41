"""Power cuts and crowds: nothing that was acknowledged is lost, nothing is half-written, nothing is doubled."""

from __future__ import annotations

import re
import sys
import threading
from pathlib import Path

import pytest
from django.core.management import call_command
from django.db import connection, connections
from django.utils import timezone

from mulin.apps.voice.actions import intake
from mulin.apps.voice.models import ResponseClass, Voice
from mulin.core.gate import SYSTEM
from mulin.core.places.models import Place
from mulin.core.records import checks
from mulin.core.records.models import Entry
from tests.child_processes import start_nursery
from tests.world import NOON, World, build_world

pytestmark = pytest.mark.both_databases

NUMBER = re.compile(r"[A-Z]{2}-\d{4}-\d{6}-\d")


def write(_word: str) -> None:
    """In a process of its own: record one voice after another, and print each number once it is stored.

    `start_nursery` calls this with a string argument, for which it has no use.
    """
    place = Place.objects.get(code="GH")
    while True:
        slip = intake.record_voice(by=SYSTEM, now=timezone.now(), words="话", channel="counter", place=place)
        sys.stdout.write(f"{slip.voice.thread.number}\n")
        sys.stdout.flush()


def check_killed_writers(times: int, home: Path) -> None:
    """Kill a writer `times` times in the middle of its work, then check that every acknowledged voice is stored."""
    build_world()
    acknowledged_numbers: list[str] = []
    # The nursery is a process that loads Django once, with `home` as Mulin's home folder, and forks a child to run
    # `write` on each request. That saves starting Django again for every kill.
    with start_nursery("apps.voice.test_crashes_and_concurrency", "write", home) as nursery:
        for index in range(times):
            # The child gets SIGKILL `pause` seconds after it has printed `lines` lines. Both vary, so that the kills
            # fall on different steps of a write.
            output_lines = nursery.killed_after(word="", lines=1 + index % 3, pause=0.0017 * (index % 23))
            # The last line may be cut off.
            acknowledged_numbers += [number for number in output_lines if NUMBER.fullmatch(number)]

    connection.close()

    assert len(acknowledged_numbers) >= times
    assert set(acknowledged_numbers) <= set(Voice.objects.values_list("thread__number", flat=True))
    assert list(checks.run_integrity_checks()) == []


@pytest.mark.django_db(transaction=True)
@pytest.mark.full
def test_kill_minus_nine_loses_nothing_acknowledged(tmp_path: Path) -> None:
    check_killed_writers(30, tmp_path)


@pytest.mark.soak
@pytest.mark.django_db(transaction=True)
def test_a_thousand_kills_lose_nothing_acknowledged(tmp_path: Path) -> None:
    check_killed_writers(1000, tmp_path)


@pytest.fixture
def crowd(transactional_db: None) -> World:
    return build_world()


@pytest.mark.django_db(transaction=True)
def test_concurrent_voices_are_all_recorded_and_repeated_presses_count_once(crowd: World) -> None:
    """Forty different voices and eight presses of one form, all in parallel: 41 voices, one number each, one chain."""
    failures: list[BaseException] = []

    def say(key: str) -> None:
        try:
            intake.record_voice(by=crowd.worker, now=NOON, words="同一句话", channel="web", place=crowd.door, key=key)
        except BaseException as failure:  # noqa: BLE001 - counted below
            failures.append(failure)
        finally:
            connections.close_all()

    keys = [f"a{index}" for index in range(40)] + ["same"] * 8
    threads = [threading.Thread(target=say, args=(key,)) for key in keys]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()

    assert failures == []
    numbers = set(Voice.objects.values_list("thread__number", flat=True))
    assert Voice.objects.count() == 41
    assert len(numbers) == 41
    assert Entry.objects.filter(verb="heard").count() == 41
    assert list(checks.run_integrity_checks()) == []


@pytest.mark.django_db
def test_the_response_classes_are_there_even_after_everything_was_emptied() -> None:
    ResponseClass.objects.all().delete()
    call_command("migrate", verbosity=0)
    assert set(ResponseClass.objects.values_list("code", flat=True)) == {"danger", "utility", "ordinary", "complex"}
