"""The page of a building (楼盘表)."""

from __future__ import annotations

from collections import Counter, defaultdict
from dataclasses import dataclass, field, replace
from datetime import datetime
from typing import Any
from uuid import UUID

from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people import profile, queries
from mulin.core.people.changes.contacts import find_last_household_visits
from mulin.core.people.desk.badges import Badge, list_resident_badges
from mulin.core.people.desk.cells import build_record_visit_link, describe_days_ago
from mulin.core.people.facts import Condition, Selection
from mulin.core.people.models import Merge, Person
from mulin.core.people.models.residence import Dwelling
from mulin.core.people.rules.choices import DoorUse
from mulin.core.people.rules.floor_plan import arrange_doors_by_floor
from mulin.core.places import address
from mulin.core.places.desk import build_changes_link, build_successor_link
from mulin.core.places.grids import GridMap, get_grid_title
from mulin.core.places.models import Kind, Place
from mulin.core.places.normalization import build_natural_sort_key
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Link, Record, serve_record

# days since the last visit
RECENT = 30
STALE = 90
TONES = {
    "brand": gettext_lazy("30 天内"),
    "gold": gettext_lazy("31 至 90 天"),
    "warm": gettext_lazy("超过 90 天"),
    "none": gettext_lazy("无走访记录"),
    "empty": gettext_lazy("无人登记"),
}
_RECENTLY_VISITED_TONES = ("brand", "gold")  # a visit within `STALE` days


@dataclass(frozen=True)
class DoorCell:
    """One flat in the building chart (楼盘表); `tone` names its colour, or is empty if visits are hidden."""

    door: Place
    label: str
    people: list[Person]
    tone: str
    visited: str
    has_open_case: bool
    marks: list[Badge] = field(default_factory=list)
    use: str = ""


def get_visible_place(viewer: Viewer, uuid: UUID, kind: Kind) -> Place:
    """Return a building or door whose residents the viewer may read, or raise 404."""
    places = Place.objects.filter(viewer.build_scope_filter("people.read", "path"), kind=kind).select_related("parent")
    return gate.get_visible_or_404(places, viewer, "read", uuid=uuid)


def group_residents_by_door(place: Place, viewer: Viewer) -> dict[int, list[Person]]:
    """Return the residents at or below a place by the primary key of their door, counting second homes."""
    # Asked for the path together with the other conditions, SQLite reads the whole roll until it has statistics.
    first_homes = sorted(Person.records.filter(place_path__below=place.path).values_list("pk", "place"))

    # Where two records of someone with two homes were merged, the merged-away one (`other`) names the second home.
    merges = Merge.objects.filter(two_homes=True, other__place_path__below=place.path)
    homes = [*first_homes, *merges.values_list("other__merged_into", "other__place")]

    residents = gate.filter_visible(queries.list_current_residents(), viewer, "list")
    people = residents.in_bulk([person_id for person_id, _door_id in homes])
    residents_by_door = defaultdict[int, list[Person]](list)
    for person_id, door_id in homes:
        if person_id in people and people[person_id] not in residents_by_door[door_id]:
            residents_by_door[door_id].append(people[person_id])
    return residents_by_door


def _get_visit_tone(days_ago: int) -> str:
    if days_ago <= RECENT:
        return "brand"
    if days_ago <= STALE:
        return "gold"
    return "warm"


