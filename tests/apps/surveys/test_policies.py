"""Who sees surveys, their answers and the doors that were drawn.

The test functions hold no assertions: each creates rows and returns them by name. `access_table` then puts every
question of its table about every row to each role of `town`. A heading asks questions; each line under it names a row
and then exactly the roles that must get a yes. "any" and "any other" stand for the rows without a line of their own.

    visible: list read    Does `gate.filter_visible` keep the row, for the purpose "list" and for "read"?
    may: survey.run       Does `gate.has_permission` grant this on the row?
    check: words          Is the function passed as `words=` true for the viewer and the row?

A bar joins headings that have the same answers.

`town.street` is the sub-district, with the communities `town.here` and `town.there`. `town.make` puts a row here unless
it is given a place. STAFF are the `worker` and the `secretary` here, and the sub-district's `office`. OTHER_STAFF work
only there.
"""

from mulin.apps.surveys.models import Invitation, Survey, SurveyAnswer, SurveyWords
from mulin.apps.surveys.queries import sampling_frame, surveys
from mulin.core.records.models import Thread
from tests.access.tables import access_table


@access_table(
    Survey,
    """
    visible: list read | may: read
        draft                       NOBODY
        draft for the sub-district  NOBODY
        any other                   EVERYBODY
    visible: desk
        draft                       secretary office
        draft for the sub-district  office
        open in the sub-district    STAFF OTHER_STAFF
        any other                   STAFF
    visible: export
        published                   secretary office
        any other                   NOBODY
    may: survey.run
        draft for the sub-district  office
        open in the sub-district    office
        any other                   secretary office
    may: voice.record
        draft for the sub-district  office
        open in the sub-district    office
        any other                   STAFF
    """,
)
def test_a_survey_is_public_once_it_is_no_draft_and_is_run_by_secretary_and_office(town):
    def survey(state, place=town.here):
        return town.make(Survey, state=state, place=place, thread=town.make(Thread, public=state != "draft"))

    return {
        **{state: survey(state) for state in Survey.State.values},
        "open in one building": survey("open", town.building),
        "draft for the sub-district": survey("draft", town.street),
        "open in the sub-district": survey("open", town.street),
    }


@access_table(
    Survey,
    """
    visible: desk
        here    STAFF deputy
        there   OTHER_STAFF office deputy
    """,
)
def test_a_worker_of_one_building_sees_its_communitys_survey_at_the_desk(town):
    """The `deputy` otherwise sees no survey at the desk. She is made the worker of one building in each community."""
    town.add_role("deputy", "worker", town.building)
    town.add_role("deputy", "worker", town.add_place("building", "1", town.there))
    return {"here": town.make(Survey, state="open"), "there": town.make(Survey, state="open", place=town.there)}


@access_table(
    SurveyAnswer,
    """
    visible: list read export
        typed by the worker     worker
        sent from the web       NOBODY
    may: read
        any                     NOBODY
    may: voice.record
        any                     STAFF
    """,
)
def test_an_answer_is_listed_only_for_the_worker_who_typed_it(town):
    return {
        "typed by the worker": town.make(SurveyAnswer, person=town.resident, by=town.ref("worker")),
        "sent from the web": town.make(SurveyAnswer, by=""),
    }


@access_table(
    SurveyWords,
    """
    check: words
        any     STAFF
    """,
    words=lambda viewer, row: row in surveys.list_readable_comments(viewer, row.answer.survey),
)
def test_a_comment_is_read_by_the_staff_of_the_community_where_it_was_written(town):
    answer = town.make(SurveyAnswer, survey=town.make(Survey, place=town.street))
    return {"written here, in a survey of the sub-district": town.make(SurveyWords, answer=answer)}


@access_table(
    Invitation,
    """
    check: doors
        any     STAFF
    """,
    doors=lambda viewer, row: row in sampling_frame.list_sample_invitations(viewer, row.survey),
)
def test_a_drawn_door_is_listed_for_the_staff_of_its_community(town):
    survey = town.make(Survey, place=town.street)
    return {"drawn here, in a survey of the sub-district": town.make(Invitation, survey=survey, stratum="flats")}
