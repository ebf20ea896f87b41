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
from mulin.core.records.tasks import Task


class Assignee(NamedTuple):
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


class _HeldRole(NamedTuple):
    """A role that a staff member holds today."""

    login: str
    path: str
    verbs: tuple[str, ...]
    stands_in: bool
    since: int
    stands_for: int | None


def compute_task_hash(task: Task) -> str:
    """Return the hash that identifies a task; its key may identify a person, so only the hash is stored."""
    return hashlib.sha256(f"{task.kind.name} {task.key}".encode()).hexdigest()


def _get_task_thread_number(task: Task) -> str:
    return task.key.partition("/")[0]


def _normalize_login_uuid(ref: str) -> str:
    """Return a login's UUID as plain hex; references and the two databases each format it differently."""
    return ref.rpartition(":")[2].replace("-", "")


def _find_task_claimants(tasks: Sequence[Task]) -> dict[str, str]:
    """Return the login that claimed each task, by task hash."""
    rows = TakenTask.objects.filter(mark__in=[compute_task_hash(task) for task in tasks])
    return {key: login.hex for key, login in rows.values_list("mark", "login__uuid")}


def _find_last_staff_authors(tasks: Sequence[Task], staff: Container[str]) -> dict[str, str]:
    """Return the staff member who last wrote in each task's thread, by thread number."""
    entries = Entry.objects.filter(
        thread__number__in={_get_task_thread_number(task) for task in tasks}, actor__startswith="login:"
    )
    rows = entries.values_list("thread__number", "actor").annotate(last=Max("seq")).order_by("last")
    return {
        number: _normalize_login_uuid(actor) for number, actor, _last in rows if _normalize_login_uuid(actor) in staff
    }


def _list_current_staff_roles(staff: Container[str], today: date) -> list[_HeldRole]:
    grants = RoleGrant.objects.current(today).filter(role__in=ROLES)
    rows = grants.values_list("login__uuid", "place__path", "role", "stands_for", "pk")
    return [
        _HeldRole(login.hex, path, ROLES[role].verbs, bool(stands_for), pk, stands_for)
        for login, path, role, stands_for, pk in rows
        if login.hex in staff
    ]


def _find_default_assignee(verb: str, place: str, posts: Sequence[_HeldRole], viewer: Viewer) -> str:
    """Return a task's default assignee: the nearest permitted login with the widest role, or its stand-in."""
    place = place or min((grant.path for grant in viewer.grants if verb in {"", grant.verb}), key=len, default="")
    able = (post for post in posts if place.startswith(post.path) and (not verb or verb in post.verbs))
    best = max(able, key=lambda post: (len(post.path), len(post.verbs), post.stands_in, -post.since), default=None)
    return best.login if best else ""


def _find_grid_worker(verb: str, place: str, worker: str, posts: Sequence[_HeldRole]) -> str:
    """Return a neighbourhood grid's worker, or preferably their stand-in, if permitted today; otherwise ""."""
    able = [post for post in posts if place.startswith(post.path) and (not verb or verb in post.verbs)]
    worker_posts = {post.since for post in able if post.login == _normalize_login_uuid(worker)}
    return next(
        (post.login for post in able if post.stands_for in worker_posts),
        _normalize_login_uuid(worker) if worker_posts else "",
    )


def find_task_assignees(tasks: Sequence[Task], viewer: Viewer, today: date) -> dict[str, Assignee]:
    """Return each task's assignee by task hash; former staff are not named, and only staff see names."""
    if not (tasks and viewer.grants):
        mine = Assignee(viewer.name, taken=True, mine=True)
        return {compute_task_hash(task): mine if task.kind.whose == "viewer" else Assignee(head=True) for task in tasks}
    staff = Login.objects.filter(kind=Login.Kind.STAFF, is_active=True)
    names = {login.hex: name for login, name in staff.values_list("uuid", "display_name")}
    took, wrote, posts = (
        _find_task_claimants(tasks),
        _find_last_staff_authors(tasks, names),
        _list_current_staff_roles(names, today),
    )
    find_head = cache(partial(_find_default_assignee, posts=posts, viewer=viewer))
    find_worker, grids = cache(partial(_find_grid_worker, posts=posts)), GridMap()

    def choose_assignee(task: Task) -> Assignee:
        if task.kind.whose == "viewer":
            return Assignee(viewer.name, taken=True, mine=True)
        login = _normalize_login_uuid(task.by) if task.kind.whose == "named" else took.get(compute_task_hash(task), "")
        if login in names:
            return Assignee(names[login], taken=True, mine=login == _normalize_login_uuid(viewer.ref))
        last = (
            _normalize_login_uuid(task.by)
            if _normalize_login_uuid(task.by) in names
            else wrote.get(_get_task_thread_number(task), "")
        )
        grid = grids.find_grid(task.place)
        worker = find_worker(task.kind.verb, grid.place_path, grid.worker) if grid and grid.worker else ""
        if worker and (task.kind.grid_first or not last):
            return Assignee(names[worker], mine=worker == _normalize_login_uuid(viewer.ref), head=True, grid=True)
        if last:
            return Assignee(names[last], worked=last == _normalize_login_uuid(viewer.ref))
        return Assignee(names.get(find_head(task.kind.verb, task.place), ""), head=True)

    return {compute_task_hash(task): choose_assignee(task) for task in tasks}
