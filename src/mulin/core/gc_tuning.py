"""Less frequent garbage collection while a long import is read."""

from __future__ import annotations

import gc
from collections.abc import Iterator
from contextlib import contextmanager

GC_THRESHOLD = 200_000  # new objects between two collections


@contextmanager
def reduce_garbage_collection() -> Iterator[None]:
    """Raise the garbage collector's threshold; tracing a long import's objects would take a fifth of its time."""
    previous_thresholds = gc.get_threshold()
    gc.set_threshold(GC_THRESHOLD)
    try:
        yield
    finally:
        previous_threshold, *_older_generations = previous_thresholds
        if previous_threshold != GC_THRESHOLD:  # otherwise an enclosing block raised it, and will restore it
            gc.set_threshold(*previous_thresholds)
