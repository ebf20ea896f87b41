"""Unix-only calls stay in one module; tests of that module's locks and folders."""

from __future__ import annotations

import ast
import io
import subprocess
import sys
from pathlib import Path

import pytest

from mulin import operating_system
from mulin.project import cli
from tests.source_code import list_nodes
from tests.trust.test_forbidden_code import SOURCE, get_dotted_name, list_modules

UNIX_MODULES = {"fcntl", "grp", "gunicorn", "pty", "pwd", "resource", "termios"}
UNIX_NAMES = {
    *(f"os.{name}" for name in ("O_CLOEXEC", "fchmod", "fchown", "fork", "getuid", "killpg", "setsid", "statvfs")),
    *(f"signal.{name}" for name in ("SIGALRM", "SIGHUP", "SIGKILL", "SIGPIPE", "alarm", "setitimer")),
    "time.clock_gettime",
    "time.tzset",
}
WITHOUT_UNIX_MODULES = f"""
import sys
sys.modules.update(dict.fromkeys({sorted(UNIX_MODULES)}))
import django
django.setup()
import mulin.demo.build, mulin.operations.serving.one_process, mulin.project.cli, mulin.project.urls
"""


def get_top_package(module: str) -> str:
    return module.split(".", maxsplit=1)[0]


def list_unix_uses(source: str) -> set[str]:
    packages = set()
    attributes = set()
    for node in list_nodes(source):
        if isinstance(node, ast.Import):
            packages |= {get_top_package(alias.name) for alias in node.names}
        elif isinstance(node, ast.ImportFrom) and node.module:
            packages.add(get_top_package(node.module))
        elif isinstance(node, ast.Attribute):
            attributes.add(get_dotted_name(node))

    return (packages & UNIX_MODULES) | (attributes & UNIX_NAMES)


def test_only_three_modules_use_what_windows_lacks() -> None:
    unix_modules = {
        path.relative_to(SOURCE).as_posix() for path in list_modules() if list_unix_uses(path.read_text("utf-8"))
    }

    # Windows never reaches these uses: compiled.py gives up unless `os.name` is "posix", and gunicorn_server.py is
    # imported only to start Gunicorn, which is not the server on Windows.
    assert unix_modules == {"operating_system.py", "compiled.py", "operations/serving/gunicorn_server.py"}


def test_commands_pages_and_the_demo_load_without_unix_modules() -> None:
    process = subprocess.run([sys.executable, "-c", WITHOUT_UNIX_MODULES], capture_output=True, text=True, check=False)

    assert (process.returncode, process.stderr) == (0, "")


def test_a_lock_admits_one_holder_and_is_free_afterwards(tmp_path: Path) -> None:
    path = tmp_path / "锁"
    with operating_system.lock_file(path):
        assert operating_system.is_file_locked(path)

    assert not operating_system.is_file_locked(path)


def test_windows_waits_for_a_file_that_is_open(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(operating_system, "IS_WINDOWS", True)
    refusals = [PermissionError(), PermissionError()]
    renames = []

    def rename() -> None:
        if refusals:
            raise refusals.pop()
        renames.append(True)

    operating_system.retry_while_file_is_open(rename)

    assert renames == [True]


def test_an_existing_home_is_found_where_it_is(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("HOME", str(tmp_path))
    monkeypatch.delenv("XDG_DATA_HOME", raising=False)
    monkeypatch.setattr("platformdirs.user_data_path", lambda *_args, **_kwargs: tmp_path / "Library")
    assert operating_system.get_data_folder() == tmp_path / "Library"

    (tmp_path / ".local/share/mulin").mkdir(parents=True)

    assert operating_system.get_data_folder() == tmp_path / ".local/share/mulin"


# GBK has Chinese but no tick, and is kept; an encoding without Chinese is switched to UTF-8.
@pytest.mark.parametrize(
    ("encoding", "written"),
    [("gbk", "? 恢复好了".encode("gbk")), ("cp1252", "✓ 恢复好了".encode()), ("ascii", "✓ 恢复好了".encode())],
)
def test_every_console_can_be_written_to(encoding: str, written: bytes, monkeypatch: pytest.MonkeyPatch) -> None:
    console = io.BytesIO()
    monkeypatch.setattr(sys, "stdout", io.TextIOWrapper(console, encoding=encoding, write_through=True))

    cli._make_output_fit_for_chinese()
    sys.stdout.write("✓ 恢复好了")

    assert console.getvalue() == written
