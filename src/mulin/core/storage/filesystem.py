"""The default storage: `MULIN_HOME/files`, written so that a row never outlives its file in a power cut."""

from __future__ import annotations

import functools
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
from mulin.operating_system import replace_path, retry_while_file_is_open, sync_to_disk

PARTIAL = ".part"  # backups pass over this ending


def _make_folder(folder: Path) -> None:
    if not folder.is_dir():
        _make_folder(folder.parent)
        folder.mkdir(exist_ok=True)
        sync_to_disk(folder.parent)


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
        partial_file = target.with_name(f"{target.name}.{secrets.token_hex(4)}{PARTIAL}")
        try:
            partial_file.touch(mode=0o600)
            # Both branches write the same bytes: a large file is streamed, and a small one is written in one call.
            if content.multiple_chunks():
                with partial_file.open("wb") as file:
                    file.writelines(content.chunks())
            else:
                partial_file.write_bytes(b"".join(content.chunks()))
            sync_to_disk(partial_file)
            replace_path(partial_file, target)
        finally:
            partial_file.unlink(missing_ok=True)  # leave no half-written file, as on a full disk

        sync_to_disk(target.parent)
        return name

    def delete(self, name: str) -> None:
        """Delete a file and sync its folder, so that it does not come back after a power cut."""
        retry_while_file_is_open(functools.partial(super().delete, name))
        with suppress(FileNotFoundError):
            sync_to_disk(Path(self.path(name)).parent)

    def open_stream(self, name: str, part: range | None = None) -> IO[bytes]:
        """Open a file at the start of `part`."""
        file = Path(self.path(name)).open("rb")  # noqa: SIM115 - the caller closes it
        file.seek(part.start if part else 0)
        return file

    def list_files(self, prefix: str = "") -> list[StoredFile]:
        """Return the regular files with the name prefix, leaving out symbolic links."""
        prefix_folder, _slash, _name_start = prefix.rpartition("/")
        files = []
        for folder, _subfolders, base_names in os.walk(self.path(prefix_folder)):
            for base_name in base_names:
                path = Path(folder, base_name)
                name = path.relative_to(self.location).as_posix()
                with suppress(FileNotFoundError):  # deleted meanwhile
                    if name.startswith(prefix) and path.is_file() and not path.is_symlink():
                        stat_result = path.stat()
                        modified = datetime.fromtimestamp(stat_result.st_mtime, UTC)
                        files.append(StoredFile(name, stat_result.st_size, modified))

        return sorted(files, key=lambda file: file.name)

    def describe(self) -> str:
        """Return the path of the storage folder."""
        return self.location
