"""Error messages for failed commands, in Chinese and English, with passwords removed."""

from __future__ import annotations

import errno
import os
import re
import traceback
from collections.abc import Iterable
from pathlib import Path
from urllib.parse import unquote

from django.core.exceptions import ImproperlyConfigured

from mulin.core.storage import StorageUnavailable
from mulin.operations.backup.refusals import ERRNO_MESSAGES, Unusable
from mulin.operations.django_setup import NotReady

UNREACHABLE = """无法连接数据库。请检查 DATABASE_URL 及数据库服务是否在运行。
Cannot connect to the database. Check DATABASE_URL and make sure that the database server is running."""
DISK_FULL = """磁盘已满或无法写入，请清理空间。
The disk is full or not writable. Free up some space."""
DATABASE_BUSY = """数据库繁忙，或连接数已用尽。
The database is busy or has run out of connections."""
STORE_UNREACHABLE = """无法连接对象存储。请检查存储服务是否在运行，并核对 MULIN_S3_ENDPOINT 和 MULIN_S3_CA_FILE。
Cannot connect to the object store. Make sure that it is running, and check MULIN_S3_ENDPOINT and MULIN_S3_CA_FILE."""
STORE_REJECTS = """对象存储拒绝了该存储桶或密钥（{said}）。请先创建存储桶，再核对 MULIN_S3_* 各项。
The object store rejected the bucket or the keys.
Create the bucket, then check MULIN_S3_BUCKET, the keys and the region."""
# These can end without a change of settings, so the service waits.
TRANSIENT_ERRORS = (UNREACHABLE, DISK_FULL, DATABASE_BUSY, STORE_UNREACHABLE)
REJECTED = """数据库账号、密码或库名不正确。请检查 DATABASE_URL（及 MULIN_MIGRATE_URL）。
The database role, password or name is incorrect. Check DATABASE_URL, and MULIN_MIGRATE_URL if it is set."""
FORBIDDEN = """数据库账号权限不足。请在 MULIN_MIGRATE_URL 中填写数据库所有者，再运行 mulin migrate。
The database role has insufficient privileges.
Specify the database owner in MULIN_MIGRATE_URL, then run `mulin migrate`."""
DAMAGED = """数据库文件已损坏。请保留该文件，用 mulin restore 把备份恢复到新的文件夹。
The database file is damaged. Keep the file, and restore a backup into a new folder with `mulin restore`."""
CANNOT_OPEN = """数据库文件无法打开或为只读。请将 MULIN_HOME 及其中的文件授权给运行睦邻的账号。
The database file cannot be opened or is read-only. Give the user who runs Mulin access to MULIN_HOME and its files."""

NO_PRIVILEGE = "42501"
MESSAGES_BY_CODE = {  # names of SQLite's errors, and PostgreSQL's SQLSTATE
    ("SQLITE_FULL", "SQLITE_IOERR", "53100"): DISK_FULL,
    ("SQLITE_BUSY", "SQLITE_LOCKED", "55P03"): DATABASE_BUSY,
    ("SQLITE_NOTADB", "SQLITE_CORRUPT"): DAMAGED,
    ("SQLITE_CANTOPEN", "SQLITE_READONLY"): CANNOT_OPEN,
    (NO_PRIVILEGE,): FORBIDDEN,
}
# When PostgreSQL refuses a connection, the error has no SQLSTATE, only the server's message. These messages mean
# that the settings are wrong. Any other is reported as UNREACHABLE, so the service waits and tries again.
REJECTION = re.compile(
    r'authentication failed|no password supplied|pg_hba\.conf|(role|database) ".*" does not exist|'
    r"not permitted to log in|permission denied for database|认证失败|不存在"
)
# Each finds a lead-in and the password after it: "://mulin:" in postgresql://mulin:secret@host, and "password=".
PASSWORDS = (re.compile(r"(://[^\s:/@]*:)(\S+)(?=@)"), re.compile(r"(password=)([^\s&]+)"))
SHORTEST_SECRET = 8  # shorter ones would blank out ordinary words; inside an address they are hidden all the same


