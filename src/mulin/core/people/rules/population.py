"""The rule for how one resident's past enters the figures of population change (人口变动).

A resident is counted while she is on the roll, lives in the area and belongs to the group. Her past is a series of
steps, and each step by which she begins or ceases to be counted is one entry. So the start, plus and minus the
entries, is always the end.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass
from datetime import date
from enum import IntEnum
from typing import NamedTuple

from django.db import models
from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy


class Term(models.TextChoices):
    """A figure of population change, in the order of the sum; moves within the area stand outside it."""

    OPENING = "opening", _("期初")
    GAINED = "gained", _("新纳入")
    BORN = "born", pgettext_lazy("population", "出生")
    MOVED_IN = "moved_in", pgettext_lazy("population", "迁入")
    ENTERED = "entered", pgettext_lazy("population", "补录")  # the day is unknown, so that of typing is taken
    LOST = "lost", pgettext_lazy("population", "退出")
    DIED = "died", pgettext_lazy("population", "死亡")
    MOVED_OUT = "moved_out", pgettext_lazy("population", "迁出")
    REMOVED = "removed", _("核减")  # the day or the reason is unknown
    CLOSING = "closing", _("期末")
    MOVED_WITHIN = "moved_within", _("范围内搬家")


INCREASES = (Term.GAINED, Term.BORN, Term.MOVED_IN, Term.ENTERED)
DECREASES = (Term.LOST, Term.DIED, Term.MOVED_OUT, Term.REMOVED)
ON_ROLL = "roll"  # the requirement of every figure


class Stage(IntEnum):
    """The order of one day's steps. A tag's ends come first and last, so that the move or death is what counts."""

    GAIN = 1
    ARRIVAL = 2
    MOVE = 3
    ABSENCE = 4
    LOSS = 5


class Step(NamedTuple):
    """Something that holds from `day` on: a `requirement` is met (+1) or not (-1), or the home is `path`.

    `term` is the figure that the step belongs to; for a move, the one if it leads into the area. `field` names the
    journal's changes that recorded it.
    """

    day: date
    stage: Stage
    term: Term
    field: str
    requirement: str = ON_ROLL
    sign: int = 0
    path: str = ""


class Entry(NamedTuple):
    """One resident in one figure, with her home in the area; the start and the end have no `step`."""

    person: int
    term: Term
    path: str
    step: Step | None = None


@dataclass
class _State:
    path: str
    met: Counter[str]


@dataclass(frozen=True)
class Tally:
    """What is counted: a period with both its days, an area by its paths, and a group by its requirements."""

    first: date
    last: date
    is_in_area: Callable[[str], bool]
    requirements: Sequence[str] = ()

    def _is_counted(self, state: _State) -> bool:
        return self.is_in_area(state.path) and all(state.met[name] > 0 for name in (ON_ROLL, *self.requirements))

    def iter_entries(self, person: int, first_path: str, steps: Iterable[Step]) -> Iterator[Entry]:
        """Yield a resident's entries; `first_path` is her home before any of the steps."""
        state = _State(first_path, Counter())
        ordered_steps = sorted(steps, key=lambda step: (step.day, step.stage))
        for step in ordered_steps:
            if step.day < self.first:
                _apply_step(state, step)
        if self._is_counted(state):
            yield Entry(person, Term.OPENING, state.path)

        for step in ordered_steps:
            if self.first <= step.day <= self.last and (entry := self._take_step(person, state, step)):
                yield entry
        if self._is_counted(state):
            yield Entry(person, Term.CLOSING, state.path)

    def _take_step(self, person: int, state: _State, step: Step) -> Entry | None:
        was_counted = self._is_counted(state)
        old_path = state.path
        _apply_step(state, step)
        is_counted = self._is_counted(state)

        if is_counted and not was_counted:
            return Entry(person, step.term, state.path, step)
        if was_counted and not is_counted:
            term = {Term.MOVED_IN: Term.MOVED_OUT, Term.ENTERED: Term.REMOVED}.get(step.term, step.term)
            return Entry(person, term, old_path, step)
        if is_counted and state.path != old_path and step.term == Term.MOVED_IN:
            return Entry(person, Term.MOVED_WITHIN, state.path, step)
        return None


def _apply_step(state: _State, step: Step) -> None:
    state.met[step.requirement] += step.sign
    state.path = step.path or state.path
