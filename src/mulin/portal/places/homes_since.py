"""Where residents lived between the day of a change and its recording, and what counts by that."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime

from django.db.models import QuerySet

from mulin.apps.sharing.models import Loan
from mulin.apps.timebank.models import Help
from mulin.core.dates import to_local_date
from mulin.core.db.labels import get_stored_label
from mulin.core.gate import Viewer
from mulin.core.people.journal import order
from mulin.core.people.models import Change, Edit
from mulin.core.people.queries.act_places import Act, locate_acts
from mulin.core.places.models import PlaceChange
from mulin.core.places.paths import get_community_path
from mulin.core.records.search.indexing import iter_batches
from mulin.portal.places.steps import Step


def _map_steps_of_moves(steps: Sequence[Step]) -> dict[int, Step]:
    label = get_stored_label(Change)
    return {step.key: step for step in steps if step.label == label}


def insert_before_later_moves(steps: Sequence[Step], edit: Edit | None, on: date, by: Viewer, now: datetime) -> None:
    """Put a change into the history of those who have moved house since its day, at the home that they had then."""
    steps_by_move = _map_steps_of_moves(steps)
    if edit and steps_by_move:
        # Their moves now name the successors, so the new address of today is only a correction.
        edit.changes.filter(field=Change.PLACE, on__gt=on).update(on=None)

    for key, move in Change.objects.in_bulk(list(steps_by_move)).items():
        home_id = steps_by_move[key].old.get("old_place_id")
        if home_id is None or move != order.find_change_after(move.person_id, Change.PLACE, on):
            continue

        edit = edit or Edit.objects.create(source=Edit.Source.MOVE, by=by.ref, at=now)
        hand_over = Change(edit=edit, person_id=move.person_id, field=Change.PLACE, on=on)
        order.copy_old_value(move, hand_over)
        hand_over.old_place_id = home_id
        hand_over.new_place_id = move.old_place_id
        hand_over.save()


def select_inserted_moves(change: PlaceChange, steps: Sequence[Step]) -> QuerySet[Change]:
    """Return what a change wrote into the history of those who had moved house since its day."""
    if change.kind == PlaceChange.Kind.DOUBLE:
        return Change.objects.none()

    later_moves = Change.objects.filter(pk__in=list(_map_steps_of_moves(steps)))
    own_moves = Change.objects.standing().filter(field=Change.PLACE, edit__at=change.at).exclude(on__gt=change.on)
    return own_moves.filter(person__in=later_moves.values("person"))


def update_home_communities(change: PlaceChange, since: datetime) -> None:
    """Count the hours and loans since a moment for that of a change's communities in which their resident lived."""
    paths = {get_community_path(place.path) for place in (change.place, change.target) if place}
    helps = Help.objects.filter(began__gte=since, home_path__in=paths).exclude(helper=None)
    loans = Loan.objects.filter(out_at__gte=since, to_path__in=paths, group=None).exclude(person=None)

    for model, column, rows in (
        (Help, "home_path", helps.values_list("pk", "helper", "began")),
        (Loan, "to_path", loans.values_list("pk", "person", "out_at")),
    ):
        acts = {key: Act(person_id, to_local_date(at)) for key, person_id, at in rows if at}
        for keys in iter_batches(acts):
            homes = locate_acts([acts[key] for key in keys])
            for path in paths:
                local_keys = [key for key in keys if homes[acts[key]].path.startswith(path)]
                model.objects.filter(pk__in=local_keys).update(**{column: path})
