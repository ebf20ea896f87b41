"""What the administrator chose on the checklist: a second place for backups, and that the recovery key is kept safe.

Both are in a file of the data folder, because the worker must see them at once and another computer has other disks.
"""

from __future__ import annotations

import json
import os
from dataclasses import asdict, dataclass, replace
from pathlib import Path

from mulin import operating_system

FILE = "backup-choices.json"
FOLDER_PREFIX = "睦邻备份"


@dataclass(frozen=True)
class BackupChoices:
    """The second place, and when the recovery key was last typed from paper."""

    folder: str = ""
    kept_key: str = ""  # the fingerprint of the secret key to which the paper belongs
    kept_on: str = ""  # ISO date; empty if an earlier version asked only for the end of a key that it showed


def read_backup_choices(home: Path) -> BackupChoices:
    """Return the choices; none if the file is missing or unreadable."""
    try:
        return BackupChoices(**json.loads((home / FILE).read_bytes()))
    except OSError, ValueError, TypeError:
        return BackupChoices()


def update_backup_choices(home: Path, **changes: str) -> None:
    """Change some of the choices."""
    draft = home / f".{FILE}"
    choices = replace(read_backup_choices(home), **changes)
    draft.write_text(json.dumps(asdict(choices)), encoding="ascii")
    operating_system.sync_to_disk(draft)
    operating_system.replace_path(draft, home / FILE)


def find_second_place(home: Path) -> Path | None:
    """Return the chosen folder; a USB disk is followed to the letter or mount point that it has today."""
    chosen_folder = read_backup_choices(home).folder
    if not chosen_folder:
        return None

    folder = Path(chosen_folder)
    if os.access(folder, os.F_OK):
        return folder

    for disk in operating_system.list_other_disks():
        for start in range(1, len(folder.parts)):  # where the former mount point ended is not known
            candidate = disk.joinpath(*folder.parts[start:])
            if os.access(candidate, os.F_OK):
                return candidate
    return folder
