"""The registry of tasks with a due date, from every app, for the staff page Today.

An app registers each kind in `AppConfig.ready`. Nothing is stored here: a task is a row of the app that still waits,
so it ends with the action that settles it. All kinds are read in one query. Building that query costs more than running
it, and most kinds have nothing on most days, so a cheap one before it asks which kinds have a `Sign`.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from datetime import date, datetime, timedelta
from functools import cache
from typing import Any, Literal

from django.db.models import Expression, F, Q, QuerySet, Value
from django.db.models.query import EmptyQuerySet
from django.utils.functional import Promise

from mulin.core.gate import Viewer
from mulin.core.records.days import local_day
from mulin.core.records.lines import SIGN, Line, cells, day_of, moment_of

Column = str | Expression


@dataclass(frozen=True, eq=False)
class Sign:
    """Rows without which a kind has no task, whoever looks and whenever.

    With `place`, the column of a place path, only rows where the viewer holds the kind's verb count.
    """

    model: type[Any]
    where: Q
    place: str = "place_path"


@dataclass(frozen=True)
class Kind:
    """One kind of task.

    Attributes
    ----------
    title
        What is to be done, as a short order.
    verb
        Only holders of this verb are asked about; empty where `rows` decides alone.
    rows
        The rows that wait for this viewer, through the gate and unsliced. It must not run a query.
    day, due
        A date or datetime column, and how the last day follows from it (the same day, if not given).
    text, key, url
        The column that says which one it is, and the column from which the address is made. A UUID arrives as text
        that `uuid.UUID` reads. The text is shown without an entry in the access log, so it holds nothing sensitive.
    urgent
        Somebody may be in danger: it stands above all others.
    covers
        The stored due days that this kind watches, as `app.Model.field`.
    refine
        For rules that SQL cannot say cheaply: given the task and today, the task to show, or None to drop it.
    timed
        `day` is the moment of an appointment: its hour is shown, and on its day it stands right below the urgent ones.
    by
        The column with the reference of whoever arranged it, for tasks whose key is no register number.
    whose
        Who does it: any colleague who takes it, the viewer alone, or the one whom the app names in `by`.
    place
        The column with the path of its place, whose head answers for it. If not given, the row's `place_path`.
    sign
        Where it is missing, `rows` is not even built.
    """

    name: str
    title: str | Promise
    verb: str
    rows: Callable[[Viewer, datetime], QuerySet[Any]]
    day: Column
    text: Column
    key: Column
    url: Callable[[str], str]
    due: Callable[[date], date] | None = None
    urgent: bool = False
    covers: tuple[str, ...] = ()
    refine: Callable[[Task, date], Task | None] | None = None
    timed: bool = False
    by: str = ""
    whose: Literal["anyone", "viewer", "named"] = "anyone"
    place: str = ""
    sign: Sign | None = None


@dataclass(frozen=True)
class Task:
    """One thing that waits."""

    kind: Kind
    text: str
    key: str
    due: date
    at: datetime | None = None
    by: str = ""
    place: str = ""

    @property
    def url(self) -> str:
        """The page on which it is done."""
        return self.kind.url(self.key)


@dataclass(frozen=True)
class Recusal:
    """Tasks that a viewer must leave to her colleagues: those of that `verb` whose key is in column `key` of `rows`.

    It is read in the same query as the tasks, and only where its `sign` stands.
    """

    verb: str
    rows: Callable[[Viewer], QuerySet[Any]]
    key: str
    sign: Sign


_KINDS: dict[str, Kind] = {}
recusals: list[Recusal] = []


def register(*kinds: Kind) -> None:
    """Add kinds of tasks."""
    _KINDS.update({kind.name: kind for kind in kinds})


def kinds() -> list[Kind]:
    """Every registered kind."""
    return list(_KINDS.values())


def last_moment(column: str) -> Expression:
    """For a deadline stored as the midnight at which it is over: its last day is the one before."""
    return F(column) - timedelta(seconds=1)


def waiting(viewer: Viewer, *, now: datetime, only: str = "") -> list[Task]:
    """All that waits for the viewer, or `only` one kind: urgent tasks, today's appointments, then by the last day."""
    verbs = {"", *(grant.verb for grant in viewer.grants)}
    asked = [kind for kind in _KINDS.values() if only in {"", kind.name} and kind.verb in verbs]
    wanted: list[Kind | Recusal] = [*asked, *(one for one in recusals if any(kind.verb == one.verb for kind in asked))]
    signed = wanted if only else _signed(wanted, viewer)
    found = ((kind, kind.rows(viewer, now)) for kind in signed if isinstance(kind, Kind))
    parts = [_part(kind, rows) for kind, rows in found if not isinstance(rows, EmptyQuerySet)]
    if not parts:
        return []
    parts += [_recused(one, viewer) for one in signed if isinstance(one, Recusal)]
    lines = [line for (line,) in parts[0].union(*parts[1:], all=True)]
    recused = {tuple(cells(line, 3)[1:]) for line in lines if line.startswith(SIGN)}
    tasks, today = [], local_day(now)
    last_day = cache(lambda due, day: due(day) if due else day)  # counting working days is dear, and days repeat
    for name, key, written, by, place, text in (cells(line, 6) for line in lines if not line.startswith(SIGN)):
        kind, day = _KINDS[name], day_of(written) if written else today
        if (kind.verb, key) in recused:
            continue
        at = moment_of(written) if kind.timed else None
        task = Task(kind, text, key, last_day(kind.due, day), at, by, place)
        if shown := kind.refine(task, today) if kind.refine else task:
            tasks.append(shown)

    def turn(task: Task) -> tuple[object, ...]:
        later = task.at is None or task.due != today
        return not task.kind.urgent, later, task.due, task.at or now, task.kind.name, task.key

    return sorted(tasks, key=turn)


