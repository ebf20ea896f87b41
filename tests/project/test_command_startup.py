"""A command that cannot start says what to do and exits with status 2, without a traceback."""

from __future__ import annotations

import stat
from pathlib import Path

import pytest

from mulin import __version__
from mulin.operations.django_setup import SLOW_LIBRARIES
from mulin.project.cli import main
from tests.project.homes import Home

pytestmark = pytest.mark.once
REAL = {"MULIN_MODE": "production", "MULIN_SECRET_KEY": "k7Q-" * 16, "MULIN_HOSTS": "mulin.example.cn"}


@pytest.mark.parametrize(
    ("command", "extra", "said"),
    [
        ("serve", REAL | {"MULIN_SECRET_KEY": ""}, "没有设 MULIN_SECRET_KEY"),
        ("check", REAL | {"MULIN_SECRET_KEY": ""}, "没有设 MULIN_SECRET_KEY"),
        ("serve", REAL | {"MULIN_HOSTS": ""}, "未设置网址"),
        ("verify", REAL | {"MULIN_MODE": "real"}, "demo、production"),
        ("verify", REAL, "mulin migrate"),
        ("serve", REAL, "mulin migrate"),
        ("verify", REAL | {"MULIN_HOME": "/proc/nowhere"}, "数据文件夹无法使用"),
    ],
)
def test_it_says_what_is_missing(tmp_path: Path, command: str, extra: dict[str, str], said: str) -> None:
    done = Home(tmp_path / "home", extra=extra).run(command)
    told = done.stdout + done.stderr

    assert done.returncode == 2, told
    assert said in told
    assert "Traceback" not in told


def test_a_new_home_is_nobody_elses_and_slow_libraries_wait(tmp_path: Path) -> None:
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


def test_a_command_leaves_everything_in_the_one_file(tmp_path: Path) -> None:
    Home(tmp_path).ask("from django.db import connection; connection.cursor().execute('CREATE TABLE some (one)')")
    assert [path.name for path in tmp_path.iterdir()] == ["mulin.sqlite3"]


def test_it_says_its_version(capsys: pytest.CaptureFixture[str]) -> None:
    with pytest.raises(SystemExit):
        main(["--version"])
    assert capsys.readouterr().out == f"mulin {__version__}\n"
