"""Participatory budget results (先办哪几样) from `engines.budget`, worded alike for meetings and surveys.

Apps that publish such results add a source with `register`; others find them by register number
with `list_budget_results`.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass

from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from mulin.core.gate import Viewer
from mulin.core.i18n.language import is_english_active
from mulin.core.parsing.amounts import format_amount
from mulin.core.registry import Registry
from mulin.engines import typeset
from mulin.engines.budget import Line, Outcome, State

HIDDEN = -1  # in place of a figure that would tell about a few people


@dataclass(frozen=True)
class BudgetOptionRow:
    """One option of a budget result; `ticks` (votes) is None if hidden, and `why` says what the option lacked."""

    number: int
    name: str
    cost: str
    ticks: int | None
    state: str
    why: str

    @property
    def label(self) -> str:
        """Return the option's outcome in words: funded, tied, awaiting a meeting, or not funded."""
        labels: dict[str, str] = {State.CHOSEN: _("已入选"), State.TIED: _("票数相同"), State.WAITING: _("待会议决定")}
        return labels.get(self.state) or _("未入选")

    @property
    def tone(self) -> str:
        """Return the colour style of the option's tag."""
        if self.state == State.CHOSEN:
            return "done"
        return "closed" if self.state == State.OUT else "soon"

    @property
    def ticked(self) -> str:
        """Return the option's number of votes in words."""
        if self.ticks is None:
            return _("票数不公开")
        return ngettext("得 %(n)s 票", "得 %(n)s 票", self.ticks) % {"n": self.ticks}


@dataclass(frozen=True)
class BudgetResult:
    """A participatory budget result for display: its options and notes about the whole."""

    title: str
    rows: list[BudgetOptionRow]
    notes: list[str]

    @property
    def summary(self) -> str:
        """Return the result's notes as one paragraph."""
        return _join_sentences(self.notes)

    def blocks(self) -> list[typeset.Block]:
        """Return the result as typesetting blocks for a PDF."""
        columns = [typeset.Column(_("项目"), 5), typeset.Column(_("所需额度"), 4), typeset.Column(_("结果"), 8)]
        rows = [
            (f"{row.number}. {row.name}", row.cost, " · ".join(filter(None, [row.label, row.ticked, row.why])))
            for row in self.rows
        ]
        return [typeset.Table(columns, rows), typeset.Paragraph(self.summary)]


def _join_sentences(sentences: Sequence[str]) -> str:
    separator = " " if is_english_active() else ""
    return separator.join(sentences)


def _describe_missing_shares(line: Line, unit: str) -> str:
    """Say by how much the supporters' shares fell short of an option's cost, or return "" if they did not."""
    if line.shares_missing == HIDDEN:
        return _("支持者的剩余份额合计不足。")
    if line.shares_missing <= 0:
        return ""

    whole_units = (line.shares_missing + 99) // 100  # amounts are in hundredths; round up
    rounded_up = whole_units * 100
    return _("支持者的剩余份额合计还差 %(amount)s。") % {"amount": format_amount(rounded_up, unit)}


def _describe_use_of_leftover(line: Line, unit: str) -> str:
    """Say whether the money that is left over would pay for an option; `money_missing` is 0 if it would."""
    if line.money_missing:
        return _("如用结余办理，还差 %(amount)s。") % {"amount": format_amount(line.money_missing, unit)}

    # That it would is pointed out only for an option that failed under Equal Shares, and not if nobody voted for it.
    failed_under_equal_shares = line.shares_missing != 0  # `HIDDEN` stands for a shortfall too
    has_no_votes = line.ticks == 0
    return _("结余足够办理此项。") if failed_under_equal_shares and not has_no_votes else ""


def _describe_budget_option_shortfall(line: Line, unit: str) -> str:
    """Say what an option lacked to be chosen.

    A vote is counted in one of two ways. If the options with most votes (ticks) win, `ticks_missing` is how many more
    this one needed. Under Equal Shares, every voter has an equal share of the money, and an option is paid from the
    shares of its supporters; `shares_missing` is what they lacked. Each figure is 0 where it does not apply.
    """
    parts = []
    if line.ticks_missing > 0:
        message = ngettext("再多 %(n)s 票即可入选。", "再多 %(n)s 票即可入选。", line.ticks_missing)
        parts.append(message % {"n": line.ticks_missing})

    parts += [_describe_missing_shares(line, unit), _describe_use_of_leftover(line, unit)]
    return _join_sentences([part for part in parts if part])


def _describe_budget_outcome(outcome: Outcome, names: Sequence[str], unit: str) -> list[str]:
    sums = {
        "money": format_amount(outcome.money, unit),
        "spent": format_amount(outcome.spent, unit),
        "left": format_amount(outcome.left, unit),
    }
    notes = [_("总额 %(money)s，入选项目共需 %(spent)s，结余 %(left)s。") % sums]
    for tie in outcome.ties:
        tied_names = [_("“%(option)s”") % {"option": names[int(key) - 1]} for key in tie]
        placeholders = {"names": _("、").join(tied_names)}
        if any(key in outcome.chosen for key in tie):
            notes.append(_("%(names)s并列，按事先公布的规则，排序在前的优先。") % placeholders)
        else:
            notes.append(_("%(names)s票数相同，额度不足以全部办理。") % placeholders)

    if outcome.left and len(outcome.chosen) < len(outcome.lines):
        notes.append(_("结余的用途由会议决定。"))
    if any(line.ticks == HIDDEN for line in outcome.lines):
        notes.append(_("如果选某一项的人很少，或没选的人很少，该项不显示票数，但仍计入结果。"))

    return notes


def build_budget_result(title: str, names: Sequence[str], outcome: Outcome, unit: str = "") -> BudgetResult:
    """Put a budget outcome into words; its keys index `names` from 1, and its amounts are in hundredths."""
    rows = [
        BudgetOptionRow(
            number=int(line.key),
            name=names[int(line.key) - 1],
            cost=format_amount(line.cost, unit),
            ticks=None if line.ticks == HIDDEN else line.ticks,
            state=line.state,
            why=_describe_budget_option_shortfall(line, unit),
        )
        for line in outcome.lines
    ]
    return BudgetResult(title, rows, _describe_budget_outcome(outcome, names, unit))


BudgetResultSource = Callable[[str, Viewer], list[BudgetResult]]
_sources: Registry[str, BudgetResultSource] = Registry()


def register(name: str, source: BudgetResultSource) -> None:
    """Register a function that returns the final budget results under a register number, as a viewer may see them."""
    _sources.add(name, source)


def list_budget_results(number: str, viewer: Viewer) -> list[BudgetResult]:
    """Return every final budget result under a register number that the viewer may read."""
    return [budget_result for source in _sources.values() for budget_result in source(number, viewer)]