def _build_door_cells(
    building: Place, residents_by_door: dict[int, list[Person]], viewer: Viewer, now: datetime
) -> list[DoorCell]:
    people = [person for household in residents_by_door.values() for person in household]
    visits = profile.find_last_visits(people, viewer, now)
    household_visits = find_last_household_visits(people, viewer)
    open_matters = profile.find_open_cases(people, viewer)
    dwellings = gate.filter_visible(Dwelling.objects.filter(door__parent=building), viewer, "list")
    uses = {dwelling.door_id: dwelling.get_use_display() for dwelling in dwellings.exclude(use=DoorUse.OWNER_OCCUPIED)}

    cells = []
    for door in gate.filter_visible(building.children.filter(kind=Kind.DOOR), viewer, "list").defer("shape"):
        household = residents_by_door.get(door.pk, [])
        if door.ended_on != building.ended_on and not household:
            continue

        visit_times = [times.get(person.pk) for times in (visits, household_visits) for person in household]
        last_visit = max(filter(None, visit_times), default=None)
        if last_visit:
            days = (to_local_date(now) - to_local_date(last_visit)).days
            tone = _get_visit_tone(days)
            visited = describe_days_ago(days)
        elif household:
            tone = "none" if profile.may_see_visits(viewer, door.path) else ""
            visited = ""
        else:
            tone = "empty"
            visited = ""

        label = door.name.removeprefix(building.name) or door.code
        has_open_case = any(person.pk in open_matters for person in household)
        cells.append(DoorCell(door, label, household, tone, visited, has_open_case, use=uses.get(door.pk, "")))
    return cells


def _add_resident_badges_to_door_cells(
    cells: list[DoorCell], badges: dict[int, list[Badge]], *, coloured: bool
) -> list[DoorCell]:
    """Add the residents' badges to each door cell; if `coloured`, the first badge sets the cell's colour."""
    marked_cells = []
    for cell in cells:
        marks = sorted({badge for person in cell.people for badge in badges.get(person.pk, [])})
        if not coloured or not cell.people:
            tone = cell.tone
        elif marks:
            tone = marks[0].tone or "brand"
        else:
            tone = "none"
        marked_cells.append(replace(cell, marks=marks, tone=tone))
    return marked_cells


def _count_building_residents_by_badge(
    building: Place, people: list[Person], badges: dict[int, list[Badge]]
) -> list[tuple[Badge, int, str]]:
    """Return each badge with the number of the building's residents who have it and the URL of their list."""
    in_building = Selection((Condition("building", (building.path,)),))
    registered_here = (person for person in people if person.place_path.startswith(building.path))
    counts = Counter(badge for person in registered_here for badge in badges.get(person.pk, []))
    return [(badge, count, in_building.with_conditions(badge.condition).url) for badge, count in sorted(counts.items())]


def _build_floor_plan_context(building: Place, cells: list[DoorCell]) -> dict[str, Any]:
    """Arrange the door cells by wing and floor; a wing's `units` are its entrances (单元), each with its width."""
    by_code = {cell.door.number: cell for cell in cells}
    if len(by_code) < len(cells):  # two doors have one number, as in the middle of a renumbering
        by_code = {cell.door.code: cell for cell in cells}
    wings, unplaced_codes = arrange_doors_by_floor(by_code, has_floors=address.has_numbered_entrances(building.name))

    def find_cell_and_flat_number(code: str) -> tuple[DoorCell | None, str]:
        _unit, _dash, flat_number = code.rpartition("-")  # such as "2-301"
        return by_code.get(code), flat_number

    wing_contexts = []
    for wing in wings:
        floors = [(floor, [find_cell_and_flat_number(code) for code in codes]) for floor, codes in wing.floors]
        wing_contexts.append(
            {
                "units": wing.units,
                "width": sum(width for _unit, width in wing.units),
                "has_units": any(unit for unit, _width in wing.units),
                "floors": floors,
            }
        )
    return {"wings": wing_contexts, "other_doors": [by_code[code] for code in unplaced_codes]}


def _count_households(cell: DoorCell) -> int:
    return len({person.household_id for person in cell.people if person.place_id == cell.door.pk})


