"""Queries for the rows of tables, their attempts and answers, and the people at them."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from datetime import date, datetime
from typing import Any

from django.db.models import BooleanField, Case, Exists, F, OuterRef, Q, QuerySet, When
from django.db.models.functions import Coalesce, TruncDate
from django.utils import timezone
from django.utils.translation import gettext_noop

from mulin.apps.rounds.models import Answer, Attempt, Row, Table
from mulin.apps.rounds.rules.deleted_columns import DELETED_PREFIX
from mulin.apps.rounds.rules.progress import RowProgress
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people import profile
from mulin.core.people.access_log import log_person_access
from mulin.core.people.models import Change, Person
from mulin.core.people.past.roll import Home, PastRoll, build_absence_filter
from mulin.core.people.queries import list_current_residents
from mulin.core.people.queries.act_places import Act, locate_acts
from mulin.core.people.rules.presence import build_presence_filter
from mulin.core.places.models import Kind as PlaceKind
from mulin.core.places.models import Place
from mulin.core.places.queries import map_merged_communities

PURPOSE = gettext_noop("上门走访和日常服务")
SETTLED = (Row.Outcome.REACHED, Row.Outcome.SKIPPED)
RELATED = ("table", "person__place", "place", "noted_place", "household", "hand_out")
STAYING = ("", Row.Change.JOINED, Row.Change.MOVED)
LISTED = Q(deleted_at=None, change__in=STAYING)  # the rows of which a table may have `MOST_ROWS`
DEPARTED = (Row.Change.LEFT, Row.Change.DIED, Row.Change.MERGED)
GONE_HOUSEHOLD = Q(household__isnull=False, change__in=DEPARTED)  # the next family may get the same household

_LIVES_HERE = Q(person__place_path__startswith=F("table__place_path"))
_IS_PRESENT = Q(person=None) | (Q(person__left_on=None) & _LIVES_HERE)
_IS_ENDED = Q(table__closed_at__isnull=False)
_HAS_ENTRIES = Q(outcome__in=(*SETTLED, Row.Outcome.PARTIAL))
STILL_HERE = Q(change__in=STAYING) & _IS_PRESENT  # the rows whose resident or household can be contacted
# What was entered counts, whatever has become of its resident. A table that is over no longer follows the roll, so its
# empty rows keep the `change` that they had at its end.
# Only a rule removes rows, so somebody who was listed by hand stays too.
_IS_KEPT = (_HAS_ENTRIES | Q(matched_at=None)) & ~Q(change=Row.Change.UNFIT)
COUNTED = STILL_HERE | (Q(change__in=STAYING) & _IS_ENDED) | _IS_KEPT

# As in `Row.home`, somebody who has moved to another community stays where she was tried.
PATH = Case(
    When(_LIVES_HERE, then="person__place_path"),
    default=Coalesce("place__path", "noted_place__path", "person__place_path"),
)

# These narrow the rows of `select_rows`. Only a row that is handed out can be done or wait.
RUNNING = Q(table__closed_at=None) & STILL_HERE
HANDED_OUT = Q(hand_out__isnull=False)
UNREACHED = HANDED_OUT & ~Q(turn_outcome__in=SETTLED)
WAITING = RUNNING & UNREACHED
DONE = HANDED_OUT & Q(is_open=False)
PENDING = Q(is_open=True) & (STILL_HERE | _IS_ENDED)  # nobody is sent to a leaver; an ended table keeps its figures


def select_counted_rows(viewer: Viewer, purpose: str = "list", *, left_since: Collection[int] = ()) -> QuerySet[Row]:
    """Return the visible rows that count, annotated with their place's `path`.

    A row that has left the counts is returned only if its key is in `left_since` (see `list_rows_left_since`).
    """
    is_counted = COUNTED | Q(pk__in=left_since) if left_since else COUNTED
    rows = Row.objects.filter(is_counted, person__merged_into=None)
    return gate.filter_visible(rows.annotate(path=PATH), viewer, purpose)


def select_rows(
    viewer: Viewer, purpose: str = "list", *, left_since: Collection[int] = (), with_pairing: bool = True
) -> QuerySet[Row]:
    """Return the rows of `select_counted_rows`, annotated with `is_open`: the row is handed out and not done.

    Whoever reads no PAIRING table gets a much shorter query without `with_pairing`.
    """
    needs_nothing = ~UNREACHED
    if with_pairing:
        # A PAIRING table finds out who needs a helper. That is answered for anybody who has been registered for care
        # at some time since the table was made, so such a row needs no visit.
        is_care_recipient = profile.build_care_recipient_filter("person", "table__made_at")
        needs_nothing |= Q(table__kind=Table.Kind.PAIRING) & is_care_recipient

    is_open = Case(When(needs_nothing, then=False), default=True, output_field=BooleanField())
    return select_counted_rows(viewer, purpose, left_since=left_since).annotate(is_open=is_open)


def select_open_rows(viewer: Viewer) -> QuerySet[Row]:
    """Return the rows at which something is still to be done, of the tables that were not closed."""
    return select_rows(viewer).filter(RUNNING, Q(is_open=True))


def _read_outer_row(column: str) -> OuterRef:
    return OuterRef(OuterRef(column))


def _select_earlier_residents(is_late: Q) -> QuerySet[Person]:
    """Return the residents who came to their door by no change that `is_late`."""
    arrivals = Change.objects.standing().filter(
        is_late, person=OuterRef("pk"), field__in=(Change.REGISTRATION, Change.PLACE)
    )
    return list_current_residents().filter(~Exists(arrivals))


def _build_former_household_filter() -> Q:
    """Match a household's row in a table that was over, and so no longer followed the roll, before its members came."""
    noted_at = _read_outer_row("noted_at")
    due_on = Coalesce(_read_outer_row("hand_out__due_on"), _read_outer_row("former_hand_out__due_on"))
    is_after_work = Q(edit__at__date__gt=due_on, edit__at__gt=noted_at)
    is_after_move = Q(edit__at__gt=Coalesce(_read_outer_row("changed_at"), noted_at))
    is_late = Q(edit__at__gt=_read_outer_row("table__closed_at")) | (is_after_work & is_after_move)

    earlier_members = _select_earlier_residents(is_late).filter(household=OuterRef("household"))
    return Q(~Exists(earlier_members), household__isnull=False)


