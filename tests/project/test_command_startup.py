"""A command that cannot start says what to do and exits with status 2, without a traceback."""

from __future__ import annotations

import stat
from pathlib import Path

import pytest

from mulin import __version__
from mulin.operations.django_setup import SLOW_LIBRARIES
from mulin.project.cli import main
from tests.project.homes import Home

REAL = {"MULIN_MODE": "production", "MULIN_SECRET_KEY": "k7Q-" * 16, "MULIN_HOSTS": "mulin.example.cn"}


@pytest.mark.parametrize(
    ("command", "extra", "message"),
    [
        ("serve", REAL | {"MULIN_SECRET_KEY": ""}, "未设置 MULIN_SECRET_KEY"),
        ("check", REAL | {"MULIN_SECRET_KEY": ""}, "未设置 MULIN_SECRET_KEY"),
        ("serve", REAL | {"MULIN_HOSTS": ""}, "未设置网址"),
        ("verify", REAL | {"MULIN_MODE": "real"}, "demo、production"),
        ("verify", REAL, "mulin migrate"),
        ("serve", REAL, "mulin migrate"),
        ("verify", REAL | {"MULIN_HOME": "/proc/nowhere"}, "数据文件夹无法使用"),
    ],
)
def test_command_says_what_is_missing(tmp_path: Path, command: str, extra: dict[str, str], message: str) -> None:
    process = Home(tmp_path / "home", extra=extra).run(command)
    output = process.stdout + process.stderr

    assert process.returncode == 2, output
    assert message in output
    assert "Traceback" not in output


def test_new_home_is_private_and_slow_libraries_are_not_imported(tmp_path: Path) -> None:
    home = Home(tmp_path / "home", extra=REAL)
    modules = home.ask("import sys, mulin.project.cli, mulin.project.urls; print(*sys.modules)").split()

    assert stat.S_IMODE(home.folder.stat().st_mode) == 0o700
    assert [name for name in SLOW_LIBRARIES if name in modules] == []


def test_production_imports_neither_the_demo_nor_the_benchmarks(tmp_path: Path) -> None:
    code = """
import sys
from mulin.operations.checking import database
from mulin.operations.installing import schema_dump
from mulin.operations.serving import preflight, worker
from mulin.project import cli, urls, wsgi
cli.parser()
preflight.find_startup_obstacle()
print(*sys.modules)
"""
    modules = Home(tmp_path / "home", extra=REAL).ask(code).split()

    assert "mulin.operations.tick" in modules
    assert [name for name in modules if name.startswith(("mulin.demo", "mulin.bench"))] == []


def test_command_leaves_only_the_sqlite_file(tmp_path: Path) -> None:
    Home(tmp_path).ask("from django.db import connection; connection.cursor().execute('CREATE TABLE some (one)')")
    assert [path.name for path in tmp_path.iterdir()] == ["mulin.sqlite3"]


def test_version_option_prints_the_version(capsys: pytest.CaptureFixture[str]) -> None:
    with pytest.raises(SystemExit):
        main(["--version"])
    assert capsys.readouterr().out == f"mulin {__version__}\n"
