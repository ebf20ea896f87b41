"""Building regular expressions from lists of words."""

from __future__ import annotations


def match_any(words: str) -> str:
    """Return a pattern for any one of the blank-separated words; each is a pattern, in which `_` stands for a blank.

    >>> match_any("着火 on_fire flames?")
    '(?:着火|on fire|flames?)'
    """
    alternatives = [word.replace("_", " ") for word in words.split()]
    return "(?:" + "|".join(alternatives) + ")"


def match_english(words: str) -> str:
    """Return a pattern like that of `match_any`, which matches only whole English words."""
    return rf"(?<![a-z]){match_any(words)}(?![a-z])"


def match_in_order(first: str, second: str, *, max_gap: int) -> str:
    """Return a pattern for `first` and then `second`, with at most `max_gap` characters of any kind between them.

    >>> match_in_order("gas", "leak", max_gap=8)
    'gas.{0,8}?leak'
    """
    return f"{first}.{{0,{max_gap}}}?{second}"


def match_in_either_order(first: str, second: str, *, max_gap: int) -> str:
    """Return a pattern for both parts in either order, with at most `max_gap` characters between them."""
    forwards = match_in_order(first, second, max_gap=max_gap)
    backwards = match_in_order(second, first, max_gap=max_gap)
    return f"{forwards}|{backwards}"
