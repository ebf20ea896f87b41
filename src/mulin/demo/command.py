"""The `mulin demo` command: build the demo if needed, print how to sign in, and serve it."""

from __future__ import annotations

import argparse
import logging
import os
import signal
import sys
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from typing import TYPE_CHECKING

from mulin.operations.backup.console import print_line
from mulin.operations.django_setup import NotReady, prepare

if TYPE_CHECKING:
    from mulin.demo.build import DemoInfo, Progress
    from mulin.demo.early_tour import BuildState

WIDTH = 30
FAILURE_SHOWN_SECONDS = 10  # for which the tour tells of a failed build before the command ends


class ProgressLines:
    """A progress report for output that is no terminal, such as a log or a pipe: one line for each stage."""

    def __init__(self) -> None:
        self.stage = ""

    def __call__(self, stage: str, hundredths: int) -> None:
        if stage != self.stage:
            self.stage = stage
            sys.stderr.write(f"{hundredths:3}%  {stage}\n")
            sys.stderr.flush()


def run_demo_command(args: argparse.Namespace) -> int:
    """Build the demo if needed, then serve it; return the exit status."""
    if os.environ.setdefault("MULIN_MODE", "demo") != "demo":
        return _print_error("mulin demo 只在演示模式运行。 mulin demo runs only when MULIN_MODE is demo.")

    prepare()
    # Imported here because Django can only be set up after MULIN_MODE is set.
    from django.db import connection, connections

    from mulin.demo import build, builder, newspaper_issues

    demo_info = build.find_installed_demo()
    problem = _describe_database_problem(demo_info, rebuild=args.fresh, sqlite=connection.vendor == "sqlite")
    if problem:
        return _print_error(problem)

    if demo_info is not None and not args.fresh:
        _migrate_old_demo()
        print_line(_describe_existing_demo(demo_info, args))
    elif args.builder_of:
        _build_demo(args, builder.become_builder(args.builder_of))
        return 0
    elif args.no_serve:
        with _report_build_in_terminal(verified=True) as progress:
            _build_demo(args, progress)
    else:
        return _serve_while_building(args)

    if args.newspapers:
        print_line(newspaper_issues.print_year_of_issues(f"http://127.0.0.1:{args.port}"))

    if not args.no_serve:
        from mulin.operations.serving import one_process, ports

        port = ports.find_free_port(args.port)
        newspaper_issues.enqueue_latest_issue(port)
        connections.close_all()
        one_process.serve_in_one_process(f"{ports.LOOPBACK}:{port}", lambda: print_line(format_welcome_message(port)))

    connections.close_all()
    return 0


def _describe_database_problem(demo_info: DemoInfo | None, *, rebuild: bool, sqlite: bool) -> str:
    """Return why the demo cannot use this database, or an empty string if it can."""
    from mulin.demo import build
    from mulin.operations.serving.preflight import check_unknown_migrations

    if demo_info is None:
        if build.is_database_empty():
            return ""
        return "数据库中已有其他数据，未作改动。 The database already contains other data. Nothing was changed."
    if rebuild:
        return "" if sqlite else "请先清空这个数据库，再用 --fresh。 Empty the database before you use --fresh."
    return check_unknown_migrations()


def _print_error(message: str) -> int:
    sys.stderr.write(f"{message}\n")
    return 2


def _migrate_old_demo() -> None:
    from django.core.management import call_command

    from mulin.operations.serving.preflight import count_pending_migrations

    if count_pending_migrations():
        print_line("正在升级旧版本生成的演示数据。 Upgrading demo data from an earlier version.")
        call_command("migrate", verbosity=0, interactive=False)


def _serve_while_building(args: argparse.Namespace) -> int:
    """Serve the tour at once, and the demo from the same server when it is built; return only if the build fails."""
    from django.db import connections

    from mulin.demo import builder, clock, newspaper_issues
    from mulin.demo.early_tour import BuildState
    from mulin.operations.serving import one_process, ports, web

    for stop_signal in one_process.STOP_SIGNALS:
        signal.signal(stop_signal, signal.default_int_handler)

    connections.close_all()  # the builder replaces the database's file
    port = ports.find_free_port(args.port)
    site = f"http://{ports.LOOPBACK}:{port}"
    state = BuildState()
    _start_server_thread(f"{ports.LOOPBACK}:{port}", state)
    print_line(f"现在即可打开导览。 The tour is open: {site}/tour/")

    try:
        _follow_builder(args, state)
    except builder.BuildFailedError as error:
        state.failure = str(error)
        with suppress(KeyboardInterrupt):
            sys.stderr.write(f"{error}\n")
            time.sleep(FAILURE_SHOWN_SECONDS)
        return error.exit_status

    clock.restart_demo_clock()  # this process still has the clock of what was here before
    if args.newspapers:
        state.stage = "印制社区报 · printing newspapers"
        print_line(newspaper_issues.print_year_of_issues(site))

    web.load_application()
    newspaper_issues.enqueue_latest_issue(port)
    connections.close_all()
    with one_process.run_worker_thread():
        state.is_ready = True
        print_line(format_welcome_message(port))
        while True:
            time.sleep(1)  # Ctrl-C ends a sleep on Windows too, but not the wait for a thread


