"""Actions that end, move and merge places, and that take such a change back."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from datetime import date, datetime
from functools import partial

from django.db import transaction
from django.db.models import F, Max, Q
from django.utils.translation import gettext as _

from mulin.apps.voice.actions.former_places import record_former_places
from mulin.apps.voice.models import FormerPlace, Matter, Round, Voice
from mulin.core.access.actions import grant_role, revoke_role
from mulin.core.access.actions.stand_ins import appoint_stand_in
from mulin.core.access.models import RoleGrant
from mulin.core.access.refusals import BadGrant
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.events import PeopleMoved, publish_event
from mulin.core.gate import Viewer
from mulin.core.people import journal
from mulin.core.people.models import Edit, Person
from mulin.core.people.queries import list_current_residents
from mulin.core.places import queries, walking_network
from mulin.core.places.actions import rename_place, require_standing_place, validate_place_level
from mulin.core.places.change_log import log_place_change
from mulin.core.places.models import LEVEL, Kind, Place, PlaceChange
from mulin.core.places.naming import join_place_names
from mulin.core.places.paths import get_community_path, get_parent_path, list_path_prefixes
from mulin.core.places.permission import require_permission_at
from mulin.core.records.models import Thread
from mulin.core.records.search.indexing import iter_batches
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import require
from mulin.portal.places import homes_since, running_tables
from mulin.portal.places.columns import Scope
from mulin.portal.places.steps import RowWriter, Step
from mulin.portal.places.succession import COPIED, Succession

PERMISSION = "places.edit"
ENDABLE = (Kind.COMPOUND, Kind.HAMLET, Kind.BUILDING, Kind.DOOR)
MOVABLE = (Kind.COMPOUND, Kind.HAMLET, Kind.BUILDING)


@dataclass(frozen=True)
class _Work:
    """One change in progress; `grantor` is the actor with the right to hand roles on.

    `follow_ups` run once the roll's journal has the change.
    """

    writer: RowWriter
    by: Viewer
    grantor: Viewer
    now: datetime
    follow_ups: list[Callable[[], None]] = field(default_factory=list)


@contextmanager
def _change_places(source: Edit.Source, on: date | None, by: Viewer, now: datetime) -> Iterator[_Work]:
    """Open the transaction of a change. Changes run one at a time, and not beside an import."""
    with write_to_register(by=by, now=now):
        street = Place.objects.select_for_update(no_key=True).filter(kind=Kind.STREET).earliest("pk")
        work = _Work(RowWriter(), by, by.with_grant("access.manage", street.path), now)
        with journal.record_edit(source, by=by, now=now, on=on) as recorder:
            yield work

        if on:
            homes_since.insert_before_later_moves(work.writer.steps, recorder.saved_edit, on, by, now)
        for follow_up in work.follow_ups:
            follow_up()

        Place.objects.relabel()
        walking_network.invalidate_walking_map()
        queries.NAMES.invalidate_cache()
        transaction.on_commit(queries.clear_community_cache)
        for person_ids in iter_batches(sorted(work.writer.person_ids)):
            uuids = Person.records.filter(pk__in=person_ids).values_list("uuid", flat=True)
            publish_event(PeopleMoved(tuple(map(str, uuids)), now))


def _lock_standing_place(place: Place) -> Place:
    locked_place = Place.objects.select_for_update(no_key=True).get(pk=place.pk)
    require_standing_place(locked_place)
    return locked_place


def _require_day_after_arrival(place: Place, on: date) -> None:
    """Refuse a day before the place, or a part of it, was moved to where it is."""
    began_on = Place.objects.standing().filter(path__below=place.path).aggregate(day=Max("began_on"))["day"]
    if began_on:
        require(on >= began_on, _("日期不能早于上次调整归属的日期（%(day)s）。") % {"day": began_on.isoformat()})


def _require_nobody_left_behind(place: Place) -> None:
    count = list_current_residents().filter(place_path__below=place.path, place__ended_on__isnull=False).count()
    require(not count, _("已停用的楼栋或门牌下仍登记有居民（%(n)s 人），请先为其办理搬迁或迁出。") % {"n": count})


def _format_stored_address(place: Place) -> str:
    """Return a place's name after those of the places above it, in Chinese."""
    levels = Place.objects.filter(path__in=list_path_prefixes(place.path)[1:]).order_by("path")
    if place.kind == Kind.DOOR:  # its name begins with its building's
        levels = levels.exclude(path=get_parent_path(place.path))

    address = ""
    for name in levels.values_list("name", flat=True):
        address = join_place_names(address, name)
    return address[:250]


