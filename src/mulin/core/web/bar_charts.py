"""Small linked bar charts, rendered in Python rather than by templates because a page has dozens of them."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from html import escape

from django.utils.safestring import SafeString, mark_safe

WIDTH = 1000  # of the drawing, in its own units
LEAST = 12  # a figure that is not nought can be seen
_BOX = '<svg viewBox="0 0 1000 24" preserveAspectRatio="none" aria-hidden="true" focusable="false">'


def compute_bar_widths(figures: list[int]) -> list[int]:
    """Return the width of each figure's bar; the largest figure fills the drawing.

    >>> compute_bar_widths([4, 1, 0, 400])
    [12, 12, 0, 1000]
    """
    most = max(figures, default=0) or 1
    return [max(n * WIDTH // most, LEAST) if n else 0 for n in figures]


def render_bar_list(rows: Iterable[tuple[str, int, str]], unit: Callable[[int], str] | None = None) -> SafeString:
    """Render an HTML list of bars from (label, figure, link) rows; an empty link gives a plain bar.

    `unit` is the word behind a figure: one matter, two matters.

    >>> "<b>3 <small>x</small></b>" in render_bar_list([("a", 3, "/a/")], lambda n: "x")
    True
    """
    found = list(rows)
    drawn = zip(found, compute_bar_widths([n for _label, n, _link in found]), strict=True)
    lines = []
    for (label, n, link), width in drawn:
        bar = f'{_BOX}<rect class="chart__bar" x="0" y="3" width="{width}" height="18"/></svg>'
        figure = f"<b>{n} <small>{escape(unit(n))}</small></b>" if unit else f"<b>{n}</b>"
        inside = f'<span class="bars__label">{escape(str(label))}</span>{bar}{figure}'
        lines.append(f'<li><a href="{escape(link)}">{inside}</a></li>' if link else f"<li><span>{inside}</span></li>")
    return mark_safe(f'<ul class="bars">{"".join(lines)}</ul>')
