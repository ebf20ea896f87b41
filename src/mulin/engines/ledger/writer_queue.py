"""A fair queue for a SQLite file's writers, which otherwise race and can leave one waiting for seconds."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

from mulin.operating_system import lock_file

POLL_SECONDS = 0.001


class Turnstile:
    """A file lock that admits one process or thread at a time, and none twice in a row while another waits.

    Two locks: whoever waits for the place holds the gate before it, so that the one who has just left has to
    queue behind the one already at the gate.

    Parameters
    ----------
    path : Path
        Beside the database; `<path>.gate` and `<path>.place` are made.

    Examples
    --------
    >>> import tempfile
    >>> with tempfile.TemporaryDirectory() as folder, Turnstile(Path(folder) / "ledger").turn():
    ...     "ours"
    'ours'

    """

    def __init__(self, path: Path) -> None:
        self._gate = path.with_name(path.name + ".gate")
        self._place = path.with_name(path.name + ".place")

    @contextmanager
    def turn(self) -> Iterator[None]:
        """Wait for the lock and hold it during the block; a process that dies releases it."""
        with ExitStack() as locks:
            with lock_file(self._gate, poll_seconds=POLL_SECONDS):
                locks.enter_context(lock_file(self._place, poll_seconds=POLL_SECONDS))
            yield
