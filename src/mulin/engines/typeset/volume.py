"""A bound diary (装订本): one writer's notes of one year, by day, with an index of places."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import date
from itertools import groupby, pairwise
from typing import ClassVar

from mulin.engines.typeset import document
from mulin.engines.typeset.dates import MONTHS, format_chinese_weekday, format_english_date
from mulin.engines.typeset.document import BadSheet, NarrowText, TemplateData, join_lines_with_spaces, split_paragraphs

MAX_NOTES = 20_000  # entries
MARGIN_ROOM = 10  # characters of the margin's 9 points
LONGEST = 20_000
TEXT_ROOM = 28  # characters of a line
TOGETHER = 20  # a note of up to this many lines is kept on one page


@dataclass(frozen=True, kw_only=True)
class Noted:
    """One diary note in a bound volume.

    Attributes
    ----------
    day, time
        When it was; they stand in the order given. An unknown time is empty.
    place
        In the margin, and in the index.
    text
        The note; its line ends are kept.
    margin
        More lines for the margin, such as who it was and what became of it.
    later
        What was added, each with the words that say when.

    """

    day: date
    time: str
    place: str
    text: str
    margin: Sequence[str] = ()
    later: Sequence[tuple[str, str]] = ()

    def __post_init__(self) -> None:
        document.validate_text("时间", self.time, 20, needed=False)
        document.validate_text("地点", self.place, needed=False)
        document.validate_text("正文", self.text, LONGEST, needed=False)
        document.validate_text_list("页边", self.margin, 4_000)
        for when, text in self.later:
            document.validate_text("补记时间", when, 60)
            document.validate_text("补记", text, LONGEST, needed=False)


@dataclass(frozen=True, kw_only=True)
class Volume:
    """A bound diary: a title page, the notes by month and day, and an index of places.

    Attributes
    ----------
    title, writer, community, period
        On the title page, and small at the head of each page.
    phone
        Whom to ring when somebody finds the book.
    notes
        In order of their day.
    about
        Lines of the title page that say what the book is.
    found
        What the finder of a lost book is asked.
    english
        Whether the words round the notes are English.

    """

    template: ClassVar[str] = "volume"
    room: ClassVar[int] = 26

    title: str
    writer: str
    community: str
    period: str
    phone: str
    notes: Sequence[Noted]
    about: Sequence[str] = ()
    found: str = ""
    english: bool = False

    def __post_init__(self) -> None:
        document.validate_text("标题", self.title, 60)
        document.validate_text("记录人", self.writer)
        document.validate_text("社区", self.community)
        document.validate_text("年份", self.period, 60)
        document.validate_phone(self.phone)
        document.validate_text_list("说明", self.about, 300, at_most=10)
        document.validate_text("拾获提示", self.found, 300, needed=False)
        if not 1 <= len(self.notes) <= MAX_NOTES:
            raise BadSheet("内容", f"须为 1 至 {MAX_NOTES} 条")
        if any(after.day < before.day for before, after in pairwise(self.notes)):
            raise BadSheet("内容", "须按日期先后排列")

    @property
    def heading(self) -> str:
        """Return the document's title."""
        return join_lines_with_spaces(f"{self.title} {self.period}")

    def content(self) -> TemplateData:
        """Return the diary's data for the typst template."""
        months = []
        for month, month_notes in groupby(self.notes, lambda note: note.day.replace(day=1)):
            days = [self._serialize_diary_day(day, notes) for day, notes in groupby(month_notes, _get_diary_note_date)]
            months.append({"name": self._format_month(month), "days": days})

        return {
            "title": join_lines_with_spaces(self.title),
            "writer": join_lines_with_spaces(self.writer),
            "community": join_lines_with_spaces(self.community),
            "period": join_lines_with_spaces(self.period),
            "phone": self.phone,
            "about": split_paragraphs(self.about),
            "found": join_lines_with_spaces(self.found),
            "english": self.english,
            "months": months,
            "places": self._build_diary_place_index(),
        }

    def _format_month(self, first_day: date) -> str:
        if self.english:
            return f"{MONTHS[first_day.month - 1]} {first_day.year}"
        return f"{first_day.year}年{first_day.month}月"

    def _serialize_diary_day(self, day: date, notes: Iterable[Noted]) -> TemplateData:
        name = format_english_date(day) if self.english else f"{day.month}月{day.day}日　{format_chinese_weekday(day)}"
        return {"name": name, "notes": [_serialize_diary_note(note) for note in notes]}

    def _build_diary_place_index(self) -> list[TemplateData]:
        """Return each place with the numbers of its notes, in natural order: 2-101 before 12-101."""
        note_numbers_by_place: dict[str, list[int]] = {}
        for number, note in enumerate(self.notes):
            note_numbers_by_place.setdefault(join_lines_with_spaces(note.place), []).append(number)
        return [
            {"name": place, "notes": note_numbers_by_place[place]}
            for place in sorted(note_numbers_by_place, key=natural_sort_key)
        ]


def _get_diary_note_date(note: Noted) -> date:
    return note.day


def _estimate_line_count(texts: Iterable[str], room: int) -> int:
    """Estimate the most lines that texts take at `room` characters a line."""
    return sum(1 + len(line) // room for text in texts for line in text.splitlines())


def _serialize_diary_note(note: Noted) -> TemplateData:
    body = [note.text, *(part for addition in note.later for part in addition)]
    line_count = max(_estimate_line_count(body, TEXT_ROOM), _estimate_line_count(note.margin, MARGIN_ROOM))
    return {
        "whole": line_count <= TOGETHER,
        "time": note.time,
        "place": NarrowText(join_lines_with_spaces(note.place), MARGIN_ROOM),
        "margin": [NarrowText(join_lines_with_spaces(line), MARGIN_ROOM) for line in note.margin],
        "text": split_paragraphs([note.text]),
        "later": [{"when": when, "text": split_paragraphs([text])} for when, text in note.later],
    }


def natural_sort_key(name: str) -> list[tuple[int, str]]:
    """Return a sort key that compares the numbers in a place name numerically.

    Examples
    --------
    >>> sorted(["12-101", "2-1001", "2-101", "凉亭"], key=natural_sort_key)
    ['2-101', '2-1001', '12-101', '凉亭']

    """
    after_all_numbers = 10**9  # a run of digits has at most nine
    parts = re.findall(r"\d{1,9}|\D+", name)
    return [(int(part), "") if part.isdecimal() else (after_all_numbers, part) for part in parts]
