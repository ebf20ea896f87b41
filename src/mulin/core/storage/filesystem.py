"""The default storage: `MULIN_HOME/files`, written so that a row never outlives its file in a power cut."""

from __future__ import annotations

import os
import secrets
from contextlib import suppress
from datetime import UTC, datetime
from pathlib import Path
from typing import IO

from django.conf import settings
from django.core.files import File
from django.core.files.storage import FileSystemStorage

from mulin.core.storage.backend import Backend, StoredFile

PARTIAL = ".part"  # backups pass over this ending


def fsync_path(path: Path) -> None:
    """Flush a file's content, or a folder's entries, to disk."""
    handle = os.open(path, os.O_RDONLY)
    try:
        os.fsync(handle)
    finally:
        os.close(handle)


def _make_folder(folder: Path) -> None:
    if not folder.is_dir():
        _make_folder(folder.parent)
        folder.mkdir(exist_ok=True)
        fsync_path(folder.parent)


class DurableFileSystemStorage(Backend, FileSystemStorage):
    """Django's file system storage with atomic, synced writes that only the owner can read."""

    is_local = True

    @property
    def location(self) -> str:
        """Return the storage folder, uncached because the demo is built in another one."""
        return str(Path(settings.MEDIA_ROOT).absolute())

    def _save(self, name: str, content: File[bytes]) -> str:
        target = Path(self.path(name))
        _make_folder(target.parent)
        partial = target.with_name(f"{target.name}.{secrets.token_hex(4)}{PARTIAL}")
        try:
            partial.touch(mode=0o600)
            if content.multiple_chunks():
                with partial.open("wb") as file:
                    file.writelines(content.chunks())
            else:
                partial.write_bytes(b"".join(content.chunks()))
            fsync_path(partial)
            partial.replace(target)
        finally:
            partial.unlink(missing_ok=True)  # a full disk: no half photo stays and takes room
        fsync_path(target.parent)
        return name

    def delete(self, name: str) -> None:
        """Delete a file and sync its folder, so that it does not come back after a power cut."""
        super().delete(name)
        with suppress(FileNotFoundError):
            fsync_path(Path(self.path(name)).parent)

    def open_stream(self, name: str, part: range | None = None) -> IO[bytes]:
        """Open a file at the start of `part`."""
        file = Path(self.path(name)).open("rb")  # noqa: SIM115 - the caller closes it
        file.seek(part.start if part else 0)
        return file

    def list_files(self, prefix: str = "") -> list[StoredFile]:
        """Return the regular files with the name prefix, leaving out symbolic links."""
        found = []
        for folder, _folders, names in os.walk(self.path(prefix.rpartition("/")[0])):
            for path in (Path(folder, name) for name in names):
                name = path.relative_to(self.location).as_posix()
                with suppress(FileNotFoundError):  # deleted meanwhile
                    if name.startswith(prefix) and path.is_file() and not path.is_symlink():
                        facts = path.stat()
                        found.append(StoredFile(name, facts.st_size, datetime.fromtimestamp(facts.st_mtime, UTC)))
        return sorted(found, key=lambda file: file.name)

    def describe(self) -> str:
        """Return the path of the storage folder."""
        return self.location
