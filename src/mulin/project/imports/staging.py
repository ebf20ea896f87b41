"""Storage of uploaded lists that await confirmation: kept for a day, for the uploader only.

Lists hold identity numbers, so the file and its problems are encrypted.
"""

from __future__ import annotations

import json
from collections.abc import Sequence
from dataclasses import asdict, astuple, dataclass, field
from datetime import datetime, timedelta
from pathlib import Path, PurePosixPath
from uuid import UUID, uuid4

from django.conf import settings

from mulin.core import storage
from mulin.core.people.encryption import FILE_HEAD, decrypt_file, encrypt_file, find_file_key
from mulin.project.imports.plan import Problem

FOLDER = "imports"
KEPT = timedelta(days=1)


@dataclass(frozen=True)
class Staged:
    """The metadata of an uploaded list that awaits confirmation."""

    uuid: str
    kind: str
    owner: str
    name: str
    at: str
    sheet: str = ""
    coordinates: str = ""
    answers: dict[str, str] = field(default_factory=dict)
    choices: dict[str, str] = field(default_factory=dict)  # what its returned rows take along
    quantities: list[int] = field(default_factory=list)  # the columns that hold them
    waiting: list[str] = field(default_factory=list)  # its sheets that are still to be imported
    digest: str = ""  # of a workbook whose sheets are all imported
    by_community: bool = False  # some of its sheets are named after communities

    @property
    def path(self) -> Path:
        """Return the uploaded file's path when the storage backend is the file system."""
        return folder() / f"{self.uuid}.data"

    @property
    def data(self) -> bytes:
        """Return the uploaded file's decrypted bytes."""
        return decrypt_file(b"".join(storage.read_file_chunks(_name(self.uuid, "data"))))


def folder() -> Path:
    """Return the folder of staged uploads when the storage backend is the file system."""
    return Path(settings.MEDIA_ROOT) / FOLDER


def _name(uuid: UUID | str, ending: str) -> str:
    return f"{FOLDER}/{uuid}.{ending}"


def keep(data: bytes, *, kind: str, owner: str, name: str, now: datetime) -> Staged:
    """Encrypt and store an upload, after deleting uploads older than a day."""
    sweep(now=now)
    staged = Staged(str(uuid4()), kind, owner, name[:120], now.isoformat())
    # The file is encrypted because lists may hold identity numbers.
    storage.save_file(_name(staged.uuid, "data"), encrypt_file(data))
    note(staged)
    return staged


def note(staged: Staged) -> None:
    """Save an upload's metadata, such as the chosen sheet and the answers so far."""
    storage.save_file(_name(staged.uuid, "json"), json.dumps(asdict(staged), ensure_ascii=False).encode())


def _load(uuid: UUID | str) -> Staged | None:
    try:
        staged = Staged(**json.loads(storage.read_file(_name(uuid, "json")) or b""))
        datetime.fromisoformat(staged.at)
    except (OSError, ValueError, TypeError):
        return None
    return staged


def load_all() -> dict[str, Staged | None]:
    """Return every staged upload by uuid; the value is None if its metadata is unreadable."""
    names = [PurePosixPath(file.name) for file in storage.list_files(f"{FOLDER}/")]
    return {name.stem: _load(name.stem) for name in names if name.suffix == ".json"}


def find(uuid: UUID, *, owner: str, now: datetime) -> Staged | None:
    """Return an upload if it belongs to the owner, has not expired and can be decrypted."""
    staged = _load(uuid)
    try:
        head = storage.read_file(_name(uuid, "data"), range(FILE_HEAD))
        if staged is None or head is None:
            return None
        find_file_key(head)
    except (OSError, ValueError, TypeError):
        return None
    fresh = now - datetime.fromisoformat(staged.at) < KEPT
    return staged if fresh and owner and staged.owner == owner else None


def set_problems(uuid: str, problems: Sequence[Problem]) -> None:
    """Store an upload's validation problems beside it; an empty list deletes the stored ones."""
    name = _name(uuid, "problems")
    if problems:
        storage.save_file(
            name, encrypt_file(json.dumps([astuple(one) for one in problems], ensure_ascii=False).encode())
        )
    else:
        storage.delete_file(name)


def problems_of(uuid: str) -> list[Problem]:
    """Return the validation problems stored for an upload."""
    try:
        data = storage.read_file(_name(uuid, "problems"))
        return [Problem(*one) for one in json.loads(decrypt_file(data))] if data else []
    except (OSError, ValueError, TypeError):
        return []


def drop(uuid: str) -> None:
    """Delete an upload, its metadata last, so that a retry can find what an interrupted attempt left."""
    for ending in ("problems", "data", "json"):
        storage.delete_file(_name(uuid, ending))


def sweep(*, now: datetime) -> int:
    """Delete uploads older than a day and return their number.

    Files without a `.json`, left by a process killed between the two writes, expire by their own age.
    """
    old = [uuid for uuid, one in load_all().items() if not one or now - datetime.fromisoformat(one.at) >= KEPT]
    for uuid in old:
        drop(uuid)
    return len(old) + drop_strays(before=now - KEPT)


def drop_strays(*, before: datetime) -> int:
    """Delete files that belong to no upload and were written before a given time; return their number."""
    files = storage.list_files(f"{FOLDER}/")
    names = {file.name for file in files}
    strays = [file for file in files if f"{file.name.rpartition('.')[0]}.json" not in names and file.modified < before]
    for file in strays:
        storage.delete_file(file.name)
    return len(strays)
