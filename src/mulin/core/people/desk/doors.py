"""The page of a door: its households, its use and its owner."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any, NamedTuple
from uuid import UUID

from django.contrib import messages
from django.db.models import F
from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.core import gate
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.people import profile
from mulin.core.people.access_log import log_person_access
from mulin.core.people.changes.departures import annotate_deaths
from mulin.core.people.desk.badges import list_resident_badges
from mulin.core.people.desk.buildings import get_visible_place, group_residents_by_door, list_place_action_links
from mulin.core.people.desk.cells import build_last_visit_cell, describe_age
from mulin.core.people.desk.dwelling_history import CHANGE_ACTIONS, list_dwelling_lines, serve_change_action
from mulin.core.people.desk.households import build_dwelling_action, build_household_edit_action, build_move_action
from mulin.core.people.facts.households import get_member_sort_key
from mulin.core.people.models import Household, Person
from mulin.core.people.models.residence import Dwelling
from mulin.core.places.desk import build_successor_link
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import format_full_address
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, Link, Record, TimelineItem, serve_record
from mulin.core.workbench.action_pages import get_requested_action

NO_HOUSEHOLD = "none"


class _Event(NamedTuple):
    at: datetime
    item: TimelineItem


def _list_person_events(person: Person, last_visit: datetime | None) -> list[_Event]:
    url = reverse("people:person", args=[person.uuid])

    def build_event(at: datetime, label: str, icon: str) -> _Event:
        return _Event(at, TimelineItem(to_local_date(at), label, person.name, href=url, icon=icon))

    events = []
    if person.added_at:
        events.append(build_event(person.added_at, _("建立档案"), icon="user-round"))
    if last_visit:
        events.append(build_event(last_visit, _("上次走访"), icon="hand-heart"))

    departure_label = person.departure_label
    if person.left_day_unknown:
        departure_label = _("登记为%(state)s，日期不详") % {"state": departure_label}
    if person.left_on:
        events.append(build_event(start_of_day(person.left_on), departure_label, icon="door-open"))
    return events


def _list_household_events(people: list[Person], visits: dict[int, datetime]) -> list[TimelineItem]:
    events = [event for person in people for event in _list_person_events(person, visits.get(person.pk))]
    return [event.item for event in sorted(events, key=lambda event: event.at, reverse=True)]


class HouseholdPanel(NamedTuple):
    """A household on its door's page, with each member and a line of details; `key` names it in an address."""

    key: str
    household: Household | None
    lines: list[tuple[Person, str]]


def _group_by_household(people: Sequence[Person], door: Place) -> dict[Household | None, list[Person]]:
    """Group a door's residents, the head first; None holds those in no household, and those whose second home it is."""
    households = Household.objects.filter(door=door).order_by("pk").in_bulk()
    groups: dict[Household | None, list[Person]] = {household: [] for household in households.values()}
    groups[None] = []
    for person in sorted(people, key=get_member_sort_key):
        household = households.get(person.household_id)
        groups[household].append(person)
    return {household: members for household, members in groups.items() if members}


def _get_household_key(household: Household | None) -> str:
    return str(household.uuid) if household else NO_HOUSEHOLD


def _build_door_actions(request: Request, dwelling: Dwelling, residents: Sequence[Person]) -> dict[str, Action]:
    """Build the actions of a door, and those of the household that the query names."""
    viewer = request.viewer
    door = dwelling.door
    if not viewer.can("people.edit", door.path):
        return {}

    actions = {"use": build_dwelling_action(request, dwelling)}
    if "household" not in request.GET:
        return actions

    registered_here = [person for person in residents if person.place_id == door.pk]
    for household, members in _group_by_household(registered_here, door).items():
        if _get_household_key(household) == request.GET["household"]:
            actions["move"] = build_move_action(request, members)
            if household:
                actions["edit"] = build_household_edit_action(household, members, viewer)
    return actions


