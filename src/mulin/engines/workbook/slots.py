"""Fillable slots inside a text: after a colon, on a line, in a 年 月 日 date, and boxes to tick."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from datetime import date
from difflib import SequenceMatcher
from itertools import pairwise
from typing import Literal, NamedTuple

from mulin.engines.workbook.hints import format_date_by_pattern, measure_text_width, remove_spaces_nfkc
from mulin.engines.workbook.sheet import Value

BOXES = "□☐▢"
TICKED = "☑"
_GAP = r"(?:[^\S\n]|[_＿])"
_WORD = rf"[^\s：:_＿，。；,;{BOXES}☑☒]"
_LABEL = re.compile(
    rf"((?<!\S)(?:[\u4e00-\u9fff][^\S\n]{{1,6}}){{1,4}}[\u4e00-\u9fff]|(?<!{_WORD}){_WORD}{{1,24}})[：:]"
)
_DATE = re.compile(r"(?:20\d{0,2}~*|[_＿]+\s?)?年~+月(?:~+日)?".replace("~", _GAP))
_VACANT = re.compile(rf"({_GAP}*)(?:[（(][^（()）]*[)）]|(?<![：:])[元人户岁])?[\s，。；,;]*")
_WIDE_GAP = re.compile(r"([^\S\n]{8,})[^\s_＿]")
_LINE = re.compile(r"[_＿]{2,}|(?:^|(?<=[县区市道镇乡]))[^\S\n]{3,}(?=(?:街道|社区|镇|乡|村)(?:\s|$|[（(居]))")
_AFTER_LINE = re.compile(r"[（(][^（()）]{1,8}[)）]|街道|社区|网格|乡镇|[省市县区镇乡村]")
_PROSE = re.compile(r"(?:注|说明|如下|附件\d*|要求|须知|提示|承诺|声明|事项|材料|关系式?)$")
Answer = Value | Sequence[str]


class TextSlot(NamedTuple):
    """A span of a text that takes a value; `boxes` gives each tick box's label and position."""

    start: int
    end: int
    label: str
    kind: Literal["text", "date", "boxes"]
    boxes: tuple[tuple[str, int], ...] = ()


class TextEdit(NamedTuple):
    """A replacement of one span of a text."""

    start: int
    end: int
    text: str


def _find_tick_boxes(text: str, start: int, end: int) -> tuple[tuple[str, int], ...]:
    """Return the tick boxes in a span with their labels, which follow the boxes unless the last box has none."""
    positions = [position for position in range(start, end) if text[position] in f"{BOXES}☑☒"]
    labels_precede_boxes = not re.search(r"[^\W_]", text[positions[-1] + 1 : end])
    edges = [start - 1, *positions] if labels_precede_boxes else [*positions, end]
    words = [
        re.split(r"[（(_＿：:]|\s{3,}", text[left_edge + 1 : right_edge].strip())[0]
        for left_edge, right_edge in pairwise(edges)
    ]
    return tuple(
        (remove_spaces_nfkc(word).strip("、,;/。()"), position) for word, position in zip(words, positions, strict=True)
    )


def _find_fillable_lines(
    text: str, label: str, start: int, end: int, dates: Sequence[re.Match[str]]
) -> Iterator[TextSlot]:
    """Yield the lines to write on in a span, each named by the word after it, the word before it, or the label."""
    previous_name_end = -1
    for line in _LINE.finditer(text, start, end):
        if any(day.start() <= line.start() < day.end() for day in dates):
            continue

        word_after = _AFTER_LINE.match(text, line.end())
        word_before = re.search(rf"{_WORD}{{1,12}}$", text[start : line.start()])
        if word_after:
            name = word_after[0].strip("（()）")
        elif not word_before:
            name = label
        elif line.start() == previous_name_end:  # that word names the previous line
            name = "" if text[line.end() : end].strip(" \u3000，。；,;") else label
        else:
            name = word_before[0]
        previous_name_end = word_after.end() if word_after else -1

        is_part_of_date = text[line.end() : line.end() + 1] in set("年月日")
        yield TextSlot(*line.span(), "" if is_part_of_date else name, "text")


def _find_fillable_spans_after_label(text: str, label: str, start: int, end: int) -> Iterator[TextSlot]:
    if any(box in text[start:end] for box in BOXES):
        yield TextSlot(start, end, label, "boxes", _find_tick_boxes(text, start, end))
        return

    newline = text.find("\n", start, end)
    line_end = end if newline < 0 else newline
    dates = list(_DATE.finditer(text, start, end))
    gap = _VACANT.fullmatch(text, start, line_end)
    if not gap and not re.search("日期|时间|年月", label):
        gap = _WIDE_GAP.match(text, start, line_end)

    if label and gap and not _PROSE.search(re.sub("与.*", "", label)):
        yield TextSlot(start, gap.end(1), label, "text")
        start = gap.end(1)
        if not re.search("签|章", label):
            label = ""

    yield from _find_fillable_lines(text, label, start, end, dates)

    for day in dates:
        word_before = re.search(r"([\u4e00-\u9fff]{1,12})\s*$", text[start : day.start()])
        yield TextSlot(*day.span(), word_before[1] if word_before and not label else label, "date")


