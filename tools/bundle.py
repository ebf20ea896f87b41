"""Build the ZIP for Windows, which carries its own Python: `python tools/bundle.py [FOLDER]`.

It runs on any system and needs micromamba, which fetches conda-forge's Python. The libraries are the Windows wheels of
requirements/run.lock, checked by their hashes.
"""

import json
import re
import shutil
import subprocess
import sys
import tempfile
import tomllib
from pathlib import Path

from packaging.requirements import Requirement

ROOT = Path(__file__).resolve().parent.parent
PYTHON = "3.11"
WINDOWS = {
    "sys_platform": "win32",
    "platform_system": "Windows",
    "os_name": "nt",
    "platform_machine": "AMD64",
    "python_version": PYTHON,
    "python_full_version": f"{PYTHON}.0",
}
UNUSED = (
    ".mambarc",
    "conda-meta",
    "DLLs/_tkinter.pyd",
    "include",
    "libs",
    "Scripts",
    "Tools",
    "bin",
    "lib",
    "Library/include",
    "Library/lib",
    "Library/share",
    "Lib/ensurepip",
    "Lib/idlelib",
    "Lib/site-packages",
    "Lib/test",
    "Lib/tkinter",
)
UNUSED_PATTERNS = (
    "**/*.pdb",
    "**/__pycache__",
    "Library/bin/*.exe",
    "Library/bin/*.pl",
    "Library/bin/tcl*",
    "Library/bin/tk*",
)


def run(*command: object) -> None:
    subprocess.run([str(word) for word in command], check=True)  # noqa: S603


def remove(path: Path) -> None:
    if path.is_dir():
        shutil.rmtree(path)
    else:
        path.unlink(missing_ok=True)


def add_python(python: Path) -> None:
    micromamba = shutil.which("micromamba") or sys.exit("This needs micromamba: https://mamba.readthedocs.io")
    options = ("--yes", "--quiet", "--platform", "win-64", "--override-channels", "--channel", "conda-forge")
    run(micromamba, "create", *options, "--prefix", python, f"python={PYTHON}")

    for record in (python / "conda-meta").glob("*.json"):
        package = json.loads(record.read_bytes())
        licences = Path(package["extracted_package_dir"], "info", "licenses")
        if licences.is_dir():
            shutil.copytree(licences, python / "licenses" / package["name"])

    for name in UNUSED:
        remove(python / name)
    for pattern in UNUSED_PATTERNS:
        for path in list(python.glob(pattern)):
            remove(path)


def select_windows_requirements(lock: str) -> str:
    """Return a lock file's entries for Windows; pip would judge their markers by the system that it runs on."""
    entries = []
    for entry in re.findall(r"(?m)^\w.*", lock.replace("\\\n", "")):
        pinned, _dashes, hashes = entry.partition("--hash")
        requirement = Requirement(pinned)
        if requirement.marker is None or requirement.marker.evaluate(WINDOWS):
            entries.append(f"{requirement.name}{requirement.specifier} --hash{hashes}")
    return "\n".join(entries)


def add_libraries(site: Path, scratch: Path) -> None:
    requirements = scratch / "windows.txt"
    requirements.write_text(select_windows_requirements((ROOT / "requirements/run.lock").read_text("utf-8")), "utf-8")

    platform = ("--platform", "win_amd64", "--python-version", PYTHON, "--only-binary=:all:")
    options = ("--quiet", "--no-compile", "--no-deps", "--require-hashes", "--disable-pip-version-check")
    run(sys.executable, "-m", "pip", "install", *options, *platform, "--target", site, "-r", requirements)

    remove(site / "bin")  # these name the Python that built them
    for tests in [*site.glob("numpy/**/tests"), *site.glob("scipy/**/tests"), *site.glob("icalendar/tests")]:
        remove(tests)
    shutil.copytree(ROOT / "src/mulin", site / "mulin", ignore=shutil.ignore_patterns("__pycache__", "*.po", "*.so"))


def add_launcher(folder: Path) -> None:
    """Copy the files that the user sees, with Windows line ends; Notepad needs the BOM to read Chinese."""
    for name, target, encoding in (("start.bat", "启动睦邻.bat", "utf-8"), ("readme.txt", "使用说明.txt", "utf-8-sig")):
        text = (ROOT / "deploy/windows" / name).read_text("utf-8")
        (folder / target).write_text(text, encoding, newline="\r\n")
    shutil.copy(ROOT / "LICENSE", folder / "LICENSE.txt")


def build_bundle(target_folder: Path) -> Path:
    version = tomllib.loads((ROOT / "pyproject.toml").read_text("utf-8"))["project"]["version"]
    name = f"mulin-{version}-windows"
    with tempfile.TemporaryDirectory() as scratch:
        folder = Path(scratch, "zip")
        add_python(folder / "python")
        add_libraries(folder / "python/Lib/site-packages", Path(scratch))
        add_launcher(folder)
        # No folder at the top: Windows makes one when it unpacks, and paths there end at 260 characters.
        return Path(shutil.make_archive(str(target_folder / name), "zip", folder))


if __name__ == "__main__":
    print(build_bundle(Path(sys.argv[1] if sys.argv[1:] else ROOT / "dist").resolve()))
