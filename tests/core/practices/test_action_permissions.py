"""Who may switch a practice."""

from __future__ import annotations

from mulin.core.practices import actions
from tests.actions.scenarios import Scene, who_may


@who_may({actions.switch_feature: "places.edit"})
def test_who_may_switch_a_feature(s: Scene) -> None:
    switch = actions.switch_feature
    s.do(switch, code="care", place=s.world.gh, on=False, by=s.secretary)
    s.do(switch, code="care", place=s.world.street, on=True, allowed="places.edit at street", by=s.clerk)
