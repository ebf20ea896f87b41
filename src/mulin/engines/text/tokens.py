"""Exact substring search in Chinese text, using the full-text index of SQLite or PostgreSQL.

Chinese writes no blanks between words, and a word segmenter misses what it does not know. So a text
is indexed as its overlapping character pairs, and a query becomes the phrase of its own pairs: a text
is found if and only if it contains the query, whatever the language.

Two things make this exact on SQLite (FTS5, ``unicode61``) and PostgreSQL (``tsvector``, ``simple``) alike:

* Every character is spelled in four ASCII letters (there are 26**4 = 456,976 such spellings and fewer
  characters in the assigned planes of Unicode). No database's idea of what a letter is can interfere:
  rare characters of the newest extensions, emoji and punctuation are found like any other.
* Each run ends with a term for its last character alone. One character is then a prefix query, since each
  place where it stands begins with its spelling; and the lone term stands between two runs, so that no phrase
  can reach across them.

Source: overlapping character n-grams are the usual index unit for Chinese (Nie, Gao, Zhang and Zhou,
"On the use of words and n-grams for Chinese information retrieval", IRAL 2000).
"""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from itertools import pairwise
from typing import NamedTuple

_LETTERS_PER_CHARACTER = 4
_UNKNOWN = "\N{REPLACEMENT CHARACTER}"
_SURROGATES = range(0xD800, 0xE000)
_UNASSIGNED = range(0x40000, 0xE0000)  # planes 4 to 13
_LIKE_SPECIAL = re.compile(r"([\\%_])")


def normal(text: str) -> str:
    r"""Return the normalised form in which texts and queries are compared.

    Compatibility forms and widths are unified (NFKC), case is folded, invisible format characters and
    variation selectors are dropped, every run of blanks and control characters becomes one blank.

    Parameters
    ----------
    text
        Any string; lone surrogates become U+FFFD.

    Returns
    -------
    str
        The normal form; ``normal(normal(text)) == normal(text)``.

    Examples
    --------
    >>> normal("　ＡＢＣ１２３　路灯\n不亮 ")
    'abc123 路灯 不亮'

    """
    # Repeat until nothing changes, so that normalising a normal form again is guaranteed to leave it as it is.
    while True:
        folded = unicodedata.normalize("NFKC", text).casefold().translate(_CLEANED_CHARACTERS)
        folded = " ".join(unicodedata.normalize("NFKC", folded).split())
        if folded == text:
            return folded
        text = folded


class _CleanedCharacters(dict[int, str]):
    """A lazily filled `str.translate` table that drops or replaces invisible and invalid characters."""

    def __missing__(self, code: int) -> str:
        self[code] = replacement = _replace_unprintable_character(chr(code))
        return replacement


_CLEANED_CHARACTERS = _CleanedCharacters()


def _replace_unprintable_character(character: str) -> str:
    if character.isalnum():
        return character
    is_variation_selector = "\ufe00" <= character <= "\ufe0f" or "\U000e0100" <= character <= "\U000e01ef"
    if is_variation_selector:
        return ""

    category = unicodedata.category(character)
    if category == "Cf":  # invisible format character
        return ""
    if category == "Cc":  # control character
        return " "
    if category == "Cs" or ord(character) in _UNASSIGNED:  # Cs: lone surrogate
        return _UNKNOWN
    return character


def _encode_as_ascii_letters(character: str) -> str:
    code = ord(character)
    if code in _SURROGATES or code in _UNASSIGNED:
        code = ord(_UNKNOWN)

    # Close the two gaps in the code points, so that the highest still fits into four letters.
    if code >= _UNASSIGNED.stop:
        code -= len(_UNASSIGNED)
    if code >= _SURROGATES.stop:
        code -= len(_SURROGATES)

    letters = []
    for _ in range(_LETTERS_PER_CHARACTER):
        code, rest = divmod(code, 26)
        letters.append(chr(ord("a") + rest))

    return "".join(letters)


class _EncodedCharacters(dict[str, str]):
    """A cache of each character's four-letter ASCII encoding."""

    def __missing__(self, character: str) -> str:
        self[character] = spelled = _encode_as_ascii_letters(character)
        return spelled


_ENCODED_CHARACTERS = _EncodedCharacters()


def index_terms(text: str) -> str:
    """Return a text's space-separated terms for storing in the full-text index column.

    Parameters
    ----------
    text
        The text as it was written.

    Returns
    -------
    str
        ASCII letters and blanks only: n terms for a run of n characters, 8 letters a pair.

    Examples
    --------
    >>> index_terms("路灯")
    'ntbcbpqb bpqb'
    >>> index_terms("")
    ''

    """
    terms: list[str] = []
    for run in normal(text).split():
        encoded = [_ENCODED_CHARACTERS[character] for character in run]
        terms.extend(first + second for first, second in pairwise(encoded))
        terms.append(encoded[-1])
    return " ".join(terms)


