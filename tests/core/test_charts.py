"""Trend charts, sparklines and meters are drawn to scale from zero, with their text escaped."""

from __future__ import annotations

import re

import pytest

from mulin.core.web.charts import render_meter, render_sparkline, render_trend_chart


def test_a_trend_has_bars_and_lines_on_one_scale() -> None:
    svg = render_trend_chart("每月", ["1月", "<2月>"], bars=[8, 2], dashed=[4, 0], solid=[0, 6])

    # The plot runs from x = 44 to 500, so the two months are centred on 44 + 114 = 158 and 44 + 342 = 386.
    # Zero lies at y = 268 and the highest value, 8, at y = 24. A value therefore lies at y = 268 - 30.5 * value, which
    # is 207 for 2, 146 for 4 and 85 for 6.
    dashed_points, solid_points = re.findall(r'points="([^"]+)"', svg)
    assert dashed_points == "158,146 386,268"
    assert solid_points == "158,268 386,85"

    # A bar is (x, y, height). It begins 10 to the left of its month's centre and reaches down to y = 268.
    bars = re.findall(r'chart__bar" x="(\d+)" y="(\d+)" width="20" height="(\d+)"', svg)
    assert bars == [("148", "24", "244"), ("376", "207", "61")]

    assert re.findall(r'text-anchor="end">(\d+)', svg) == ["0", "2", "4", "6", "8"]
    assert "&lt;2月&gt;" in svg
    assert "style=" not in svg


def test_a_begun_month_is_a_hollow_bar_that_the_lines_do_not_fall_to() -> None:
    labels = ["11月", "12月", "1月"]
    svg = render_trend_chart("每月", labels, bars=[8, 8, 2], dashed=[4, 4, 0], solid=[6, 6, 0], so_far="截至1月1日")

    # The three months are centred on x = 120, 272 and 424.
    assert re.findall(r'points="([^"]+)"', svg) == ["120,146 272,146", "120,85 272,85"]
    assert re.findall(r'chart__bar--begun" x="(\d+)" y="(\d+)"', svg) == [("414", "207")]
    assert 'aria-label="每月 (1月 截至1月1日)"' in svg
    assert ">截至1月1日</text>" in svg


def test_a_sparkline_does_not_fall_to_a_begun_month() -> None:
    svg = render_sparkline("每月", [4, 4, 0], says="4, 4, 0", so_far="截至1月1日")
    assert '<polyline points="4,4 60,4"' in svg
    assert '<circle class="spark__begun" cx="116" cy="26"' in svg
    assert "<desc>4, 4, 0 (截至1月1日)</desc>" in svg


def test_a_line_above_every_bar_stays_inside_the_chart() -> None:
    svg = render_trend_chart("每月", ["1月"], bars=[1], dashed=[200], solid=[0])
    assert 'points="272,24"' in svg  # y = 24 is the top of the scale


def test_a_sparkline_says_it_in_words_and_ends_in_a_dot() -> None:
    svg = render_sparkline("每月", [0, 4, 2], says="从 0 到 2")
    assert "<title>每月</title><desc>从 0 到 2</desc>" in svg
    # The picture is 120 by 30 with a margin of 4, so x runs from 4 to 116, zero lies at y = 26 and the peak at y = 4.
    assert '<polyline points="4,26 60,4 116,15"' in svg
    assert 'cx="116" cy="15"' in svg


def test_empty_data_renders_without_an_error() -> None:
    assert "<polyline" in render_sparkline("空", [], says="没有")
    assert "chart__value" not in render_trend_chart("空", ["1月"], bars=[0], dashed=[0], solid=[0])


@pytest.mark.parametrize(("percent", "width"), [(-1, "0"), (61, "61"), (140, "100")])
def test_a_meter_never_leaves_its_track(percent: int, width: str) -> None:
    _track_width, bar_width = re.findall(r'width="(\d+)%"', render_meter(percent))
    assert bar_width == width
