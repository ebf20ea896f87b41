"""What the sections of the search page have in common: the typed words, and the lines that are found."""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from datetime import date, datetime
from functools import cached_property
from typing import Any

from django.db.models import QuerySet

from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.models import MarkKind, Person
from mulin.core.people.queries.mark_kinds import list_visible_resident_mark_kinds
from mulin.core.places.models import Place
from mulin.core.records.search.columns import build_code_regex
from mulin.core.workbench.action_pages import Text
from mulin.engines.text.excerpts import ExcerptPart, build_search_excerpt
from mulin.engines.text.query_parsing import parse_search_question
from mulin.engines.text.tokens import normal

LONGEST_SEARCH = 60  # characters


@dataclass(frozen=True)
class Search:
    """The words that a viewer looks for."""

    viewer: Viewer
    words: str
    now: datetime

    @property
    def today(self) -> date:
        """The day of the search."""
        return to_local_date(self.now)

    @property
    def is_single_character(self) -> bool:
        """Whether the words are too short to look for in columns, where they would show many people's data."""
        return len(normal(self.words)) == 1

    @cached_property
    def mark_kinds(self) -> dict[str, MarkKind]:
        """The residents' tags and columns that the viewer works with, by code."""
        return {kind.code: kind for kind in list_visible_resident_mark_kinds(self.viewer)}

    @cached_property
    def _spellings(self) -> list[str]:
        return [spelling for spellings in parse_search_question(self.words) for spelling in spellings]

    def highlight(self, text: Text, *other_words: str) -> list[ExcerptPart]:
        """Return a text around its first match, with the matches marked."""
        code_regex = build_code_regex(self.words)
        codes = re.findall(code_regex, str(text)) if code_regex else []
        return build_search_excerpt(str(text), [*self._spellings, *map(normal, (*codes, *other_words))])


@dataclass(frozen=True)
class HitButton:
    """The button beside a result; with `posted` fields it sends a form."""

    label: Text
    url: str
    icon: str = ""
    posted: dict[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class SearchHit:
    """One displayed search result: its URL, highlighted heading and text, and details shown beside it."""

    url: str
    head: Sequence[ExcerptPart]
    text: Sequence[ExcerptPart] = ()
    details: Sequence[str | Place] = ()
    phone: str = ""
    icon: str = "file-text"
    tag: Text = ""
    button: HitButton | None = None
    person: Person | None = None  # the person whom the 拨打 button beside the result calls
    is_named: bool = False  # the words are its name, and do not just occur in it
    is_resident_action: bool = False  # the words name both a resident and what is to be done for her


@dataclass(frozen=True)
class SectionResults:
    """A search section's hits on one page, and whether there are more."""

    code: str
    title: Text
    hits: list[SearchHit]
    has_more: bool = False
    words: str = ""  # that were looked for, which may be looser than the typed ones


@dataclass(frozen=True)
class StaffSearchSection:
    """A staff search section. `find` gives at least as many rows as asked for, if it has them.

    `show` gets only the rows that are displayed, and logs what they reveal.
    """

    code: str
    title: Text
    verb: str
    find: Callable[[Search, int], Sequence[Any] | QuerySet[Any]]
    show: Callable[[Search, list[Any]], list[SearchHit]]

    def run(self, search: Search, start: int, count: int) -> SectionResults:
        """Return one page of the section."""
        stop = start + count + 1  # one extra row shows whether there are more, without a count query
        rows = list(self.find(search, stop)[start:stop])
        hits = self.show(search, rows[:count]) if rows else []
        return SectionResults(self.code, self.title, hits, has_more=len(rows) > count, words=search.words)


def join_details(*details: Text) -> str:
    """Join the details that are not empty into one line."""
    return " · ".join(str(detail) for detail in details if detail)
