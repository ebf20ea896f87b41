"""The registry of tasks with a due date, from every app, for the staff task page (待办).

An app registers each task type in `AppConfig.ready`. Nothing is stored here: a task is a row of the app
that still needs action, so it ends with that action. Each type is read with one query, whose SQL is kept (ADR 21).

The task page puts each task in one worker's name (`core/access/task_assignment.py`). It tries in turn whoever claimed
it, whoever worked on it last, the worker of its grid (a grid is one worker's area), and the heads of its place. Anybody
for whom the type's query does not return the task is passed over.

The page shows several tasks of one type as a single row, called a pile.
"""

from __future__ import annotations

import warnings
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import UTC, date, datetime, timedelta
from functools import cache, partial
from typing import Any, Literal, NamedTuple

from django.db.models import Expression, F, QuerySet, Subquery, TextField, Value
from django.db.models.functions import Cast
from django.db.models.query import EmptyQuerySet
from django.utils.functional import Promise

from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.practices.registry import find_owning_feature
from mulin.core.practices.state import FeatureSwitches, get_feature_switches
from mulin.core.records import kept_sql
from mulin.core.registry import DeprecatedList, Registry

Column = str | Expression | Subquery
_TEXT_COLUMNS = ("text", "key", "by", "place", "whom", "person", "since")


class Sign:
    """A deprecated placeholder without effect, which apps written for 0.2.0 still pass to `TaskType` and `Recusal`."""

    def __init__(self, *_args: object, **_kwargs: object) -> None:
        warnings.warn("owed.Sign has no effect any more; leave it out", DeprecationWarning, stacklevel=2)


