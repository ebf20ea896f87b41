"""A Merkle tree over the hashes of the rows: short proofs that a row is in the printed journal.

The tree, its inclusion and its consistency proofs are those of RFC 6962 (certificate transparency), section 2.1.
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
    return 1 << (size - 1).bit_length() - 1


def _hash_subtree(leaves: Sequence[bytes]) -> bytes:
    if not leaves:
        return hashlib.sha256(b"").digest()
    level = list(leaves)
    while len(level) > 1:  # pairing upward and lifting the odd one gives the same tree as cutting downward
        paired = [_hash_inner_node(level[place], level[place + 1]) for place in range(0, len(level) - 1, 2)]
        level = paired + level[len(paired) * 2 :]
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
    sisters = [bytes.fromhex(node) for node in proof]
    node, low, high = _hash_leaf(text), 0, size
    turns: list[bool] = []
    while high - low > 1:
        middle = low + _largest_power_of_two_below(high - low)
        turns.append(place < middle)
        low, high = (low, middle) if place < middle else (middle, high)
    if len(turns) != len(sisters):
        return False
    for left, sister in zip(reversed(turns), sisters, strict=True):
        node = _hash_inner_node(node, sister) if left else _hash_inner_node(sister, node)
    return node.hex() == expected


def build_consistency_proof(hashes: Sequence[str], earlier: int) -> list[str]:
    """Return the Merkle proof that the first `earlier` rows are a prefix of this tree (1 <= earlier <= size)."""

    def collect_subproof_hashes(low: int, high: int, size: int, *, whole: bool) -> list[bytes]:
        if size == high - low:
            return [] if whole else [_hash_subtree(leaves[low:high])]
        cut = _largest_power_of_two_below(high - low)
        if size <= cut:
            return [
                *collect_subproof_hashes(low, low + cut, size, whole=whole),
                _hash_subtree(leaves[low + cut : high]),
            ]
        return [
            *collect_subproof_hashes(low + cut, high, size - cut, whole=False),
            _hash_subtree(leaves[low : low + cut]),
        ]

    if not 1 <= earlier <= len(hashes):
        raise IndexError(f"{earlier} of {len(hashes)}")
    leaves = [_hash_leaf(text) for text in hashes]
    return [node.hex() for node in collect_subproof_hashes(0, len(leaves), earlier, whole=True)]


def is_valid_consistency_proof(
    earlier: int, earlier_root: str, size: int, later_root: str, proof: Sequence[str]
) -> bool:
    """Check a Merkle consistency proof between two printed roots.

    Examples
    --------
    >>> hashes = ["a", "b", "c", "d", "e"]
    >>> root, proof = compute_merkle_root(hashes), build_consistency_proof(hashes, 3)
    >>> is_valid_consistency_proof(3, compute_merkle_root(hashes[:3]), 5, root, proof)
    True
    >>> is_valid_consistency_proof(3, compute_merkle_root(["a", "x", "c"]), 5, root, proof)
    False

    """
    if not 1 <= earlier <= size:
        return False
    nodes = [bytes.fromhex(node) for node in proof]

    def rebuild_both_roots(total: int, part: int, *, whole: bool) -> tuple[bytes, bytes]:
        if part == total:
            node = bytes.fromhex(earlier_root) if whole else nodes.pop(0)
            return node, node
        cut = _largest_power_of_two_below(total)
        if part <= cut:
            old, new = rebuild_both_roots(cut, part, whole=whole)
            return old, _hash_inner_node(new, nodes.pop(0))
        old, new = rebuild_both_roots(total - cut, part - cut, whole=False)
        left = nodes.pop(0)
        return _hash_inner_node(left, old), _hash_inner_node(left, new)

    try:
        old, new = rebuild_both_roots(size, earlier, whole=True)
    except IndexError:
        return False
    return not nodes and old.hex() == earlier_root and new.hex() == later_root
