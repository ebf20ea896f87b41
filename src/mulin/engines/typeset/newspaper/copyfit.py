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
LOOSEST: Final = EM * 5 // 4  # the most that a line may fall short and still be justified well
RAGGED: Final = EM * 2  # a line this much too short is not justified; a trailing space marks it
CLOSING: Final = frozenset("，。、；：．！？）〕］｝》〉」』】〗”’")
OPENING: Final = frozenset("（〔［｛《〈「『【〖“‘")
MARKS: Final = CLOSING | OPENING
NEVER_FIRST: Final = CLOSING | frozenset("…—·％‰℃・～,.;:!?)]}%°")
NEVER_LAST: Final = OPENING | frozenset("([{￥＄$＃#№")
# A run of Latin, Greek or Cyrillic with digits and ASCII marks ("0571-88001234"), a run of spaces, or one character.
UNIT: Final = re.compile(r"[!-~\u00a1-\u024f\u0370-\u04ff\u2013]+|\s+|.", re.DOTALL)
HAN: Final = re.compile(r"[\u3005\u3007\u3040-\u30ff\u3400-\u9fff\uf900-\ufaff\U00020000-\U0003ffff]")
LETTER: Final = re.compile(r"[0-9A-Za-z#$%&\u00c0-\u024f\u0370-\u04ff]")


class CharWidths(dict[str, int]):
    """Advance widths of characters in thousandths of an em; unmeasured Latin characters count half an em."""

    def __missing__(self, char: str) -> int:
        if unicodedata.category(char) in {"Mn", "Cf"}:
            width = 0
        else:
            is_wide = unicodedata.east_asian_width(char) in "WFA"  # wide, full-width or ambiguous
            width = EM if is_wide else HALF
        self[char] = width
        return width


DEFAULT_WIDTHS: Final = CharWidths()


@dataclass(frozen=True)
class LineBlock:
    """Lines that belong together: a paragraph or part of one, a subheading, a jump line or a QR code.

    `opens` and `closes` say whether the paragraph begins and ends here; a part that goes on elsewhere does not.
    """

    kind: Literal["text", "head", "jump", "code", "quote"]
    lines: tuple[str, ...]
    opens: bool = True
    closes: bool = True


