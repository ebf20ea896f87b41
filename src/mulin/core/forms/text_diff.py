"""A readable diff of two texts: line by line, and within a line phrase by phrase."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from difflib import SequenceMatcher

# A phrase with the punctuation after it, such as "灯坏了，"; or punctuation alone, at the start of a line.
PHRASE = re.compile(r"[^，。！？；：、\s]+[，。！？；：、\s]*|[，。！？；：、\s]+")
MIN_LINE_SIMILARITY = 0.4  # less similar lines are shown one after the other, not merged


@dataclass(frozen=True)
class DiffSegment:
    """A run of words in a diff, marked `same`, `gone` or `new`."""

    kind: str
    text: str


@dataclass(frozen=True)
class DiffLine:
    """One line of a diff, made of segments."""

    pieces: tuple[DiffSegment, ...]

    @property
    def same(self) -> bool:
        """Return whether the line is unchanged."""
        return all(piece.kind == "same" for piece in self.pieces)


def _diff_phrases(before: str, after: str) -> DiffLine | None:
    """Diff two lines phrase by phrase; return None if they are too different to pair."""
    old_phrases = PHRASE.findall(before)
    new_phrases = PHRASE.findall(after)
    matcher = SequenceMatcher(None, old_phrases, new_phrases, autojunk=False)
    if matcher.ratio() < MIN_LINE_SIMILARITY:
        return None

    pieces = []
    for operation, old_start, old_end, new_start, new_end in matcher.get_opcodes():
        old_text = "".join(old_phrases[old_start:old_end])
        if operation == "equal":
            pieces.append(DiffSegment("same", old_text))
            continue

        if old_start < old_end:
            pieces.append(DiffSegment("gone", old_text))
        if new_start < new_end:
            pieces.append(DiffSegment("new", "".join(new_phrases[new_start:new_end])))

    return DiffLine(tuple(pieces))


def _build_whole_line_diffs(kind: str, lines: Sequence[str]) -> Iterator[DiffLine]:
    yield from (DiffLine((DiffSegment(kind, line),)) for line in lines)


def diff_texts(before: str, after: str) -> list[DiffLine]:
    """Return the lines of both texts as a diff, with removed lines in their old position.

    >>> lines = diff_texts("灯坏了两个月，换好了。", "灯坏了三个月，换好了。")
    >>> [[(piece.kind, piece.text) for piece in line.pieces] for line in lines]
    [[('gone', '灯坏了两个月，'), ('new', '灯坏了三个月，'), ('same', '换好了。')]]
    """
    old_lines = before.splitlines()
    new_lines = after.splitlines()
    matcher = SequenceMatcher(None, old_lines, new_lines, autojunk=False)

    lines: list[DiffLine] = []
    for operation, old_start, old_end, new_start, new_end in matcher.get_opcodes():
        old_block = old_lines[old_start:old_end]
        new_block = new_lines[new_start:new_end]
        if operation == "equal":
            lines += _build_whole_line_diffs("same", old_block)
            continue

        for old_line, new_line in zip(old_block, new_block, strict=False):
            merged_line = _diff_phrases(old_line, new_line)
            if merged_line:
                lines.append(merged_line)
            else:
                lines += _build_whole_line_diffs("gone", [old_line])
                lines += _build_whole_line_diffs("new", [new_line])

        paired_count = min(len(old_block), len(new_block))
        lines += _build_whole_line_diffs("gone", old_block[paired_count:])
        lines += _build_whole_line_diffs("new", new_block[paired_count:])

    return lines
