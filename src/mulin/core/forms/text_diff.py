"""A readable diff of two texts: line by line, and within a line phrase by phrase."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from difflib import SequenceMatcher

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
    for what, i, j, k, n in matcher.get_opcodes():
        if what == "equal":
            pieces.append(DiffSegment("same", "".join(old_phrases[i:j])))
            continue
        pieces += [DiffSegment("gone", "".join(old_phrases[i:j]))] if i < j else []
        pieces += [DiffSegment("new", "".join(new_phrases[k:n]))] if k < n else []

    return DiffLine(tuple(pieces))


def _build_whole_line_diffs(kind: str, lines: Sequence[str]) -> Iterator[DiffLine]:
    yield from (DiffLine((DiffSegment(kind, line),)) for line in lines)


def diff_texts(before: str, after: str) -> list[DiffLine]:
    """Return the lines of both texts as a diff, with removed lines in their old position.

    >>> lines = diff_texts("灯坏了两个月，换好了。", "灯坏了三个月，换好了。")
    >>> [[(piece.kind, piece.text) for piece in line.pieces] for line in lines]
    [[('gone', '灯坏了两个月，'), ('new', '灯坏了三个月，'), ('same', '换好了。')]]
    """
    old = before.splitlines()
    new = after.splitlines()
    lines: list[DiffLine] = []
    for what, i, j, k, n in SequenceMatcher(None, old, new, autojunk=False).get_opcodes():
        if what == "equal":
            lines += _build_whole_line_diffs("same", old[i:j])
            continue

        paired = min(j - i, n - k)
        for offset in range(paired):
            line = _diff_phrases(old[i + offset], new[k + offset])
            lines += (
                [line]
                if line
                else [
                    *_build_whole_line_diffs("gone", [old[i + offset]]),
                    *_build_whole_line_diffs("new", [new[k + offset]]),
                ]
            )

        lines += [
            *_build_whole_line_diffs("gone", old[i + paired : j]),
            *_build_whole_line_diffs("new", new[k + paired : n]),
        ]

    return lines