def find_fillable_text_spans(text: str) -> list[TextSlot]:
    """Return the spans of a text that are meant to be filled in.

    Examples
    --------
    >>> spans = find_fillable_text_spans("____社区  姓  名：    性别：□男 □女  日期：  年  月  日")
    >>> [(one.label, one.kind) for one in spans]
    [('社区', 'text'), ('姓  名', 'text'), ('性别', 'boxes'), ('日期', 'date')]

    """
    labels = [match for match in _LABEL.finditer(text) if not match.start() or text[match.start() - 1] not in BOXES]
    starts = [("", 0), *((match[1], match.end()) for match in labels)]
    ends = [*(match.start() for match in labels), len(text)]
    return [
        slot
        for (label, start), end in zip(starts, ends, strict=True)
        for slot in _find_fillable_spans_after_label(text, label, start, end)
    ]


def is_placeholder_text(text: str) -> bool:
    """Return whether a text is only a placeholder: unticked boxes, an empty 年 月 日 date, or a line."""
    if any(box in text for box in BOXES):
        return not re.search("[☑☒■√✓]", text)
    return bool(_DATE.fullmatch(text.strip()) or re.fullmatch(r"\s*[_＿]{2,}\s*", text))


def format_answer_text(value: Answer, pattern: str = "") -> str:
    """Format an answer (text, number, date, boolean or list) as running Chinese text."""
    if isinstance(value, date):
        return format_date_by_pattern(value, pattern or "YYYY年M月D日")
    if isinstance(value, bool):
        return "是" if value else "否"
    if isinstance(value, Sequence) and not isinstance(value, str):
        return "、".join(value)
    return str(value)


def build_edits_to_fill_span(text: str, slot: TextSlot, value: Answer, pattern: str = "") -> list[TextEdit] | None:
    """Return the text edits that fill a form field with a value, or None if it names a missing tick box."""
    if slot.kind == "boxes":
        is_list = isinstance(value, Sequence) and not isinstance(value, str)
        words = [*value] if is_list else [format_answer_text(value)]  # type: ignore[misc]
        boxes = dict(slot.boxes)
        if not is_list and words[0] not in boxes:
            words = words[0].split("、")
        if not set(words) <= set(boxes):
            return None
        return [TextEdit(boxes[word], boxes[word] + 1, TICKED) for word in set(words)]

    old_text = text[slot.start : slot.end]
    if slot.kind == "date":
        date_pattern = "YYYY年M月D日" if "日" in old_text else "YYYY年M月"
        return [TextEdit(slot.start, slot.end, format_answer_text(value, date_pattern))]

    new_text = format_answer_text(value, pattern)
    if old_text.strip() or not old_text:
        is_followed_by_text = not old_text and text[slot.end : slot.end + 1].strip()
        return [
            TextEdit(
                slot.start, slot.start + len(old_text.rstrip()), f"{new_text} " if is_followed_by_text else new_text
            )
        ]

    spaces_used = 0  # the value takes the room of spaces, so that what follows stays where it is
    while (
        spaces_used < len(old_text) - 2
        and old_text[spaces_used] != "\t"
        and measure_text_width(old_text[: spaces_used + 1]) <= measure_text_width(new_text)
    ):
        spaces_used += 1

    return [TextEdit(slot.start, slot.start + spaces_used, new_text)]


def apply_text_edits(text: str, edits: Sequence[TextEdit]) -> str:
    """Return a text with the edits applied."""
    for edit in sorted(edits, reverse=True):
        text = text[: edit.start] + edit.text + text[edit.end :]
    return text


def replace_words(text: str, old: str, new: str) -> str:
    """Return a text in which `old` has become `new`, whatever spaces it has there; "" if it does not hold `old`.

    Examples
    --------
    >>> replace_words("附件2 2026 年 9 月 花名册", "2026年9月花名册", "2026年10月花名册")
    '附件2 2026 年 10 月 花名册'

    """
    positions = [position for position, char in enumerate(text) if not char.isspace()]
    old_chars, new_chars = ("".join(words.split()) for words in (old, new))
    offset = "".join(text.split()).find(old_chars)
    if offset < 0 or not old_chars:
        return ""

    edits = []
    for kind, start, end, new_start, new_end in SequenceMatcher(None, old_chars, new_chars).get_opcodes():
        edit_end = positions[offset + end - 1] + 1 if offset + end else 0
        if kind != "equal":
            edit_start = positions[offset + start] if start < end else edit_end
            edits.append(TextEdit(edit_start, edit_end, new_chars[new_start:new_end]))
    return apply_text_edits(text, edits)
