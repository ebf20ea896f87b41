"""An office computer like one with UOS 20: a root with glibc 2.28 and a shell, without Python, fonts or a compiler.

It is entered through user and mount namespaces, as an ordinary user, so nothing is changed on this machine. Another
processor's programs run under qemu; registering that in a namespace needs Linux 6.7. The network is this machine's.
"""

from __future__ import annotations

import os
import platform
import shlex
import shutil
import signal
import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from tests.operations.desktop.browser import PATIENCE
from tests.operations.desktop.computers import Computer
from tools import bundle

DEBIAN_ARCHITECTURES = {"x86_64": "amd64", "aarch64": "arm64"}
PROGRAMS = ("env", "ln", "mkdir", "readlink", "sed", "sh", "uname")
STICK = "/media/zhoumin/U 盘"


def _fetch_busybox(folder: Path, machine: str) -> Path:
    """Return Debian's static shell for a processor; apt keeps its lists for this in the folder."""
    (folder / "lists/partial").mkdir(parents=True)
    (folder / "status").touch()
    options = {
        "APT::Architecture": DEBIAN_ARCHITECTURES[machine],
        "APT::Architectures": DEBIAN_ARCHITECTURES[machine],
        "Dir::Cache": folder,
        "Dir::State::Lists": folder / "lists",
        "Dir::State::status": folder / "status",
    }
    apt = ["apt-get", "-qq", *(f"--option={name}={value}" for name, value in options.items())]
    bundle.run(*apt, "update")
    bundle.run(*apt, "download", "busybox-static", folder=folder)
    bundle.run("dpkg-deb", "--extract", next(folder.glob("*.deb")), folder / "unpacked")
    return next(folder.glob("unpacked/**/bin/busybox"))


def build_root(folder: Path, machine: str) -> Path:
    system = bundle.SYSTEMS[f"linux-{machine}"]
    bundle.install_conda_packages(folder / "conda", system, f"sysroot_{system.conda_platform}=2.28")
    root = folder / f"conda/{machine}-conda-linux-gnu/sysroot"
    for name in ("bin", "dev", "media", "proc", "tmp"):
        (root / name).mkdir(exist_ok=True)

    shutil.copy(_fetch_busybox(folder / "apt", machine), root / "bin")
    for name in PROGRAMS:
        (root / "bin" / name).symlink_to("busybox")

    # In place of a browser, the address is noted.
    (root / "bin/xdg-open").write_text('#!/bin/sh\necho "$1" >"$HOME/opened"\n')
    (root / "bin/xdg-open").chmod(0o755)
    return root


class LinuxComputer(Computer):
    """The unpacked bundle in such a root, with the USB disk mounted where the desktop would put it."""

    def __init__(self, folder: Path, archive: Path, root: Path, machine: str) -> None:
        super().__init__(folder)
        self.environment = {"HOME": str(self.user), "PATH": os.environ["PATH"], "DISPLAY": "none"}
        self.stick_as_typed = STICK
        self.entrance = self._write_entrance(root, machine)

        subprocess.run(["tar", "-xf", archive, "-C", self.user], check=True)
        self.program = self.user / archive.name.removesuffix(".tar.gz")
        self._move_program("下载的 文件")

    def _write_entrance(self, root: Path, machine: str) -> list[str]:
        """Write the script that runs its arguments in the root, where this computer's folder has the same path."""
        commands = [
            ["mount", "--rbind", "/dev", f"{root}/dev"],
            ["mount", "--rbind", "/proc", f"{root}/proc"],
            ["mount", "-t", "tmpfs", "none", str(root / "tmp")],
            ["mount", "-t", "tmpfs", "none", f"{root}/media"],
            ["mkdir", "-p", f"{root}{self.folder}", f"{root}{STICK}"],
            ["mount", "--bind", str(self.folder), f"{root}{self.folder}"],
            ["mount", "--bind", str(self.stick), f"{root}{STICK}"],
        ]
        lines = [shlex.join(command) for command in commands]
        if machine != platform.machine():
            lines.append("mount -t binfmt_misc none /proc/sys/fs/binfmt_misc")
            lines.append(f"cat /usr/lib/binfmt.d/qemu-{machine}.conf >/proc/sys/fs/binfmt_misc/register")

        as_user = ["unshare", "--map-user=1000", "--map-group=1000", f"--root={root}", f"--wd={self.user}"]
        lines.append(f'exec {shlex.join(as_user)} /bin/env PATH=/bin:/usr/bin "$@"')
        script = self.folder / "enter.sh"
        script.write_text("\n".join(lines), "utf-8")
        return ["unshare", "--map-root-user", "--mount", "sh", "-e", str(script)]

    def _move_program(self, name: str) -> None:
        self.program = self.program.rename(self.user / name)
        self.python = [*self.entrance, str(self.program / "python/bin/python")]
        self.launcher = [*self.entrance, str(self.program / "启动睦邻.sh")]

    def lose_everything(self) -> None:
        """Lose the data, and find the program in another folder than the one in which it has run."""
        super().lose_everything()
        self._move_program("睦邻 新版")

    @contextmanager
    def double_click(self) -> Iterator[str]:
        opened = self.user / "opened"
        with super().double_click() as address:
            yield address
            assert opened.read_text("utf-8") == f"{address}\n"

    def close_window(self, process: subprocess.Popen[str]) -> None:
        """Hang up on every process of the window, as its × does, and wait for the last of them."""
        deadline = time.monotonic() + PATIENCE
        with suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGHUP)
            process.wait()
            while time.monotonic() < deadline:
                os.killpg(process.pid, 0)
                time.sleep(0.5)
            os.killpg(process.pid, signal.SIGKILL)
            raise AssertionError("Mulin outlived its window.")