def _part(kind: Kind, rows: QuerySet[Any]) -> QuerySet[Any, tuple[str]]:
    own = any(field.name == "place_path" for field in rows.model._meta.fields)  # noqa: SLF001 - Django's documented options
    place = kind.place or ("place_path" if own else Value(""))
    return rows.order_by().values_list(
        Line(Value(kind.name), kind.key, kind.day, kind.by or Value(""), place, kind.text)
    )


def _recused(one: Recusal, viewer: Viewer) -> QuerySet[Any, tuple[str]]:
    """Lines without the name of a kind."""
    return one.rows(viewer).order_by().values_list(Line(Value(""), Value(one.verb), one.key))


def _signed(asked: list[Kind | Recusal], viewer: Viewer) -> list[Kind | Recusal]:
    """The kinds that may have a task for the viewer, and the recusals that may concern her."""
    signs = tuple(dict.fromkeys(kind.sign for kind in asked if kind.sign))
    places: dict[Sign, list[str]] = {sign: [] for sign in signs}
    for turn, path in _places_of(signs).all() if signs else ():
        places[signs[turn]].append(path)

    def signed(sign: Sign, verb: str) -> bool:
        hers = tuple(grant.path for grant in viewer.grants if grant.verb == verb) if sign.place else ""
        return any(path.startswith(hers) for path in places[sign])

    return [kind for kind in asked if not kind.sign or signed(kind.sign, kind.verb)]


@cache
def _places_of(signs: tuple[Sign, ...]) -> QuerySet[Any, tuple[int, str]]:
    """Where each sign stands. The queryset is the same for all of one role; only its copies are ever run."""
    parts: list[QuerySet[Any, tuple[int, str]]] = [
        sign.model.objects.filter(sign.where).order_by().values_list(Value(turn), sign.place or Value(""))
        for turn, sign in enumerate(signs)
    ]
    return parts[0].union(*parts[1:])
