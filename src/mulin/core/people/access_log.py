"""The hook that writes reads of residents' data to the access log; `core.access` registers the writer."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from datetime import datetime
from uuid import UUID

from mulin.core.gate import Viewer
from mulin.core.registry import Registry

_writers: Registry[str, Callable[..., None]] = Registry()
_logged: ContextVar[set[tuple[UUID, str, str]] | None] = ContextVar("logged_looks", default=None)


def register(writer: Callable[..., None]) -> None:
    """Set the function that stores access log rows."""
    _writers.add("writer", writer)  # one key, because there is one log


@contextmanager
def deduplicate_access_log() -> Iterator[None]:
    """Log each read of personal data only once in this block, even if several parts of a page read it."""
    token = _logged.set(set())
    try:
        yield
    finally:
        _logged.reset(token)


def log_person_access(subjects: Iterable[UUID], *, field: str, purpose: str, viewer: Viewer, now: datetime) -> None:
    """Record in the access log that the viewer read a field of these people; fail if no writer is set."""
    (writer,) = _writers.values()
    already_logged = _logged.get()
    if already_logged is not None:  # inside `deduplicate_access_log`
        subjects = [subject for subject in subjects if (subject, field, purpose) not in already_logged]
        already_logged.update((subject, field, purpose) for subject in subjects)
    writer(subjects=subjects, field=field, purpose=purpose, by=viewer, now=now)
