"""Who sees needs, helpers, pairs and visits.

The test functions hold no assertions: each creates rows and returns them by name. `access_table` then puts every
question of its table about every row to each role of `town`. A heading asks questions; each line under it names a row
and then exactly the roles that must get a yes. "any" and "any other" stand for the rows without a line of their own.

    visible: list read    Does `gate.filter_visible` keep the row, for the purpose "list" and for "read"?
    may: care.work        Does `gate.has_permission` grant this on the row?
    query: alone          Does the function passed as `alone=` return the row to the viewer?
    check: at_door        Is the function passed as `at_door=` true for the viewer and the row?

A bar joins headings that have the same answers.

`town.resident` lives with `housemate` and next to `neighbour`. `town.pairs` holds her three pairs by the helper's role:
that with `helper` is active, and those with `former_helper` and `moved_away` have ended. STAFF are the `worker` and the
`secretary` of her community, and the sub-district's `office`. OTHER_STAFF work only in the other community,
`town.there`. `caller` makes the follow-up calls of the whole sub-district.
"""

from mulin.apps.care.models import (
    Ask,
    Assessment,
    Ban,
    Contact,
    Emergency,
    FollowUp,
    Helper,
    Pair,
    Run,
    Visit,
    VisitReport,
)
from mulin.apps.care.queries import contacts, my_care, pairs, weekly_visits
from tests.access.tables import access_table
from tests.access.town import HOUR, LONG_AGO, NOW, TODAY


@access_table(
    Assessment,
    """
    visible: list read | may: read
        current                     resident helper STAFF
        ended                       resident STAFF
        helper only asked so far    neighbour STAFF
        nobody helps                housemate STAFF
        of somebody who left        moved_away STAFF
    may: care.work
        any                         STAFF
    query: alone
        nobody helps                STAFF
        any other                   NOBODY
    """,
    alone=pairs.select_unpaired_assessments,
)
def test_an_assessment_is_read_by_its_resident_the_active_helper_and_staff(town):
    """`alone` lists the residents who still live here and have neither an active nor a proposed pair."""

    def assess(role, **more):
        return town.make(Assessment, person=town.people[role], assessed_on=LONG_AGO, **more)

    town.add_pair(town.people["helper"], town.people["neighbour"], "proposed")
    return {
        "ended": assess("resident", ended_at=NOW),
        "current": assess("resident"),
        "helper only asked so far": assess("neighbour"),
        "nobody helps": assess("housemate"),
        "of somebody who left": assess("moved_away"),
    }


@access_table(
    Helper,
    """
    visible: list read export | may: read
        helps the resident  helper resident STAFF
        is proposed to her  neighbour resident STAFF
        helped her once     former_helper STAFF
    may: care.work
        any                 STAFF
    """,
)
def test_a_helper_is_seen_by_staff_and_the_resident_they_help_or_are_proposed_to(town):
    return {
        "helps the resident": town.pairs["helper"].helper,
        "is proposed to her": town.add_pair(town.people["neighbour"], town.resident, "proposed").helper,
        "helped her once": town.pairs["former_helper"].helper,
    }


def is_found_by_door_code(viewer, pair):
    door_code = my_care.derive_door_code(pair.person)
    return my_care.find_pair_by_door_code(viewer, door_code) == pair


