"""Build the bundles for office computers, each with its own Python: `python tools/bundle.py [FOLDER] [--only SYSTEM…]`.

micromamba fetches conda-forge's Python. The libraries are each system's wheels of requirements/run.lock, checked by
their hashes. The ZIP for Windows can be built on any system; those for Linux take their font from Debian 12's apt.
"""

import argparse
import hashlib
import json
import os
import re
import shutil
import subprocess
import sys
import tarfile
import tempfile
import tomllib
from dataclasses import dataclass
from pathlib import Path

from packaging.requirements import Requirement

ROOT = Path(__file__).resolve().parent.parent
PYTHON = "3.14"
GLIBC_MINOR = 28  # UOS 20 has glibc 2.28; deploy/linux/start.sh refuses an older one
# conda-forge's Noto CJK is a variable font, of which typst can set only one weight.
FONT_PACKAGE = "fonts-noto-cjk=1:20220127+repack1-1"
FONT_SHA256 = "4a2515eb6db3978b897fef9709ed0d2b1f4c6c4df4d83d6c4ef65f71f1b1f502"
# Written into the libraries in place of the temporary folder, in which anybody could later put an openssl.cnf.
LINUX_PREFIX = "/opt/mulin/python"
UNUSED_ON_WINDOWS = (
    "DLLs/_tkinter.pyd",
    "libs",
    "Scripts",
    "Tools",
    "bin",
    "lib",
    "Library/include",
    "Library/lib",
    "Library/share",
    "Library/bin/*.exe",
    "Library/bin/*.pl",
    "Library/bin/tcl*",
    "Library/bin/tk*",
    "**/*.pdb",
)
UNUSED_ON_LINUX = (
    "*-conda-linux-gnu",
    "compiler_compat",
    "etc",
    "man",
    "sbin",
    "share",
    "ssl/misc",
    "lib/*.a",
    "lib/*.sh",
    "lib/cmake",
    "lib/icu",
    "lib/itcl*",
    "lib/libpython*",  # the program has it built in
    "lib/libtcl*",
    "lib/libtk*",
    "lib/pkgconfig",
    "lib/python3.1",
    "lib/python*/config-*",
    "lib/python*/lib-dynload/_tkinter*",
    "lib/sqlite*",
    "lib/tcl*",
    "lib/tdbc*",
    "lib/terminfo",
    "lib/thread*",
    "lib/tk*",
)
UNUSED_EVERYWHERE = (".mambarc", "conda-meta", "include", "**/__pycache__")
UNUSED_IN_STANDARD_LIBRARY = ("ensurepip", "idlelib", "site-packages", "test", "tkinter")


@dataclass(frozen=True)
class System:
    """A kind of office computer, as conda, pip and the lock file's markers name it."""

    name: str
    conda_platform: str
    conda_packages: tuple[str, ...]
    wheel_platforms: tuple[str, ...]
    markers: dict[str, str]
    standard_library: str
    unused: tuple[str, ...]


def describe_linux(machine: str, conda_platform: str) -> System:
    # pip does not take a named glibc to include the older ones.
    wheel_platforms = [f"manylinux_2_{minor}_{machine}" for minor in range(GLIBC_MINOR, 4, -1)]
    return System(
        name=f"linux-{machine}",
        conda_platform=conda_platform,
        conda_packages=("libstdcxx",),  # the wheels expect it of the system
        wheel_platforms=(*wheel_platforms, f"manylinux2014_{machine}"),
        markers={"sys_platform": "linux", "platform_system": "Linux", "os_name": "posix", "platform_machine": machine},
        standard_library=f"lib/python{PYTHON}",
        unused=UNUSED_ON_LINUX,
    )


WINDOWS = System(
    name="windows",
    conda_platform="win-64",
    conda_packages=(),
    wheel_platforms=("win_amd64",),
    markers={"sys_platform": "win32", "platform_system": "Windows", "os_name": "nt", "platform_machine": "AMD64"},
    standard_library="Lib",
    unused=UNUSED_ON_WINDOWS,
)
SYSTEMS = {
    system.name: system
    for system in (WINDOWS, describe_linux("x86_64", "linux-64"), describe_linux("aarch64", "linux-aarch64"))
}


def run(*command: object, folder: Path | None = None) -> None:
    """Run a program; what it prints goes to the error stream, as the output is the list of bundles."""
    words = [str(word) for word in command]
    if shutil.which(words[0]) is None:
        sys.exit(f"This needs {words[0]}; see `make bundle` in CONTRIBUTING.md.")

    environment = os.environ | {"CONDA_OVERRIDE_GLIBC": f"2.{GLIBC_MINOR}"}  # not this machine's
    subprocess.run(words, cwd=folder, env=environment, stdout=sys.stderr, check=True)  # noqa: S603


def remove(path: Path) -> None:
    if path.is_dir() and not path.is_symlink():
        shutil.rmtree(path)
    else:
        path.unlink(missing_ok=True)


def install_conda_packages(prefix: Path, system: System, *packages: str) -> None:
    options = ["--yes", "--quiet", "--no-pyc", "--override-channels", "--channel", "conda-forge"]
    if system is not WINDOWS:
        options += ["--relocate-prefix", LINUX_PREFIX]
    run("micromamba", "create", *options, "--platform", system.conda_platform, "--prefix", prefix, *packages)


