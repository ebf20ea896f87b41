"""The overview's map: true to scale, inside the drawing, and drawn from whatever coordinates there are.

The drawing is 500 wide and 296 high, and y grows downwards. Its contents are centred and scaled to fit within a margin
of 12. A pin's radius is 4 for one running matter and grows by 1 for each further one, up to 8.
"""

from __future__ import annotations

import json
from itertools import combinations

import pytest

from mulin.apps.reports.rules.map_drawing import do_boxes_overlap, estimate_text_width
from mulin.apps.reports.rules.pin_map import DrawnPin, Pin, Region, lay_out_pin_map
from mulin.demo import layout, neighbourhood

# At 60° north a degree of longitude is half as long as a degree of latitude.
SQUARE = [[120.0, 59.99], [120.04, 59.99], [120.04, 60.01], [120.0, 60.01]]


def test_a_square_on_the_ground_is_a_square_with_north_up() -> None:
    region = Region("甲村", json.dumps({"type": "MultiPolygon", "coordinates": [[SQUARE]]}), rural=True)
    drawing = lay_out_pin_map([region], [Pin((120.03, 60.005), "1幢", running=2, late=0)])

    assert drawing is not None
    # The square fills the height, from 12 to 284. Its side is 272, so it runs from 250 - 136 to 250 + 136 across.
    [(corners, is_rural)] = drawing.outlines
    assert corners == "114,284 386,284 386,12 114,12"
    assert is_rural is True
    # The pin is three quarters of a side, or 204, east and north of the corner (114, 284).
    assert drawing.pins == [DrawnPin(x=318, y=80, radius=5, title="1幢", late=False)]


def test_overdue_pins_lie_on_top() -> None:
    pins = [Pin((120, 30), "逾期", running=1, late=1), Pin((120, 30), "在办", running=9, late=0)]

    drawing = lay_out_pin_map([], pins)

    assert drawing is not None
    # Pins are drawn in this order, so the last one lies on top.
    assert [(pin.title, pin.radius) for pin in drawing.pins] == [("在办", 8), ("逾期", 4)]


def test_without_outlines_or_buildings_there_is_no_map() -> None:
    point_shape = json.dumps({"type": "Point", "coordinates": [120, 30]})
    regions = [Region("甲", shape=""), Region("乙", shape=point_shape, point=(120, 30))]

    assert lay_out_pin_map(regions, []) is None


@pytest.mark.parametrize("english", [False, True])
def test_the_names_of_the_demo_do_not_lie_on_each_other(*, english: bool) -> None:
    regions = []
    for area in layout.generate_town_layout(1).areas:
        name = area.plan.name_en if english else area.plan.name
        regions.append(Region(name, neighbourhood.format_geojson_polygon(area.outline)))

    drawing = lay_out_pin_map(regions, [])

    assert drawing is not None

    # A name is centred on x and stands on the baseline y, in letters of size 14; the map measures 500 by 296.
    boxes = []
    for text, x, y in drawing.names:
        half_width = estimate_text_width(text, 14) // 2
        boxes.append((x - half_width, y - 13, x + half_width, y + 2))

    assert len(boxes) >= 15
    assert not any(do_boxes_overlap(box, other_box) for box, other_box in combinations(boxes, 2))
    assert all(left >= 0 and top >= 0 and right <= 500 and bottom <= 296 for left, top, right, bottom in boxes)
