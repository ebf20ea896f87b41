"""Declaring a column of `Person` as a personal detail."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from django.db.models import DateField

from mulin.core.people.facts.catalogue import Criterion, Fact, FactChoice, FactContext, FactType, Value
from mulin.core.people.facts.criteria import build_choice_filter_criterion, build_range_criterion, parse_date_range
from mulin.core.people.models import Person
from mulin.core.workbench.action_pages import Text


def build_column_loader(column: str) -> Callable[[FactContext], dict[int, Value]]:
    """Build the loader of a column of `Person`; an empty value is unknown."""
    return lambda context: {person.pk: getattr(person, column) or None for person in context.people}


def get_column_length(column: str) -> int:
    """Return the most characters that a text column of `Person` takes."""
    field: Any = Person._meta.get_field(column)
    return int(field.max_length)


def build_detail_fact(
    column: str,
    label: Text,
    headings: tuple[str, ...],
    *,
    key: str = "",
    choices: tuple[FactChoice, ...] = (),
    **options: Any,
) -> Fact:
    """Build the fact of an optional date, choice or text column of `Person`; `options` are attributes of `Fact`.

    A `Fact` declares an attribute of residents once, for importing, filtering, counting and filling in forms.
    """
    field = Person._meta.get_field(column)
    criterion: Criterion | None
    if isinstance(field, DateField):
        fact_type = FactType.DAY
        criterion = build_range_criterion(column, parse_date_range)
    elif choices:
        fact_type = FactType.CHOICE
        criterion = build_choice_filter_criterion(column, choices)
    else:
        fact_type = FactType.TEXT
        criterion = None

    return Fact(
        key=key or column,
        label=label,
        type=fact_type,
        headings=headings,
        load=build_column_loader(column),
        criterion=criterion,
        choices=choices,
        column=column,
        of_anybody=True,  # an imported column with this heading may also be about a relative named in the row
        verbatim=fact_type is FactType.TEXT,  # a form gets a text as stored, not matched against the form's choices
        **options,
    )
