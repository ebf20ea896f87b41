"""The tables that the office has sent to its communities (街道下发), and what their rows still lack.

Such tables have the uuid of their circular as `series`.
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date

from django.db.models import Exists, F, OuterRef, Q, QuerySet, TextField, Value
from django.db.models.functions import Cast, Replace

from mulin.apps.rounds.models import Answer, Table
from mulin.apps.rounds.queries.hand_outs import list_askable_columns
from mulin.apps.rounds.rules.column_types import PHOTO
from mulin.apps.rounds.rules.columns import Column
from mulin.core.circulars import models as circulars
from mulin.core.circulars.models import Circular
from mulin.core.circulars.queries import list_counted_answers
from mulin.core.questions import MANY, TEXT

_OPTIONAL_KINDS = (TEXT, MANY, PHOTO)


def find_circular(table: Table) -> Circular | None:
    """Return the circular by which a table was sent, while that is kept."""
    return Circular.objects.filter(uuid=table.series).defer("text").first() if table.series else None


def select_sent_tables(circular: Circular) -> QuerySet[Table]:
    """Return the tables of a circular in the order of their communities."""
    return Table.objects.filter(series=circular.uuid).order_by("place_path", "pk")


def build_ended_circular_filter(today: date) -> Exists:
    """Return a filter for the hand-outs that were made for a circular which has ended since.

    Their table is the circular's own, or completes its form and then has the address of the community's answer.
    """
    # Only one of the two databases writes a uuid with hyphens.
    answers = circulars.Answer.objects.filter(place_path=OuterRef("table__place_path")).alias(
        digits=Replace(Cast("uuid", TextField()), Value("-"), output_field=TextField()),
        form_url=Replace(OuterRef("table__form_url"), Value("-"), output_field=TextField()),
    )
    is_for_circular = Q(circular__uuid=OuterRef("table__series")) | Q(form_url__contains=F("digits"))
    is_ended_by_hand = Q(circular__ended_at__gte=OuterRef("made_at"))
    has_run_out = Q(circular__last_day__lt=today, circular__last_day__gte=OuterRef("due_on"))
    return Exists(answers.filter(is_for_circular, is_ended_by_hand | has_run_out))


def list_submitted_paths(circular: Circular) -> set[str]:
    """Return the communities whose rows go into the joined table; a merged one's lie with its successor."""
    answers = list_counted_answers(circular)
    submitted_paths = {answer.community.path for answer in answers if answer.is_submitted and not answer.is_nil}
    return submitted_paths - {answer.place_path for answer in answers if not answer.is_submitted}


def list_expected_columns(columns: Sequence[Column]) -> list[Column]:
    """Return the columns in which an empty cell is a gap.

    That is the first typed one, and every later one but texts, multiple choices and photos, which often do not apply.
    A table that only checks the roll expects its first column to be confirmed.
    """
    askable_columns = [column for column in list_askable_columns(columns) if not column.hidden]
    typed_columns = [column for column in askable_columns if not column.fact]
    if not typed_columns:
        return askable_columns[:1]
    return [typed_columns[0], *(column for column in typed_columns[1:] if column.kind not in _OPTIONAL_KINDS)]


def build_unfilled_filter(columns: Sequence[Column]) -> Q:
    """Return a `Q` for the rows that have nothing in any expected column."""
    keys = [column.key for column in list_expected_columns(columns)]
    return ~Q(Exists(Answer.objects.filter(shown_in=OuterRef("pk"), column__in=keys))) if keys else Q(pk__in=[])
