"""Checks that this server shares its files and secret key with the servers already running.

A running worker writes a file into the storage and holds a database lock whose number follows from that file's name and
time of creation. A starting server must find a file for every such lock: another folder has none, and in a copied
folder the time differs. Nothing is stored in the database, so a restore, a move or a new home finds no obstacle.

Such a lock's number is called its token.
"""

from __future__ import annotations

import json
import secrets
import zlib
from contextlib import suppress
from datetime import datetime, timedelta

from django.conf import settings
from django.db import connection
from django.utils.crypto import salted_hmac

from mulin.core import storage
from mulin.core.db import servers
from mulin.core.records.models import Attachment, Entry
from mulin.operations import command_errors
from mulin.operations.server_reports import FOLDER

RUNNING = ".running"
OWNER = f"{FOLDER}owner"
SAMPLE_SIZE = 20
LEFT_BEHIND = timedelta(days=2)
_LOCK_ID_RANGE = 2**30
OTHER_FILES = """另一台服务器正在使用该数据库，但其文件不在 {where}，无法启动。
请为两台服务器设置相同的 MULIN_S3_*，或将同一共享文件夹挂载到 MULIN_HOME/files。如只是更换了文件夹，请先停止原服务。
Another server is using this database but does not share the files in {where}, so this one cannot start.
Give both the same MULIN_S3_*, or mount one shared folder at MULIN_HOME/files.
If you have only changed the data folder, stop the old server first."""
OTHER_KEY = """{server} 正在使用该数据库，其 MULIN_SECRET_KEY 与本机不一致，回执和登录会失效，无法启动。
请设为相同的值；如需更换密钥，请先停止所有服务器。
{server} is using this database with a different MULIN_SECRET_KEY. Use the same key on both.
To change the key, stop all servers first."""
OTHER_STREET = """{where} 中已有其他街道的文件。请给每个街道各设一个 MULIN_S3_PREFIX 或 MULIN_S3_BUCKET。
{where} contains another sub-district's files. Give each one its own MULIN_S3_PREFIX or MULIN_S3_BUCKET."""
EMPTY_STORE = """数据库中有照片和附件记录，但 {where} 中没有文件。
请核对 MULIN_S3_PREFIX；如尚未迁移，请运行 mulin move --to store。
The database refers to files that are not in {where}. Check MULIN_S3_PREFIX, or run `mulin move --to store`."""
NO_FOLDER = """数据库中有照片和附件记录，但 {where} 不存在。第二台服务器须与第一台共用文件（MULIN_S3_* 或共享文件夹）；
如更换了 MULIN_HOME，请一并迁移 files；如文件确已丢失，新建空的 {where} 即可启动。
The database refers to files, but {where} does not exist.
A second server must share the first one's files (through MULIN_S3_* or a shared folder).
If you have changed MULIN_HOME, move `files` too. If the files are lost, create an empty folder there."""


def _get_installation_id() -> bytes:
    """Return the hash of the register's first entry, which is unique to an installation."""
    first_hash = Entry.objects.filter(seq=1).values_list("hash", flat=True).first()
    return first_hash.encode() if first_hash else b""


def is_object_store_claimed_elsewhere() -> bool:
    """Return whether another installation has claimed this object store location."""
    return not storage.is_storage_local() and storage.read_file(OWNER) not in {None, _get_installation_id()}


def claim_object_store() -> None:
    """Mark the object store location as this installation's, unless it is already claimed."""
    if storage.is_storage_local() or storage.read_file(OWNER) is not None:
        return
    if installation_id := _get_installation_id():
        storage.save_file(OWNER, installation_id)


def check_storage_matches_database() -> str:
    """Return a message if the storage cannot hold this database's files, else ""."""
    backend = storage.get_storage_backend()
    if backend.is_local and not servers.supports_multiple_servers():
        return ""

    newest_paths = list(Attachment.objects.order_by("-pk").values_list("path", flat=True)[:SAMPLE_SIZE])
    if backend.is_local:
        is_folder_missing = newest_paths and not backend.exists("")
        return NO_FOLDER.format(where=backend.describe()) if is_folder_missing else ""

    try:
        if is_object_store_claimed_elsewhere():
            return OTHER_STREET.format(where=backend.describe())
        if newest_paths and not backend.exists(OWNER) and not any(map(backend.exists, newest_paths)):
            return EMPTY_STORE.format(where=backend.describe())
    except storage.StorageUnavailable as error:
        return command_errors.explain_storage_error(error)

    return ""


