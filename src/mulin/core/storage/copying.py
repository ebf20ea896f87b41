"""Copying files from one storage to another, verifying each by reading it back."""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Iterable
from tempfile import TemporaryFile

from django.conf import settings
from django.core.files import File

from mulin.core import storage


def _hash_stored_file(name: str, backend: storage.Backend) -> str:
    digest = hashlib.sha256()
    for chunk in storage.read_file_chunks(name, backend):
        digest.update(chunk)
    return digest.hexdigest()


def copy_files(
    names: Iterable[str], source: storage.Backend, target: storage.Backend, progress: Callable[[str, int, int], None]
) -> None:
    """Copy the files that the target lacks or holds differently, so an interrupted run can be repeated.

    Raises
    ------
    StorageUnavailable
        A file came back otherwise than it was sent.
    """
    file_names = list(names)
    target_names = {file.name for file in target.list_files()}
    for done_count, name in enumerate(file_names, 1):
        digest = _hash_stored_file(name, source)
        if name not in target_names or _hash_stored_file(name, target) != digest:
            with TemporaryFile(dir=settings.HOME) as file:
                file.writelines(storage.read_file_chunks(name, source))
                file.flush()
                target.save(name, File(file))
            if _hash_stored_file(name, target) != digest:
                raise storage.StorageUnavailable(f"{name} arrived changed", misconfigured=True)

        progress("files", done_count, len(file_names))