def explain_database_error(error: BaseException) -> str:
    """Return the operator's message for a database error."""
    cause = error.__cause__ or error
    code = getattr(cause, "sqlite_errorname", None) or getattr(cause, "sqlstate", None) or ""
    for code_prefixes, message in MESSAGES_BY_CODE.items():
        if code.startswith(code_prefixes):
            return message

    if re.search(r"too many (clients|connections)|connection slots", str(cause)):
        return DATABASE_BUSY
    if not code and REJECTION.search(str(cause)):
        return REJECTED
    return UNREACHABLE


def explain_storage_error(error: StorageUnavailable) -> str:
    """Return the operator's message for an object store error."""
    return STORE_REJECTS.format(said=error) if error.misconfigured else STORE_UNREACHABLE


def is_disk_full_error(error: BaseException) -> bool:
    """Return whether an exception is a write that failed for lack of disk space."""
    error_numbers = {cause.errno for cause in (error, error.__cause__) if isinstance(cause, OSError)}
    return bool(error_numbers & {errno.ENOSPC, errno.EDQUOT, errno.EFBIG})


def explain_known_error(fault: Exception) -> str:
    """Return an error's cause and remedy; return "" for a program bug and for most database errors."""
    # Imported here so that a command that succeeds does not spend start-up time on loading it.
    from mulin.core.refusals import Refusal

    if isinstance(fault, NotReady | Unusable | Refusal | ImproperlyConfigured):
        return str(fault)
    if isinstance(fault, StorageUnavailable):
        return explain_storage_error(fault)
    if is_disk_full_error(fault):
        return DISK_FULL
    if isinstance(fault, OSError) and fault.filename:
        cause = ERRNO_MESSAGES.get(fault.errno or 0, fault.strerror)
        return f"无法使用 {fault.filename}：{cause}。 Cannot use this path: {fault.strerror}."
    return ""


def describe_unexpected_error(fault: Exception) -> str:
    """Describe a program bug by exception type and source line, omitting the message, which may quote data."""
    package = Path(__file__).parents[1]
    frames = traceback.extract_tb(fault.__traceback__)
    own_frames = [frame for frame in frames if Path(frame.filename).is_relative_to(package)]
    last_own_frame = own_frames[-1]
    file_name = Path(last_own_frame.filename).relative_to(package)
    location = f"{type(fault).__name__}, {file_name}:{last_own_frame.lineno}"
    return (
        f"发生意外错误（{location}），命令未完成。请运行 mulin check，并将此信息告知运维人员。\n"
        "An unexpected error stopped the command. Run `mulin check`, or set MULIN_TRACEBACK=1 to see the details."
    )


def redact_secrets(text: str, arguments: Iterable[str] = ()) -> str:
    """Hide passwords inside URLs, and the secrets of the settings and arguments wherever they occur in a text."""
    for pattern in PASSWORDS:
        text = pattern.sub(r"\1…", text)  # the lead-in stays

    for secret in _collect_secrets(arguments):
        if len(secret) >= SHORTEST_SECRET:
            text = text.replace(secret, "…")

    return text


def _collect_secrets(arguments: Iterable[str]) -> set[str]:
    """Return the secret settings, and the passwords in the arguments and database URLs, as written and unquoted."""
    sources = " ".join([*arguments, os.environ.get("DATABASE_URL", ""), os.environ.get("MULIN_MIGRATE_URL", "")])
    names = ("MULIN_SECRET_KEY", "MULIN_S3_SECRET_KEY", "MULIN_ROBOT_URL", "MULIN_SPEECH_SECRET")
    secrets = {os.environ.get(name, "") for name in names}
    for pattern in PASSWORDS:
        for _lead_in, password in pattern.findall(sources):
            secrets |= {password, unquote(password)}
    return secrets
