"""Keeping the rows of running tables in step with the roll.

An edit of the roll is followed at once, at the doors that it touched. The tick compares whole tables, for what changes
without an edit, such as an age.
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, timedelta

from django.db import transaction
from django.db.models import Exists, F, OuterRef, Q, QuerySet

from mulin.apps.rounds.actions.locks import lock_row_ids
from mulin.apps.rounds.actions.tables import build_row
from mulin.apps.rounds.models import Row, Table
from mulin.apps.rounds.queries.hand_outs import build_unexpired_filter
from mulin.apps.rounds.queries.periods import select_latest_periods
from mulin.apps.rounds.queries.row_changes import HouseholdMove, RowComparison
from mulin.apps.rounds.queries.rows import LISTED, STAYING, UNREACHED
from mulin.apps.rounds.queries.targets import Target
from mulin.apps.rounds.rules.imported_cells import MOST_ROWS
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.events import RollEdited
from mulin.core.people.queries import list_current_residents
from mulin.core.people.queries.sensitive_reads import split_into_batches
from mulin.core.places.models import Place
from mulin.core.places.normalization import build_natural_sort_key
from mulin.core.records.locking import bulk_save_locked_rows

COMPARED_EVERY = timedelta(hours=1)
MOST_TABLES_A_TICK = 20
_MOST_NARROW_PATHS = 20  # after an edit of more doors the whole table is compared
_UNDO_PERIOD = timedelta(days=30)
_FOLLOWED_FIELDS = ["change", "changed_at", "matched_at", "place", "household", "noted_place"]


def _build_followed_filter(now: datetime) -> Q:
    """Match the tables that are not over; one started for a hand-out is over once that is done and past due."""
    # The departure that finished a table may yet be taken back.
    may_count = Q(change__in=STAYING) | Q(changed_at__gte=now - _UNDO_PERIOD)
    unfinished_rows = Row.objects.filter(
        may_count, UNREACHED, table=OuterRef("pk"), deleted_at=None, person__merged_into=None
    )
    has_work = ~Q(kind=Table.Kind.PAIRING) & Q(Exists(unfinished_rows))
    return build_unexpired_filter(to_local_date(now)) | has_work


def _select_unended_tables() -> QuerySet[Table]:
    tables = Table.objects.filter(closed_at=None).exclude(target=Table.Target.FREE)
    return select_latest_periods(tables).order_by("pk")


def follows_roll(table: Table, now: datetime) -> bool:
    """Return whether a table's rows still join and leave with the roll."""
    return _select_unended_tables().filter(_build_followed_filter(now), pk=table.pk).exists()


def _save_changed_rows(rows: set[Row]) -> None:
    if rows:
        locked_ids = set(lock_row_ids(Row.objects.filter(pk__in=[row.pk for row in rows])))
        bulk_save_locked_rows([row for row in rows if row.pk in locked_ids], _FOLLOWED_FIELDS)


def _add_newcomers(table: Table, newcomers: Sequence[Target], now: datetime) -> None:
    room = MOST_ROWS - table.rows.filter(LISTED).count()
    in_walking_order = sorted(newcomers, key=lambda target: build_natural_sort_key(target.path))

    rows = [
        build_row(table, target, change=Row.Change.JOINED, changed_at=now, matched_at=now)
        for target in in_walking_order[: max(room, 0)]
    ]
    Row.objects.bulk_create(rows, ignore_conflicts=True)  # a colleague may be adding the same resident by hand


def follow_roll(table: Table, now: datetime, paths: Sequence[str] = (), moves: Sequence[HouseholdMove] = ()) -> None:
    """Let a table's rows join, move and leave, within some places or within all; an ended table or period stays."""
    if table.closed_at or table.target == Table.Target.FREE or table.is_former_period:
        return

    with transaction.atomic(savepoint=False):
        comparison = RowComparison(table, paths, moves, now)
        _save_changed_rows(comparison.changed_rows)
        for row in comparison.surplus_rows:
            row.delete()

        # The caller may hold rows, so waiting for the table could deadlock. The tick adds whom a busy table misses.
        free_tables = Table.objects.select_for_update(no_key=True, skip_locked=True).filter(pk=table.pk)
        if comparison.newcomers and free_tables.exists():
            _add_newcomers(table, comparison.newcomers, now)


def _keep_former_doors(event: RollEdited) -> None:
    """Note where those lived who have moved to another community, so that their rows stay with the old one."""
    old_place_ids = {person_id: place_id for person_id, place_id, _household_id in reversed(event.moves)}
    for person_ids in split_into_batches(list(old_place_ids)):
        rows = Row.objects.filter(person__in=person_ids, noted_place=None)
        moved_rows = rows.exclude(person__place_path__startswith=F("table__place_path"))
        for pk, person_id, community_path in moved_rows.values_list("pk", "person", "table__place_path"):
            old_place = Place.objects.filter(pk=old_place_ids[person_id], path__startswith=community_path)
            Row.objects.filter(pk=pk).update(noted_place=old_place.values("pk"))


def _list_household_moves(event: RollEdited) -> list[HouseholdMove]:
    old_household_ids = {person_id: household_id for person_id, _place_id, household_id in reversed(event.moves)}
    moves = []
    for person_ids in split_into_batches(list(old_household_ids)):
        movers = list_current_residents().filter(pk__in=person_ids).order_by("pk")
        for pk, path, place_id, household_id in movers.values_list("pk", "place_path", "place", "household"):
            if household_id != old_household_ids[pk]:
                new_home = Target(path, place_id=place_id, household_id=household_id)
                moves.append(HouseholdMove(pk, old_household_ids[pk], new_home))
    return moves


def on_roll_edited(event: RollEdited) -> None:
    """Follow an edit in the running tables of the communities that it touched."""
    _keep_former_doors(event)
    community_paths = set(Table.objects.filter(closed_at=None).values_list("place_path", flat=True))
    if not community_paths:
        return

    paths: list[str] = []
    for place_ids in split_into_batches(list(event.places)):
        paths += Place.objects.filter(pk__in=place_ids).values_list("path", flat=True)
    touched_paths = [community for community in community_paths if any(path.startswith(community) for path in paths)]
    if not touched_paths:
        return

    moves = _list_household_moves(event)
    for table in _select_unended_tables().filter(_build_followed_filter(event.at), place_path__in=touched_paths):
        if table.selection is not None or event.changes_presence:
            follow_roll(table, event.at, paths if len(paths) <= _MOST_NARROW_PATHS else (), moves)


def follow_due_tables(*, now: datetime) -> None:
    """Compare with the roll the running tables that have not been compared today, or for an hour."""
    since = max(now - COMPARED_EVERY, start_of_day(to_local_date(now)))
    tables = _select_unended_tables().filter(_build_followed_filter(now)).exclude(followed_at__range=(since, now))
    due_ids = tables.order_by(F("followed_at").asc(nulls_first=True), "pk").values_list("pk", flat=True)

    for table_id in list(due_ids[:MOST_TABLES_A_TICK]):
        with transaction.atomic():
            if Table.objects.filter(pk=table_id).update(followed_at=now):
                follow_roll(Table.objects.get(pk=table_id), now)