def list_place_action_links(place: Place, viewer: Viewer) -> tuple[Link | str, list[Link]]:
    """Return the primary button ("" for none) and the other action links of a building or door page."""
    if place.ended_on:
        return "", [build_changes_link(place)] if viewer.can("places.edit", place.path) else []

    links = []
    edit_url = reverse("places:place", args=[place.uuid])
    if viewer.can("people.edit", place.path):
        links.append(Link(_("新增居民"), reverse("people:add", query={"at": place.uuid}), "plus", frequent=True))
        links.append(Link(_("导入住户"), reverse("imports:people"), "upload"))
    if viewer.can("places.edit", place.path):
        is_door = place.kind == Kind.DOOR
        links.append(Link(_("编辑门牌") if is_door else _("编辑楼栋"), f"{edit_url}?do=edit", "pencil-line"))
        if not is_door:
            links.append(Link(_("新增门牌"), reverse("places:add", args=[place.uuid]), "door-open"))
        changes_link = build_changes_link(place)
        links += [Link(_("拆除或停用"), f"{changes_link.href}?do=end", "circle-x"), changes_link]

    if viewer.can("voice.record", place.path):
        return build_record_visit_link(place), links
    return "", links


@declare_page_access(verb="people.read")
def show_building(request: Request, uuid: UUID) -> HttpResponse:
    """Show a building's flats with their residents and marks, coloured by last visit or by mark."""
    viewer = request.viewer
    now = timezone.now()
    building = get_visible_place(viewer, uuid, Kind.BUILDING)
    residents_by_door = group_residents_by_door(building, viewer)
    cells_by_last_visit = _build_door_cells(building, residents_by_door, viewer, now)

    # The legend and the share of visited flats are always about visits, even when the chart is coloured by mark.
    tone_counts = Counter(cell.tone for cell in cells_by_last_visit)
    households = sum(map(_count_households, cells_by_last_visit))
    visited = sum(_count_households(cell) for cell in cells_by_last_visit if cell.tone in _RECENTLY_VISITED_TONES)
    visited_percent = 100 * visited // households if households else 0

    # Someone with two homes is listed at both doors, but counted once, where they are registered.
    people_by_pk = {person.pk: person for household in residents_by_door.values() for person in household}
    people = list(people_by_pk.values())
    badges = list_resident_badges(people, viewer, now)
    by_marks = request.GET.get("by") == "marks"
    cells = _add_resident_badges_to_door_cells(cells_by_last_visit, badges, coloured=by_marks)

    registered_here = [person for person in people if person.place_path.startswith(building.path)]
    grid = GridMap().find_grid(building.path)
    grid_link = Link(get_grid_title(grid), reverse("grid", args=[grid.uuid])) if grid else None
    siblings = Place.objects.standing().filter(
        viewer.build_scope_filter("people.read", "path"), parent=building.parent, kind=Kind.BUILDING
    )
    context = {
        **_build_floor_plan_context(building, cells),
        "building": building,
        "successor": build_successor_link(building, viewer),
        "by_marks": by_marks,
        "marks": _count_building_residents_by_badge(building, people, badges),
        "without_age": sum(person.birth_year is None for person in registered_here),
        "without_age_url": reverse("people:list", query={"building": building.path, "age": "unknown"}),
        "grid": grid_link,
        "doors": len(cells),
        "households": households,
        "residents": len(registered_here),
        "without_door": residents_by_door.get(building.pk, []),
        "legend": [(tone, label, tone_counts[tone]) for tone, label in TONES.items() if tone_counts[tone]],
        "open_cases": sum(cell.has_open_case for cell in cells),
        "sees_visits": profile.may_see_visits(viewer, building.path),
        "visited": visited,
        "visited_percent": visited_percent,
        "siblings": sorted(siblings.defer("shape"), key=lambda place: build_natural_sort_key(place.path)),
        "residents_url": reverse("people:list", query={"building": building.path}),
    }

    record = Record(
        title=building.title_with_area,
        url=request.path,
        parent=Link(_("楼栋房屋"), reverse("places:buildings")),
        template="people/building.html",
        context=lambda: context,
    )
    next_step, links = list_place_action_links(building, viewer)
    return serve_record(request, record, next_step=next_step, links=links)
