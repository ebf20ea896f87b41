"""Charts: bars end to end, figures beside them, nothing drawn with styles."""

from __future__ import annotations

import re

import pytest
from hypothesis import given
from hypothesis import strategies as st

from mulin.portal import charts
from tests.markup import compact_markup


@given(st.lists(st.integers(0, 10**9), min_size=1, max_size=4), st.integers(0, 10**9))
def test_parts_lie_end_to_end_and_never_leave_the_drawing(values: list[int], headroom: int) -> None:
    maximum = sum(values) + headroom
    segments = charts.compute_bar_segments(values, maximum)

    assert [segment.value for segment in segments] == values

    edge = 0
    for segment in segments:
        assert segment.x == edge
        assert segment.width >= 0
        edge += segment.width
    assert edge <= charts.WIDTH
    if headroom == 0 and maximum > 0:
        assert edge == charts.WIDTH


def test_bars_carry_their_figures_and_names() -> None:
    markup = charts.render_bar_chart("今年收到的反映", [("停车", 50), ("<b>", 100), ("其他", 0)], unit="句")

    assert re.findall(r'class="chart__bar"[^>]*width="(\d+)"', markup) == ["500", "1000", "0"]
    assert "50 句" in markup
    assert "&lt;b&gt;" in markup
    assert "<caption>今年收到的反映</caption>" in markup
    assert "style=" not in markup


def test_stacked_bars_keep_the_order_of_the_key() -> None:
    markup = charts.render_stacked_bar_chart("办得怎样", ["解决了", "没解决"], [("甲", [3, 1]), ("乙", [0, 2])])

    # Part, left edge and width; the longest bar is 1000 wide.
    assert re.findall(r'class="chart__part--(\d)" x="(\d+)" y="2" width="(\d+)"', markup) == [
        ("1", "0", "750"),
        ("2", "750", "250"),
        ("1", "0", "0"),
        ("2", "0", "500"),
    ]

    _before, _label, from_cell = compact_markup(markup).partition('data-label="没解决">')
    cell, _end_tag, _after = from_cell.partition("</td>")
    assert cell.endswith(">1")
    assert "chart__swatch" in cell, "the key stands beside the figure where the heads are folded away"


def test_what_cannot_be_drawn_is_refused() -> None:
    with pytest.raises(ValueError, match="less than nothing"):
        charts.compute_bar_segments([1, -1], 5)
    with pytest.raises(ValueError, match="at most 4"):
        charts.render_stacked_bar_chart("多", ["a", "b", "c", "d", "e"], [])


def test_chart_of_zero_values_is_rendered() -> None:
    assert "<table" in charts.render_bar_chart("空", [("甲", 0)])