def _start_server_thread(bind: str, state: BuildState) -> None:
    from django.core.wsgi import get_wsgi_application

    from mulin.operations.serving import one_process, sizes

    logging.getLogger("django.request").addFilter(state.is_worth_logging)
    server = one_process.create_server(state.wrap(get_wsgi_application()), bind, sizes.get_thread_count())
    threading.Thread(target=server.run, name="server", daemon=True).start()


def _follow_builder(args: argparse.Namespace, state: BuildState) -> None:
    """Have a second process build the demo, and show its progress in the terminal and on the tour."""
    from mulin.demo import builder

    options = [f"--seed={args.seed}", f"--residents={args.residents}", *(["--fresh"] if args.fresh else [])]
    with _report_build_in_terminal(verified=False) as show_in_terminal:

        def show_progress(stage: str, hundredths: int) -> None:
            state.stage = stage
            state.hundredths = hundredths
            show_in_terminal(stage, hundredths)

        builder.run_builder(options, show_progress)


def _build_demo(args: argparse.Namespace, progress: Progress) -> None:
    from mulin.demo import build, clock, pictures

    # A demo that is served is verified by its worker at once, as last night's job.
    options = build.DemoOptions(
        seed=args.seed,
        residents=args.residents,
        verify=args.no_serve,
        showcase=args.residents >= build.RESIDENTS,  # whoever asks for fewer wants a quick build
    )

    pictures.prerender_photos(build.list_needed_demo_photos(options))
    try:
        build.build_demo(options, progress=progress)
    except build.DemoIsWrong as error:
        raise NotReady(f"演示数据未通过核对。 The demo data failed verification.\n{error}") from error
    clock.restart_demo_clock()


@contextmanager
def _report_build_in_terminal(*, verified: bool) -> Iterator[Progress]:
    """Announce a build, yield the report of its progress, and print the size of the demo when it is built."""
    from mulin.demo import build

    started = time.monotonic()
    print_line("正在生成演示数据，约需两三分钟。 Building the demo, which takes two or three minutes.")
    is_terminal = sys.stderr.isatty()
    try:
        yield _draw_progress_bar if is_terminal else ProgressLines()
    finally:
        if is_terminal:
            sys.stderr.write("\r" + " " * 86 + "\r")  # erase the progress bar

    if info := build.find_demo_info():
        print_line(_describe_new_demo(info, time.monotonic() - started, verified=verified))


def _describe_new_demo(info: DemoInfo, seconds: float, *, verified: bool) -> str:
    chinese_verdict = "核对无误，" if verified else ""
    english_verb = "Built and verified" if verified else "Built"
    line = (
        f"演示数据已生成：{info.residents} 位居民，{info.actions} 次操作，{chinese_verdict}用时 {seconds:.0f} 秒。\n"
        f"{english_verb}: {info.residents} residents, {info.actions} actions, {seconds:.0f} s."
    )
    if info.skipped:
        line += (
            f"\n跳过了 {info.skipped} 个不合规则的步骤。 Steps skipped because the rules refused them: {info.skipped}."
        )
    return line


def _draw_progress_bar(stage: str, hundredths: int) -> None:
    filled_width = WIDTH * hundredths // 100
    bar = "█" * filled_width + " " * (WIDTH - filled_width)
    sys.stderr.write(f"\r[{bar}] {hundredths:3}%  {stage:<38}")
    sys.stderr.flush()


def _describe_existing_demo(demo_info: DemoInfo, args: argparse.Namespace) -> str:
    from django.utils import timezone

    from mulin.demo.build import RESIDENTS, SEED

    today = timezone.localdate()
    line = f"演示中的今天是 {today}。 In the demo, today is {today}.\n重新开始：mulin demo --fresh starts it anew."

    requested_options = (args.seed, args.residents)
    default_options = (SEED, RESIDENTS)
    built_options = (demo_info.seed, demo_info.residents)
    if requested_options not in {default_options, built_options}:
        line += "\n--seed 和 --residents 仅在重新生成时有效。 --seed and --residents apply only with --fresh."
    return line


def format_welcome_message(port: int) -> str:
    """Return the terminal message with the demo's addresses and the sign-in details of each role."""
    from mulin.demo.staff import PASSWORD

    home = f"http://127.0.0.1:{port}"
    return f"""
  睦邻 · Mulin

  打开 Open              {home}/
  五分钟导览 Tour (en)   {home}/tour/
  切换身份 Any role      {home}/demo/

  也可以自己登录 Or sign in yourself, password {PASSWORD}
    工作人员 staff       {home}/in/staff/   gh-worker 社工 worker · gh-secretary 书记 secretary
                         office-1 街道办 office · callback 回访员 follow-up calls · steward 管理员 administrator
    单位 units           {home}/in/unit/    gh-property 物业 property · construction 城建办 · police 派出所
    居民 residents       回执和邻里卡见 receipt and card at {home}/demo/

  停止 Stop              Ctrl-C
"""
