"""The kinds of rules that share the table, the pages and the form of procedures: those of meetings, and an app's.

Rules are frozen dataclasses with `code`, `starts_on`, `held_in`, `sources`, `name`, `source(name)` and `facts()`.
An app's shipped rules have no row, and the rows of its later versions have no kind of meeting.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from django import forms
from django.utils.functional import Promise

from mulin.core.meetings.rules import from_facts, wording
from mulin.core.meetings.rules.limits import laxer_than_street
from mulin.core.meetings.rules.usual import SHIPPED


@dataclass(frozen=True)
class Kind:
    """How one kind of rules is read, shown and changed."""

    shipped: Mapping[str, Any]  # by code, which no other kind may use
    read: Callable[[Mapping[str, Any], Mapping[str, str]], Any]  # from facts and sources
    figures: Callable[[Any, Sequence[Any]], Iterable[wording.Figure]]  # of a version, given the earlier ones
    in_short: Callable[[Any], str]
    laxer: Callable[[Any, str, Any], bool]  # whether a figure falls short of the rules above
    verb: str  # of whoever sets a community's own figures
    fields: Callable[[Any], dict[str, forms.Field]] | None = None
    title: str | Promise = ""
    kept: str | Promise = ""  # says what goes on under the old rules


MEETINGS = Kind(SHIPPED, from_facts, wording.figures, wording.in_short, laxer_than_street, "meeting.call")
OF_APPS: dict[str, Kind] = {}


def register(name: str, kind: Kind) -> None:
    """Name the rules of an app."""
    OF_APPS[name] = kind


def of(code: str) -> Kind:
    """The kind that a code belongs to."""
    return next((kind for kind in OF_APPS.values() if code in kind.shipped), MEETINGS)