def _build_door_context(dwelling: Dwelling, residents: list[Person], viewer: Viewer) -> dict[str, Any]:
    door = dwelling.door
    now = timezone.now()
    today = to_local_date(now)
    former_residents = gate.filter_visible(Person.objects.filter(place=door, left_on__isnull=False), viewer, "list")
    former_residents = annotate_deaths(former_residents).order_by(F("left_on").desc(), "pk")

    visits = profile.find_last_visits(residents, viewer, now)
    open_matters = profile.find_open_cases(residents, viewer)
    residents_with_matters = [person for person in residents if person.pk in open_matters]
    log_person_access(
        [resident.uuid for resident in residents_with_matters],
        field="dealings",
        purpose=gettext_noop("查看住户情况"),
        viewer=viewer,
        now=now,
    )
    badges = list_resident_badges(residents, viewer, now)

    def describe_member(person: Person) -> str:
        relation = person.get_relation_display() if person.place_id == door.pk else _("另有住处")
        parts = [relation, describe_age(person, today), *(badge.title for badge in badges[person.pk])]
        return " · ".join(filter(None, parts))

    panels = []
    for household, members in _group_by_household(residents, door).items():
        member_lines = [(resident, describe_member(resident)) for resident in members]
        panels.append(HouseholdPanel(_get_household_key(household), household, member_lines))

    owner = dwelling.owner
    return {
        "door": door,
        "dwelling": dwelling,
        "successor": build_successor_link(dwelling.door, viewer),
        "may_read_owner": owner is not None and gate.has_permission(viewer, "read", owner),
        "may_edit": viewer.can("people.edit", door.path),
        "has_unassigned": any(person.place_id == door.pk and not person.household_id for person in residents),
        "address": format_full_address(door),
        "members": residents,
        "panels": panels,
        "cases": [(person, matter) for person in residents_with_matters for matter in open_matters[person.pk]],
        "history": _list_household_events([*residents, *former_residents], visits),
        "lines": list_dwelling_lines(door, viewer) if dwelling.pk else [],
        "visit": build_last_visit_cell(max(visits.values(), default=None), today),
        "sees_visits": bool(residents) and profile.may_see_visits(viewer, door.path),
    }


@declare_page_access(verb="people.read", post=True)
def show_door(request: Request, uuid: UUID) -> HttpResponse:
    """Show a flat's households, its use and owner, its residents' open matters and its former residents."""
    viewer = request.viewer
    door = get_visible_place(viewer, uuid, Kind.DOOR)
    if get_requested_action(request) in CHANGE_ACTIONS:
        return serve_change_action(request, door)

    residents = group_residents_by_door(door, viewer).get(door.pk, [])
    dwelling = Dwelling.objects.filter(door=door).select_related("door", "owner").first() or Dwelling(door=door)

    building = door.parent
    parent = Link(_("楼栋房屋"), reverse("places:buildings"))
    if building and building.kind == Kind.BUILDING and viewer.can("people.read", building.path):
        parent = Link(building.title, reverse("people:building", args=[building.uuid]))
    record = Record(
        title=door.title,
        url=request.path,
        parent=parent,
        template="people/household.html",
        context=lambda: _build_door_context(dwelling, residents, viewer),
        dated=dwelling if dwelling.pk else None,
    )

    actions = _build_door_actions(request, dwelling, residents)
    may_edit = bool(actions)  # a viewer without the permission gets no actions at all
    # The household that the query names may no longer be here, and then its actions are missing.
    missing_household_actions = {"move", "edit"} - actions.keys()
    if may_edit and get_requested_action(request) in missing_household_actions:
        messages.warning(request, _("该户成员已有变动，请刷新页面。"))
        return redirect(request.path)
    next_step, links = list_place_action_links(door, viewer)
    if may_edit and not door.ended_on:
        tenant_url = reverse("people:add", query={"at": str(door.uuid), "arrival": "moved_in", "use": "let"})
        links.append(Link(_("登记租户"), tenant_url, "plus", frequent=True))
    return serve_record(request, record, actions, next_step=next_step, links=links)
