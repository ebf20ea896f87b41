"""Who sees groups, their members and offices, and who runs a group.

`access_table` makes the assertions. The function under it returns database rows by name, and the table says which roles
get a yes for each row; every other role must get a no. "any" is every row, and "any other" every row without its own
line. A heading names the questions that the lines below it answer:

- "visible: list" asks whether the row is in the queryset for that purpose, and "may: edit" whether that is permitted.
- "query: run_by" asks whether the function passed as `run_by` returns the row, and "check: runs" calls `runs` on it.

A role works in, or lives in, one community ("here") unless its name begins with "other"; those belong to the other
community ("there"). "office" and "steward" cover the whole sub-district. Capitals are sets of roles: STAFF are worker,
secretary and office, OTHER_STAFF are other_worker and other_secretary, and STEWARDS are steward and local_steward.
"""

from mulin.core.groups import queries
from mulin.core.groups.models import Group, Membership, Office
from tests.access.tables import access_table
from tests.access.town import LONG_AGO, TODAY, TOMORROW, YESTERDAY


@access_table(
    Group,
    """
    visible: list read search | may: read
        any                 EVERYBODY
    may: edit
        the water works     office steward
        any other           secretary office STEWARDS
    may: act
        the property        unit
        the water works     other_unit
        any other           NOBODY
    query: run_by | check: runs
        the property        unit
        the water works     other_unit
        the club            leader
        led from today      neighbour
        led from tomorrow   NOBODY
        dissolved today     NOBODY
        dissolved tomorrow  neighbour
    """,
    run_by=lambda viewer: queries.list_groups_managed_by(viewer, TODAY),
    runs=lambda viewer, group: queries.may_manage_group(viewer, group, TODAY),
)
def test_group(town):
    """Staff edit the groups at their place. A group is run by its own staff, or by its officers while it exists."""

    def create_neighbours_group(starts_on, ended_on=None):
        group = town.make(Group, ended_on=ended_on)
        town.make(Office, group=group, person=town.people["neighbour"], starts_on=starts_on)
        return group

    return {
        "the property": town.unit,
        "the water works": town.other_unit,  # "other_unit" is its staff; it belongs to the sub-district, not to "here"
        "the club": town.club,  # "leader" holds an office in it
        "led from today": create_neighbours_group(TODAY),
        "led from tomorrow": create_neighbours_group(TOMORROW),
        "dissolved today": create_neighbours_group(LONG_AGO, ended_on=TODAY),
        "dissolved tomorrow": create_neighbours_group(LONG_AGO, ended_on=TOMORROW),
    }


@access_table(
    Membership,
    """
    visible: list read | may: read
        of a group there    resident OTHER_STAFF office steward
        any other           resident STAFF STEWARDS
    may: edit
        of a group there    other_secretary office steward
        any other           secretary office STEWARDS
    check: members
        of a group there    resident OTHER_STAFF office steward
        for today           resident STAFF STEWARDS
        any other           NOBODY
    """,
    members=lambda viewer, membership: (
        membership in queries.list_group_memberships(membership.group, TODAY, viewer=viewer)
    ),
)
def test_membership(town):
    def create_membership(starts_on, ends_on, group=town.club):
        return town.make(Membership, group=group, person=town.resident, starts_on=starts_on, ends_on=ends_on)

    return {
        "for today": create_membership(TODAY, TODAY),
        "ended yesterday": create_membership(LONG_AGO, YESTERDAY),
        "from tomorrow": create_membership(TOMORROW, None),
        "of a group there": create_membership(LONG_AGO, None, town.make(Group, place=town.there)),
    }


@access_table(
    Office,
    """
    visible: list read | may: read
        any     EVERYBODY
    may: edit
        any     secretary office STEWARDS
    """,
)
def test_office(town):
    return {"the leader's": town.people["leader"].offices.get()}
