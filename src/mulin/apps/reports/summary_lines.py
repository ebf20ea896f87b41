"""The lines and sections of a summary's draft: Mulin's wording of a result, and what the writer made of it."""

from __future__ import annotations

import hashlib
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field

from mulin.apps.reports.models import SummaryLine
from mulin.apps.reports.rules.rewriting import update_figures
from mulin.core.parsing.personal_details import remove_details
from mulin.core.people.queries.details_in_text import find_personal_details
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
    """A heading with its lines. `title` is as in the outline, and `label` as printed; the opening has neither."""

    title: str
    label: str = ""
    lines: list[DraftLine] = field(default_factory=list)
    is_minor: bool = False
    is_enumerated: bool = False  # its points are counted 一是, 二是
    is_printed: bool = False

    @property
    def key(self) -> str:
        """What stands for the section in addresses."""
        return compute_key(self.title)

    @property
    def ticked_lines(self) -> list[DraftLine]:
        """The lines that go into the paper."""
        return [line for line in self.lines if line.is_ticked]


def remove_details_from_texts(texts: Sequence[str], names: Iterable[str] = ()) -> tuple[list[str], list[str]]:
    """Return texts without names, doors, telephones and identity numbers, and what was found; the roll is read once."""
    separator = "。\n"
    details = find_personal_details(separator.join(texts), names=names) if texts else []

    clean_texts = []
    start = 0
    for text in texts:
        own_details = [
            detail._replace(start=detail.start - start, end=detail.end - start)
            for detail in details
            if start <= detail.start < start + len(text)
        ]
        clean_texts.append(remove_details(text, own_details))
        start += len(text) + len(separator)
    return clean_texts, list(dict.fromkeys(detail.text for detail in details))


def mask_wordings(lines: Iterable[DraftLine]) -> None:
    """Take residents out of Mulin's wording, unless its record is published with them."""
    private_lines = [line for line in lines if line.result and not line.result.public]
    wordings, _details = remove_details_from_texts([line.wording for line in private_lines])
    for line, wording in zip(private_lines, wordings, strict=True):
        line.wording = wording
