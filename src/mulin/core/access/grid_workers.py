"""The staff who can be a grid's worker (网格员), and the task of replacing one who has left."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable
from datetime import date, datetime
from typing import NamedTuple
from uuid import UUID

from django.db.models import Exists, Func, OuterRef, QuerySet, TextField, Value
from django.db.models.functions import Cast, Replace, Substr
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.core.access.capabilities import ROLES
from mulin.core.access.models import Login, RoleGrant
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.places.models import Grid
from mulin.core.records import tasks

MANAGE = "places.edit"
WORK = "people.edit"
PREFIX = "login:"


class _Candidate(NamedTuple):
    grant_path: str
    login_uuid: UUID
    name: str


def _list_grid_worker_grants(today: date) -> QuerySet[RoleGrant]:
    roles = [code for code, role in ROLES.items() if WORK in role.verbs]
    return RoleGrant.objects.current(today).filter(role__in=roles, login__kind=Login.Kind.STAFF, login__is_active=True)


def list_grid_worker_candidates(paths: Iterable[str], today: date) -> dict[str, dict[str, str]]:
    """Return each community's current workers as names by reference, its own staff before the office's."""
    community_paths = set(paths)
    names_by_community = defaultdict[str, dict[str, str]](dict)
    if not community_paths:
        return names_by_community

    rows = _list_grid_worker_grants(today).values_list("place__path", "login__uuid", "login__display_name")
    candidates = [_Candidate(*row) for row in rows]
    # Longest path first: a grant for the community comes before one for the whole sub-district.
    candidates.sort(key=lambda candidate: (-len(candidate.grant_path), candidate.name, candidate.login_uuid))

    for candidate in candidates:
        for path in community_paths:
            if path.startswith(candidate.grant_path):
                names_by_community[path][f"{PREFIX}{candidate.login_uuid}"] = candidate.name

    return names_by_community


def get_grid_worker_names(grids: Iterable[Grid], today: date) -> dict[int, str]:
    """Return each grid's worker's name by grid primary key, omitting those who no longer work there."""
    staffed_grids = [grid for grid in grids if grid.worker]
    candidates = list_grid_worker_candidates((grid.place_path for grid in staffed_grids), today)

    names: dict[int, str] = {}
    for grid in staffed_grids:
        name = candidates[grid.place_path].get(grid.worker)
        if name:
            names[grid.pk] = name
    return names


def _strip_dashes(text: Func) -> Replace:
    """Strip the dashes from a UUID in SQL, because SQLite and PostgreSQL format it differently."""
    return Replace(text, Value("-"), Value(""), output_field=TextField())


def _list_grids_whose_worker_left(viewer: Viewer, now: datetime) -> QuerySet[Grid]:
    """Return the grids whose worker no longer holds a fitting role in the grid's community or above it."""
    today = to_local_date(now)

    # `Grid.worker` is a text, "login:<uuid>", and no foreign key. So a grid is matched to grants by that UUID.
    grids = Grid.objects.filter(viewer.build_scope_filter(MANAGE)).exclude(worker="")
    worker_uuid = _strip_dashes(Substr("worker", len(PREFIX) + 1))  # SQL counts characters from 1
    grids = grids.annotate(worker_uuid=worker_uuid, today=Value(today))

    # A grant covers a grid if the grid's path starts with the path of the grant's place. The left side of a lookup
    # cannot be an `OuterRef`, so the grid's path gets an alias.
    grants = _list_grid_worker_grants(today).alias(
        login_uuid=_strip_dashes(Cast("login__uuid", TextField())),
        grid_path=Cast(OuterRef("place_path"), TextField()),
    )
    worker_grants = grants.filter(
        login_uuid=OuterRef("worker_uuid"), grid_path__startswith=Cast("place__path", TextField())
    )
    return grids.filter(~Exists(worker_grants))


def register_tasks() -> None:
    """Register the task of finding a grid a new worker."""
    tasks.register(
        tasks.TaskType(
            name="grids.worker",
            title=_("指定新网格员"),
            verb=MANAGE,
            rows=_list_grids_whose_worker_left,
            day="today",
            text="name",
            key="uuid",
            url=lambda key: reverse("grid", args=[UUID(key)], query={"do": "edit"}),
            icon="users-round",
            suggestion=True,
        )
    )
