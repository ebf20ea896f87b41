"""Who runs activities and associations, who sees names, and who reads lessons.

Each test returns named rows, and `access_table` checks its table against them for every role. A heading names the
questions: "visible: list" asks whether a queryset filtered for the purpose "list" keeps the row, "may: read" whether
the permission check on that one row passes, and "query: hers" whether the function `hers` returns it. Each line below
names a row and the roles that get a yes; all other roles must get a no. "any" and "any other" cover the unnamed rows.

Rows lie in the resident's community unless they are "there", in the other community.

    STAFF        worker and secretary of the resident's community, and office (the sub-district office above both)
    OTHER_STAFF  the worker and the secretary of the other community
    leader       a resident who holds an office in the club
    unit         an employee of the property company, `town.unit`
    system       Mulin itself, in jobs and commands
"""

from mulin.apps.culture.models import Activity, Association, Lesson, Occasion, Presence, SignUp
from mulin.apps.culture.queries import sign_up_lists
from mulin.core.groups.models import Group
from mulin.core.records.models import Thread
from tests.access.tables import access_table
from tests.access.town import HOUR, NOW, TODAY

# An activity that was recorded afterwards was never announced. The public lists and pages ("visible: list read") leave
# it out even for staff, who reach it as those who run it.
RUNNING = """
    visible: list read
        recorded afterwards         NOBODY
        any other                   EVERYBODY
    may: read
        recorded afterwards         STAFF system
        any other                   EVERYBODY
    visible: run | may: run
        recorded afterwards         STAFF system
        the community's             STAFF system
        the club's                  STAFF system leader
        part of the club's          STAFF system leader
        the unit's                  STAFF system unit
        led by the neighbour        STAFF system neighbour
        part of the neighbour's     STAFF system neighbour
        led by somebody who left    STAFF system
        part of the leaver's        STAFF system
        there, led by the worker    OTHER_STAFF office system worker
    """
NAMES = """
    visible: list read | may: read
        the resident, with the club     resident STAFF system leader
        the resident, there             resident STAFF system OTHER_STAFF
        a guest, with the club          STAFF system leader
        a guest, there                  OTHER_STAFF office system
    """


def make_announced_activity(town, **fields):
    return town.make(Activity, thread=town.make(Thread, public=True), **fields)


def make_activities(town):
    club_activity = make_announced_activity(town, group=town.club)
    neighbour_activity = make_announced_activity(town, leader=town.people["neighbour"])
    leaver_activity = make_announced_activity(town, leader=town.people["moved_away"])
    return {
        "the community's": make_announced_activity(town),
        "the club's": club_activity,
        "part of the club's": make_announced_activity(town, parent=club_activity),
        "the unit's": make_announced_activity(town, group=town.unit),
        "led by the neighbour": neighbour_activity,
        "part of the neighbour's": make_announced_activity(town, parent=neighbour_activity),
        "led by somebody who left": leaver_activity,
        "part of the leaver's": make_announced_activity(town, parent=leaver_activity),
        "there, led by the worker": make_announced_activity(town, place=town.there, leader=town.people["worker"]),
        "recorded afterwards": town.make(Activity, thread=town.make(Thread, public=False)),
    }


def make_occasion(town, activity):
    return town.make(Occasion, activity=activity, starts_at=NOW + HOUR, ends_at=NOW + 2 * HOUR)


def make_names(town, enter):
    club_activity = town.make(Activity, group=town.club)
    activity_elsewhere = town.make(Activity, place=town.there)
    return {
        "the resident, with the club": enter(club_activity, town.resident),
        "the resident, there": enter(activity_elsewhere, town.resident),
        "a guest, with the club": enter(club_activity, None),
        "a guest, there": enter(activity_elsewhere, None),
    }


@access_table(Activity, RUNNING)
def test_an_announced_activity_is_public_and_run_by_staff_or_whoever_leads_it(town):
    return make_activities(town)


@access_table(Occasion, RUNNING)
def test_occasion_follows_its_activity(town):
    return {name: make_occasion(town, activity) for name, activity in make_activities(town).items()}


@access_table(SignUp, NAMES)
def test_a_sign_up_is_read_by_its_person_and_those_who_run_the_activity(town):
    return make_names(town, lambda activity, person: town.make(SignUp, activity=activity, person=person))


@access_table(Presence, NAMES)
def test_a_presence_is_read_by_its_person_and_those_who_run_the_activity(town):
    return make_names(
        town, lambda activity, person: town.make(Presence, occasion=make_occasion(town, activity), person=person)
    )


@access_table(
    SignUp,
    """
    query: hers
        has a place     resident
        gave it back    NOBODY
    """,
    hers=lambda viewer: sign_up_lists.list_own_upcoming_sign_ups(viewer, NOW) if viewer.person else [],
)
def test_own_list_of_sign_ups_leaves_out_places_given_back(town):
    activity = make_occasion(town, town.make(Activity, group=town.club)).activity
    return {
        "has a place": town.make(SignUp, activity=activity, person=town.resident, state="in"),
        "gave it back": town.make(SignUp, activity=activity, person=town.resident, state="gone"),
    }


# "desk" is the staff's list, and "keep" means managing an association. These two querysets are filtered by a viewer's
# roles and offices. `system` has none, so it appears under "may" only, where it is let through by name.
@access_table(
    Association,
    """
    visible: read | may: read
        any         EVERYBODY
    visible: list
        the club    EVERYBODY
        closed      NOBODY
    visible: desk
        any         STAFF
    visible: keep
        the club    STAFF leader
        closed      STAFF
    may: keep
        the club    STAFF system leader
        closed      STAFF system
    may: activity.run
        any         STAFF system
    may: association.file
        any         office system
    """,
)
def test_an_association_is_public_kept_by_its_leader_and_filed_by_the_office(town):
    return {
        "the club": town.make(Association, group=town.club, state="filed"),
        "closed": town.make(Association, group=town.make(Group, ended_on=TODAY), state="closed"),
    }


@access_table(
    Lesson,
    """
    visible: list search
        published   EVERYBODY
        any other   NOBODY
    visible: read | may: read
        published   EVERYBODY
        any other   STAFF
    visible: desk
        any         STAFF
    may: press.write
        any         STAFF system
    may: press.publish
        any         secretary office system
    """,
)
def test_a_lesson_is_public_only_once_it_is_published(town):
    return {state: town.make(Lesson, state=state) for state in Lesson.State.values}
