"""Who may switch a practice, which is an optional feature such as care.

`who_may` maps the action to the permission that it needs in the community, and makes the assertions. `s.do` tries a
call as various other people, checks that exactly those with the permission succeed, and then makes the call as `by`.
`allowed=` is not passed to the action: it replaces the table's permission for that one call.
"""

from __future__ import annotations

from mulin.core.practices import actions
from tests.actions.scenarios import Scene, who_may


@who_may({actions.switch_feature: "places.edit"})
def test_who_may_switch_a_feature(s: Scene) -> None:
    switch = actions.switch_feature
    s.do(switch, code="care", place=s.world.gh, on=False, by=s.secretary)

    # To switch a feature for the whole sub-district (the street), the permission must be held there.
    s.do(switch, code="care", place=s.world.street, on=True, allowed="places.edit at street", by=s.clerk)


@who_may(
    {
        actions.request_feature: "people.read",
        actions.withdraw_feature_request: "people.read",
        actions.decline_feature_request: "places.edit",
    }
)
def test_who_may_ask_for_a_feature(s: Scene) -> None:
    actions.switch_feature(code="care", place=s.world.gh, on=False, by=s.secretary, now=s.wait(hours=1))

    for end_request in (actions.withdraw_feature_request, actions.decline_feature_request):
        s.do(actions.request_feature, code="care", place=s.world.gh, by=s.world.worker)
        s.do(end_request, code="care", place=s.world.gh, by=s.secretary)
