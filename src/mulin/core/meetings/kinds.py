"""Kinds of dated rules, of meetings or of an app, that share the table, pages and form of procedures.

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
from mulin.core.registry import Registry


@dataclass(frozen=True)
class Kind:
    """The functions that read, display and validate one kind of dated rules."""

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
_kinds: Registry[str, Kind] = Registry()


def register(name: str, kind: Kind) -> None:
    """Register an app's kind of dated rules."""
    _kinds.add(name, kind)


def list_app_kinds() -> list[Kind]:
    """Return the kinds of dated rules that apps have registered."""
    return list(_kinds.values())


def of(code: str) -> Kind:
    """Return the kind of rules that a code belongs to; the default is meeting procedures."""
    return next((kind for kind in _kinds.values() if code in kind.shipped), MEETINGS)
