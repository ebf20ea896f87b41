"""The last backup and the last drill as plain values, for the operator's page."""

from __future__ import annotations

import json
import os
from dataclasses import asdict, dataclass
from datetime import datetime
from pathlib import Path

from mulin.project.backup import manifest
from mulin.project.backup.backup_folder import Rule, Shelf, moment_of
from mulin.project.backup.refusals import Unusable

DRILL = "drill.json"


@dataclass(frozen=True)
class Plan:
    """What the settings say: whether backups are made, where, how long kept, sealed to which key."""

    on: bool
    root: Path
    rule: Rule
    recipient: str
    sets_copy: Path | None = None
    keys_copy: Path | None = None


@dataclass(frozen=True)
class Backup:
    """The last finished set. `keys_at` is None when its keys file is gone."""

    name: str
    at: datetime
    seconds: float
    size: int
    files: int
    sets: int
    encrypted: bool
    keys_at: datetime | None
    missing: int = 0  # attachments that were not on the disk
    overtaken_by: str = ""  # an earlier set with a longer register, which a restore would take


@dataclass(frozen=True)
class Drill:
    """The last restore drill: of which set, how long it took, what was checked, what was wrong."""

    name: str
    at: datetime
    seconds: float
    checked: tuple[str, ...]
    wrong: tuple[str, ...]

    @property
    def good(self) -> bool:
        """Whether all was well."""
        return not self.wrong


def plan() -> Plan:
    """The settings of backups.

    Raises
    ------
    Unusable
        The rule cannot be read.
    """
    from django.conf import settings  # noqa: PLC0415 - also read where Django is not set up yet

    production = settings.MULIN_MODE == "production"
    return Plan(
        on=os.environ.get("MULIN_BACKUP", "on" if production else "off") == "on",
        root=Path(os.environ.get("MULIN_BACKUP_DIR") or settings.HOME / "backups").resolve(),
        rule=Rule.read(os.environ.get("MULIN_BACKUP_KEEP", "14,8,3")),
        recipient=os.environ.get("MULIN_BACKUP_RECIPIENT", ""),
        sets_copy=_folder("MULIN_BACKUP_COPY_DIR"),
        keys_copy=_folder("MULIN_BACKUP_KEYS_DIR") or _folder("MULIN_BACKUP_COPY_DIR"),
    )


def _folder(name: str) -> Path | None:
    return Path(os.environ[name]).resolve() if os.environ.get(name) else None


def copied(to: Plan, name: str) -> bool:
    """Whether that set and its keys lie in every second place that the plan names."""
    try:
        return (to.sets_copy is None or (Shelf(to.sets_copy).sets / name).is_dir()) and (
            to.keys_copy is None or any(Shelf(to.keys_copy).keys.glob(f"{name}.keys*"))
        )
    except OSError:
        return False


def last_backup(root: Path | None = None) -> Backup | None:
    """The set that was made last; None when there is none that can be read."""
    shelf = Shelf(root or plan().root)
    try:
        sets, folder = shelf.complete(), shelf.made_last()
        if folder is None:
            return None
        one = manifest.read(folder)
    except (OSError, Unusable):
        return None
    return Backup(
        name=folder.name,
        at=one.moment,
        seconds=one.seconds_ms / 1000,
        size=one.size,
        files=one.files,
        sets=len(sets),
        encrypted=bool(one.recipient),
        keys_at=moment_of(folder.name) if any(shelf.keys.glob(f"{folder.name}.keys*")) else None,
        missing=len(one.missing),
        overtaken_by="" if sets[-1] == folder else sets[-1].name,
    )


def last_drill(root: Path | None = None) -> Drill | None:
    """The last drill; None when there was none."""
    try:
        said = json.loads(((root or plan().root) / DRILL).read_bytes())
        return Drill(
            said["name"],
            datetime.fromisoformat(said["at"]),
            said["seconds_ms"] / 1000,
            tuple(said["checked"]),
            tuple(said["wrong"]),
        )
    except (OSError, ValueError, KeyError, TypeError):
        return None


def write_drill(root: Path, drill: Drill) -> None:
    """Keep what a drill came to."""
    said = asdict(drill) | {"at": drill.at.isoformat(), "seconds_ms": int(drill.seconds * 1000)}
    del said["seconds"]
    partial = root / f".{DRILL}"
    partial.write_text(json.dumps(said, ensure_ascii=False), encoding="utf-8")
    partial.replace(root / DRILL)
