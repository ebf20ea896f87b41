"""Locking tables and their rows for whoever may change them, inside the caller's transaction."""

from __future__ import annotations

from collections.abc import Iterable
from uuid import UUID

from django.db.models import QuerySet
from django.utils.translation import gettext as _

from mulin.apps.rounds.models import ROUND_PERMISSION, Round, Stop
from mulin.apps.rounds.queries.stops import RELATED, find_kept_stop
from mulin.apps.rounds.rules.progress import require_running
from mulin.core.gate import Viewer
from mulin.core.people.models import Person
from mulin.core.places.permission import require_permission_at
from mulin.core.records.locking import lock_row_or_404
from mulin.core.refusals import require


def lock_table(round_: Round, viewer: Viewer) -> Round:
    """Lock and reload a table."""
    require_permission_at(viewer, ROUND_PERMISSION, round_.place_path)
    return lock_row_or_404(Round, pk=round_.pk)


def lock_running_table(round_: Round, viewer: Viewer) -> Round:
    """Lock and reload a table, refusing one that has ended."""
    table = lock_table(round_, viewer)
    require_running(table)
    return table


def lock_stop_ids(stops: QuerySet[Stop]) -> list[int]:
    """Lock stops in a fixed order, and return their keys."""
    return list(stops.order_by("pk").select_for_update().values_list("pk", flat=True))


def lock_people_at(stops: QuerySet[Stop]) -> None:
    """Lock the people of some stops. As in a merge they come before the stops, so that the two cannot deadlock."""
    people = Person.records.filter(pk__in=stops.values("person"))
    kept_people = Person.records.filter(pk__in=people.values("merged_into"))
    list((people | kept_people).order_by("pk").select_for_update(no_key=True).values_list("pk"))


def load_locked_stops(stop_ids: Iterable[int], *joins: str) -> list[Stop]:
    """Lock stops and only then read them, since their table's columns may change during the wait."""
    locked_ids = lock_stop_ids(Stop.objects.filter(pk__in=list(stop_ids)))
    stops = list(Stop.objects.filter(pk__in=locked_ids).select_related("round", *joins))

    rounds = {stop.round_id: stop.round for stop in stops}
    for stop in stops:
        stop.round = rounds[stop.round_id]  # so that its questions are parsed once
    return stops


def lock_stops(stop_uuids: Iterable[UUID], viewer: Viewer) -> dict[UUID, Stop]:
    """Lock stops with their people, and return the stop to write to for each uuid that still has one.

    When two records of one person are merged, one of them is kept. If both had a stop in the round, the uuid of the
    other's stop leads to that of the kept record.
    """
    stops = Stop.objects.filter(uuid__in=list(stop_uuids))
    lock_people_at(stops)
    kept_ids = {stop.uuid: find_kept_stop(stop).pk for stop in stops.select_related("person")}
    locked_stops = {stop.pk: stop for stop in load_locked_stops(kept_ids.values(), *RELATED)}

    for stop in locked_stops.values():
        require_permission_at(viewer, ROUND_PERMISSION, stop.round.place_path)
    return {uuid: locked_stops[pk] for uuid, pk in kept_ids.items() if pk in locked_stops}


def lock_table_rows(stops: Iterable[Stop], by: Viewer) -> dict[UUID, Stop]:
    """Lock and reload stops at which the viewer may record answers."""
    uuids = {stop.uuid for stop in stops}
    locked_stops = lock_stops(uuids, by)
    require(len(locked_stops) == len(uuids), _("该行已删除。"))
    return locked_stops


def lock_stop(stop: Stop, by: Viewer) -> Stop:
    """Lock and reload one such stop."""
    return lock_table_rows([stop], by)[stop.uuid]
