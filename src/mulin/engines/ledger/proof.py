"""Certificates of service hours that a third party checks offline against a printed Merkle root."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import NamedTuple

from mulin.canon import GENESIS, compute_chain_hash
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
    rows : tuple of ProvenRow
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
    head = rows[-1].hash if rows else GENESIS
    return Seal(size=len(rows), head=head, root=compute_merkle_root([row.hash for row in rows]))


def _find_effective_earning_rows(rows: Iterable[Row]) -> set[int]:
    """Return the numbers of the earning rows that were posted or settled and not reversed.

    An earning row is one that names a visit. One that was held counts under its own number once a later row settles it.
    """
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
            # Reversing a settlement cancels the held row that it settled.
            reversed_number = held_number_by_settlement.get(row.reverses, row.reverses)
            effective_numbers.discard(reversed_number)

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
    effective_numbers = _find_effective_earning_rows(rows)

    proven_rows = []
    for index, row in enumerate(rows):
        if row.number in effective_numbers and row.helper == person and since <= (row.began or 0) < until:
            previous_hash = hashes[index - 1] if index else GENESIS
            proven_rows.append(ProvenRow(row, previous_hash, tuple(build_inclusion_proof(hashes, index))))

    minutes = sum(proven_row.row.minutes for proven_row in proven_rows)
    return HoursProof(person, since, until, minutes, tuple(proven_rows), seal(rows))


def _is_proven_row_valid(proven_row: ProvenRow, proof: HoursProof, printed: Seal) -> bool:
    """Return whether a row is the person's service in the period, and stands unchanged in the sealed journal."""
    row = proven_row.row
    leaf_index = row.number - 1  # rows are numbered from 1, the leaves of the Merkle tree from 0
    return (
        row.helper == proof.person
        and row.visit is not None
        and proof.since <= (row.began or 0) < proof.until
        and compute_chain_hash(proven_row.previous, serialize_row_for_hash(row)) == row.hash
        and is_valid_inclusion_proof(row.hash, leaf_index, printed.size, proven_row.path, printed.root)
    )


def proves(proof: HoursProof, printed: Seal) -> bool:
    """Return whether a certificate of hours matches the ledger's printed fingerprint; needs no ledger or secret."""
    numbers = [proven_row.row.number for proven_row in proof.rows]
    return (
        proof.seal == printed
        and len(set(numbers)) == len(numbers)
        and proof.minutes == sum(proven_row.row.minutes for proven_row in proof.rows)
        and all(_is_proven_row_valid(proven_row, proof, printed) for proven_row in proof.rows)
    )