@access_table(
    Pair,
    """
    visible: list read | may: read
        active              resident helper STAFF
        proposed            resident STAFF
        ended               STAFF
        ended, helper left  STAFF
        helping there       helper OTHER_STAFF office
    visible: report
        active              helper
        helping there       helper
        ended               former_helper
        ended, helper left  moved_away
        any other           NOBODY
    visible: asked
        proposed            neighbour
        any other           NOBODY
    may: care.work | query: arranged
        helping there       OTHER_STAFF office
        any other           STAFF
    query: whom_i_help | check: at_door
        active              helper
        helping there       helper
        any other           NOBODY
    query: my_helpers
        active              resident
        proposed            resident
        any other           NOBODY
    query: my_ended_pairs
        ended               resident former_helper
        ended, helper left  resident moved_away
        any other           NOBODY
    """,
    arranged=pairs.select_managed_pairs,
    whom_i_help=my_care.list_own_helping_pairs,
    at_door=is_found_by_door_code,
    my_helpers=lambda viewer: my_care.list_pairs_with_own_helpers(viewer) if viewer.person else [],
    my_ended_pairs=lambda viewer: my_care.list_own_ended_pairs(viewer, NOW) if viewer.person else [],
)
def test_a_pair_is_read_by_both_its_sides_only_while_it_is_active(town):
    """A proposed helper, here `neighbour`, is asked to agree before learning who the resident is.

    They therefore cannot read the pair, and get it only for the purpose "asked", whose page shows no names.
    The queries are the lists on the pages: `arranged` is the staff's, `whom_i_help` the helper's, `my_helpers` the
    resident's, and `my_ended_pairs` that of both sides. `at_door` is true if the code on the resident's door leads the
    viewer to the pair.
    """
    return {
        "active": town.pairs["helper"],
        "proposed": town.add_pair(town.people["neighbour"], town.resident, "proposed"),
        "ended": town.pairs["former_helper"],
        "ended, helper left": town.pairs["moved_away"],
        "helping there": town.add_pair(town.people["helper"], town.add_person(at=town.there), "active"),
    }


def list_visits_to_confirm(viewer):
    return my_care.group_received_visits_by_state(viewer, NOW)["to_confirm"] if viewer.person else []


@access_table(
    Visit,
    """
    visible: list read | may: read
        by the former helper        resident STAFF
        by the helper who left      resident STAFF
        planned there               helper OTHER_STAFF office
        any other                   resident helper STAFF
    visible: made | may: care.work
        planned there               OTHER_STAFF office
        any other                   STAFF
    visible: confirm
        ended                       STAFF caller
        written down by the worker  STAFF caller
        begun by the secretary      STAFF caller
        any other                   NOBODY
    query: to_confirm
        ended                       STAFF caller
        written down by the worker  secretary office caller
        begun by the secretary      worker office caller
        any other                   NOBODY
    query: made_by_me
        ended                       helper
        written down by the worker  helper
        begun by the secretary      helper
        any other                   NOBODY
    query: mine_to_confirm
        ended                       resident
        written down by the worker  resident
        begun by the secretary      resident
        any other                   NOBODY
    query: agreed
        planned                     STAFF
        planned there               OTHER_STAFF office
        any other                   NOBODY
    """,
    to_confirm=pairs.select_visits_to_confirm,
    made_by_me=lambda viewer: my_care.list_own_made_visits(viewer, NOW) if viewer.person else [],
    mine_to_confirm=list_visits_to_confirm,
    agreed=lambda viewer: weekly_visits.select_upcoming_visits(viewer, NOW),
)
def test_a_visit_is_read_by_resident_and_active_helper_but_not_confirmed_by_its_recorder(town):
    """A visit in the state "ended" has been made and awaits confirmation.

    The purpose "confirm" shows such a visit to everybody whose job it is to confirm visits. `to_confirm` is the same
    list without the visits that the viewer recorded or began. `mine_to_confirm` lists such visits for the resident.

    `made_by_me` lists a helper's past visits, but only while the pair is active, so the two former helpers get none.
    `agreed` is the staff's list of planned visits.
    """

    def plan(pair, start=NOW + HOUR, **more):
        return town.make(Visit, pair=pair, planned_at=start - HOUR, starts_at=start, ends_at=start + HOUR, **more)

    def past_visit(helper_role, state, recorder="somebody", began_by="somebody", **more):
        more |= {"began_at": NOW - 4 * HOUR, "ended_at": NOW - 3 * HOUR, "recorder": recorder, "began_by": began_by}
        return plan(town.pairs[helper_role], NOW - 4 * HOUR, state=state, **more)

    confirmed = {"confirmer": "another", "confirmed_at": NOW}
    return {
        "planned": plan(town.pairs["helper"]),
        "planned there": plan(town.add_pair(town.people["helper"], town.add_person(at=town.there), "active")),
        "ended": past_visit("helper", state="ended"),
        "written down by the worker": past_visit("helper", state="ended", recorder=str(town.people["worker"].uuid)),
        "begun by the secretary": past_visit("helper", state="ended", began_by=str(town.people["secretary"].uuid)),
        "by the former helper": past_visit("former_helper", state="confirmed", **confirmed),
        "by the helper who left": past_visit("moved_away", state="confirmed", **confirmed),
    }


