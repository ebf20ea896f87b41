"""Fewer runs of the garbage collector while a long list is read."""

from __future__ import annotations

import gc
from collections.abc import Iterator
from contextlib import contextmanager

SELDOM = 200_000  # new objects between two collections


@contextmanager
def seldom_collecting() -> Iterator[None]:
    """A long list makes millions of objects that stay; a fifth of the time would go to tracing them."""
    before = gc.get_threshold()
    gc.set_threshold(SELDOM)
    try:
        yield
    finally:
        if before[0] != SELDOM:  # else whoever set it sets it back
            gc.set_threshold(*before)
