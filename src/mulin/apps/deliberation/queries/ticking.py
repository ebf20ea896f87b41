"""The result of the ticked slips of an item: which options the budget pays for."""

from __future__ import annotations

from dataclasses import dataclass, replace
from functools import cached_property

from django.utils.translation import gettext as _

from mulin.apps.deliberation.rules import room, ticking
from mulin.apps.deliberation.rules.state import STRUCK, VOID, Room, Slip, Ticking
from mulin.core import costs, gate, priorities
from mulin.core.gate import Viewer
from mulin.core.meetings.models import Meeting
from mulin.core.priorities import Priorities
from mulin.core.records.writing import lines_of
from mulin.engines import budget


def slip_words(slip: Slip) -> str:
    """One slip as it counts."""
    if isinstance(slip, str):
        return _("删掉了") if slip == STRUCK else _("废票")
    return " ".join(map(str, slip)) or _("空白")


@dataclass(frozen=True)
class Ticked:
    """The list of an item with its slips."""

    title: str
    state: Ticking

    @cached_property
    def outcome(self) -> budget.Outcome:
        """The engine's result."""
        return ticking.outcome(self.state)

    @cached_property
    def result(self) -> Priorities:
        """The result, and how many slips it rests on."""
        state = self.state
        found = priorities.worded(self.title, [name for name, _cost in state.options], self.outcome)
        facts = {
            "voters": state.voters,
            "n": state.returned,
            "void": state.slips.count(VOID),
            "blank": state.slips.count(()),
        }
        counted = _("能投票的 %(voters)s 位，收回 %(n)s 张单子，其中空白 %(blank)s 张、作废 %(void)s 张。") % facts
        return replace(found, notes=[counted, *found.notes])

    @property
    def money(self) -> str:
        """The sum as it would be typed."""
        return costs.figure(self.state.money)

    @property
    def lines(self) -> list[str]:
        """The options as they would be typed."""
        return [f"{name} {costs.said(cost)}" for name, cost in self.state.options]

    @property
    def slips(self) -> list[str]:
        """Every slip in the order of typing."""
        return [slip_words(slip) for slip in self.state.slips]

    @property
    def motion(self) -> str:
        """A wording to begin with; empty while nothing is paid for."""
        chosen = [row for row in self.result.rows if row.state == budget.State.CHOSEN]
        what = _("、").join(_("%(name)s（%(title)s）") % {"name": row.name, "title": row.cost} for row in chosen)
        return (
            _("用 %(spent)s办：%(what)s。") % {"spent": costs.said(self.outcome.spent), "what": what} if chosen else ""
        )


def ticked(said: Room, order: int, title: str) -> Ticked | None:
    """Of one item, if it has a list."""
    return Ticked(title, said.tickings[order]) if order in said.tickings else None


def settled(number: str, viewer: Viewer) -> list[Priorities]:
    """The results of a meeting's items that are settled, for other apps."""
    meeting = gate.visible(Meeting.objects.filter(thread__number=number), viewer, "read").first()
    if meeting is None:
        return []
    held, said = room.fold(lines_of(meeting.thread))
    return [
        Ticked(item.title, one).result
        for order, one in said.tickings.items()
        if one.returned and (item := held.items[order]).disposition and not item.postponed
    ]
