"""Headlines: as large as their space allows, and not broken inside a word, as judged from the issue's own text.

Chinese has no spaces between words, so words are learned from the texts of the issue: two characters that often
occur together, and seldom apart, are a word. Line breaks typed by the writer take precedence.
"""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from functools import cache
from itertools import accumulate, pairwise
from typing import Final, NamedTuple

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

SIZES: Final = {  # by the number of columns: the font sizes in points, largest first
    1: (17, 16, 15),
    2: (25, 23, 21, 19),
    3: (35, 32, 29, 26, 23),
    4: (42, 38, 34, 30, 26),
    5: (50, 46, 42, 38, 34, 30),
}
LINES: Final = {1: 3, 2: 2, 3: 2, 4: 2, 5: 2}  # by the number of columns: the most lines that a headline usually has
MOST_LINES: Final = 8
LEADING: Final = 1.2
HEADLINE_PADDING: Final = 9  # points above and below
UNFIT: Final = 1_000
DECK: Final = 12.5
SMALL: Final = 8.5
_SMALLEST_SIZE: Final = 13
_SMALLEST_DECK: Final = 9
GOOD_LINE_ENDS: Final = frozenset("的了着过吗呢吧")  # after these a line may well end
GOOD_LINE_STARTS: Final = frozenset("把被给让和与在从为向对也都就不没有还又再请您我你他她这那")
# Words of two characters that must not be split, although the second is in `GOOD_LINE_STARTS`. For example, a line
# may well begin with 在, but not with the 在 of 现在. The spaces keep a substring test from matching across two words.
WORDS: Final = (
    "现在 正在 存在 所在 实在 好在 反对 针对 面对 绝对 因为 认为 成为 作为 行为 所有 还有 拥有 只有 没有 方向 申请 "
    "邀请 聘请 成就 首都 温和 其他 自从 服从 归还 偿还 不再 也没 都不 从不"
)
BAD_LINE_STARTS: Final = frozenset("的了着过们子儿吗呢吧么")  # these never begin a line
BAD_LINE_ENDS: Final = frozenset("每周第各某本该全不没很最更太一二三四五六七八九十百千两几")  # these never end one
MEASURE_WORDS: Final = frozenset("年月日号户人元个位幢楼次场项条小分天岁张")
FORBIDDEN_BREAK_COST: Final = 10_000
INSIDE_WORD_COST: Final = 400
DOUBTFUL_BREAK_COST: Final = 60
_GOOD_BREAK_COST: Final = 20
_UNEVENNESS_PER_COST: Final = 200  # thousandths of an em by which a line may differ from the mean for a cost of 1
_ROW_OVERHANG: Final = 0.15  # of a row, by which a headline may exceed its rows


class HeadlineBreakCosts:
    """The costs of breaking a headline between two characters, learned from the issue's texts.

    Examples
    --------
    >>> seams = HeadlineBreakCosts(["停车难，停车位少", "大家谈停车", "车位不够"])
    >>> title = "小区停车有了新办法"
    >>> seams.compute_break_cost(title, 3)  # 小区停 | 车: the texts have taught that 停车 is a word
    400
    >>> seams.compute_break_cost(title, 2)  # 小区 | 停车: nothing is known about this place
    60
    >>> seams.compute_break_cost(title, 6)  # 有了 | 新办法: 了 is a good end of a line
    20

    """

    def __init__(self, texts: Iterable[str]) -> None:
        self._single: Counter[str] = Counter()  # how often each character occurs
        self._pairs: Counter[str] = Counter()  # how often each two characters occur side by side
        for text in texts:
            self._single.update(text)
            self._pairs.update(map("".join, pairwise(text)))

    def compute_break_cost(self, title: str, gap: int) -> int:
        """Return the cost of breaking a title before the character at index `gap`; lower is better."""
        before = title[gap - 1]
        after = title[gap]
        splits_latin_word = LETTER.match(before) and LETTER.match(after)
        if after in NEVER_FIRST or before in NEVER_LAST or splits_latin_word:
            return FORBIDDEN_BREAK_COST
        if before in CLOSING or before.isspace() or after.isspace():
            return 0

        splits_listed_word = before + after in WORDS
        splits_quantity = (LETTER.match(before) and after in MEASURE_WORDS) or (before in "年月" and after.isdigit())
        if splits_listed_word or splits_quantity or after in BAD_LINE_STARTS or before in BAD_LINE_ENDS:
            return INSIDE_WORD_COST

        # A repeated pair is a word if it accounts for a third of its rarer character's occurrences.
        pair_count = self._pairs[before + after]
        if pair_count > 1 and pair_count * 3 >= min(self._single[before], self._single[after]):
            return INSIDE_WORD_COST

        if before in GOOD_LINE_ENDS or after in GOOD_LINE_STARTS or not HAN.match(after):
            return _GOOD_BREAK_COST
        return DOUBTFUL_BREAK_COST


