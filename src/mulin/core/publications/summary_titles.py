"""Typed titles in a work summary. They may name a resident, so they are quoted in a way that lets them be taken out."""

from __future__ import annotations

import re

_INNER_QUOTES = str.maketrans("“”", "‘’")
_QUOTED_TITLE = re.compile("“[^”]*”")


def quote_title(title: str) -> str:
    """Return a title in double quotation marks; its own become single ones."""
    return f"“{title.translate(_INNER_QUOTES)}”"


def blank_titles(sentence: str) -> str:
    """Return a sentence with an ellipsis for each quoted title."""
    return _QUOTED_TITLE.sub("“……”", sentence)
