"""Who sees groups, their members and offices, and who runs a group."""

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
    def create_neighbours_group(starts_on, ended_on=None):
        group = town.make(Group, ended_on=ended_on)
        town.make(Office, group=group, person=town.people["neighbour"], starts_on=starts_on)
        return group

    return {
        "the property": town.unit,
        "the water works": town.other_unit,
        "the club": town.club,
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
