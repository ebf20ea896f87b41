"""A Merkle tree over the hashes of the rows: short proofs that a row is in the printed journal.

The tree and its inclusion proofs are those of RFC 6962 (certificate transparency), section 2.1.
"""

from __future__ import annotations

import hashlib
from collections.abc import Sequence


def _hash_leaf(text: str) -> bytes:
    # RFC 6962 prefixes leaves with 0x00 and inner nodes with 0x01, so that one cannot pass for the other.
    return hashlib.sha256(b"\x00" + text.encode()).digest()


def _hash_inner_node(left: bytes, right: bytes) -> bytes:
    return hashlib.sha256(b"\x01" + left + right).digest()


def _largest_power_of_two_below(size: int) -> int:
    """Return the largest power of two below `size`, where RFC 6962 splits a tree."""
    return 1 << ((size - 1).bit_length() - 1)


def _hash_subtree(leaves: Sequence[bytes]) -> bytes:
    if not leaves:
        return hashlib.sha256(b"").digest()
    level = list(leaves)
    while len(level) > 1:  # pairing upward and lifting the odd one gives the same tree as cutting downward
        parents = [_hash_inner_node(level[index], level[index + 1]) for index in range(0, len(level) - 1, 2)]
        unpaired = level[len(parents) * 2 :]
        level = parents + unpaired
    return level[0]


def compute_merkle_root(hashes: Sequence[str]) -> str:
    """Return the hexadecimal Merkle root of the row hashes, taken in order.

    Examples
    --------
    >>> compute_merkle_root([])[:8]
    'e3b0c442'

    """
    return _hash_subtree([_hash_leaf(text) for text in hashes]).hex()


def build_inclusion_proof(hashes: Sequence[str], place: int) -> list[str]:
    """Return the Merkle inclusion proof of the row at index `place`: sibling nodes from the leaf upward."""

    def collect_sibling_hashes(low: int, high: int) -> list[bytes]:
        if high - low == 1:
            return []
        middle = low + _largest_power_of_two_below(high - low)
        if place < middle:
            return [*collect_sibling_hashes(low, middle), _hash_subtree(leaves[middle:high])]
        return [*collect_sibling_hashes(middle, high), _hash_subtree(leaves[low:middle])]

    if not 0 <= place < len(hashes):
        raise IndexError(f"place {place} of {len(hashes)}")
    leaves = [_hash_leaf(text) for text in hashes]
    return [node.hex() for node in collect_sibling_hashes(0, len(leaves))]


def is_valid_inclusion_proof(text: str, place: int, size: int, proof: Sequence[str], expected: str) -> bool:
    """Check a Merkle inclusion proof against a root, without access to the journal.

    Examples
    --------
    >>> hashes = ["a", "b", "c"]
    >>> is_valid_inclusion_proof("c", 2, 3, build_inclusion_proof(hashes, 2), compute_merkle_root(hashes))
    True
    >>> is_valid_inclusion_proof("b", 2, 3, build_inclusion_proof(hashes, 2), compute_merkle_root(hashes))
    False

    """
    if not 0 <= place < size:
        return False

    siblings = [bytes.fromhex(node) for node in proof]
    node = _hash_leaf(text)

    # Walk down from the root to the leaf, noting at each node whether the way goes left.
    low = 0
    high = size
    left_turns: list[bool] = []
    while high - low > 1:
        middle = low + _largest_power_of_two_below(high - low)
        left_turns.append(place < middle)
        if place < middle:
            high = middle
        else:
            low = middle

    if len(left_turns) != len(siblings):
        return False

    # Walk back up, hashing the node with its sibling at each level.
    for is_left_child, sibling in zip(reversed(left_turns), siblings, strict=True):
        node = _hash_inner_node(node, sibling) if is_left_child else _hash_inner_node(sibling, node)

    return node.hex() == expected
