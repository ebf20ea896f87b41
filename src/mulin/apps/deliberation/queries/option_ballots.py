"""The result of an agenda item's ballots on spending options: which options the budget pays for."""

from __future__ import annotations

from dataclasses import dataclass, replace
from functools import cached_property

from django.utils.translation import gettext as _

from mulin.apps.deliberation.rules import option_ballots, room
from mulin.apps.deliberation.rules.state import STRUCK, VOID, OptionBallot, OptionPoll, Room
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.meetings.models import Meeting
from mulin.core.parsing import amounts
from mulin.core.publications import priorities
from mulin.core.publications.priorities import BudgetResult
from mulin.core.records.writing import load_thread_entries
from mulin.engines import budget


def format_option_ballot(slip: OptionBallot) -> str:
    """Format one ballot as its ticked numbers, or as blank, void or deleted."""
    if isinstance(slip, str):  # `STRUCK` or `VOID`; any other ballot is a tuple of option numbers
        return _("已删除") if slip == STRUCK else _("废票")
    if not slip:
        return _("空白")
    return " ".join(map(str, slip))


@dataclass(frozen=True)
class OptionBallotSummary:
    """An agenda item's spending options with the ballots cast and their result."""

    title: str
    state: OptionPoll

    @cached_property
    def outcome(self) -> budget.Outcome:
        """Return which spending options the budget pays for, as computed from these ballots."""
        return option_ballots.compute_spending_poll_outcome(self.state)

    @cached_property
    def result(self) -> BudgetResult:
        """Describe which spending options are funded, with a note on the number of ballots counted."""
        state = self.state
        option_names = [name for name, _cost in state.options]
        budget_result = priorities.build_budget_result(self.title, option_names, self.outcome)

        counts = {
            "voters": state.voters,
            "n": state.returned,
            "void": state.slips.count(VOID),
            "blank": state.slips.count(()),
        }
        count_note = (
            _("有表决权的 %(voters)s 人，收回勾选票 %(n)s 张，其中空白 %(blank)s 张、作废 %(void)s 张。") % counts
        )
        return replace(budget_result, notes=[count_note, *budget_result.notes])

    @property
    def money(self) -> str:
        """Return the budget as it would be typed in the form."""
        return amounts.format_hundredths(self.state.money)

    @property
    def lines(self) -> list[str]:
        """Return the options with their costs as they would be typed in the form."""
        return [f"{name} {amounts.format_amount(cost)}" for name, cost in self.state.options]

    @property
    def text(self) -> str:
        """Return the options as the text of the form."""
        return "\n".join(self.lines)

    @property
    def slips(self) -> list[str]:
        """Return every ballot as text, in order of entry."""
        return [format_option_ballot(slip) for slip in self.state.slips]

    @property
    def motion(self) -> str:
        """Return a suggested motion that funds the chosen options, or "" if none is chosen."""
        chosen_rows = [row for row in self.result.rows if row.state == budget.State.CHOSEN]
        if not chosen_rows:
            return ""

        option_labels = [_("%(name)s（%(title)s）") % {"name": row.name, "title": row.cost} for row in chosen_rows]
        spent_amount = amounts.format_amount(self.outcome.spent)
        return _("安排 %(spent)s用于：%(what)s。") % {"spent": spent_amount, "what": _("、").join(option_labels)}


def find_option_ballots(room_state: Room, order: int, title: str) -> OptionBallotSummary | None:
    """Return the summary of an agenda item's option ballots, or None if it has no options."""
    if order not in room_state.option_polls:
        return None
    return OptionBallotSummary(title, room_state.option_polls[order])


def list_final_spending_poll_results(number: str, viewer: Viewer) -> list[BudgetResult]:
    """Return the results of the polls on spending options in a meeting's settled items, for other apps."""
    meeting = gate.filter_visible(Meeting.objects.filter(thread__number=number), viewer, "read").first()
    if meeting is None:
        return []

    meeting_state, room_state = room.compute_meeting_and_room_states(load_thread_entries(meeting.thread))
    results: list[BudgetResult] = []
    for order, poll in room_state.option_polls.items():
        if not poll.returned:
            continue
        agenda_item = meeting_state.items[order]
        if agenda_item.disposition and not agenda_item.postponed:
            results.append(OptionBallotSummary(agenda_item.title, poll).result)

    return results
