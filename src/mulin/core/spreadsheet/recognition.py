"""Recognising a column by its values, and the rule for when a reading of a column is sure."""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterable, Mapping
from itertools import islice

from mulin.core.parsing.identity_numbers import parse_identity_number
from mulin.core.parsing.phones import find_mainland_mobile
from mulin.core.places.normalization import build_name_key
from mulin.core.refusals import Refusal
from mulin.core.spreadsheet.import_field import EMPTY_WORDS
from mulin.core.spreadsheet.vocabulary import normalize_heading

ValueTest = Callable[[str], bool]

_SAMPLE_SIZE = 200
_LANDLINE = re.compile(r"\(?0\d{2,3}[-) ]*\d{7,8}")  # without its area code it might be any number
_LIST_SEPARATOR = re.compile(r"[、,，;；/|+\s]+")


def build_parser_test(parse: Callable[[str], object]) -> ValueTest:
    """Return a test of whether a parser, such as `Fact.parse`, reads a value without refusing it."""

    def is_readable(text: str) -> bool:
        try:
            parse(text)
        except Refusal:
            return False
        return True

    return is_readable


def build_name_test(names: Iterable[str]) -> ValueTest:
    """Return a test of whether a value is or lists one of the names, such as the installation's places or tags."""
    keys = set(map(build_name_key, names)) - {""}
    return lambda text: not keys.isdisjoint(map(build_name_key, [text, *_LIST_SEPARATOR.split(text)]))


is_identity_number = build_parser_test(parse_identity_number)


def is_telephone(text: str) -> bool:
    """Return whether a value can only be a telephone number: a mobile one, or a landline with its area code."""
    return bool(_LANDLINE.fullmatch(text) or find_mainland_mobile(text))


def _sample_values(values: Iterable[str]) -> list[str]:
    texts = (value.strip() for value in values)
    return list(islice((text for text in texts if text and text.lower() not in EMPTY_WORDS), _SAMPLE_SIZE))


def recognize_values(values: Iterable[str], tests: Mapping[str, ValueTest]) -> str | None:
    """Return the key of the test that most of a column's values pass, the best if several, or None.

    The result is only ever a proposal, because values do not say whose they are.
    """
    sample = _sample_values(values)
    counts = {key: sum(map(test, sample)) for key, test in tests.items()}
    fitting_keys = [key for key, count in counts.items() if 2 * count > len(sample)]
    return max(fitting_keys, key=counts.__getitem__, default=None)


def is_sure_reading(
    heading: str,
    known_headings: Collection[str],
    values: Iterable[str] = (),
    fits: ValueTest | None = None,
    *,
    remembered: bool = False,
) -> bool:
    """Return whether a column's heading is known or remembered for a meaning, and its values fit that meaning.

    Half of the values must fit, so that a few typing errors stay errors of their rows. An empty column fits.
    """
    if not remembered and normalize_heading(heading) not in map(normalize_heading, known_headings):
        return False

    sample = _sample_values(values)
    return fits is None or 2 * sum(map(fits, sample)) >= len(sample)
