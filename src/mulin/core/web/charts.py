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
_HEADROOM = 12  # above y = 0, for the mark of a begun period
SPARK_WIDTH = 120
SPARK_HEIGHT = 30
_SPARK_MARGIN = 4
_SO_FAR_RISE = 22  # above the plot, clear of the value on a bar of full height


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


def _compute_y(value: int, step: int) -> int:
    """Return the y coordinate of a value on a scale whose grid lines are `step` apart."""
    return BOTTOM - (BOTTOM - TOP) * value // (step * GRID_LINES)


def _format_svg_points(points: Sequence[tuple[int, int]]) -> str:
    return " ".join(f"{x},{y}" for x, y in points)


def _render_grid_lines(step: int) -> SafeString:
    """Render the axis and the grid lines above it, each with its value on the left."""
    lines = []
    for index in range(GRID_LINES + 1):
        value = index * step
        style = "axis" if index == 0 else "grid"
        y = _compute_y(value, step)
        lines.append({"style": style, "left": LEFT, "right": WIDTH, "y": y, "label_x": LEFT - 6, "value": value})
    return format_html_join(
        "",
        '<path class="chart__{style}" d="M{left} {y}H{right}"/>'
        '<text x="{label_x}" y="{y}" dy="5" text-anchor="end">{value}</text>',
        lines,
    )


def _render_bars(bar_tops: Sequence[tuple[int, int]], labels: Sequence[str], style: str = "chart__bar") -> SafeString:
    """Render a bar from the axis up to each point, with its label below the axis."""
    shared = {"style": style, "label_y": BOTTOM + 20}
    bars = [
        {"left": x - 10, "top": y, "height": BOTTOM - y, "centre": x, "label": label, **shared}
        for (x, y), label in zip(bar_tops, labels, strict=True)
    ]
    return format_html_join(
        "",
        '<rect class="{style}" x="{left}" y="{top}" width="20" height="{height}" rx="2"/>'
        '<text x="{centre}" y="{label_y}" text-anchor="middle">{label}</text>',
        bars,
    )


def _render_bar_values(bar_tops: Sequence[tuple[int, int]], values: Sequence[int]) -> SafeString:
    """Render the value above the highest bar and above the latest one, unless it is zero."""
    labelled_indexes = []
    if values:
        peak_index = values.index(max(values))
        latest_index = len(values) - 1
        labelled_indexes = sorted({peak_index, latest_index})

    texts = []
    for index in labelled_indexes:
        if values[index]:
            x, y = bar_tops[index]
            texts.append((x, y - 7, values[index]))
    return format_html_join("", '<text class="chart__value" x="{}" y="{}" text-anchor="middle">{}</text>', texts)


def _render_begun_slot(slot_count: int, so_far: str) -> SafeString:
    """Render a shade behind the last slot, with the words that say how far its period has got."""
    slot_width = (WIDTH - LEFT) // slot_count
    return format_html(
        '<rect class="chart__begun" x="{left}" y="{top}" width="{width}" height="{height}"/>'
        '<text x="{right}" y="{label_y}" text-anchor="end">{so_far}</text>',
        left=WIDTH - slot_width,
        top=TOP,
        width=slot_width,
        height=BOTTOM - TOP,
        right=WIDTH,
        label_y=TOP - _SO_FAR_RISE,
        so_far=so_far,
    )


def render_trend_chart(
    description: Text,
    labels: Sequence[str],
    *,
    bars: Sequence[int],
    dashed: Sequence[int],
    solid: Sequence[int],
    so_far: str = "",
) -> SafeString:
    """Render an SVG chart with one series as bars and two as lines, on one scale from zero.

    `so_far`, from `format_so_far`, says that the last period has only begun. Its bar is then hollow, and the lines end
    before it, as they would seem to fall. The page also shows the series as a table.
    """
    step = choose_chart_gridline_step(max([0, *bars, *dashed, *solid]))
    # Each label has an equal slot of the plot's width; its bar stands an odd number of half slots from the left.
    bar_centres = [LEFT + (WIDTH - LEFT) * (2 * index + 1) // (2 * len(labels)) for index in range(len(labels))]

    def compute_points(values: Sequence[int]) -> list[tuple[int, int]]:
        return [(x, _compute_y(value, step)) for x, value in zip(bar_centres, values, strict=True)]

    whole_count = len(labels) - 1 if so_far else len(labels)
    bar_tops = compute_points(bars)
    dashed_points = compute_points(dashed)
    solid_points = compute_points(solid)
    begun_dashes = [(x - 6, y) for x, y in dashed_points[whole_count:]]
    return format_html(
        '<svg class="chart" viewBox="0 -{headroom} {width} {height}" role="img" aria-label="{description}">'
        "{begun_slot}{grid}{bars}{begun_bar}"
        '<polyline class="chart__line chart__line--done" points="{dashed}"/>{begun_dash}'
        '<polyline class="chart__line" points="{solid}"/>{dots}{values}</svg>',
        width=WIDTH,
        headroom=_HEADROOM,
        height=HEIGHT + _HEADROOM,
        description=f"{description} ({labels[-1]} {so_far})" if so_far else description,
        begun_slot=_render_begun_slot(len(labels), so_far) if so_far else "",
        grid=_render_grid_lines(step),
        bars=_render_bars(bar_tops[:whole_count], labels[:whole_count]),
        begun_bar=_render_bars(bar_tops[whole_count:], labels[whole_count:], "chart__bar chart__bar--begun"),
        dashed=_format_svg_points(dashed_points[:whole_count]),
        begun_dash=format_html_join("", '<path class="chart__line chart__line--done" d="M{} {}h13"/>', begun_dashes),
        solid=_format_svg_points(solid_points[:whole_count]),
        dots=format_html_join("", '<circle class="chart__dot" cx="{}" cy="{}" r="3.5"/>', solid_points),
        values=_render_bar_values(bar_tops, bars),
    )


def render_sparkline(title: Text, values: Sequence[int], *, says: Text, so_far: str = "") -> SafeString:
    """Render an SVG sparkline scaled from zero to the peak; `says` is its text alternative.

    With `so_far`, as in `render_trend_chart`, the last value is a hollow dot that the line does not reach.
    """
    plot_width = SPARK_WIDTH - 2 * _SPARK_MARGIN
    plot_height = SPARK_HEIGHT - 2 * _SPARK_MARGIN
    baseline = SPARK_HEIGHT - _SPARK_MARGIN
    peak = max(values, default=0) or 1
    last_index = max(len(values) - 1, 1)
    points = [
        (_SPARK_MARGIN + index * plot_width // last_index, baseline - value * plot_height // peak)
        for index, value in enumerate(values)
    ]

    line = points[:-1] if so_far else points
    area = []
    if line:
        first_x, _first_y = line[0]
        last_x, _last_y = line[-1]
        area = [(first_x, SPARK_HEIGHT), *line, (last_x, SPARK_HEIGHT)]

    dot = '<circle class="spark__begun" cx="{}" cy="{}" r="3"/>' if so_far else '<circle cx="{}" cy="{}" r="3"/>'
    dot_on_last_point = format_html_join("", dot, points[-1:])
    return format_html(
        '<svg class="spark" viewBox="0 0 {} {}" role="img" focusable="false"><title>{}</title><desc>{}</desc>'
        '<polygon points="{}"/><polyline points="{}"/>{}</svg>',
        SPARK_WIDTH,
        SPARK_HEIGHT,
        title,
        f"{says} ({so_far})" if so_far else says,
        _format_svg_points(area),
        _format_svg_points(line),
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
