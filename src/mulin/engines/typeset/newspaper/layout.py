"""The result of fitting an issue: where each story goes, which were left out and why, and the unused space."""

from __future__ import annotations

from dataclasses import dataclass

from mulin.engines.typeset.newspaper.copyfit import PlacedBlock
from mulin.engines.typeset.newspaper.grid import Grid
from mulin.engines.typeset.newspaper.headlines import Headline
from mulin.engines.typeset.newspaper.story import Filler, Story
from mulin.engines.typeset.newspaper.table import WrappedTable


@dataclass(frozen=True)
class Box:
    """A rectangle on a newspaper page, in grid columns and rows."""

    column: int
    row: int
    columns: int
    rows: int


@dataclass(frozen=True, kw_only=True)
class Frame:
    """One story, or one part of a story, positioned on a page.

    Attributes
    ----------
    story
        The piece.
    part
        From 0; a piece that goes on elsewhere has several.
    box
        Its place, with an empty row at its foot.
    head
        Its headline.
    air
        Rows between headline and text that the fit added.
    photo, caption
        Where the photo or the table stands, None without one, and the lines below it.
    table
        Its cells as lines; None without one.
    text
        Column and row on the page of every run of lines.
    filler
        Where a small text fills the foot; None without one.
    white
        Lines that stay empty.
    text_columns
        How many columns each line of the text spans.

    """

    story: Story
    part: int
    box: Box
    head: Headline
    air: int
    photo: Box | None
    caption: tuple[str, ...]
    table: WrappedTable | None
    text: tuple[PlacedBlock, ...]
    filler: Box | None
    white: int
    text_columns: int = 1


@dataclass(frozen=True)
class DroppedStory:
    """A story left out of the issue, with the reason for the editor."""

    key: str
    reason: str


@dataclass(frozen=True, kw_only=True)
class Layout:
    """The finished layout of a newspaper issue.

    Attributes
    ----------
    grid
        The grid it stands on.
    pages
        The frames of each page in reading order.
    strips
        For each page the place at its foot that no piece fills; None where there is none.
    fillers
        The small texts, to be used in turn.
    dropped
        What was left out, and why.
    remarks
        What an editor should look at, such as a headline that had to be parted where a word may be.
    missing
        Characters no face could draw.
    white
        Lines that stay empty, of `room` lines in all.
    nodes
        How much of the budget was used.

    """

    grid: Grid
    pages: tuple[tuple[Frame, ...], ...]
    strips: tuple[Box | None, ...]
    fillers: tuple[Filler, ...]
    dropped: tuple[DroppedStory, ...]
    remarks: tuple[str, ...]
    missing: tuple[str, ...]
    white: int
    room: int
    nodes: int

    @property
    def white_percent(self) -> float:
        """Return the percentage of the issue's lines that stay empty."""
        return 100 * self.white / self.room
