import json

import pytest

from mulin.core.places.geometry import clean_geojson_outline, is_point_in_polygons, parse_degrees, parse_geojson_outline
from mulin.core.refusals import Refusal

RING = [[0, 0], [10, 0], [10, 10], [0, 10], [0, 0]]
HOLE = [[4, 4], [6, 4], [6, 6], [4, 6], [4, 4]]


def build_polygon(*rings):
    return json.dumps({"type": "Polygon", "coordinates": list(rings)})


def parse_point(x, y):
    return parse_degrees(str(x), limit=180), parse_degrees(str(y), limit=90)


@pytest.mark.parametrize(
    ("x", "y", "inside"),
    [(1, 1, True), (5, 5, False), (0, 5, True), (10, 10, True), (4, 5, True), (11, 5, False), (-0.0000001, 5, False)],
)
def test_point_in_polygon_is_exact_at_edges_and_holes(x, y, inside):
    parts = parse_geojson_outline(build_polygon(RING, HOLE))
    assert is_point_in_polygons(parts, parse_point(x, y)) is inside


def test_ring_orientation_does_not_matter():
    parts = parse_geojson_outline(build_polygon(RING[::-1]))
    assert is_point_in_polygons(parts, parse_point(5, 5))


@pytest.mark.parametrize(("x", "inside"), [(-1, False), (0, True), (3, True), (10, True), (11, False)])
def test_a_vertex_at_the_same_height_is_counted_once(x, inside):
    diamond = [[0, 0], [5, 5], [10, 0], [5, -5], [0, 0]]
    parts = parse_geojson_outline(build_polygon(diamond))
    assert is_point_in_polygons(parts, parse_point(x, 0)) is inside


def test_point_may_lie_in_any_part_of_a_multipolygon():
    triangle = [[20, 0], [30, 0], [25, 9], [20, 0]]
    text = json.dumps({"type": "MultiPolygon", "coordinates": [[RING], [triangle]]})
    parts = parse_geojson_outline(text)

    assert is_point_in_polygons(parts, parse_point(25, 5))
    assert not is_point_in_polygons(parts, parse_point(15, 5))


def test_outline_is_stored_with_seven_decimals():
    outline = clean_geojson_outline(
        build_polygon([[120.12345678, 30.1], [120.2, 30.1], [120.2, 30.3], [120.12345678, 30.1]])
    )
    assert "[120.1234568, 30.1]" in outline
    assert clean_geojson_outline(outline) == outline
    assert clean_geojson_outline("  ") == ""


@pytest.mark.parametrize(
    "text",
    [
        "{",
        "[]",
        "null",
        "1e999",
        "[" * 5000,
        '{"type":"Point","coordinates":[1,2]}',
        '{"type":"Polygon"}',
        '{"type":"Polygon","coordinates":[]}',
        '{"type":"MultiPolygon","coordinates":[[]]}',
        build_polygon(RING[:3]),
        build_polygon([[0, 0], [1, 0], [1, 1], [2, 2]]),
        build_polygon([["a", 0], [1, 0], [1, 1], ["a", 0]]),
        build_polygon([[True, 0], [1, 0], [1, 1], [True, 0]]),
        build_polygon([[200, 0], [1, 0], [1, 1], [200, 0]]),
        '{"type":"Polygon","coordinates":[[[NaN,0],[1,0],[1,1],[NaN,0]]]}',
        '{"type":"Polygon","coordinates":[[[1e400,0],[1,0],[1,1],[1e400,0]]]}',
        "x" * 200_001,
    ],
)
def test_invalid_outline_is_refused(text):
    with pytest.raises(Refusal):
        clean_geojson_outline(text)


@pytest.mark.parametrize("text", ["", "北", "NaN", "91", "-90.1", "1,2", "Infinity"])
def test_invalid_latitude_is_refused(text):
    with pytest.raises(Refusal):
        parse_degrees(text, limit=90)
