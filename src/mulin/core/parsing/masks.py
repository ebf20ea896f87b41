"""Names and numbers of which a part is hidden, such as 王*芳."""

from __future__ import annotations

import re

from mulin.core.parsing.text import normalize_input


def _normalize_text(text: str) -> str:
    return "".join(normalize_input(text).casefold().split())


def is_masked(text: str) -> bool:
    """Return whether part of a text is masked with asterisks or crosses."""
    return re.search(r"[*×]|x{2,}", _normalize_text(text)) is not None


def matches_masked_text(masked: str, full_text: str) -> bool:
    """Return whether a text masked with asterisks could stand for a full text.

    >>> matches_masked_text("990101********0248", "990101194607010248"), matches_masked_text("顾*珍", "顾秀英")
    (True, False)
    """
    # A text without a mask is treated as a prefix.
    pattern = _normalize_text(masked) if is_masked(masked) else _normalize_text(masked) + "*"
    first, *middle, last = re.split(r"[*×]+|x{2,}", pattern)
    text = _normalize_text(full_text)
    return text.startswith(first) and text.endswith(last) and all(part in text for part in middle)
