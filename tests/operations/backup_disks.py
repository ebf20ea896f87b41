"""A USB disk without hard links for tests, and ways to look into a backup set."""

from __future__ import annotations

import errno
import io
import os
from pathlib import Path

import pytest
from django.conf import settings
from django.utils import timezone

from mulin import operating_system
from mulin.operations.backup import file_pool, manifest, opening, paper_key, restoring, second_place
from mulin.operations.backup.backup_folder import BackupFolder
from mulin.operations.backup.streams import read_backup_part


def choose_disk(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> BackupFolder:
    """Choose `E/社区` as the second place; every folder of `tmp_path` with one letter counts as a disk."""

    def refuse_link(*_arguments: object) -> None:
        raise OSError(errno.EPERM, "Operation not permitted")

    monkeypatch.setattr(os, "link", refuse_link)
    monkeypatch.setattr(operating_system, "list_other_disks", lambda: list(tmp_path.glob("?")))
    monkeypatch.setenv("MULIN_BACKUP", "on")
    monkeypatch.setenv("MULIN_BACKUP_DIR", str(settings.HOME / "backups"))
    settings.HOME.mkdir(exist_ok=True)
    (tmp_path / "E/社区").mkdir(parents=True)
    paper_key.record_key_check(timezone.localdate())
    return BackupFolder(second_place.create_second_place(str(tmp_path / "E/社区"), "BG"))


def locate_stored_files(set_folder: Path) -> dict[str, Path]:
    """Return where the first piece of each of a set's files lies."""
    folder = manifest.read_manifest(set_folder).locate_files(set_folder)
    return {file.name: folder / file.pieces[0].name for file in file_pool.read_file_list(set_folder)}


def read_backed_up_files(source: Path) -> dict[str, bytes]:
    """Verify the set that a restore would take and its keys, and return its files."""
    contents = {}
    with opening.opened(source, None, settings.HOME) as backup:
        assert backup.damaged == []
        keys = restoring.newest_keys(backup, opening.keys_files(backup.folder, None), settings.HOME / "keys")
        restoring.fit(backup, keys)
        for file in backup.files:
            out = io.BytesIO()
            for piece in file.pieces:
                read_backup_part(backup.manifest.locate_files(backup.folder) / piece.name, out, backup.identity)
            contents[file.name] = out.getvalue()
    return contents
