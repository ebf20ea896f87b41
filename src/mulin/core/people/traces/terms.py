"""Recognising one person's names, telephone and identity numbers in a text, however they are typed; no database."""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Collection, Iterable
from typing import Any
from urllib.parse import parse_qsl, urlencode

from mulin.core.parsing.phones import extract_phone_digits

Span = tuple[int, int]

ERASED_MARK = "（已删除）"
SHORTEST_NUMBER = 7  # digits; a shorter one is a service's or an extension
EXCERPT_MARGIN = 12  # characters on each side
_NAME_GAP = r"[ \t\u3000\u00a0\u200b·•・.]{0,3}"
_NUMBER_GAP = r"[ \u3000\u00a0.()（）－—–-]{0,3}"
_WRITTEN_NUMBER = re.compile(r"[+(]?\d[\d ()-]*")
_AREA_CODE = re.compile(r"^0(?:10|2\d|\d{3})")
_LONG_NUMBER = re.compile(rf"\d(?:{_NUMBER_GAP}\d){{6,}}")
_FULL_WIDTH_DIGITS = "０１２３４５６７８９"
_IDENTITY_GAP = r"[\s\u200b-\u200f\ufeff.,，、·/／_()（）－—–-]{0,3}"
_CHECK_LETTER = "[XxＸｘ×Хх]"  # the last two are Cyrillic
_MASK = r"[*＊#●•×Xx]{2,}"
_ENCODED_QUERY = re.compile(r"(?=.*%)[\w.~%+-]+=[\w.~%+=&*-]*", re.ASCII)


def _build_name_pattern(name: str) -> str:
    letters = [re.escape(letter) for letter in re.sub(_NAME_GAP, "", name)]
    pattern = _NAME_GAP.join(letters)
    if len(letters) == 1:  # a bare surname stands in countless words
        return f"^{pattern}$"
    if name.isascii():
        return f"(?i:(?<![a-z0-9_]){pattern}(?![a-z0-9_]))"
    return pattern


def _build_digits_pattern(digits: str, gap: str = _NUMBER_GAP) -> str:
    return gap.join(f"[{int(digit)}{_FULL_WIDTH_DIGITS[int(digit)]}]" for digit in digits)


def _build_number_pattern(digits: str) -> str:
    local_digits = _AREA_CODE.sub("", digits)
    area_code = digits.removesuffix(local_digits)
    if area_code:
        prefix = _build_digits_pattern(area_code)
    elif digits.startswith("1"):
        prefix = r"(?:\+|00)?86"
    else:
        prefix = r"0\d{2,3}"
    return rf"(?<!\d)(?:{prefix}{_NUMBER_GAP})?{_build_digits_pattern(local_digits)}(?!\d)"


def _build_identity_pattern(number: str) -> str:
    """Match an identity number with any check character or none, and its old form of 15 digits."""
    digits = _build_digits_pattern(number[:17], _IDENTITY_GAP)
    own_check = _CHECK_LETTER if number.endswith("X") else _build_digits_pattern(number[17])
    pattern = rf"{digits}(?:{_IDENTITY_GAP}{own_check}|\d|{_CHECK_LETTER})?"
    if number[6:8] != "19":
        return pattern

    old_digits = _build_digits_pattern(number[:6] + number[8:17], _IDENTITY_GAP)
    return rf"{pattern}|(?<!\d){old_digits}(?!\d)"


def _build_partial_identity_pattern(number: str) -> str:
    """Match an identity number that has lost its end in a spreadsheet, or whose birth date or end is masked."""
    area = _build_digits_pattern(number[:6], _IDENTITY_GAP)
    start = _build_digits_pattern(number[:14], _IDENTITY_GAP)
    ending = f"(?i:{number[14:]})"
    rounded = rf"{start}(?:\d000|\d[Ee]\+?17)"
    return rf"(?<!\d)(?:{rounded}|{start} ?{_MASK}|{area} ?{_MASK} ?{ending})(?!\d)"


def _compile_alternatives(patterns: Iterable[str]) -> re.Pattern[str]:
    longest_first = sorted(filter(None, patterns), key=len, reverse=True)
    return re.compile("|".join(longest_first) or "(?!)", re.MULTILINE)  # (?!) never matches


def _rewrite_query(query: str, rewrite: Callable[[str], str]) -> str:
    pairs = parse_qsl(query, keep_blank_values=True)
    # A filter that lost its value would select everybody.
    rewritten = [(key, text and (rewrite(text) or ERASED_MARK)) for key, text in pairs]
    return query if rewritten == pairs else urlencode(rewritten)


def rewrite_texts(value: Any, rewrite: Callable[[str], str]) -> Any:
    """Return a column's value with each text in it rewritten; JSON stays JSON, and a list's filters stay a query."""
    if isinstance(value, dict):
        return {rewrite(key): rewrite_texts(child, rewrite) for key, child in value.items()}
    if isinstance(value, list):
        return [rewrite_texts(child, rewrite) for child in value]
    return _rewrite_string(value, rewrite) if isinstance(value, str) else value


