"""The published result of a budget question, which allocates a sum, with small counts suppressed."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import asdict, replace
from typing import Any

from django.utils.translation import gettext as _

from mulin.core.parsing import amounts
from mulin.core.publications.priorities import HIDDEN
from mulin.core.questions import SHARES, Question
from mulin.engines import budget


def describe_budget_rule(question: Question) -> str:
    """Describe how a budget question will be decided, as the survey's page and forms state in advance."""
    placeholders = {"money": amounts.format_amount(question.money, question.unit)}
    if question.rule == SHARES:
        rule_text = _(
            "总额 %(money)s，按“等额分配”：每份答卷分得相同额度，各项目由选它的人分摊。"
            "在额度够用的项目中，先安排支持人数多、分摊均匀的。如有剩余，就提高每份的额度重算。"
            "条件相同时，按选项顺序确定。"
        )
    else:
        rule_text = _("总额 %(money)s，按票数从多到少确定，余额不足的项目跳过；票数相同且无法全部安排的，开会决定。")

    return rule_text % placeholders + _("只统计样本户，每户一份，不加权。")


def allocate_survey_budget(
    question: Question, ballots: Sequence[Sequence[int]], hidden: Collection[int]
) -> dict[str, Any]:
    """Allocate a budget by the announced rule, omitting any figure that reveals a suppressed option's votes.

    `hidden` holds the numbers of the options whose votes are suppressed. A line's `ticks` are its votes. For an option
    that was not chosen, one of two figures says how far it fell short, depending on the rule. `ticks_missing` is the
    further votes that it needed, and `shares_missing` is the money that its supporters' shares lacked.
    """
    prices = {str(number): cost for number, cost in enumerate(question.costs, 1)}
    rule = budget.equal_shares if question.rule == SHARES else budget.most_ticks
    outcome = rule(prices, [map(str, ballot) for ballot in ballots], question.money)

    hidden_counts = {line.ticks for line in outcome.lines if int(line.key) in hidden}
    lines = []
    for line in outcome.lines:
        # To be chosen, an option needs as many ticks as some rival, or one more. If it has 12 and lacks 3, a reader
        # can tell that a rival has 14 or 15, so `ticks_missing` must go if a suppressed option has one of those counts.
        ticks_needed = line.ticks + line.ticks_missing
        reveals_hidden_rival = ticks_needed in hidden_counts or ticks_needed - 1 in hidden_counts
        if int(line.key) in hidden:
            # Both shortfalls would reveal the option's own votes. `HIDDEN` still says that the shares fell short,
            # without the amount. A `ticks_missing` of 0 already means that there is no figure to show.
            shares_missing = HIDDEN if line.shares_missing else 0
            shown_line = replace(line, ticks=HIDDEN, ticks_missing=0, shares_missing=shares_missing)
        elif reveals_hidden_rival:
            shown_line = replace(line, ticks_missing=0)
        else:
            shown_line = line
        lines.append(asdict(shown_line) | {"state": str(line.state)})

    return {"voters": outcome.voters, "lines": lines, "ties": [list(tie) for tie in outcome.ties]}


def parse_budget_outcome(question: Question, plain: dict[str, Any]) -> budget.Outcome:
    """Convert a published budget result back to the budget engine's `Outcome`."""
    lines = []
    for plain_line in plain["lines"]:
        line_fields = plain_line | {"state": budget.State(plain_line["state"])}
        lines.append(budget.Line(**line_fields))

    ties = tuple(tuple(tie) for tie in plain["ties"])
    return budget.Outcome(question.money, plain["voters"], tuple(lines), ties)
