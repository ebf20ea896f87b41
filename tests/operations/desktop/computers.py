"""Office computers for tests: this machine with a user folder of its own, and Windows under Wine."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
import threading
import zipfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

OWN_VARIABLE = re.compile("MULIN_(?!TEST)|XDG_|DJANGO_|DATABASE_URL")
OPEN = re.compile(r"Open: (http\S+)")
FONTS = Path("/usr/share/fonts/opentype/noto")


class Computer:
    """A computer on which nothing of Mulin is set up, with a USB disk."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.user = folder / "周敏"
        self.stick = folder / "U盘"
        self.user.mkdir(parents=True)
        self.stick.mkdir()
        self.environment = {name: value for name, value in os.environ.items() if not OWN_VARIABLE.match(name)}
        self.environment |= {"HOME": str(self.user), "BROWSER": "true"}
        self.python = [sys.executable]
        self.launcher = [sys.executable, "-m", "mulin", "start"]
        self.home = self.user / ".local/share/mulin"
        self.settings = self.user / ".config/mulin/mulin.env"
        self.stick_as_typed = str(self.stick)
        self.console: list[str] = []

    def run(self, *words: str) -> subprocess.CompletedProcess[str]:
        """Run one `mulin` command."""
        command = [*self.python, "-m", "mulin", *words]
        return subprocess.run(
            command, env=self.environment, cwd=self.user, input="", capture_output=True, text=True, check=False
        )

    def lose_everything(self) -> None:
        shutil.rmtree(self.home)
        shutil.rmtree(self.settings.parent, ignore_errors=True)

    def close_window(self, process: subprocess.Popen[str]) -> None:
        process.terminate()

    @contextmanager
    def double_click(self) -> Iterator[str]:
        """Start the launcher and yield the address that it opens."""
        with subprocess.Popen(
            self.launcher,
            env=self.environment,
            cwd=self.user,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            encoding="utf-8",
            errors="replace",
            start_new_session=True,  # as in a window of its own
        ) as process:
            self.window = process
            reader = threading.Thread(target=self.console.extend, args=(process.stdout,))
            try:
                address = self._read_address(process)
                reader.start()
                yield address
            finally:
                self.close_window(process)
                process.wait(60)
                if reader.ident:  # it was started
                    reader.join(60)

    def _read_address(self, process: subprocess.Popen[str]) -> str:
        for line in process.stdout:
            self.console.append(line)
            if match := OPEN.search(line):
                return match[1]
        raise AssertionError("".join(self.console))


class WineComputer(Computer):
    """The unpacked ZIP in a Wine prefix of its own, with the USB disk as drive E."""

    def __init__(self, folder: Path, bundle: Path) -> None:
        super().__init__(folder)
        prefix = folder / "wine"
        self.environment |= {
            "WINEPREFIX": str(prefix),
            "WINEDEBUG": "-all",
            "LANG": "C.UTF-8",
            "OPENBLAS_NUM_THREADS": "1",
            "WINEDLLOVERRIDES": "mscoree,mshtml,winemenubuilder.exe,winedbg.exe,winebrowser.exe=",
        }
        for name in ("PYTHONDONTWRITEBYTECODE", "PYTHONPATH"):
            self.environment.pop(name, None)
        self._run_tool("wineboot", "--init")
        self._run_tool("wine", "winecfg", "-v", "win10")
        self._complete_wine(prefix)

        program = prefix / "drive_c/软件/睦邻 新版"
        with zipfile.ZipFile(bundle) as archive:
            archive.extractall(program)
        (prefix / "dosdevices/e:").symlink_to(self.stick)
        self._run_tool("wineserver", "--wait")

        self.environment["PYTHONIOENCODING"] = "utf-8"
        self.python = ["wine", str(program / "python/python.exe")]
        self.launcher = ["wine", "cmd", "/c", "C:\\软件\\睦邻 新版\\启动睦邻.bat"]
        self.home = next(prefix.glob("drive_c/users/*/AppData/Local")) / "mulin"
        self.settings = self.home / "mulin.env"
        self.stick_as_typed = "e："

    def _run_tool(self, *command: str) -> None:
        quiet = subprocess.DEVNULL
        subprocess.run(command, env=self.environment, stdin=quiet, stdout=quiet, stderr=quiet, check=True)

    def _complete_wine(self, prefix: Path) -> None:
        """Supply what Windows has and Wine 8 lacks."""
        # Chinese fonts.
        for font in FONTS.glob("Noto*CJK-*.ttc"):
            shutil.copy(font, prefix / "drive_c/windows/Fonts")

        # The random number function `ProcessPrng` of bcryptprimitives.dll. `ld` builds a 64-bit Windows DLL of that
        # name without code or entry point, which only forwards the function to its equivalent in advapi32.
        exports = self.folder / "random.def"
        exports.write_text("EXPORTS\nProcessPrng = advapi32.SystemFunction036\n", encoding="ascii")
        library = prefix / "drive_c/windows/system32/bcryptprimitives.dll"
        if not library.exists():
            self._run_tool("ld", "-m", "i386pep", "--shared", "-e", "0", str(exports), "-o", str(library))

        # A whole C runtime. "n,b" makes Wine prefer a native ucrtbase.dll, if it finds one, to its incomplete built-in.
        self.environment["WINEDLLOVERRIDES"] += ";ucrtbase=n,b"

        # Python's `platform` asks WMI, whose answer Wine cannot turn into text. Without WMI it has another way.
        self.environment["WINEDLLOVERRIDES"] += ";wbemprox="

    def close_window(self, _process: subprocess.Popen[str]) -> None:
        """End every program of this prefix at once, as switching the computer off does."""
        subprocess.run(["wineserver", "--kill"], env=self.environment, check=False)
