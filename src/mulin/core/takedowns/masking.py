"""Replacing words by placeholders, and placeholders by words, in texts and in JSON; no database."""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from typing import Any

from mulin import canon

Rewrite = Callable[[str], str]

PLACEHOLDER = re.compile(r"〔已隐去\d+(?:-\d+)?〕")  # 〔已隐去17〕 or 〔已隐去17-2〕
DIGEST = re.compile(r"[0-9a-f]{64}")
SHORTEST_EXCERPT = 8  # characters by which the shortened copy of a text is recognised
SHORTEST_CLAUSE = 4  # a shorter one, say 已修好, may be anybody's
ELLIPSES = ("…", "...")

_CLAUSE_END = re.compile(r"[，。；：！？,;!?\n]")
_ISO_TIME = re.compile(r"\d{4}-\d\d-\d\d([T ][\d:.+Z-]+)?")
_LONG_NUMBER = re.compile(r"\+?\d[\d -]{5,20}[\dXx]")  # a telephone or an ID number
# A lower-case code, a register number, a place path, or references such as `login:<uuid>`.
_CODE = re.compile(r"[a-z0-9_.:+-]+|[A-Z0-9]+(-[A-Z0-9]+)+|([\w-]+/)+|(\w+:[0-9a-f-]{36} ?)+", re.ASCII)
# Payload keys that say who answers for something and under which rules.
_FIXED_KEY = re.compile(r".+_name|unit|procedure|terms|seal")


def format_placeholder(number: int, spelling: int = 1) -> str:
    """Return what stands in place of hidden words; `number` is the take-down's.

    Restoring must put back exactly what stood there, so each different string that one take-down hides, such as
    "138 0013 8000" and "13800138000", has its own placeholder. `spelling` counts these strings from 1.

    >>> format_placeholder(17), format_placeholder(17, 2)
    ('〔已隐去17〕', '〔已隐去17-2〕')
    """
    return f"〔已隐去{number}〕" if spelling == 1 else f"〔已隐去{number}-{spelling}〕"


def list_takedown_numbers(text: str) -> set[int]:
    """Return the numbers of the take-downs whose placeholders stand in a text.

    >>> list_takedown_numbers("〔已隐去17〕说〔已隐去17-2〕")
    {17}
    """
    return {int(number) for number in re.findall(r"〔已隐去(\d{1,9})[-〕]", text)}


def list_own_clauses(texts: Iterable[str], other_texts: Collection[str]) -> list[str]:
    """Return the clauses of texts that stand in none of the others.

    >>> list_own_clauses(["已联系闻秀菊，楼道灯坏了，已修"], ["3幢楼道灯坏了"])
    ['已联系闻秀菊']
    """
    clauses = (clause.strip() for text in texts for clause in _CLAUSE_END.split(text))
    return [
        clause
        for clause in clauses
        if len(clause) >= SHORTEST_CLAUSE and not any(clause in other for other in other_texts)
    ]


def is_typed_text(value: str) -> bool:
    """Return whether a stored string is something a person wrote, and not a code, a date or a reference.

    >>> [is_typed_text(value) for value in ("灯不亮", "13800138000", "solved", "2026-11-24", "GH-2026-0001-7")]
    [True, True, False, False, False]
    """
    if not value.strip() or _ISO_TIME.fullmatch(value):
        return False
    if _LONG_NUMBER.fullmatch(value):  # a phone or ID number would pass for a code
        return True
    return not _CODE.fullmatch(value)


def _parse_json_container(value: str) -> list[Any] | dict[str, Any] | None:
    """Return the list or object that a string holds as JSON, as an article's blocks do, or None."""
    if not value.startswith(("[", "{")):
        return None
    try:
        container: list[Any] | dict[str, Any] = json.loads(value)
        canon.to_canonical_json(container)  # raises for what could not be written back
    except ValueError, RecursionError:
        return None
    return container


def iter_typed_texts(value: Any, fixed_keys: Collection[str] = ()) -> Iterator[str]:
    """Yield the typed texts in a string or a JSON value, leaving out what may never be hidden."""
    # Walk the value exactly as a rewrite would, with one that only collects the texts.
    texts: list[str] = []

    def collect_text(text: str) -> str:
        texts.append(text)
        return text

    rewrite_value(value, collect_text, fixed_keys=fixed_keys)
    yield from texts


