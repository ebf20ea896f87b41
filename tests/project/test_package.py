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
from tests.child_processes import ROOT, build_child_environment
from tests.live_server import PATIENCE, PRODUCTION, Server
from tests.ports import find_free_port
from tests.project.homes import populate_town

pytestmark = pytest.mark.once
PIP = [sys.executable, "-m", "pip", "--disable-pip-version-check", "--quiet"]
# Everything that the package needs is in the environment of the tests.
OFFLINE_OPTIONS = ["--no-index", "--no-deps", "--no-build-isolation"]

ONE_COMMUNITY = """
import functools, sys
from mulin.operations import django_setup
from mulin.project import cli
django_setup.prepare()
from mulin.demo import build
build.DemoOptions = functools.partial(build.DemoOptions, communities=("HB",))
sys.exit(cli.main())
"""

# The installed package must run without the tests' settings and without the checkout's code. It shares only the tests'
# clock: the `sitecustomize.py` in tests/children moves the time by MULIN_TEST_AHEAD seconds.
ENVIRONMENT = {
    **{name: value for name, value in os.environ.items() if not name.startswith(("MULIN_", "DJANGO_"))},
    "MULIN_TEST_AHEAD": os.environ["MULIN_TEST_AHEAD"],
    "PYTHONPATH": str(ROOT / "tests" / "children"),
}


def run_command(*command: object, cwd: Path) -> str:
    arguments = [str(part) for part in command]
    process = subprocess.run(arguments, cwd=cwd, env=ENVIRONMENT, capture_output=True, text=True, check=False)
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
    run_command("git", "init", "-q", cwd=folder)
    run_command("git", "add", ".", cwd=folder)
    run_command("git", *identity, "commit", "-q", "-m", "All of it", cwd=folder)

    return folder


def install(package: object, folder: Path) -> Path:
    """Install the package in a new environment that borrows the tests' dependencies; return its `mulin` command."""
    run_command(sys.executable, "-m", "venv", "--without-pip", folder, cwd=folder)
    python = folder / "bin" / "python"
    [site] = folder.glob("lib/python*/site-packages")
    (site / "needed.pth").write_text(sysconfig.get_path("purelib"), encoding="utf-8")

    run_command(*PIP, "--python", python, "install", "--no-compile", *OFFLINE_OPTIONS, package, cwd=folder)
    module_path = run_command(python, "-c", "import mulin; print(mulin.__file__)", cwd=folder)

    assert Path(module_path.strip()).is_relative_to(site)

    return folder / "bin" / "mulin"


@pytest.fixture(scope="module")
def wheel(source: Path, tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp("wheel")
    run_command(*PIP, "wheel", *OFFLINE_OPTIONS, "--wheel-dir", folder, f"git+file://{source}", cwd=folder)
    [wheel_path] = folder.glob("*.whl")
    return wheel_path


@pytest.fixture(scope="module")
def mulin(wheel: Path, tmp_path_factory: pytest.TempPathFactory) -> Path:
    return install(wheel, tmp_path_factory.mktemp("installed"))


def test_the_wheel_holds_every_file_but_no_tests(source: Path, wheel: Path) -> None:
    wheel_files = {name for name in zipfile.ZipFile(wheel).namelist() if ".dist-info/" not in name}
    compiled_files = {name for name in wheel_files if name.endswith(".so")}
    tracked_files = run_command("git", "ls-files", "src/mulin", cwd=source).splitlines()
    package_files = {name.removeprefix("src/") for name in tracked_files}
    deployment_files = {"mulin/deploy/Caddyfile", "mulin/deploy/mulin.service"}

    assert wheel_files - compiled_files == package_files | deployment_files


def test_wheel_does_not_require_the_benchmark_dependencies(wheel: Path) -> None:
    def parse_names(requirements: list[str]) -> set[str]:
        """Cut each requirement off where its extras, version or markers begin."""
        return {re.split(r"[^\w-]", requirement)[0] for requirement in requirements}

    [package] = metadata.distributions(path=[str(wheel)])
    project = tomllib.loads((ROOT / "pyproject.toml").read_text("utf-8"))
    required_names = parse_names(package.requires)
    benchmark_names = parse_names(project["dependency-groups"]["bench"])

    assert "django" in required_names
    assert required_names.isdisjoint(benchmark_names)


def test_siting_kernel_loads_without_a_compiler(mulin: Path, tmp_path: Path) -> None:
    script = "from mulin.engines.siting.kernel import load_siting_c_library; assert load_siting_c_library() is not None"
    run_command("env", "PATH=", f"MULIN_CACHE={tmp_path}", mulin.with_name("python"), "-c", script, cwd=tmp_path)
    assert list(tmp_path.iterdir()) == []  # nothing was compiled into the cache


def test_the_installed_command_says_its_version(mulin: Path, tmp_path: Path) -> None:
    assert run_command(mulin, "--version", cwd=tmp_path) == f"mulin {__version__}\n"


def check_pages_pdf_and_styles(command: list[str], env: dict[str, str], port: int, folder: Path) -> None:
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
    populate_town()
    port = find_free_port()
    env = build_child_environment(tmp_path) | ENVIRONMENT | PRODUCTION
    command = [str(mulin), "serve", "--bind", f"127.0.0.1:{port}", "--workers", "1"]
    check_pages_pdf_and_styles(command, env, port, tmp_path)


@pytest.mark.soak
def test_the_installed_package_builds_and_serves_a_small_demo(mulin: Path, tmp_path: Path) -> None:
    run_command(
        mulin.with_name("python"), "-c", ONE_COMMUNITY, "demo", "--no-serve", "--residents", "100", cwd=tmp_path
    )
    port = find_free_port()
    check_pages_pdf_and_styles([str(mulin), "demo", "--port", str(port)], ENVIRONMENT, port, tmp_path)