def break_into_lines(text: str, measure: int, indent: int = 2, widths: CharWidths = DEFAULT_WIDTHS) -> tuple[str, ...]:
    """Break a paragraph into lines by the rules of Chinese typography.

    No line begins with a closing mark or ends with an opening one; words, numbers and addresses stay whole while they
    fit a line. Of two marks that meet, and of a mark at an edge, only the inked half counts. If the last line would
    hold a single character, it gets another from the line above, unless that would leave a line too short.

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
    first_line_indent = _compute_first_line_indent(text, indent)
    groups = _split_into_unbreakable_text_runs(text, limit, widths)
    line_groups = _fill_lines_with_groups(groups, limit, first_line_indent, widths)

    last_line = line_groups[-1]
    ends_in_lone_character = len(line_groups) > 1 and len(last_line) == 1 and HAN.match(last_line[0])
    if ends_in_lone_character:
        _avoid_single_character_last_line(line_groups, limit, first_line_indent, widths)

    lines = ["".join(groups_of_line).strip() for groups_of_line in line_groups]
    for index, line in enumerate(lines[:-1]):
        line_indent = first_line_indent if index == 0 else 0
        unused_width = limit - _measure_text_advance_width(line, "", widths) - line_indent
        if line and unused_width >= RAGGED:
            lines[index] = line + " "  # marks a line that is too short to justify

    return tuple(lines)


def _fill_lines_with_groups(
    groups: Sequence[str], limit: int, first_line_indent: int, widths: CharWidths
) -> list[list[str]]:
    """Put as many unbreakable groups of characters on each line as fit, and return the groups of each line."""
    line_groups: list[list[str]] = [[]]
    line_width = first_line_indent
    previous_char = ""
    for group in groups:
        width_with_group = line_width + _measure_text_advance_width(group, previous_char, widths)
        hanging_width = HALF if group[-1] in CLOSING else 0  # a closing mark's empty half may hang in the margin
        overflows = width_with_group - hanging_width > limit
        if overflows and line_groups[-1] and not group.isspace():
            line_groups.append([])
            width_with_group = _measure_text_advance_width(group, "", widths)
            if group[0] in OPENING:  # an opening mark's empty left half is dropped at the start of a line
                width_with_group -= HALF

        is_leading_space = not line_groups[-1] and group.isspace()
        if not is_leading_space:
            line_groups[-1].append(group)
            line_width = width_with_group
            previous_char = group[-1]

    return line_groups


def _avoid_single_character_last_line(
    line_groups: list[list[str]], limit: int, indent: int, widths: CharWidths
) -> None:
    """Avoid a single character on the last line by changing `line_groups` in place, if that can be done well.

    The line above hands its last group down to the last line. That may leave it too short to justify, so it is
    refilled in the same way from the line above it, and so on upwards. The moves are made on a copy, which is kept once
    the giving line is still full enough. It is dropped if a line overflows or is left empty, or no line is full enough.
    """
    new_groups = [list(groups) for groups in line_groups]
    for index in reversed(range(len(line_groups) - 1)):
        new_groups[index + 1].insert(0, new_groups[index].pop())
        next_line = "".join(new_groups[index + 1])
        line = "".join(new_groups[index])
        hanging_width = HALF if next_line[-1] in CLOSING else 0
        next_line_width = _measure_text_advance_width(next_line, "", widths) - hanging_width
        if next_line_width > limit or not line:
            return

        line_indent = indent if index == 0 else 0
        unused_width = limit - _measure_text_advance_width(line, "", widths) - line_indent
        if unused_width <= LOOSEST:
            line_groups[:] = new_groups
            return


def _compute_first_line_indent(text: str, indent: int) -> int:
    if indent and text and text[0] in OPENING:
        return indent * EM - HALF
    return indent * EM


def _measure_text_advance_width(group: str, before: str, widths: CharWidths) -> int:
    """Return the advance width of a group of characters after the character `before`, as typst sets it.

    A Chinese mark is one em wide but half blank: on the right for a closing mark such as ）, on the left for
    an opening mark such as （. Where two marks meet with a blank half between them, half an em is taken out. That is so
    for ）。 and ）（ and （《, but not for （）, whose inked halves face each other.
    """
    total = 0
    for char in group:
        total += widths[char]
        if before in MARKS and char in MARKS:
            if before in CLOSING or char in OPENING:  # a blank half lies between the two
                total -= HALF
        elif before:
            # A quarter em is set between Chinese and a letter or digit.
            is_letter_after_chinese = LETTER.match(char) and HAN.match(before)
            if is_letter_after_chinese or (HAN.match(char) and LETTER.match(before)):
                total += EM // 4
        before = char

    return total


def _split_into_unbreakable_text_runs(text: str, limit: int, widths: CharWidths) -> list[str]:
    """Split text into groups that must stay on one line; a group wider than a line may break anywhere."""
    groups: list[str] = []
    for unit in UNIT.findall(text):
        first_char = unit[0]
        # A line must not begin with a closing mark, even after a space. For example, "好", " " and "）" are one group.
        if first_char in CLOSING and len(groups) > 1 and groups[-1].isspace():
            space = groups.pop()
            groups[-1] += space + unit
            continue

        # Otherwise a line may always break on either side of a space.
        if not groups or unit.isspace() or groups[-1].isspace():
            groups.append(unit)
            continue

        previous_char = groups[-1][-1]
        cannot_start_line = first_char in NEVER_FIRST or widths[first_char] == 0
        if cannot_start_line or previous_char in NEVER_LAST:
            groups[-1] += unit
        else:
            groups.append(unit)

    fitting_groups: list[str] = []
    for group in groups:
        if len(group) > 1 and _measure_text_advance_width(group, "", widths) > limit:
            fitting_groups.extend(group)  # one character at a time
        else:
            fitting_groups.append(group)
    return fitting_groups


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
    first_part: list[LineBlock] = []
    rest = list(runs)
    lines_free = most
    while rest and len(rest[0].lines) <= lines_free:
        lines_free -= len(rest[0].lines)
        first_part.append(rest.pop(0))

    # Only a paragraph may be cut in two.
    if rest and rest[0].kind == "text" and lines_free > 0:
        block = rest[0]
        first_part.append(replace(block, lines=block.lines[:lines_free], closes=False))
        rest[0] = replace(block, lines=block.lines[lines_free:], opens=False)

    while rest and first_part and first_part[-1].kind == "head":
        rest.insert(0, first_part.pop())

    return tuple(first_part), tuple(rest)


PlacedBlock = tuple[int, int, LineBlock]
"""Column, row, and what stands there."""


def flow_into_columns(runs: Sequence[LineBlock], rooms: Sequence[int], loose: int = 0) -> list[PlacedBlock] | None:
    """Flow text into columns of the given heights, one after another; return None if it does not fit.

    Parameters
    ----------
    runs
        The blocks of the text, in order.
    rooms
        The height of each column, in rows.
    loose
        How many headings get an empty row above them, counted from the first that is not at the top of a column.

    Returns
    -------
    list of (column, row, LineBlock), or None
        A block that is split between columns appears once for each part.

    Examples
    --------
    >>> text = [LineBlock("text", ("一", "二", "三")), LineBlock("head", ("题",)), LineBlock("text", ("四", "五"))]
    >>> [(column, row, run.lines[0]) for column, row, run in flow_into_columns(text, [4, 4])]
    [(0, 0, '一'), (1, 0, '题'), (1, 1, '四')]
    >>> flow_into_columns(text, [3, 2]) is None
    True

    """
    placed_blocks: list[PlacedBlock] = []
    waiting_blocks = list(runs)
    headings_to_space = loose
    for column, column_height in enumerate(rooms):
        row = 0
        while waiting_blocks and row < column_height:
            block = waiting_blocks[0]
            line_count = len(block.lines)
            if block.kind == "head":
                rows_above = 1 if headings_to_space > 0 and row > 0 else 0
                # A heading needs at least two lines of text below it.
                if row + rows_above + line_count + 2 > column_height:
                    break
                row += rows_above
                headings_to_space -= rows_above

            free_rows = column_height - row
            if line_count <= free_rows:
                part = waiting_blocks.pop(0)
            elif block.kind == "code":  # a QR code cannot be split
                break
            else:  # this column takes what fits, and the rest of the block waits for the next one
                part = replace(block, lines=block.lines[:free_rows], closes=False)
                waiting_blocks[0] = replace(block, lines=block.lines[free_rows:], opens=False)

            placed_blocks.append((column, row, part))
            row += len(part.lines)

    return None if waiting_blocks else placed_blocks
