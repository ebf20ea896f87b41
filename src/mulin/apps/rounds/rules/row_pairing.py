"""Pairing the rows of a file with those of the table that it updates."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Hashable, Mapping, Sequence
from itertools import product
from typing import NamedTuple

_MOST_COMPARISONS = 100_000


class PairedRow(NamedTuple):
    """A row's `values`, and the `keys` of which its partner must share one, the most exact first."""

    keys: Sequence[Hashable]
    values: tuple[str, ...]


def _pair_equal_rows(lines: Sequence[PairedRow], stored_rows: Mapping[int, PairedRow]) -> dict[int, int]:
    ids_by_content = defaultdict(list)
    for row_id, row in reversed(list(stored_rows.items())):
        for key in row.keys:
            ids_by_content[key, row.values].append(row_id)

    pairs: dict[int, int] = {}
    taken_ids = set()
    for position, line in enumerate(lines):
        for key in line.keys:
            equal_ids = ids_by_content[key, line.values]
            while equal_ids and position not in pairs:
                row_id = equal_ids.pop()
                if row_id not in taken_ids:
                    pairs[position] = row_id
                    taken_ids.add(row_id)
    return pairs


def pair_rows(lines: Sequence[PairedRow], stored_rows: Mapping[int, PairedRow]) -> dict[int, int]:
    """Return the ids of stored rows by the position of their line.

    Equal rows are paired first. Of the rest, a line and a row are paired only if neither has another partner.
    """
    pairs = _pair_equal_rows(lines, stored_rows)

    ids_by_key = defaultdict(list)
    for row_id in stored_rows.keys() - pairs.values():
        for key in stored_rows[row_id].keys:
            ids_by_key[key].append(row_id)

    positions_by_id = defaultdict(list)
    for position, line in enumerate(lines):
        possible_ids = next((ids_by_key[key] for key in line.keys if key in ids_by_key), [])
        if position not in pairs and len(possible_ids) == 1:
            positions_by_id[possible_ids[0]].append(position)
    return pairs | {positions[0]: row_id for row_id, positions in positions_by_id.items() if len(positions) == 1}


def pair_alike_rows(lines: Mapping[int, Sequence[str]], stored_rows: Mapping[int, Sequence[str]]) -> dict[int, int]:
    """Return the ids of stored rows by the position of their line, where each is more like the other than any else.

    A line must have kept at least half of its row's filled cells.
    """
    if len(lines) * len(stored_rows) > _MOST_COMPARISONS:
        return {}

    positions_by_id = defaultdict[int, Counter[int]](Counter)
    ids_by_position = defaultdict[int, Counter[int]](Counter)
    for (position, line), (row_id, row) in product(lines.items(), stored_rows.items()):
        kept_count = sum(bool(value) and value == other for value, other in zip(row, line, strict=True))
        if kept_count and 2 * kept_count >= sum(map(bool, row)):
            positions_by_id[row_id][position] = kept_count
            ids_by_position[position][row_id] = kept_count

    likeliest_ids = {position: _find_sole_best(counts) for position, counts in ids_by_position.items()}
    return {
        position: row_id
        for position, row_id in likeliest_ids.items()
        if row_id is not None and _find_sole_best(positions_by_id[row_id]) == position
    }


def _find_sole_best(counts: Counter[int]) -> int | None:
    (best, best_count), *others = counts.most_common(2)
    return None if others and others[0][1] == best_count else best
