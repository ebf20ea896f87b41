"""A resident's own rows: the columns asked, and what was noted.

A row is a resident's entry in a table. A reply holds answers that were sent in instead of waiting for the visit, either
while signed in with a resident's card (`by_card`) or through an open link.
"""

from __future__ import annotations

from dataclasses import dataclass

from django.db.models import Q, QuerySet

from mulin.apps.rounds.models import Attempt, Reply, Row, Table
from mulin.apps.rounds.policies import OWN
from mulin.apps.rounds.queries.roll_values import describe_answers, get_asked_facts
from mulin.apps.rounds.queries.rows import SETTLED, STAYING, WAITING, load_progress
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.people.models import Person


@dataclass(frozen=True)
class OwnRow:
    """A row as its resident reads it, with each attempt and its answers in words."""

    row: Row
    attempts: list[tuple[Attempt, str]]
    has_reply: bool

    @property
    def can_answer(self) -> bool:
        """Whether the resident's own answers would save a visit."""
        row = self.row
        is_waiting = row.hand_out_id is not None and row.turn_outcome not in SETTLED and row.change in STAYING
        return is_waiting and row.table.takes_replies


def _select_own_rows(viewer: Viewer) -> QuerySet[Row]:
    return gate.filter_visible(Row.objects.select_related("table"), viewer, OWN).order_by("-table__made_at", "-pk")


def list_own_rows(viewer: Viewer) -> list[OwnRow]:
    """Return the viewer's rows, the latest first."""
    rows = list(_select_own_rows(viewer))
    facts = get_asked_facts(column for row in rows for column in row.table.columns)
    # Anybody can send a reply through the link under any name, so only one sent by card is known to be the viewer's.
    replied_row_ids = set(Reply.objects.filter(row__in=rows, by_card=True).values_list("row", flat=True))

    own_rows = []
    for progress in load_progress(rows).values():
        row = progress.row
        attempts = [
            (attempt, describe_answers(row.table, progress.list_answers(attempt), facts))
            for attempt in progress.attempts
        ]
        own_rows.append(OwnRow(row, attempts, row.pk in replied_row_ids))
    return own_rows


def find_row_to_answer(viewer: Viewer) -> Row | None:
    """Return a row at which the viewer's answers would save a visit or call, and for which no reply is waiting."""
    # Most residents have no waiting row, and telling hers from those of a former family costs far more than this.
    resident = Person.records.filter(uuid=viewer.person)
    is_at_her_door = Q(person__in=resident) | Q(place__in=resident.values("place"))
    tables = Table.objects.filter(pk__in=Row.objects.filter(WAITING, is_at_her_door).values("table"))
    if not any(table.takes_replies for table in tables):
        return None

    waiting_rows = _select_own_rows(viewer).filter(WAITING, replies=None)
    return next((row for row in waiting_rows if row.table.takes_replies), None)
