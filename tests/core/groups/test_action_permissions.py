"""Who may call each action of groups.

The assertions are made by `who_may`, whose table names the permissions that each action needs. `s.do(action, by=...)`
first tries the call as people who lack them and rolls that back, and then makes it for real as `by`. The test fails if
anybody else is accepted, or if an action of the table is never called.

`s.party(name, person)` adds a resident to those who try every call. No rule here names a party, so holding an office
or being a member must give no right. `s.system` holds the `by` and `now` of a call that only prepares the data.
"""

from __future__ import annotations

from datetime import date
from functools import partial

from mulin.core.groups import actions, member_actions, undoing
from tests.actions.scenarios import Scene, who_may

EDITOR = "places.edit"


@who_may(
    {
        actions.create_group: EDITOR,
        actions.update_group: EDITOR,
        actions.add_group_member: EDITOR,
        actions.end_group_membership: EDITOR,
        actions.appoint_to_office: EDITOR,
        actions.end_office_term: EDITOR,
        actions.appoint_unless_terms_overlap: EDITOR,
        actions.delete_mistaken_office: EDITOR,
        actions.dissolve_group: EDITOR,
        undoing.reopen_group: EDITOR,
        undoing.delete_unused_groups: EDITOR,
    }
)
def test_who_may_change_a_group_and_its_offices(s: Scene) -> None:
    do = partial(s.do, by=s.secretary)
    wang = s.world.wang
    s.party("officer", wang)

    group = do(actions.create_group, key="GH:team", kind="team", name="义工队", place=s.world.gh)
    office = do(actions.appoint_to_office, group=group, title="队长", person=wang, starts_on=date(2024, 1, 1))
    do(actions.update_group, group=group, name="桂花义工队")

    do(actions.add_group_member, group=group, person=wang)
    do(actions.end_group_membership, group=group, person=wang)

    mistaken_office = do(
        actions.appoint_unless_terms_overlap, group=group, title="副队长", person=s.world.li, starts_on=s.today
    )
    do(actions.delete_mistaken_office, office=mistaken_office)
    do(actions.end_office_term, office=office)

    do(actions.dissolve_group, group=group)
    do(undoing.reopen_group, group=group)
    do(undoing.delete_unused_groups, groups=[group])


@who_may(
    {
        member_actions.add_group_members: "places.edit and people.read",
        member_actions.update_membership: "places.edit and people.read",
        member_actions.delete_mistaken_membership: "places.edit and people.read",
    }
)
def test_who_may_change_a_member_list(s: Scene) -> None:
    do = partial(s.do, by=s.secretary)
    team = actions.create_group(key="GH:team", kind="team", name="义工队", place=s.world.gh, **s.system)
    s.party("member", s.world.wang)

    (membership,) = do(member_actions.add_group_members, group=team, members=[member_actions.NewMember(s.world.wang)])
    do(member_actions.update_membership, membership=membership, details=member_actions.MembershipDetails(status="away"))
    do(member_actions.delete_mistaken_membership, membership=membership)
