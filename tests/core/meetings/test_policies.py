"""Who sees meetings, who came to them and who was asked.

`access_table` turns a function that returns named rows into a test of the table above it. A heading asks questions:
`visible` whether a row is shown for each of these purposes, `may` whether each of these verbs is allowed on it, and
`check` whether the function of that name accepts it. Each line below a heading names a returned row and then the roles
that get a yes; "any" and "any other" stand for the rows that have no line of their own. Every other role of
`tests.access.town` must get a no.

The verb "keep" means to manage a meeting. The "secretary" heads the community, and "office" is the sub-district office.
"""

from mulin.core.groups.models import Office
from mulin.core.meetings.models import Attendance, Invitation, Listed, Meeting, Objection
from mulin.core.meetings.queries.compliance import list_visible_meeting_roll
from mulin.core.records.models import Thread
from tests.access.tables import access_table


@access_table(
    (Meeting, Objection),
    """
    visible: list read export | may: read
        any                     EVERYBODY
    may: keep
        of the sub-district     office
        any other               secretary office
    """,
)
def test_meeting_and_objection_to_its_minutes(town):
    return {
        "of the community": town.make(Meeting, thread=town.make(Thread, public=True)),
        "of the sub-district": town.make(Meeting, thread=town.make(Thread, public=True), place=town.street),
        "objection": town.make(Objection),
    }


@access_table(
    Meeting,
    """
    visible: list read export
        called in Mulin         EVERYBODY
        recorded afterwards     NOBODY
    visible: desk | may: read
        called in Mulin         EVERYBODY
        recorded afterwards     secretary office
    """,
)
def test_meeting_recorded_afterwards_is_for_its_organisers_only(town):
    return {
        "called in Mulin": town.make(Meeting, thread=town.make(Thread, public=True)),
        "recorded afterwards": town.make(Meeting, thread=town.make(Thread, public=False)),
    }


@access_table(
    Attendance,
    """
    visible: list read | may: read keep
        any     secretary office
    """,
)
def test_attendance(town):
    return {"the resident's": town.make(Attendance, person=town.resident)}


@access_table(
    Listed,
    """
    visible: list read | may: read | check: roll
        agreed to be named  EVERYBODY
        did not agree       secretary office
    may: keep
        any                 secretary office
    """,
    roll=lambda viewer, roll_line: roll_line in list_visible_meeting_roll(roll_line.meeting, viewer),
)
def test_list_of_those_entitled(town):
    return {
        "agreed to be named": town.make(Listed, person=town.resident, named=True),
        "did not agree": town.make(Listed, person=town.resident, named=False),
    }


@access_table(
    Invitation,
    """
    visible: read | may: read
        any                         EVERYBODY
    visible: answer | may: answer
        to the unit                 unit secretary office
        to the other unit's head    other_unit secretary office
    """,
)
def test_invitation(town):
    return {
        "to the unit": town.make(Invitation, unit=town.unit),
        "to the other unit's head": town.make(Invitation, office=town.make(Office, group=town.other_unit)),
    }
