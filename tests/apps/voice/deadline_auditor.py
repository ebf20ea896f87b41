"""An independent check of deadlines, computed from the register's entries alone: which promise is late, and which
due day counts. It shares no code with the rules, and asserts that no unit postpones its own deadline.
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

AHEAD = {"danger": 7, "utility": 15, "ordinary": 60, "complex": 180}  # how many days ahead a promise may lie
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
    """A promise: its original due day, the day that counts now, and a later day that was asked for."""

    first: date
    day: date
    asked: date | None = None
    kept: bool = False
    released: bool = field(default=False, compare=False)


@dataclass
class Days:
    """The promises of each matter in its current round; `follow` reads new entries and compares them with the
    database.
    """

    seen: int = 0  # the sequence number of the last entry read
    owed: dict[str, dict[str, Owed]] = field(default_factory=dict)
    klass: dict[str, str] = field(default_factory=dict)
    later: int = 0  # how many postponements were agreed

    def follow(self, now: datetime) -> None:
        """Read the new entries, then check the matters they touched and the set of all late matters."""
        touched_numbers = set()
        for entry in Entry.objects.filter(seq__gt=self.seen).order_by("seq").select_related("thread"):
            self.seen = entry.seq
            number = entry.thread.number
            payload = json.loads(entry.payload)
            if entry.verb == "opened":
                self.klass[number] = payload["class"]
            if entry.verb == "reopened":
                self.owed[number] = {}
            if entry.verb == "ended_as_withdrawn" or (entry.verb == "asked" and "from" in payload):
                for promise in list(self.open(number)):
                    promise.released = True
            if entry.verb in MOVES:
                self._apply_entry(entry, number, payload)
                touched_numbers.add(number)

        for number in touched_numbers:
            self._check_stored_promises(number)

        if touched_numbers:
            self._check_late_matters(now)

    def _apply_entry(self, entry: Entry, number: str, payload: dict[str, object]) -> None:
        promises = self.owed.setdefault(number, {})
        entry_day = entry.at.astimezone(ZONE).date()
        if entry.verb == "promised":
            day = date.fromisoformat(str(payload["due"]))
            assert day <= entry_day + timedelta(days=AHEAD[self.klass[number]]), "further ahead than the class allows"
            promises[str(payload["id"])] = Owed(first=day, day=day)
        elif entry.verb in {"paused", "resumed"}:
            for promise_id, day in dict(payload.get("days", {})).items():  # type: ignore[call-overload]
                promise = promises[promise_id]
                promise.day = date.fromisoformat(day)
                if promise.asked and promise.asked <= promise.day:
                    promise.asked = None
        elif "id" in payload:
            self._update_promise(promises[str(payload["id"])], entry, payload)

    def _update_promise(self, promise: Owed, entry: Entry, payload: dict[str, object]) -> None:
        day = date.fromisoformat(str(payload.get("due", promise.day)))
        if entry.verb == "brought_forward":
            assert day < promise.day, "a unit put its own day off"
            promise.day = day
            promise.asked = None
        elif entry.verb == "date_proposed":
            assert day > promise.day
            promise.asked = day
        elif entry.verb == "date_agreed":
            assert promise.asked == day, "agreed to a day that nobody asked for"
            assert not entry.on_behalf_of, "somebody agreed in the name of a unit"
            promise.day = day
            promise.asked = None
            self.later += 1
        elif entry.verb == "date_refused":
            promise.asked = None
        elif entry.verb == "delivered":
            promise.kept = True

    def open(self, number: str) -> Iterator[Owed]:
        """The matter's promises that are not kept yet."""
        return (promise for promise in self.owed.get(number, {}).values() if not (promise.kept or promise.released))

    def _check_stored_promises(self, number: str) -> None:
        matter = Matter.objects.get(thread__number=number)
        stored_promises = {
            str(commitment.uuid): Owed(
                first=commitment.first_on or commitment.due_on,
                day=commitment.due_on,
                asked=commitment.wanted_on,
                kept=commitment.delivered_at is not None,
            )
            for commitment in Commitment.objects.filter(matter=matter, round=matter.round)
        }

        assert stored_promises == self.owed[number]

        if matter.phase == "promised" and not matter.ends_at:
            nearest_day = min(promise.day for promise in self.open(number))
            deadline = datetime.combine(nearest_day + timedelta(days=1), datetime.min.time(), ZONE)
            assert matter.due_at.astimezone(ZONE) == deadline

    def _check_late_matters(self, now: datetime) -> None:
        today = now.astimezone(ZONE).date()
        promised_matters = Matter.objects.filter(phase="promised", ends_at=None)
        numbers = set(promised_matters.values_list("thread__number", flat=True))
        late_matters = promised_matters.filter(build_state_condition("late", now))
        late_numbers = set(late_matters.values_list("thread__number", flat=True))
        expected_numbers = {number for number in numbers if any(promise.day < today for promise in self.open(number))}

        assert late_numbers == expected_numbers
