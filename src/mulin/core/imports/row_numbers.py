"""Detection of mere row numbers, which identify a record only within their own list."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from typing import NamedTuple

_PREFIX_AND_NUMBER = re.compile(r"(\D{0,6})(\d{1,5})")  # A01 is the prefix A and the number 01
LONGEST = 4  # a bare number of up to this many digits is always taken for a row number


def find_row_numbers(numbers: Iterable[str]) -> set[str]:
    """Return the identifiers that may be mere row numbers: short ones, and series 1, 2, 3 with a common prefix.

    >>> sorted(find_row_numbers(["7", "012", "A01", "A02", "B17", "20230017"]))
    ['012', '7', 'A01', 'A02']
    """
    parts: dict[str, tuple[str, int]] = {}
    for text in numbers:
        match = _PREFIX_AND_NUMBER.fullmatch(text)
        if match:
            prefix, digits = match.groups()
            parts[text] = (prefix, int(digits))

    all_parts = set(parts.values())
    row_numbers = set()
    for text, (prefix, _count) in parts.items():
        is_short_bare_number = not prefix and len(text) <= LONGEST
        is_in_series = (prefix, 1) in all_parts and (prefix, 2) in all_parts
        if is_short_bare_number or is_in_series:
            row_numbers.add(text)
    return row_numbers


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
    same_count = sum(comparisons)
    return NameAgreement(same=same_count, different=len(comparisons) - same_count)
