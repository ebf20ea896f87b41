"""The map: no name lies on another, every mark stands free of the names, all within the drawing."""

from __future__ import annotations

import json
from itertools import combinations

import pytest

from mulin.apps.reports.rules.map_drawing import RADIUS, WIDTH, MapCommunity, do_boxes_overlap, lay_out_community_map
from mulin.demo import layout, neighbourhood

# The number and place of each hot topic. The last lies in no community, so it gets no mark.
MARKS = [(1, "BG/ZT/B/"), (2, "BG/YX/"), (3, "BG/HB/1/"), (4, "BG/GH/"), (5, "BG/")]


def build_communities(seed: int, *, english: bool) -> list[MapCommunity]:
    return [
        MapCommunity(
            path=f"BG/{area.plan.code}/",
            name=area.plan.name_en if english else area.plan.name,
            n=index,
            link="/rows/",
            shape=neighbourhood.format_geojson_polygon(area.outline),
        )
        for index, area in enumerate(layout.generate_town_layout(seed).areas)
    ]


@pytest.mark.parametrize("english", [False, True])
@pytest.mark.parametrize("seed", range(6))
def test_names_and_marks_do_not_lie_on_each_other(seed: int, *, english: bool) -> None:
    drawing = lay_out_community_map(build_communities(seed, english=english), MARKS)

    assert len(drawing.areas) == 15
    for area, other_area in combinations(drawing.areas, 2):
        assert not do_boxes_overlap(area.box, other_area.box), (area.name, other_area.name)
    assert [mark.number for mark in drawing.marks] == [1, 2, 3, 4]

    circles = [(mark.x - RADIUS, mark.y - RADIUS, mark.x + RADIUS, mark.y + RADIUS) for mark in drawing.marks]
    for circle in circles:
        left, top, right, bottom = circle
        assert not any(do_boxes_overlap(circle, area.box) for area in drawing.areas)
        assert 0 <= left < right <= WIDTH
        assert 0 <= top < bottom <= drawing.height
    for first_circle, second_circle in combinations(circles, 2):
        assert not do_boxes_overlap(first_circle, second_circle)


def test_the_names_are_whole_and_the_darkest_has_the_most() -> None:
    drawing = lay_out_community_map(build_communities(seed=1, english=True))
    drawn_names = {" ".join(text for text, _y in area.lines) for area in drawing.areas}

    assert drawn_names == {area.name.removesuffix(" Community") for area in drawing.areas}

    by_figure = sorted(drawing.areas, key=lambda area: area.n)
    assert by_figure[0].colour != by_figure[-1].colour
    assert len({area.colour for area in drawing.areas}) == 5


def test_without_shapes_nothing_is_drawn() -> None:
    point = json.dumps({"type": "Point", "coordinates": [1, 2]})
    communities = [
        MapCommunity(path="BG/A/", name="甲", n=1, link="", shape=""),
        MapCommunity(path="BG/B/", name="乙", n=1, link="", shape=point),
    ]

    drawing = lay_out_community_map(communities, MARKS)

    assert (drawing.areas, drawing.marks, drawing.height) == ([], [], 0)