def add_python(python: Path, system: System) -> None:
    install_conda_packages(python, system, f"python={PYTHON}", *system.conda_packages)

    for record in (python / "conda-meta").glob("*.json"):
        package = json.loads(record.read_bytes())
        licences = Path(package["extracted_package_dir"], "info", "licenses")
        if licences.is_dir():
            shutil.copytree(licences, python / "licenses" / package["name"])

    for pattern in (*system.unused, *UNUSED_EVERYWHERE):
        for path in list(python.glob(pattern)):
            remove(path)
    for name in UNUSED_IN_STANDARD_LIBRARY:
        remove(python / system.standard_library / name)
    for program in list(python.glob("bin/*")):
        if program.name not in {"python", f"python{PYTHON}"}:
            remove(program)


def select_requirements(lock: str, system: System) -> str:
    """Return a lock file's entries for a system; pip would judge their markers by the system that it runs on."""
    markers = system.markers | {"python_version": PYTHON, "python_full_version": f"{PYTHON}.0"}
    entries = []
    for entry in re.findall(r"(?m)^\w.*", lock.replace("\\\n", "")):
        pinned, _dashes, hashes = entry.partition("--hash")
        requirement = Requirement(pinned)
        if requirement.marker is None or requirement.marker.evaluate(markers):
            entries.append(f"{requirement.name}{requirement.specifier} --hash{hashes}")
    return "\n".join(entries)


def add_libraries(site: Path, system: System, scratch: Path) -> None:
    requirements = scratch / "requirements.txt"
    requirements.write_text(select_requirements((ROOT / "requirements/run.lock").read_text("utf-8"), system), "utf-8")

    platform = [f"--platform={name}" for name in system.wheel_platforms]
    platform += ["--python-version", PYTHON, "--only-binary=:all:"]
    options = ("--quiet", "--no-compile", "--no-deps", "--require-hashes", "--disable-pip-version-check")
    run(sys.executable, "-m", "pip", "install", *options, *platform, "--target", site, "-r", requirements)

    remove(site / "bin")  # these name the Python that built them
    for tests in [*site.glob("numpy/**/tests"), *site.glob("scipy/**/tests"), *site.glob("icalendar/tests")]:
        remove(tests)
    shutil.copytree(ROOT / "src/mulin", site / "mulin", ignore=shutil.ignore_patterns("__pycache__", "*.po", "*.so"))


def add_fonts(python: Path, scratch: Path) -> None:
    """Put Noto Serif and Sans CJK with their licence where `FontBook` looks beside the system's fonts."""
    run("apt-get", "download", "-qq", FONT_PACKAGE, folder=scratch)
    (package,) = scratch.glob("*.deb")
    if hashlib.sha256(package.read_bytes()).hexdigest() != FONT_SHA256:
        sys.exit(f"{package.name} does not have the checksum {FONT_SHA256}.")

    unpacked = scratch / "fonts"
    run("dpkg-deb", "--extract", package, unpacked)
    shutil.copytree(unpacked / "usr/share/fonts/opentype/noto", python / "fonts")
    shutil.copy(unpacked / "usr/share/doc/fonts-noto-cjk/copyright", python / "fonts/LICENSE.txt")


def add_windows_launcher(folder: Path) -> None:
    """Copy the files that the user sees, with Windows line ends; Notepad needs the BOM to read Chinese."""
    for name, target, encoding in (("start.bat", "启动睦邻.bat", "utf-8"), ("readme.txt", "使用说明.txt", "utf-8-sig")):
        text = (ROOT / "deploy/windows" / name).read_text("utf-8")
        (folder / target).write_text(text, encoding, newline="\r\n")


def add_linux_launcher(folder: Path, system: System) -> None:
    """Copy the files that the user sees, and tell the launcher which processor its Python is for."""
    script = (ROOT / "deploy/linux/start.sh").read_text("utf-8")
    launcher = folder / "启动睦邻.sh"
    launcher.write_text(script.replace("@MACHINE@", system.markers["platform_machine"]), "utf-8")
    launcher.chmod(0o755)
    shutil.copy(ROOT / "deploy/linux/readme.txt", folder / "使用说明.txt")


def pack_tar(folder: Path, target: Path) -> Path:
    """Pack a folder with its links and its right to run, which a ZIP would lose, and without the builder's name."""

    def disown(member: tarfile.TarInfo) -> tarfile.TarInfo:
        member.uid = member.gid = 0
        member.uname = member.gname = ""
        member.mode &= 0o755
        return member

    with tarfile.open(target, "w:gz", compresslevel=6) as archive:
        archive.add(folder, folder.name, filter=disown)
    return target


def name_bundle(system: System) -> str:
    version = tomllib.loads((ROOT / "pyproject.toml").read_text("utf-8"))["project"]["version"]
    return f"mulin-{version}-{system.name}"


def build_bundle(target_folder: Path, system: System) -> Path:
    name = name_bundle(system)
    target_folder.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory() as scratch:
        folder = Path(scratch, name)
        python = folder / "python"
        add_python(python, system)
        add_libraries(python / system.standard_library / "site-packages", system, Path(scratch))
        shutil.copy(ROOT / "LICENSE", folder / "LICENSE.txt")

        if system is WINDOWS:
            add_windows_launcher(folder)
            # No folder at the top: Windows makes one when it unpacks, and paths there end at 260 characters.
            return Path(shutil.make_archive(str(target_folder / name), "zip", folder))

        add_fonts(python, Path(scratch))
        add_linux_launcher(folder, system)
        return pack_tar(folder, target_folder / f"{name}.tar.gz")


def main() -> None:
    parser = argparse.ArgumentParser(description="Build the bundles for office computers.")
    parser.add_argument("folder", nargs="?", type=Path, default=ROOT / "dist")
    parser.add_argument("--only", nargs="+", choices=SYSTEMS, default=list(SYSTEMS))
    arguments = parser.parse_args()

    for name in arguments.only:
        print(build_bundle(arguments.folder.resolve(), SYSTEMS[name]), flush=True)


if __name__ == "__main__":
    main()
