"""Copyfitting: computing the line breaks of Chinese text before it is typeset.

Widths are whole thousandths of an em, so that every machine breaks the same lines.
"""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Final, Literal

EM: Final = 1000
HALF: Final = EM // 2
LOOSEST: Final = EM * 5 // 4  # what a line may lack before it looks torn
RAGGED: Final = EM * 2  # from here on it is left as it is, with a blank at its end to say so
CLOSING: Final = frozenset("，。、；：．！？）〕］｝》〉」』】〗”’")
OPENING: Final = frozenset("（〔［｛《〈「『【〖“‘")
MARKS: Final = CLOSING | OPENING
NEVER_FIRST: Final = CLOSING | frozenset("…—·％‰℃・～,.;:!?)]}%°")
NEVER_LAST: Final = OPENING | frozenset("([{￥＄$＃#№")
UNIT: Final = re.compile(r"[!-~\u00a1-\u024f\u0370-\u04ff\u2013]+|\s+|.", re.DOTALL)
HAN: Final = re.compile(r"[\u3005\u3007\u3040-\u30ff\u3400-\u9fff\uf900-\ufaff\U00020000-\U0003ffff]")
LETTER: Final = re.compile(r"[0-9A-Za-z#$%&\u00c0-\u024f\u0370-\u04ff]")


class CharWidths(dict[str, int]):
    """Advance widths of characters in thousandths of an em; unmeasured Latin characters count half an em."""

    def __missing__(self, char: str) -> int:
        if unicodedata.category(char) in {"Mn", "Cf"}:
            width = 0
        else:
            width = EM if unicodedata.east_asian_width(char) in "WFA" else HALF
        self[char] = width
        return width


DEFAULT_WIDTHS: Final = CharWidths()


@dataclass(frozen=True)
class LineBlock:
    """Lines that belong together: a paragraph or part of one, a subheading, a jump line or a QR code.

    `opens` and `closes` say whether the paragraph begins and ends here; a part that goes on elsewhere does not.
    """

    kind: Literal["text", "head", "jump", "code"]
    lines: tuple[str, ...]
    opens: bool = True
    closes: bool = True


def break_into_lines(text: str, measure: int, indent: int = 2, widths: CharWidths = DEFAULT_WIDTHS) -> tuple[str, ...]:
    """Break a paragraph into lines by the rules of Chinese typography.

    No line begins with a closing mark or ends with an opening one; words, numbers and addresses stay whole while they
    fit a line. Of two marks that meet, and of a mark at an edge, only the inked half counts. The last line holds a
    single character only where another line would look torn without that.

    Parameters
    ----------
    text
        One paragraph.
    measure
        Length of a line in em.
    indent
        Em left free before the first line; half an em less before an opening mark.
    widths
        Those of the face it will be set in.

    Returns
    -------
    tuple of str

    Examples
    --------
    >>> break_into_lines("路灯修好了，王阿姨说：“亮！”", 8)
    ('路灯修好了，', '王阿姨说：“亮！”')
    >>> break_into_lines("请打0571-88001234找小张", 8, indent=0)
    ('请打 ', '0571-88001234找', '小张')

    """
    limit = measure * EM
    made: list[list[str]] = [[]]
    width = _compute_first_line_indent(text, indent)
    before = ""
    for group in _split_into_unbreakable_text_runs(text, limit, widths):
        grown = width + _measure_text_advance_width(group, before, widths)
        if made[-1] and grown - (HALF if group[-1] in CLOSING else 0) > limit and not group.isspace():
            made.append([])
            grown = _measure_text_advance_width(group, "", widths) - (HALF if group[0] in OPENING else 0)
        if made[-1] or not group.isspace():
            made[-1].append(group)
            width = grown
            before = group[-1]
    if len(made) > 1 and len(made[-1]) == 1 and HAN.match(made[-1][0]):
        _avoid_single_character_last_line(made, limit, _compute_first_line_indent(text, indent), widths)
    found = ["".join(groups).strip() for groups in made]
    for order, line in enumerate(found[:-1]):
        if (
            line
            and limit
            - _measure_text_advance_width(line, "", widths)
            - (0 if order else _compute_first_line_indent(text, indent))
            >= RAGGED
        ):
            found[order] = line + " "
    return tuple(found)


def _avoid_single_character_last_line(made: list[list[str]], limit: int, indent: int, widths: CharWidths) -> None:
    """Avoid a single character on the last line by moving line ends down until a line can spare one."""
    moved = [list(groups) for groups in made]
    for at in range(len(made) - 2, -1, -1):
        moved[at + 1].insert(0, moved[at].pop())
        below = "".join(moved[at + 1])
        line = "".join(moved[at])
        if _measure_text_advance_width(below, "", widths) - (HALF if below[-1] in CLOSING else 0) > limit or not line:
            return
        if limit - _measure_text_advance_width(line, "", widths) - (0 if at else indent) <= LOOSEST:
            made[:] = moved
            return


