"""The plain text format of minutes: a title, named facts, then numbered headings with paragraphs.

A draft is written in this format from the meeting's record, edited by a person, and parsed again for
printing.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field

FACT = re.compile(r"([^\s：:，。]{1,10})[：:]\s*(.*)")  # 时间：19:00
# A heading has a Chinese numeral, as in 一、停车. A line such as "1. 停车" is only a point within a section or a fact.
HEADING = re.compile(r"[一二三四五六七八九十]{1,3}、.{1,60}")


@dataclass(frozen=True)
class MinutesSection:
    """A section of the minutes: a heading and its paragraphs."""

    heading: str
    paragraphs: Sequence[str]


@dataclass(frozen=True)
class ParsedMinutes:
    """The structure of a meeting's minutes: title, header lines (time, place and so on) and sections."""

    title: str
    facts: Sequence[tuple[str, str]]
    parts: Sequence[MinutesSection] = field(default_factory=tuple)


def format_item_result(result: str) -> str:
    """Word an agenda item's stored result so that it can follow a colon.

    >>> format_item_result("通过：加插座"), format_item_result("下月再议。")
    ('表决通过“加插座”', '下月再议。')
    """
    verdict, _colon, motion = result.partition("：")
    return f"表决{verdict}“{motion}”" if motion and verdict in ("通过", "未通过") else result


def format_minutes_text(minutes: ParsedMinutes) -> str:
    """Format structured minutes as one plain text."""
    facts = [f"{name}：{value}" for name, value in minutes.facts]
    parts = ["\n".join([part.heading, *part.paragraphs]) for part in minutes.parts]
    return "\n\n".join([minutes.title, "\n".join(facts), *parts])


def parse_minutes(text: str) -> ParsedMinutes:
    """Parse possibly edited minutes into title, header lines and sections; other lines stay paragraphs.

    >>> found = parse_minutes("会议纪要" + chr(10) + "时间：19:00" + chr(10) + "一、停车" + chr(10) + "划线。")
    >>> found.facts, found.parts[0].heading, found.parts[0].paragraphs
    ((('时间', '19:00'),), '一、停车', ('划线。',))
    """
    lines = [line.strip() for line in text.splitlines() if line.strip()]
    title = ""
    if lines and (lines[0].endswith("纪要") or not FACT.fullmatch(lines[0])):  # a title may have a colon
        title = lines.pop(0)

    facts, body_lines = _split_off_header(lines)
    return ParsedMinutes(title, tuple(facts), tuple(_split_into_sections(body_lines)))


def _split_off_header(lines: list[str]) -> tuple[list[tuple[str, str]], list[str]]:
    """Return the named facts with which the lines begin, and the lines after them."""
    facts: list[tuple[str, str]] = []
    for index, line in enumerate(lines):
        if HEADING.fullmatch(line):
            return facts, lines[index:]

        match = FACT.fullmatch(line)
        if match:
            name, value = match.groups()
            facts.append((name, value))
        elif facts:  # a line without a name continues the previous fact
            name, value = facts[-1]
            facts[-1] = (name, f"{value}\n{line}".strip())
        else:  # there is no header
            return facts, lines

    return facts, []


def _split_into_sections(lines: Iterable[str]) -> list[MinutesSection]:
    sections: list[tuple[str, list[str]]] = []
    for line in lines:
        if HEADING.fullmatch(line):
            sections.append((line, []))
        elif sections:
            _heading, paragraphs = sections[-1]
            paragraphs.append(line)
        else:  # text before the first heading
            sections.append(("", [line]))

    return [MinutesSection(heading, tuple(paragraphs)) for heading, paragraphs in sections]
