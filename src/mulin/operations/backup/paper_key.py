"""Asking for the paper with the recovery key: before a disk depends on it, and again every half year."""

from __future__ import annotations

import os
from dataclasses import dataclass
from datetime import date, timedelta

from django.conf import settings
from django.utils.translation import gettext as _

from mulin.operations.backup import choices, disk_key, status
from mulin.operations.backup.backup_folder import BackupFolder
from mulin.operations.backup.manifest import fingerprint_secret_key
from mulin.operations.backup.refusals import Unusable

_CHECK_INTERVAL = timedelta(days=182)
_TIME_TO_FETCH = timedelta(days=14)


@dataclass(frozen=True)
class KeyRequest:
    """Why the administrator is asked to type the recovery key, and by when."""

    reason: str
    due: date
    is_urgent: bool = False  # the disk may be one that nobody can open
    summary: str = ""  # what the title of its task leaves unsaid


def record_key_check(today: date) -> None:
    """Note that the whole recovery key was typed from paper."""
    fingerprint = fingerprint_secret_key(settings.SECRET_KEY)
    choices.update_backup_choices(settings.HOME, kept_key=fingerprint, kept_on=today.isoformat())


def is_key_check_current(today: date) -> bool:
    """Return whether the key was typed within half a year; a day far ahead was noted under a wrong clock."""
    checked_on = status.find_key_check_day()
    return checked_on is not None and abs(today - checked_on) < _CHECK_INTERVAL


def is_disk_readable(plan: status.BackupSettings) -> bool:
    """Return whether the chosen disk is plugged in and takes its sets without any encryption."""
    if not (plan.sets_copy and plan.is_copy_removable) or plan.recipient:
        return False
    try:
        return os.access(plan.sets_copy, os.R_OK) and not disk_key.is_disk_encrypted(BackupFolder(plan.sets_copy))
    except OSError:
        return False


def find_key_request(today: date) -> KeyRequest | None:
    """Return why the paper is needed today, if it is. The checklist alone asks an installation that has no disk yet."""
    if is_key_check_current(today):
        return None

    if checked_on := status.find_key_check_day():
        asked_on = min(checked_on + _CHECK_INTERVAL, today)
        return KeyRequest(_("恢复密钥每半年核对一次，以免纸张遗失而无人察觉。"), asked_on + _TIME_TO_FETCH)

    try:
        plan = status.read_backup_settings()
    except Unusable:  # an alarm names the setting
        return None
    return _build_first_request(plan, today)


def _build_first_request(plan: status.BackupSettings, today: date) -> KeyRequest | None:
    if is_disk_readable(plan):
        reason = _("U 盘上的备份尚未加密，拿到盘的人都能读取。核对恢复密钥后才会加密。")
        return KeyRequest(reason, today, summary=_("U 盘备份尚未加密"))
    if plan.is_copy_removable and not plan.recipient:  # an unplugged disk may be encrypted too
        return KeyRequest(_("恢复密钥尚未核对。没有它，U 盘上已加密的备份无法恢复。"), today, is_urgent=True)

    was_kept_before = bool(choices.read_backup_choices(settings.HOME).kept_key)
    is_office_copy = plan.sets_copy and (plan.is_copy_removable or settings.MULIN_DESKTOP)
    if was_kept_before or is_office_copy:
        return KeyRequest(_("恢复密钥尚未核对。没有它，恢复后将无法读取身份证号等资料。"), today)
    return None
