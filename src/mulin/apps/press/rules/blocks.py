"""The typed blocks that make up an article, stored as canonical JSON."""

from __future__ import annotations

import json
from collections.abc import Iterable
from dataclasses import asdict, dataclass
from datetime import date
from functools import lru_cache
from typing import Any

from mulin import canon


@dataclass(frozen=True)
class Paragraph:
    """A paragraph of plain text in an article."""

    text: str


@dataclass(frozen=True)
class Heading:
    """A heading inside the article."""

    text: str


@dataclass(frozen=True)
class Quote:
    """A quotation in an article, with its speaker."""

    text: str
    by: str = ""


@dataclass(frozen=True)
class Points:
    """A bulleted list in an article."""

    items: tuple[str, ...]


@dataclass(frozen=True)
class Picture:
    """A reference to one of an article's photos by number, with its caption."""

    photo: int
    caption: str = ""


@dataclass(frozen=True)
class LiveFigure:
    """A reference to a live figure (`core.records.figures`) for a place and period; no value is stored."""

    figure: str
    place: str
    since: str
    until: str

    @property
    def days(self) -> tuple[date, date]:
        """Return the first and last day of the figure's period."""
        return date.fromisoformat(self.since), date.fromisoformat(self.until)


@dataclass(frozen=True)
class Facts:
    """The key facts of a notice as label and value, such as 时间, 地点 and 电话."""

    rows: tuple[tuple[str, str], ...]


Block = Paragraph | Heading | Quote | Points | Picture | LiveFigure | Facts
BLOCK_TYPES: dict[str, type[Any]] = {
    "paragraph": Paragraph,
    "heading": Heading,
    "quote": Quote,
    "list": Points,
    "photo": Picture,
    "figure": LiveFigure,
    "notice": Facts,
}
BLOCK_TYPE_NAMES = {kind: name for name, kind in BLOCK_TYPES.items()}


def dump_article_blocks(blocks: Iterable[Block]) -> str:
    """Serialise article blocks as the canonical JSON that is stored and hashed.

    >>> dump_article_blocks([Paragraph("灯亮了。"), Picture(1)])
    '[{"is":"paragraph","text":"灯亮了。"},{"caption":"","is":"photo","photo":1}]'
    """
    return canon.to_canonical_json([{"is": BLOCK_TYPE_NAMES[type(block)], **asdict(block)} for block in blocks])


@lru_cache(128)  # a list page parses each article twice: for its summary and for its photo
def load_article_blocks(text: str) -> tuple[Block, ...]:
    """Parse stored JSON into article blocks.

    >>> load_article_blocks(dump_article_blocks([Facts((("时间", "周三下午两点"),))]))
    (Facts(rows=(('时间', '周三下午两点'),)),)
    """
    blocks: list[Block] = []
    for stored in json.loads(text or "[]"):
        block_type = BLOCK_TYPES[stored["is"]]
        values = {name: canon.convert_lists_to_tuples(value) for name, value in stored.items() if name != "is"}
        blocks.append(block_type(**values))
    return tuple(blocks)


def list_article_text_lines(blocks: Iterable[Block]) -> list[str]:
    """Return the plain text of article blocks line by line, for search, feeds and reading aloud."""
    lines: list[str] = []
    for block in blocks:
        match block:
            case Paragraph(text) | Heading(text) | Quote(text):
                lines.append(text)
            case Points(items):
                lines += items
            case Picture(_photo, caption):
                if caption:
                    lines.append(caption)
            case Facts(rows):
                lines += [f"{name}：{value}" for name, value in rows]

    return lines