def _compute_first_line_indent(text: str, indent: int) -> int:
    return indent * EM - (HALF if indent and text[:1] in OPENING and text else 0)


def _measure_text_advance_width(group: str, before: str, widths: CharWidths) -> int:
    """Return the advance width of a group of characters after the character `before`, as typst sets it."""
    total = 0
    for char in group:
        total += widths[char]
        if before in MARKS and char in MARKS:
            total -= HALF if before in CLOSING or char in OPENING else 0
        elif before and ((LETTER.match(char) and HAN.match(before)) or (HAN.match(char) and LETTER.match(before))):
            total += EM // 4
        before = char
    return total


def _split_into_unbreakable_text_runs(text: str, limit: int, widths: CharWidths) -> list[str]:
    """Split text into groups that must stay on one line; a group wider than a line may break anywhere."""
    groups: list[str] = []
    for unit in UNIT.findall(text):
        if unit[0] in CLOSING and len(groups) > 1 and groups[-1].isspace():
            groups[-2:] = ["".join(groups[-2:])]
        stays = groups and not unit.isspace() and not groups[-1].isspace()
        if stays and (unit[0] in NEVER_FIRST or groups[-1][-1] in NEVER_LAST or not widths[unit[0]]):
            groups[-1] += unit
        else:
            groups.append(unit)
    return [
        part
        for group in groups
        for part in (group if len(group) > 1 and _measure_text_advance_width(group, "", widths) > limit else [group])
    ]


def split_text_at_line_limit(
    runs: Sequence[LineBlock], most: int
) -> tuple[tuple[LineBlock, ...], tuple[LineBlock, ...]]:
    """Split a text after at most `most` lines, leaving no heading at the end of the first part.

    Examples
    --------
    >>> text = [LineBlock("text", ("一", "二", "三")), LineBlock("head", ("题",)), LineBlock("text", ("四",))]
    >>> first, rest = split_text_at_line_limit(text, 2)
    >>> first, rest[0].lines
    ((LineBlock(kind='text', lines=('一', '二'), opens=True, closes=False),), ('三',))
    >>> [run.kind for run in split_text_at_line_limit(text, 4)[1]]
    ['head', 'text']

    """
    first: list[LineBlock] = []
    rest = list(runs)
    while rest and len(rest[0].lines) <= most:
        most -= len(rest[0].lines)
        first.append(rest.pop(0))
    if rest and rest[0].kind == "text" and most > 0:
        run = rest[0]
        first.append(replace(run, lines=run.lines[:most], closes=False))
        rest[0] = replace(run, lines=run.lines[most:], opens=False)
    while rest and first and first[-1].kind == "head":
        rest.insert(0, first.pop())
    return tuple(first), tuple(rest)


PlacedBlock = tuple[int, int, LineBlock]
"""Column, row, and what stands there."""


def flow_into_columns(runs: Sequence[LineBlock], rooms: Sequence[int], loose: int = 0) -> list[PlacedBlock] | None:
    """Flow text into columns of the given heights, one after another; return None if it does not fit.

    Parameters
    ----------
    runs
        The text.
    rooms
        Rows of each column.
    loose
        How many headings get an empty row above them.

    Returns
    -------
    list of (column, row, Run), or None

    Examples
    --------
    >>> text = [LineBlock("text", ("一", "二", "三")), LineBlock("head", ("题",)), LineBlock("text", ("四", "五"))]
    >>> [(column, row, run.lines[0]) for column, row, run in flow_into_columns(text, [4, 4])]
    [(0, 0, '一'), (1, 0, '题'), (1, 1, '四')]
    >>> flow_into_columns(text, [3, 2]) is None
    True

    """
    placed: list[PlacedBlock] = []
    at = 0  # the run that stands next
    done = 0  # how many of its lines stand already
    for column, room in enumerate(rooms):
        row = 0
        while at < len(runs) and row < room:
            run = runs[at]
            size = len(run.lines) - done
            if run.kind == "head":
                air = int(loose > 0 and row > 0)
                if row + air + size + 2 > room:
                    break
                row = row + air
                loose = loose - air
            if run.kind == "code" and size > room - row:
                break
            if size <= room - row:
                part = replace(run, lines=run.lines[done:], opens=False) if done else run
                at = at + 1
                done = 0
            else:
                part = replace(run, lines=run.lines[done : done + room - row], opens=not done, closes=False)
                done += room - row
            placed.append((column, row, part))
            row += len(part.lines)
    return None if at < len(runs) else placed
