"""The place at which something was done for a resident, which is stored with the act and stays when she moves."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from datetime import date
from typing import NamedTuple

from mulin.core.gate import Viewer
from mulin.core.people.models import Change, Person
from mulin.core.places.models import Place
from mulin.core.places.permission import require_permission_at
from mulin.core.places.queries import find_community_of_path


class Act(NamedTuple):
    """Something done for a resident on a day; `area` is the door, building or community that its record names."""

    person_id: int
    day: date
    area: Place | None = None

    def allows(self, place: Place) -> bool:
        """Return whether the act may have happened at a place."""
        return self.area is None or place.path.startswith(self.area.path)


def _load_later_moves(acts: Sequence[Act]) -> defaultdict[int, list[tuple[date, Place]]]:
    """Return by resident the day and the old home of each move since the earliest of these acts, in order."""
    first_day = min((act.day for act in acts), default=date.max)
    changes = Change.objects.standing().filter(
        person__in={act.person_id for act in acts}, field=Change.PLACE, on__gt=first_day
    )

    moves = defaultdict[int, list[tuple[date, Place]]](list)
    for change in changes.select_related("old_place").order_by("on", "pk"):
        if change.on and change.old_place:  # the old home may have been deleted
            moves[change.person_id].append((change.on, change.old_place))
    return moves


def locate_acts(acts: Sequence[Act]) -> dict[Act, Place]:
    """Return where each act happened: at the resident's home of that day, or in its area if she lived elsewhere."""
    people = Person.records.filter(pk__in={act.person_id for act in acts}).select_related("place")
    homes = {person.pk: person.place for person in people.defer("place__shape")}
    moves = _load_later_moves(acts)

    places = {}
    for act in acts:
        former_homes = (old_home for moved_on, old_home in moves[act.person_id] if moved_on > act.day)
        home = next(former_homes, homes[act.person_id])
        places[act] = act.area if act.area and not act.allows(home) else home
    return places


def locate_act(person: Person, day: date) -> Place:
    """Return a resident's home on a day."""
    act = Act(person.pk, day)
    return locate_acts([act])[act]


def locate_permitted_act(person: Person, day: date, verb: str, by: Viewer) -> Place:
    """Return where something that a worker did for a resident counts, or raise 404 if she may not record it.

    That is the home of the day. What her present community did before she lived there is that community's own work.
    """
    home = locate_act(person, day)
    if by.can(verb, home.path):
        return home

    present_path = Person.records.values_list("place_path", flat=True).get(pk=person.pk)
    require_permission_at(by, verb, present_path)
    community = find_community_of_path(present_path)
    return community if community and not home.path.startswith(community.path) else home
