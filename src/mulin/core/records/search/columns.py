"""Searching plain columns of tables too small to need the index, with queries parsed as for the index.

Each search word is parsed into its `Spellings`, the typed one first. Only a numbered word has several: 7号楼 is also
spelled 七号楼 or 7幢. For such a word `build_numbered_word_regex` gives a pattern that matches every spelling, but not
17号楼. For an ordinary word it gives "", and the one spelling is searched as it is.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from functools import reduce
from operator import and_, or_

from django.db.models import Q

from mulin.engines.text.query_parsing import Spellings, build_numbered_word_regex, parse_search_question
from mulin.engines.text.tokens import normal

# A code such as the number plate 浙A·12345 is written with any of these marks, or with none.
_CODE_MARKS = "[ \u3000·•・‧.．。—–－-]*"
_LETTER_BESIDE_DIGIT = re.compile("[a-z][0-9]|[0-9][a-z]")
_FULL_WIDTH_OFFSET = 0xFEE0


def build_regex_filter(pattern: str, columns: Sequence[str]) -> Q:
    """Return a Q for rows in which a regular expression matches one of the columns."""
    return reduce(or_, (Q((f"{column}__regex", pattern)) for column in columns))


def _build_word_filter(spellings: Spellings, columns: Sequence[str]) -> Q:
    if pattern := build_numbered_word_regex(spellings):
        return build_regex_filter(pattern, columns)
    typed_word = spellings[0]
    return reduce(or_, (Q((f"{column}__icontains", typed_word)) for column in columns))


def build_column_search_filter(text: str, columns: Sequence[str]) -> Q:
    """Return a Q for rows that contain every search word in one of the columns; blank text matches nothing."""

    def build_all_words_filter(words: Iterable[Spellings]) -> Q:
        filters = [_build_word_filter(spellings, columns) for spellings in words]
        return reduce(and_, filters) if filters else Q(pk__in=[])

    normalized_filter = build_all_words_filter(parse_search_question(text))
    # Columns are stored as written, so full-width signs are also looked for as they were typed.
    typed_words = text.replace("\x00", " ").split()
    is_already_normal = normal(text).split() == [word.lower() for word in typed_words]
    if is_already_normal:
        return normalized_filter

    words_with_one_spelling = [(word,) for word in typed_words]
    return normalized_filter | build_all_words_filter(words_with_one_spelling)


def contains_all_search_words(text: str, texts: Iterable[str]) -> bool:
    """Return whether every search word occurs in one of the texts."""
    searched = "\n".join(map(normal, texts))
    for spellings in parse_search_question(text):
        typed_word = spellings[0]
        pattern = build_numbered_word_regex(spellings) or re.escape(typed_word)
        if not re.search(pattern, searched):
            return False
    return True


def build_code_regex(text: str) -> str:
    """Return a pattern for a code of letters and digits in any case, width and punctuation; "" for any other text.

    >>> bool(re.search(build_code_regex("浙a-3k"), "浙Ａ·3 K528")), build_code_regex("3-201")
    (True, '')
    """
    code = re.sub(_CODE_MARKS, "", normal(text))
    if not (code.isalnum() and _LETTER_BESIDE_DIGIT.search(code)):
        return ""

    classes = []
    for character in code:
        cases = character + character.upper()
        wide_cases = "".join(chr(ord(case) + _FULL_WIDTH_OFFSET) for case in cases if case.isascii())
        classes.append(f"[{cases}{wide_cases}]")
    return _CODE_MARKS.join(classes)


def build_words_or_code_filter(text: str, columns: Sequence[str]) -> Q:
    """Return a Q for rows that contain every search word, or the text as a code however it is written."""
    has_words = build_column_search_filter(text, columns)
    pattern = build_code_regex(text)
    return has_words | build_regex_filter(pattern, columns) if pattern else has_words
