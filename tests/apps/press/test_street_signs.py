"""Street signs: correct when they are put up, and listed when they have become outdated.

The map has a street from west to east, with the market (桂花菜场) at 400 m, the canteen at 450 m, the pharmacy up some
stairs at 620 m, and the clinic at 1500 m. A sign's `heading` is the way its reader faces: 0 is north and 90 east.
An arrow's `turn` is in degrees clockwise from straight ahead. `step_free` is "yes", "no", or "" if it is not known.
"""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.http import Http404

from mulin.apps.nearby.actions.facilities import close_facility
from mulin.apps.press.actions import street_signs
from mulin.apps.press.models import Sign, SignState
from mulin.apps.press.paper.street_signs import draw_sign_panel
from mulin.apps.press.queries.street_signs import SignPosition, list_outdated_signs
from mulin.core.gate import SYSTEM
from mulin.core.places import walking_network
from mulin.core.places.models import Facility
from mulin.core.refusals import Refusal
from tests import street_map
from tests.world import NOON, World

LATER = NOON + timedelta(days=1)
NEEDS = ("market", "pharmacy", "clinic", "canteen")


@pytest.fixture
def street(world: World) -> World:
    street_map.build_street_map(world.gh)
    return world


def plan_sign(world: World, heading: int = 90, east: int = 700, **changes: object) -> Sign:
    """Plan a sign, by default at 700 m on a street that runs from west to east."""
    spot = SignPosition(heading=heading, **street_map.build_point(east=east))
    facts = {"kind": "post", "name": "三幢门口", "needs": NEEDS, "place": world.gh, "by": world.worker, "now": NOON}
    return street_signs.plan_street_sign(spot=spot, **{**facts, **changes})  # type: ignore[arg-type]


def test_the_arrow_the_minutes_and_the_steps_are_those_of_the_walk(street: World) -> None:
    arrows = {arrow.need: arrow for arrow in plan_sign(street).printed}

    assert (arrows["market"].turn, arrows["clinic"].turn) == (180, 0)  # the market lies behind, the clinic ahead
    assert arrows["pharmacy"].step_free == "no"  # up the stairs
    assert arrows["canteen"].step_free == "no"  # a step at its door
    assert arrows["market"].minutes < arrows["clinic"].minutes  # 300 m against 800 m

    turns_facing_north = {arrow.need: arrow.turn for arrow in plan_sign(street, heading=0).printed}
    assert (turns_facing_north["market"], turns_facing_north["clinic"]) == (270, 90)  # to the left and to the right


def test_step_free_route_is_marked(street: World) -> None:
    Facility.objects.filter(need="clinic").update(step_free="yes")
    walking_network.invalidate_walking_map()
    step_free_by_need = {arrow.need: arrow.step_free for arrow in plan_sign(street).printed}

    assert step_free_by_need["clinic"] == "yes"
    assert step_free_by_need["market"] == ""


def test_a_sign_that_has_become_wrong_is_listed_until_a_new_one_hangs(street: World) -> None:
    sign = street_signs.record_sign_installed(sign=plan_sign(street), by=street.worker, now=NOON)
    all_signs = Sign.objects.all()

    assert not list_outdated_signs(all_signs, NOON)

    close_facility(facility=Facility.objects.get(need="market"), by=SYSTEM, now=NOON)
    Facility.objects.filter(need="clinic").update(lon_e7=street_map.build_point(east=900)["lon_e7"])
    walking_network.invalidate_walking_map()
    reasons = " ".join(list_outdated_signs(all_signs, LATER)[0].reasons)
    assert "桂花菜场已无法步行到达或已停用" in reasons
    assert "牌面为" in reasons

    renewed_sign = street_signs.record_sign_installed(sign=sign, by=street.worker, now=LATER, on=NOON.date())
    assert renewed_sign.installed_on == NOON.date()
    assert renewed_sign.state == SignState.STANDING
    assert not list_outdated_signs(all_signs, LATER)


def test_a_change_elsewhere_makes_no_sign_wrong(street: World) -> None:
    street_signs.record_sign_installed(sign=plan_sign(street), by=street.worker, now=NOON)
    street_map.add_map_facility("bus", "远处的车站", east=2900)
    walking_network.invalidate_walking_map()

    assert not list_outdated_signs(Sign.objects.all(), NOON)


@pytest.mark.parametrize("kind", ["post", "map"])
def test_both_kinds_are_drawn_completely_and_alike_after_reloading(street: World, kind: str) -> None:
    panel = draw_sign_panel(plan_sign(street, kind=kind), NOON)
    panel_of_reloaded_sign = draw_sign_panel(Sign.objects.get(), NOON)

    assert not panel.missing  # the characters that no font has
    assert panel.svg() == panel_of_reloaded_sign.svg()


def test_invalid_sign_is_refused_with_a_message(street: World) -> None:
    for changes, message in (({"needs": ()}, "指向的设施"), ({"name": " "}, "安装位置"), ({"heading": 7}, "观看方向")):
        with pytest.raises(Refusal, match=message):
            plan_sign(street, **changes)  # type: ignore[arg-type]
    with pytest.raises(Refusal, match="均不在步行二十分钟范围内"):
        plan_sign(street, needs=("park",))
    with pytest.raises(Http404):
        plan_sign(street, by=street.stranger)


def test_a_sign_that_was_taken_down_is_not_put_up_again(street: World) -> None:
    sign = plan_sign(street)
    street_signs.record_sign_removed(sign=sign, by=street.worker, now=NOON)
    street_signs.record_sign_removed(sign=sign, by=street.worker, now=NOON)
    with pytest.raises(Refusal, match="已拆除"):
        street_signs.record_sign_installed(sign=sign, by=street.worker, now=NOON)