@dataclass(frozen=True)
class TaskType:
    """One type of staff task: who gets it, the query that finds it, and its due date.

    The attributes described as a column hold a field lookup on `rows`; most of them also take an expression.

    Attributes
    ----------
    title
        What is to be done, such as 填报年度审计 (submit the annual audit).
    verb
        The permission that a viewer needs to get these tasks. If it is empty, `rows` decides alone.
    rows
        Returns the rows that wait for a viewer, as an unsliced queryset, without running a query. It must leave out
        the rows that the viewer may not see or finish, so that the task is never assigned to such a person.
    day, due
        `day` is a date or datetime column. `due` turns that day into the due date; without it they are the same.
    since
        The date or datetime column that says when the task reached the staff, where that can be later than `day`: the
        record was typed afterwards, or another step came first. The task's time starts on the latest of `day`, `since`
        and the day on which its feature was switched on.
    keeps_due
        A law or a promise sets the time that `due` adds. Otherwise that time starts again when an overdue task is
        assigned to a colleague.
    text
        The column that tells the task from others of its type. It is shown without an entry in the access log, so it
        must hold nothing sensitive.
    key, url
        `key` is the column that identifies the task. `url` turns its value into the address of the page on which the
        task is done. A UUID arrives as text that `uuid.UUID` reads.
    urgent
        Somebody or the data may be in danger. Each such task gets a row of its own, above all others.
    covers
        The deadline fields that these tasks remind staff of, as `app.Model.field`. Only a test reads this: it fails
        for a deadline field that no task type covers and that has no listed reason.
    refine
        A hook for rules that are costly in SQL. It is called with each task and today's date, and returns the task to
        show, or None to drop it.
    timed
        `day` is the time of an appointment. Its hour is shown, and on its day it stands right below the urgent tasks.
    hourly
        The deadline may end in the middle of a day. `day` is its last second (`build_last_second_expression`), after
        which the task is overdue.
    by
        The column with the reference of the worker who arranged the task, who counts as having worked on it last. It
        is not needed if `key` is a register number, because the register's entries then say who that was.
    by_note
        Why the task is that worker's, if not because she worked on it.
    whose
        Who does it: "anyone" who claims it, the "viewer" alone, or the worker "named" in `by`.
    place
        The column with the path of the task's place. It defaults to the row's `place_path`.
    whom
        The column with the unit or other party whom it concerns. Like `text`, it must hold nothing sensitive.
    person, sensitive
        The column with the uuid of the resident whom it concerns. Name and door are shown only to a viewer who may read
        that person's record, and that is written to the access log under the field `sensitive`.
    pile_url
        Returns the address of the app's own list of these tasks, if it has one. A pile of them links to it.
    subject_url
        For keys of the form "subject/part", as of a table's rows: each subject has a pile of its own, named by `text`.
        It returns the pile's address for a key, and for whether all of the pile's tasks are the viewer's.
    shortcuts
        For an urgent type, the buttons of its row on a phone: a label, and what is appended to the task's address.
    grid_first
        When the task is assigned, the worker of its grid is tried before whoever worked on it last.
    suggestion
        Nobody waits for it and nothing falls due: it is good practice, or housekeeping. It is listed only on request,
        is never overdue, and is in no badge, message or figure.
    icon
        Its icon, where that of its app does not fit.
    local
        It is a community's own work. Somebody from the office who wrote last in its thread does not take it over.
    variant
        The column with the name under which each row is listed. Such a type is not registered itself; its variants
        are (`build_task_variant`), and one query reads them all.
    sign
        Deprecated and ignored.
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
    place: Column = ""
    sign: Sign | None = None
    whom: Column = ""
    person: str = ""
    sensitive: str = "address"
    pile_url: Callable[[], str] | None = None
    icon: str = ""
    shortcuts: tuple[tuple[str | Promise, str], ...] = ()
    hourly: bool = False
    grid_first: bool = False
    subject_url: Callable[[str, bool], str] | None = None
    suggestion: bool = False
    since: Column = ""
    keeps_due: bool = False
    local: bool = False
    variant: str = ""
    variant_of: TaskType | None = None
    by_note: str | Promise = ""


@dataclass(frozen=True)
class Task:
    """One open task on a staff member's task list."""

    kind: TaskType
    text: str
    key: str
    due: date
    at: datetime | None = None  # the moment of an appointment (`TaskType.timed`)
    by: str = ""
    place: str = ""
    whom: str = ""
    person: str = ""
    ends: datetime | None = None  # the moment from which it is overdue (`TaskType.hourly`)
    stored_key: str = field(default="", compare=False)  # the key as the query gave it; `refine` may change `key`
    day: date = field(default=date.min, compare=False)  # from `TaskType.day`
    since: date = field(default=date.min, compare=False)  # from `TaskType.since`

    @property
    def url(self) -> str:
        """Return the URL of the page on which the task is done."""
        return self.kind.url(self.key)


@dataclass(frozen=True)
class Recusal:
    """A conflict of interest: the tasks, by permission and key, that a viewer must leave to colleagues."""

    verb: str
    rows: Callable[[Viewer], QuerySet[Any]]
    key: str
    sign: Sign | None = None  # deprecated and ignored


_KINDS: Registry[str, TaskType] = Registry()
_recusals: Registry[str, Recusal] = Registry()


def register(*kinds: TaskType) -> None:
    """Register types of task for 待办.

    Only somebody in whose own list a task appears is named as its handler. So `rows` must leave out every row on which
    the ending action would refuse that viewer, and `url` must lead to the form that ends it, if one does.
    """
    for kind in kinds:
        _KINDS.add(kind.name, kind)


def build_task_variant(shared: TaskType, *, name: str, **changes: Any) -> TaskType:
    """Return the type of those rows of `shared` whose `variant` column holds this name; the columns stay the same."""
    rows = partial(_list_variant_rows, shared, name)
    return replace(shared, name=name, rows=rows, variant="", variant_of=shared, **changes)


def _list_variant_rows(shared: TaskType, name: str, viewer: Viewer, now: datetime) -> QuerySet[Any]:
    return shared.rows(viewer, now).filter(**{shared.variant: name})


