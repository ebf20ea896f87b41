"""The builder: a second process that builds the demo while the command serves the tour.

It cannot be a thread, because a build swaps the whole process's database, media folder and source of random bytes.
"""

from __future__ import annotations

import os
import re
import signal
import subprocess
import sys
from collections.abc import Sequence

from mulin import operating_system
from mulin.demo import build

MULIN_COMMAND = (sys.executable, "-m", "mulin")
PROGRESS_LINE = re.compile(r"(\d+)% (.+)")


class BuildFailedError(Exception):
    """The builder ended without a demo; the message is what it gave as the cause."""

    def __init__(self, cause: str, exit_status: int) -> None:
        super().__init__(cause)
        self.exit_status = exit_status


def run_builder(options: Sequence[str], progress: build.Progress) -> None:
    """Build the demo in a second process with these options of `mulin demo`, and pass on its progress.

    Raises
    ------
    BuildFailedError
        The process ended with an error, or was killed.
    """
    with subprocess.Popen(  # noqa: S603 - our own command
        [*MULIN_COMMAND, "demo", "--builder-of", str(os.getpid()), *options],
        env={**os.environ, "PYTHONIOENCODING": "utf-8"},
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        encoding="utf-8",
        errors="replace",
        start_new_session=True,
    ) as process:
        try:
            messages = _follow_output(process, progress)
            process.wait()
        finally:
            if process.returncode != 0:
                operating_system.kill_process_tree(process)
                process.wait()
                build.discard_unfinished_demo()

    if process.returncode:
        was_killed = process.returncode < 0 or not messages.strip()  # a signal gives a negative code
        cause = (
            "生成数据的进程已被终止。 The process that builds the demo was killed." if was_killed else messages.strip()
        )
        raise BuildFailedError(cause, max(process.returncode, 1))
    sys.stderr.write(messages)


def _follow_output(process: subprocess.Popen[str], progress: build.Progress) -> str:
    """Report the builder's progress until its output ends, and return whatever else it wrote."""
    messages = []
    for line in process.stdout or ():
        if match := PROGRESS_LINE.match(line):
            progress(match[2], int(match[1]))
        else:
            messages.append(line)
    return "".join(messages)


def become_builder(parent: int) -> build.Progress:
    """Tie this process to the command that started it, and return the report that `run_builder` reads."""
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # so that a build whose command is killed tidies up
    operating_system.exit_with_parent(parent)
    return _write_progress_line


def _write_progress_line(stage: str, hundredths: int) -> None:
    sys.stdout.write(f"{hundredths}% {stage}\n")
    sys.stdout.flush()