def _compute_server_presence_lock_id(name: str) -> int:
    """Return the token that belongs to a worker's marker file."""
    created = storage.get_storage_backend().get_created_time(name)
    checksum = zlib.crc32(f"{name} {created.timestamp()}".encode())
    return servers.FIRST_TOKEN + checksum % _LOCK_ID_RANGE


def _sign_with_secret_key(name: str) -> str:
    return salted_hmac("mulin.presence", name, secret=settings.SECRET_KEY, algorithm="sha256").hexdigest()


def _list_running_server_marker_files() -> dict[int, storage.StoredFile]:
    files_by_token = {}
    for file in storage.list_files(FOLDER):
        with suppress(FileNotFoundError):  # its server has just stopped
            if file.name.endswith(RUNNING):
                files_by_token[_compute_server_presence_lock_id(file.name)] = file
    return files_by_token


def find_server_conflict() -> str:
    """Return a message if this server's files or secret key differ from a running server's, else ""."""
    tokens = servers.list_running_server_tokens() if servers.supports_multiple_servers() else set()
    if not tokens:
        return ""

    marker_files = _list_running_server_marker_files()
    for token in tokens & servers.list_running_server_tokens():  # asked again: one may have stopped meanwhile
        if token not in marker_files:
            return OTHER_FILES.format(where=storage.get_storage_backend().describe())
        name = marker_files[token].name
        # The file holds only an HMAC of its own name, so secret keys are compared without being stored.
        marker = json.loads(storage.read_file(name) or b"{}")
        if marker and marker["key"] != _sign_with_secret_key(name):
            return OTHER_KEY.format(server=marker["server"])

    return ""


def is_any_worker_running() -> bool:
    """Return whether any server's worker is connected to this PostgreSQL database."""
    return servers.supports_multiple_servers() and bool(servers.list_running_server_tokens())


def is_server_running(server_id: str) -> bool:
    """Return whether a given server's worker is connected to the database."""
    tokens = servers.list_running_server_tokens()
    return any(
        token in tokens and server_id in file.name for token, file in _list_running_server_marker_files().items()
    )


def _delete_files_of_stopped_servers(now: datetime) -> None:
    """Delete old files that belong to no running worker, but not the owner's mark or the status reports (.json)."""
    tokens = servers.list_running_server_tokens()
    live_names = {file.name for token, file in _list_running_server_marker_files().items() if token in tokens}
    for file in storage.list_files(FOLDER):
        is_temporary = file.name != OWNER and not file.name.endswith(".json")
        if is_temporary and file.name not in live_names and now - file.modified > LEFT_BEHIND:
            storage.delete_file(file.name)


class WorkerPresence:
    """A running worker's announcement to other servers: a file in the storage and a database lock."""

    def __init__(self) -> None:
        self.name = f"{FOLDER}{servers.get_server_id()}-{secrets.token_hex(8)}{RUNNING}"
        self.token = 0
        self.held_by: object = None  # the database connection that holds the lock; a new one has lost it

    def join_servers(self) -> str:
        """Announce this server, or return the conflict that prevents it; of two starting at once, one wins."""
        with servers.hold_cross_server_lock(servers.JOINING):
            conflict = find_server_conflict()
            if not conflict:
                with suppress(OSError):  # a full disk must not keep the worker from its work
                    self.announce_worker()
        return conflict

    def announce_worker(self) -> None:
        """Write the presence file and take the lock, again if a failover or a manual deletion removed them."""
        claim_object_store()
        if not servers.supports_multiple_servers():
            return

        if not storage.get_storage_backend().exists(self.name):
            marker = {"server": servers.describe_server(), "key": _sign_with_secret_key(self.name)}
            storage.save_file(self.name, json.dumps(marker).encode())

        token = _compute_server_presence_lock_id(self.name)
        connection.ensure_connection()
        still_holds_lock = self.held_by is connection.connection
        if still_holds_lock and token == self.token:
            return
        if still_holds_lock:  # the file was written anew, which changes its token
            servers.release_advisory_lock(self.token, shared=True)

        servers.hold_server_running_lock(token)
        self.token = token
        self.held_by = connection.connection

    def renew_presence(self, now: datetime) -> str:
        """Renew the announcement, delete files left by stopped servers, and return any new conflict."""
        self.announce_worker()
        if servers.supports_multiple_servers():
            _delete_files_of_stopped_servers(now)

        if is_object_store_claimed_elsewhere():
            return OTHER_STREET.format(where=storage.get_storage_backend().describe())

        return find_server_conflict()
