"""Copying files between the home folder and the object store; each is read back, and the originals stay."""

from __future__ import annotations

import re

from mulin.core import storage
from mulin.core.records.models import Attachment
from mulin.core.storage.copying import copy_files
from mulin.core.storage.filesystem import DurableFileSystemStorage
from mulin.operations.moving import destinations
from mulin.operations.moving.target import MoveProgress, NotMoved
from mulin.operations.server_reports import FOLDER as SERVER_REPORTS_FOLDER
from mulin.operations.serving import peer_checks

ATTACHMENT = re.compile(r"[0-9a-f]{2}/[0-9a-f]{32}\..*")  # the path under which an attachment is stored


def _is_erased_attachment(name: str, attachment_paths: set[str]) -> bool:
    """Return whether a file is a photo or attachment that no row refers to any more."""
    return name not in attachment_paths and ATTACHMENT.fullmatch(name) is not None


def move_stored_files(*, into_store: bool, progress: MoveProgress) -> tuple[int, str, str]:
    """Copy the installation's files into or out of the object store; return the count, source and target.

    Raises
    ------
    NotMoved
        No store is set, it is another street's, or the server is running.
    """
    if storage.is_storage_local():
        raise NotMoved(
            "未配置对象存储，请先配置 MULIN_S3_*。 No object store is configured. Add the MULIN_S3_* settings first."
        )

    store = storage.get_storage_backend()
    home = DurableFileSystemStorage()
    source, target = (home, store) if into_store else (store, home)
    if peer_checks.is_object_store_claimed_elsewhere():
        raise NotMoved(peer_checks.OTHER_STREET.format(where=store.describe()))

    still_running_error = NotMoved("睦邻正在运行，请停止服务后再迁移。 Mulin is running: stop every server first.")
    if peer_checks.is_any_worker_running():
        raise still_running_error

    with destinations.freeze_source_database() as is_source_unchanged:
        attachment_paths = set(Attachment.objects.values_list("path", flat=True))
        # The servers' reports belong to the running servers, and are not moved.
        stored_names = [file.name for file in source.list_files() if not file.name.startswith(SERVER_REPORTS_FOLDER)]
        # A photo without a row was erased since an earlier run, and must not come back.
        names = [name for name in stored_names if not _is_erased_attachment(name, attachment_paths)]
        copy_files(names, source, target, progress)
        if not is_source_unchanged():
            raise still_running_error

        if into_store:
            peer_checks.claim_object_store()
        else:
            # Erased photos may also remain in the home folder from before the move into the store.
            for file in home.list_files():
                if _is_erased_attachment(file.name, attachment_paths):
                    target.delete(file.name)

    return len(names), source.describe(), target.describe()
