"""A worker's doors for all open rounds, in walking order.

A stop is one target of one round, and its `home` is the place to go to. A `Door` groups the stops that share a home.
Some residents are registered only at a building or a community, without a door number. Each of them gets a `Door` of
their own, and so does a line that matched nobody. Only then is `Door.person_id` set.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from itertools import groupby

from django.core.paginator import Paginator
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.rounds.desk.offline import build_outbox_context
from mulin.apps.rounds.desk.printing import render_sheet
from mulin.apps.rounds.models import ROUND_PERMISSION, Reply, Round, Stop
from mulin.apps.rounds.queries.doors import DONE, EVERYBODYS, MINE, MISSED, WAITING, Door, Walk
from mulin.apps.rounds.queries.shops import load_shop_names
from mulin.apps.rounds.queries.stops import RELATED, load_people_at_stops, log_round_access
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.people.queries.absences import describe_absences
from mulin.core.places.grids import build_grid_choices, list_grids
from mulin.core.places.models import Kind, Place
from mulin.core.web.pages import Request, declare_page_access

DOORS_PER_PAGE = 100
MOST_NAMES = 3


@dataclass(frozen=True)
class DoorRow:
    """A door in the list, under the name of its building."""

    building: str
    number: str
    names: str
    rounds: Sequence[tuple[Round, date | None]]  # each with its deadline at this door
    url: str
    stop_uuid: str
    has_reply: bool
    absences: Sequence[str]


def _name_in_building(home: Place, building: Place) -> str:
    """Return a place's name without that of the building under which it is listed."""
    if home.kind != Kind.DOOR:
        return home.own_title
    if not home.own_title.startswith(building.own_title):
        return home.number
    return home.own_title.removeprefix(building.own_title).lstrip("-, ")


def _list_shown_stop_ids(door: Door) -> list[int]:
    """Return the stops that a door's row describes: those still to be done, or all of them once the door is done."""
    return [stop.pk for stop in door.open_stops or door.stops]


def _build_door_rows(doors: Sequence[Door], walk: Walk) -> list[DoorRow]:
    shown_ids = [stop_id for door in doors for stop_id in _list_shown_stop_ids(door)]
    stops = Stop.objects.select_related(*RELATED).in_bulk(shown_ids)
    people_by_stop = load_people_at_stops(list(stops.values()))
    shop_names = load_shop_names(stops.values())
    replied_stop_ids = set(Reply.objects.filter(stop__in=shown_ids).values_list("stop", flat=True))
    parent_places = Place.objects.defer("shape").in_bulk({stop.home.parent_id for stop in stops.values()})
    all_people = (person for people in people_by_stop.values() for person in people)
    absences = describe_absences(all_people, walk.viewer, timezone.now())

    rows = []
    named_people = []
    for door in doors:
        own_stops = [stops[stop_id] for stop_id in _list_shown_stop_ids(door)]
        home = own_stops[0].home
        all_residents = [person for stop in own_stops for person in people_by_stop[stop.pk]]
        residents = list(dict.fromkeys(all_residents))[:MOST_NAMES]
        named_people += residents
        other_name = shop_names.get(own_stops[0].door_key, own_stops[0].typed_name)

        if door.person_id:  # a resident without a door number is listed directly under the place where they live
            building = home
            number = own_stops[0].typed_door
        elif home.pk in parent_places:  # a building stands first among its own doors
            building = home
            number = home.own_title
        else:
            building = parent_places[home.parent_id] if home.parent_id else home
            number = _name_in_building(home, building)
        rows.append(
            DoorRow(
                building=building.title,
                number=number,
                names=_("、").join(person.name for person in residents) or other_name,
                rounds=list({stop.round: stop.due_on for stop in own_stops}.items()),
                url=walk.build_door_url(door.first_stop.uuid),
                stop_uuid=door.first_stop.uuid.hex,
                absences=[absences[person.pk] for person in residents if person.pk in absences],
                has_reply=any(stop.pk in replied_stop_ids for stop in own_stops),
            )
        )
    log_round_access(named_people, walk.viewer, timezone.now())
    return rows


def _list_due_rounds(doors: Sequence[Door], rounds: Mapping[int, Round]) -> list[tuple[Round, date, int]]:
    """Return the rounds that end today or are overdue, each with that day and the number of its doors that are left."""
    today = to_local_date(timezone.now())
    counts: Counter[tuple[date, int]] = Counter()
    for door in doors:
        counts.update(
            {(stop.due_on, stop.round_id) for stop in door.open_stops if stop.due_on and stop.due_on <= today}
        )

    return [(rounds[round_id], due_on, count) for (due_on, round_id), count in sorted(counts.items())]


@declare_page_access(verb=ROUND_PERMISSION)
def list_doors(request: Request) -> HttpResponse:
    """List the doors of a walk, each once, or print them."""
    walk = Walk(request.viewer, request.GET)
    if "print" in request.GET:
        return render_sheet(request, walk.open_stops)

    doors = walk.list_doors()
    if walk.round_uuid and not doors:
        call_lists = Round.objects.filter(uuid=walk.round_uuid, way=Round.Way.CALL)
        if gate.filter_visible(call_lists, request.viewer, "read").exists():  # earlier versions walked these too
            return redirect("rounds:round", walk.round_uuid)

    counts = Counter(door.state for door in doors)
    listed_doors = [door for door in doors if door.state == walk.state]
    page = Paginator(listed_doors, DOORS_PER_PAGE).get_page(request.GET.get("page"))
    rows = _build_door_rows(list(page), walk)

    rounds = Round.objects.in_bulk({stop.round_id for door in doors for stop in door.stops})
    has_only_homes = all(round_.visits_residents for round_ in rounds.values())
    states = {WAITING: _("待上门"), MISSED: _("未联系上") if has_only_homes else _("未能进入"), DONE: _("已完成")}
    scopes = {
        MINE: _("我的"),
        EVERYBODYS: _("全部"),
        **dict(build_grid_choices(list_grids(request.viewer, ROUND_PERMISSION))),
    }
    context = {
        "walk": walk,
        "page": page,
        "tabs": [
            (label, counts[state], walk.build_list_url(state=state), state == walk.state)
            for state, label in states.items()
        ],
        "scope": scopes.get(walk.scope, _("未划入网格")),
        "scopes": [(label, walk.build_list_url(grid=value)) for value, label in scopes.items()],
        "due_rounds": _list_due_rounds(doors, rounds),
        "buildings": [(name, list(own_rows)) for name, own_rows in groupby(rows, key=lambda row: row.building)],
        "has_open_doors": counts[WAITING] + counts[MISSED] > 0,
        "today": to_local_date(timezone.now()),
        **build_outbox_context(walk),
    }
    return render(request, "rounds/doors.html", context)
