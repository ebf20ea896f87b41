"""Several options in one line of text, such as "米、油". An option may itself contain a separator."""

from __future__ import annotations

import re
from collections.abc import Sequence

from mulin.core.places.normalization import collapse_whitespace

SEPARATOR = "、"  # between the options of a stored answer
_TYPED_SEPARATOR_PATTERNS = (" / ", "[/／|]", "[、，,;；]")


def split_options(text: str) -> tuple[str, ...]:
    """Return the options in a typed line.

    >>> split_options("已装 / 未装"), split_options("米、油、面"), split_options("够，不多了／没有")
    (('已装', '未装'), ('米', '油', '面'), ('够，不多了', '没有'))
    """
    parts = re.split(_choose_separator_pattern(text), text)
    options = [collapse_whitespace(part) for part in parts]
    return tuple(option for option in options if option)


def _choose_separator_pattern(text: str) -> str:
    # The first kind of separator that occurs wins, so that an option may contain the later kinds.
    for pattern in _TYPED_SEPARATOR_PATTERNS:
        if re.search(pattern, text):
            return pattern
    return r"\s"


def contains_option(text: str, option: str) -> bool:
    """Return whether a text of options joined by `SEPARATOR` holds this whole option.

    >>> contains_option("米、油、面", "米、油"), contains_option("玉米、油", "米")
    (True, False)
    """
    return f"{SEPARATOR}{option}{SEPARATOR}" in f"{SEPARATOR}{text}{SEPARATOR}"


def list_stored_options(text: str, options: Sequence[str]) -> list[str]:
    """Return the options in a stored answer; one that is only part of a longer one does not count.

    >>> list_stored_options("米、油、面", ["米", "米、油", "面"])
    ['米、油', '面']
    """
    rest = f"{SEPARATOR}{text}{SEPARATOR}"
    stored_options = set()
    for option in sorted(options, key=len, reverse=True):
        before, match, after = rest.partition(f"{SEPARATOR}{option}{SEPARATOR}")
        if match:
            stored_options.add(option)
            rest = f"{before}{SEPARATOR}{after}"
    return [option for option in options if option in stored_options]


def find_spelled_out_options(text: str, options: Sequence[str]) -> list[str] | None:
    """Return the options that a typed text spells out, or None if something else was typed as well.

    >>> find_spelled_out_options("面 油", ["米", "油", "面"])
    ['油', '面']
    >>> find_spelled_out_options("米、油、面", ["米、油", "面"])
    ['米、油', '面']
    >>> find_spelled_out_options("米、油、盐", ["米、油", "面"]) is None
    True
    """
    typed_parts = split_options(text)
    # Splitting cuts an option such as "米、油" in two, so the unsplit text is searched as well.
    found_options = [option for option in options if option in typed_parts or contains_option(text, option)]

    # As one option may cover several parts, characters are counted rather than parts.
    typed_length = len(SEPARATOR.join(typed_parts))
    found_length = len(SEPARATOR.join(found_options))
    return None if found_length < typed_length else found_options
