"""Splitting CSS at the top level: brackets and strings are left whole."""

from __future__ import annotations

import re
from collections.abc import Iterator

STRING = r""""(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'"""
# A string, an escaped character, or one bracket or separator.
TOKEN = re.compile(rf"{STRING}|\\.|[()\[\]{{}};, ]")


def collapse_css_whitespace(css: str) -> str:
    """Replace CSS comments and runs of whitespace by one space, leaving strings alone."""
    pattern = rf"(?P<string>{STRING})|(?:/\*.*?\*/|\s)+"
    return re.sub(pattern, lambda match: match["string"] or " ", css, flags=re.DOTALL)


def _find_delimiters_outside_brackets(text: str, delimiters: str) -> Iterator[int]:
    """Yield the position of each delimiter that no bracket encloses; an outermost bracket may itself be one."""
    depth = 0
    for match in TOKEN.finditer(text):
        lexeme = match[0]
        if lexeme in ")]}":
            depth -= 1
        if depth == 0 and lexeme in delimiters:
            yield match.start()
        if lexeme in "([{":
            depth += 1

    if depth:
        raise ValueError(f"unbalanced brackets in CSS: {text[:80]}")


def split_css_top_level(text: str, separator: str) -> list[str]:
    """Split CSS at a separator outside brackets and strings, dropping empty parts."""
    cuts = list(_find_delimiters_outside_brackets(text, separator))
    starts = [0, *(cut + 1 for cut in cuts)]
    ends = [*cuts, len(text)]
    parts = (text[start:end].strip() for start, end in zip(starts, ends, strict=True))
    return [part for part in parts if part]


def parse_css_rules(css: str) -> Iterator[tuple[str, str | None]]:
    """Yield each CSS rule as its prelude and block; a statement such as `@import` has no block."""
    start = 0
    prelude = ""
    for position in _find_delimiters_outside_brackets(css, "{};"):
        # `part` is what stands since the last delimiter: a prelude before "{", a block before "}", else a statement.
        part = css[start:position].strip()
        start = position + 1
        if css[position] == "{":
            prelude = part
        elif css[position] == "}":
            yield prelude, part
        else:
            yield part, None


def find_css_function(text: str, name: str) -> tuple[str, list[str], str] | None:
    """Find the first CSS function matching a pattern; return the text before, its arguments and the text after."""
    match = re.search(rf"{name}(?=\()", text)
    if match is None:
        return None

    rest = text[match.end() :]  # begins with the opening bracket
    closing = next(_find_delimiters_outside_brackets(rest, ")"))
    before = text[: match.start()]
    arguments = split_css_top_level(rest[1:closing], ",")
    after = rest[closing + 1 :]
    return before, arguments, after
