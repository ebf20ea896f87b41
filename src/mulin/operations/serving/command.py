"""The `mulin serve` and `mulin work` commands: the web server and the worker of a production installation."""

from __future__ import annotations

import argparse
import json
import os
import signal
import sys
import time
from collections.abc import Callable
from contextlib import suppress
from typing import Any

from mulin import operating_system
from mulin.operations.django_setup import NotReady, prepare
from mulin.operations.serving import ports, sizes, startup, supervisor

DEFAULT_BIND = "127.0.0.1:8000"
_HIGHEST_PORT = 65535


def add_serving_parsers(commands: Any) -> None:
    """Add the `serve` and `work` subcommands."""
    parser: argparse.ArgumentParser = commands.add_parser("serve", help="run the web server and the background worker")
    parser.add_argument(
        "--bind",
        default="",
        metavar="HOST:PORT",
        help=f"address or unix:/path to listen on (default: MULIN_BIND, or {DEFAULT_BIND})",
    )
    parser.add_argument(
        "--workers", type=int, default=0, metavar="N", help="number of web processes (default: MULIN_WORKERS)"
    )
    parser.add_argument("--web-of", type=int, default=0, help=argparse.SUPPRESS)  # the web child of that process
    parser.set_defaults(run=run_serve_command)

    parser = commands.add_parser("work", help="run only the background worker, for queued jobs and scheduled tasks")
    parser.add_argument("--of", type=int, default=0, help=argparse.SUPPRESS)
    parser.set_defaults(run=run_work_command)


def _require_valid_port(bind: str) -> None:
    """Refuse an invalid port, with which the web server would fail and be restarted endlessly."""
    if bind.startswith(("unix:", "fd:")):
        return

    _ipv6_host, _bracket, rest = bind.rpartition("]")  # an IPv6 address has colons of its own
    _host, colon, port = rest.removeprefix("tcp://").rpartition(":")
    if not colon:
        return

    if not port.isdecimal() or int(port) > _HIGHEST_PORT:
        raise NotReady(
            f"--bind {bind} 格式有误，应如 {DEFAULT_BIND}。 --bind must be an address such as {DEFAULT_BIND}."
        )


def _print_startup_warnings(bind: str) -> None:
    """Warn about unsafe settings and an occupied port, without preventing the start."""
    from mulin.operations.checking import environment
    from mulin.operations.checking.finding import UNSAFE

    for finding in environment.check_environment():
        if finding.level == UNSAFE:
            sys.stderr.write(f"{finding}\n")
    if ports.is_port_in_use(bind):
        sys.stderr.write(
            f"{bind} 已被其他程序占用，正在等待释放。更换端口：--bind\n"
            f"Another program is listening on {bind}. Waiting for the port to be free; use --bind to choose another.\n"
        )


def announce_ready(bind: str) -> None:
    """Say that the server answers, and at which address."""
    from django.conf import settings

    with suppress(OSError):  # the log may lie on a disk that is full
        sys.stdout.write(
            f"睦邻已启动，请打开 {settings.MULIN_ORIGIN}/ ；按 Ctrl-C 停止。\n"
            f"Mulin is ready at {settings.MULIN_ORIGIN}/ and is listening on {bind}. Press Ctrl-C to stop it.\n"
        )
        sys.stdout.flush()


def _wait_for_port(bind: str) -> None:
    while ports.is_port_in_use(bind):
        time.sleep(startup.RETRY_SECONDS)


def _run_gunicorn(bind: str, workers: int) -> None:
    from mulin.operations.serving.gunicorn_server import GunicornLogger, GunicornServer

    _wait_for_port(bind)
    GunicornServer(
        bind=bind,
        name="mulin",
        workers=workers,
        threads=sizes.get_thread_count(),
        logger_class=GunicornLogger,
        when_ready=lambda _arbiter: announce_ready(bind),
    ).run()


def run_one_process(bind: str, on_ready: Callable[[], None]) -> None:
    """Serve a checked installation and run its jobs in this process, until told to stop."""
    from mulin.operations.serving import one_process
    from mulin.operations.serving.peer_checks import WorkerPresence

    _wait_for_port(bind)
    one_process.serve_in_one_process(bind, on_ready, WorkerPresence())


def run_serve_command(args: argparse.Namespace) -> int:
    """Wait for the database and disk, then keep a web server and a worker running until told to stop.

    The supervisor starts this command again for its web child, with its own process id in `--web-of`.
    """
    args.bind = args.bind or os.environ.get("MULIN_BIND") or DEFAULT_BIND
    _require_valid_port(args.bind)
    workers = args.workers or sizes.get_web_process_count()
    sizes.get_thread_count()  # refuses a wrong setting before a child would
    if workers < 1:
        raise NotReady("--workers 不能小于 1。 --workers must be at least 1.")

    if args.web_of:
        prepare()
        operating_system.exit_with_parent(args.web_of)
        _run_gunicorn(args.bind, workers)
        return 0

    signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))  # the first process of a container has no default for it
    startup.wait_until_ready(static=True)
    with suppress(OSError):  # the log may lie on a disk that is full
        _print_startup_warnings(args.bind)

    if operating_system.IS_WINDOWS:
        run_one_process(args.bind, lambda: announce_ready(args.bind))
        return 0

    return _become_supervisor(args.bind, workers)


def _become_supervisor(bind: str, workers: int) -> int:
    """Replace this process with a supervisor of the web server and the worker; this never returns."""
    mulin_command = [sys.executable, "-m", "mulin"]
    pid = str(os.getpid())
    web_command = [*mulin_command, "serve", "--bind", bind, "--workers", str(workers), "--web-of", pid]
    work_command = [*mulin_command, "work", "--of", pid]
    children = json.dumps([web_command, work_command])
    # the same process goes on without Django, whose memory it does not need for watching two children
    return os.execv(sys.executable, [sys.executable, "-m", supervisor.__name__, children])  # noqa: S606


def run_work_command(args: argparse.Namespace) -> int:
    """Run the background worker until told to stop."""
    supervisor_pid = args.of  # 0 if the worker was started on its own
    if supervisor_pid:
        operating_system.exit_with_parent(supervisor_pid)
    startup.wait_until_ready(static=False)
    from mulin.core.db import shared_cache
    from mulin.operations.serving import worker
    from mulin.operations.serving.peer_checks import WorkerPresence

    shared_cache.listen_for_cache_invalidations()
    presence = WorkerPresence()
    if conflict := presence.join_servers():
        sys.stderr.write(f"{conflict}\n")
        return supervisor.STOP_ALL if supervisor_pid else 2

    stop = worker.install_stop_handlers()
    worker.run_worker_loop(stop, presence)
    return 0
