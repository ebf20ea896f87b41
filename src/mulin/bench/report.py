"""Writing docs/benchmarks.md from each benchmark's latest result: date, machine, figures and missing figures.

The results are stored as JSON in a folder beside the page, so that one benchmark can be run again
without the others.
"""

from __future__ import annotations

import json
import os
import platform
from collections.abc import Iterable, Mapping
from datetime import datetime
from pathlib import Path
from typing import Any

Result = Mapping[str, Any]


def _get_cpu_name() -> str:
    try:
        lines = Path("/proc/cpuinfo").read_text(encoding="utf-8").splitlines()
    except OSError:
        return platform.processor()
    model_lines = (line for line in lines if line.startswith("model name"))
    _label, _colon, cpu_name = next(model_lines, "").partition(":")
    return cpu_name.strip()


def _get_memory_gb() -> float:
    return float(os.sysconf("SC_PAGE_SIZE") * os.sysconf("SC_PHYS_PAGES")) / 2**30


def describe_run_environment(now: datetime, load: tuple[float, float, float]) -> str:
    """Describe when a benchmark ran, on which machine and under what load."""
    load_1_min, _load_5_min, load_15_min = load
    return (
        f"{now:%Y-%m-%d %H:%M} UTC, Python {platform.python_version()}, {platform.system()} on {platform.machine()}: "
        f"{_get_cpu_name() or 'unknown processor'}, {os.cpu_count()} cores, {_get_memory_gb():.0f} GB. "
        f"Load at the start: {load_1_min:.1f} (1 min), {load_15_min:.1f} (15 min)"
    )


def save_benchmark_results_and_report(results: Iterable[Result], page: Path) -> None:
    """Store each result as JSON in place of its benchmark's previous one, and rewrite the results page."""
    folder = page.with_suffix("")
    folder.mkdir(parents=True, exist_ok=True)
    for result in results:
        name = f"{result['bench']}-{result['database']}.json"
        (folder / name).write_text(json.dumps(result, ensure_ascii=False, indent=1) + "\n", encoding="utf-8")

    stored_results = [json.loads(file.read_text(encoding="utf-8")) for file in sorted(folder.glob("*.json"))]
    page.write_text(format_benchmark_results_page(stored_results), encoding="utf-8")


def _format_number(value: float | None) -> str:
    return "—" if value is None else f"{value:,.4g}"


def _format_measured_value(figure: Result) -> str:
    """Return a figure with its unit, with more digits if rounding would make a missed target look reached."""
    if figure["value"] is None:
        return "missing"

    number = _format_number(figure["value"])
    if figure["reached"] is False and number == _format_number(figure["target"]):
        number = f"{figure['value']:,.8g}"
    return f"{number} {figure['unit']}".strip()


def _format_measurement_table_row(figure: Result) -> str:
    value = _format_measured_value(figure)
    peer = ""
    if figure["peer"]:
        peer_value = figure["peer_value"]
        peer_text = "not installed" if peer_value is None else _format_number(peer_value)
        peer = f"{figure['peer']}: {peer_text}"

    target = ""
    if figure["target"] is not None:
        sign = "≤" if figure["at_most"] else "≥"
        target = f"{sign} {_format_number(figure['target'])}"
        target += {True: " ✓", False: " ✗", None: ""}[figure["reached"]]

    ratio = "" if figure["ratio"] is None else f"{figure['ratio']:.3g}"
    cells = (f"`{figure['name']}`", value, peer, ratio, target, str(figure["note"]).replace("|", "/"))
    return "| " + " | ".join(cells) + " |"


def _format_benchmark_report_section(result: Result) -> list[str]:
    lines = [f"## {result['bench']}, {result['database']}", "", f"{result['title']}.", ""]
    kind = "a quick look, not the full run" if result["quick"] else "the full run"
    rounds = max((figure["rounds"] for figure in result["figures"]), default=1)
    lines += [
        f"Measured {result['measured']}. Mulin {result['version']}.",
        f"Data: {result['data']}. {kind.capitalize()}; up to {rounds} rounds.",
        "",
    ]
    if result["problem"]:
        lines += [f"**Could not be measured to the end:** {result['problem']}", ""]

    if result["figures"]:
        lines += ["| figure | value | peer | ratio | target | |", "|---|---|---|---|---|---|"]
        lines += [_format_measurement_table_row(figure) for figure in result["figures"]]
        lines.append("")

    if result["missing"]:
        lines += ["Missing here: " + ", ".join(f"`{name}`" for name in result["missing"]) + ".", ""]

    return lines


def format_benchmark_results_page(results: Iterable[Result]) -> str:
    """Format all benchmark results as one Markdown page."""
    lines = [
        "# Benchmark results",
        "",
        (
            "Written by `mulin bench NAME --markdown docs/benchmarks.md`, bench by bench, or by `--all` in one go. "
            "Each part says when and on what it was measured; the figures lie beside this page as JSON."
        ),
        "",
        (
            "A value and its peer's are measured in turns in the same run, several rounds, and the median is shown. "
            "Where the load is above the number of cores, wall seconds say little and CPU seconds are long; "
            "ratios hold, because both run under the same load. *Ratio* is ours over the peer's. What could not be "
            "measured here is named as missing."
        ),
        "",
    ]
    for result in results:
        lines += _format_benchmark_report_section(result)

    return "\n".join(lines).rstrip() + "\n"