def _rewrite_string(value: str, rewrite: Callable[[str], str]) -> str:
    if _ENCODED_QUERY.fullmatch(value):
        return _rewrite_query(value, rewrite)
    if not value.startswith(("[", "{")):
        return rewrite(value)

    try:
        container = json.loads(value)
    except ValueError, RecursionError:
        return rewrite(value)
    rewritten = rewrite_texts(container, rewrite)
    return value if rewritten == container else json.dumps(rewritten, ensure_ascii=False, separators=(",", ":"))


def list_texts(value: Any) -> list[str]:
    """Return the texts in a column's value."""
    texts = []

    def collect_text(text: str) -> str:
        texts.append(text)
        return text

    rewrite_texts(value, collect_text)
    return texts


class SearchTerms:
    """A person's names and numbers. `longer_names` are other people's that contain one of the names.

    >>> SearchTerms(["王芳"], ["13800001234"], ["王芳芳"]).erase("王芳芳找王 芳，138 0000 1234")
    '王芳芳找（已删除），（已删除）'
    """

    def __init__(
        self,
        names: Iterable[str],
        phones: Iterable[str],
        longer_names: Iterable[str] = (),
        identity_numbers: Collection[str] = (),
    ) -> None:
        self.knows_identity_number = bool(identity_numbers)
        self._identities = _compile_alternatives(map(_build_identity_pattern, identity_numbers))
        self._partial_identities = _compile_alternatives(map(_build_partial_identity_pattern, identity_numbers))

        numbers = {extract_phone_digits(number) for phone in phones for number in _WRITTEN_NUMBER.findall(phone)}
        numbers = {digits for digits in numbers if len(digits) >= SHORTEST_NUMBER}
        self._names = _compile_alternatives(map(_build_name_pattern, filter(None, names)))
        self._longer_names = _compile_alternatives(map(_build_name_pattern, longer_names))
        self._numbers = _compile_alternatives(map(_build_number_pattern, numbers))
        self._number_ends = _compile_alternatives(
            _build_digits_pattern(digits[-SHORTEST_NUMBER:]) for digits in numbers
        )

    def occur_in(self, text: str) -> bool:
        """Return whether a text has a name or a number, be it inside a longer name."""
        return bool(self._names.search(text) or self.find_numbers(text) or self._find_identity_numbers(text))

    def is_name(self, text: str) -> bool:
        """Return whether a text is one of the names and nothing else."""
        return self._names.fullmatch(text) is not None

    def find_names(self, text: str) -> list[Span]:
        """Return where the names stand, except inside the longer names."""
        masked_text = self._longer_names.sub(lambda match: "\0" * len(match[0]), text)
        return [match.span() for match in self._names.finditer(masked_text)]

    def find_numbers(self, text: str) -> list[Span]:
        """Return where the telephone numbers stand, except inside longer runs of digits."""
        if not self._number_ends.search(text):  # much faster, and asked of every row
            return []
        return [match.span() for match in self._numbers.finditer(text)]

    def has_whole_identity_number(self, text: str) -> bool:
        """Return whether a text has so much of the identity number that it can be nobody else's."""
        return self._identities.search(text) is not None

    def _find_identity_numbers(self, text: str) -> list[Span]:
        if not self.knows_identity_number:
            return []
        return [
            match.span() for pattern in (self._identities, self._partial_identities) for match in pattern.finditer(text)
        ]

    def find_spans(self, text: str) -> list[Span]:
        """Return where the names and numbers stand, in order and without overlap."""
        spans: list[Span] = []
        for start, end in sorted(self.find_names(text) + self.find_numbers(text) + self._find_identity_numbers(text)):
            if spans and start < spans[-1][1]:
                earlier_start, earlier_end = spans.pop()
                spans.append((earlier_start, max(earlier_end, end)))
            else:
                spans.append((start, end))
        return spans

    def erase(self, text: str, mark: str = ERASED_MARK) -> str:
        """Return a text with a mark for each name and number; of a bare number nothing is left to dial."""
        if self._numbers.fullmatch(text.strip()):
            return ""
        for start, end in reversed(self.find_spans(text)):
            text = text[:start] + mark + text[end:]
        return text

    def quote(self, text: str) -> str:
        """Return the words around each name and number, with all but the end of any long number masked.

        >>> SearchTerms(["王芳"], []).quote("王芳 13900005678")
        '王芳 *******5678'
        """
        masked_text = _LONG_NUMBER.sub(lambda match: match[0][-4:].rjust(len(match[0]), "*"), text)
        excerpt = ""
        quoted_until = 0
        for start, end in self.find_spans(text):
            quote_from = max(start - EXCERPT_MARGIN, quoted_until)
            if quote_from > quoted_until:
                excerpt += "…"
            quoted_until = end + EXCERPT_MARGIN
            excerpt += masked_text[quote_from:quoted_until]
        return f"{excerpt}…" if quoted_until < len(text) else excerpt
