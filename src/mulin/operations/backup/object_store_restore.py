"""Restoring into an object store: files are unpacked locally and uploaded once everything is verified."""

from __future__ import annotations

import os
import shutil
from pathlib import Path
from typing import Any, cast

from django.core.files.storage import storages

from mulin.core import storage
from mulin.core.storage.copying import copy_files
from mulin.operations import storage_settings
from mulin.operations.backup import restore_marker
from mulin.operations.backup.refusals import Unusable


def pop_object_store_settings() -> dict[str, Any] | None:
    """Return the object store's configuration, if any, and blank it in the environment before settings load."""
    store_settings = storage_settings.build_storage_settings(os.environ)
    if store_settings is storage_settings.FILE_SYSTEM:
        return None
    os.environ.update(dict.fromkeys(storage_settings.S3_VARIABLES, ""))
    return store_settings


def _open_object_store(store_settings: dict[str, Any]) -> storage.Backend:
    return cast("storage.Backend", storages.create_storage(store_settings))


def require_empty_object_store(entry: dict[str, Any] | None) -> None:
    """Require an empty object store prefix, since files unknown to the restored database could never be erased.

    Raises
    ------
    Unusable
        There are files.
    """
    if not entry:
        return

    store = _open_object_store(entry)
    if store.list_files():
        raise Unusable(
            f"{store.describe()} 中已有文件，不会覆盖。请另设 MULIN_S3_PREFIX。 "
            "This location in the object store already contains files. Set a different MULIN_S3_PREFIX."
        )


def upload_restored_files(entry: dict[str, Any] | None, work: Path) -> None:
    """Move the restored files into the object store; the next restore resumes an interrupted upload.

    `entry` is the store's configuration from `pop_object_store_settings`, or None if there is no object store.
    That function also blanked the store's variables, so Django's default storage is the local folder `work / "files"`,
    into which the backup was unpacked.
    """
    if entry:
        # This marker tells the next `mulin restore` that the data is verified and only has to be moved into place.
        # It is deleted together with `work` when the restore is complete.
        (work / restore_marker.SETTLING).touch()
        names = [file.name for file in storage.list_files()]
        local_storage = storage.get_storage_backend()
        copy_files(names, local_storage, _open_object_store(entry), lambda *_progress: None)
        shutil.rmtree(work / "files", ignore_errors=True)
