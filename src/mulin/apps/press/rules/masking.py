"""Replacing the name of a person who withdrew consent in texts."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import fields, is_dataclass, replace
from typing import Any, cast

NAME_PLACEHOLDER = "某某"  # no longer than the names it replaces, so the text still fits its field and its page
TEXT_FIELDS = frozenset({"title", "deck", "byline", "text", "by", "items", "rows", "photo", "alt", "caption", "credit"})


def mask_names[Value](value: Value, names: Collection[str]) -> Value:
    """Replace names with a placeholder in a string, an article block, a piece or a tuple of them.

    >>> mask_names(("王桂芳说好。", "灯亮了。"), ["王桂芳"])
    ('某某说好。', '灯亮了。')
    """
    masked: Any = value
    if isinstance(value, str):
        # Longest first, so that a name contained in another does not leave part of the longer one behind.
        for name in sorted(names, key=len, reverse=True):
            if len(name) >= len(NAME_PLACEHOLDER):
                masked = masked.replace(name, NAME_PLACEHOLDER)
    elif isinstance(value, tuple):
        masked = tuple(mask_names(element, names) for element in value)
    elif is_dataclass(value):
        text_fields = [field.name for field in fields(value) if field.name in TEXT_FIELDS]
        masked = replace(masked, **{name: mask_names(getattr(value, name), names) for name in text_fields})

    return cast("Value", masked)
