"""Detection of mere row numbers, which identify a record only within their own list."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from typing import NamedTuple

_NUMBER = re.compile(r"(\D{0,6})(\d{1,5})")
LONGEST = 4  # a bare number of up to this many digits is always taken for a row number


def find_row_numbers(numbers: Iterable[str]) -> set[str]:
    """Return the identifiers that may be mere row numbers: short ones, and series 1, 2, 3 with a common prefix.

    >>> sorted(find_row_numbers(["7", "012", "A01", "A02", "B17", "20230017"]))
    ['012', '7', 'A01', 'A02']
    """
    parts: dict[str, tuple[str, int]] = {}
    for text in numbers:
        match = _NUMBER.fullmatch(text)
        if match:
            parts[text] = (match[1], int(match[2]))

    all_parts = set(parts.values())
    return {
        text
        for text, (prefix, _count) in parts.items()
        if (not prefix and len(text) <= LONGEST) or {(prefix, 1), (prefix, 2)} <= all_parts
    }


class NameAgreement(NamedTuple):
    """The counts of rows whose name equals, or differs from, the name stored under their number."""

    same: int
    different: int

    @property
    def is_another_list(self) -> bool:
        """Return whether the stored numbers appear to come from a different list."""
        return self.different > 0 and self.different >= self.same


def compare_names_by_number(listed: Mapping[str, str], stored: Mapping[str, str]) -> NameAgreement:
    """Compare a list's names with the stored names under the same row numbers.

    >>> compare_names_by_number({"1": "甲", "2": "丙", "3": "丁"}, {"1": "甲", "2": "乙"})
    NameAgreement(same=1, different=1)
    """
    comparisons = [name == stored[number] for number, name in listed.items() if number in stored]
    return NameAgreement(sum(comparisons), len(comparisons) - sum(comparisons))