def _record_change(change: PlaceChange, work: _Work, **undo_notes: object) -> PlaceChange:
    change.before = _format_stored_address(change.place)
    change.steps = json.dumps({"rows": work.writer.steps, **undo_notes}, ensure_ascii=False)
    change.at = work.now
    change.save()
    log_place_change(change, work.by, work.now)
    work.follow_ups.append(partial(running_tables.update_tables_of_places, change, work.now))
    return change


def _record_succession(change: PlaceChange, succession: Succession, work: _Work) -> PlaceChange:
    change.after = _format_stored_address(succession.successors[change.place])
    grant_ids = _hand_on_roles(change.place, succession.successors, work)
    _record_change(change, work, created=[place.pk for place in succession.created], grants=grant_ids)
    if change.kind != PlaceChange.Kind.DOUBLE:  # a double's past goes along
        record_former_places(change, voices=work.writer.map_old_paths(Voice), matters=work.writer.map_old_paths(Matter))
        since = Scope(change.place.path, change.on).since
        work.follow_ups.append(partial(homes_since.update_home_communities, change, since))
    return change


def _hand_on_roles(place: Place, successors: Mapping[Place, Place], work: _Work) -> list[int]:
    """Grant and lend at each successor the roles held at the old place, which stay so that its past can be read."""
    today = to_local_date(work.now)
    is_running = Q(ends_on=None) | Q(ends_on__gte=today)
    running_grants = RoleGrant.objects.filter(is_running, ended_at=None, login__is_active=True).order_by("pk")
    old_grants = running_grants.filter(place__path__below=place.path, stands_for=None)

    new_grants = []
    for grant in old_grants.select_related("login", "place"):
        successor = successors.get(grant.place)
        if successor is None:
            continue

        starts_on = max(grant.starts_on, today)
        held_roles = RoleGrant.objects.current(starts_on).filter(login=grant.login, role=grant.role, place=successor)
        new_grant = held_roles.first()
        if new_grant is None:
            new_grant = grant_role(
                grant.login,
                role=grant.role,
                place=successor,
                starts_on=starts_on,
                ends_on=grant.ends_on,
                by=work.grantor,
                now=work.now,
            )
            new_grants.append(new_grant)

        for lent_grant in running_grants.filter(stands_for=grant).select_related("login"):
            with suppress(BadGrant):  # the stand-in has that role there already
                new_grants.append(_lend_role_again(lent_grant, new_grant, work))
    return [grant.pk for grant in new_grants]


def _lend_role_again(lent_grant: RoleGrant, grant: RoleGrant, work: _Work) -> RoleGrant:
    """Lend a role to the stand-in of an earlier one, for the days that remain."""
    starts_on = max(lent_grant.starts_on, to_local_date(work.now))
    ends_on = lent_grant.ends_on or starts_on
    return appoint_stand_in(
        grant=grant, login=lent_grant.login, starts_on=starts_on, ends_on=ends_on, by=work.grantor, now=work.now
    )


def end_place(*, place: Place, on: date, by: Viewer, now: datetime) -> PlaceChange:
    """End a place, with all that lies in it, from a day on; whoever lives there stays on the roll until moved."""
    require_permission_at(by, PERMISSION, place.path)
    require(place.kind in ENDABLE, _("社区和村只能并入其他社区或村。"))

    with _change_places(Edit.Source.MOVE, on, by, now) as work:
        place = _lock_standing_place(place)
        _require_day_after_arrival(place, on)
        ending_places = Place.objects.standing().filter(path__below=place.path)
        work.writer.update_rows({ending_place: {"ended_on": on} for ending_place in ending_places})
        return _record_change(PlaceChange(kind=PlaceChange.Kind.ENDED, place=place, on=on), work)


def move_place(*, place: Place, to: Place, on: date, by: Viewer, now: datetime) -> PlaceChange:
    """Move an estate or a building to another community or estate, from a day on."""
    require_permission_at(by, PERMISSION, place.path)
    require_permission_at(by, PERMISSION, to.path)
    require(place.kind in MOVABLE, _("只有小区、自然村和楼栋可以调整归属。"))
    require(to.pk != place.parent_id, _("请选择其他地点。"))
    validate_place_level(to.kind, place.kind)

    with _change_places(Edit.Source.MOVE, on, by, now) as work:
        place = _lock_standing_place(place)
        to = _lock_standing_place(to)
        _require_day_after_arrival(place, on)
        _require_nobody_left_behind(place)

        succession = Succession(Scope(place.path, on), work.writer)
        succession.move_place(place, to)
        return _record_succession(
            PlaceChange(kind=PlaceChange.Kind.MOVED, place=place, target=to, on=on), succession, work
        )


