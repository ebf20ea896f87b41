"""Who may take down, restore, and end the check after an erasure.

`who_may` turns a scenario into a test of the table above it, in which each action has a line that names the permissions
needed to call it. `s.do(action, by=...)` first tries the call as other callers and rolls each try back, and then makes
it for real as `by`. The test fails if anybody is accepted or refused against the line, or if an action of the table is
never called. `allowed=` is not passed to the action; it gives one call a line of its own, in place of the table's.
"""

from __future__ import annotations

from mulin.core.takedowns import actions
from mulin.core.takedowns.models import Ground
from tests.actions.scenarios import Scene, who_may
from tests.apps.sharing.station_setup import create_facility
from tests.core.takedowns.matter_setup import NAME, open_named_matter

# The actions that check no permission themselves, each with the reason.
# `tests.actions.test_every_action_has_a_line` reads this table.
UNCHECKED = {
    actions.withdraw_replaced_content: "a step of a correction, which has checked its own permission",
    actions.take_down_for_good: "a step of an erasure, which has checked its own permission",
}


@who_may(
    {
        actions.take_down: "matter.open or press.publish",
        actions.take_down_from_directories: "matter.open or press.publish",
        actions.restore_taken_down: "matter.open and press.publish",
        actions.finish_text_review: "matter.open or press.publish",
    }
)
def test_who_may_take_down_and_restore(s: Scene) -> None:
    number = open_named_matter(s.world)
    s.do(actions.take_down, number=number, ground=Ground.PERSONAL_DATA, words=[NAME], by=s.worker)
    # "matter.open" is enough only for personal data. Any other ground needs "press.publish".
    takedown = s.do(
        actions.take_down, number=number, ground=Ground.ABUSE, words=["麻将"], allowed="press.publish", by=s.secretary
    )
    s.do(actions.restore_taken_down, takedown_id=takedown.pk, by=s.secretary)
    s.do(actions.finish_text_review, number=number, by=s.worker)
    create_facility(f"{NAME}家的书屋", s.world.gh)
    s.do(actions.take_down_from_directories, place=s.world.gh, ground=Ground.PERSONAL_DATA, words=[NAME], by=s.worker)
