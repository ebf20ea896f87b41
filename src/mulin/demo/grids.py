"""The demo's grids and a few saved lists."""

from __future__ import annotations

from datetime import datetime

from django.urls import reverse

from mulin.core.access.actions.grids import create_grid
from mulin.core.access.actions.saved_views import create_saved_view
from mulin.core.people.facts import Condition, Selection
from mulin.core.places.models import Grid, Kind, Place
from mulin.core.places.normalization import build_natural_sort_key
from mulin.demo.context import DemoContext
from mulin.demo.door_rounds import seed_door_rounds
from mulin.demo.own_tables import seed_own_tables
from mulin.demo.schedule import YEAR, get_demo_datetime

GRIDS = 3
HOME = "GH"
VERY_OLD = Condition("age", ("80",))


def _create_management_grids(stage: DemoContext, code: str, now: datetime) -> list[Grid]:
    """Divide a community's buildings into grids of neighbouring ones, assigned to its workers in turn."""
    community = stage.places.communities[code]
    community_buildings = Place.objects.filter(kind=Kind.BUILDING, path__below=community.path).defer("shape")
    buildings = sorted(community_buildings, key=lambda place: build_natural_sort_key(place.path))
    count = min(GRIDS, len(buildings))

    grids = []
    for index in range(count):
        start = index * len(buildings) // count
        end = (index + 1) * len(buildings) // count
        grid = create_grid(
            community=community,
            name=f"第{index + 1}网格",
            places=buildings[start:end],
            worker=stage.staff.get_worker(code, index).ref,
            by=stage.staff.get_office_member(0),
            now=now,
        )
        grids.append(grid)
    return grids


def _build_management_grid_filter(grid: Grid) -> Condition:
    return Condition("grid", (str(grid.uuid),))


def seed_grids_and_saved_lists(stage: DemoContext, now: datetime) -> None:
    """Divide each community into management grids; seed saved lists and rounds in the first."""
    grids_by_community = {code: _create_management_grids(stage, code, now) for code in stage.places.communities}
    last_grid = grids_by_community[HOME][-1]

    worker = stage.staff.get_worker(HOME, 0)
    saved_lists = {
        f"{last_grid.name}独居": (_build_management_grid_filter(last_grid), Condition("mark", ("alone",))),
        "久未走访的高龄老人": (VERY_OLD, Condition("last_visit", ("over-90",))),
        "今年满 60 岁": (Condition("birthday", ("60-year",)),),
    }
    for viewer in (worker, stage.staff.viewers[f"{HOME.lower()}-secretary"]):
        for name, conditions in saved_lists.items():
            query = Selection(conditions).to_query().urlencode()
            create_saved_view(name=name, path=reverse("people:list"), query=query, by=viewer)

    seed_door_rounds(stage, HOME)
    seed_own_tables(stage.places.communities[HOME].path, worker, get_demo_datetime(YEAR - 1, hour=16))
