"""Storage of uploaded lists that await confirmation: kept for a day, for the uploader only.

Lists hold identity numbers, so the file and its problems are encrypted.
"""

from __future__ import annotations

import json
from collections.abc import Sequence
from dataclasses import asdict, astuple, dataclass, field
from datetime import datetime, timedelta
from pathlib import PurePosixPath
from uuid import UUID, uuid4

from mulin.core import storage
from mulin.core.clock import is_date_doubted
from mulin.core.imports.plan import RowProblem
from mulin.core.people.encryption import FILE_HEAD, decrypt_file, encrypt_file, find_file_key

FOLDER = "imports"
UPLOAD_LIFETIME = timedelta(days=1)
_MAX_NAME_LENGTH = 120


@dataclass(frozen=True)
class StagedUpload:
    """The metadata of an uploaded list that awaits confirmation."""

    uuid: str
    kind: str  # the code of the import type
    owner: str  # the uploader's actor reference
    name: str  # the file's name
    at: str  # the time of the upload, in ISO format
    sheet: str = ""  # the name of the chosen worksheet
    coordinates: str = ""  # the coordinate system of the list's latitudes and longitudes, such as "gcj02"
    shape: str = ""  # the `TableShape` that was chosen or recalled, as JSON
    heading_line: int = 0  # in place of that, in an upload that an earlier version staged
    community: str | None = None  # the code of the one for rows that name none, once the user has chosen
    remember: bool = True  # whether the choices are kept for the next list
    answers: dict[str, str] = field(default_factory=dict)  # to the questions that the preview asked, by their keys

    # Rejected rows can be downloaded, corrected and uploaded again. These two are kept for building that file.
    # `choices` are the user's answers and column choices, such as {"use:电话2": "phone"}, which are written into it.
    choices: dict[str, str] = field(default_factory=dict)
    quantities: list[int] = field(default_factory=list)  # the indexes of the columns that hold quantities

    # These three are set when the user chooses to import all sheets of a workbook. Each sheet is then staged as an
    # upload of its own, which finds the workbook's upload again by `digest`, the hash of the file.
    waiting: list[str] = field(default_factory=list)  # the names of the sheets that are still to be staged
    digest: str = ""
    by_community: bool = False  # some of its sheets are named after communities

    @property
    def data(self) -> bytes:
        """Return the uploaded file's decrypted bytes."""
        return decrypt_file(b"".join(storage.read_file_chunks(_format_storage_name(self.uuid, "data"))))


def _format_storage_name(uuid: UUID | str, ending: str) -> str:
    return f"{FOLDER}/{uuid}.{ending}"


def stage_upload(data: bytes, *, kind: str, owner: str, name: str, now: datetime) -> StagedUpload:
    """Encrypt and store an upload, after deleting uploads older than a day."""
    if not is_date_doubted(now):
        delete_expired_uploads(now=now)

    upload = StagedUpload(uuid=str(uuid4()), kind=kind, owner=owner, name=name[:_MAX_NAME_LENGTH], at=now.isoformat())
    # The file is encrypted because lists may hold identity numbers.
    storage.save_file(_format_storage_name(upload.uuid, "data"), encrypt_file(data))
    save_upload_metadata(upload)
    return upload


def save_upload_metadata(upload: StagedUpload) -> None:
    """Save an upload's metadata, such as the chosen sheet and the answers so far."""
    storage.save_file(
        _format_storage_name(upload.uuid, "json"), json.dumps(asdict(upload), ensure_ascii=False).encode()
    )


def _load_upload_metadata(uuid: UUID | str) -> StagedUpload | None:
    try:
        metadata = json.loads(storage.read_file(_format_storage_name(uuid, "json")) or b"")
        upload = StagedUpload(**metadata)
        datetime.fromisoformat(upload.at)  # raises if the time is malformed
    except OSError, ValueError, TypeError:
        return None
    return upload


def load_all_uploads() -> dict[str, StagedUpload | None]:
    """Return every staged upload by uuid; the value is None if its metadata is unreadable."""
    names = [PurePosixPath(file.name) for file in storage.list_files(f"{FOLDER}/")]
    return {name.stem: _load_upload_metadata(name.stem) for name in names if name.suffix == ".json"}


def find_staged_upload(uuid: UUID, *, owner: str, now: datetime) -> StagedUpload | None:
    """Return an upload if it belongs to the owner, has not expired and can be decrypted."""
    upload = _load_upload_metadata(uuid)
    try:
        head = storage.read_file(_format_storage_name(uuid, "data"), range(FILE_HEAD))
        if upload is None or head is None:
            return None
        find_file_key(head)  # raises if no key can decrypt the file
    except OSError, ValueError, TypeError:
        return None

    is_fresh = now - datetime.fromisoformat(upload.at) < UPLOAD_LIFETIME
    is_own = bool(owner) and upload.owner == owner
    return upload if is_fresh and is_own else None


def save_upload_problems(uuid: str, problems: Sequence[RowProblem]) -> None:
    """Store an upload's validation problems beside it; an empty list deletes the stored ones."""
    name = _format_storage_name(uuid, "problems")
    if problems:
        text = json.dumps([astuple(problem) for problem in problems], ensure_ascii=False)
        storage.save_file(name, encrypt_file(text.encode()))
    else:
        storage.delete_file(name)


def load_upload_problems(uuid: str) -> list[RowProblem]:
    """Return the validation problems stored for an upload."""
    try:
        data = storage.read_file(_format_storage_name(uuid, "problems"))
        stored_problems = json.loads(decrypt_file(data)) if data else []
        return [RowProblem(*fields) for fields in stored_problems]
    except OSError, ValueError, TypeError:
        return []


def delete_staged_upload(uuid: str) -> None:
    """Delete an upload, its metadata last, so that a retry can find what an interrupted attempt left."""
    for ending in ("problems", "data", "json"):
        storage.delete_file(_format_storage_name(uuid, ending))


def delete_expired_uploads(*, now: datetime) -> int:
    """Delete uploads older than a day and return their number.

    Files without a `.json`, left by a process killed between the two writes, expire by their own age.
    """
    expired_uuids = [
        uuid
        for uuid, upload in load_all_uploads().items()
        if not upload or now - datetime.fromisoformat(upload.at) >= UPLOAD_LIFETIME
    ]
    for uuid in expired_uuids:
        delete_staged_upload(uuid)
    return len(expired_uuids) + delete_orphaned_upload_files(before=now - UPLOAD_LIFETIME)


def delete_orphaned_upload_files(*, before: datetime) -> int:
    """Delete files that belong to no upload and were written before a given time; return their number."""
    files = storage.list_files(f"{FOLDER}/")
    names = {file.name for file in files}
    old_files = (file for file in files if file.modified < before)
    orphans = [file for file in old_files if str(PurePosixPath(file.name).with_suffix(".json")) not in names]

    for file in orphans:
        storage.delete_file(file.name)
    return len(orphans)
