"""Status reports that servers publish to each other, as small files in their shared storage."""

from __future__ import annotations

import json
from contextlib import suppress
from datetime import datetime, timedelta
from typing import Any

from mulin.core import storage
from mulin.core.db import servers

FOLDER = "servers/"  # belongs to the running servers, so it is neither backed up nor moved
STALE_AFTER = timedelta(minutes=10)


def publish_server_report(now: datetime, **facts: Any) -> None:
    """Merge facts into this server's status report in the shared storage."""
    if servers.supports_multiple_servers():
        name = f"{FOLDER}{servers.get_server_id()}.json"
        identity = {"id": servers.get_server_id(), "server": servers.describe_server()}
        report = _load_server_status_report(name) | facts | identity | {"at": now.isoformat()}
        storage.save_file(name, json.dumps(report, ensure_ascii=False).encode())


def _load_server_status_report(name: str) -> dict[str, Any]:
    with suppress(ValueError, TypeError):
        return dict(json.loads(storage.read_file(name) or b""))
    return {}


def load_server_reports() -> list[dict[str, Any]]:
    """Return every server's report; none while the store is unreachable, which has its own alarm."""
    if not servers.supports_multiple_servers():
        return []

    try:
        reports = [
            _load_server_status_report(file.name) for file in storage.list_files(FOLDER) if file.name.endswith(".json")
        ]
    except storage.StorageUnavailable:
        return []

    return [report for report in reports if "id" in report]


def load_other_server_reports() -> list[dict[str, Any]]:
    """Return the status reports of all servers except this one."""
    return [report for report in load_server_reports() if report["id"] != servers.get_server_id()]


def is_server_report_recent(report: dict[str, Any], now: datetime) -> bool:
    """Return whether a server's report is less than ten minutes old."""
    return abs(now - datetime.fromisoformat(report["at"])) < STALE_AFTER
