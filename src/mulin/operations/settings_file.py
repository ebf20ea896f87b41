"""The settings file that `mulin init` writes and every command reads; environment variables override it."""

from __future__ import annotations

import os
import re
from collections.abc import Mapping
from pathlib import Path

from mulin import operating_system
from mulin.operations.django_setup import NotReady

NAME = "mulin.env"
DEMO_SECRET_KEY = "only-for-the-demo-" + "0" * 40
LINE = re.compile(r"\s*(?P<name>[A-Za-z_]\w*)\s*=\s*(?P<value>.*?)\s*")
FILE_HEADER = "# Settings of Mulin. They hold its secret key. More in deploy/mulin.env.example.\n"


def get_settings_path() -> Path:
    """Return the settings file's path, whether the file exists or not."""
    if configured_path := os.environ.get("MULIN_SETTINGS"):
        return Path(configured_path)
    if home := os.environ.get("MULIN_HOME"):
        return Path(home, NAME)

    # Without MULIN_HOME, an installation's home is ./.mulin. If environment variables describe the installation, only
    # that home is looked in, so that the settings of another installation in the user's folder are not mixed in.
    local_path = Path(".mulin", NAME)
    is_configured_by_environment = os.environ.get("MULIN_MODE") or os.environ.get("MULIN_SECRET_KEY")
    if is_configured_by_environment or os.access(local_path, os.F_OK):
        return local_path
    return operating_system.get_settings_folder() / NAME


def read_settings_file(path: Path) -> dict[str, str]:
    """Read the variables of a file in systemd's EnvironmentFile format; empty if the file is missing."""
    if not os.access(path, os.F_OK):
        return {}
    matches = (LINE.fullmatch(line) for line in path.read_text(encoding="utf-8-sig").splitlines())
    return {match["name"]: _unquote(match["value"]) for match in matches if match}


def _unquote(text: str) -> str:
    is_quoted = len(text) >= 2 and text[0] == text[-1] and text[0] in "'\""
    if not is_quoted:
        return text

    inner_text = text[1:-1]
    if text.startswith("'"):  # single quotes have no escapes
        return inner_text
    return re.sub(r'\\([\\"$`])', r"\1", inner_text)  # drops the backslash before \, ", $ and `


def _quote(text: str) -> str:
    needs_quotes = re.search(r"""[\s\\"'$`]""", text)
    if not needs_quotes:
        return text
    escaped_text = re.sub(r'([\\"$`])', r"\\\1", text)  # puts a backslash before \, ", $ and `
    return f'"{escaped_text}"'


def _find_variable_name(line: str) -> str | None:
    match = LINE.fullmatch(line)
    return match["name"] if match else None


def update_settings_file(path: Path, values: Mapping[str, str]) -> None:
    """Set variables in the settings file atomically, keeping all other lines; a new file is owner-only."""
    stored_values = read_settings_file(path)
    changes = {name: text for name, text in values.items() if stored_values.get(name) != text}
    if not changes:
        return

    path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
    former_stat = path.stat() if path.exists() else None
    former_text = path.read_text(encoding="utf-8-sig") if former_stat else FILE_HEADER
    lines = [line for line in former_text.splitlines() if _find_variable_name(line) not in changes]
    lines += [f"{name}={_quote(text)}" for name, text in changes.items()]

    partial_path = path.with_name(f"{path.name}.part")
    partial_path.unlink(missing_ok=True)
    descriptor = os.open(partial_path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
    with os.fdopen(descriptor, "w", encoding="utf-8") as file:
        if former_stat:
            operating_system.copy_owner_and_mode(former_stat, file.fileno())
        file.write("\n".join(lines) + "\n")
        file.flush()
        os.fsync(file.fileno())

    operating_system.replace_path(partial_path, path)


def load_settings_file() -> Path:
    """Copy the settings file's variables into the environment, unless they are already set.

    Return its path, which `get_settings_path` cannot find again once the file has set MULIN_HOME.
    """
    path = get_settings_path()
    if os.environ.get("MULIN_SETTINGS") and not os.access(path, os.F_OK):
        raise NotReady(f"找不到 MULIN_SETTINGS 指定的文件 {path}。 The file named by MULIN_SETTINGS is missing.")
    for name, text in read_settings_file(path).items():
        os.environ.setdefault(name, text)
    return path