def rewrite_value(
    value: Any, rewrite: Rewrite, *, digests: Mapping[str, str] | None = None, fixed_keys: Collection[str] = ()
) -> Any:
    """Return a string or JSON value with its typed texts rewritten and the given digests exchanged.

    An entry may hold the hash of a public text, which no longer fits once the text is rewritten. `digests` maps each
    such old hash to the new one. `fixed_keys` are keys of the outermost object whose values stay as they are; keys that
    match `_FIXED_KEY` stay at any depth.

    Numbers, truth values, dates and codes are never touched: that is why no verdict, deadline or count can be hidden.

    >>> rewrite_value({"text": "闻秀菊说好", "to_name": "闻秀菊", "yes": 2}, lambda text: text[3:])
    {'text': '说好', 'to_name': '闻秀菊', 'yes': 2}
    """
    if isinstance(value, dict):
        rewritten = dict(value)
        for key, child in value.items():
            if key not in fixed_keys and not _FIXED_KEY.fullmatch(key):
                rewritten[key] = rewrite_value(child, rewrite, digests=digests)
        return rewritten
    if isinstance(value, list):
        return [rewrite_value(child, rewrite, digests=digests) for child in value]
    if not isinstance(value, str):
        return value

    if digests and value in digests:
        return digests[value]
    container = _parse_json_container(value)
    if container is not None:
        rewritten_container = rewrite_value(container, rewrite, digests=digests)
        return value if rewritten_container == container else canon.to_canonical_json(rewritten_container)
    return rewrite(value) if is_typed_text(value) else value


def differs_only_in_text(written: Any, shown: Any) -> bool:
    """Return whether two JSON values differ only as a take-down may make them: in digests and by placeholders.

    `written` is an entry's payload as it was first stored, and `shown` is the version that is displayed in its place.

    >>> differs_only_in_text({"text": "闻秀菊", "yes": 2}, {"text": "〔已隐去1〕", "yes": 2})
    True
    >>> differs_only_in_text({"outcome": "unjudged"}, {"outcome": "solved"})
    False
    """
    if isinstance(written, dict) and isinstance(shown, dict):
        return written.keys() == shown.keys() and all(differs_only_in_text(written[key], shown[key]) for key in written)
    if isinstance(written, list) and isinstance(shown, list):
        return len(written) == len(shown) and all(map(differs_only_in_text, written, shown, strict=True))

    if isinstance(written, str) and isinstance(shown, str) and written != shown:
        if DIGEST.fullmatch(written):
            return bool(DIGEST.fullmatch(shown))
        # After a take-down the placeholder is in `shown`. It is in `written` if the entry quoted a text while words in
        # it were hidden, and those words have been restored since.
        has_placeholder = bool(PLACEHOLDER.search(written + shown))
        return is_typed_text(written) and has_placeholder

    return bool(written == shown)


def restore_words(text: str, words_by_placeholder: Mapping[str, str]) -> str:
    """Return a text with the given placeholders replaced by their words."""
    return PLACEHOLDER.sub(lambda match: words_by_placeholder.get(match[0], match[0]), text)


def _build_words_pattern(words: str) -> str:
    """Return a pattern for words however they are spaced; 138 0013 8000 is also found as 138-0013-8000."""
    if _LONG_NUMBER.fullmatch(words):
        return r"[\s-]*".join(re.escape(character) for character in words if character not in " -")
    return r"\s*".join(re.escape(character) for character in words if not character.isspace())


