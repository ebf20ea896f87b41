"""Small linked bar charts, rendered in Python rather than by templates because a page has dozens of them."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from html import escape

from django.utils.safestring import SafeString, mark_safe

WIDTH = 1000  # of the drawing, in its own units
LEAST = 12  # the least width, so that every figure above zero is visible
_SVG_START = '<svg viewBox="0 0 1000 24" preserveAspectRatio="none" aria-hidden="true" focusable="false">'


def compute_bar_widths(figures: list[int]) -> list[int]:
    """Return the width of each figure's bar; the largest figure fills the drawing.

    >>> compute_bar_widths([4, 1, 0, 400])
    [12, 12, 0, 1000]
    """
    largest = max(figures, default=0) or 1
    return [max(figure * WIDTH // largest, LEAST) if figure else 0 for figure in figures]


def render_bar_list(rows: Iterable[tuple[str, int, str]], unit: Callable[[int], str] | None = None) -> SafeString:
    """Render an HTML list of bars from (label, figure, link) rows; an empty link gives a plain bar.

    `unit` is the word behind a figure: one matter, two matters.

    >>> "<b>3 <small>x</small></b>" in render_bar_list([("a", 3, "/a/")], lambda n: "x")
    True
    """
    bar_rows = list(rows)
    widths = compute_bar_widths([figure for _label, figure, _link in bar_rows])

    lines = []
    for (label, figure, link), width in zip(bar_rows, widths, strict=True):
        bar = f'{_SVG_START}<rect class="chart__bar" x="0" y="3" width="{width}" height="18"/></svg>'
        figure_html = f"<b>{figure} <small>{escape(unit(figure))}</small></b>" if unit else f"<b>{figure}</b>"
        content = f'<span class="bars__label">{escape(str(label))}</span>{bar}{figure_html}'
        lines.append(f'<li><a href="{escape(link)}">{content}</a></li>' if link else f"<li><span>{content}</span></li>")

    return mark_safe(f'<ul class="bars">{"".join(lines)}</ul>')
