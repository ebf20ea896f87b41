"""Certificates of service hours that a third party checks offline against a printed Merkle root."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import NamedTuple

from mulin.canon import compute_chain_hash
from mulin.engines.ledger.merkle import build_inclusion_proof, compute_merkle_root, is_valid_inclusion_proof
from mulin.engines.ledger.row import Row, serialize_row_for_hash


class Seal(NamedTuple):
    """The published fingerprint of a journal: its row count, last hash and Merkle root."""

    size: int
    head: str
    root: str


class ProvenRow(NamedTuple):
    """One journal row with the previous row's hash and its Merkle inclusion proof."""

    row: Row
    previous: str
    path: tuple[str, ...]


class HoursProof(NamedTuple):
    """A verifiable certificate of one person's service hours in a period.

    Parameters
    ----------
    person : str
        Owner reference.
    since, until : int
        Period, seconds since 1970-01-01 UTC, by check-in; `until` not included.
    minutes : int
        Sum of the rows that still stand.
    rows : tuple of Proven
        The rows themselves.
    seal : Seal
        The public anchor they are proven against.

    """

    person: str
    since: int
    until: int
    minutes: int
    rows: tuple[ProvenRow, ...]
    seal: Seal


def seal(rows: Sequence[Row]) -> Seal:
    """Return a journal's public fingerprint: its row count, last hash and Merkle root."""
    return Seal(len(rows), rows[-1].hash if rows else "0" * 64, compute_merkle_root([row.hash for row in rows]))


def _find_effective_earning_rows(rows: Iterable[Row]) -> set[int]:
    """Return the numbers of the earning rows that were posted or settled and not reversed."""
    effective_numbers: set[int] = set()
    held_numbers: set[int] = set()
    held_number_by_settlement: dict[int, int] = {}
    for row in rows:
        if row.visit is not None and row.phase == "posted":
            effective_numbers.add(row.number)
        elif row.visit is not None and row.phase == "held":
            held_numbers.add(row.number)
        elif row.phase == "settled" and row.settles in held_numbers:
            effective_numbers.add(row.settles)
            held_number_by_settlement[row.number] = row.settles

        if row.reverses is not None:
            effective_numbers.discard(held_number_by_settlement.get(row.reverses, row.reverses))

    return effective_numbers


def certificate(rows: Sequence[Row], person: str, since: int, until: int) -> HoursProof:
    """Build a verifiable certificate of the hours a person served in a period.

    Parameters
    ----------
    rows : sequence of Row
        The whole journal, first row first.
    person : str
        Owner reference of the helper.
    since, until : int
        Period by check-in, seconds since 1970-01-01 UTC; `until` is not included.

    Returns
    -------
    HoursProof
        Checked with `proves`, without the ledger. It shows that these rows are in the sealed journal; whether
        one was reversed later is seen by asking for the certificate anew.

    """
    hashes = [row.hash for row in rows]
    standing = _find_effective_earning_rows(rows)
    proven = [
        ProvenRow(row, hashes[place - 1] if place else "0" * 64, tuple(build_inclusion_proof(hashes, place)))
        for place, row in enumerate(rows)
        if row.number in standing and row.helper == person and since <= (row.began or 0) < until
    ]
    return HoursProof(person, since, until, sum(item.row.minutes for item in proven), tuple(proven), seal(rows))


def proves(proof: HoursProof, printed: Seal) -> bool:
    """Return whether a certificate of hours matches the ledger's printed fingerprint; needs no ledger or secret."""
    numbers = [item.row.number for item in proof.rows]
    return (
        proof.seal == printed
        and len(set(numbers)) == len(numbers)
        and proof.minutes == sum(item.row.minutes for item in proof.rows)
        and all(
            item.row.helper == proof.person
            and item.row.visit is not None
            and proof.since <= (item.row.began or 0) < proof.until
            and compute_chain_hash(item.previous, serialize_row_for_hash(item.row)) == item.row.hash
            and is_valid_inclusion_proof(item.row.hash, item.row.number - 1, printed.size, item.path, printed.root)
            for item in proof.rows
        )
    )
