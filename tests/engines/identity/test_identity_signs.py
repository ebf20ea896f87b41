"""Signs in the street: the arrow is right, and one reads them while walking."""

import math
import re

from hypothesis import given
from hypothesis import strategies as st

from mulin.engines.identity import Goal, Line, Pointer, Surroundings, bearing, heads_up, in_order, post, turn
from mulin.engines.identity.maps import READER_POSITION, project_to_panel
from tests.engines.identity.sample_branding import FACE, POINTERS, load_typefaces

DEGREES = st.integers(0, 359)


def measure_angle_between(first, second):
    """Return the degrees between two bearings, the shorter way round."""
    return min((first - second) % 360, (second - first) % 360)


def walk_from_origin(towards, metres):
    """Return the metres east and north at the end of a straight walk."""
    return metres * math.sin(math.radians(towards)), metres * math.cos(math.radians(towards))


@given(DEGREES, DEGREES)
def test_an_arrow_points_within_half_an_eighth_of_where_to_go(towards, heading):
    arrow_bearing = (heading + turn(towards, heading)) % 360
    assert measure_angle_between(arrow_bearing, towards) <= 22.5


@given(DEGREES, DEGREES, st.integers(10, 500))
def test_what_is_ahead_is_above_and_what_is_on_the_right_is_right(towards, heading, metres):
    x, y = project_to_panel(walk_from_origin(towards, metres), heading, scale=1.0)
    reader_x, reader_y = READER_POSITION
    to_the_right = x - reader_x
    upwards = reader_y - y

    assert math.isclose(math.hypot(to_the_right, upwards), metres, abs_tol=0.05)

    angle_on_panel = math.degrees(math.atan2(to_the_right, upwards))
    assert measure_angle_between(angle_on_panel, towards - heading) < 0.2


@given(DEGREES, st.integers(30, 300))
def test_the_bearing_of_a_straight_walk_is_its_direction(towards, metres):
    walk_bearing = bearing([(0.0, 0.0), walk_from_origin(towards, metres)])

    assert walk_bearing is not None
    assert measure_angle_between(walk_bearing, towards) <= 1


def test_bearing_of_a_walk_is_that_of_its_first_leg():
    assert bearing([(0, 0), (0, 40), (300, 40)]) == 0


def test_a_name_on_a_post_can_be_read_from_three_metres():
    """Older people can read a Chinese character whose height is a hundredth of the distance."""
    drawing = post(FACE, load_typefaces(), POINTERS, "按老人的步速")
    paths = re.findall(r'd="([^"]*)"', drawing.svg())

    # The SVG has no text, only outlines. To find that of the first name, 社区服务站, its first character is drawn
    # again in the font, size and position that `post` uses. The name's path is the one that starts at the same point.
    first_character = load_typefaces().bold.set("社", size=44).outline.moved(right=204, down=156)
    start_of_path = first_character.data[:9]  # `data` is the path's `d` attribute
    name_path = next(path for path in paths if path.startswith(start_of_path))
    y_coordinates = [float(y) for y in re.findall(r"[ML][\d.-]+ ([\d.-]+)", name_path)]

    assert max(y_coordinates) - min(y_coordinates) >= 30  # millimetres, a hundredth of three metres


def test_pointers_are_ordered_from_straight_on_to_behind():
    assert [pointer.turn for pointer in in_order(POINTERS)] == [0, 90, 270]


def test_a_map_of_crowded_goals_is_the_same_each_time_and_turns_with_its_reader():
    goals = [Goal(at=(0, 100 + index), symbol="bus", name=f"站{index}", minutes=index + 1) for index in range(6)]
    surroundings = Surroundings(lines=[Line("way", [(0, -300), (0, 300)])], houses=[(20, 20)], goals=goals)

    def draw_map(heading):
        return heads_up(FACE, load_typefaces(), surroundings, heading, note="说明").svg()

    drawing = draw_map(heading=45)

    assert drawing == draw_map(heading=45)
    assert drawing != draw_map(heading=90)


def test_a_map_has_no_compass_where_north_is_unknown():
    def count_shapes(*, is_north_known):
        surroundings = Surroundings(lines=[], houses=[], goals=[], is_north_known=is_north_known)
        return heads_up(FACE, load_typefaces(), surroundings, heading=0).svg().count("<path")

    assert count_shapes(is_north_known=False) < count_shapes(is_north_known=True)


def test_a_pointer_with_no_way_known_says_nothing_about_steps():
    def draw_post(step_free):
        pointer = Pointer(turn=0, symbol="bus", name="车站", name_en="", minutes=3, step_free=step_free)
        return post(FACE, load_typefaces(), [pointer]).svg()

    assert len(draw_post(step_free=None)) < len(draw_post(step_free=False))
