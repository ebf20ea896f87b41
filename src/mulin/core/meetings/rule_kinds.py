"""The registry of kinds of versioned rules, which share the model, pages and form of meeting procedures.

A rules object (`VersionedRules`) is one version of a set of rules. A "figure" is one of its values, such as the days of
notice.

An app's first version is shipped in its code and has no database row. Later versions are `ProcedureVersion` rows, like
those of meeting procedures, but with the column `kind` (the kind of meeting) left empty.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import Field, dataclass
from datetime import date
from typing import Any, ClassVar, Protocol

from django import forms
from django.utils.functional import Promise

from mulin.core.meetings.rules import deserialize_procedure, procedure_text
from mulin.core.meetings.rules.legal_limits import is_laxer_than_subdistrict
from mulin.core.meetings.rules.shipped_procedures import SHIPPED
from mulin.core.registry import Registry


class VersionedRules(Protocol):
    """One version of a set of rules of any kind: a frozen dataclass with a field for each figure."""

    __dataclass_fields__: ClassVar[dict[str, Field[Any]]]  # `dataclasses.replace` requires this

    @property
    def code(self) -> str:
        """Return the code that all versions of these rules share."""

    @property
    def name(self) -> str:
        """Return the title in the active language."""

    @property
    def starts_on(self) -> date:
        """Return the first day of this version."""

    @property
    def held_in(self) -> str:
        """Return "community" or "village" if the rules are only for that kind of place, or else an empty string."""

    @property
    def sources(self) -> Mapping[str, str]:
        """Return the legal or other basis of each figure that has one, by the figure's name."""

    def facts(self) -> dict[str, Any]:
        """Return the figures by name, as JSON values."""


@dataclass(frozen=True)
class RuleKind:
    """The functions that read, display and validate one kind of versioned rules, such as meeting procedures."""

    shipped: Mapping[str, VersionedRules]  # the built-in rules by code; no other kind may use these codes
    # `read(facts, sources)` builds a rules object from its figures and the basis of each, both by the figure's name.
    read: Callable[[Mapping[str, Any], Mapping[str, str]], VersionedRules]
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
