"""How often a branch holds its three meetings, its lecture and its party day: dated rules that a place may change."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date
from typing import Any

from django import forms
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core import laws
from mulin.core.meetings import rule_kinds
from mulin.core.meetings.rules.procedure import LOCAL
from mulin.core.meetings.rules.procedure_text import ProcedureFigure
from mulin.core.worklog.models import Category, PartyForm
from mulin.core.worklog.sources import PARTY_DAY

CODE = "branch_meetings"
LABELS = {**dict(PartyForm.choices), PARTY_DAY: Category.PARTY_DAY.label}
INTERVALS = {
    1: gettext_lazy("每月"),
    3: gettext_lazy("每季度"),
    6: gettext_lazy("每半年"),
    12: gettext_lazy("每年"),
}
# The regulations say "regularly" of the lecture, so its interval is a local default.
ARTICLES = {"assembly": 11, "committee": 12, "subgroup": 13, PARTY_DAY: 16}
REGULATIONS = "branches"


@dataclass(frozen=True)
class BranchRules:
    """The months between two of each kind of meeting, from a day on; `sources` gives the basis of each figure."""

    starts_on: date = date(2000, 1, 1)
    assembly: int = 3
    committee: int = 1
    subgroup: int = 1
    lecture: int = 3
    party_day: int = 1
    code: str = CODE
    held_in: str = ""  # `rule_kinds` asks every kind of rules for this; empty means any kind of place
    sources: Mapping[str, str] = field(default_factory=dict, compare=False)

    @property
    def name(self) -> str:
        """Return the rules' title."""
        return _("三会一课和主题党日")

    def source(self, name: str) -> str:
        """Return the basis of one figure."""
        return self.sources.get(name, LOCAL)

    def facts(self) -> dict[str, Any]:
        """Serialise the rules without their sources."""
        return {"starts_on": self.starts_on.isoformat(), **{name: getattr(self, name) for name in LABELS}}


SHIPPED = BranchRules(sources=dict.fromkeys(ARTICLES, REGULATIONS))


def _parse_rules(facts: Mapping[str, Any], sources: Mapping[str, str]) -> BranchRules:
    intervals = {name: facts[name] for name in LABELS}
    return BranchRules(starts_on=date.fromisoformat(facts["starts_on"]), sources=sources, **intervals)


def _describe_source(rules: BranchRules, name: str) -> str:
    source = rules.source(name)
    if source == REGULATIONS:
        return laws.Provision(text="", law=laws.PARTY_BRANCHES, articles=(ARTICLES[name],)).source
    return "" if source == LOCAL else source


def _list_figures(rules: BranchRules, _earlier: Sequence[BranchRules]) -> Iterator[ProcedureFigure]:
    """Yield each interval for display.

    `RuleKind.figures` is also passed the earlier versions, which these rules do not need. A figure that is not
    `checked` is labelled as not verified against the official text, which applies to none of these.
    """
    for name, label in LABELS.items():
        interval = str(INTERVALS[getattr(rules, name)])
        source = _describe_source(rules, name)
        yield ProcedureFigure(name=name, title=str(label), words=interval, source=source, checked=True)


def _summarize_rules(rules: BranchRules) -> str:
    figures = _list_figures(rules, _earlier=())
    return _("；").join(
        _("%(title)s：%(words)s") % {"title": figure.title, "words": figure.words} for figure in figures
    )


def _is_rarer_than_required(above: BranchRules, name: str, months: int) -> bool:
    """Return whether an interval of `months` is longer than the rules `above` allow.

    `above` are the shipped rules when the sub-district makes a change, and the sub-district's when a community does.
    The source `LOCAL` means that no regulation or decision is cited for a figure. It is then a default, not a limit.
    """
    return above.source(name) != LOCAL and months > getattr(above, name)


def _build_form_fields(_rules: BranchRules) -> dict[str, forms.Field]:
    return {
        name: forms.TypedChoiceField(label=label, choices=list(INTERVALS.items()), coerce=int)
        for name, label in LABELS.items()
    }


def register_party_rules() -> None:
    """Register these rules with the pages and actions that show and change rules of procedure.

    `read` rebuilds a stored version, and a change for which `laxer` is true is refused. `kept` is the note that tells
    the user what a change leaves under the old rules.
    """
    kind = rule_kinds.RuleKind(
        shipped={CODE: SHIPPED},
        read=_parse_rules,
        figures=_list_figures,
        in_short=_summarize_rules,
        laxer=_is_rarer_than_required,
        verb="meeting.call",
        fields=_build_form_fields,
        title=gettext_lazy("党支部组织生活"),
        kept=gettext_lazy("以前的月份仍按当时的规则统计。"),
    )
    rule_kinds.register("worklog", kind)
