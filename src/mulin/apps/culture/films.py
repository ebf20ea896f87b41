"""Storage of recordings, and the copies of published ones that the proxy serves.

The proxy cannot read Mulin's home, and must not: the folder `MULIN_FILMS` holds nothing but what everybody may see.
"""

from __future__ import annotations

import hashlib
import re
import shutil
from collections.abc import Collection
from contextlib import suppress
from datetime import datetime
from pathlib import Path
from uuid import UUID

from django.conf import settings

FOLDER, URL = "lessons", "/films/"
NAME = re.compile(r"[0-9a-f]{64}\.mp[34](\.part)?")


def folder() -> Path:
    """Of all recordings."""
    return Path(settings.MEDIA_ROOT) / FOLDER


def part(upload: UUID, what: str = "source") -> Path:
    """A file of an upload or of its conversion. Backups pass over this ending."""
    return folder() / f"{upload.hex}-{what}.part"


def discard(upload: UUID) -> None:
    """Remove all files of an upload."""
    for path in folder().glob(f"{upload.hex}-*.part"):
        path.unlink(missing_ok=True)


def size(path: Path) -> int:
    """In bytes; 0 when it is not there."""
    try:
        return path.stat().st_size
    except FileNotFoundError:
        return 0


def keep(path: Path, ending: str) -> str:
    """Give a finished file its lasting name, which is returned. The old name stays, for a job that begins again."""
    with path.open("rb") as file:
        name = f"{hashlib.file_digest(file, 'sha256').hexdigest()}.{ending}"
    target = folder() / name
    if not target.exists():
        try:
            target.hardlink_to(path)
        except OSError:  # a disk without links
            _copy(path, target)
    return name


def _copy(source: Path, target: Path, mode: int = 0o600) -> None:
    half = target.with_name(f"{target.name}.part")
    try:
        shutil.copyfile(source, half)
        half.chmod(mode)
        half.replace(target)
    finally:
        half.unlink(missing_ok=True)


def public() -> Path | None:
    """The proxy's folder, if there is one."""
    return Path(settings.MULIN_FILMS) if settings.MULIN_FILMS else None


def address(name: str) -> str:
    """Where the proxy serves a recording; empty where it does not."""
    there = public()
    return f"{URL}{name}" if name and there and (there / name).is_file() else ""


def offer(names: Collection[str]) -> None:
    """Copy to the proxy's folder what is missing there."""
    there = public()
    for name in names:
        if there and not address(name) and (folder() / name).is_file():
            _copy(folder() / name, there / name, 0o644)


def remove_strays(known: Collection[str], before: datetime) -> None:
    """Remove files of no known recording or upload. Newer ones may belong to a row that is being written."""
    for path in folder().iterdir():
        with suppress(FileNotFoundError):
            if path.name.partition("-")[0] not in known and path.stat().st_ctime < before.timestamp():
                path.unlink()


def offer_only(names: Collection[str]) -> None:
    """Remove other recordings from the proxy's folder. Files that are not named like ours stay."""
    there = public()
    for path in there.glob("*.mp*") if there else ():
        if NAME.fullmatch(path.name) and path.name.removesuffix(".part") not in names:
            path.unlink(missing_ok=True)
