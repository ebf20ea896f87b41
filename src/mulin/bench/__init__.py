"""The benchmarks run by `mulin bench NAME`.

A benchmark is a module of this package with two names: `TITLE`, one sentence, and
`run(options: Options) -> Iterator[Figure]`, which yields figures as they are measured.
A benchmark that cannot run raises `Missing` and says what to install or which data to give.
"""

from __future__ import annotations

import importlib
import importlib.util
import os
import pkgutil
import platform
import statistics
import time
from collections.abc import Callable, Iterator
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import Protocol

from mulin import __version__, operating_system
from mulin.bench.report import format_figure_number

# The modules of this package that measure nothing; every other module is a benchmark.
HELPER_MODULES = frozenset(
    {"backup_disk", "cluster", "command", "contract", "pabulib", "reach_lattice", "repeat_data", "report", "text_data"}
)


class Missing(Exception):  # noqa: N818 - named by what it is
    """The error raised when a benchmark cannot run here; the message says what is missing."""


@dataclass(frozen=True)
class Options:
    """The command-line options of a benchmark run."""

    data: Path | None = None
    database: str = "sqlite"
    quick: bool = False
    million: bool = False
    pages: tuple[str, ...] = ()  # the only ones to measure; empty for all
    files: dict[str, Path] = field(default_factory=dict)  # --train, --test, --topics, --pbf, --pmed


@dataclass(frozen=True)
class Figure:
    """One benchmark measurement, with the value of a peer (a competing library) where there is one.

    `at_most` says which side of the target is good.
    """

    name: str
    value: float | None
    unit: str = ""
    rounds: int = 1
    peer: str = ""
    peer_value: float | None = None
    target: float | None = None
    at_most: bool = True
    note: str = ""

    @property
    def ratio(self) -> float | None:
        """The measured value divided by the peer library's value, or None if either is missing."""
        if self.value is None or not self.peer_value:
            return None
        return self.value / self.peer_value

    @property
    def reached(self) -> bool | None:
        """Whether the target is reached; None without a target or a value."""
        if self.target is None or self.value is None:
            return None
        return self.value <= self.target if self.at_most else self.value >= self.target

    def as_dict(self) -> dict[str, object]:
        """Return the figure as a dictionary for the published JSON results."""
        return asdict(self) | {"ratio": self.ratio, "reached": self.reached}


class BenchmarkModule(Protocol):
    """The interface that every benchmark module implements."""

    TITLE: str

    def run(self, options: Options) -> Iterator[Figure]:
        """Run the benchmark and yield its figures as they are measured."""
        ...


@dataclass(frozen=True)
class Timing:
    """Median wall and CPU seconds over several rounds; CPU is user plus system time, children included."""

    wall_s: float
    cpu_s: float
    rounds: int


def get_cpu_seconds() -> float:
    """Return the user and system CPU seconds of this process and its finished children."""
    return time.process_time() + operating_system.measure_child_cpu_seconds()


def time_callables_in_alternation(rounds: int, **contestants: Callable[[], object]) -> dict[str, Timing]:
    """Time the given callables in alternation for several rounds, and return each one's medians."""
    wall_times: dict[str, list[float]] = {name: [] for name in contestants}
    cpu_times: dict[str, list[float]] = {name: [] for name in contestants}
    for _ in range(rounds):
        for name, contestant in contestants.items():
            wall_start = time.perf_counter()
            cpu_start = get_cpu_seconds()
            contestant()
            wall_times[name].append(time.perf_counter() - wall_start)
            cpu_times[name].append(get_cpu_seconds() - cpu_start)

    return {
        name: Timing(statistics.median(wall_times[name]), statistics.median(cpu_times[name]), rounds)
        for name in contestants
    }


def is_comparison_library_installed(module: str) -> bool:
    """Return whether a comparison library from the optional `bench` dependency group can be imported."""
    return importlib.util.find_spec(module) is not None


def get_peak_memory_mb() -> float:
    """Return the peak resident memory of this process or of its largest finished child, in MB."""
    return operating_system.measure_peak_memory_mb()


def list_benchmark_names() -> list[str]:
    return sorted(module.name for module in pkgutil.iter_modules(__path__) if module.name not in HELPER_MODULES)


def load_benchmark(name: str) -> BenchmarkModule:
    """Import a benchmark module by its name.

    Raises
    ------
    Missing
        There is no bench of that name.
    """
    if name not in list_benchmark_names():
        raise Missing(f"没有叫 {name} 的测量；有：{'、'.join(list_benchmark_names())}")
    return importlib.import_module(f"{__name__}.{name}")


def format_benchmark_result_line(figure: Figure) -> str:
    """Format a benchmark figure as one line of terminal output."""
    value = "—" if figure.value is None else format_figure_number(figure.value, digits=4)
    parts = [f"{figure.name:34} {value:>12} {figure.unit:6}"]
    if figure.peer:
        peer_value = "not installed" if figure.peer_value is None else format_figure_number(figure.peer_value, digits=4)
        ratio = "" if figure.ratio is None else f" ×{figure.ratio:.3g}"
        parts.append(f"{figure.peer} {peer_value}{ratio}")

    if figure.target is not None:
        comparison = "<=" if figure.at_most else ">="
        verdict = "✓" if figure.reached else "✗"
        parts.append(f"target {comparison} {figure.target:g} {verdict}")

    if figure.note:
        parts.append(figure.note)
    return "  ".join(parts)


def build_benchmark_result_json(name: str, figures: list[Figure], options: Options) -> dict[str, object]:
    """Build the JSON-ready result of one benchmark, as published with every release."""
    return {
        "bench": name,
        "title": load_benchmark(name).TITLE,
        "version": __version__,
        "python": platform.python_version(),
        "cores": os.cpu_count(),
        "data": options.data.name if options.data else "synthetic",
        "database": options.database,
        "quick": options.quick,
        "figures": [figure.as_dict() for figure in figures],
    }
