"""The outline (提纲) of a work summary: reading a pasted one, and finding the heading under which a line stands."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from difflib import SequenceMatcher
from typing import NamedTuple

from django.utils.translation import gettext as _

from mulin.core.i18n.numerals import format_chinese_numeral
from mulin.core.refusals import require

MOST_HEADINGS = 30
LONGEST_HEADING = 60
WORK = "主要工作"
PROBLEMS = "存在的问题"
NEXT_STEPS = "下一步工作打算"

_NUMBER = re.compile(
    r"(?P<chapter>[一二三四五六七八九十]+[、.．]|第[一二三四五六七八九十]+部分[:：、]?)"
    r"|(?P<bracketed>[（(][一二三四五六七八九十\d]+[）)]、?|\d[.．]\d(?!\d))"
    r"|(?P<arabic>\d{1,2}[、.．])"
)
_SHORTEST_SHARED_WORD = 2


class OutlineHeading(NamedTuple):
    """A heading without its number; a minor one is numbered （一） and runs into its paragraph."""

    title: str
    is_minor: bool = False


def parse_outline(text: str) -> list[OutlineHeading]:
    r"""Read one heading from each line; its number gives its level.

    >>> [tuple(heading) for heading in parse_outline("一、做法\n1.党建。\n二、不足")]
    [('做法', False), ('党建', True), ('不足', False)]
    """
    headings: list[OutlineHeading] = []
    has_chapters = False
    for line in filter(None, map(str.strip, text.splitlines())):
        number = _NUMBER.match(line)
        style = number.lastgroup if number else None
        has_chapters = has_chapters or style == "chapter"

        title = line.removeprefix(number[0] if number else "").strip().rstrip("。：:；;")
        wording = {"line": line[:20], "n": LONGEST_HEADING}
        require(0 < len(title) <= LONGEST_HEADING, _("“%(line)s”：每行请只写一个标题，最多 %(n)s 个字。") % wording)

        is_minor = style == "bracketed" or (style == "arabic" and has_chapters)
        if is_minor and not headings:
            headings.append(OutlineHeading(WORK))
        require(title not in dict(headings), _("标题“%(title)s”重复，请修改其中一个。") % {"title": title})
        headings.append(OutlineHeading(title, is_minor))

    require(len(headings) <= MOST_HEADINGS, _("提纲最多 %(n)s 个标题。") % {"n": MOST_HEADINGS})
    return headings


def number_headings(headings: Iterable[OutlineHeading]) -> dict[str, str]:
    """Return the number of each title, such as 二、 or （三）."""
    numbers = {}
    major_count = 0
    minor_count = 0
    for heading in headings:
        if heading.is_minor:
            minor_count += 1
            numbers[heading.title] = f"（{format_chinese_numeral(minor_count)}）"
        else:
            major_count += 1
            minor_count = 0
            numbers[heading.title] = f"{format_chinese_numeral(major_count)}、"
    return numbers


@dataclass(frozen=True)
class Outline:
    """An office's headings. `successors` leads to them from Mulin's and from former ones."""

    headings: Sequence[OutlineHeading]
    successors: Mapping[str, str]
    categories: Mapping[str, str]

    @property
    def titles(self) -> list[str]:
        """The headings' titles in order."""
        return [heading.title for heading in self.headings]

    @property
    def text(self) -> str:
        """The outline as it would be typed."""
        return "\n".join(number + title for title, number in number_headings(self.headings).items())

    def follow_title(self, title: str) -> str:
        """Return the title that has taken a title's place, which is that title if none has."""
        end_titles = set(self.titles)
        while title not in end_titles:
            end_titles.add(title)
            title = self.successors.get(title) or title
        return title

    def suggest_successor(self, title: str) -> str:
        """Return the heading to preselect: the chosen one, else the only one that shares the longest word."""
        title = self.follow_title(title)
        if title in self.titles:
            return title

        lengths = {other: SequenceMatcher(None, title, other).find_longest_match().size for other in self.titles}
        needed_length = max(_SHORTEST_SHARED_WORD, *lengths.values())
        nearest_titles = [other for other, length in lengths.items() if length == needed_length]
        return nearest_titles[0] if len(nearest_titles) == 1 else ""

    def complete_headings(self, used_titles: Iterable[str]) -> list[OutlineHeading]:
        """Return the headings and those used titles that the outline has no place for, so that no line is lost."""
        closing_titles = [self.follow_title(PROBLEMS), self.follow_title(NEXT_STEPS)]
        missing_titles = [title for title in used_titles if title not in self.titles]
        headings = list(self.headings)

        end_of_work = next((index for index, title in enumerate(self.titles) if title in closing_titles), len(headings))
        is_minor = end_of_work > 0 and headings[end_of_work - 1].is_minor
        work_titles = [title for title in missing_titles if title not in closing_titles]
        headings[end_of_work:end_of_work] = [OutlineHeading(title, is_minor) for title in work_titles]
        return headings + [OutlineHeading(title) for title in dict.fromkeys(closing_titles) if title in missing_titles]
