"""Seeded randomness that makes a demo build reproducible.

The actions draw UUIDs, keys and secrets from the operating system, as they must. For the demo alone, and
only inside `use_seeded_urandom`, that source is replaced, so that the same seed gives the same register
down to the last hash.
"""

from __future__ import annotations

import os
import random
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import cast

ByteSource = Callable[[int], bytes]


@contextmanager
def use_seeded_urandom(seed: int | str) -> Iterator[None]:
    """Replace `os.urandom` with a seeded generator; use only for invented data and in a single thread."""
    rng = random.Random(f"mulin demo {seed}")
    random_globals = cast("dict[str, ByteSource]", vars(random))
    original_os_urandom = os.urandom
    original_random_urandom = random_globals["_urandom"]
    # The `random` module holds its own reference to os.urandom, which `secrets` uses, so both are replaced.
    os.urandom = rng.randbytes
    random_globals["_urandom"] = rng.randbytes
    try:
        yield
    finally:
        os.urandom = original_os_urandom
        random_globals["_urandom"] = original_random_urandom
