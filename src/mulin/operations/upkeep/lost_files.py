"""Attachments whose files have vanished, and the job that fetches them back from the backups."""

from __future__ import annotations

import hashlib
import io
from collections.abc import Container, Iterator
from contextlib import suppress
from pathlib import Path

from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.core import jobs, storage
from mulin.core.gate import SYSTEM
from mulin.core.jobs.work import JobRun
from mulin.core.records.models import Attachment
from mulin.core.refusals import Refusal
from mulin.operations.backup.backup_folder import BackupFolder
from mulin.operations.backup.disk_key import find_disk_key
from mulin.operations.backup.file_pool import read_file_list, require_names_inside_set
from mulin.operations.backup.manifest import read_manifest
from mulin.operations.backup.refusals import Unusable
from mulin.operations.backup.schedule import BACKUP
from mulin.operations.backup.status import read_backup_settings
from mulin.operations.backup.streams import read_backup_part

RECOVER = "recover_files"
_MOST_RECORDS_NAMED = 20


def _list_lost_attachments() -> list[Attachment]:
    paths = list(Attachment.objects.order_by("pk").values_list("pk", "path"))
    stored_names = {file.name for file in storage.list_files()}
    lost_keys = [pk for pk, path in paths if path not in stored_names]
    return list(Attachment.objects.select_related("thread").in_bulk(lost_keys).values())


def list_records_lacking_files() -> tuple[str, ...]:
    """Return the register numbers of the first records that have lost a file."""
    numbers = {attachment.thread.number for attachment in _list_lost_attachments()}
    return tuple(sorted(numbers)[:_MOST_RECORDS_NAMED])


def _list_backup_sets() -> list[Path]:
    """List the sets on this machine and then those in the second place, newest first."""
    plan = read_backup_settings()
    set_folders: list[Path] = []
    for root in filter(None, (plan.root, plan.sets_copy)):
        with suppress(OSError):
            set_folders += reversed(BackupFolder(root).list_complete_sets())
    return set_folders


def _read_copies(set_folder: Path, names: Container[str]) -> Iterator[tuple[str, bytes]]:
    """Yield a set's readable files of these names; the set may be damaged, or pruned meanwhile."""
    try:
        set_manifest = read_manifest(set_folder)
        files = [file for file in read_file_list(set_folder) if file.name in names]
    except OSError, ValueError, TypeError, Unusable:
        return

    for file in files:
        content = io.BytesIO()
        try:
            require_names_inside_set(file)
            for piece in file.pieces:
                path = set_manifest.locate_files(set_folder) / piece.name
                read_backup_part(path, content, find_disk_key(set_manifest))
        except OSError, Unusable:
            continue
        yield file.name, content.getvalue()


def run_recover_job(work: JobRun) -> None:
    """Put back each lost file of which a readable backup has an intact copy, and back up anew."""
    recovered_count = 0
    with work.keep_lease_alive():
        lost_names = {attachment.path for attachment in _list_lost_attachments()}
        for set_folder in _list_backup_sets():
            for name, content in _read_copies(set_folder, lost_names):
                # Asked anew, because what was erased in the meantime must not come back.
                if Attachment.objects.filter(path=name, sha256=hashlib.sha256(content).hexdigest()).exists():
                    storage.save_file(name, content)
                    lost_names.remove(name)
                    recovered_count += 1

    jobs.enqueue_job(BACKUP, by=SYSTEM, now=work.now())
    work.report_counters(recovered=recovered_count)
    if lost_count := len(_list_lost_attachments()):
        message = _(
            "已找回 %(recovered)s 个文件，另有 %(lost)s 个在可读取的备份中未找到。"
            "请插上备份盘重试，或检查杀毒软件的隔离区。"
        )
        raise Refusal(message % {"recovered": recovered_count, "lost": lost_count})


def register_recover_job() -> None:
    jobs.register(
        RECOVER,
        run_recover_job,
        title=_("从备份找回文件"),
        tells={"recovered": _("已找回文件数")},
        leads_to=lambda _job: (reverse("upkeep"), _("运行状态")),
    )
