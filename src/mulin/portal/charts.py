"""Server-rendered bar charts as HTML tables, so that the figures can always be read.

Nothing is drawn with styles or scripts, only with classes and presentation attributes; it prints as it stands.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from itertools import pairwise

from django.template.loader import render_to_string
from django.utils.functional import Promise
from django.utils.safestring import SafeString

WIDTH = 1000  # of the drawing, in its own units
SERIES = 4  # more parts than this cannot be told apart

Text = str | Promise


@dataclass(frozen=True)
class BarSegment:
    """One segment of a bar: its offset, width, series and value."""

    x: int
    width: int
    series: int
    value: int


def compute_bar_segments(values: Sequence[int], full_value: int) -> list[BarSegment]:
    """Lay out a bar's segments end to end, `full_value` filling the width, without rounding gaps or overlaps."""
    edges = [0]
    for value in values:
        if value < 0:
            raise ValueError("a bar cannot show less than nothing")
        edges.append(edges[-1] + value)

    # Round the edges, not the widths, so that rounding errors do not add up.
    scaled_edges = [edge * WIDTH // full_value for edge in edges] if full_value else [0] * len(edges)

    segments = []
    for index, (left, right) in enumerate(pairwise(scaled_edges)):
        segments.append(BarSegment(x=left, width=right - left, series=index + 1, value=values[index]))
    return segments


def render_bar_chart(caption: Text, rows: Sequence[tuple[Text, int]], *, unit: Text = "") -> SafeString:
    """Render a bar with its figure for each row, the longest filling the width."""
    largest_value = max((value for _, value in rows), default=0)
    bars = []
    for label, value in rows:
        (segment,) = compute_bar_segments([value], largest_value)
        bars.append((label, segment))
    return render_to_string("charts/bars.html", {"caption": caption, "rows": bars, "unit": unit})


def render_stacked_bar_chart(
    caption: Text, series: Sequence[Text], rows: Sequence[tuple[Text, Sequence[int]]], *, unit: Text = ""
) -> SafeString:
    """Render a bar of up to four segments for each row; the table's head is the legend."""
    if len(series) > SERIES:
        raise ValueError(f"{len(series)} parts in one bar: at most {SERIES} can be told apart")
    largest_total = max((sum(values) for _, values in rows), default=0)
    bars = [(label, compute_bar_segments(values, largest_total), sum(values)) for label, values in rows]
    return render_to_string("charts/stacked.html", {"caption": caption, "series": series, "rows": bars, "unit": unit})
