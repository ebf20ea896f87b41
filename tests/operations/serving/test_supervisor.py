"""Children that die are started again, after pauses that grow; a signal ends them all."""

from __future__ import annotations

import os
import signal
import subprocess
import sys
import textwrap
import time
from pathlib import Path

import pytest

from mulin.operations.serving import supervisor
from mulin.operations.serving.supervisor import SupervisedProcess


def test_a_child_that_keeps_dying_is_started_after_longer_and_longer_pauses() -> None:
    child = SupervisedProcess([sys.executable, "-c", "raise SystemExit(3)"])
    now = 1000.0
    pauses = []
    for _ in range(7):
        child.poll_or_start(now)

        assert child.process is not None

        child.process.wait(30)
        child.poll_or_start(now)
        assert child.process is None

        child.poll_or_start(now + child.pause_seconds - 0.01)
        assert child.process is None, "not before its pause is over"

        pauses.append(child.pause_seconds)
        now += child.pause_seconds

    assert pauses == [1, 2, 4, 8, 10, 10, 10]


def test_a_child_that_was_well_for_long_starts_again_at_once() -> None:
    child = SupervisedProcess([sys.executable, "-c", ""], pause_seconds=30)
    child.poll_or_start(0)

    assert child.process is not None

    child.process.wait(30)
    child.poll_or_start(supervisor.HEALTHY_AFTER_SECONDS + 1)
    assert child.pause_seconds == 1


# Supervises a sleeping child and the program in its first argument; the second argument is the grace in seconds.
# Each child prints its pid.
KEEPER = """
import sys
from mulin.operations.serving import supervisor
script = "import os, time; os.write(1, str(os.getpid()).encode() + bytes([10])); time.sleep(600)"
supervisor.GRACE = float(sys.argv[2])
commands = [[sys.executable, "-c", script], [sys.executable, "-c", sys.argv[1]]]
raise SystemExit(supervisor.supervise_processes(commands))
"""
# Prints its pid and sleeps. On SIGTERM it takes 0.3 seconds to finish, prints "drained" and exits.
DRAINS = """
import os, signal, sys, time
def end(*_):
    time.sleep(0.3)
    os.write(1, b"drained\\n")
    sys.exit(0)
signal.signal(signal.SIGTERM, end)
os.write(1, b"%d\\n" % os.getpid())
time.sleep(600)
"""


def read_lines(process: subprocess.Popen[str], count: int) -> list[str]:
    assert process.stdout is not None
    return [process.stdout.readline().strip() for _ in range(count)]


def test_a_killed_child_comes_back_and_sigterm_waits_for_both_to_end() -> None:
    """Either child may print its pid first and be the one killed. It is restarted, so both run when SIGTERM comes."""
    command = [sys.executable, "-c", KEEPER, DRAINS, "30"]
    keeper = subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True)
    try:
        first_pid, second_pid = read_lines(keeper, 2)
        os.kill(int(first_pid), signal.SIGKILL)
        (restarted_pid,) = read_lines(keeper, 1)
        assert restarted_pid not in {first_pid, second_pid}
        keeper.send_signal(signal.SIGTERM)
        assert read_lines(keeper, 1) == ["drained"]
        assert keeper.wait(30) == 0
    finally:
        keeper.kill()
        keeper.wait()


def test_a_child_that_died_just_before_sigterm_is_no_failure_to_end() -> None:
    slow_keeper = KEEPER.replace("supervisor.GRACE", "supervisor.POLL_SECONDS = 600\nsupervisor.GRACE")

    assert {"POLL_SECONDS", "GRACE"} <= vars(supervisor).keys()  # the program would set a misspelt name in silence

    command = [sys.executable, "-c", slow_keeper, DRAINS, "30"]
    keeper = subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
    try:
        first_pid, _second_pid = read_lines(keeper, 2)
        os.kill(int(first_pid), signal.SIGKILL)
        while _is_alive(int(first_pid)):
            time.sleep(0.01)
        keeper.send_signal(signal.SIGTERM)
        _out, log = keeper.communicate(timeout=30)
        assert keeper.returncode == 0
        assert "a child died with status -9" in log
    finally:
        keeper.kill()
        keeper.wait()


DEAF = """
import os, signal, time
signal.signal(signal.SIGTERM, signal.SIG_IGN)
os.write(1, b"%d\\n" % os.getpid())
time.sleep(600)
"""


def test_child_that_ignores_sigterm_is_killed_and_the_exit_status_says_so() -> None:
    command = [sys.executable, "-c", KEEPER, DEAF, "0.3"]
    keeper = subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True)
    pids = read_lines(keeper, 2)
    keeper.send_signal(signal.SIGTERM)

    assert keeper.wait(30) == 1
    assert not [pid for pid in pids if _is_alive(int(pid))]


def test_a_child_ends_with_a_parent_that_was_killed() -> None:
    follower = textwrap.dedent(
        """
        import os, sys, time
        from mulin import operating_system
        operating_system.exit_with_parent(int(sys.argv[1]))
        os.write(1, b"%d\\n" % os.getpid())
        time.sleep(600)
        """
    )
    parent = (
        "import os, subprocess, sys, time\n"
        "subprocess.Popen([sys.executable, '-c', sys.argv[1], str(os.getpid())])\ntime.sleep(600)"
    )
    process = subprocess.Popen([sys.executable, "-c", parent, follower], stdout=subprocess.PIPE, text=True)
    (child_pid,) = read_lines(process, 1)
    process.kill()
    process.wait()
    for _ in range(300):
        if not _is_alive(int(child_pid)):
            return
        time.sleep(0.05)

    pytest.fail("the child lives on alone")


def _is_alive(pid: int) -> bool:
    try:
        stat_line = Path(f"/proc/{pid}/stat").read_text(encoding="ascii")
    except FileNotFoundError:
        return False

    # The line reads "pid (command) state ...", and Z is a process that ended but was not yet reaped.
    _pid_and_command, _bracket, fields = stat_line.rpartition(")")
    state = fields.split()[0]
    return state != "Z"
