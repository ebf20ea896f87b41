"""Ordering of backups: the newest is the one with the longest register, whatever the clock said.

Diaries and residents' records change without an entry in the register, so two sets can have the same
heads. Their `sequence` then decides: the time in milliseconds, raised where needed to stay above that
of every earlier set.

A restore forks the data. Each set and keys file therefore lists the restores that led to it, its history, and lengths
are compared only within the history of the one made last.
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


class SetStanding(NamedTuple):
    """What decides a set's place among the others."""

    installation: str  # the hash of the register's first entry; "" if the manifest is unreadable
    restores: list[list[int]]
    rank: BackupRank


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


def read_set_standing(manifest: Path) -> SetStanding:
    """Read a set's standing from its unverified manifest; an unreadable one sorts first."""
    try:
        header = json.loads(manifest.read_bytes())
        rank = compute_backup_sort_key(header["heads"], get_backup_sequence_number(header))
        return SetStanding(str(header["first"]), header.get("restores", []), rank)
    except OSError, ValueError, LookupError, TypeError, AttributeError:
        return SetStanding("", [], BackupRank())


def sort_sets(standings: Mapping[Path, SetStanding], *, across_restores: bool = False) -> list[Path]:
    """Sort sets, oldest data first; the set made last says which installation and which history are current."""
    if not standings:
        return []
    last_made = max(standings.values(), key=lambda standing: standing.rank.sequence)

    def get_sort_key(path: Path) -> tuple[bool, bool, BackupRank, str]:
        standing = standings[path]
        is_current_history = across_restores or standing.restores == last_made.restores
        return standing.installation == last_made.installation, is_current_history, standing.rank, path.name

    return sorted(standings, key=get_sort_key)
