"""Temporary files of a recording's upload and conversion, which backups skip.

On the file system they lie beside the finished recordings. An object store cannot append and ffmpeg wants paths, so
there each piece is an object, and whichever server takes a step fetches what it needs into its own working folder.
"""

from __future__ import annotations

import shutil
from collections.abc import Collection, Iterable
from pathlib import Path
from tempfile import TemporaryFile
from uuid import UUID

from django.conf import settings

from mulin.apps.culture import recording_storage
from mulin.core import storage
from mulin.operating_system import sync_to_disk

SOURCE = "source"


def get_working_folder() -> Path:
    """Return the folder in which ffmpeg reads and writes on this machine."""
    if storage.is_storage_local():
        return recording_storage.get_recordings_folder()
    return Path(settings.HOME) / "tmp" / recording_storage.FOLDER


def get_upload_temp_file_path(upload: UUID, step: str = SOURCE) -> Path:
    """Return the local path of an upload's temporary file, which exists once made or fetched."""
    return get_working_folder() / f"{upload.hex}-{step}.part"


def _get_temp_file_storage_name(upload: UUID, part: str) -> str:
    return recording_storage.get_recording_storage_name(f"{upload.hex}-{part}.part")


def count_free_bytes() -> int:
    """Return the free disk space of the working folder, creating the folder if needed."""
    get_working_folder().mkdir(parents=True, exist_ok=True)
    return shutil.disk_usage(get_working_folder()).free


def count_received_bytes(upload: UUID) -> int:
    """Return how many bytes of an upload have arrived."""
    if storage.is_storage_local():
        return storage.get_file_size(_get_temp_file_storage_name(upload, SOURCE))
    return int(storage.read_file(_get_temp_file_storage_name(upload, "received")) or 0)


def append_chunks(upload: UUID, pieces: Iterable[bytes], *, offset: int, size: int) -> None:
    """Append data at `offset` unless the upload would exceed its size; the caller holds the lesson's lock."""
    if storage.is_storage_local():
        with get_upload_temp_file_path(upload).open("ab") as source:
            source.writelines(pieces)
            if source.tell() > size:
                source.truncate(offset)
        sync_to_disk(get_upload_temp_file_path(upload))
        return

    with TemporaryFile() as file:
        file.writelines(pieces)
        file.flush()
        end = offset + file.tell()
        if end <= size:
            storage.save_file(_get_temp_file_storage_name(upload, f"from{offset}"), file)
            storage.save_file(_get_temp_file_storage_name(upload, "received"), str(end).encode())


def fetch_upload_source(upload: UUID, size: int) -> Path:
    """Return the local path of a complete upload, assembling it from the object store if needed."""
    path = get_upload_temp_file_path(upload)
    if storage.is_storage_local():
        return path
    if path.is_file() and path.stat().st_size == size:  # assembled before
        return path

    path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
    with path.open("wb") as file:
        while file.tell() < size:
            # Each piece is named after the offset at which it begins.
            piece_name = _get_temp_file_storage_name(upload, f"from{file.tell()}")
            file.writelines(storage.read_file_chunks(piece_name))
    return path


def store_conversion_step_output(upload: UUID, part: str) -> None:
    """Store the output of a conversion step for whichever server runs the last step."""
    if storage.is_storage_local():
        sync_to_disk(get_upload_temp_file_path(upload, part))
        return
    with get_upload_temp_file_path(upload, part).open("rb") as file:
        storage.save_file(_get_temp_file_storage_name(upload, part), file)


def fetch_conversion_step_output(upload: UUID, step: str) -> Path:
    """Return the local path of an earlier conversion step's output, downloading it if needed."""
    if not storage.is_storage_local():
        storage.copy_to_local_path(_get_temp_file_storage_name(upload, step), get_upload_temp_file_path(upload, step))
    return get_upload_temp_file_path(upload, step)


def discard_upload_files(upload: UUID) -> None:
    """Delete all temporary files of an upload, locally and in the storage."""
    for path in get_working_folder().glob(f"{upload.hex}-*.part"):
        path.unlink(missing_ok=True)
    for file in storage.list_files(recording_storage.get_recording_storage_name(f"{upload.hex}-")):
        storage.delete_file(file.name)


def clear_working_folder(upload_names: Collection[str]) -> None:
    """Remove this server's copies of uploads that were finished or given up elsewhere."""
    if storage.is_storage_local():
        return

    for path in get_working_folder().glob("*.part"):
        upload_name, _dash, _step = path.name.partition("-")
        if upload_name not in upload_names:
            path.unlink(missing_ok=True)
