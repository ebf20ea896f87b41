"""The assignee of a task: who claimed it, who last worked on it, its grid's worker, or its place's head."""

from __future__ import annotations

import hashlib
from collections.abc import Container, Sequence
from datetime import date
from functools import cache, partial
from typing import NamedTuple

from django.db.models import Max

from mulin.core.access.capabilities import ROLES
from mulin.core.access.models import Login, RoleGrant, TakenTask
from mulin.core.gate import Viewer
from mulin.core.places.grids import GridMap
from mulin.core.records.models import Entry
from mulin.core.records.owed import Task


class Hand(NamedTuple):
    """The person shown as responsible for a task; `name` is empty if nobody is known.

    `taken`: the person claimed the task. `mine`: the person is the viewer. `head`: the person is only
    responsible by default. `worked`: nobody claimed it, and the viewer last worked on it. `grid`: the person
    is responsible as the worker of its grid.
    """

    name: str = ""
    taken: bool = False
    mine: bool = False
    head: bool = False
    worked: bool = False
    grid: bool = False


class _Post(NamedTuple):
    """A role that a staff member holds today."""

    login: str
    path: str
    verbs: tuple[str, ...]
    stands_in: bool
    since: int
    stands_for: int | None


def mark(task: Task) -> str:
    """Return the hash that identifies a task; its key may identify a person, so only the hash is stored."""
    return hashlib.sha256(f"{task.kind.name} {task.key}".encode()).hexdigest()


def _number(task: Task) -> str:
    return task.key.partition("/")[0]


def _bare(ref: str) -> str:
    """Return a login's UUID as plain hex; references and the two databases each format it differently."""
    return ref.rpartition(":")[2].replace("-", "")


def _find_takers(tasks: Sequence[Task]) -> dict[str, str]:
    """Return the login that claimed each task, by task hash."""
    rows = TakenTask.objects.filter(mark__in=[mark(task) for task in tasks])
    return {key: login.hex for key, login in rows.values_list("mark", "login__uuid")}


def _find_last_writers(tasks: Sequence[Task], staff: Container[str]) -> dict[str, str]:
    """Return the staff member who last wrote in each task's thread, by thread number."""
    entries = Entry.objects.filter(thread__number__in={_number(task) for task in tasks}, actor__startswith="login:")
    rows = entries.values_list("thread__number", "actor").annotate(last=Max("seq")).order_by("last")
    return {number: _bare(actor) for number, actor, _last in rows if _bare(actor) in staff}


def _find_posts(staff: Container[str], today: date) -> list[_Post]:
    grants = RoleGrant.objects.current(today).filter(role__in=ROLES)
    rows = grants.values_list("login__uuid", "place__path", "role", "stands_for", "pk")
    return [
        _Post(login.hex, path, ROLES[role].verbs, bool(stands_for), pk, stands_for)
        for login, path, role, stands_for, pk in rows
        if login.hex in staff
    ]


def _head(verb: str, place: str, posts: Sequence[_Post], viewer: Viewer) -> str:
    """Return the permitted login nearest to a place with the widest role, preferring a stand-in."""
    place = place or min((grant.path for grant in viewer.grants if verb in {"", grant.verb}), key=len, default="")
    able = (post for post in posts if place.startswith(post.path) and (not verb or verb in post.verbs))
    best = max(able, key=lambda post: (len(post.path), len(post.verbs), post.stands_in, -post.since), default=None)
    return best.login if best else ""


def _find_grid_worker(verb: str, place: str, worker: str, posts: Sequence[_Post]) -> str:
    """Return the stand-in of a grid's worker, or else the worker, if permitted there today; otherwise ""."""
    able = [post for post in posts if place.startswith(post.path) and (not verb or verb in post.verbs)]
    hers = {post.since for post in able if post.login == _bare(worker)}
    return next((post.login for post in able if post.stands_for in hers), _bare(worker) if hers else "")


def of(tasks: Sequence[Task], viewer: Viewer, today: date) -> dict[str, Hand]:
    """Return each task's assignee by task hash; former staff are not named, and only staff see names."""
    if not (tasks and viewer.grants):
        mine = Hand(viewer.name, taken=True, mine=True)
        return {mark(task): mine if task.kind.whose == "viewer" else Hand(head=True) for task in tasks}
    staff = Login.objects.filter(kind=Login.Kind.STAFF, is_active=True)
    names = {login.hex: name for login, name in staff.values_list("uuid", "display_name")}
    took, wrote, posts = _find_takers(tasks), _find_last_writers(tasks, names), _find_posts(names, today)
    find_head = cache(partial(_head, posts=posts, viewer=viewer))
    find_worker, grids = cache(partial(_find_grid_worker, posts=posts)), GridMap()

    def hand(task: Task) -> Hand:
        if task.kind.whose == "viewer":
            return Hand(viewer.name, taken=True, mine=True)
        login = _bare(task.by) if task.kind.whose == "named" else took.get(mark(task), "")
        if login in names:
            return Hand(names[login], taken=True, mine=login == _bare(viewer.ref))
        last = _bare(task.by) if _bare(task.by) in names else wrote.get(_number(task), "")
        grid = grids.find_grid(task.place)
        worker = find_worker(task.kind.verb, grid.place_path, grid.worker) if grid and grid.worker else ""
        if worker and (task.kind.grid_first or not last):
            return Hand(names[worker], mine=worker == _bare(viewer.ref), head=True, grid=True)
        if last:
            return Hand(names[last], worked=last == _bare(viewer.ref))
        return Hand(names.get(find_head(task.kind.verb, task.place), ""), head=True)

    return {mark(task): hand(task) for task in tasks}
