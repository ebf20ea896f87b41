"""The colours and logo of a printed document; the default is Mulin's green with the roofs motif."""

from __future__ import annotations

from dataclasses import dataclass


@dataclass(frozen=True, kw_only=True)
class Look:
    """A community's colours and logo, as used on printed documents.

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
