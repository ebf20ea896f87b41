"""Writing docs/benchmarks.md from each benchmark's latest result: date, machine, figures and missing figures.

The results are stored as JSON in a folder beside the page, so that one benchmark can be run again
without the others.
"""

from __future__ import annotations

import json
import os
import platform
import re
import tomllib
from collections import defaultdict
from collections.abc import Iterable, Mapping
from datetime import datetime
from decimal import Decimal
from functools import cache
from pathlib import Path
from typing import Any

Result = Mapping[str, Any]

_UNIT_SIGNS = {"x": "×", "us": "µs", "1/s": "a second"}
_DATA_ORIGINS = {"data": "data from outside the repository", "synthetic": "generated data"}
_PAGE_COLUMNS = {
    "anew_ms": "Uncached",
    "cpu_ms": "Cached",
    "queries": "Queries",
    "ratio_to_list": "Against its yardstick",
}
_PAGE_METRICS = {*_PAGE_COLUMNS, "ratio_to_bare"}  # the last follows from the two cached times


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

    page.write_text(format_stored_results_page(folder), encoding="utf-8")


@cache
def _load_labels() -> dict[str, dict[str, str]]:
    return tomllib.loads(Path(__file__).with_name("labels.toml").read_text(encoding="utf-8"))


def list_labelled_subjects(bench: str) -> list[str]:
    """Return the names of what a benchmark measures in several ways, such as its pages."""
    return [name for name in _load_labels()[bench] if "." not in name]


def find_figure_label(bench: str, name: str) -> str | None:
    """Return what a figure measures in words: its own label, or those of its subject and its metric."""
    name, _at, size = name.partition("@")
    labels = _load_labels()["every"] | _load_labels().get(bench, {})
    subject, _dot, metric = name.rpartition(".")

    if name in labels:
        label = labels[name]
    elif subject in labels and f"*.{metric}" in labels:
        label = f"{labels[subject]}: {labels[f'*.{metric}']}"
    elif f"{subject}.*" in labels:
        label = f"{labels[f'{subject}.*']}: {metric.replace('_', ' ')}"
    else:
        return None
    return f"{label}, among {_spell_out_sizes(size)}" if size else label


def _spell_out_sizes(text: str) -> str:
    """Write sizes such as 1e4, which stand in figures' names, as 10,000."""
    return re.sub(r"\b1e(\d)\b", lambda size: f"{10 ** int(size[1]):,}", text)


def format_figure_number(value: float, digits: int = 3) -> str:
    """Return a number without an exponent: to so many significant digits, or whole if it has more."""
    if abs(value) >= 10**digits:
        return f"{value:,.0f}"
    rounded = Decimal(f"{value:.{digits}g}")
    return f"{rounded:,f}"


def _add_unit(number: str, figure: Result) -> str:
    return f"{number} {_UNIT_SIGNS.get(figure['unit'], figure['unit'])}".strip()


def _format_measured_value(figure: Result) -> str:
    """Return a figure with its unit, with more digits if rounding would make a missed target look reached."""
    if figure["value"] is None:
        return "missing"

    number = format_figure_number(figure["value"])
    if figure["reached"] is False and number == format_figure_number(figure["target"]):
        number = format_figure_number(figure["value"], digits=8)
    return _add_unit(number, figure)


def _format_peer(figure: Result) -> str:
    if not figure["peer"]:
        return ""
    if figure["peer_value"] is None:
        return f"{figure['peer']}: not installed"
    return f"{figure['peer']}: {_add_unit(format_figure_number(figure['peer_value']), figure)}"


def _format_target(figure: Result) -> str:
    if figure["target"] is None:
        return ""
    sign = "≤" if figure["at_most"] else "≥"
    verdict = {True: " ✓", False: " ✗", None: ""}[figure["reached"]]
    return f"{sign} {format_figure_number(figure['target'])}{verdict}"


def _format_table(headings: list[str], rows: list[list[str]]) -> list[str]:
    if not rows:
        return []
    heading_line, *lines = ["| " + " | ".join(cells) + " |" for cells in [headings, *rows]]
    return [heading_line, "|" + "---|" * len(headings), *lines, ""]


def _format_figure_table(bench: str, figures: list[Result]) -> list[str]:
    rows = []
    for figure in figures:
        label = find_figure_label(bench, figure["name"]) or f"`{figure['name']}`"
        note = _spell_out_sizes(figure["note"]).replace("|", "/")
        rows.append([label, _format_measured_value(figure), _format_peer(figure), _format_target(figure), note])
    return _format_table(["What", "Result", "Peer", "Target", "Note"], rows)


def _format_page_tables(figures: list[Result]) -> list[str]:
    """Return a table with one row for each page, and another of the figures that are not a page's."""
    figures_by_page: dict[str, dict[str, Result]] = defaultdict(dict)
    other_figures = []
    page_names = {figure["name"].removesuffix(".anew_ms") for figure in figures}
    for figure in figures:
        page, _dot, metric = figure["name"].rpartition(".")
        if page in page_names and metric in _PAGE_METRICS:
            figures_by_page[page][metric] = figure
        else:
            other_figures.append(figure)

    rows = [_format_page_row(page, by_metric) for page, by_metric in figures_by_page.items()]
    headings = ["Page", *_PAGE_COLUMNS.values(), "Target", "Bare Django view"]
    return _format_table(headings, rows) + _format_figure_table("pages", other_figures)


def _format_page_row(page: str, by_metric: dict[str, Result]) -> list[str]:
    cells = [find_figure_label("pages", page) or f"`{page}`"]
    cells += [_format_measured_value(by_metric[metric]) if metric in by_metric else "" for metric in _PAGE_COLUMNS]

    ratio = by_metric.get("ratio_to_list")  # the list of matters has no yardstick
    cells.append(_format_target(ratio) if ratio else "")
    cells.append(f"{format_figure_number(by_metric['cpu_ms']['peer_value'])} ms")
    return cells


def _format_benchmark_report_section(result: Result) -> list[str]:
    title = result["title"]
    lines = [f"## {result['bench']}, {result['database']}", "", f"{title[:1].upper()}{title[1:]}.", ""]

    run = "a quick look, not the full run" if result["quick"] else "the full run"
    lines += [
        f"Measured {result['measured']}. Mulin {result['version']}.",
        f"{run.capitalize()}, with {_DATA_ORIGINS.get(result['data'], result['data'])}.",
        "",
    ]
    if result["problem"]:
        lines += [f"**Could not be measured to the end:** {result['problem']}", ""]

    if result["bench"] == "pages":
        lines += _format_page_tables(result["figures"])
    else:
        lines += _format_figure_table(result["bench"], result["figures"])

    if result["missing"]:
        lines += ["Missing here: " + ", ".join(f"`{name}`" for name in result["missing"]) + ".", ""]
    return lines


def format_stored_results_page(folder: Path) -> str:
    """Format the results that are stored in a folder as one Markdown page."""
    lines = [
        "# Benchmark results",
        "",
        (
            "`mulin bench NAME --markdown docs/benchmarks.md` stores a benchmark's result as JSON beside this page, "
            "and rewrites the page. [Performance](performance.md) says how to run and read them."
        ),
        "",
        (
            "A result and its peer's are measured in turns in the same run, and the median of the rounds is shown. "
            "Where the load is above the number of cores, wall seconds say little and CPU seconds are long; "
            "ratios hold, because both run under the same load."
        ),
        "",
    ]
    for file in sorted(folder.glob("*.json")):
        lines += _format_benchmark_report_section(json.loads(file.read_text(encoding="utf-8")))

    return "\n".join(lines).rstrip() + "\n"
