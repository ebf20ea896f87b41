"""The shell script that starts a Linux bundle, among stand-ins for the system's programs and the bundle's Python."""

from __future__ import annotations

import os
import shutil
import subprocess
from pathlib import Path

import pytest

from tools import bundle

REAL_PROGRAMS = ("ln", "mkdir", "readlink", "sed")


class Desktop:
    """A computer that suits the bundle for x86-64, until a test replaces one of its programs."""

    def __init__(self, folder: Path) -> None:
        self.home = folder
        self.programs = folder / "bin"
        self.programs.mkdir()
        for name in REAL_PROGRAMS:
            (self.programs / name).symlink_to(shutil.which(name, path=os.defpath))
        self.add_program("uname", "echo x86_64")
        self.add_program("getconf", "echo glibc 2.28")

        self.bundle = folder / "下载 的/睦邻"
        self.python = self.bundle / "python/bin/python"
        self.python.parent.mkdir(parents=True)
        self.add_program(self.python, '[ "$1" = -c ] || echo "started $*"')
        bundle.add_linux_launcher(self.bundle, bundle.SYSTEMS["linux-x86_64"])

    def add_program(self, name: str | Path, script: str) -> None:
        path = self.programs / name
        path.write_text(f"#!/bin/sh\n{script}\n", "utf-8")
        path.chmod(0o755)

    def start(self, launcher: Path | None = None, **variables: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            [launcher or self.bundle / "启动睦邻.sh"],
            env={"HOME": str(self.home), "PATH": str(self.programs), **variables},
            cwd="/",
            input="",
            capture_output=True,
            encoding="utf-8",
            check=False,
        )


@pytest.fixture
def desktop(tmp_path: Path) -> Desktop:
    return Desktop(tmp_path)


@pytest.mark.parametrize(
    ("program", "answer", "reason"),
    [
        ("getconf", "glibc 2.27", "系统版本过旧（glibc 2.27）"),
        ("getconf", "glibc 2.5", "系统版本过旧（glibc 2.5）"),
        ("uname", "loongarch64", "不能在龙芯处理器（loongarch64）上运行"),
        ("uname", "mips64", "不能在龙芯处理器（mips64）上运行"),
        ("uname", "aarch64", "请改用文件名以 linux-aarch64.tar.gz 结尾的压缩包"),
        ("uname", "sw_64", "不能在本机的处理器（sw_64）上运行"),
    ],
)
def test_an_unsuitable_computer_is_told_why_and_left_alone(desktop: Desktop, program, answer, reason) -> None:
    desktop.add_program(program, f"echo {answer}")

    process = desktop.start()

    assert (process.returncode, process.stdout) == (1, "")
    assert reason in process.stderr
    assert not (desktop.home / ".local").exists()


@pytest.mark.parametrize("getconf", ["echo glibc 2.28", "echo glibc 2.40.9000", "exit 1"])
def test_a_new_enough_or_unknown_glibc_starts(desktop: Desktop, getconf: str) -> None:
    desktop.add_program("getconf", getconf)

    process = desktop.start()

    assert (process.returncode, process.stdout, process.stderr) == (0, "started -m mulin start\n", "")


def test_a_python_that_is_blocked_fails_or_may_not_run_is_explained(desktop: Desktop) -> None:
    desktop.add_program(desktop.python, "echo failed to map segment >&2; exit 1")
    blocked = desktop.start().stderr
    assert "KySec" in blocked
    assert "failed to map segment" in blocked

    desktop.add_program(desktop.python, '[ "$1" = -c ]')
    assert f"{desktop.home}/.config/mulin/server.log" in desktop.start().stderr

    desktop.python.chmod(0o644)
    assert "不要在 U 盘上解压" in desktop.start().stderr


def test_after_a_double_click_the_reason_is_shown_in_a_dialog_or_else_a_file(desktop: Desktop) -> None:
    desktop.add_program("uname", "echo loongarch64")
    desktop.add_program("xdg-open", 'sed "s/^/file: /" "$1"')
    assert "file: 睦邻不能在龙芯处理器" in desktop.start(DISPLAY="none").stdout

    desktop.add_program("zenity", 'echo "$@"')
    shown = desktop.start(DISPLAY="none").stdout
    assert "--text=睦邻不能在龙芯处理器" in shown
    assert "file:" not in shown


def test_a_double_click_opens_a_window_and_the_start_menu_follows_a_move(desktop: Desktop) -> None:
    linked_launcher = desktop.home / ".local/share/mulin-program/启动睦邻.sh"
    desktop.add_program("mate-terminal", 'echo "window $*"')

    assert desktop.start(DISPLAY="none").stdout == f"window -x {linked_launcher}\n"
    entry = (desktop.home / ".local/share/applications/mulin.desktop").read_text("utf-8")
    assert f'\nExec="{linked_launcher}"\n' in entry

    desktop.bundle = desktop.bundle.rename(desktop.home / "软件 新版")
    desktop.start()
    assert desktop.start(linked_launcher).stdout == "started -m mulin start\n"
    assert linked_launcher.resolve().parent == desktop.bundle


def test_after_ctrl_c_the_window_stays_until_mulin_has_ended(desktop: Desktop) -> None:
    desktop.add_program(desktop.python, '[ "$1" = -c ] || kill -INT $PPID')

    assert desktop.start().returncode == 0
