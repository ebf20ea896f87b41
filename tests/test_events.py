"""The table in docs/events.md says for each event and each app what follows, and its handlers are those that listen."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import is_dataclass
from importlib import import_module
from pathlib import Path
from typing import Any, NamedTuple

import pytest

from mulin.core import events

TABLE = Path(__file__).resolve().parent.parent / "docs" / "events.md"
APPS = {
    "culture",
    "election",
    "voice",
    "deliberation",
    "governance",
    "collective",
    "nearby",
    "care",
    "timebank",
    "sharing",
    "press",
    "meetings",
    "notifications",
    "checklist",
    "diary",
    "rounds",
    "sheets",
    "worklog",
    "places",
    "people",
}
EVENTS = {name: kind for name, kind in vars(events).items() if isinstance(kind, type) and is_dataclass(kind)}


class Line(NamedTuple):
    """What follows from an event in an app."""

    event: str
    app: str
    follows: str
    handler: str


def read_table_lines() -> list[Line]:
    rows = [row.strip("|\n").split("|") for row in TABLE.open() if row.startswith("| ")]
    _heading, *lines = [Line(*map(str.strip, cells)) for cells in rows]
    return lines


def import_handler(line: Line) -> Callable[[Any], None]:
    module, _dot, name = line.handler.strip("`").rpartition(".")
    function: Callable[[Any], None] = getattr(import_module(f"mulin.{module}"), name)
    return function


@pytest.mark.parametrize("event", EVENTS)
def test_every_event_says_for_each_app_what_follows(event: str) -> None:
    apps = [line.app for line in read_table_lines() if line.event == event]

    assert len(apps) == len(set(apps))
    assert set(apps) - {"others"} <= APPS
    assert "others" in apps or set(apps) == APPS
    assert all(line.follows for line in read_table_lines() if line.event == event)


def test_no_line_is_about_an_event_that_does_not_exist() -> None:
    assert {line.event for line in read_table_lines()} == set(EVENTS)


@pytest.mark.parametrize("event", EVENTS)
def test_exactly_the_handlers_of_the_table_listen(event: str) -> None:
    documented_handlers = {import_handler(line) for line in read_table_lines() if line.event == event and line.handler}
    assert documented_handlers == set(events.list_event_handlers(EVENTS[event]))
    assert all(line.app in line.handler for line in read_table_lines() if line.handler)