class Masker:
    """The replacement of one take-down's words by placeholders, which it records so that they can be restored.

    `words` are hidden wherever they occur, `whole_texts` only where they are the whole value.

    `limits` maps a text to the smallest `max_length` of the columns that hold it. It is keyed by the text, because a
    text must be masked alike wherever it is stored.
    """

    def __init__(
        self, number: int, *, words: Sequence[str], whole_texts: Collection[str] = (), limits: Mapping[str, int]
    ) -> None:
        self.number = number
        self.words = sorted(words, key=len, reverse=True)
        self.whole_texts = whole_texts
        self.limits = limits
        self.placeholders: dict[str, str] = {}  # by the words that each has replaced
        self._masked_texts: dict[str, str] = {}
        patterns = [f"(?:{_build_words_pattern(words)})" for words in self.words]
        any_words = "|".join(patterns) if patterns else "(?!)"  # (?!) never matches
        # An earlier placeholder is matched too, only so that the search does not look inside it.
        self._pattern = re.compile(f"(?P<words>{any_words})|{PLACEHOLDER.pattern}", re.IGNORECASE)

    @property
    def words_by_placeholder(self) -> dict[str, str]:
        """Return the words that were replaced so far, by placeholder."""
        return {placeholder: words for words, placeholder in self.placeholders.items()}

    def extend(self, words: Sequence[str]) -> Masker:
        """Return a masker for more words, whose placeholders are recorded with those of this one."""
        extended = Masker(self.number, words=[*self.words, *words], whole_texts=self.whole_texts, limits=self.limits)
        extended.placeholders = self.placeholders
        return extended

    def replace_words_by(self, text: str, mark: str) -> str:
        """Return a text with one given mark wherever the words stand; nothing is recorded."""
        for start, end in reversed(self.find_spans(text)):
            text = text[:start] + mark + text[end:]
        return text

    def find_spans(self, text: str) -> list[tuple[int, int]]:
        """Return where the words stand in a text, in order and without overlap; a shortened copy counts too."""
        if text in self.whole_texts:
            return [(0, len(text))]

        spans = [match.span() for match in self._pattern.finditer(text) if match["words"]]
        for words in self.words:
            spans += _find_shortened_copies(text, words)
        return _join_overlapping_spans(spans)

    def mask(self, text: str) -> str:
        """Return a text with placeholders for the words; equal texts stay equal, as a row and its entry must."""
        if text not in self._masked_texts:
            self._masked_texts[text] = self._replace_words(text)
        return self._masked_texts[text]

    def _widen_spans_to_fit_column(self, text: str, spans: list[tuple[int, int]]) -> list[tuple[int, int]]:
        """Return the spans to hide, widened if the masked text would otherwise exceed its column's `max_length`.

        Masking can make a text longer: 张三 has 2 characters and 〔已隐去17〕 has 7. If each span is widened to the
        length of a placeholder, the placeholder replaces as many characters as it adds.
        """
        if text not in self.limits:
            return spans

        # At worst, every span gets a new placeholder, and the last of those is the longest.
        longest_placeholder = format_placeholder(self.number, len(self.placeholders) + len(spans))
        added_length = len(spans) * len(longest_placeholder)
        removed_length = sum(end - start for start, end in spans)
        if len(text) + added_length - removed_length <= self.limits[text]:
            return spans

        return _join_overlapping_spans([_widen_span(text, span, len(longest_placeholder)) for span in spans])

    def _replace_words(self, text: str) -> str:
        spans = self.find_spans(text)
        if not spans:
            return text

        spans = self._widen_spans_to_fit_column(text, spans)

        parts = []
        position = 0
        for start, end in spans:
            next_placeholder = format_placeholder(self.number, len(self.placeholders) + 1)
            placeholder = self.placeholders.setdefault(text[start:end], next_placeholder)
            parts += [text[position:start], placeholder]
            position = end
        return "".join([*parts, text[position:]])


def _find_shortened_copies(text: str, words: str) -> Iterator[tuple[int, int]]:
    """Yield the spans where a text holds the beginning of long words and then ends or has an ellipsis."""
    if len(words) <= SHORTEST_EXCERPT:
        return

    for match in re.finditer(re.escape(words[:SHORTEST_EXCERPT]), text):
        start = match.start()
        end = match.end()
        latest_end = min(len(text), start + len(words))
        # Extend the match for as long as the text goes on like the words.
        while end < latest_end and text[end] == words[end - start]:
            end += 1
        if end == len(text) or text.startswith(ELLIPSES, end):
            yield start, end


def _widen_span(text: str, span: tuple[int, int], length: int) -> tuple[int, int]:
    """Return a span of at least the given length around another, never cutting an earlier placeholder in two."""
    span_start, span_end = span
    # Widen it to the right first, and to the left only as far as the end of the text forces. For example, in a text of
    # 10 characters and with a length of 7, (1, 3) becomes (1, 8), and (6, 8) becomes (3, 10).
    end = min(len(text), max(span_end, span_start + length))
    start = max(0, min(span_start, end - length))

    for match in PLACEHOLDER.finditer(text):
        if match.start() < end and match.end() > start:
            start = min(start, match.start())
            end = max(end, match.end())
    return start, end


def _join_overlapping_spans(spans: list[tuple[int, int]]) -> list[tuple[int, int]]:
    if not spans:
        return []

    first_span, *later_spans = sorted(spans)
    joined_spans = [first_span]
    for start, end in later_spans:
        previous_start, previous_end = joined_spans[-1]
        if start < previous_end:
            joined_spans[-1] = (previous_start, max(end, previous_end))
        else:
            joined_spans.append((start, end))
    return joined_spans
