"""An auditor of days: which promise is late, since when, and which day counts, from the register's entries alone.

It shares no code with the rules, and knows one law: no unit puts its own day off.
"""

from __future__ import annotations

import json
from collections.abc import Iterator
from dataclasses import dataclass, field
from datetime import date, datetime, timedelta

from mulin.apps.voice.models import Commitment, Matter
from mulin.apps.voice.queries.matters import build_state_condition
from mulin.core.dates import ZONE
from mulin.core.records.models import Entry

AHEAD = {"danger": 7, "utility": 15, "ordinary": 60, "complex": 180}
MOVES = {
    "promised",
    "brought_forward",
    "date_proposed",
    "date_agreed",
    "date_refused",
    "paused",
    "resumed",
    "delivered",
}


@dataclass
class Owed:
    """A promise: the day it was first for, the day that counts, and the one that is asked for."""

    first: date
    day: date
    asked: date | None = None
    kept: bool = False


@dataclass
class Days:
    """What is owed of each matter in its present round; `follow` reads on and compares."""

    seen: int = 0
    owed: dict[str, dict[str, Owed]] = field(default_factory=dict)
    klass: dict[str, str] = field(default_factory=dict)
    later: int = 0

    def follow(self, now: datetime) -> None:
        """Read the entries since the last time and compare what they touched, and who is late altogether."""
        touched = set()
        for row in Entry.objects.filter(seq__gt=self.seen).order_by("seq").select_related("thread"):
            self.seen = row.seq
            number = row.thread.number
            fact = json.loads(row.payload)
            if row.verb == "opened":
                self.klass[number] = fact["class"]
            if row.verb == "reopened":
                self.owed[number] = {}
            if row.verb in MOVES:
                self._read(row, number, fact)
                touched.add(number)
        for number in touched:
            self._compare(number)
        if touched:
            self._late(now)

    def _read(self, row: Entry, number: str, fact: dict[str, object]) -> None:
        mine = self.owed.setdefault(number, {})
        on = row.at.astimezone(ZONE).date()
        if row.verb == "promised":
            day = date.fromisoformat(str(fact["due"]))
            assert day <= on + timedelta(days=AHEAD[self.klass[number]]), "further ahead than the class allows"
            mine[str(fact["id"])] = Owed(day, day)
        if row.verb in {"paused", "resumed"}:
            for name, day in dict(fact.get("days", {})).items():  # type: ignore[call-overload]
                mine[name].day = date.fromisoformat(day)
                mine[name].asked = self._still(mine[name])
        if row.verb in {"paused", "resumed", "promised"} or "id" not in fact:
            return
        one = mine[str(fact["id"])]
        day = date.fromisoformat(str(fact.get("due", one.day)))
        if row.verb == "brought_forward":
            assert day < one.day, "a unit put its own day off"
            one.day = day
            one.asked = None
        elif row.verb == "date_proposed":
            assert day > one.day
            one.asked = day
        elif row.verb == "date_agreed":
            assert one.asked == day, "agreed to a day that nobody asked for"
            assert not row.on_behalf_of, "somebody agreed in the name of a unit"
            one.day = day
            one.asked = None
            self.later = self.later + 1
        elif row.verb == "date_refused":
            one.asked = None
        elif row.verb == "delivered":
            one.kept = True

    @staticmethod
    def _still(one: Owed) -> date | None:
        return one.asked if one.asked and one.asked > one.day else None

    def open(self, number: str) -> Iterator[Owed]:
        """What is not kept yet."""
        return (one for one in self.owed.get(number, {}).values() if not one.kept)

    def _compare(self, number: str) -> None:
        matter = Matter.objects.get(thread__number=number)
        stored = {
            str(row.uuid): (row.first_on or row.due_on, row.due_on, row.wanted_on, row.delivered_at is not None)
            for row in Commitment.objects.filter(matter=matter, round=matter.round)
        }
        assert stored == {name: (one.first, one.day, one.asked, one.kept) for name, one in self.owed[number].items()}
        if matter.phase == "promised":
            nearest = min(one.day for one in self.open(number))
            assert matter.due_at.astimezone(ZONE) == datetime.combine(
                nearest + timedelta(days=1), datetime.min.time(), ZONE
            )

    def _late(self, now: datetime) -> None:
        today = now.astimezone(ZONE).date()
        running = Matter.objects.filter(phase="promised")
        numbers = set(running.values_list("thread__number", flat=True))
        late = set(running.filter(build_state_condition("late", now)).values_list("thread__number", flat=True))
        assert late == {number for number in numbers if any(one.day < today for one in self.open(number))}
