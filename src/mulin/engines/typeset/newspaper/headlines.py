"""Headlines: as large as their space allows, and not broken inside a word, as judged from the issue's own text.

Chinese writes no blanks between words. What belongs together is learned from the texts of the issue: two characters
that meet there again and again, and seldom apart, are a word. A writer's own line ends go before all of this.
"""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Iterable
from dataclasses import dataclass, replace
from functools import cache
from itertools import accumulate, pairwise
from typing import Final

from mulin.engines.typeset.newspaper.copyfit import (
    CLOSING,
    EM,
    HALF,
    HAN,
    LETTER,
    NEVER_FIRST,
    NEVER_LAST,
    CharWidths,
    break_into_lines,
)
from mulin.engines.typeset.newspaper.grid import Grid
from mulin.engines.typeset.newspaper.story import Story

SIZES: Final = {  # points by columns, and in how many lines at most before the print gets smaller
    1: (17, 16, 15),
    2: (25, 23, 21, 19),
    3: (35, 32, 29, 26, 23),
    4: (42, 38, 34, 30, 26),
    5: (50, 46, 42, 38, 34, 30),
}
LINES: Final = {1: 3, 2: 2, 3: 2, 4: 2, 5: 2}
MOST_LINES: Final = 8
LEADING: Final = 1.2
HEADLINE_PADDING: Final = 9  # points above and below
UNFIT: Final = 1_000
DECK: Final = 12.5
SMALL: Final = 8.5
GOOD_LINE_ENDS: Final = frozenset("的了着过吗呢吧")  # after these a line may well end
GOOD_LINE_STARTS: Final = frozenset("把被给让和与在从为向对也都就不没有还又再请您我你他她这那")
WORDS: Final = (  # words that end in one of these
    "现在 正在 存在 所在 实在 好在 反对 针对 面对 绝对 因为 认为 成为 作为 行为 所有 还有 拥有 只有 没有 方向 申请 "
    "邀请 聘请 成就 首都 温和 其他 自从 服从 归还 偿还 不再 也没 都不 从不"
)
BAD_LINE_STARTS: Final = frozenset("的了着过们子儿吗呢吧么")  # these never begin a line
BAD_LINE_ENDS: Final = frozenset("每周第各某本该全不没很最更太一二三四五六七八九十百千两几")  # these never end one
MEASURE_WORDS: Final = frozenset("年月日号户人元个位幢楼次场项条小分天岁张")
FORBIDDEN_BREAK_COST: Final = 10_000
INSIDE_WORD_COST: Final = 400
DOUBTFUL_BREAK_COST: Final = 60


class HeadlineBreakCosts:
    """The costs of breaking a headline between two characters, learned from the issue's texts.

    Examples
    --------
    >>> seams = HeadlineBreakCosts(["停车难，停车位少", "大家谈停车", "车位不够"])
    >>> title = "小区停车有了新办法"
    >>> [seams.compute_break_cost(title, gap) for gap in (3, 2, 6)]
    [400, 60, 20]

    """

    def __init__(self, texts: Iterable[str]) -> None:
        self._single: Counter[str] = Counter()
        self._pairs: Counter[str] = Counter()
        for text in texts:
            self._single.update(text)
            self._pairs.update(map("".join, pairwise(text)))

    def compute_break_cost(self, title: str, gap: int) -> int:
        """Return the cost of breaking a title before the character at index `gap`; lower is better."""
        before = title[gap - 1]
        after = title[gap]
        if after in NEVER_FIRST or before in NEVER_LAST or (LETTER.match(before) and LETTER.match(after)):
            return FORBIDDEN_BREAK_COST
        if before in CLOSING or before.isspace() or after.isspace():
            return 0

        if (
            before + after in WORDS
            or after in BAD_LINE_STARTS
            or before in BAD_LINE_ENDS
            or (LETTER.match(before) and after in MEASURE_WORDS)
        ):
            return INSIDE_WORD_COST

        pair_count = self._pairs[before + after]
        if pair_count > 1 and pair_count * 3 >= min(self._single[before], self._single[after]):
            return INSIDE_WORD_COST

        return (
            20 if before in GOOD_LINE_ENDS or after in GOOD_LINE_STARTS or not HAN.match(after) else DOUBTFUL_BREAK_COST
        )


@dataclass(frozen=True)
class Headline:
    """A laid-out headline: its lines and font size, the subtitle, the byline, and the rows they take together."""

    lines: tuple[str, ...]
    size: int
    deck: tuple[str, ...]
    byline: tuple[str, ...]
    rows: int
    doubtful: bool

    @property
    def height(self) -> float:
        """Return the headline's height in points, without padding."""
        return len(self.lines) * self.size * LEADING + len(self.deck) * DECK * 1.4 + len(self.byline) * SMALL * 1.6


