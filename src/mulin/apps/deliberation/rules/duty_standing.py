"""How a resolution's duty stands for its unit: everything of which a change has to be told."""

from __future__ import annotations

from datetime import date, timedelta
from enum import StrEnum
from typing import NamedTuple

WEEK = timedelta(days=7)
OVERDUE_REMINDERS = 4  # one a week; after that the duty stays on the task lists only


class Stage(StrEnum):
    """The stages of a duty as its unit sees them."""

    PRIVATE = "private"  # the resolution was never posted
    POSTED = "posted"
    OWED = "owed"
    DUE = "due"
    LATE = "late"
    DONE = "done"
    DROPPED = "dropped"
    REVOKED = "revoked"


class DutyFacts(NamedTuple):
    """What decides a duty's standing. One that `is_on_matter` is chased as that matter's commitment."""

    resolution_state: str
    posted_until: date | None
    due_on: date
    is_done: bool = False
    is_unfeasible: bool = False
    is_on_matter: bool = False


class Standing(NamedTuple):
    """A duty's stage, with the dates or the number of the reminder that go with it."""

    stage: Stage
    detail: str = ""

    def __str__(self) -> str:
        return f"{self.stage} {self.detail}".strip()


def compute_duty_standing(facts: DutyFacts, today: date) -> Standing:
    """Return how a duty stands on a day."""
    if facts.posted_until is None:
        return Standing(Stage.PRIVATE)
    if facts.resolution_state == "revoked":
        return Standing(Stage.REVOKED)
    if facts.resolution_state == "posted":
        return Standing(Stage.POSTED, f"{facts.due_on} {facts.posted_until}")
    if facts.is_done or facts.is_unfeasible:
        return Standing(Stage.DONE if facts.is_done else Stage.DROPPED)
    return _compute_open_standing(facts, today)


def _compute_open_standing(facts: DutyFacts, today: date) -> Standing:
    if facts.is_on_matter or today < facts.due_on:
        return Standing(Stage.OWED, str(facts.due_on))
    if today == facts.due_on:
        return Standing(Stage.DUE, str(facts.due_on))

    first_late_day = facts.due_on + timedelta(days=1)
    reminder = min((today - first_late_day) // WEEK + 1, OVERDUE_REMINDERS)
    return Standing(Stage.LATE, f"{facts.due_on} {reminder}")
