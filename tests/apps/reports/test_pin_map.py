"""The overview's map: true to scale, inside the drawing, and drawn from whatever coordinates there are."""

from __future__ import annotations

import json
from itertools import combinations

import pytest

from mulin.apps.reports.rules.map_drawing import do_boxes_overlap, estimate_text_width
from mulin.apps.reports.rules.pin_map import Pin, Region, lay_out_pin_map
from mulin.demo import layout, neighbourhood

SQUARE = [[120.0, 59.99], [120.04, 59.99], [120.04, 60.01], [120.0, 60.01]]


def test_a_square_on_the_ground_is_a_square_with_north_up() -> None:
    region = Region("甲村", json.dumps({"type": "MultiPolygon", "coordinates": [[SQUARE]]}), rural=True)
    drawing = lay_out_pin_map([region], [Pin((120.03, 60.005), "1幢", 2, 0)])

    assert drawing is not None
    assert drawing.outlines == [("114,284 386,284 386,12 114,12", True)]
    assert drawing.pins == [(318, 80, 5, "1幢", False)]


def test_overdue_pins_lie_on_top() -> None:
    drawing = lay_out_pin_map([], [Pin((120, 30), "逾期", 1, 1), Pin((120, 30), "在办", 9, 0)])
    assert drawing is not None
    assert [(pin.title, pin.radius) for pin in drawing.pins] == [("在办", 8), ("逾期", 4)]


def test_without_outlines_or_buildings_there_is_no_map() -> None:
    point = json.dumps({"type": "Point", "coordinates": [120, 30]})
    assert lay_out_pin_map([Region("甲", ""), Region("乙", point, (120, 30))], []) is None


@pytest.mark.parametrize("english", [False, True])
def test_the_names_of_the_demo_do_not_lie_on_each_other(*, english: bool) -> None:
    regions = [
        Region(area.plan.name_en if english else area.plan.name, neighbourhood.format_geojson_polygon(area.outline))
        for area in layout.generate_town_layout(1).areas
    ]
    drawing = lay_out_pin_map(regions, [])

    assert drawing is not None

    boxes = [
        (x - estimate_text_width(text, 14) // 2, y - 13, x + estimate_text_width(text, 14) // 2, y + 2)
        for text, x, y in drawing.names
    ]
    assert len(boxes) >= 15
    assert not any(do_boxes_overlap(box, other_box) for box, other_box in combinations(boxes, 2))
    assert all(left >= 0 and top >= 0 and right <= 500 and bottom <= 296 for left, top, right, bottom in boxes)
