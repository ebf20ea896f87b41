"""Ordering of backups: the newest is the one with the longest register, whatever the clock said.

Diaries and residents' records change without an entry in the register, so two sets can have the same
heads. Their `sequence` then decides: the time in milliseconds, raised where needed to stay above that
of every earlier set.
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from datetime import datetime
from pathlib import Path
from typing import Any, NamedTuple


class BackupRank(NamedTuple):
    """The sort key for one installation's backup sets or keys files, oldest first."""

    register: int = -1
    all_chains: int = -1
    sequence: int = -1


def to_epoch_milliseconds(moment: datetime) -> int:
    """Convert a time to milliseconds since the epoch, the scale of backup sequence numbers."""
    return int(moment.timestamp() * 1000)


def get_backup_sequence_number(header: Mapping[str, Any]) -> int:
    """Return the sequence number of a manifest or keys file; format 1 has none, so its time is used."""
    return int(header.get("sequence") or to_epoch_milliseconds(datetime.fromisoformat(header["made_at"])))


def compute_backup_sort_key(heads: Mapping[str, list[Any]], sequence: int) -> BackupRank:
    """Compute a backup's sort key from the heads of its hash chains and its sequence number."""
    length_by_chain = {name: int(head[0]) for name, head in heads.items()}  # a head is [sequence number, hash]
    register_length = length_by_chain.get("register", 0)
    total_length = sum(length_by_chain.values())
    return BackupRank(register_length, total_length, sequence)


def read_sort_key_from_manifest(manifest: Path) -> tuple[str, BackupRank]:
    """Read the installation id and sort key from an unverified backup manifest; an unreadable one sorts first."""
    try:
        header = json.loads(manifest.read_bytes())
        installation = str(header["first"])  # the hash of the register's first entry
        return installation, compute_backup_sort_key(header["heads"], get_backup_sequence_number(header))
    except (OSError, ValueError, LookupError, TypeError, AttributeError):
        return "", BackupRank()
