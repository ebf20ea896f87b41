"""Who may end, move and merge places; see `tests/actions/scenarios.py`."""

from __future__ import annotations

from mulin.core.places.actions import add_place
from mulin.portal.places import actions
from tests.actions.scenarios import Scene, who_may


@who_may(
    {
        actions.end_place: "places.edit",
        actions.undo_place_change: "places.edit",
        actions.merge_double_place: "places.edit",
        actions.move_place: "places.edit and places.edit elsewhere",
        actions.merge_communities: "places.edit at street",
    }
)
def test_who_may_end_move_and_merge_places(s: Scene) -> None:
    building = s.world.door.parent
    double = add_place(parent=s.world.gh, kind="building", code="3A", name="三号楼", **s.system)

    change = s.do(actions.end_place, place=building, on=s.today, by=s.secretary)
    s.do(actions.undo_place_change, change=change, by=s.secretary)
    s.do(actions.merge_double_place, place=double, into=building, by=s.secretary)
    s.do(actions.move_place, place=building, to=s.world.yx, on=s.today, by=s.clerk)
    s.do(actions.merge_communities, place=s.world.gh, into=s.world.yx, on=s.today, by=s.clerk)
