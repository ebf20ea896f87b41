"""The interface that Mulin needs of a storage backend, beyond Django's own methods."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime
from typing import IO

from django.core.files.storage import Storage


class StorageUnavailable(Exception):  # noqa: N818 - named by what it is
    """Raised when the file store is unreachable or refuses; the file's state is unknown, and a retry may help.

    `misconfigured` says that the store itself rejected the bucket or the keys.
    """

    def __init__(self, message: str = "", *, misconfigured: bool = False) -> None:
        super().__init__(message)
        self.misconfigured = misconfigured


@dataclass(frozen=True)
class StoredFile:
    """The name, size and modification time of one stored file."""

    name: str
    size: int
    modified: datetime


class Backend(Storage):
    """A private storage backend in which saving replaces the file of the same name."""

    is_local: bool

    def get_available_name(self, name: str, max_length: int | None = None) -> str:
        """Return the name unchanged, because callers choose and store it."""
        return name

    def url(self, name: str | None) -> str:
        """Raise ValueError: files have no URL and are served by views that check permissions."""
        raise ValueError("files have no address of their own")

    def open_stream(self, name: str, part: range | None = None) -> IO[bytes]:
        """Open a file for reading forward, from the start of `part`, without fetching all of it first."""
        raise NotImplementedError

    def list_files(self, prefix: str = "") -> list[StoredFile]:
        """Return the files whose names begin with the prefix, at any depth, sorted by name."""
        raise NotImplementedError

    def keeps_versions(self) -> bool:
        """Return whether the storage keeps old versions of deleted files."""
        return False

    def describe(self) -> str:
        """Return the location of the storage, for the operator."""
        raise NotImplementedError