@access_table(
    VisitReport,
    """
    visible: list read | may: read
        by the helper               helper STAFF
        by the former helper        former_helper STAFF
        any other                   STAFF
    may: care.work
        any                         STAFF
    """,
)
def test_a_helpers_words_are_read_by_her_and_the_workers_but_not_by_the_resident(town):
    def report(pair_role, sender_role):
        visit = town.make(Visit, pair=town.pairs[pair_role], planned_at=NOW - HOUR, starts_at=NOW, ends_at=NOW + HOUR)
        return town.make(VisitReport, visit=visit, outcome="thing", sender=str(town.people[sender_role].uuid))

    return {
        "by the helper": report("helper", "helper"),
        "by the former helper": report("former_helper", "former_helper"),
        "on a visit that was given to the helper": report("helper", "neighbour"),
    }


@access_table(
    (FollowUp, Run),
    """
    visible: list read | may: read care.work
        run for the sub-district    office
        any other                   STAFF
    may: care.trust
        run for the sub-district    office
        any other                   secretary office
    """,
)
def test_follow_ups_and_matching_runs_are_only_for_the_staff_of_their_place(town):
    return {
        "follow-up": town.make(FollowUp, pair=town.pairs["helper"]),
        "run": town.make(Run),
        "run for the sub-district": town.make(Run, place_path=town.street.path),
    }


@access_table(
    Ban,
    """
    visible: read | may: read
        any     secretary office
    """,
)
def test_a_ban_is_read_only_by_the_secretary_and_the_office(town):
    return {"ban": town.make(Ban, helper=town.pairs["former_helper"].helper, person=town.resident)}


@access_table(
    Contact,
    """
    visible: read search | may: read
        any     EVERYBODY
    may: care.work
        any     STAFF
    """,
)
def test_a_contact_is_read_by_everybody_and_managed_by_staff(town):
    return {"contact": town.make(Contact, starts_on=TODAY)}


@access_table(
    Ask,
    """
    visible: list read | may: read
        any         resident STAFF
    may: care.work
        any         STAFF
    query: open_asks
        open        resident STAFF
        answered    NOBODY
    """,
    open_asks=contacts.select_open_contact_requests,
)
def test_a_request_to_a_contact_is_read_by_its_resident_and_staff(town):
    return {
        "open": town.make(Ask, person=town.resident),
        "answered": town.make(Ask, person=town.resident, answered_at=NOW),
    }


@access_table(
    Emergency,
    """
    visible: list read | query: opened
        open for another hour   other_worker secretary office
        any other               secretary office
    may: care.trust
        any                     secretary office
    query: to_look_at
        opened by the office    secretary
        reviewed                NOBODY
        any other               secretary office
    """,
    opened=contacts.select_emergency_accesses,
    to_look_at=contacts.select_emergency_accesses_to_review,
)
def test_emergency_access_lasts_while_open_and_is_reviewed_by_somebody_else(town):
    def open_access(by, until, **more):
        return town.make(Emergency, person=town.resident, opened_by=by, until=until, **more)

    return {
        "open for another hour": open_access(town.ref("other_worker"), NOW + HOUR),
        "closed just now": open_access(town.ref("other_worker"), NOW),
        "opened by the office": open_access(town.ref("office"), NOW + HOUR),
        "opener unknown": open_access("", NOW + HOUR),
        "reviewed": open_access(town.ref("other_worker"), NOW - HOUR, seen_at=NOW),
    }
