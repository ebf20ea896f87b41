"""Measure the branch coverage of the tests that need only Python. `make coverage` calls this.

Without an argument: one line for each app and each package of core. With an app: its files and their missing lines,
measured with that app's tests alone.
"""

import json
import subprocess
import sys
import tempfile
from collections import Counter, defaultdict
from pathlib import Path

COVERAGE = [sys.executable, "-m", "coverage"]


def run_coverage(*arguments: str) -> int:
    return subprocess.run([*COVERAGE, *arguments], check=False).returncode  # noqa: S603


def format_share(covered: int, total: int) -> str:
    percent = 100 * covered // total if total else 100
    return f"{covered:>6}/{total:<6}{percent:>4}%"


def print_packages() -> None:
    with tempfile.TemporaryDirectory() as folder:
        report = Path(folder, "coverage.json")
        run_coverage("json", "--quiet", "-o", str(report))
        files = json.loads(report.read_text(encoding="utf-8"))["files"]

    packages: dict[str, Counter[str]] = defaultdict(Counter)
    for file, file_report in files.items():
        package = "/".join(Path(file).parent.relative_to("src/mulin").parts[:2])
        counts = {name: value for name, value in file_report["summary"].items() if isinstance(value, int)}
        packages[package].update(counts)

    print(f"{'':<22}{'lines':>18}{'branches':>18}")
    for package, totals in sorted(packages.items()):
        if totals["num_statements"]:
            lines = format_share(totals["covered_lines"], totals["num_statements"])
            branches = format_share(totals["covered_branches"], totals["num_branches"])
            print(f"{package:<22}{lines}{branches}")


def main(app: str = "") -> int:
    source = f"src/mulin/apps/{app}" if app else "src/mulin/apps,src/mulin/core"
    tests = [f"tests/apps/{app}"] if app else []
    if app and not Path(source).is_dir():
        sys.exit(f"There is no app {app} in src/mulin/apps.")

    status = run_coverage(
        "run", "--branch", f"--source={source}", "--omit=*/migrations/*", "-m", "pytest", "-m", "not full", *tests
    )
    if app:
        run_coverage("report", "--show-missing", "--skip-covered")

    print_packages()
    return status


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