@dataclass(frozen=True)
class Headline:
    """A laid-out headline: its lines and font size, the subtitle, the byline, and the rows they take together."""

    lines: tuple[str, ...]
    size: int
    deck: tuple[str, ...]
    byline: tuple[str, ...]
    rows: int
    doubtful: bool
    deck_size: float = DECK
    byline_size: float = SMALL

    @property
    def height(self) -> float:
        """Return the headline's height in points, without padding."""
        title_height = len(self.lines) * self.size * LEADING
        return title_height + len(self.deck) * self.deck_size * 1.4 + len(self.byline) * self.byline_size * 1.6


def _compute_chinese_latin_spacing(text: str) -> list[int]:
    """Return the space set before each character: a quarter em between Chinese and a letter or digit."""
    script_changes = (
        any(HAN.match(char) for char in pair) and any(LETTER.match(char) for char in pair) for pair in pairwise(text)
    )
    return [0, *(EM // 4 if changes_script else 0 for changes_script in script_changes)]


def _measure_headline(text: str, widths: CharWidths) -> int:
    hanging_width = HALF if text and text[-1] in CLOSING else 0
    return sum(widths[char] for char in text) + sum(_compute_chinese_latin_spacing(text)) - hanging_width


def split_title_lines(title: str) -> tuple[str, ...]:
    """Return a title's lines as the writer typed them."""
    return tuple(line.strip() for line in title.split("\n") if line.strip())


def break_headline_into_lines(
    title: str, room: int, most: int, seams: HeadlineBreakCosts, widths: CharWidths
) -> tuple[int, tuple[str, ...]] | None:
    """Break a title into at most `most` lines of `room` thousandths of an em; return None if it cannot fit.

    The result is the cost of the worst break, and the lines.

    Examples
    --------
    >>> break_headline_into_lines("路灯修好了，夜里不再怕", 7000, 2, HeadlineBreakCosts([]), CharWidths())
    (0, ('路灯修好了，', '夜里不再怕'))

    """
    typed_lines = split_title_lines(title)
    if 1 < len(typed_lines) <= most and all(_measure_headline(line, widths) <= room for line in typed_lines):
        return 0, typed_lines
    return _find_cheapest_breaks("".join(typed_lines), room, most, seams, widths)


# One way to break a text: its total cost, the cost of its worst break, and its lines. Tuples compare in that order.
_Breaks = tuple[int, int, tuple[str, ...]]


def _find_cheapest_breaks(
    title: str, line_width: int, max_lines: int, seams: HeadlineBreakCosts, widths: CharWidths
) -> tuple[int, tuple[str, ...]] | None:
    """Break a title at the lowest total cost; return the cost of its worst break and the lines, or None if too long.

    Each break adds its own cost, and a little more the further the line before it is from an even share of the title.
    The total only serves to choose the breaks. The caller judges the result by the worst one, such as a split word.
    """
    space_before = _compute_chinese_latin_spacing(title)
    # `offsets[n]` is the width of the first n characters.
    offsets = [0, *accumulate(widths[char] + space for char, space in zip(title, space_before, strict=False))]
    total_width = offsets[-1]

    # Skip the search if the characters alone, less half an em that may hang in the margin, overfill all the lines.
    characters_width = total_width - sum(space_before)
    if characters_width - HALF > line_width * max_lines:
        return None

    def measure_line_width(start: int, end: int) -> int:
        # No space is set before a line's first character, and a closing mark's empty half hangs in the margin.
        hanging_width = HALF if title[end - 1] in CLOSING else 0
        return offsets[end] - offsets[start] - space_before[start] - hanging_width

    @cache
    def find_best_line_breaks(start: int, lines_left: int) -> _Breaks | None:
        """Return the cheapest way to break the title from `start` on, or None if that does not fit in `lines_left`.

        Every possible end of the first line is tried, followed by the best breaks for the rest.
        """
        if measure_line_width(start, len(title)) <= line_width:  # the last line has no break, and so costs nothing
            return 0, 0, (title[start:].strip(),)

        if lines_left <= 1:
            return None

        best = None
        for end in range(start + 1, len(title)):
            if measure_line_width(start, end) > line_width:
                break
            rest = find_best_line_breaks(end, lines_left - 1)
            if rest is None:
                continue

            rest_cost, rest_worst_break, rest_lines = rest
            break_cost = seams.compute_break_cost(title, end)
            even_width = total_width // max_lines  # of each line, if the title were spread evenly over all of them
            unevenness = abs(measure_line_width(start, end) - even_width) // _UNEVENNESS_PER_COST
            total_cost = rest_cost + break_cost + unevenness
            worst_break_cost = max(break_cost, rest_worst_break)
            lines = (title[start:end].strip(), *rest_lines)
            candidate = (total_cost, worst_break_cost, lines)
            # The lower total cost wins, and on a tie the milder worst break.
            best = candidate if best is None else min(best, candidate)

        return best

    best_breaks = find_best_line_breaks(0, max_lines)
    if best_breaks is None:
        return None
    _total_cost, worst_break_cost, best_lines = best_breaks
    return worst_break_cost, best_lines


class _HeadlineOption(NamedTuple):
    size: int
    break_cost: int
    lines: tuple[str, ...]


def _pick_headline_option(options: Sequence[_HeadlineOption]) -> _HeadlineOption | None:
    """Return the first option with good breaks, or else the first with doubtful ones, or else the first of all."""
    for cost_limit in (DOUBTFUL_BREAK_COST, INSIDE_WORD_COST, FORBIDDEN_BREAK_COST + 1):
        for option in options:
            if option.break_cost < cost_limit:
                return option
    return None


def _list_sizes_and_line_counts(sizes: Sequence[int], usual_max_lines: int) -> list[tuple[int, int]]:
    """Return the pairs of font size and most lines to try, the preferred first: fewer lines, then larger print.

    Only the smallest size may take more than `usual_max_lines`. For example, the sizes 25 and 23 with two usual lines
    give (25, 1), (23, 1), (25, 2), (23, 2), (23, 3), (23, 4) and so on.
    """
    usual = [(size, max_lines) for max_lines in range(1, usual_max_lines + 1) for size in sizes]
    longer = [(sizes[-1], max_lines) for max_lines in range(usual_max_lines + 1, MOST_LINES + 1)]
    return usual + longer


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
    grid, widths
        The page's grid, and the widths of the font's characters.
    seams
        The cost of breaking the title at each place.
    modest
        How many of the largest font sizes to skip, so that a less important story gets a smaller headline.

    Returns
    -------
    Headline
        With more rows than any page has when the title does not fit this width.

    """
    width = grid.get_span_width(columns)
    skipped_sizes = min(modest, len(SIZES[columns]) - 2)  # the two smallest always remain
    # In larger print a headline keeps its size on paper, as long as it stands out from the text.
    sizes = [max(_SMALLEST_SIZE, round(size / grid.times)) for size in SIZES[columns][skipped_sizes:]]

    options = []  # in order of preference
    for size, max_lines in _list_sizes_and_line_counts(sizes, usual_max_lines=LINES[columns]):
        line_width = int(width * EM / size)  # in thousandths of an em at this size
        breaks = break_headline_into_lines(story.title, line_width, max_lines, seams, widths)
        if breaks:
            break_cost, lines = breaks
            options.append(_HeadlineOption(size, break_cost, lines))

    # Prefer smaller print to line breaks other than the writer's. A title typed as one line stays on one if it can.
    typed_lines = split_title_lines(story.title)
    options_as_typed = [option for option in options if option.lines == typed_lines]
    best = _pick_headline_option(options_as_typed or options)
    if best is None:
        return Headline(lines=(), size=sizes[-1], deck=(), byline=(), rows=UNFIT, doubtful=False)

    deck_size = max(_SMALLEST_DECK, min(DECK, best.size / 2))
    deck_lines = break_into_lines(deck, int(width / deck_size), indent=0, widths=widths) if deck else ()
    byline_lines = (
        break_into_lines(story.byline, int(width / grid.small_size), indent=0, widths=widths) if story.byline else ()
    )
    is_doubtful = best.break_cost >= DOUBTFUL_BREAK_COST
    headline = Headline(
        best.lines,
        best.size,
        deck_lines,
        byline_lines,
        rows=0,
        doubtful=is_doubtful,
        deck_size=deck_size,
        byline_size=grid.small_size,
    )
    # The number of rows follows from `Headline.height`, so it is filled in afterwards.
    rows = math.ceil((headline.height + HEADLINE_PADDING) / grid.pitch - _ROW_OVERHANG)
    return replace(headline, rows=rows)