def register_recusal(name: str, recusal: Recusal) -> None:
    """Register a conflict of interest that withholds tasks from a party to them."""
    _recusals.add(name, recusal)


recusals = DeprecatedList(register_recusal)


def list_task_types() -> list[TaskType]:
    return list(_KINDS.values())


def build_last_second_expression(column: str) -> Expression:
    """Return the second before a deadline column, so that a midnight deadline falls on the previous day."""
    return F(column) - timedelta(seconds=1)


def is_always_listed_task(kind: TaskType) -> bool:
    """Return whether a task type is listed even if its feature is switched off."""
    owner = find_owning_feature(kind.name)
    if kind.urgent or owner is None or owner.always:  # `always`: the feature cannot be switched off
        return True
    # `lasting` holds the name prefixes of the feature's tasks that must be finished anyway, such as "mediation.".
    return kind.name.startswith(owner.lasting)


def list_open_tasks(
    viewer: Viewer, *, now: datetime, only: str | tuple[str, ...] = "", suggestions: bool = True
) -> list[Task]:
    """Return the viewer's open tasks, or `only` some types: urgent first, then today's appointments, then by date.

    Without `suggestions`, the types that are mere suggestions are not queried.
    """
    task_types = [kind for kind in _KINDS.values() if suggestions or not kind.suggestion]
    if only:
        names = (only,) if isinstance(only, str) else only
        task_types = [kind for kind in task_types if kind.name in names]
    return _list_tasks_of_types(task_types, viewer, now)


def list_record_tasks(key: str, type_names: Iterable[str], viewer: Viewer, now: datetime) -> list[Task]:
    """Return the viewer's open tasks with one key, without loading the other tasks of these types."""
    task_types = [_narrow_type_to_key(_KINDS[name], key) for name in type_names]
    return _list_tasks_of_types(task_types, viewer, now)


def _narrow_type_to_key(kind: TaskType, key: str) -> TaskType:
    column = F(kind.key) if isinstance(kind.key, str) else kind.key
    return replace(
        kind,
        rows=lambda viewer, now: kind.rows(viewer, now).alias(task_key=column).filter(task_key=key),
        variant_of=_narrow_type_to_key(kind.variant_of, key) if kind.variant_of else None,
    )


def _list_tasks_of_types(task_types: list[TaskType], viewer: Viewer, now: datetime) -> list[Task]:
    verbs = {"", *(grant.verb for grant in viewer.grants)}  # "": a type that asks for no permission
    task_types = [kind for kind in task_types if kind.verb in verbs]

    # Leave out a type whose feature is off for the viewer, and below, a task whose feature is off at its place.
    switches = get_feature_switches()
    task_types = [
        kind for kind in task_types if is_always_listed_task(kind) or switches.is_enabled_for(kind.name, viewer)
    ]

    today = to_local_date(now)
    statements = kept_sql.ViewerStatements(viewer, now)
    recused = _find_recused_task_keys(statements, {kind.verb for kind in task_types})

    tasks = []
    for kind, loaded_tasks in _load_tasks_of_types(task_types, statements):
        is_always_listed = is_always_listed_task(kind)
        for task in loaded_tasks:
            is_enabled = is_always_listed or switches.is_enabled_for(kind.name, viewer, task.place)
            if not is_enabled or (kind.verb, task.key) in recused:
                continue
            refined = kind.refine(task, today) if kind.refine else task
            if refined:
                tasks.append(_start_task_when_visible(refined, switches))

    return sorted(tasks, key=lambda task: get_task_sort_key(task, today, now))


def get_task_sort_key(task: Task, today: date, now: datetime) -> tuple[object, ...]:
    """Return the key that puts urgent tasks first, then today's appointments, then the others by date."""
    is_appointment_today = task.at is not None and task.due == today
    return (
        not task.kind.urgent,  # False sorts first
        not is_appointment_today,
        task.due,
        task.at or now,
        task.kind.name,
        task.ends or now,
        task.key,
    )