def _compute_chinese_latin_spacing(text: str) -> list[int]:
    """Return the space set before each character: a quarter em between Chinese and a letter or digit."""
    script_changes = (
        any(HAN.match(char) for char in pair) and any(LETTER.match(char) for char in pair) for pair in pairwise(text)
    )
    return [0, *(EM // 4 if changes_script else 0 for changes_script in script_changes)]


def _measure_headline(text: str, widths: CharWidths) -> int:
    return (
        sum(widths[char] for char in text)
        + sum(_compute_chinese_latin_spacing(text))
        - (HALF if text[-1:] in CLOSING and text else 0)
    )


def split_title_lines(title: str) -> tuple[str, ...]:
    """Return a title's lines as the writer typed them."""
    return tuple(line.strip() for line in title.split("\n") if line.strip())


def break_headline_into_lines(
    title: str, room: int, most: int, seams: HeadlineBreakCosts, widths: CharWidths
) -> tuple[int, tuple[str, ...]] | None:
    """Break a title into at most `most` lines of `room` thousandths of an em; return None if it cannot fit.

    Examples
    --------
    >>> break_headline_into_lines("路灯修好了，夜里不再怕", 7000, 2, HeadlineBreakCosts([]), CharWidths())
    (0, ('路灯修好了，', '夜里不再怕'))

    """
    typed_lines = split_title_lines(title)
    if 1 < len(typed_lines) <= most and all(_measure_headline(line, widths) <= room for line in typed_lines):
        return 0, typed_lines

    title = "".join(typed_lines)
    gaps = _compute_chinese_latin_spacing(title)
    offsets = [0, *accumulate(widths[char] + gap for char, gap in zip(title, gaps, strict=False))]
    if offsets[-1] - sum(gaps) - HALF > room * most:
        return None

    def measure_line_width(start: int, end: int) -> int:
        return offsets[end] - offsets[start] - gaps[start] - (HALF if title[end - 1] in CLOSING else 0)

    @cache
    def find_best_line_breaks(start: int, left: int) -> tuple[int, int, tuple[str, ...]] | None:
        if measure_line_width(start, len(title)) <= room:
            return 0, 0, (title[start:].strip(),)

        best = None
        for end in range(start + 1, len(title)) if left > 1 else ():
            if measure_line_width(start, end) > room:
                break
            if rest := find_best_line_breaks(end, left - 1):
                break_cost = seams.compute_break_cost(title, end)
                unevenness = abs(measure_line_width(start, end) - offsets[-1] // most) // 200
                candidate = (
                    rest[0] + break_cost + unevenness,
                    max(break_cost, rest[1]),
                    (title[start:end].strip(), *rest[2]),
                )
                best = candidate if best is None else min(best, candidate)

        return best

    best_breaks = find_best_line_breaks(0, most)
    return None if best_breaks is None else (best_breaks[1], best_breaks[2])


def lay_out_headline(
    story: Story, deck: str, columns: int, *, grid: Grid, seams: HeadlineBreakCosts, widths: CharWidths, modest: int
) -> Headline:
    """Choose the font size and line breaks of a headline over the given number of columns.

    Parameters
    ----------
    story, deck
        The piece, and the line below its title, which may be empty.
    columns
        Over how many columns it stands.
    grid, seams, widths
        The page, where words end, and the widths of the face.
    modest
        How many of the largest sizes a less important piece leaves to the others.

    Returns
    -------
    Head
        With more rows than any page has when the title does not fit this width.

    """
    width = grid.get_span_width(columns)
    sizes = SIZES[columns][min(modest, len(SIZES[columns]) - 2) :]
    tries = [(size, most) for most in range(1, LINES[columns] + 1) for size in sizes]
    tries += [(sizes[-1], most) for most in range(LINES[columns] + 1, MOST_LINES + 1)]
    found = [
        (size, break_headline_into_lines(story.title, int(width * EM / size), most, seams, widths))
        for size, most in tries
    ]
    ways = [(size, *way) for size, way in found if way]
    own = split_title_lines(story.title)
    ways = [way for way in ways if way[2] == own] or ways  # smaller print rather than other line ends than the writer's
    size, seam, broken = next(
        (
            way
            for least in (DOUBTFUL_BREAK_COST, INSIDE_WORD_COST, FORBIDDEN_BREAK_COST + 1)
            for way in ways
            if way[1] < least
        ),
        (sizes[-1], FORBIDDEN_BREAK_COST, ()),
    )
    if not broken:
        return Headline((), size, (), (), UNFIT, doubtful=False)

    below = break_into_lines(deck, int(width / DECK), 0, widths) if deck else ()
    writer = break_into_lines(story.byline, int(width / SMALL), 0, widths) if story.byline else ()
    head = Headline(broken, size, below, writer, 0, doubtful=seam >= DOUBTFUL_BREAK_COST)
    return replace(head, rows=math.ceil((head.height + HEADLINE_PADDING) / grid.pitch - 0.15))
