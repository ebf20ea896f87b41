"""Loading what a table's page or file shows of its rows, and logging whom it shows."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import chain
from typing import NamedTuple
from uuid import UUID

from django.db.models import QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.rounds.desk.table_query import (
    TableQuery,
)
from mulin.apps.rounds.models import Answer, Attempt, Row, Table
from mulin.apps.rounds.queries.departures import load_row_people
from mulin.apps.rounds.queries.held_cells import seal_held_cells
from mulin.apps.rounds.queries.numbers import TableNumbers
from mulin.apps.rounds.queries.roll_values import RollValues, load_roll_values
from mulin.apps.rounds.queries.rows import (
    PURPOSE,
    load_progress,
    locate_visits,
    log_table_access,
)
from mulin.apps.rounds.rules.columns import Column
from mulin.apps.rounds.rules.progress import RowProgress
from mulin.apps.rounds.tasks import load_handler_names
from mulin.core.access.actor_names import get_public_actor_names
from mulin.core.exports.disclosure import Disclosure
from mulin.core.people.models import Person
from mulin.core.people.profile import load_alarm_results
from mulin.core.people.queries.absences import describe_absences
from mulin.core.workbench import Export
from mulin.core.workbench.action_pages import Text

MOST_NAMES = 3
_EXPORT_PURPOSE = gettext_noop("导出走访或电话名单")


def iter_named_people(rows: QuerySet[Row]) -> Iterator[UUID]:
    """Yield the residents whom some rows are about, and those whom their cells name."""
    for row_people in load_row_people(list(rows.prefetch_related("table"))).values():
        yield from (person.uuid for person in row_people.people)

    answers = Answer.objects.filter(shown_in__in=rows.order_by().values("pk"), person__isnull=False)
    yield from filter(None, answers.values_list("person__uuid", flat=True))


def _iter_exported_subjects(rows: QuerySet[Row]) -> Iterator[UUID]:
    """Yield the named residents, and each table with a secret column: its rows may be of people off the roll."""
    yield from iter_named_people(rows)
    for table in Table.objects.filter(pk__in=rows.order_by().values("table")):
        if any(column.secret for column in table.columns):
            yield table.uuid


ROW_EXPORT = Export(
    lambda rows: Disclosure(_iter_exported_subjects(rows), "dealings", _EXPORT_PURPOSE),
    held=seal_held_cells,
)


class ShownRow(NamedTuple):
    """A row as the page shows it."""

    progress: RowProgress
    people: list[Person]
    departure: str  # the mark of a resident or household that has gone
    roll: RollValues
    numbers: TableNumbers
    noted_by: str
    handler: str
    whereabouts: str

    def get_value(self, column: Column) -> str:
        """Return the value of one of the row's cells."""
        if column.formula:
            return self.numbers.get_value(self.row, column)
        return self.roll.get_cell_value(self.row, column, self.progress.latest_answers.get(column.key))

    @property
    def names(self) -> str:
        """The first of the row's residents, or the name of an unmatched line."""
        return _("、").join(person.name for person in self.people[:MOST_NAMES]) or self.row.typed_name

    @property
    def tags(self) -> tuple[tuple[Text, str], ...]:
        """What a worker must know about the row, each with its colour."""
        tags: list[tuple[Text, str]] = []
        if self.whereabouts:
            tags.append((self.whereabouts, "lake"))
        if self.row.is_unmatched:
            tags.append((_("未匹配"), ""))
        if self.row.receipt_count > 1:
            tags.append((_("%(n)s 人重复登记") % {"n": self.row.receipt_count}, "urgent"))
        if self.row.has_conflict:
            tags.append((_("待核实"), "urgent"))
        return tuple(tags)

    @property
    def row(self) -> Row:
        """The stored row."""
        return self.progress.row

    @property
    def is_open(self) -> bool:
        """Whether something is still to be done at the row."""
        return bool(vars(self.row)["is_open"])  # annotated by `select_rows`


def _describe_settled_alarms(table_query: TableQuery, progress: dict[int, RowProgress]) -> dict[int, str]:
    """Return what became of the residents at whom the last attempt failed."""
    row_ids = {
        (row_progress.attempts[-1].visit, row_progress.row.person_id): row_id
        for row_id, row_progress in progress.items()
        if row_progress.attempts and row_progress.attempts[-1].outcome == Attempt.Outcome.MISSED
    }
    if not row_ids:
        return {}

    results = load_alarm_results([visit for visit, _person_id in row_ids], table_query.viewer)
    return {row_ids[key]: text for key, text in results.items() if key in row_ids}


def _describe_absences(table_query: TableQuery, people: dict[int, list[Person]]) -> dict[int, str]:
    """Return why nobody is at home, for the rows whose people are all away."""
    if table_query.table.closed_at:
        return {}

    absences = describe_absences(chain.from_iterable(people.values()), table_query.viewer, table_query.now)
    return {
        row_id: absences[residents[0].pk]
        for row_id, residents in people.items()
        if residents and all(person.pk in absences for person in residents)
    }


def _log_access(table_query: TableQuery, shown_rows: list[ShownRow]) -> None:
    answers = [answer for shown_row in shown_rows for answer in shown_row.progress.latest_answers.values()]
    named_ids = {answer.person_id for answer in answers if answer.person_id}
    people = [person for shown_row in shown_rows for person in shown_row.people]
    named_people = Person.objects.filter(pk__in=named_ids).only("uuid")
    log_table_access([*people, *named_people], table_query.viewer, table_query.now)


def load_shown_rows(table_query: TableQuery, rows: list[Row], *, is_export: bool) -> list[ShownRow]:
    """Look up the answers, the roll's values and the residents of some rows at once, and log who is shown."""
    viewer = table_query.viewer
    now = table_query.now
    day = table_query.paper_day

    for row in rows:
        row.table = table_query.tables[row.table_id]
    if day:
        # Somebody who has moved away is shown at the door of that day, never at her new address.
        untried_rows = [row for row in rows if row.has_moved_away and not row.noted_place_id]
        for row, place in locate_visits(dict.fromkeys(untried_rows, day)).items():
            row.noted_place = place

    progress = load_progress(rows)
    row_people = load_row_people(rows, day)
    # A file has whole telephones, so a resident must be able to tell it from a look at the page.
    roll = load_roll_values(rows, viewer, now, purpose=_EXPORT_PURPOSE if is_export else PURPOSE)
    names = get_public_actor_names(row.noted_by for row in rows)

    handlers = {}
    if table_query.is_handed_out:
        handlers = load_handler_names(table_query.rows.filter(pk__in=progress), viewer, now, table_query.grids.map)

    whereabouts = {}
    if not is_export:  # a file must not tell who is in hospital
        present_people = {pk: people for pk, (people, departure) in row_people.items() if not departure}
        whereabouts = _describe_settled_alarms(table_query, progress) | _describe_absences(table_query, present_people)

    shown_rows = [
        ShownRow(
            progress[row.pk],
            row_people[row.pk].people,
            row_people[row.pk].departure,
            roll,
            table_query.numbers,
            names.get(row.noted_by, ""),
            handlers.get(row.pk, ""),
            whereabouts.get(row.pk, ""),
        )
        for row in rows
    ]
    _log_access(table_query, shown_rows)
    return shown_rows