def merge_double_place(*, place: Place, into: Place, by: Viewer, now: datetime) -> PlaceChange:
    """Merge a place that was entered twice into the other of its community, with its whole past."""
    require_permission_at(by, PERMISSION, place.path)
    require_permission_at(by, PERMISSION, into.path)
    is_alike = place.kind in ENDABLE and LEVEL[Kind(place.kind)] == LEVEL[Kind(into.kind)]
    is_beside = place != into and get_community_path(place.path) == get_community_path(into.path)
    require(is_alike and is_beside, _("请选择本社区内同一类别的另一个地点。"))

    today = to_local_date(now)
    with _change_places(Edit.Source.MERGE, None, by, now) as work:
        place = _lock_standing_place(place)
        into = _lock_standing_place(into)
        _require_nobody_left_behind(place)

        succession = Succession(Scope(place.path, today, is_double=True), work.writer)
        succession.merge_place(place, into)
        change = PlaceChange(kind=PlaceChange.Kind.DOUBLE, place=place, target=into, on=today)
        return _record_succession(change, succession, work)


def merge_communities(*, place: Place, into: Place, on: date, by: Viewer, now: datetime) -> PlaceChange:
    """Merge a community or village into another, from a day on; this is the sub-district's to record."""
    require_permission_at(by, PERMISSION, list_path_prefixes(place.path)[0])
    require(place != into and {place.kind, into.kind} <= set(queries.COMMUNITIES), _("请选择其他社区或村。"))

    with _change_places(Edit.Source.MOVE, on, by, now) as work:
        place = _lock_standing_place(place)
        into = _lock_standing_place(into)
        _require_day_after_arrival(place, on)
        _require_nobody_left_behind(place)

        running_tables.keep_table_areas(place, into, work.writer)
        succession = Succession(Scope(place.path, on), work.writer)
        succession.merge_place(place, into)
        change = PlaceChange(kind=PlaceChange.Kind.MERGED, place=place, target=into, on=on)
        return _record_succession(change, succession, work)


def list_paths_to_hold(change: PlaceChange) -> list[str]:
    """List the paths at which somebody needs the permission to take a change back."""
    if change.kind == PlaceChange.Kind.MERGED:
        return list_path_prefixes(change.place.path)[:1]
    return [place.path for place in (change.place, change.target) if place]


def undo_place_change(*, change: PlaceChange, by: Viewer, now: datetime) -> None:
    """Take back a change that was a mistake.

    What was entered since at a place that the change created goes back too. At a place that was there before, it stays.
    """
    for path in list_paths_to_hold(change):
        require_permission_at(by, PERMISSION, path)

    if change.kind == PlaceChange.Kind.RENAMED:
        _restore_name(change, by, now)
        return

    with _change_places(Edit.Source.UNDO, None, by, now) as work:
        change = PlaceChange.objects.select_related("place__parent", "target").get(pk=change.pk)
        require_change_undoable(change)
        notes = json.loads(change.steps)
        created_places = [
            place for keys in iter_batches(notes.get("created", [])) for place in Place.objects.filter(pk__in=keys)
        ]
        originals = _find_originals(change, created_places)

        steps = [Step(*step) for step in notes["rows"]]
        journal.get_open_edit().note_undone(homes_since.select_inserted_moves(change, steps))
        work.writer.restore_rows(steps)
        _restore_late_doors(change, work)
        _dissolve_created_places(change, originals, work)
        _reunite_households(change, work)
        if change.kind == PlaceChange.Kind.MERGED:
            _restore_late_reports(change, work)
        for grant in RoleGrant.objects.filter(pk__in=notes.get("grants", []), ended_at=None):
            revoke_role(grant, by=work.grantor, now=now)

        work.follow_ups.append(partial(homes_since.update_home_communities, change, start_of_day(change.on)))
        work.follow_ups.append(partial(running_tables.update_tables_of_places, change, now))
        work.follow_ups.append(partial(running_tables.delete_rows_brought_by, change, now))

        change.undone_at = now
        change.save(update_fields=["undone_at"])
        log_place_change(change, by, now)


