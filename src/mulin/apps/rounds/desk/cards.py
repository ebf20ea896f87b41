"""A table's rows as cards for a phone: the first text, choice, people and number, under the first date."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date

from django.utils.translation import gettext as _

from mulin.apps.rounds.desk.columns import RoundColumns, StopRow
from mulin.apps.rounds.desk.counts import choose_tone
from mulin.apps.rounds.desk.table_query import SUMMED_TYPES
from mulin.apps.rounds.rules.column_types import CHOICE_TYPES, DATE, PERSON, compute_number
from mulin.apps.rounds.rules.questions import RoundQuestion
from mulin.core.questions import TEXT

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


def _read_text(row: StopRow, question: RoundQuestion | None) -> str:
    return row.roll.describe(question, row.get_value(question)) if question else ""


def _read_labelled_text(row: StopRow, question: RoundQuestion | None) -> str:
    text = _read_text(row, question)
    return f"{question.title} {text}" if question and text else ""


def _build_card(columns: RoundColumns, row: StopRow) -> Card:
    table = columns.table
    people = [question for question in table.questions if question.kind == PERSON and not question.hidden]
    texts = [_read_text(row, table.find_first_question(TEXT))]
    texts += [_read_labelled_text(row, question) for question in people[:MOST_PEOPLE]]
    if not table.is_free:
        marks = [row.departure, *(str(word) for word, _tone in row.tags)]
        texts = [row.stop.title, row.stop.door_title, row.names, *marks, *texts]
    if table.is_joined:
        texts.append(table.community_titles[row.stop.round.place_path])
    title, *details = dict.fromkeys(filter(None, texts)) or [_("（空）")]

    # Only free rows stand in the order of their dates.
    date_question = table.find_first_question(DATE) if table.is_free else None
    ordinal = compute_number(date_question, row.get_value(date_question)) if date_question else None
    choice_question = table.find_first_question(*CHOICE_TYPES)
    return Card(
        title=title,
        url=columns.build_stop_url(row),
        day=date.fromordinal(ordinal) if ordinal else None,
        choice=_read_text(row, choice_question),
        tone=choose_tone(choice_question, row.get_value(choice_question)) if choice_question else "",
        details=" · ".join(details),
        number=_read_labelled_text(row, table.find_first_question(*SUMMED_TYPES)),
    )


def list_cards(columns: RoundColumns) -> list[Card]:
    """Return the cards of the rows that the page has built for its table."""
    return [_build_card(columns, row) for row in columns.built_rows]
