"""The colours and logo of a sheet; the default is Mulin's green and roofs."""

from __future__ import annotations

from dataclasses import dataclass


@dataclass(frozen=True, kw_only=True)
class Look:
    """The colours and the mark of a community.

    Attributes
    ----------
    main, tint, gold
        As "#0f5a50": what headings are set in and white stands on; what lies behind text; what lies on `main`.
    mark, reversed
        SVG of the mark on paper, and on `main`; their letters are outlines.

    """

    main: str
    tint: str
    gold: str
    mark: str
    reversed: str
