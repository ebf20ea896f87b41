"""The command line answers mistakes with sentences that hold no password, and reads addresses as people type them."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path
from unittest.mock import Mock

import pytest
from django.core.exceptions import ImproperlyConfigured
from django.http.request import split_domain_port, validate_host

from mulin.operations import address_parsing, migrating
from mulin.project.cli import main
from tests.project.homes import Home

# An installation made by an earlier commit, with its backups in the folder "backups-sqlite".
ARCHIVE = Path(__file__).parents[1] / "promises/installations/8ddc5fb.tar.xz"


@pytest.mark.parametrize(
    ("typed", "header"),
    [
        ("https://Mulin.Example.cn/desk/", "mulin.example.cn"),
        ("a.example, b.example:8443", "b.example:8443"),
        ("a.example，b.example、c.example", "b.example"),
        ("“ｍｕｌｉｎ。example”", "mulin.example"),
        ("睦邻.example", "睦邻.example".encode("idna").decode()),
        ("http://[::1]:8000/", "[::1]:8000"),
        ("::1", "[::1]"),
        ("*.example.cn", "a.example.cn"),
        (".example.cn", "a.example.cn"),
    ],
)
def test_hosts_as_typed_admit_the_browser_and_nobody_else(typed: str, header: str) -> None:
    allowed_hosts = address_parsing.parse_allowed_hosts(typed)
    domain, _port = split_domain_port(header)

    assert validate_host(domain, allowed_hosts)
    assert not validate_host("other.example", allowed_hosts)


@pytest.mark.parametrize(
    ("typed", "https", "origin"),
    [
        ("mulin.example", False, "http://mulin.example"),
        ("https://a.example:8443/desk/，b.example", True, "https://a.example:8443"),
        ("2001:0::1", False, "http://[2001::1]"),
        ("", False, "http://127.0.0.1:8000"),
    ],
)
def test_the_first_steward_is_sent_to_the_address_that_people_type(typed: str, origin: str, *, https: bool) -> None:
    """The command that creates the first administrator (steward) prints the address at which she is to sign in.

    That address is built from the first entry of MULIN_HOSTS, `typed`. Its scheme depends only on the setting `https`.
    """
    assert address_parsing.build_site_origin(typed, https=https) == origin


@pytest.mark.parametrize("typed", ["https://", "a..b", "[x"])
def test_invalid_host_is_refused_with_the_settings_name(typed: str) -> None:
    with pytest.raises(ImproperlyConfigured, match="MULIN_HOSTS"):
        address_parsing.parse_allowed_hosts(typed)


@pytest.mark.parametrize("password", ["hush#x", "hush/x", "12/hush", "12?hush", "[hush", "hush／x"])
def test_a_password_that_breaks_the_address_is_not_quoted(password: str) -> None:
    with pytest.raises(ImproperlyConfigured) as refusal:
        address_parsing.parse_database_url(f"postgresql://app:{password}@db.invalid/mulin")
    assert "hush" not in str(refusal.value)


def test_a_stray_argument_is_quoted_without_its_password(capsys: pytest.CaptureFixture[str]) -> None:
    with pytest.raises(SystemExit):
        main(["migrate", "postgresql://app:hush@hush@db.invalid/mulin?password=hush"])
    stderr = capsys.readouterr().err

    assert "db.invalid" in stderr
    assert "hush" not in stderr


@pytest.mark.parametrize(
    ("fault", "status", "words"),
    [
        (KeyError("hush"), 1, "KeyError, project/cli.py"),
        (PermissionError(13, "Permission denied", "/list.csv"), 2, "无法使用 /list.csv：没有权限"),
        (OSError(28, "full"), 2, "磁盘已满"),
        (KeyboardInterrupt(), 130, "停下了"),
    ],
)
def test_every_fault_ends_in_a_sentence(fault, status: int, words: str, monkeypatch, capsys) -> None:
    monkeypatch.setattr(migrating, "run_migrate_command", Mock(side_effect=fault))

    exit_status = main(["migrate"])

    assert exit_status == status
    stderr = capsys.readouterr().err
    assert words in stderr
    assert "hush" not in stderr


def test_a_damaged_database_leads_to_the_backup(tmp_path: Path) -> None:
    (tmp_path / "mulin.sqlite3").write_bytes(b"no database" * 500)
    process = Home(tmp_path).run("verify")

    assert process.returncode == 2
    assert "mulin restore" in process.stderr
    assert "Traceback" not in process.stderr


@pytest.mark.parametrize("option", ["--bind=127.0.0.1:http", "--bind=127.0.0.1:99999", "--workers=-1"])
def test_options_that_could_never_serve_are_refused(option: str, capsys: pytest.CaptureFixture[str]) -> None:
    option_name, _value = option.split("=")

    exit_status = main(["serve", option])

    assert exit_status == 2
    assert option_name in capsys.readouterr().err


@pytest.mark.parametrize("command", [["backup", "--new-key"], ["restore", "backups-sqlite", "--to-home"]])
def test_a_place_that_cannot_be_written_is_named_before_django_starts(command: list[str], tmp_path: Path) -> None:
    subprocess.run(["tar", "-xf", ARCHIVE, "-C", tmp_path], check=True)  # gives `restore` a real backup to read
    (tmp_path / "file").touch()  # the command is to write below this, which is no folder
    env = {name: value for name, value in os.environ.items() if name != "DJANGO_SETTINGS_MODULE"}
    arguments = [sys.executable, "-m", "mulin", *command, str(tmp_path / "file" / "below")]
    process = subprocess.run(arguments, env=env, cwd=tmp_path, capture_output=True, text=True, check=False)

    assert process.returncode == 2
    assert "该路径不是文件夹" in process.stderr


def test_a_closed_pipe_ends_the_command_quietly(tmp_path: Path) -> None:
    reader, writer = os.pipe()
    os.close(reader)
    command = [sys.executable, "-m", "mulin", "bench", "--list"]
    with os.fdopen(writer, "w") as pipe:
        process = subprocess.run(command, stdout=pipe, stderr=subprocess.PIPE, env=Home(tmp_path).env(), check=False)

    assert process.returncode == 141  # 128 + SIGPIPE, as a shell reports it
    assert process.stderr == b""


def test_a_command_answers_in_chinese_under_an_ascii_locale(tmp_path: Path) -> None:
    ascii_only = {"LC_ALL": "C", "PYTHONUTF8": "0", "PYTHONCOERCECLOCALE": "0", "MULIN_HOME": str(tmp_path)}
    command = [sys.executable, "-m", "mulin", "import", "assets", "--help"]
    process = subprocess.run(command, env=os.environ | ascii_only, capture_output=True, check=False)

    assert process.returncode == 0
    assert "万元" in process.stdout.decode()
