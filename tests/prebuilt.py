"""Test data that is built once and then written again from the recorded SQL, which is several times faster.

`@prebuilt` is for a function or fixture that only writes rows and media files, and whose result can be pickled. Its
arguments must be plain values or the results of other prebuilt functions. A recording is replayed only into the same
rows, in a transaction, under the same settings and in the same minute of the clock; otherwise the function simply runs.
The time bank's ledger writes past Django's cursor, so its rows cannot be recorded.
"""

from __future__ import annotations

import pickle
from collections import defaultdict
from collections.abc import Callable, Hashable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from functools import wraps
from pathlib import Path
from typing import Any, NamedTuple, ParamSpec, TypeVar

from django.conf import settings
from django.db import connections
from django.db.backends.base.base import BaseDatabaseWrapper
from django.utils import timezone
from django.utils.translation import get_language

Arguments = ParamSpec("Arguments")
Result = TypeVar("Result")
# The files of these folders share their recordings: they begin with the same installation, and patch nothing before it.
SHARING_FOLDERS = {Path(__file__).with_name("mission")}

# Takes the names of sequences and the next id that each is to give. PostgreSQL evaluates the columns from left to
# right, so `nextval` reads the id that was due before `setval` replaces it. The statement is stripped because
# `Tracker` takes whatever does not begin with "SELECT" for a write.
SET_SEQUENCES = """
    SELECT name, nextval(name), setval(name, next, false) FROM unnest(%s::text[], %s::bigint[]) AS wanted (name, next)
""".strip()


class Statement(NamedTuple):
    sql: str
    rows_of_params: list[Any]


@dataclass
class Recording:
    """What one call wrote and returned, and the recordings of the calls that came straight after it.

    Recordings form a tree whose root is the empty database. If one test calls `street()` and then `residents()`, and
    another `street()` and then `shops()`, the recording of `street()` has the other two in `following`.
    """

    statements: list[Statement] = field(default_factory=list)
    first_ids: dict[str, int] = field(default_factory=dict)  # by PostgreSQL sequence
    inserted_tables: set[str] = field(default_factory=set)
    files: dict[Path, bytes] = field(default_factory=dict)
    result: bytes = b""
    following: dict[Hashable, Recording] = field(default_factory=dict)


# By test file, so that what one file patches is never replayed into another; see also `SHARING_FOLDERS`.
_empty_databases: dict[str, Recording] = defaultdict(Recording)


@dataclass
class Tracker:
    """An execute wrapper that knows whether a test's database holds nothing but recorded rows.

    `position` is the node in the tree of recordings that the database now matches. Any other write sets it to None,
    and the rest of the test replays nothing. `recording` collects the statements while a function is being recorded.
    """

    connection: BaseDatabaseWrapper
    position: Recording | None
    recording: Recording | None = None

    def __call__(self, execute: Callable[..., Any], sql: str, params: Any, many: bool, context: Any) -> Any:  # noqa: FBT001
        if isinstance(sql, str) and sql.startswith(("SELECT", "(SELECT", "BEGIN")):
            return execute(sql, params, many, context)

        self.position = None
        if self.recording is None:
            return execute(sql, params, many, context)

        if many:
            params = list(params)
        if self.connection.vendor == "postgresql" and sql.startswith('INSERT INTO "'):
            _insert_into, table, *_rest = sql.split('"')
            self._note_first_id(self.recording, table)
        outcome = execute(sql, params, many, context)
        rows_of_params = params if many else [params]
        self.recording.statements.append(Statement(sql, rows_of_params))
        return outcome

    def _note_first_id(self, recording: Recording, table: str) -> None:
        if table in recording.inserted_tables:
            return
        recording.inserted_tables.add(table)
        with self.connection.connection.cursor() as cursor:
            for sequence in self.connection.introspection.get_sequences(cursor, table):
                name = self.connection.ops.quote_name(sequence["name"])
                # Takes the next id and puts it back, so that the insert still gets it.
                cursor.execute("SELECT setval(%s, nextval(%s), false)", [name, name])
                recording.first_ids[name] = cursor.fetchone()[0]

    def replay(self, recording: Recording) -> None:
        """Write a recording's rows with the ids they had; PostgreSQL's sequences then count on from where they were."""
        next_ids = self._set_sequences(recording.first_ids)
        with self.connection.cursor() as cursor:
            for statement in recording.statements:
                for params in statement.rows_of_params:
                    cursor.execute(statement.sql, params)
        self._set_sequences(next_ids)

    def _set_sequences(self, next_ids: dict[str, int]) -> dict[str, int]:
        """Set the next id of each sequence, and return those that it replaces."""
        if not next_ids:
            return {}
        with self.connection.cursor() as cursor:
            cursor.execute(SET_SEQUENCES, [list(next_ids), list(next_ids.values())])
            return {name: replaced for name, replaced, _new in cursor.fetchall()}


