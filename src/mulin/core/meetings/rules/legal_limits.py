"""Checks that local procedure figures are at least as strict as national law."""

from __future__ import annotations

from dataclasses import replace
from fractions import Fraction

from mulin.core.meetings.rules.laws import parse_citation
from mulin.core.meetings.rules.procedure import Procedure
from mulin.core.meetings.rules.share import Share
from mulin.core.meetings.rules.shipped_procedures import SHIPPED

CEILINGS = frozenset({"summary_days", "every_months", "demand_share", "demand_representatives"})  # less is stricter


def _make_rule_value_comparable(value: int | Share) -> tuple[Fraction, bool]:
    """Return a key under which "more than half" sorts above "at least half"."""
    if isinstance(value, Share):
        return Fraction(value.of, value.out_of), value.strictly
    return Fraction(value), False


def is_laxer_than_law(shipped: Procedure, name: str, value: object) -> bool:
    """Return whether a local rule's value is laxer than the legally binding one in the built-in procedure."""
    citation = parse_citation(shipped.source(name))
    lawful_value = getattr(shipped, name)
    if citation is None or not citation.binds:
        return False
    if not lawful_value or value == lawful_value:
        return False
    if not value:  # the rule is switched off
        return True
    if not isinstance(value, int | Share):  # a value that is no figure has no stricter form, so any change is laxer
        return True

    local_figure = _make_rule_value_comparable(value)
    lawful_figure = _make_rule_value_comparable(lawful_value)
    return local_figure > lawful_figure if name in CEILINGS else local_figure < lawful_figure


def is_laxer_than_subdistrict(street: Procedure, name: str, value: object) -> bool:
    """Return whether a community's value for a legally bound meeting rule is laxer than the sub-district's."""
    # Use the shipped sources: a figure that the sub-district changed no longer cites the law that binds it.
    shipped_sources = SHIPPED.get(street.code, street).sources
    return is_laxer_than_law(replace(street, sources=shipped_sources), name, value)


def is_notice_period_statutory(procedure: Procedure) -> bool:
    """Return whether a law sets a procedure's notice period, even if it was lengthened locally."""
    # A law sets the period exactly when zero days would be too lax.
    return is_laxer_than_law(SHIPPED.get(procedure.code, procedure), "notice_days", 0)
