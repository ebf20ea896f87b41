"""The registry of kinds of versioned rules, which share the model, pages and form of meeting procedures.

A rules object is one version of a set of rules. It is a frozen dataclass with `code`, `starts_on`, `held_in`,
`sources`, `name`, `source(name)` and `facts()`. A "figure" is one of its values, such as the days of notice.

An app's first version is shipped in its code and has no database row. Later versions are `ProcedureVersion` rows, like
those of meeting procedures, but with the column `kind` (the kind of meeting) left empty.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from django import forms
from django.utils.functional import Promise

from mulin.core.meetings.rules import deserialize_procedure, procedure_text
from mulin.core.meetings.rules.legal_limits import is_laxer_than_subdistrict
from mulin.core.meetings.rules.shipped_procedures import SHIPPED
from mulin.core.registry import Registry


@dataclass(frozen=True)
class RuleKind:
    """The functions that read, display and validate one kind of versioned rules, such as meeting procedures."""

    shipped: Mapping[str, Any]  # the built-in rules by code; no other kind may use these codes
    # `read(facts, sources)` builds a rules object from its figures and the basis of each, both by the figure's name.
    read: Callable[[Mapping[str, Any], Mapping[str, str]], Any]
    # `figures(rules, earlier_versions)` lists the figures of a version for display.
    figures: Callable[[Any, Sequence[Any]], Iterable[procedure_text.ProcedureFigure]]
    in_short: Callable[[Any], str]  # summarises a version
    # The sub-district may change the shipped figures, and a community may change the sub-district's, but neither may
    # relax one that the law prescribes. `laxer(superior_rules, figure_name, new_value)` says whether a change would.
    laxer: Callable[[Any, str, Any], bool]
    verb: str  # the permission needed to set a community's own figures
    # `fields(rules)` returns the form fields for editing the figures; with None the form keeps those for meetings.
    fields: Callable[[Any], dict[str, forms.Field]] | None = None
    title: str | Promise = ""
    kept: str | Promise = ""  # the note on what continues under the old rules


MEETING_RULE_KIND = RuleKind(
    shipped=SHIPPED,
    read=deserialize_procedure,
    figures=procedure_text.list_procedure_rules_for_display,
    in_short=procedure_text.summarize_procedure,
    laxer=is_laxer_than_subdistrict,
    verb="meeting.call",
)
_kinds: Registry[str, RuleKind] = Registry()


def register(name: str, kind: RuleKind) -> None:
    """Register an app's own kind of rules that are versioned by date, as meeting procedures are."""
    _kinds.add(name, kind)


def list_app_rule_kinds() -> list[RuleKind]:
    """Return the kinds of date-versioned rules that apps have registered besides meeting procedures."""
    return list(_kinds.values())


def get_rule_kind(code: str) -> RuleKind:
    """Return the kind of rules that a code belongs to; the default is meeting procedures."""
    return next((kind for kind in _kinds.values() if code in kind.shipped), MEETING_RULE_KIND)
