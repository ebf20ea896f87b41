"""The lines and sections of a summary's draft: Mulin's wording of a result, and what the writer made of it."""

from __future__ import annotations

import hashlib
from dataclasses import dataclass, field

from mulin.apps.reports.models import SummaryLine
from mulin.apps.reports.rules.rewriting import update_figures
from mulin.core.publications.results import Result, ResultKind


def compute_key(name: str) -> str:
    """Return what stands for a name in addresses and rows; the name may hold a typed title."""
    return hashlib.sha256(name.encode()).hexdigest()[:16]


@dataclass
class DraftLine:
    """A line; one without a `result` is the writer's own, or has lost its record."""

    key: str
    stored: SummaryLine
    heading: str
    result: Result | None = None
    wording: str = ""
    is_proposed: bool = False

    @property
    def text(self) -> str:
        """The writer's words, else Mulin's."""
        return self.stored.text or self.wording

    @property
    def is_withdrawn(self) -> bool:
        """Whether it was rewritten from a record that the summary no longer has."""
        return self.result is None and bool(self.stored.wording)

    @property
    def is_outdated(self) -> bool:
        """Whether its record has changed since it was rewritten."""
        return bool(self.result and self.stored.text) and self.stored.wording != self.wording

    @property
    def updated_text(self) -> str:
        """The writer's words with the record's new figures, where that is all that has changed."""
        return update_figures(self.text, self.stored.wording, self.wording) if self.is_outdated else ""

    @property
    def is_ticked(self) -> bool:
        """Whether it goes into the paper."""
        if self.is_withdrawn:
            return False
        return self.is_proposed if self.stored.is_ticked is None else self.stored.is_ticked

    @property
    def is_listed(self) -> bool:
        """Whether the page shows it without being asked for more."""
        return self.is_proposed or self.stored.pk is not None

    @property
    def category(self) -> str:
        """The key of the lines that can be moved with it; problems and next steps have none."""
        if self.result is None or self.result.kind in (ResultKind.PROBLEM, ResultKind.NEXT_STEP):
            return ""
        return compute_key(self.result.category)


@dataclass
class DraftSection:
    """A heading with its lines. `title` is as in the outline, and `name` as printed; the opening has neither."""

    title: str
    name: str = ""
    number: str = ""
    lines: list[DraftLine] = field(default_factory=list)
    is_minor: bool = False
    is_enumerated: bool = False  # its points are counted 一是, 二是
    is_printed: bool = False

    @property
    def key(self) -> str:
        """What stands for the section in addresses."""
        return compute_key(self.title)

    @property
    def label(self) -> str:
        """The heading with its number."""
        return self.number + self.name

    @property
    def ticked_lines(self) -> list[DraftLine]:
        """The lines that go into the paper."""
        return [line for line in self.lines if line.is_ticked]
