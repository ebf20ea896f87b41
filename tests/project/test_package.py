"""The package as people install it: built from a git address, in an environment outside the checkout."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
import sysconfig
import tomllib
import urllib.request
import zipfile
from importlib import metadata
from pathlib import Path

import pytest

from mulin import __version__
from tests.child_processes import ROOT, environment
from tests.live_server import PATIENCE, PRODUCTION, Server, free_port
from tests.project.homes import settle

pytestmark = pytest.mark.once
PIP = [sys.executable, "-m", "pip", "--disable-pip-version-check", "--quiet"]
HERE = ["--no-index", "--no-deps", "--no-build-isolation"]  # everything it needs is in the environment of the tests

ONE_COMMUNITY = """
import functools, sys
from mulin.operations import django_setup
from mulin.project import cli
django_setup.prepare()
from mulin.demo import build
build.DemoOptions = functools.partial(build.DemoOptions, communities=("HB",))
sys.exit(cli.main())
"""

ENVIRONMENT = {
    **{name: value for name, value in os.environ.items() if not name.startswith(("MULIN_", "DJANGO_"))},
    "MULIN_TEST_AHEAD": os.environ["MULIN_TEST_AHEAD"],  # the clock of the tests, and of the checkout nothing else
    "PYTHONPATH": str(ROOT / "tests" / "children"),
}


def run(*command: object, cwd: Path) -> str:
    process = subprocess.run(
        [*map(str, command)], cwd=cwd, env=ENVIRONMENT, capture_output=True, text=True, check=False
    )
    assert process.returncode == 0, process.stdout[-2000:] + process.stderr[-4000:]
    return process.stdout


@pytest.fixture(scope="module")
def source(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """What is in the checkout, as a repository of its own."""
    folder = tmp_path_factory.mktemp("source")
    for name in ("pyproject.toml", "README.md", "LICENSE", ".gitignore"):
        shutil.copy(ROOT / name, folder)

    for name in ("deploy", "src", "tools"):
        shutil.copytree(ROOT / name, folder / name, ignore=shutil.ignore_patterns("__pycache__"))

    identity = ("-c", "user.name=test", "-c", "user.email=test@localhost")
    for arguments in (["init", "-q"], ["add", "."], [*identity, "commit", "-q", "-m", "All of it"]):
        run("git", *arguments, cwd=folder)

    return folder


def install(what: object, place: Path) -> Path:
    """Install the package in a new environment that borrows the tests' dependencies; return its `mulin` command."""
    run(sys.executable, "-m", "venv", "--without-pip", place, cwd=place)
    python = place / "bin" / "python"
    [site] = place.glob("lib/python*/site-packages")
    (site / "needed.pth").write_text(sysconfig.get_path("purelib"), encoding="utf-8")

    run(*PIP, "--python", python, "install", "--no-compile", *HERE, what, cwd=place)
    module_path = run(python, "-c", "import mulin; print(mulin.__file__)", cwd=place)

    assert Path(module_path.strip()).is_relative_to(site)

    return place / "bin" / "mulin"


@pytest.fixture(scope="module")
def wheel(source: Path, tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp("wheel")
    run(*PIP, "wheel", *HERE, "--wheel-dir", folder, f"git+file://{source}", cwd=folder)
    [wheel_path] = folder.glob("*.whl")
    return wheel_path


@pytest.fixture(scope="module")
def mulin(wheel: Path, tmp_path_factory: pytest.TempPathFactory) -> Path:
    return install(wheel, tmp_path_factory.mktemp("installed"))


def test_the_wheel_holds_every_file_but_no_tests(source: Path, wheel: Path) -> None:
    wheel_files = {name for name in zipfile.ZipFile(wheel).namelist() if ".dist-info/" not in name}
    tracked_files = run("git", "ls-files", "src/mulin", cwd=source).splitlines()
    tracked_files += ["mulin/deploy/Caddyfile", "mulin/deploy/mulin.service"]

    assert {name for name in wheel_files if not name.endswith(".so")} == {
        name.removeprefix("src/") for name in tracked_files
    }


def test_the_wheel_asks_for_no_peer_of_the_benches(wheel: Path) -> None:
    def names(lines: list[str]) -> set[str]:
        return {re.split(r"[^\w-]", line)[0] for line in lines}

    [package] = metadata.distributions(path=[str(wheel)])
    peers = tomllib.loads((ROOT / "pyproject.toml").read_text("utf-8"))["dependency-groups"]["bench"]
    assert "django" in names(package.requires)
    assert names(package.requires).isdisjoint(names(peers))


def test_the_loop_of_siting_runs_without_a_compiler(mulin: Path, tmp_path: Path) -> None:
    script = "from mulin.engines.siting.kernel import load_siting_c_library; assert load_siting_c_library() is not None"
    run("env", "PATH=", f"MULIN_CACHE={tmp_path}", mulin.with_name("python"), "-c", script, cwd=tmp_path)
    assert list(tmp_path.iterdir()) == []


def test_the_installed_command_says_its_version(mulin: Path, tmp_path: Path) -> None:
    assert run(mulin, "--version", cwd=tmp_path) == f"mulin {__version__}\n"


def answers_with_pages_paper_and_styles(command: list[str], env: dict[str, str], port: int, folder: Path) -> None:
    def get(path: str) -> bytes:
        with urllib.request.urlopen(f"http://127.0.0.1:{port}{path}", timeout=PATIENCE) as response:
            return response.read()

    with (folder / "log").open("wb") as log_file:
        process = subprocess.Popen(command, cwd=folder, env=env, stdout=log_file, stderr=log_file)
    try:
        Server(process, port, folder / "log").answers()
        page = get("/matters/").decode()
        [style, *_] = re.findall(r'href="(/static/[^"]+\.css)"', page)
        assert b"{" in get(style)
        [number, *_] = re.findall(r'href="/t/([^/"]+)/"', page)
        assert get(f"/t/{number}/large.pdf").startswith(b"%PDF-")
    finally:
        process.terminate()
        process.wait(60)


@pytest.mark.django_db(transaction=True)
def test_the_installed_server_answers_with_pages_paper_and_styles(mulin: Path, tmp_path: Path) -> None:
    settle()
    port = free_port()
    env = environment(tmp_path) | ENVIRONMENT | PRODUCTION
    command = [str(mulin), "serve", "--bind", f"127.0.0.1:{port}", "--workers", "1"]
    answers_with_pages_paper_and_styles(command, env, port, tmp_path)


@pytest.mark.soak
def test_the_installed_package_builds_and_serves_a_small_demo(mulin: Path, tmp_path: Path) -> None:
    run(mulin.with_name("python"), "-c", ONE_COMMUNITY, "demo", "--no-serve", "--residents", "100", cwd=tmp_path)
    port = free_port()
    answers_with_pages_paper_and_styles([str(mulin), "demo", "--port", str(port)], ENVIRONMENT, port, tmp_path)
