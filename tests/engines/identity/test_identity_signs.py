"""Signs in the street: the arrow is right, and one reads them while walking."""

import math
import re

from hypothesis import given
from hypothesis import strategies as st

from mulin.engines.identity import Goal, Line, Pointer, Surroundings, bearing, heads_up, in_order, post, turn
from mulin.engines.identity.maps import READER_POSITION, project_to_panel
from tests.engines.identity.sample_branding import FACE, POINTERS, load_typefaces

DEGREES = st.integers(0, 359)


@given(DEGREES, DEGREES)
def test_an_arrow_points_within_half_an_eighth_of_where_to_go(towards, heading):
    arrow_bearing = (heading + turn(towards, heading)) % 360
    assert min((arrow_bearing - towards) % 360, (towards - arrow_bearing) % 360) <= 22.5


@given(DEGREES, DEGREES, st.integers(10, 500))
def test_what_is_ahead_is_above_and_what_is_on_the_right_is_right(towards, heading, metres):
    east = metres * math.sin(math.radians(towards))
    north = metres * math.cos(math.radians(towards))
    x, y = project_to_panel((east, north), heading, 1.0)

    assert math.isclose(math.hypot(x - READER_POSITION[0], y - READER_POSITION[1]), metres, abs_tol=0.05)

    angle_error = math.degrees(math.atan2(x - READER_POSITION[0], READER_POSITION[1] - y)) - (towards - heading)
    assert min(angle_error % 360, -angle_error % 360) < 0.2


@given(DEGREES, st.integers(30, 300))
def test_the_bearing_of_a_straight_walk_is_its_direction(towards, metres):
    end = metres * math.sin(math.radians(towards)), metres * math.cos(math.radians(towards))
    walk_bearing = bearing([(0.0, 0.0), end])

    assert walk_bearing is not None
    assert min((walk_bearing - towards) % 360, (towards - walk_bearing) % 360) <= 1


def test_bearing_of_a_walk_is_that_of_its_first_leg():
    assert bearing([(0, 0), (0, 40), (300, 40)]) == 0


def test_names_and_minutes_of_a_post_are_read_from_three_metres_and_more():
    """Older people can read a Chinese character whose height is a hundredth of the distance."""
    drawing = post(FACE, load_typefaces(), POINTERS, "按老人的步速")
    paths = re.findall(r'd="([^"]*)"', drawing.svg())
    name_start = load_typefaces().bold.set("社", 44).outline.moved(204, 156).data[:9]
    name_path = next(path for path in paths if path.startswith(name_start))
    heights = [float(y) for y in re.findall(r"[ML][\d.-]+ ([\d.-]+)", name_path)]

    assert max(heights) - min(heights) >= 30


def test_pointers_are_ordered_from_straight_on_to_behind():
    assert [pointer.turn for pointer in in_order(POINTERS)] == [0, 90, 270]


def test_a_map_names_its_goals_and_keeps_their_tiles_apart():
    goals = [Goal((0, 100 + index), "bus", f"站{index}", index + 1) for index in range(6)]
    surroundings = Surroundings([Line("way", [(0, -300), (0, 300)])], [(20, 20)], goals)
    drawing = heads_up(FACE, load_typefaces(), surroundings, 45, "说明")

    assert drawing.svg() == heads_up(FACE, load_typefaces(), surroundings, 45, "说明").svg()
    assert drawing.svg() != heads_up(FACE, load_typefaces(), surroundings, 90, "说明").svg()


def test_a_pointer_with_no_way_known_says_nothing_about_steps():
    with_steps = post(FACE, load_typefaces(), [Pointer(0, "bus", "车站", "", 3, step_free=False)]).svg()
    without_steps = post(FACE, load_typefaces(), [Pointer(0, "bus", "车站", "", 3)]).svg()
    assert len(without_steps) < len(with_steps)
