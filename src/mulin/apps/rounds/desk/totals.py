"""How a total is written, and what it says it has left out."""

from __future__ import annotations

from decimal import Decimal

from django.utils.translation import ngettext

from mulin.apps.rounds.queries.numbers import Total
from mulin.apps.rounds.rules.column_types import format_number
from mulin.apps.rounds.rules.columns import Column


def format_total(column: Column, total: Total) -> str:
    """Return a total with its thousands set apart."""
    return f"{Decimal(format_number(column, total.number)):,}"


def describe_left_out(total: Total) -> str:
    """Return how many cells a total lacks, or ""."""
    if not total.left_out:
        return ""
    return ngettext("%(n)s 格未计入", "%(n)s 格未计入", total.left_out) % {"n": total.left_out}
