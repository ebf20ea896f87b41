"""Upkeep of the backup folder on a server that did not run the nightly backup.

Its old sets must still expire, and its keys must follow erasures. Otherwise a restore from this folder,
after the other machine is lost, would bring back what was erased since this server's last backup.
"""

from __future__ import annotations

from datetime import datetime

from mulin.project.backup import making, status
from mulin.project.backup.backup_folder import Shelf, moment_of
from mulin.project.backup.copies import send_keys


def follow_other_servers(now: datetime) -> None:
    """Write a new keys file and prune the local backup folder, once after each backup by another server."""
    plan = status.plan()
    shelf, newest = Shelf(plan.root), status.last_backup()
    if not plan.on or newest is None or not newest.server or not shelf.list_complete_sets():
        return
    written = [moment_of(path.name.split(".")[0]) for path in shelf.list_keys_files()]
    if newest.at <= now and all(moment < moment_of(newest.name) for moment in written):
        send_keys(making.make_keys(shelf, plan.rule, now=now, recipient=plan.recipient), plan, now=now)
