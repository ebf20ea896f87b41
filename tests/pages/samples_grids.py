"""Pages of grids, and of lists that answer questions.

`page` registers a URL name for the tests that open every page. Its second argument is a function that returns the URL's
kwargs when the page is opened. `desk=True` marks a staff page, which is checked against other sizes of type.
"""

from __future__ import annotations

from typing import Any

from mulin.core.access.models import Login
from mulin.core.places.models import Grid, Place
from tests.grids import add_grid
from tests.pages.samples import page
from tests.pages.samples_voice import as_office, as_worker


def make_grid() -> dict[str, Any]:
    worker = f"login:{Login.objects.get(username='gh-worker').uuid}"
    community = Place.objects.get(path="BG/GH/")
    building = Place.objects.get(path="BG/GH/3/")
    grid = Grid.objects.first()
    if grid is None:
        grid = add_grid(community, "第1网格", building, worker=worker)
    return {"uuid": grid.uuid}


def with_grid() -> dict[str, Any]:
    """Make sure that a grid exists, for a page whose URL takes no kwargs."""
    make_grid()
    return {}


page("grids", with_grid, sign_in=as_worker, desk=True)
page("grid", make_grid, sign_in=as_worker, desk=True)
page("grid", make_grid, query="?do=edit", sign_in=as_office, desk=True)
page("population", with_grid, sign_in=as_worker, desk=True)
page("population", with_grid, query="?group=mark.dibao%3Dyes&term=closing", sign_in=as_office, desk=True)
page("grid-new", sign_in=as_office, desk=True)
page("grid-new", query="?community=BG/GH/", sign_in=as_office, desk=True)
page("people:list", with_grid, query="?age=60..&sex=female&mark=alone&on=2026-06-30", sign_in=as_worker, desk=True)
