"""Hatch build hook: compile the engines' C loops into the wheel, so that a server needs no compiler."""

import runpy
import sysconfig
import tempfile
from pathlib import Path
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface


class CompileLoops(BuildHookInterface):
    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        self.scratch = tempfile.TemporaryDirectory()
        if version == "editable":
            return

        for file in Path(self.root, "deploy").glob("*"):  # for `mulin init --service`
            if file.name in {"Caddyfile", "mulin.service"}:
                build_data["force_include"][str(file)] = f"mulin/deploy/{file.name}"

        root = Path(self.root, "src")
        compiled = runpy.run_path(str(root / "mulin" / "compiled.py"))  # the package is not installed yet
        for source in sorted(root.rglob("*.c")):
            library = Path(self.scratch.name, compiled["compute_library_name"](source))
            if not compiled["compile_c_library"](source, library):
                self.app.display_warning(f"{source.relative_to(root)} was not compiled; NumPy will do its work.")
                continue

            build_data["force_include"][str(library)] = str(source.relative_to(root).with_name(library.name))
            build_data["pure_python"] = False
            # loaded by ctypes, so it fits every version of Python
            build_data["tag"] = "py3-none-" + sysconfig.get_platform().replace("-", "_").replace(".", "_")

    def finalize(self, *_: object) -> None:
        self.scratch.cleanup()