def _build_former_tenant_filter() -> Q:
    """Match a flat's row with an answer from before all its residents. One registered that same day was met there."""
    is_late = Q(edit__at__date__gt=_read_outer_row("day"))
    earlier_residents = _select_earlier_residents(is_late).filter(place=_read_outer_row("place"))

    answers = Answer.objects.filter(attempt__row=OuterRef("pk")).alias(day=TruncDate("at"))
    return Q(Exists(answers.filter(~Exists(earlier_residents))), household=None)


def build_former_family_filter() -> Q:
    """Return a `Q` for the rows of families that have gone; the next one has their door and may get their household."""
    return Q(person=None) & (Q(change__in=DEPARTED) | _build_former_household_filter() | _build_former_tenant_filter())


def match_any_indexed(first: Q, *others: Q) -> Q:
    """Return a `Q` for the rows that meet one of some conditions, each of which is looked up in its own index.

    For a plain OR, SQLite reads all rows once its statistics say that one of the columns is nearly always empty.
    """
    first_ids, *other_ids = (Row.objects.filter(condition).values("pk") for condition in (first, *others))
    return Q(pk__in=first_ids.union(*other_ids, all=True))


def build_resident_filter(person: Person) -> Q:
    """Return a `Q` for the rows about a resident: the person's own, the household's and the door's."""
    of_person = Q(person=person)
    if person.left_on or person.place.kind != PlaceKind.DOOR:
        return of_person

    of_household = Q(household=None) | Q(household=person.household_id)
    return of_person | (Q(place=person.place_id) & of_household & ~build_former_family_filter())


def find_kept_row(row: Row) -> Row:
    """Return the row that stands for one whose person was merged into another in the same table."""
    if row.person is None or row.person.merged_into_id is None:
        return row
    kept_rows = Row.objects.select_related(*RELATED).filter(table=row.table_id, person=row.person.merged_into_id)
    return kept_rows.first() or row


def _drop_deleted_columns(progress: RowProgress) -> RowProgress:
    """Leave out the answers in deleted columns, and the attempts that were made only to hold them."""
    answers = [answer for answer in progress.answers if not answer.column.startswith(DELETED_PREFIX)]
    if len(answers) == len(progress.answers):
        return progress

    answered_ids = {answer.attempt_id for answer in answers}
    attempts = [attempt for attempt in progress.attempts if attempt.pk in answered_ids or not attempt.from_table]
    return RowProgress(progress.row, attempts, answers)


def load_progress(rows: Sequence[Row]) -> dict[int, RowProgress]:
    """Return the attempts and answers of rows by primary key, in two queries."""
    return {pk: _drop_deleted_columns(progress) for pk, progress in load_stored_progress(rows).items()}


def load_stored_progress(rows: Sequence[Row]) -> dict[int, RowProgress]:
    """Return what `load_progress` does, together with the answers in deleted columns."""
    attempts_by_row = defaultdict[int, list[Attempt]](list)
    row_id_by_attempt = {}
    for attempt in Attempt.objects.filter(row__in=[row.pk for row in rows]).order_by("at", "pk"):
        attempts_by_row[attempt.row_id].append(attempt)
        row_id_by_attempt[attempt.pk] = attempt.row_id

    answers_by_row = defaultdict[int, list[Answer]](list)
    for answer in Answer.objects.filter(attempt__in=row_id_by_attempt, replaced=False).order_by("at", "pk"):
        answers_by_row[row_id_by_attempt[answer.attempt_id]].append(answer)

    return {row.pk: RowProgress(row, attempts_by_row[row.pk], answers_by_row[row.pk]) for row in rows}


