"""The `mulin serve` and `mulin work` commands: the web server and the worker of a production installation."""

from __future__ import annotations

import argparse
import errno
import json
import os
import signal
import socket
import sys
from contextlib import suppress
from typing import Any

from mulin.operations.django_setup import NotReady, prepare
from mulin.operations.serving import sizes, startup, supervisor

DEFAULT_BIND = "127.0.0.1:8000"


def add_serving_parsers(commands: Any) -> None:
    """Add the `serve` and `work` subcommands."""
    one: argparse.ArgumentParser = commands.add_parser("serve", help="run it: the web server and the worker")
    one.add_argument(
        "--bind", default="", metavar="HOST:PORT", help=f"or unix:/path; else MULIN_BIND, or {DEFAULT_BIND}"
    )
    one.add_argument("--workers", type=int, default=0, metavar="N", help="web processes; else MULIN_WORKERS")
    one.add_argument("--web-of", type=int, default=0, help=argparse.SUPPRESS)  # the web child of that process
    one.set_defaults(run=run_serve_command)
    one = commands.add_parser("work", help="only the worker: does the jobs, and what falls due each minute")
    one.add_argument("--of", type=int, default=0, help=argparse.SUPPRESS)
    one.set_defaults(run=run_work_command)


def _require_valid_port(bind: str) -> None:
    """Refuse an invalid port, with which the web server would fail and be restarted endlessly."""
    _host, colon, port = bind.rpartition("]")[2].removeprefix("tcp://").rpartition(":")
    if colon and not bind.startswith(("unix:", "fd:")) and not (port.isdecimal() and int(port) < 2**16):
        raise NotReady(f"--bind {bind} 看不懂，要像 {DEFAULT_BIND} 这样写。 Write --bind like {DEFAULT_BIND}.")


def _print_startup_warnings(bind: str) -> None:
    """Warn about unsafe settings and an occupied port, without preventing the start."""
    from mulin.operations.checking import environment  # noqa: PLC0415
    from mulin.operations.checking.finding import UNSAFE  # noqa: PLC0415

    for one in environment.check_environment():
        if one.level == UNSAFE:
            sys.stderr.write(f"{one}\n")
    if _is_port_in_use(bind):
        sys.stderr.write(
            f"{bind} 上已经有别的程序，等它让出来。看是哪一个：ss -ltnp；换一个端口：--bind\n"
            f"Another program listens on {bind}; waiting for it to go. See `ss -ltnp`, or choose with --bind.\n"
        )


def _is_port_in_use(bind: str) -> bool:
    """Return whether another program listens on the address; sockets and names are left to the web server."""
    host, _colon, port = bind.rpartition(":")
    with socket.socket() as probe:
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            probe.bind((host, int(port)))
        except OSError as no:
            return no.errno == errno.EADDRINUSE
        except ValueError:
            return False
    return False


def run_serve_command(args: argparse.Namespace) -> int:
    """Wait for the database and disk, then keep a web server and a worker running until told to stop."""
    args.bind = args.bind or os.environ.get("MULIN_BIND") or DEFAULT_BIND
    _require_valid_port(args.bind)
    workers = args.workers or sizes.get_web_process_count()
    threads = sizes.get_thread_count()
    if workers < 1:
        raise NotReady("--workers 至少是 1。 --workers is at least 1.")
    if args.web_of:
        prepare()
        from mulin.operations.serving.web import GunicornServer  # noqa: PLC0415

        supervisor.exit_with_parent(args.web_of)
        logger = "mulin.operations.logs.GunicornLogger"
        GunicornServer(bind=args.bind, name="mulin", workers=workers, threads=threads, logger_class=logger).run()
        return 0
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))  # the first process of a container has no default for it
    startup.wait_until_ready(static=True)
    with suppress(OSError):  # the log may lie on a disk that is full
        _print_startup_warnings(args.bind)
    if sys.stdout.isatty():
        sys.stdout.write(f"睦邻开在 {args.bind} ，Ctrl-C 停下。 Mulin runs there; Ctrl-C stops it.\n")
    me = [sys.executable, "-m", "mulin"]
    this = str(os.getpid())
    web = [*me, "serve", "--bind", args.bind, "--workers", str(workers), "--web-of", this]
    children = json.dumps([web, [*me, "work", "--of", this]])
    # the same process goes on without Django, whose memory it does not need for watching two children
    return os.execv(sys.executable, [sys.executable, "-m", supervisor.__name__, children])  # noqa: S606


def run_work_command(args: argparse.Namespace) -> int:
    """Run the background worker until told to stop."""
    if args.of:
        supervisor.exit_with_parent(args.of)
    startup.wait_until_ready(static=False)
    from mulin.core.db import shared_cache  # noqa: PLC0415
    from mulin.operations.serving import worker  # noqa: PLC0415
    from mulin.operations.serving.peer_checks import WorkerPresence  # noqa: PLC0415

    shared_cache.listen_for_cache_invalidations()
    presence = WorkerPresence()
    if conflict := presence.join_servers():
        sys.stderr.write(f"{conflict}\n")
        return supervisor.STOP_ALL if args.of else 2
    stop = worker.install_stop_handlers()
    worker.run_worker_loop(stop, presence)
    return 0
