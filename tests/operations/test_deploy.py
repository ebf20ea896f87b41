"""The files of deploy/ fit the program they start."""

from __future__ import annotations

import configparser
import json
import re
import shlex
import subprocess
from pathlib import Path

import pytest

from mulin.operations.checking.variables import KNOWN_VARIABLES
from mulin.project.cli import parser

DEPLOY = Path(__file__).resolve().parents[2] / "deploy"
VARIABLE = re.compile(r"\bMULIN_[A-Z0-9_]+")


class Unit(configparser.RawConfigParser):
    """systemd's format: a key may stand more than once; the last one is kept."""

    def __init__(self) -> None:
        super().__init__(strict=False, delimiters=("=",), comment_prefixes=("#",), interpolation=None)
        self.optionxform = str  # type: ignore[assignment,method-assign]


def read_service_section() -> configparser.SectionProxy:
    unit_file = Unit()
    unit_file.read_string((DEPLOY / "mulin.service").read_text(encoding="utf-8"))
    return unit_file["Service"]


def test_unit_starts_an_existing_command() -> None:
    _program, *words = shlex.split(read_service_section()["ExecStart"])
    args = parser().parse_args(words)

    assert args.command == "serve"
    assert args.bind == "127.0.0.1:8000"


def test_unit_sandboxes_the_program() -> None:
    service = read_service_section()

    for name in ("NoNewPrivileges", "PrivateTmp", "PrivateDevices", "ProtectHome", "RestrictNamespaces"):
        assert service[name] == "yes", name
    assert service["ProtectSystem"] == "strict"
    assert service["CapabilityBoundingSet"] == ""
    assert service["StateDirectoryMode"] == "0700"
    assert service["User"] == "mulin"
    assert service["IPAddressDeny"] == "any"


def test_the_unit_stops_gently_and_does_not_insist_after_a_refusal() -> None:
    service = read_service_section()
    assert service["KillMode"] == "mixed"
    assert int(service["TimeoutStopSec"]) > 40, "longer than the keeper waits for its children"
    assert service["RestartPreventExitStatus"] == "2"


def test_container_runs_serve_as_an_unprivileged_user() -> None:
    text = (DEPLOY / "Containerfile").read_text(encoding="utf-8")
    lines = text.splitlines()

    assert "--require-hashes" in text

    command_index = next(index for index, line in enumerate(lines) if line.startswith("CMD "))
    _program, *words = json.loads(lines[command_index].removeprefix("CMD "))
    assert parser().parse_args(words).command == "serve"

    user_index = lines.index("USER mulin")
    assert user_index < command_index
    assert not [line for line in lines[user_index:] if line.startswith(("RUN", "COPY"))]


def test_no_file_names_a_variable_that_nobody_reads() -> None:
    files = filter(Path.is_file, DEPLOY.rglob("*"))
    variables = {name for path in files for name in VARIABLE.findall(path.read_text(encoding="utf-8"))}

    assert variables >= {"MULIN_SECRET_KEY", "MULIN_HOSTS", "MULIN_MIGRATE_URL", "MULIN_BACKUP_DIR"}
    assert variables - KNOWN_VARIABLES == set()


def test_the_proxy_writes_no_access_log() -> None:
    lines = [line.strip() for line in (DEPLOY / "Caddyfile").read_text(encoding="utf-8").splitlines()]
    assert [line for line in lines if re.match(r"log\b", line)] == ["log default {"], "only the error log"
    assert "request delete" in lines
    assert not [line for line in lines if "max_size" in line], "the only limit is Mulin's"
    assert "reverse_proxy 127.0.0.1:8000" in lines


def test_the_template_for_several_streets_differs_only_in_names_and_size() -> None:
    def read_lines(name: str) -> list[str]:
        text = (DEPLOY / name).read_text(encoding="utf-8")
        return [line for line in text.splitlines() if not line.startswith(("#", "Descr", "Environment=MULIN_WORKERS"))]

    template = read_lines("mulin@.service")
    assert {"User=mulin-%i", "StateDirectory=mulin-%i", "EnvironmentFile=/etc/mulin/%i.env"} <= set(template)
    single_street_lines = [
        line.replace("-%i", "").replace("%i", "mulin").replace("${PORT}", "8000") for line in template
    ]
    assert single_street_lines == read_lines("mulin.service")


@pytest.mark.parametrize(("file", "street"), [("mulin.service", []), ("mulin@.service", ["@baiguo"])])
def test_run_asks_for_the_user_folders_and_settings_of_the_unit(file: str, street: list[str], tmp_path: Path) -> None:
    """`deploy/run` starts any mulin command through systemd-run, and must set it up as the service's unit file does."""

    def read_with_local_paths(name: str) -> str:
        return (DEPLOY / name).read_text(encoding="utf-8").replace("/etc/mulin", str(tmp_path)).replace("%i", "baiguo")

    settings_file = "baiguo.env" if street else "mulin.env"
    (tmp_path / settings_file).touch()
    # The script prints the arguments that it would give to systemd-run. After `sh -c SCRIPT` come the script's name and
    # its arguments, so this is `run [@baiguo] steward "周 敏"`.
    script = read_with_local_paths("run").replace("systemd-run", r"printf '%s\n'")
    command = ["/bin/sh", "-c", script, "run", *street, "steward", "周 敏"]
    arguments = subprocess.check_output(command, text=True).splitlines()

    program, *_serve_arguments = read_service_section()["ExecStart"].split()
    assert arguments[-3:] == [program, "steward", "周 敏"]

    # Each of the unit's settings must come back as an option. For example, "User=mulin" becomes "--uid=mulin", and
    # "UMask=0077", which has no option of its own, becomes "--property=UMask=0077".
    options = {"User": "--uid", "Group": "--gid", "Environment": "--setenv", "WorkingDirectory": "--working-directory"}
    unit_text = read_with_local_paths(file)
    unit_settings = re.findall(r"(?m)^(User|Group|UMask|Environment\w*|\w+Directory\w*)=(.*)", unit_text)
    for key, values in unit_settings:
        option = options.get(key, f"--property={key}")
        assert {f"{option}={value}" for value in values.split()} <= set(arguments)
