"""A worker's doors for all open tables, in walking order.

A row is one target of one table, and its `home` is the place to go to. A `Door` groups the rows that share a home.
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
from mulin.apps.rounds.models import TABLE_PERMISSION, Reply, Row, Table
from mulin.apps.rounds.queries.doors import DONE, EVERYBODYS, MINE, MISSED, WAITING, Door, Walk
from mulin.apps.rounds.queries.rows import RELATED, load_people_at_rows, log_table_access
from mulin.apps.rounds.queries.shops import load_shop_names
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.people.queries.absences import describe_absences
from mulin.core.places.grids import build_grid_choices, list_grids
from mulin.core.places.models import Kind, Place
from mulin.core.web.pages import Request, declare_page_access

DOORS_PER_PAGE = 100
MOST_NAMES = 3


@dataclass(frozen=True)
class DoorLine:
    """A door in the list, under the name of its building."""

    building: str
    number: str
    names: str
    tables: Sequence[tuple[Table, date | None]]  # each with its deadline at this door
    url: str
    row_uuid: str
    has_reply: bool
    absences: Sequence[str]


def _name_in_building(home: Place, building: Place) -> str:
    """Return a place's name without that of the building under which it is listed."""
    if home.kind != Kind.DOOR:
        return home.own_title
    if not home.own_title.startswith(building.own_title):
        return home.number
    return home.own_title.removeprefix(building.own_title).lstrip("-, ")


def _list_shown_row_ids(door: Door) -> list[int]:
    """Return the rows that a door's line describes: those still to be done, or all of them once the door is done."""
    return [row.pk for row in door.open_rows or door.rows]


def _build_door_lines(doors: Sequence[Door], walk: Walk) -> list[DoorLine]:
    shown_ids = [row_id for door in doors for row_id in _list_shown_row_ids(door)]
    rows = Row.objects.select_related(*RELATED).in_bulk(shown_ids)
    people_by_row = load_people_at_rows(list(rows.values()))
    shop_names = load_shop_names(rows.values())
    replied_row_ids = set(Reply.objects.filter(row__in=shown_ids).values_list("row", flat=True))
    parent_places = Place.objects.defer("shape").in_bulk({row.home.parent_id for row in rows.values()})
    all_people = (person for people in people_by_row.values() for person in people)
    absences = describe_absences(all_people, walk.viewer, timezone.now())

    lines = []
    named_people = []
    for door in doors:
        own_rows = [rows[row_id] for row_id in _list_shown_row_ids(door)]
        home = own_rows[0].home
        all_residents = [person for row in own_rows for person in people_by_row[row.pk]]
        residents = list(dict.fromkeys(all_residents))[:MOST_NAMES]
        named_people += residents
        other_name = shop_names.get(own_rows[0].door_key, own_rows[0].typed_name)

        if door.person_id:  # a resident without a door number is listed directly under the place where they live
            building = home
            number = own_rows[0].typed_door
        elif home.pk in parent_places:  # a building stands first among its own doors
            building = home
            number = home.own_title
        else:
            building = parent_places[home.parent_id] if home.parent_id else home
            number = _name_in_building(home, building)
        lines.append(
            DoorLine(
                building=building.title,
                number=number,
                names=_("、").join(person.name for person in residents) or other_name,
                tables=list({row.table: row.due_on for row in own_rows}.items()),
                url=walk.build_door_url(door.first_row.uuid),
                row_uuid=door.first_row.uuid.hex,
                absences=[absences[person.pk] for person in residents if person.pk in absences],
                has_reply=any(row.pk in replied_row_ids for row in own_rows),
            )
        )
    log_table_access(named_people, walk.viewer, timezone.now())
    return lines


def _list_due_tables(doors: Sequence[Door], tables: Mapping[int, Table]) -> list[tuple[Table, date, int]]:
    """Return the tables that end today or are overdue, each with that day and the number of its doors that are left."""
    today = to_local_date(timezone.now())
    counts: Counter[tuple[date, int]] = Counter()
    for door in doors:
        counts.update({(row.due_on, row.table_id) for row in door.open_rows if row.due_on and row.due_on <= today})

    return [(tables[table_id], due_on, count) for (due_on, table_id), count in sorted(counts.items())]


@declare_page_access(verb=TABLE_PERMISSION)
def list_doors(request: Request) -> HttpResponse:
    """List the doors of a walk, each once, or print them."""
    walk = Walk(request.viewer, request.GET)
    if "print" in request.GET:
        return render_sheet(request, walk.open_rows)

    doors = walk.list_doors()
    if walk.table_uuid and not doors:  # it is plain, or its rows are to be rung
        tables_of_walk = gate.filter_visible(Table.objects.filter(uuid=walk.table_uuid), request.viewer, "read")
        if tables_of_walk.exclude(hand_outs__way=Table.Way.VISIT).exists():
            return redirect("rounds:round", walk.table_uuid)

    counts = Counter(door.state for door in doors)
    listed_doors = [door for door in doors if door.state == walk.state]
    page = Paginator(listed_doors, DOORS_PER_PAGE).get_page(request.GET.get("page"))
    lines = _build_door_lines(list(page), walk)

    tables = Table.objects.in_bulk({row.table_id for door in doors for row in door.rows})
    has_only_homes = all(table.visits_residents for table in tables.values())
    states = {WAITING: _("待上门"), MISSED: _("未联系上") if has_only_homes else _("未能进入"), DONE: _("已完成")}
    scopes = {
        MINE: _("我的"),
        EVERYBODYS: _("全部"),
        **dict(build_grid_choices(list_grids(request.viewer, TABLE_PERMISSION))),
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
        "due_tables": _list_due_tables(doors, tables),
        "buildings": [(name, list(own_lines)) for name, own_lines in groupby(lines, key=lambda line: line.building)],
        "has_open_doors": counts[WAITING] + counts[MISSED] > 0,
        "today": to_local_date(timezone.now()),
        **build_outbox_context(walk, walk.scope),
    }
    return render(request, "rounds/doors.html", context)
