"""Canonical JSON and hash links, the building blocks of every hash chain in Mulin.

A payload is JSON of null, bool, int, str, list and dict with string keys, nothing else: no floats (two
databases write them differently), no NUL (PostgreSQL refuses it), no lone surrogates (UTF-8 cannot hold them).
"""

from __future__ import annotations

import hashlib
import json
import unicodedata
from typing import Any

GENESIS = "0" * 64
ALPHABET = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"  # base 32 without I, L, O and U, which are easily misread on paper


class NotCanonical(ValueError):  # noqa: N818 - named by what it is
    """The error for a value that has no canonical JSON form."""


def _require_canonical_json_value(value: Any, path: str) -> None:
    if value is None or isinstance(value, bool | int):
        return

    if isinstance(value, str):
        if "\x00" in value:
            raise NotCanonical(f"{path}: NUL")
        try:
            value.encode("utf-8")
        except UnicodeEncodeError as error:
            raise NotCanonical(f"{path}: lone surrogate") from error
        return

    if isinstance(value, list | tuple):
        for index, item in enumerate(value):
            _require_canonical_json_value(item, f"{path}[{index}]")
        return

    if isinstance(value, dict):
        for key, item in value.items():
            if not isinstance(key, str):
                raise NotCanonical(f"{path}: key {key!r} is not a string")
            _require_canonical_json_value(key, f"{path}.key")
            _require_canonical_json_value(item, f"{path}.{key}")
        return

    raise NotCanonical(f"{path}: {type(value).__name__} has no canonical form")


# For values known to be canonical; `to_canonical_json` checks first. Built once: that costs as much as encoding.
encode_json_unchecked = json.JSONEncoder(
    ensure_ascii=False, sort_keys=True, separators=(",", ":"), allow_nan=False
).encode


def to_canonical_json(value: Any) -> str:
    """Serialise a value as canonical JSON, so that equal values always give equal text.

    Raises
    ------
    NotCanonical
        For floats, NUL, lone surrogates, keys that are not strings, and any other type.

    Examples
    --------
    >>> to_canonical_json({"b": [1, None, True], "a": "睦邻"})
    '{"a":"睦邻","b":[1,null,true]}'
    >>> to_canonical_json({"share": 0.5})
    Traceback (most recent call last):
    mulin.canon.NotCanonical: $.share: float has no canonical form
    """
    _require_canonical_json_value(value, "$")
    return encode_json_unchecked(value)


def compute_chain_hash(previous: str, body: str) -> str:
    """Return the hexadecimal SHA-256 that links a body to the previous hash in a chain.

    Examples
    --------
    >>> compute_chain_hash(GENESIS, "{}")[:16]
    '5649d09ed68c1715'
    """
    return hashlib.sha256(f"{previous}\n{body}".encode()).hexdigest()


def compute_check_code(text: str, length: int = 12, group: int = 4) -> str:
    """Return a short code derived from a text's hash, in groups of base 32 characters, for printing on paper.

    Examples
    --------
    >>> compute_check_code("2026-11-24")
    'MGSW-HEM3-20E7'
    """
    # Each character stands for five bits, taken from the start of the hash's 256.
    whole_hash = int.from_bytes(hashlib.sha256(text.encode()).digest(), "big")
    leading_bits = whole_hash >> (256 - 5 * length)
    digits = [(leading_bits >> (5 * position)) & 0b11111 for position in reversed(range(length))]
    characters = "".join(ALPHABET[digit] for digit in digits)
    return "-".join(characters[start : start + group] for start in range(0, length, group))


def normalize_typed_code(typed: str) -> str:
    """Normalise a code typed from paper, ignoring case, width, spaces, punctuation and look-alike letters.

    Examples
    --------
    >>> normalize_typed_code(" mgsw hem3-20e7")
    'MGSWHEM320E7'
    >>> normalize_typed_code("OIl-U")
    '011V'
    >>> normalize_typed_code("ＭＧＳＷ－ＨＥＭ３－２０Ｅ７。")
    'MGSWHEM320E7'
    """
    characters = "".join(
        character
        for character in unicodedata.normalize("NFKC", typed).upper()
        if character.isascii() and character.isalnum()
    )
    return characters.translate(str.maketrans("OILU", "011V"))


def convert_lists_to_tuples(value: Any) -> Any:
    """Return a value read from JSON with its lists, nested ones too, as tuples."""
    if isinstance(value, list):
        return tuple(convert_lists_to_tuples(element) for element in value)
    return value
