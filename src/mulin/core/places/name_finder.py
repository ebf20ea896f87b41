"""Finding known names in a text, whatever its blanks, case and character width."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from functools import lru_cache

from mulin.core.places.normalization import build_name_key

_INSIDE_NUMBER = re.compile(r"(?<=[\da-zA-Z])[\da-zA-Z]|(?<=[一二三四五六七八九十百])[一二三四五六七八九十百]")


@dataclass(frozen=True, slots=True)
class NameInText[Bearer]:
    """Where a name stands in a text and what bears it; `splits_number` is true of the 3幢 in 13幢."""

    start: int
    end: int
    bearers: Sequence[Bearer]
    splits_number: bool


@lru_cache(maxsize=4096)
def _fold_character(character: str) -> str:
    return build_name_key(character)


@lru_cache(maxsize=64)  # several finders are asked about one text in turn
def _fold_text(text: str) -> tuple[str, list[int]]:
    """Return a text in the form in which names are compared, and where each of its characters stood."""
    pieces = [_fold_character(character) for character in text]
    return "".join(pieces), [position for position, piece in enumerate(pieces) for _character in piece]


class NameFinder[Bearer]:
    """A set of names, each with the things that bear it."""

    def __init__(self) -> None:
        self._bearers: dict[str, list[Bearer]] = defaultdict(list)
        self._lengths_by_initial: dict[str, set[int]] = defaultdict(set)

    def add_names(self, names: Iterable[str], bearer: Bearer) -> None:
        """Add the names of one thing, leaving out empty ones."""
        for key in {build_name_key(name) for name in names} - {""}:
            self._bearers[key].append(bearer)
            self._lengths_by_initial[key[0]].add(len(key))

    def has_name_containing(self, text: str) -> bool:
        """Return whether a text is part of some name."""
        key = build_name_key(text)
        return any(key in name for name in self._bearers)

    def find_names(self, text: str) -> list[NameInText[Bearer]]:
        """Return every name in a text, overlapping ones too, from the left and then the longest first."""
        key, positions = _fold_text(text)
        names = []
        for index, initial in enumerate(key):
            if initial not in self._lengths_by_initial:
                continue
            for length in sorted(self._lengths_by_initial[initial], reverse=True):
                bearers = self._bearers.get(key[index : index + length])
                if bearers and index + length <= len(key):
                    start = positions[index]
                    end = positions[index + length - 1] + 1
                    splits_number = bool(_INSIDE_NUMBER.match(text, start) or _INSIDE_NUMBER.match(text, end))
                    names.append(NameInText(start, end, bearers, splits_number))
        return names

    def find_leading_names(self, text: str) -> list[NameInText[Bearer]]:
        """Return the names with which a text begins, the longest first."""
        return [name for name in self.find_names(text) if name.start == 0]

    def find_longest_names(self, text: str) -> list[NameInText[Bearer]]:
        """Return the names in a text that are no part of another: 桂花园二期 is not also 桂花园."""
        names: list[NameInText[Bearer]] = []
        for name in self.find_names(text):
            if not names or name.start >= names[-1].end:
                names.append(name)
        return names
