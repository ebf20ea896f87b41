"""The parts of stories that are laid out on pages, and the rank that a story's priority gives it."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import cached_property
from typing import Final

from mulin.engines.typeset.newspaper.copyfit import LineBlock
from mulin.engines.typeset.newspaper.story import Story
from mulin.engines.typeset.newspaper.table import Table

# A story's priority runs from 1 to 10.
LEAD_PRIORITY: Final = 10
FRONT_PAGE_PRIORITY: Final = 9  # from this priority on, a story belongs on the first page
MAJOR_PRIORITY: Final = 8  # from this priority on, a story may have the largest headline and a photo of any width


@dataclass(frozen=True, eq=False)
class StoryPart:
    """A story, or one part of a long story, with its text broken into lines."""

    story: Story
    part: int  # 0 for a whole story or its beginning, then 1, 2, ... for its continuations
    text_blocks: tuple[LineBlock, ...]
    photo_pixels: tuple[int, int] | None  # width and height
    continued_from: str = ""  # the line that names the page of the previous part
    table: Table | None = None
    # For a text that stands in one block: its lines, by the number of columns that they span.
    blocks_by_width: Mapping[int, tuple[LineBlock, ...]] = field(default_factory=dict)

    @property
    def is_continuation(self) -> bool:
        """Return whether the story began on an earlier page."""
        return self.part > 0

    @cached_property
    def line_count(self) -> int:
        """Return the number of lines in the story part's text."""
        return sum(len(block.lines) for block in self.text_blocks)

    @cached_property
    def subheading_count(self) -> int:
        """Return the number of subheadings in the story part's text."""
        return sum(block.kind == "head" for block in self.text_blocks)


def get_preferred_story_width(priority: int) -> int:
    """Return the preferred width in columns for a story of the given priority.

    Examples
    --------
    >>> [get_preferred_story_width(priority) for priority in (10, 8, 5, 2)]
    [4, 3, 2, 1]

    """
    if priority == LEAD_PRIORITY:
        return 4
    if priority >= 7:
        return 3
    if priority >= 4:
        return 2
    return 1