def _load_homes_on(day: date, at_home: Q) -> dict[int, Home]:
    """Return by resident the home at the end of an earlier day, for those whose home then met a condition."""
    past = PastRoll(day)
    residents = Person.objects.filter(past.rewrite(at_home), build_presence_filter(day))
    return dict(past.iter_homes(residents.exclude(arrived_on__gt=day).exclude(build_absence_filter(day))))


def _map_former_doors(door_ids: Collection[int]) -> dict[int, int]:
    """Map some doors, and those that have become them by a move or a merge, to these doors."""
    doors = {door_id: door_id for door_id in door_ids}
    successor_ids = list(door_ids)
    while successor_ids:
        former_doors = Place.objects.filter(successor__in=successor_ids)
        predecessors: dict[int, Any] = dict(former_doors.values_list("pk", "successor"))
        doors |= {pk: doors[successor_id] for pk, successor_id in predecessors.items()}
        successor_ids = list(predecessors)
    return doors


def _load_residents_by_door(
    door_ids: Collection[int], day: date | None
) -> defaultdict[int, list[tuple[Person, int | None]]]:
    """Return by door those who live there, or did on a day, each with the key of their household; the eldest first."""
    eldest_first = (F("birth_year").asc(nulls_last=True), "pk")
    residents = defaultdict[int, list[tuple[Person, int | None]]](list)
    if not door_ids:
        return residents

    if day is None or day >= to_local_date(timezone.now()):
        for person in list_current_residents().filter(place__in=door_ids).order_by(*eldest_first):
            residents[person.place_id].append((person, person.household_id))
    else:
        doors = _map_former_doors(door_ids)
        homes = _load_homes_on(day, Q(place__in=list(doors)))
        for person in Person.objects.filter(pk__in=homes).order_by(*eldest_first):
            home = homes[person.pk]
            residents[doors[home.place]].append((person, home.household))
    return residents


def load_people_at_rows(rows: Sequence[Row], day: date | None = None) -> dict[int, list[Person]]:
    """Return by row its person, or those in its household or at its door today or on a day, the eldest first."""
    door_ids = {row.place.pk for row in rows if row.place and row.place.kind == PlaceKind.DOOR}
    residents_by_door = _load_residents_by_door(door_ids, day)

    people_by_row = {}
    for row in rows:
        if row.person:
            people_by_row[row.pk] = [row.person]
            continue

        residents = residents_by_door[row.place_id] if row.place_id else []
        people_by_row[row.pk] = [
            person for person, household_id in residents if row.household_id in {None, household_id}
        ]

    if day:  # a household that has moved did not live at its present door then
        people_by_row |= load_people_at_rows([row for row in rows if row.has_household_moved])
    return people_by_row


def list_rows_left_since(table: Table, day: date) -> set[int]:
    """Return the keys of a table's rows whose person or household was there on a day, and has died or left since."""
    rows = list(table.rows.filter(Q(change__in=DEPARTED) | ~_IS_PRESENT).select_related(*RELATED))
    people = load_people_at_rows(rows, day)

    person_ids = [row.person_id for row in rows if row.person_id]
    lived_here = Q(place_path__below=table.place_path)
    for merged_path, successor_path in map_merged_communities().items():
        if successor_path == table.place_path:
            lived_here |= Q(place_path__below=merged_path)

    homes = _load_homes_on(day, Q(pk__in=person_ids) & lived_here)
    return {row.pk for row in rows if (row.person_id in homes if row.person_id else people[row.pk])}


def load_table_communities(rows: Iterable[Row]) -> dict[str, Place]:
    """Return the communities of some rows' tables by path."""
    paths = {row.table.place_path for row in rows}
    return {place.path: place for place in Place.objects.filter(path__in=paths).defer("shape")}


def locate_visits(days: Mapping[Row, date]) -> dict[Row, Place]:
    """Return where each row was visited on its day: at its place, or where its person lived then."""
    communities = load_table_communities(days)
    acts = {
        row: Act(row.person_id, day, communities[row.table.place_path]) for row, day in days.items() if row.person_id
    }
    places = locate_acts(list(acts.values()))
    return {row: places[acts[row]] if row in acts else _get_door_on(row, day) for row, day in days.items()}


def _get_door_on(row: Row, day: date) -> Place:
    """Return the place of a row without a person; a household's is its first door until its move was entered."""
    is_before_move = row.changed_at is not None and day < to_local_date(row.changed_at)
    return row.noted_place if row.noted_place and is_before_move else row.home


def log_table_access(people: Iterable[Person], viewer: Viewer, now: datetime) -> None:
    """Log that the viewer is shown these people as targets of a table."""
    subjects = {person.uuid for person in people}
    log_person_access(subjects, field="dealings", purpose=PURPOSE, viewer=viewer, now=now)


def log_row_access(rows: Sequence[Row], viewer: Viewer, now: datetime) -> None:
    """Log that the viewer is shown some rows, for the residents whom they are about and whom their cells name."""
    people = [person for row_people in load_people_at_rows(rows).values() for person in row_people]
    people += Person.objects.filter(pk__in=Answer.objects.filter(shown_in__in=rows).values("person"))
    log_table_access(people, viewer, now)