_trackers: list[Tracker] = []


@contextmanager
def track_writes(test_file: str) -> Iterator[None]:
    """Allow replays during one test of a file."""
    connection = connections["default"]
    folder = Path(test_file).parent
    tracker = Tracker(connection, _empty_databases[str(folder) if folder in SHARING_FOLDERS else test_file])
    _trackers.append(tracker)
    try:
        with connection.execute_wrapper(tracker):
            yield
    finally:
        _trackers.pop()


def _find_tracker() -> Tracker | None:
    connection = connections["default"]  # each thread has its own
    if not _trackers or not connection.in_atomic_block:
        return None

    tracker = _trackers[-1]
    return tracker if tracker.connection is connection else None


def _describe_settings() -> str:
    names = [name for name in dir(settings) if name.startswith(("MULIN_", "SECRET_KEY"))]
    return repr([get_language(), *(getattr(settings, name) for name in names)])


def _read_media_files() -> dict[Path, bytes]:
    folder = Path(settings.MEDIA_ROOT)
    return {path.relative_to(folder): path.read_bytes() for path in folder.rglob("*") if path.is_file()}


def _write_media_files(files: dict[Path, bytes]) -> None:
    for name, content in files.items():
        path = Path(settings.MEDIA_ROOT) / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content)


def prebuilt(build: Callable[Arguments, Result]) -> Callable[Arguments, Result]:
    """Record what the function writes, and replay that on later calls.

    `tracker.position` is the recording that the database matches. It is None while rows are being written, by `build`
    or by a replay. Either way it ends up as this call's recording, from which the next prebuilt call goes on.
    """

    @wraps(build)
    def build_or_replay(*args: Arguments.args, **kwargs: Arguments.kwargs) -> Result:
        tracker = _find_tracker()
        if tracker is None or tracker.position is None:
            return build(*args, **kwargs)

        recordings = tracker.position.following
        # Arguments that are not plain are results of earlier prebuilt calls. Those calls are what led to `position`,
        # so the key need not repeat them.
        plain_arguments = [value for value in (*args, *kwargs.values()) if isinstance(value, str | int)]
        minute = timezone.now().replace(second=0, microsecond=0)
        key = (build, minute, _describe_settings(), *plain_arguments)

        if key in recordings:
            recording = recordings[key]
            tracker.replay(recording)  # like any write, this sets `tracker.position` to None
            _write_media_files(recording.files)
            tracker.position = recording
            return pickle.loads(recording.result)  # noqa: S301 - written below

        recording = Recording()
        # Without a position, a prebuilt function that this one calls simply runs, and so joins this recording.
        tracker.position = None
        tracker.recording = recording
        try:
            result = build(*args, **kwargs)
        finally:
            tracker.recording = None

        recording.files = _read_media_files()
        recording.result = pickle.dumps(result)
        recordings[key] = recording
        tracker.position = recording
        return result

    return build_or_replay
