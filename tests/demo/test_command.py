"""`mulin demo` from the outside."""

from __future__ import annotations

import os
import re
import signal
import socket
import subprocess
import sys
import time
import urllib.request
from pathlib import Path

import pytest

from mulin.core.places.models import Place
from mulin.demo import build, command
from mulin.operations.desktop.children import ADDRESS
from mulin.operations.serving import ports
from mulin.project.cli import parser
from tests.demo.fixed_demo import FixedDemo
from tests.demo.running_command import build_environment, start_waiting_demo
from tests.live_server import list_child_pids
from tests.ports import find_free_port


def build_demo_command(*arguments: str) -> list[str]:
    return [sys.executable, "-m", "mulin", "demo", *arguments]


def test_options_are_parsed() -> None:
    args = parser().parse_args(["demo", "--port", "81", "--seed", "4", "--residents", "500", "--fresh", "--no-serve"])
    assert (args.port, args.seed, args.residents, args.fresh, args.no_serve) == (81, 4, 500, True, True)


def test_its_defaults_are_those_of_the_builder() -> None:
    args = parser().parse_args(["demo"])
    assert args.seed == build.SEED == 1
    assert args.residents == build.RESIDENTS == 5000


def test_progress_without_a_terminal_is_a_line_for_each_stage(capsys: pytest.CaptureFixture[str]) -> None:
    report = command.ProgressLines()
    for stage, hundredths in (("database", 0), ("2026-05", 28), ("2026-05", 30), ("done", 100)):
        report(stage, hundredths)

    assert capsys.readouterr().err == "  0%  database\n 28%  2026-05\n100%  done\n"


def test_a_build_reports_its_stages_in_order(fixed_demo: FixedDemo) -> None:
    percentages = [int(number) for number in re.findall(r"^ *(\d+)%  ", fixed_demo.output, re.MULTILINE)]

    assert "  8%  单位和账号 · units and accounts\n" in fixed_demo.output
    assert percentages == sorted(percentages)
    assert (percentages[:3], percentages[-2:]) == ([0, 3, 8], [97, 99])


def test_port_in_use_is_skipped() -> None:
    with socket.socket() as listener:
        listener.bind((ports.LOOPBACK, 0))
        listener.listen()
        _host, port = listener.getsockname()
        assert ports.find_free_port(port) > port


def test_command_is_refused_outside_demo_mode(tmp_path: Path) -> None:
    process = subprocess.run(
        build_demo_command(), env=build_environment(tmp_path, "production"), capture_output=True, text=True, check=False
    )
    assert process.returncode == 2
    assert not (tmp_path / "mulin.sqlite3").exists()


def test_existing_demo_is_served_until_ctrl_c(fixed_demo: FixedDemo, tmp_path: Path) -> None:
    """Run on a copy, because the worker closes whatever has fallen due since the demo's day."""
    home = fixed_demo.copy_to(tmp_path / "served")

    process = subprocess.Popen(
        build_demo_command("--port", str(find_free_port())),
        env=build_environment(home),
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
    )
    try:
        assert process.stdout is not None

        lines = []
        for line in process.stdout:
            lines.append(line)
            if "Ctrl-C" in line:
                break

        output = "".join(lines)
        address_match = re.search(r"http://127\.0\.0\.1:\d+/tour/", output)
        assert address_match is not None
        assert "baiguo-demo" in output

        tour_url = address_match.group()
        assert _wait_for_status(tour_url) == 200
        assert _wait_for_status(tour_url.replace("/tour/", "/demo/")) == 200
    finally:
        process.send_signal(signal.SIGINT)
        process.wait(30)

    assert process.returncode == 0


def test_ctrl_c_during_a_rebuild_leaves_the_former_demo_and_no_process(fixed_demo: FixedDemo, tmp_path: Path) -> None:
    home = fixed_demo.copy_to(tmp_path / "served")
    former_database = (home / "mulin.sqlite3").stat()
    with start_waiting_demo(home, "--fresh") as demo:
        output = demo.read_until("units and accounts")
        assert ADDRESS.findall(output) == [f"{demo.site}/tour/"]  # where `mulin start` leads the browser
        assert (home / "mulin.building").exists()
        [builder_pid] = list_child_pids(demo.process.pid)

        demo.process.send_signal(signal.SIGINT)
        assert demo.process.wait(60) == 130

    assert not Path(f"/proc/{builder_pid}").exists()
    assert list(home.glob("*.building*")) == []
    assert (home / "mulin.sqlite3").stat().st_ino == former_database.st_ino


def test_killed_builder_fails_the_command(tmp_path: Path) -> None:
    with start_waiting_demo(tmp_path) as demo:
        demo.read_until("units and accounts")
        [builder_pid] = list_child_pids(demo.process.pid)
        os.kill(builder_pid, signal.SIGKILL)
        demo.read_until("was killed")

        demo.process.send_signal(signal.SIGINT)  # or the page would tell of it for some seconds more
        assert demo.process.wait(60) == 1

    assert list(tmp_path.glob("*.building*")) == []


def _wait_for_status(address: str) -> int:
    for _ in range(150):
        try:
            with urllib.request.urlopen(address, timeout=10) as response:  # noqa: S310
                return int(response.status)
        except OSError:
            time.sleep(0.1)
    pytest.fail(f"{address} does not answer")


@pytest.mark.django_db
def test_database_with_other_data_is_left_alone() -> None:
    """`demo_info=None` says that no demo has been built in this database. An empty answer means no problem."""
    assert command._describe_database_problem(demo_info=None, rebuild=False, sqlite=True) == ""

    Place.objects.create(kind="street", code="XX", path="XX/", name="真的街道", name_key="真的街道")
    assert "contains other data" in command._describe_database_problem(demo_info=None, rebuild=False, sqlite=True)
    assert "contains other data" in command._describe_database_problem(demo_info=None, rebuild=True, sqlite=True)