def _restore_name(change: PlaceChange, by: Viewer, now: datetime) -> None:
    """Rename a place back, which takes the mistaken name out of its former names."""
    with write_to_register(by=by, now=now):
        place = _lock_standing_place(change.place)
        require(place.name == change.after, _("该地点此后已再次更名。"))
        rename_place(place=place, name=change.before, undoes=change, by=by, now=now)


def require_change_undoable(change: PlaceChange) -> None:
    """Refuse to undo a change twice, or while a later change or a namesake stands in the way."""
    place = change.place
    require(change.undone_at is None, _("该变更已撤销。"))

    # Later changes were made to the tree as this one left it.
    later_changes = PlaceChange.objects.filter(pk__gt=change.pk, undone_at=None).exclude(kind=PlaceChange.Kind.RENAMED)
    own_paths = [own_place.path for own_place in (place, place.successor) if own_place]
    for later_change in later_changes.select_related("place", "target").order_by("-pk"):
        paths = [later_place.path for later_place in (later_change.place, later_change.target) if later_place]
        is_inside = any(path.startswith(tuple(own_paths)) for path in paths)
        is_around = any(path.startswith(later_change.place.path) for path in own_paths)
        require(not is_inside and not is_around, _("请先撤销此后的变更：%(change)s。") % {"change": later_change})

    if place.parent:
        namesakes = place.parent.children.filter(ended_on=None, name_key=place.name_key).exclude(predecessors=place)
        message = _("%(area)s已有%(name)s。请先为其中一个更名，再办理。")
        require(not namesakes.exists(), message % {"area": place.parent.title, "name": place.own_title})


def _restore_late_doors(change: PlaceChange, work: _Work) -> None:
    """Bring back the doors that late entries added to a building after its end."""
    doors = Place.objects.filter(kind=Kind.DOOR, path__below=change.place.path, ended_on=change.on, successor=None)
    endings = PlaceChange.objects.filter(kind=PlaceChange.Kind.ENDED, undone_at=None)
    late_doors = doors.filter(parent__ended_on=None).exclude(pk__in=endings.values("place"))
    work.writer.update_rows({door: {"ended_on": None} for door in late_doors})


def _restore_late_reports(change: PlaceChange, work: _Work) -> None:
    """Give a community back the reports of its own days that were typed after its merger and name no building."""
    threads = FormerPlace.objects.filter(change=change).values("thread")
    is_at_target = Q(place_path=change.target.path if change.target else "")
    path = {"place_path": change.place.path}
    place_and_path = {"place_id": change.place_id, **path}

    work.writer.update_rows(dict.fromkeys(Voice.objects.filter(is_at_target, thread__in=threads), place_and_path))
    work.writer.update_rows(dict.fromkeys(Matter.objects.filter(is_at_target, thread__in=threads), place_and_path))
    work.writer.update_rows(dict.fromkeys(Round.objects.filter(is_at_target, matter__thread__in=threads), path))
    work.writer.update_rows(dict.fromkeys(Thread.objects.filter(is_at_target, pk__in=threads), path))


def _find_originals(change: PlaceChange, created_places: list[Place]) -> dict[Place, Place]:
    """Return the place for which each was created; the estate of a merged community stands for that community."""
    ended_places = Place.objects.filter(path__below=change.place.path, ended_on=change.on).order_by("pk")
    places_by_successor = {place.successor_id: place for place in ended_places}
    return {created: places_by_successor.get(created.pk, change.place) for created in created_places}


def _dissolve_created_places(change: PlaceChange, originals: Mapping[Place, Place], work: _Work) -> None:
    """Merge the places that a change created into their originals, as the doubles that they now are."""
    if change.kind != PlaceChange.Kind.DOUBLE:  # what was edited since holds for the original
        work.writer.update_rows(
            {
                original: {column: getattr(created, column) for column in COPIED}
                for created, original in originals.items()
                if created.kind == original.kind
            }
        )

    created_ids = {created.pk for created in originals}
    for created, original in originals.items():
        if created.parent_id not in created_ids:
            scope = Scope(created.path, change.on, is_double=True)
            Succession(scope, work.writer, originals).merge_place(created, original)


def _reunite_households(change: PlaceChange, work: _Work) -> None:
    """Put whoever joined or left a household since the change at the door of their present household."""
    is_touched = Q(place_path__below=change.place.path) | Q(household__door__path__below=change.place.path)
    people = list_current_residents().filter(is_touched, household__isnull=False).exclude(place=F("household__door"))
    doors = people.annotate(door_id=F("household__door"), door_path=F("household__door__path"))
    work.writer.update_rows({person: {"place_id": person.door_id, "place_path": person.door_path} for person in doors})
