"""Cleanup of duplicate attachment files that a failed commit left in the storage, where erasure would miss them.

A file is written before its row. When the transaction fails and the form is sent again, the first file has no row.
"""

from __future__ import annotations

import hashlib
import re
from datetime import datetime, timedelta

from mulin.core import storage
from mulin.core.records.models import Attachment, Entry

NAME = re.compile(r"[0-9a-f]{2}/(?P<uuid>[0-9a-f]{32})\.\w+")  # an attachment's file: "3f/<32 hex digits>.jpg"
MIN_AGE = timedelta(hours=1)  # a younger file may belong to a transaction that is still open


def delete_orphaned_duplicates(*, now: datetime) -> None:
    """Delete files without a row whose content is stored under another name, or was erased.

    Other files without a row stay: with a wrong or an older database they would be the only copies.
    """
    old_files = [file for file in storage.list_files() if now - file.modified > MIN_AGE]
    candidates = []
    for file in old_files:
        if match := NAME.fullmatch(file.name):
            uuid_in_name = match["uuid"]
            candidates.append((uuid_in_name, file.name))
    if not candidates:
        return

    known_uuids = {uuid.hex for uuid in Attachment.objects.values_list("uuid", flat=True)}
    for uuid, name in candidates:
        if uuid in known_uuids:
            continue
        data = storage.read_file(name)
        if data and _is_file_duplicate_or_erased(hashlib.sha256(data).hexdigest()):
            storage.delete_file(name)


def _is_file_duplicate_or_erased(sha256: str) -> bool:
    if paths := list(Attachment.objects.filter(sha256=sha256).values_list("path", flat=True)):
        # The duplicate may go only if the copy that a row refers to is really in the storage.
        return any(map(storage.get_file_size, paths))  # the size of a missing file is 0

    # A hash that the register names, but no row has, is that of an erased file.
    return Entry.objects.filter(payload__contains=sha256).exists()
