"""Storage of recordings, and the copies of published ones that the proxy serves.

The proxy has no access to Mulin's home folder; its own folder, `MULIN_FILMS`, holds only public files.
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Collection, Iterable
from contextlib import suppress
from datetime import datetime
from pathlib import Path

from django.conf import settings

from mulin.core import storage
from mulin.operating_system import replace_path, sync_to_disk

FOLDER = "lessons"
URL = "/films/"
NAME = re.compile(r"[0-9a-f]{64}\.mp[34](\.part)?")


def get_recordings_folder() -> Path:
    """Return the folder of all recordings when the storage is the file system."""
    return Path(settings.MEDIA_ROOT) / FOLDER


def get_recording_storage_name(recording: str) -> str:
    """Return a recording's name in the storage."""
    return f"{FOLDER}/{recording}"


def get_recording_size(recording: str) -> int:
    """Return a recording's size in bytes, or 0 if it is missing."""
    return storage.get_file_size(get_recording_storage_name(recording)) if recording else 0


def store_recording(path: Path, ending: str) -> str:
    """Store a finished file under its SHA-256 hash and return that name.

    The original file stays, for a job that starts again.
    """
    with path.open("rb") as file:
        name = f"{hashlib.file_digest(file, 'sha256').hexdigest()}.{ending}"
        if storage.is_storage_local():
            with suppress(OSError):  # a disk without links gets a copy
                sync_to_disk(path)
                (get_recordings_folder() / name).hardlink_to(path)
                sync_to_disk(get_recordings_folder())

        is_stored = get_recording_size(name) > 0  # by the link above, or earlier
        if not is_stored:
            storage.save_file(get_recording_storage_name(name), file)

    return name


def get_proxy_recordings_folder() -> Path | None:
    """Return the folder from which the proxy serves recordings, or None if none is configured."""
    return Path(settings.MULIN_FILMS) if settings.MULIN_FILMS else None


def get_recording_url(name: str) -> str:
    """Return the URL at which the proxy serves a recording, or an empty string if it does not."""
    proxy_folder = get_proxy_recordings_folder()
    if name and proxy_folder and (proxy_folder / name).is_file():
        return f"{URL}{name}"
    return ""


def copy_recordings_to_proxy(names: Collection[str]) -> None:
    """Copy the named recordings to the proxy's folder if they are missing there."""
    proxy_folder = get_proxy_recordings_folder()
    for name in names:
        if proxy_folder and not get_recording_url(name) and get_recording_size(name):
            # Copied under a temporary name and then renamed, so that a recording's URL never serves half a file.
            partial_path = proxy_folder / f"{name}.part"
            try:
                storage.copy_to_local_path(get_recording_storage_name(name), partial_path)
                partial_path.chmod(0o644)
                replace_path(partial_path, proxy_folder / name)
            finally:
                partial_path.unlink(missing_ok=True)


def remove_stray_files(files: Iterable[storage.StoredFile], known: Collection[str], before: datetime) -> None:
    """Delete stored files older than `before` that belong to no known recording or upload.

    Newer ones may belong to a row that is still being written.
    """
    for file in files:
        with suppress(FileNotFoundError):
            # A recording's name has no dash, and an upload's files are named "<upload>-<step>.part".
            recording_or_upload, _dash, _rest = file.name.removeprefix(f"{FOLDER}/").partition("-")
            is_stray = recording_or_upload not in known
            if is_stray and storage.get_storage_backend().get_created_time(file.name) < before:
                storage.delete_file(file.name)


def prune_proxy_folder(names: Collection[str]) -> None:
    """Delete all but the named recordings from the proxy's folder; files not named like recordings stay."""
    proxy_folder = get_proxy_recordings_folder()
    if not proxy_folder:
        return

    for path in proxy_folder.glob("*.mp*"):
        if NAME.fullmatch(path.name) and path.name.removesuffix(".part") not in names:
            path.unlink(missing_ok=True)
