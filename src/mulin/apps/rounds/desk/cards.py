"""A table's rows as cards for a phone: the first text, choice, people and numbers, under the first date."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date

from django.utils.translation import gettext as _

from mulin.apps.rounds.desk.columns import TableColumns
from mulin.apps.rounds.desk.counts import MOST_SHOWN_SUMS, choose_shown_sums, choose_tone
from mulin.apps.rounds.desk.shown_rows import ShownRow
from mulin.apps.rounds.desk.table_query import TableQuery
from mulin.apps.rounds.rules.column_types import CHOICE_TYPES, DATE, MONEY, NUMBER_TYPES, PERSON, compute_number
from mulin.apps.rounds.rules.columns import Column
from mulin.core.questions import TEXT
from mulin.core.workbench.columns import format_amount_cell

MOST_PEOPLE = 2


@dataclass(frozen=True)
class Card:
    """One row on a phone."""

    title: str
    url: str
    day: date | None
    choice: str
    tone: str
    details: str
    number: str


@dataclass(frozen=True)
class _CardColumns:
    """The columns of a table that its cards show."""

    text: Column | None
    people: Sequence[Column]
    day: Column | None
    choice: Column | None
    numbers: Sequence[Column | None]


def _choose_card_columns(table_query: TableQuery) -> _CardColumns:
    people = [column for column in table_query.columns if column.kind == PERSON and not column.hidden]
    return _CardColumns(
        text=table_query.find_first_column(TEXT),
        people=people[:MOST_PEOPLE],
        day=table_query.find_first_column(DATE) if table_query.is_free else None,  # these are mostly entered daily
        choice=table_query.find_first_column(*CHOICE_TYPES),
        numbers=choose_shown_sums(table_query, MOST_SHOWN_SUMS) or [table_query.find_first_column(*NUMBER_TYPES)],
    )


def _read_text(shown_row: ShownRow, column: Column | None) -> str:
    if column is None:
        return ""
    text = shown_row.roll.describe(column, shown_row.get_value(column))
    return format_amount_cell(text) if column.kind == MONEY else text


def _read_labelled_text(shown_row: ShownRow, column: Column | None) -> str:
    text = _read_text(shown_row, column)
    return f"{column.title} {text}" if column and text else ""


def _build_card(columns: TableColumns, shown: _CardColumns, shown_row: ShownRow) -> Card:
    table_query = columns.table_query
    texts = [_read_text(shown_row, shown.text)]
    texts += [_read_labelled_text(shown_row, column) for column in shown.people]
    if not table_query.is_free:
        marks = [shown_row.departure, *(str(word) for word, _tone in shown_row.tags)]
        texts = [shown_row.row.title, shown_row.row.door_title, shown_row.names, *marks, *texts]
    for column in table_query.columns:
        due_tags = table_query.due_rows.list_tags(shown_row.row.pk, column.key)
        texts += [_("%(act)s：%(subject)s") % {"act": column.title, "subject": word} for word, _tone in due_tags]
    if table_query.is_joined:
        texts.append(table_query.community_titles[shown_row.row.table.place_path])
    title, *details = dict.fromkeys(filter(None, texts)) or [_("（空）")]

    ordinal = compute_number(shown.day, shown_row.get_value(shown.day)) if shown.day else None
    numbers = [_read_labelled_text(shown_row, column) for column in shown.numbers]
    return Card(
        title=title,
        url=columns.build_name_url(shown_row),
        day=date.fromordinal(ordinal) if ordinal else None,
        choice=_read_text(shown_row, shown.choice),
        tone=choose_tone(shown.choice, shown_row.get_value(shown.choice)) if shown.choice else "",
        details=" · ".join(details),
        number=" · ".join(filter(None, numbers)),
    )


def list_cards(columns: TableColumns) -> list[Card]:
    """Return the cards of the rows that the page has built for its table."""
    shown = _choose_card_columns(columns.table_query)
    return [_build_card(columns, shown, shown_row) for shown_row in columns.built_rows]
