"""The changes that 撤销 takes back, newest last. They are kept in the session, for one ground at a time."""

from __future__ import annotations

from typing import Any, NamedTuple

from mulin.apps.nearby.desk.drawing.scene import Outcome, Query
from mulin.apps.nearby.desk.drawing.sheet import Sheet
from mulin.apps.nearby.desk.drawing.step import Step
from mulin.core.web.pages import Request

SESSION_KEY = "map_changes"
MAX_CHANGES = 30


class Change(NamedTuple):
    """What a step was asking, and what its `undo` needs."""

    step: str
    query: Query
    change: dict[str, Any]


class History:
    """The viewer's last changes on a sheet."""

    def __init__(self, request: Request, sheet: Sheet) -> None:
        self.session = request.session
        self.ground_key = sheet.ground.key if sheet.ground else ""
        ground_key, changes = self.session.get(SESSION_KEY, ("", []))
        self.changes = [Change(*change) for change in changes] if ground_key == self.ground_key else []

    def __len__(self) -> int:
        return len(self.changes)

    def _store(self, changes: list[Change]) -> None:
        self.changes = changes[-MAX_CHANGES:]
        self.session[SESSION_KEY] = [self.ground_key, self.changes]

    def record(self, step: Step, outcome: Outcome) -> None:
        """Remember a command's outcome, if it can be taken back."""
        if outcome.forgets_history:
            self._store([])
        elif outcome.undo is not None:
            self._store([*self.changes, Change(step.code, step.query, outcome.undo)])

    def pop(self) -> Change | None:
        """Return the last change and forget it, also if taking it back is then refused."""
        if not self.changes:
            return None

        last = self.changes[-1]
        self._store(self.changes[:-1])
        return last
