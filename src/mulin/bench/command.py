"""The `mulin bench` command, which runs one benchmark in this process or each in a process of its own.

The exit status is 2 when a benchmark could not be measured.
"""

from __future__ import annotations

import argparse
import json
import os
import subprocess
import sys
import tempfile
import time
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from mulin import bench
from mulin.bench import contract, report
from mulin.operations.django_setup import preload_slow_libraries

FILES = ("train", "test", "topics", "pbf", "pmed")


def run_bench_command(args: argparse.Namespace) -> int:
    """List the benchmarks, or run them and write their results; return the exit status."""
    if args.list:
        for name in bench.list_benchmark_names():
            print(f"{name:10} {bench.load_benchmark(name).TITLE}")
        return 0

    if args.pages and (args.name != "pages" or args.all or args.markdown):
        print("不能测量：页面名称只能跟在 pages 后面，且不能与 --all、--markdown 同用。")
        return 2

    if args.all:
        results = [_run_benchmark_in_subprocess(name, args) for name in bench.list_benchmark_names()]
    else:
        results = [_run_benchmark_in_process(args.name, args)]

    if args.json:
        json_content: Any = results if args.all else results[0]
        args.json.write_text(json.dumps(json_content, ensure_ascii=False, indent=1), encoding="utf-8")
    if args.markdown:
        report.save_benchmark_results_and_report(results, args.markdown)

    return 2 if any(result["problem"] for result in results) else 0


def _build_benchmark_options(args: argparse.Namespace) -> bench.Options:
    data_folder = args.data
    if not data_folder and os.environ.get("MULIN_DATA"):
        data_folder = Path(os.environ["MULIN_DATA"])

    files = {key: getattr(args, key) for key in FILES if getattr(args, key)}
    return bench.Options(
        data=data_folder,
        database=args.database,
        quick=args.quick,
        million=args.million,
        pages=tuple(args.pages),
        files=files,
    )


def _run_benchmark_in_process(name: str, args: argparse.Namespace) -> dict[str, Any]:
    """Run one benchmark, printing its figures as they come and then the cost of the run itself."""
    options = _build_benchmark_options(args)
    print(f"== {name}")
    figures: list[bench.Figure] = []
    problem = ""

    def record_and_print_measurement(figure: bench.Figure) -> None:
        figures.append(figure)
        print(bench.format_benchmark_result_line(figure), flush=True)

    # Loaded before the timers start, so that import time is not counted.
    preload_slow_libraries()
    environment = report.describe_run_environment(datetime.now(UTC), os.getloadavg())
    wall_start = time.perf_counter()
    cpu_start = bench.get_cpu_seconds()
    try:
        for figure in bench.load_benchmark(name).run(options):
            record_and_print_measurement(figure)
    except bench.Missing as error:
        problem = str(error)
        print(f"不能测量：{problem}")

    if figures:
        wall_s = time.perf_counter() - wall_start
        cpu_s = bench.get_cpu_seconds() - cpu_start
        record_and_print_measurement(
            bench.Figure("run.cpu_s", round(cpu_s, 1), "s", note=f"the whole bench; wall {wall_s:.1f} s")
        )
        record_and_print_measurement(bench.Figure("run.peak_mb", round(bench.get_peak_memory_mb()), "MB"))

    measured_names = (figure.name for figure in figures if figure.value is not None)
    missing_names = [] if options.pages else contract.list_missing_benchmark_measurements(name, measured_names)
    for missing_name in missing_names:
        print(f"{missing_name:34} {'—':>12}        missing")

    result_json = bench.build_benchmark_result_json(name, figures, options)
    return result_json | {"measured": environment, "problem": problem, "missing": missing_names}


def _run_benchmark_in_subprocess(name: str, args: argparse.Namespace) -> dict[str, Any]:
    """Run one benchmark in a subprocess, so that its memory use and settings are isolated."""
    with tempfile.TemporaryDirectory(prefix="mulin-bench-") as folder:
        file = Path(folder) / "figures.json"
        command = [sys.executable, "-m", "mulin", "bench", name, "--json", str(file), "--database", args.database]
        if args.quick:
            command.append("--quick")
        if args.million:
            command.append("--million")
        for option in ("data", *FILES):
            if value := getattr(args, option):
                command += [f"--{option}", str(value)]

        status = subprocess.run(command, check=False).returncode  # noqa: S603 - our own command
        if file.is_file():
            result: dict[str, Any] = json.loads(file.read_text(encoding="utf-8"))
            return result

    empty_result = bench.build_benchmark_result_json(name, [], _build_benchmark_options(args))
    empty_result["measured"] = report.describe_run_environment(datetime.now(UTC), os.getloadavg())
    return empty_result | {
        "problem": f"it broke off with status {status}",
        "missing": contract.list_missing_benchmark_measurements(name, ()),
    }
