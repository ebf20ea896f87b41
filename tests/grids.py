"""Two grids over the residents of `tests.sample_residents`."""

from __future__ import annotations

from mulin.core.places.grids import normalize_grid_name
from mulin.core.places.models import Grid, GridPlace, Place
from tests.sample_residents import Roll


def add_grid(community: Place, name: str, *places: Place, **more: str) -> Grid:
    grid = Grid.objects.create(
        community=community, place_path=community.path, name=name, name_key=normalize_grid_name(name), **more
    )
    GridPlace.objects.bulk_create(GridPlace(grid=grid, place=place) for place in places)
    return grid


def build_grids(community: Place, roll: Roll) -> tuple[Grid, Grid]:
    """The first has both compounds, but building 3 of one of them belongs to the second."""
    compounds = Place.objects.filter(parent=community, kind="compound")
    first_grid = add_grid(community, "第1网格", *compounds)
    second_grid = add_grid(community, "第2网格", roll.buildings["3"])
    return first_grid, second_grid
