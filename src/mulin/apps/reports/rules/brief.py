"""Pure rules for a brief: its figures, its hashed content, and comparison with the published figures."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

from mulin import canon

COUNTS = (
    "matters", "voices", "people", "nameless", "promised", "delivered", "late", "dropped",
    "solved", "not_solved", "unjudged", "running",
)  # fmt: skip
MOST_MATTERS = 200  # a brief is a selection; nobody would read more
LONGEST_ASK = 3000
LONGEST_ANSWER = 5000


@dataclass(frozen=True)
class ComparedFigure:
    """A brief's figure at publication (None for a draft) and now."""

    name: str
    published_value: int | None
    current_value: int

    @property
    def changed(self) -> bool:
        """Return whether the figure differs from its value at publication."""
        return self.published_value is not None and self.published_value != self.current_value


def compare_figures_with_published(published: Mapping[str, int], current: Mapping[str, int]) -> list[ComparedFigure]:
    """Pair each of a brief's current figures with its value at publication.

    >>> now = dict.fromkeys(COUNTS, 3) | {"voices": 4}
    >>> [row.name for row in compare_figures_with_published({"voices": 3}, now) if row.changed]
    ['voices']
    """
    return [ComparedFigure(name, published.get(name), current[name]) for name in COUNTS]


def serialize_brief_content(
    *, number: str, title: str, asked: str, ask: str, place: str, head: str, counted: str
) -> str:
    """Return a published brief's content as canonical JSON, for hashing.

    `asked` is the authority to which the brief is addressed, and `ask` is what it proposes. `head` is the register's
    latest hash at publication. `counted` holds the figures frozen at that time, already as canonical JSON text.

    >>> typed = {"title": "灯", "asked": "局", "ask": "换"}
    >>> serialize_brief_content(number="BG-1", **typed, place="BG/", head="0", counted="{}")[:42]
    '{"ask":"换","asked":"局","counted":"{}","hea'
    """
    return canon.to_canonical_json(
        {"number": number, "title": title, "asked": asked, "ask": ask, "place": place, "head": head, "counted": counted}
    )
