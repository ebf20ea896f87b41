"""The numbers of processes, threads and database connections that one installation uses."""

from __future__ import annotations

import os

from mulin.operations.django_setup import NotReady

MAX_DEFAULT_WORKERS = 4
THREADS = 8
WORKER_CONNECTIONS = 4  # connections of the worker: its own, and during a backup the lease, the snapshot and pg_dump


def get_web_process_count() -> int:
    """Return the number of web processes: MULIN_WORKERS, or one per core up to four."""
    core_count = os.cpu_count() or 1
    return _read_positive_int_setting("MULIN_WORKERS", default=min(core_count, MAX_DEFAULT_WORKERS))


def get_thread_count() -> int:
    """Return the number of requests that one web process handles at a time."""
    return _read_positive_int_setting("MULIN_THREADS", THREADS)


def compute_max_connections() -> int:
    """Return the most database connections that this installation holds at once."""
    return get_web_process_count() * get_thread_count() + WORKER_CONNECTIONS


def _read_positive_int_setting(name: str, default: int) -> int:
    text = os.environ.get(name, "").strip() or str(default)
    if not text.isdecimal() or int(text) < 1:
        raise NotReady(f"{name} 应为不小于 1 的整数，不是“{text}”。\n{name} must be a whole number of at least 1.")
    return int(text)