def restart_assigned_task(task: Task, assigned_on: date) -> Task:
    """Give a task that was assigned when overdue its time again, if only Mulin had set that time."""
    kind = task.kind
    if kind.due is None or kind.keeps_due or kind.urgent or assigned_on <= task.due:
        return task
    return replace(task, due=max(kind.due(assigned_on), assigned_on), ends=None)


class _QueryName(NamedTuple):
    """Names a query for the task keys that one task type or recusal gives for one viewer."""

    viewer_ref: str
    source: Literal["task", "recusal"]
    name: str  # of the task type or recusal


def find_listed_tasks(pairs: Iterable[tuple[Viewer, Task]], *, now: datetime) -> list[tuple[Viewer, Task]]:
    """Return those of the (viewer, task) pairs in which the task is on that viewer's own list too.

    Each task was found by a colleague's `list_open_tasks`, and the question is who else could do it. A viewer could if
    they have its permission, the type's `rows` returns it for them, and they are not recused from it. Feature switches
    and `refine` are not applied again.
    """
    viewers: dict[str, Viewer] = {}
    tasks_by_viewer_and_type = defaultdict[tuple[str, str], list[Task]](list)
    for viewer, task in pairs:
        if not task.kind.verb or viewer.can_somewhere(task.kind.verb):
            viewers[viewer.ref] = viewer
            tasks_by_viewer_and_type[viewer.ref, task.kind.name].append(task)

    keys_by_query = _load_task_and_recusal_keys(tasks_by_viewer_and_type, viewers, now)

    listed = []
    for (ref, _type_name), tasks in tasks_by_viewer_and_type.items():
        listed += [(viewers[ref], task) for task in _select_own_tasks(ref, tasks, keys_by_query)]
    return listed


def _select_own_tasks(viewer_ref: str, tasks: list[Task], keys_by_query: Mapping[_QueryName, set[str]]) -> list[Task]:
    """Return those of one type's `tasks` that its query gave the viewer, except those that they are recused from."""
    kind = tasks[0].kind

    own_keys = keys_by_query[_QueryName(viewer_ref, "task", kind.name)]
    recused_keys: set[str] = set()
    for recusal_name in _select_recusals(kind.verb):
        recused_keys |= keys_by_query[_QueryName(viewer_ref, "recusal", recusal_name)]

    # The queries know a task by its `stored_key`, which is the key before `refine` could change it.
    listed_keys = own_keys - recused_keys
    return [task for task in tasks if task.stored_key in listed_keys]


def _load_task_and_recusal_keys(
    tasks_by_viewer_and_type: Mapping[tuple[str, str], list[Task]], viewers: Mapping[str, Viewer], now: datetime
) -> dict[_QueryName, set[str]]:
    """Load, in one query, the keys of each viewer's tasks of these types and of the tasks they are recused from."""
    statements_by_ref = {ref: kept_sql.ViewerStatements(viewer, now) for ref, viewer in viewers.items()}

    queries: dict[_QueryName, kept_sql.Statement] = {}
    for (ref, type_name), tasks in tasks_by_viewer_and_type.items():
        kind = tasks[0].kind
        statements = statements_by_ref[ref]
        queries[_QueryName(ref, "task", type_name)] = _prepare_task_keys(kind, statements)
        for recusal_name, recusal in _select_recusals(kind.verb).items():
            queries[_QueryName(ref, "recusal", recusal_name)] = _prepare_recused_keys(recusal, statements)

    key_sets = kept_sql.fetch_columns_together(list(queries.values()))  # in the order of the queries
    return dict(zip(queries, key_sets, strict=True))


def _select_recusals(verb: str) -> dict[str, Recusal]:
    """Return, by name, the recusals that apply to the task types of a permission."""
    return {name: recusal for name, recusal in _recusals.items() if recusal.verb == verb}


