"""Building and loading the engines' optional C libraries; without a C compiler, the engines use NumPy.

A wheel carries each library beside its source; a checkout builds it into the user's cache, but never in production.
It is named by the hash of its source, so an old one is never loaded for a new source. The engine works without it.
"""

from __future__ import annotations

import ctypes
import hashlib
import os
import platform
import shutil
import subprocess
import tempfile
from functools import cache
from pathlib import Path
from typing import Any


def _get_private_cache_folder() -> Path:
    """Return the cache folder for compiled libraries; only this user may write to it, as code is loaded from it."""
    root = os.environ.get("MULIN_CACHE") or os.environ.get("XDG_CACHE_HOME") or str(Path.home() / ".cache")
    folder = Path(root) / "mulin"
    folder.mkdir(mode=0o700, parents=True, exist_ok=True)
    status = folder.stat()
    is_writable_by_others = bool(status.st_mode & 0o022)  # the write bits of group and world
    if status.st_uid != os.getuid() or is_writable_by_others:
        raise PermissionError(folder)
    return folder


def compute_library_name(source: Path) -> str:
    """Return the file name of a C source's library: `siting/kernel.c` becomes `siting-<hash>.so`."""
    digest = hashlib.sha256(source.read_bytes() + platform.machine().encode()).hexdigest()[:16]
    return f"{source.parent.name}-{digest}.so"


def compile_c_library(source: Path, target: Path) -> bool:
    """Compile one C file into a shared library; return False if no working compiler is found."""
    compiler = shutil.which("cc") or shutil.which("gcc") or shutil.which("clang")
    if compiler is None:
        return False

    with tempfile.TemporaryDirectory(dir=target.parent) as scratch:
        built = Path(scratch) / target.name
        command = [compiler, "-O3", "-shared", "-fPIC", "-o", str(built), str(source), "-lm"]
        try:
            subprocess.run(command, check=True, capture_output=True, timeout=60)  # noqa: S603  own source, no shell
        except subprocess.SubprocessError:
            return False
        built.replace(target)

    return True


@cache
def load_c_library(source: Path) -> Any | None:
    """Load a C file's library, building it if needed; None if that is impossible or `MULIN_KERNEL=0`."""
    if os.environ.get("MULIN_KERNEL") == "0" or os.name != "posix":
        return None

    shipped_library = source.with_name(compute_library_name(source))
    try:
        target = shipped_library if shipped_library.exists() else _get_private_cache_folder() / shipped_library.name
        if not target.exists():
            may_compile = os.environ.get("MULIN_MODE") != "production"
            if not (may_compile and compile_c_library(source, target)):
                return None
        return ctypes.CDLL(str(target))
    except OSError, RuntimeError:
        return None
