"""Small charts as inline SVG: a trend over months, a sparkline and a meter. Classes colour them."""

from __future__ import annotations

from collections.abc import Sequence

from django.utils.functional import Promise
from django.utils.html import format_html, format_html_join
from django.utils.safestring import SafeString

Text = str | Promise
WIDTH = 500
HEIGHT = 296
# of the plotted area
LEFT = 44
TOP = 24
BOTTOM = 268
GRID_LINES = 4
SPARK_WIDTH = 120
SPARK_HEIGHT = 30
_SPARK_MARGIN = 4


def choose_chart_gridline_step(most: int) -> int:
    """Return the round distance between grid lines at which the largest value fits under the top one.

    >>> [choose_chart_gridline_step(most) for most in (0, 4, 5, 29, 171, 4001)]
    [1, 1, 2, 10, 50, 1500]
    """
    for step in (1, 2, 3, 5):
        if step * GRID_LINES >= most:
            return step

    scale = 1
    while True:
        for leading_digits in (10, 15, 20, 25, 30, 40, 50):
            step = leading_digits * scale
            if step * GRID_LINES >= most:
                return step
        scale *= 10


def _format_svg_points(points: Sequence[tuple[int, int]]) -> str:
    return " ".join(f"{x},{y}" for x, y in points)


def render_trend_chart(
    description: Text, labels: Sequence[str], *, bars: Sequence[int], dashed: Sequence[int], solid: Sequence[int]
) -> SafeString:
    """Render an SVG chart with one series as bars and two as lines, on one scale from zero.

    The page also shows the series as a table.
    """
    step = choose_chart_gridline_step(max([0, *bars, *dashed, *solid]))
    # Each label has an equal slot of the plot's width; its bar stands an odd number of half slots from the left.
    bar_centres = [LEFT + (WIDTH - LEFT) * (2 * index + 1) // (2 * len(labels)) for index in range(len(labels))]

    def scale_to_height(value: int) -> int:
        return (BOTTOM - TOP) * value // (step * GRID_LINES)

    def compute_line_points(values: Sequence[int]) -> list[tuple[int, int]]:
        return [(x, BOTTOM - scale_to_height(value)) for x, value in zip(bar_centres, values, strict=True)]

    grid_lines = []
    for index in range(GRID_LINES + 1):
        line_y = BOTTOM - scale_to_height(index * step)
        style = "axis" if index == 0 else "grid"
        label_x = LEFT - 6
        grid_lines.append((style, LEFT, line_y, WIDTH, label_x, line_y, index * step))
    grid = format_html_join(
        "",
        '<path class="chart__{}" d="M{} {}H{}"/><text x="{}" y="{}" dy="5" text-anchor="end">{}</text>',
        grid_lines,
    )

    columns = format_html_join(
        "",
        '<rect class="chart__bar" x="{}" y="{}" width="20" height="{}" rx="2"/>'
        '<text x="{}" y="{}" text-anchor="middle">{}</text>',
        (
            (x - 10, y, BOTTOM - y, x, BOTTOM + 20, label)
            for (x, y), label in zip(compute_line_points(bars), labels, strict=True)
        ),
    )
    dots = format_html_join("", '<circle class="chart__dot" cx="{}" cy="{}" r="3.5"/>', compute_line_points(solid))

    labelled_indexes = []
    if bars:
        peak_index = bars.index(max(bars))
        latest_index = len(bars) - 1
        labelled_indexes = sorted({peak_index, latest_index})
    values = format_html_join(
        "",
        '<text class="chart__value" x="{}" y="{}" text-anchor="middle">{}</text>',
        (
            (bar_centres[index], BOTTOM - scale_to_height(bars[index]) - 7, bars[index])
            for index in labelled_indexes
            if bars[index]
        ),
    )

    return format_html(
        '<svg class="chart" viewBox="0 0 {} {}" role="img" aria-label="{}">{}{}'
        '<polyline class="chart__line chart__line--done" points="{}"/><polyline class="chart__line" points="{}"/>'
        "{}{}</svg>",
        WIDTH,
        HEIGHT,
        description,
        grid,
        columns,
        _format_svg_points(compute_line_points(dashed)),
        _format_svg_points(compute_line_points(solid)),
        dots,
        values,
    )


def render_sparkline(title: Text, values: Sequence[int], *, says: Text) -> SafeString:
    """Render an SVG sparkline scaled from zero to the peak; `says` is its text alternative."""
    plot_width = SPARK_WIDTH - 2 * _SPARK_MARGIN
    plot_height = SPARK_HEIGHT - 2 * _SPARK_MARGIN
    baseline = SPARK_HEIGHT - _SPARK_MARGIN
    peak = max(values, default=0) or 1
    last_index = max(len(values) - 1, 1)
    points = [
        (_SPARK_MARGIN + index * plot_width // last_index, baseline - value * plot_height // peak)
        for index, value in enumerate(values)
    ]

    area = []
    if points:
        first_x, _first_y = points[0]
        last_x, _last_y = points[-1]
        area = [(first_x, SPARK_HEIGHT), *points, (last_x, SPARK_HEIGHT)]

    dot_on_last_point = format_html_join("", '<circle cx="{}" cy="{}" r="3"/>', points[-1:])
    return format_html(
        '<svg class="spark" viewBox="0 0 {} {}" role="img" focusable="false"><title>{}</title><desc>{}</desc>'
        '<polygon points="{}"/><polyline points="{}"/>{}</svg>',
        SPARK_WIDTH,
        SPARK_HEIGHT,
        title,
        says,
        _format_svg_points(area),
        _format_svg_points(points),
        dot_on_last_point,
    )


def render_meter(percent: int, style: str = "") -> SafeString:
    """Render a percentage as a decorative SVG bar, to stand beside the figure."""
    return format_html(
        '<svg class="meter {}" aria-hidden="true" focusable="false"><rect width="100%" height="100%" rx="3"/>'
        '<rect width="{}%" height="100%" rx="3"/></svg>',
        style,
        max(0, min(100, percent)),
    )
