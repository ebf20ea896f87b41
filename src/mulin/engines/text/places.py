"""Finding place names in a text by longest match against the sub-district's own names and nicknames."""

from __future__ import annotations

import unicodedata
from collections.abc import Iterable, Mapping
from dataclasses import dataclass


@dataclass(frozen=True)
class Span:
    """A place name found at ``text[start:end]``, with every place that the name may refer to."""

    start: int
    end: int
    places: tuple[str, ...]


class Gazetteer:
    """A lookup table of places and the names people call them by.

    Parameters
    ----------
    names
        For each place (a key of the caller's) its names; the same name may belong to several places.

    Raises
    ------
    ValueError
        A name is empty.

    Examples
    --------
    >>> gazetteer = Gazetteer({"桂花里": ["桂花里", "桂花里小区"], "三号楼": ["3号楼", "三栋"]})
    >>> places("桂花里小区三栋没水", gazetteer)
    [Span(start=0, end=5, places=('桂花里',)), Span(start=5, end=7, places=('三号楼',))]

    """

    def __init__(self, names: Mapping[str, Iterable[str]]) -> None:
        places_by_name: dict[str, dict[str, None]] = {}  # the inner dict is an ordered set
        for place, place_names in names.items():
            for name in place_names:
                folded = "".join(map(_normalize_char_width_and_case, name.strip()))
                if not folded:
                    raise ValueError(f"an empty name for {place}")
                places_by_name.setdefault(folded, {})[place] = None

        self._places = {name: tuple(places) for name, places in places_by_name.items()}

        # The lengths of the names that begin with each character, the longest first.
        lengths: dict[str, set[int]] = {}
        for name in self._places:
            lengths.setdefault(name[0], set()).add(len(name))
        self._lengths = {
            first_character: sorted(name_lengths, reverse=True) for first_character, name_lengths in lengths.items()
        }

    def longest(self, text: str, start: int) -> tuple[int, tuple[str, ...]] | None:
        """Return the end and matching places of the longest place name at `start` of a case-normalised text."""
        for length in self._lengths.get(text[start], ()):
            end = start + length
            if end > len(text):
                continue
            places = self._places.get(text[start:end])
            if places and not _is_inside_ascii_token(text, start) and not _is_inside_ascii_token(text, end):
                return end, places
        return None


def places(text: str, gazetteer: Gazetteer) -> list[Span]:
    """Find the place names mentioned in a text.

    From the left, at each point the longest name wins, and names do not overlap. Width and case do not matter. A name
    that begins or ends with a digit or a Latin letter is not found inside a longer number or word: 3号楼 is not
    found in 13号楼.

    Parameters
    ----------
    text
        The text as it was written.
    gazetteer
        The names.

    Returns
    -------
    list of Span
        In reading order; positions in the text as it was written.

    """
    # Folding may turn one character into several, so note where in the text each folded character came from.
    folded_characters: list[str] = []
    original_positions: list[int] = []
    for position, character in enumerate(text):
        letters = _normalize_char_width_and_case(character)
        folded_characters.append(letters)
        original_positions.extend([position] * len(letters))

    folded_text = "".join(folded_characters)
    spans = []
    position = 0
    while position < len(folded_text):
        match = gazetteer.longest(folded_text, position)
        if match is None:
            position += 1
            continue
        end, matched_places = match
        spans.append(Span(original_positions[position], original_positions[end - 1] + 1, matched_places))
        position = end

    return spans


def _normalize_char_width_and_case(character: str) -> str:
    return unicodedata.normalize("NFKC", character).casefold()


def _is_inside_ascii_token(text: str, at: int) -> bool:
    """Return whether position `at` lies inside a number or a Latin word."""
    if not 0 < at < len(text):
        return False
    left = text[at - 1]
    right = text[at]
    if not (left.isascii() and right.isascii()):
        return False
    return (left.isdigit() and right.isdigit()) or (left.isalpha() and right.isalpha())