@dataclass(frozen=True)
class Query:
    r"""A full-text query in each database's syntax; every form requires all words, in any order.

    Attributes
    ----------
    words
        The normal form of each word asked for.
    fts5
        For ``MATCH`` on an FTS5 column made with ``tokenize=unicode61`` (``prefix='4'`` makes single
        characters fast). Exact for any length of text.
    tsquery
        For ``column @@ to_tsquery('simple', ...)``: phrases. Exact for texts of up to 16,383 characters in which no
        pair occurs more than 256 times; PostgreSQL keeps no positions beyond.
    tsquery_any_length
        The same without positions: never misses a text of any length, may find too many, so add
        ``AND normal LIKE`` each of `like` on a column that holds `normal` of the text.
    like
        One pattern per word, ``\`` escapes.
    spellings
        For each word the spellings of which one is enough, itself first; `like_any` has their patterns.

    """

    words: tuple[str, ...]
    fts5: str
    tsquery: str
    tsquery_any_length: str
    like: tuple[str, ...]
    spellings: tuple[tuple[str, ...], ...] = ()

    @property
    def like_any(self) -> list[list[str]]:
        """Return, for each search word, the LIKE patterns of its spellings."""
        return [[_build_like_pattern(spelling) for spelling in word_spellings] for word_spellings in self.spellings]

    def __bool__(self) -> bool:
        """Return whether the query has any word; an empty query must not be sent to a database."""
        return bool(self.words)

    def matches(self, text: str) -> bool:
        """Return whether a text contains every search word, as the database would answer.

        Examples
        --------
        >>> query("灯 坏").matches("三单元路灯坏了")
        True

        """
        normal_text = normal(text)
        return all(any(spelling in normal_text for spelling in word_spellings) for word_spellings in self.spellings)


def query(text: str) -> Query:
    """Build a full-text query from the text typed into a search field.

    Parameters
    ----------
    text
        Words parted by blanks; a word may be a single character. Nothing in it is syntax.

    Examples
    --------
    >>> query("路灯 坏").fts5
    '"ntbcbpqb" AND "rbhb"*'
    >>> query("路灯 坏").tsquery
    "('ntbcbpqb') & 'rbhb':*"
    >>> bool(query(" "))
    False

    """
    return build_query_from_spellings((word,) for word in normal(text).split())


def build_query_from_spellings(words: Iterable[Sequence[str]]) -> Query:
    """Build a full-text query from words that may each be spelled in several ways.

    Parameters
    ----------
    words
        For each word its spellings in normal form. A blank within a spelling must stand in the text too.

    Examples
    --------
    >>> build_query_from_spellings([("7幢", "七幢"), ("灯",)]).matches("七幢的灯")
    True

    """
    spellings = tuple(dict.fromkeys(tuple(word_spellings) for word_spellings in words))
    fts5_parts = []
    tsquery_parts = []
    unordered_parts = []
    for word_spellings in spellings:
        phrases = [_format_full_text_phrases(spelling) for spelling in word_spellings]
        fts5_parts.append(_join_search_terms_with_or([phrase.fts5 for phrase in phrases], " OR "))
        tsquery_parts.append(_join_search_terms_with_or([phrase.tsquery for phrase in phrases], " | "))
        unordered_parts.append(_join_search_terms_with_or([phrase.unordered_tsquery for phrase in phrases], " | "))

    return Query(
        words=tuple(word_spellings[0] for word_spellings in spellings),
        fts5=" AND ".join(fts5_parts),
        tsquery=" & ".join(tsquery_parts),
        tsquery_any_length=" & ".join(unordered_parts),
        like=tuple(_build_like_pattern(word_spellings[0]) for word_spellings in spellings),
        spellings=spellings,
    )


class _Phrases(NamedTuple):
    fts5: str
    tsquery: str
    unordered_tsquery: str


def _format_full_text_phrases(spelling: str) -> _Phrases:
    """Return a search word as an SQLite FTS5 phrase, a PostgreSQL tsquery phrase, and an unordered tsquery."""
    terms = index_terms(spelling).split()
    last_run = spelling.rsplit(maxsplit=1)[-1]
    is_prefix = len(last_run) == 1  # a lone character also matches each pair that begins with it
    if not is_prefix:
        terms = terms[:-1]  # drops the term that ends the run, as the run may go on in the text

    fts5_phrase = f'"{" ".join(terms)}"'
    quoted_terms = [f"'{term}'" for term in terms]
    if is_prefix:
        fts5_phrase += "*"
        quoted_terms[-1] += ":*"

    is_lone_prefix = is_prefix and len(quoted_terms) == 1
    tsquery_phrase = quoted_terms[0] if is_lone_prefix else "(" + " <-> ".join(quoted_terms) + ")"
    unordered_tsquery = " & ".join(dict.fromkeys(quoted_terms))
    return _Phrases(fts5_phrase, tsquery_phrase, unordered_tsquery)


def _join_search_terms_with_or(parts: list[str], sign: str) -> str:
    return parts[0] if len(parts) == 1 else f"({sign.join(parts)})"


def _build_like_pattern(word: str) -> str:
    return "%" + _LIKE_SPECIAL.sub(r"\\\1", word) + "%"
