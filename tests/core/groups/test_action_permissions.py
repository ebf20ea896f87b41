"""Who may call each action of groups."""

from __future__ import annotations

from datetime import date
from functools import partial

from mulin.core.groups import actions, mistaken
from tests.actions.scene import Scene, who_may

EDITOR = "places.edit"


@who_may(
    {
        actions.found_group: EDITOR,
        actions.edit_group: EDITOR,
        actions.join: EDITOR,
        actions.leave: EDITOR,
        actions.appoint: EDITOR,
        actions.end_office: EDITOR,
        actions.give_office: EDITOR,
        actions.take_back_office: EDITOR,
        actions.end_group: EDITOR,
        mistaken.reopen_group: EDITOR,
        mistaken.remove_groups: EDITOR,
    }
)
def test_a_group(s: Scene) -> None:
    do, wang = partial(s.do, by=s.secretary), s.world.wang
    s.party("officer", wang)
    group = do(actions.found_group, key="GH:team", kind="team", name="义工队", place=s.world.gh)
    office = do(actions.appoint, group=group, title="队长", person=wang, starts_on=date(2024, 1, 1))
    do(actions.edit_group, group=group, name="桂花义工队")
    do(actions.join, group=group, person=wang)
    do(actions.leave, group=group, person=wang)
    given = do(actions.give_office, group=group, title="副队长", person=s.world.li, starts_on=s.today)
    do(actions.take_back_office, office=given)
    do(actions.end_office, office=office)
    do(actions.end_group, group=group)
    do(mistaken.reopen_group, group=group)
    do(mistaken.remove_groups, groups=[group])
