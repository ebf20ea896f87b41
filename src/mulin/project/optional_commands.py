"""The options of `mulin demo` and `mulin bench`, whose packages are imported only when they run."""

from __future__ import annotations

import argparse
from pathlib import Path
from typing import Any

BENCH_INPUTS = {
    "data": "folder of real data (default: MULIN_DATA); without it most benchmarks generate theirs",
    "train": "for text: a CSV file of labelled messages to learn from",
    "test": "for text: a CSV file of labelled messages that are held back",
    "topics": "for text: a workbook of messages in which to find topics",
    "pbf": "for reach: an OpenStreetMap extract",
    "pmed": "for siting: the folder of the OR-Library's p-median files",
}


def add_demo_parser(commands: Any) -> None:
    """Add the `demo` subcommand to the argument parser."""
    parser = commands.add_parser("demo", help="run a demo with a fictional sub-district")
    parser.add_argument(
        "--port", type=int, default=8000, help="port to listen on; if it is in use, the next free one is used"
    )
    parser.add_argument("--seed", type=int, default=1, help="seed from which the data is invented")
    parser.add_argument(
        "--residents", type=int, default=5000, metavar="N", help="number of residents (default: %(default)s)"
    )
    parser.add_argument("--fresh", action="store_true", help="rebuild the demo, and set its clock back to the start")
    parser.add_argument("--no-serve", action="store_true", help="build the demo without starting the server")
    parser.add_argument(
        "--newspapers", action="store_true", help="print four issues of the demo's newspaper, one for each quarter"
    )
    parser.add_argument("--builder-of", type=int, default=0, help=argparse.SUPPRESS)  # the builder of that process
    parser.set_defaults(run=_run_demo)


def _run_demo(args: argparse.Namespace) -> int:
    from mulin.demo.command import run_demo_command

    return run_demo_command(args)


def add_bench_parser(commands: Any) -> None:
    """Add the `bench` subcommand to the argument parser."""
    parser = commands.add_parser("bench", help="run benchmarks and compare with similar software")
    parser.add_argument("name", nargs="?", default="", help="the benchmark to run")
    parser.add_argument(
        "pages", nargs="*", default=[], metavar="PAGE", help="for pages: measure only these, such as home or desk"
    )
    parser.add_argument("--list", action="store_true", help="name the benchmarks")
    parser.add_argument("--all", action="store_true", help="run every benchmark, each in a process of its own")
    parser.add_argument(
        "--quick",
        action="store_true",
        help="measure less, in about a minute; a first run that builds a town, as for pages, takes about five",
    )
    parser.add_argument(
        "--million",
        action="store_true",
        help="for the voice benchmark: also test twenty years of a city district's data",
    )
    parser.add_argument(
        "--database",
        choices=["sqlite", "postgresql"],
        default="sqlite",
        help="the database to measure (default: %(default)s)",
    )
    parser.add_argument("--json", type=Path, metavar="FILE", help="write the results as JSON (a list, with --all)")
    parser.add_argument(
        "--markdown",
        type=Path,
        metavar="FILE",
        help="write the results into a Markdown page, such as docs/benchmarks.md",
    )
    for name, meaning in BENCH_INPUTS.items():
        parser.add_argument(f"--{name}", type=Path, metavar="PATH", help=meaning)

    parser.set_defaults(run=_run_bench)


def _run_bench(args: argparse.Namespace) -> int:
    from mulin.bench.command import run_bench_command

    return run_bench_command(args)
