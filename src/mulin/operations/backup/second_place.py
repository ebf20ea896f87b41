"""Checking and creating the folder that the administrator names as the second place for backups."""

from __future__ import annotations

import os
import re
import unicodedata
from contextlib import suppress
from pathlib import Path

from django.conf import settings
from django.utils.translation import gettext as _

from mulin.core.records.models import Entry
from mulin.core.refusals import Refusal
from mulin.operations.backup import choices, copies, status
from mulin.operations.backup.backup_folder import BackupFolder
from mulin.operations.backup.refusals import Unusable


def parse_typed_folder(typed: str) -> Path:
    r"""Return a folder as people type or paste it: in quotes, with a full-width colon, or as a bare drive.

    >>> [str(parse_typed_folder(typed)) for typed in ('“/media/备份”', "e：", "E盘")]
    ['/media/备份', 'E:\\', 'E:\\']
    """
    text = typed.strip().strip("\"'“”‘’\u202a")  # Windows puts U+202A before a path copied from a file's properties
    bare_drive = re.fullmatch(r"(?P<letter>[A-Za-z])(?::[\\/]?|\s*盘)", unicodedata.normalize("NFKC", text))
    if bare_drive:
        return Path(f"{bare_drive['letter'].upper()}:\\")

    return Path(re.sub("^([A-Za-z])：", r"\1:", text))  # E：\备份 becomes E:\备份


def _holds_other_installation(folder: Path) -> bool:
    own_installation = Entry.objects.filter(seq=1).values_list("hash", flat=True).first()
    return BackupFolder(folder).has_other_installation(own_installation or "")


def _describe_other_installation(folder: Path) -> str:
    return _("%(folder)s 中已有另一套睦邻的备份，不能覆盖。请更换磁盘或文件夹。") % {"folder": folder}


def explain_missing_copy(plan: status.BackupSettings) -> str:
    """Say why the second place lacks the last backup, and what to do."""
    folder = plan.sets_copy
    if folder and not os.access(folder, os.F_OK):
        return _("备份盘未连接，盘上原有的备份不受影响。插上后会自动补上；换用新盘的，请重新选择“第二备份位置”。")

    with suppress(OSError):
        if folder and _holds_other_installation(folder):
            return _describe_other_installation(folder)
        if (plan.root / copies.FULL_MARKER).exists():
            return _("备份盘已满，盘上原有的备份不受影响。请删除盘上的其他文件，或换用更大的盘，再点击“备份”。")
    return _("请检查 U 盘或硬盘是否已连接、空间是否充足，再点击“备份”。")


def create_second_place(typed: str, code: str) -> Path:
    """Create the installation's folder at a typed place and choose it; refuse a place that is of no use."""
    if not status.is_recovery_key_kept():
        raise Refusal(_("请先输入纸上的恢复密钥。"))

    place = parse_typed_folder(typed)
    if not (place.is_absolute() and os.access(place, os.F_OK) and place.is_dir()):
        raise Refusal(_("找不到文件夹“%(folder)s”。请检查磁盘是否已连接、路径是否完整。") % {"folder": typed[:80]})

    place = place.resolve()
    folder = place if place.name.startswith(choices.FOLDER_PREFIX) else place / f"{choices.FOLDER_PREFIX}-{code}"
    own_folders: list[Path | str] = [
        settings.HOME,
        settings.PACKAGE,
        status.read_backup_settings().root,
        settings.MULIN_FILMS,
    ]
    if any(folder.is_relative_to(own_folder) for own_folder in own_folders if own_folder):
        raise Refusal(_("不能使用睦邻的数据文件夹，请选择其他磁盘。"))
    if _holds_other_installation(folder):
        raise Refusal(_describe_other_installation(folder))

    try:
        with BackupFolder(folder).lock_folder():
            choices.update_backup_choices(settings.HOME, folder=str(folder))
    except Unusable as error:
        raise Refusal(str(error)) from error
    return folder
