"""Run mutmut on some source files and print the mutants that no test noticed. `make mutation` calls this.

mutmut takes its files and tests only from pyproject.toml, so each selection gets a folder in .mutation/ with its own
copy of that file. Results stay there: a second run repeats only what changed code or tests can affect.
"""

import argparse
import hashlib
import json
import os
import subprocess
import sys
from collections import Counter
from pathlib import Path

from mutmut.mutation.data import SourceFileMutationData
from mutmut.mutation.diff_apply import get_diff_for_mutant
from mutmut.stats import status_by_exit_code

ROOT = Path(__file__).resolve().parent.parent
LINKED = ("src", "tests", "docs", "tools", ".pytest_cache")  # the last holds the migrated database
NOTICED = ("killed", "timeout")


def list_python_files(paths: list[Path]) -> list[str]:
    files = [file for path in paths for file in (sorted(path.rglob("*.py")) if path.is_dir() else [path])]
    return [str(file.resolve().relative_to(ROOT)) for file in files]


def prepare_folder(files: list[str], tests: list[str], skipped: list[str]) -> Path:
    settings = {
        "source_paths": files,
        "also_copy": LINKED,
        "pytest_add_cli_args_test_selection": ["-m", "not full", *tests],
        "pytest_add_cli_args": ["-p", "no:cacheprovider", "-p", "no:schemathesis", "--tb=line"],
        "disable_mutation_types": skipped,
        "process_isolation": "forkserver",  # Django's test database cannot be set up twice in one process
        "timeout_constant": 20.0,  # mutmut does not count the time that fixtures take
        "timeout_multiplier": 5.0,
        "use_git_change_detection": False,
    }
    table = "\n".join(f"{name} = {json.dumps(value, ensure_ascii=False)}" for name, value in settings.items())
    folder = ROOT / ".mutation" / hashlib.sha256(table.encode()).hexdigest()[:8]
    folder.mkdir(parents=True, exist_ok=True)
    for name in LINKED:
        (ROOT / name).mkdir(exist_ok=True)
        if not (folder / name).is_symlink():
            (folder / name).symlink_to(Path("../..", name))

    project = (ROOT / "pyproject.toml").read_text(encoding="utf-8")
    (folder / "pyproject.toml").write_text(f"{project}\n[tool.mutmut]\n{table}\n", encoding="utf-8")
    return folder


def print_results(files: list[str]) -> None:
    counts = {}
    for file in files:
        results = SourceFileMutationData(path=Path(file))
        results.load()
        statuses = {name: status_by_exit_code[code] for name, code in results.exit_code_by_key.items()}
        counts[file] = Counter(statuses.values())
        for name, status in statuses.items():
            if status not in NOTICED:
                diff = get_diff_for_mutant(name, path=Path(file)).splitlines()[2:]
                print(f"{name}: {status}", *(line for line in diff if line.startswith(("+", "-"))), sep="\n")

    counts["total"] = sum(counts.values(), Counter())
    for file, status_counts in counts.items():
        if status_counts:
            print(f"{file}: " + ", ".join(f"{number} {status}" for status, number in sorted(status_counts.items())))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--app", help="mutate the rules and policies of this app, and run its tests")
    parser.add_argument("--source", nargs="*", type=Path, help="other files or folders to mutate")
    parser.add_argument("--tests", nargs="*", help="other test files or folders")
    parser.add_argument("--skip", nargs="*", default=[], help="mutmut's types of mutation to leave out")
    options = parser.parse_args()
    if not options.app and not (options.source and options.tests):
        parser.error("name an app (APP=sharing), or source files and tests (SOURCE=... TESTS=...)")

    app = ROOT / f"src/mulin/apps/{options.app}"
    default_sources = [path for name in ("rules", "rules.py", "policies.py") if (path := app / name).exists()]
    sources = options.source or default_sources or [app / "rules"]
    tests = options.tests or [f"tests/apps/{options.app}"]
    if missing := [str(path) for path in [*sources, *map(Path, tests)] if not path.exists()]:
        parser.error(f"not found: {', '.join(missing)}")

    files = list_python_files(sources)
    # A string in other letter case says nothing that the same string with "XX" around it does not.
    os.chdir(prepare_folder(files, tests, ["string.lower", "string.upper", *options.skip]))
    # One mutant at a time, because all share one test database. Progress goes to stderr, the results to stdout.
    process = subprocess.run(
        [sys.executable, "-m", "mutmut", "run", "--max-children", "1"], stdout=sys.stderr, check=False
    )
    if process.returncode == 0:
        print_results(files)

    return process.returncode


if __name__ == "__main__":
    sys.exit(main())