def _is_defined_in_mulin(rows: Callable[..., QuerySet[Any]]) -> bool:
    """Return whether a query is Mulin's own. Another package's may depend on anything, so its SQL is not kept."""
    function = rows.func if isinstance(rows, partial) else rows
    return function.__module__.startswith("mulin.")


def _may_keep_sql(kind: TaskType) -> bool:
    is_registered = _KINDS.get(kind.name) is kind  # a narrowed copy has the same name and other rows
    return is_registered and _is_defined_in_mulin(kind.rows)


def _select_keys(rows: QuerySet[Any], column: Column) -> QuerySet[Any, Any]:
    if isinstance(rows, EmptyQuerySet):
        return rows
    return rows.order_by().values_list(Cast(column, TextField()))


def _prepare_task_keys(kind: TaskType, statements: kept_sql.ViewerStatements) -> kept_sql.Statement:
    name = ("keys", kind.name) if _may_keep_sql(kind) else None
    return statements.prepare(name, lambda viewer, now: _select_keys(kind.rows(viewer, now), kind.key))


def _prepare_recused_keys(recusal: Recusal, statements: kept_sql.ViewerStatements) -> kept_sql.Statement:
    name = recusal if _is_defined_in_mulin(recusal.rows) else None
    return statements.prepare(name, lambda viewer, _now: _select_keys(recusal.rows(viewer), recusal.key))


def _start_task_when_visible(task: Task, switches: FeatureSwitches) -> Task:
    """Count a task's time from the day on which it could first be seen, if that is later than its own day."""
    kind = task.kind
    visible_since = task.since
    owner = find_owning_feature(kind.name)
    if owner is not None and not is_always_listed_task(kind):
        visible_since = max(visible_since, switches.get_enabled_since(owner.code, task.place or switches.street))
    if visible_since <= task.day:
        return task

    due = kind.due(visible_since) if kind.due else visible_since
    return replace(task, due=max(task.due, due, visible_since), at=None, ends=None)


def load_tasks_of_type(kind: TaskType, viewer: Viewer, now: datetime) -> Iterator[Task]:
    """Yield a task for each of a type's rows, without applying feature switches, recusals or `refine`."""
    return _build_tasks(kind, _select_task_columns(kind, viewer, now), now)


def _load_tasks_with_kept_sql(kind: TaskType, statements: kept_sql.ViewerStatements) -> Iterator[Task]:
    """Yield what `load_tasks_of_type` does, without building the query again."""
    if not _may_keep_sql(kind):
        return load_tasks_of_type(kind, statements.viewer, statements.now)

    statement = statements.prepare(kind.name, partial(_select_task_columns, kind))
    return _build_tasks(kind, kept_sql.fetch_rows(statement), statements.now)


def _load_tasks_of_types(
    task_types: Iterable[TaskType], statements: kept_sql.ViewerStatements
) -> Iterator[tuple[TaskType, Iterator[Task]]]:
    """Yield each type with its tasks; the variants of one type are read in one query."""
    rows_by_shared_type: dict[str, Mapping[str, list[Sequence[Any]]]] = {}
    for kind in task_types:
        shared = kind.variant_of
        if shared is None:
            yield kind, _load_tasks_with_kept_sql(kind, statements)
            continue

        if shared.name not in rows_by_shared_type:
            rows_by_shared_type[shared.name] = _load_rows_by_variant(shared, statements, keeps_sql=_may_keep_sql(kind))
        yield kind, _build_tasks(kind, rows_by_shared_type[shared.name].get(kind.name, ()), statements.now)


def _load_rows_by_variant(
    shared: TaskType, statements: kept_sql.ViewerStatements, *, keeps_sql: bool
) -> dict[str, list[Sequence[Any]]]:
    statement = statements.prepare(shared.name if keeps_sql else None, partial(_select_task_columns, shared))
    rows_by_variant = defaultdict[str, list[Sequence[Any]]](list)
    for *columns, name in kept_sql.fetch_rows(statement):
        rows_by_variant[name].append(columns)
    return rows_by_variant


