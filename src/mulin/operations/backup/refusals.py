"""Backup errors, worded for the operator."""

from __future__ import annotations

import errno

from django.apps import apps

ERRNO_MESSAGES = {
    errno.ENOSPC: "磁盘满了，请腾出地方",
    errno.EACCES: "没有权限",
    errno.EPERM: "没有权限",
    errno.EROFS: "那里只能读，不能写",
    errno.EEXIST: "已经有了，不会覆盖",
    errno.ENOENT: "没有这个地方",
    errno.ENOTDIR: "那里不是文件夹",
    errno.EISDIR: "那是文件夹，不是文件",
}


class Unusable(Exception):  # noqa: N818 - named by what it is
    """A failed backup operation; the message gives the cause and the remedy in Chinese and English."""


def describe_system_error(error: Exception) -> str:
    """Describe a disk or OS error, in Chinese for common ones; return "" for any other exception."""
    plain = ERRNO_MESSAGES.get(error.errno or 0, error.strerror or str(error)) if isinstance(error, OSError) else ""
    if not apps.ready:  # a key is made, and a new home prepared, before Django starts
        return plain
    from mulin.core.records.locking import iter_exception_chain  # noqa: PLC0415 - wants Django, this module is read before it
    from mulin.portal.errors import is_disk_full_error  # noqa: PLC0415

    if any(map(is_disk_full_error, iter_exception_chain(error))):
        return ERRNO_MESSAGES[errno.ENOSPC]
    if any(getattr(cause, "sqlite_errorname", "").startswith("SQLITE_IOERR") for cause in iter_exception_chain(error)):
        return "磁盘写不进去，满了或者坏了"  # SQLite does not always say which
    return plain
