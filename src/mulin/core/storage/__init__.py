"""File storage for everything Mulin keeps, through Django's default storage: a folder or an S3-compatible store.

Names are relative, with slashes. A file that is not there reads as None; a store that does not answer raises
`StorageUnavailable`, which is no `OSError`, so that nobody takes it for a missing file. See docs/storage.md.
"""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from typing import IO, cast

from django.core.files import File
from django.core.files.base import ContentFile
from django.core.files.storage import storages

from mulin.core.storage.backend import Backend, StorageUnavailable, StoredFile

__all__ = ["Backend", "StorageUnavailable", "StoredFile"]

CHUNK = 2**20


def get_storage_backend() -> Backend:
    """Return the storage backend that the settings configure."""
    return cast("Backend", storages["default"])


def is_storage_local() -> bool:
    """Return whether stored files are in a folder of this machine."""
    return get_storage_backend().is_local


def save_file(name: str, content: bytes | IO[bytes]) -> None:
    """Write a stored file atomically and durably, replacing any file of that name."""
    file = ContentFile(content) if isinstance(content, bytes) else File(content)
    get_storage_backend().save(name, file)


def read_file(name: str, part: range | None = None) -> bytes | None:
    """Return a stored file or a range of its bytes, or None if there is no such file."""
    try:
        with get_storage_backend().open_stream(name, part) as stream:
            return stream.read() if part is None else stream.read(len(part))
    except FileNotFoundError:
        return None


def read_file_chunks(name: str, backend: Backend | None = None) -> Iterator[bytes]:
    """Yield a stored file of any size in chunks.

    Raises
    ------
    FileNotFoundError
        There is no such file.
    """
    with (backend or get_storage_backend()).open_stream(name) as stream:
        while chunk := stream.read(CHUNK):
            yield chunk


def copy_to_local_path(name: str, target: Path) -> None:
    """Copy a stored file to this machine, for a program that needs a path."""
    with target.open("wb") as file:
        file.writelines(read_file_chunks(name))


def get_file_size(name: str) -> int:
    """Return a stored file's size in bytes, or 0 if there is no such file."""
    try:
        return get_storage_backend().size(name)
    except FileNotFoundError:
        return 0


def delete_file(name: str) -> None:
    """Delete a stored file, if it exists."""
    get_storage_backend().delete(name)


def list_files(prefix: str = "") -> list[StoredFile]:
    """Return the stored files whose names begin with the prefix, at any depth, sorted by name."""
    return get_storage_backend().list_files(prefix)