def _select_task_columns(kind: TaskType, viewer: Viewer, now: datetime) -> QuerySet[Any, Any]:
    """Return a type's rows as its day, followed by the texts of `_TEXT_COLUMNS` and its `variant`, if it has one."""
    rows = kind.rows(viewer, now)
    # A type's columns may name expressions that its `rows` adds with `alias()`. A bare `none()` does not have those.
    if isinstance(rows, EmptyQuerySet):
        return rows

    columns = {name: getattr(kind, name) for name in _TEXT_COLUMNS}
    if not kind.place and any(column.name == "place_path" for column in rows.model._meta.fields):
        columns["place"] = "place_path"
    if kind.variant:
        columns["variant"] = kind.variant

    # `core.access` records who has taken a task under a hash of the task's key, so the key's spelling must not change.
    # It is the database's own cast to text, which for a UUID on SQLite differs from Python's `str`.
    text_columns = [Cast(column, TextField()) if column else Value("") for column in columns.values()]

    # `values_list` accepts such an alias only inside an expression, hence the `F`.
    day_column = F(kind.day) if isinstance(kind.day, str) else kind.day
    return rows.order_by().values_list(day_column, *text_columns)


def _build_tasks(kind: TaskType, rows: Iterable[Sequence[Any]], now: datetime) -> Iterator[Task]:
    compute_due_day = cache(kind.due or (lambda day: day))  # counting working days is slow, and days repeat

    for stored_day, *values in rows:
        text, key, by, place, whom, person, stored_since = [value or "" for value in values]

        day, at, ends = _read_task_timing(kind, stored_day, now)
        since = _read_day(stored_since) or day
        due = compute_due_day(day)
        yield Task(kind, text, key, due, at, by, place, whom, person, ends, stored_key=key, day=day, since=since)


def _read_day(text: str) -> date | None:
    """Return the local day of a date or datetime column that was cast to text, or None if it was NULL."""
    when = _parse_sql_date_or_datetime(text) if text else None
    return to_local_date(when) if isinstance(when, datetime) else when


def _read_task_timing(
    kind: TaskType, stored_day: date | str | None, now: datetime
) -> tuple[date, datetime | None, datetime | None]:
    """Return a task's day, `Task.at` and `Task.ends` from the value of its `day` column; NULL means today."""
    when = _parse_sql_date_or_datetime(stored_day) if isinstance(stored_day, str) else stored_day
    if when is None:
        return to_local_date(now), None, None
    if not isinstance(when, datetime):
        return when, None, None
    if when.tzinfo is None:  # SQLite stores UTC without saying so
        when = when.replace(tzinfo=UTC)

    at = when if kind.timed else None
    ends = when + timedelta(seconds=1) if kind.hourly else None  # `when` is the deadline's last second
    return to_local_date(when), at, ends


def _parse_sql_date_or_datetime(text: str) -> date | datetime:
    """Parse a date or a UTC datetime that arrives as text, from an entry's payload or untyped SQL."""
    if len(text) == len("2026-01-01"):
        return date.fromisoformat(text)
    return datetime.fromisoformat(text).replace(tzinfo=UTC)


def _find_recused_task_keys(statements: kept_sql.ViewerStatements, verbs: set[str]) -> set[tuple[str, str]]:
    """Return the permission and key of each task that the viewer must leave to colleagues."""
    recused_keys: set[tuple[str, str]] = set()
    for recusal in _recusals.values():
        if recusal.verb in verbs:
            rows = kept_sql.fetch_rows(_prepare_recused_keys(recusal, statements))
            recused_keys.update((recusal.verb, key) for (key,) in rows)
    return recused_keys
