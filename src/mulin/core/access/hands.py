"""Who is responsible for a task: whoever took it, else who last worked on it, else the head of its place."""

from __future__ import annotations

import hashlib
from collections.abc import Sequence
from datetime import date
from typing import NamedTuple

from django.db.models import Max, Value

from mulin.core.access.capabilities import ROLES
from mulin.core.access.models import Login, RoleGrant, TakenTask
from mulin.core.gate import Viewer
from mulin.core.records.lines import Line, cells
from mulin.core.records.models import Entry
from mulin.core.records.owed import Task


class Hand(NamedTuple):
    """A name, empty where nobody is known; whether she took the task, is the viewer, or only answers for it."""

    name: str = ""
    taken: bool = False
    mine: bool = False
    head: bool = False


class _Post(NamedTuple):
    """A role that somebody holds today."""

    login: str
    path: str
    verbs: tuple[str, ...]
    stands_in: bool
    since: int


def mark(task: Task) -> str:
    """What a task is known by. Its key may be a person's, so only a hash is stored."""
    return hashlib.sha256(f"{task.kind.name} {task.key}".encode()).hexdigest()


def _number(task: Task) -> str:
    return task.key.partition("/")[0]


def _read(tasks: Sequence[Task], today: date) -> list[list[str]]:
    """Staff, their roles, who took what, and who wrote when in the threads: each as sort, key, login and the rest."""
    roles = RoleGrant.objects.current(today).filter(role__in=ROLES)
    staff = Login.objects.filter(kind=Login.Kind.STAFF, is_active=True)
    taken = TakenTask.objects.filter(mark__in=[mark(task) for task in tasks])
    wrote = Entry.objects.filter(thread__number__in={_number(task) for task in tasks}, actor__startswith="login:")
    last = wrote.values("thread__number", "actor").annotate(last=Max("seq"))
    lines = staff.values_list(Line(Value("staff"), Value(""), "uuid", "display_name")).union(
        roles.values_list(Line(Value("role"), "role", "login__uuid", "place__path", "stands_for", "pk")),
        taken.values_list(Line(Value("taken"), "mark", "login__uuid", Value(""))),
        last.values_list(Line(Value("wrote"), "thread__number", "actor", "last")),
        all=True,
    )
    return [cells(line, 4) for (line,) in lines]


def _bare(ref: str) -> str:
    """A login in one spelling: references and the two databases each write a UUID differently."""
    return ref.rpartition(":")[2].replace("-", "")


def _post(role: str, login: str, rest: str) -> _Post:
    path, stands_for, pk = cells(rest, 3)
    return _Post(login, path, ROLES[role].verbs, bool(stands_for), int(pk))


def _head(task: Task, posts: Sequence[_Post], viewer: Viewer) -> str:
    """Of those who may do it, the nearest to its place with the widest role; a stand-in before who is away."""
    verb = task.kind.verb
    place = task.place or min((grant.path for grant in viewer.grants if verb in {"", grant.verb}), key=len, default="")
    able = (post for post in posts if place.startswith(post.path) and (not verb or verb in post.verbs))
    best = max(able, key=lambda post: (len(post.path), len(post.verbs), post.stands_in, -post.since), default=None)
    return best.login if best else ""


def of(tasks: Sequence[Task], viewer: Viewer, today: date) -> dict[str, Hand]:
    """The hand of each task by its mark, in one query. Who no longer works here is not named; only staff read names."""
    rows = _read(tasks, today) if tasks and viewer.grants else []
    names = {_bare(login): name for sort, _key, login, name in rows if sort == "staff"}
    known = [(sort, key, _bare(login), more) for sort, key, login, more in rows if _bare(login) in names]
    took = {key: login for sort, key, login, _more in known if sort == "taken"}
    entries = sorted((int(seq), key, login) for sort, key, login, seq in known if sort == "wrote")
    wrote = {key: login for _seq, key, login in entries}
    posts = [_post(role, login, rest) for sort, role, login, rest in known if sort == "role"]

    def hand(task: Task) -> Hand:
        if task.kind.whose == "viewer":
            return Hand(viewer.name, taken=True, mine=True)
        login = _bare(task.by) if task.kind.whose == "named" else took.get(mark(task), "")
        if login in names:
            return Hand(names[login], taken=True, mine=login == _bare(viewer.ref))
        if last := names.get(_bare(task.by)) or names.get(wrote.get(_number(task), "")):
            return Hand(last)
        return Hand(names.get(_head(task, posts, viewer), ""), head=True)

    return {mark(task): hand(task) for task in tasks}
