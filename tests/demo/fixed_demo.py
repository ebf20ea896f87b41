"""The demo as `mulin demo` builds it. One process of a run builds it, and every test that needs it takes a copy."""

from __future__ import annotations

import fcntl
import hashlib
import shutil
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

from tests.child_processes import ROOT
from tests.demo.running_command import build_environment, set_clock_to

SHELF = ROOT / ".pytest_cache" / "demo"


@dataclass(frozen=True)
class FixedDemo:
    """A built and verified demo, which no test opens in place."""

    home: Path
    output: str  # what the command printed while it built

    def copy_to(self, folder: Path) -> Path:
        """Make `folder` the home of a copy, and return it."""
        return shutil.copytree(self.home, folder, dirs_exist_ok=True)


def _compute_source_digest() -> str:
    """Return a digest of everything that the demo is made from."""
    digest = hashlib.sha256((ROOT / "requirements" / "run.lock").read_bytes())
    for path in sorted((ROOT / "src").rglob("*")):
        if path.is_file() and "__pycache__" not in path.parts:
            digest.update(str(path.relative_to(ROOT)).encode() + path.read_bytes())
    return digest.hexdigest()[:16]


def _run_build(home: Path) -> str:
    """Build the demo on a machine whose date is years ahead, and return what the command printed."""
    process = subprocess.run(
        [sys.executable, "-m", "mulin", "demo", "--no-serve"],
        env=build_environment(home) | set_clock_to("2032-02-29T23:40"),
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        encoding="utf-8",
        check=False,
    )
    assert process.returncode == 0, process.stdout[-4000:]
    return process.stdout


def load_fixed_demo() -> FixedDemo:
    """Return the demo of the present source; build it if no process has, or wait for the one that is building it."""
    home = SHELF / "home"
    output_file = SHELF / f"{_compute_source_digest()}.txt"  # written last, so that half a build is never taken
    SHELF.parent.mkdir(exist_ok=True)

    with SHELF.with_suffix(".lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not output_file.exists():
            shutil.rmtree(SHELF, ignore_errors=True)
            home.mkdir(parents=True)
            output_file.write_text(_run_build(home), "utf-8")

    return FixedDemo(home, output_file.read_text("utf-8"))
