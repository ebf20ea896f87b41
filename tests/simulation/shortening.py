"""Finding a few steps of a life that show one of its faults again."""

from __future__ import annotations

import re
from collections.abc import Iterator

from tests.simulation.faults import Fault
from tests.simulation.filling import MARK
from tests.simulation.life import Life, Record, Simulation
from tests.simulation.pages import RECORD

CLUE = re.compile(rf"{RECORD.pattern}|{MARK.pattern}|1\d{{10}}")  # also a telephone number
MOST_SINGLE_TRIES = 6  # each costs a repetition


def _list_related(earlier: list[Record], failing: Record, fault: Fault) -> list[Record]:
    """Return the steps that wrote what the fault is about, and those that wrote what these steps opened."""
    clues = set(CLUE.findall(f"{failing.urls} {fault.detail}"))
    related: list[Record] = []
    for record in reversed(earlier):
        touched = f"{record.urls} {record.written}".replace("-", "")
        if record.written and any(clue.replace("-", "") in touched for clue in clues):
            related.insert(0, record)
            clues.update(CLUE.findall(record.urls))
    return related


def _list_candidates(life: Life, fault: Fault) -> Iterator[list[Record]]:
    """Yield ever longer selections of the steps before a fault."""
    *earlier, failing = life.records[: life.faults[fault] + 1]
    related = _list_related(earlier, failing, fault)

    yield related
    yield [record for record in earlier if record in related or record.has_waited]
    yield [
        record for record in earlier if record in related or record.has_waited or (record.step.event and record.written)
    ]


def find_short_way(simulation: Simulation, life: Life, fault: Fault) -> list[Record] | None:
    """Return steps that were seen to repeat a fault from the same beginning, or None if no selection did."""
    failing = life.records[life.faults[fault]]

    def shows_fault(records: list[Record]) -> bool:
        return fault in simulation.repeat(life.seed, [*records, failing]).faults

    way = next(filter(shows_fault, _list_candidates(life, fault)), None)
    if way is None:
        return None

    if len(way) <= MOST_SINGLE_TRIES:
        for left_out in list(way):
            shorter_way = [record for record in way if record is not left_out]
            if shows_fault(shorter_way):
                way = shorter_way
    return [*way, failing]


def describe_fault(simulation: Simulation, life: Life, fault: Fault) -> str:
    way = find_short_way(simulation, life, fault)
    heading = "In the demo:" if simulation.starts_from_demo else "On a new installation:"
    if way is None:
        way = life.records[: life.faults[fault] + 1][-3:]
        heading = f"No short way was found. The life reaches step {life.faults[fault]} with:"

    lines = [line for record in way for line in record.story]
    command = f"make simulate SEED={life.seed} STEPS={life.length}"
    if simulation.starts_from_demo:
        command += " FROM=demo"
    return "\n    ".join([f"{fault}\n  Seed {life.seed} ({command}). {heading}", *lines])
