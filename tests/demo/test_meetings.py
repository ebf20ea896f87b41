"""The demo's talks, and two matters followed through meetings from the first voice to the appraisal."""

from __future__ import annotations

from mulin.apps.deliberation.models import Appraisal, Duty, Motion, Resolution
from mulin.apps.deliberation.rules import room
from mulin.apps.voice.models import Matter, Voice
from mulin.core.dates import to_local_date
from mulin.core.meetings import queries as meetings
from mulin.core.meetings.models import Meeting
from mulin.core.meetings.rules import NO_PROCEDURE, list_meeting_action_violations
from mulin.core.records.writing import load_thread_entries
from mulin.demo import build
from mulin.demo.clock import END
from mulin.demo.context import get_story_reference_number


def test_the_year_has_fifty_four_talks_and_over_twenty_hard_problems_solved(demo: build.DemoInfo) -> None:
    talks = Meeting.objects.filter(kind="talk", state__in=["held", "minutes", "confirmed"])
    assert talks.count() == 54

    agenda_numbers = talks.values("agenda__about")
    assert Matter.objects.filter(thread__number__in=agenda_numbers, outcome="solved").count() > 20


def test_all_forty_voices_link_to_the_resolution_and_back(demo: build.DemoInfo) -> None:
    matter = Matter.objects.get(thread__number=get_story_reference_number("estate-parking"))
    resolution = Resolution.objects.get(matters__number=matter.thread.number)
    settled_numbers = resolution.matters.values("number")
    voices = Voice.objects.filter(links__undone_at=None, links__matter__thread__number__in=settled_numbers)

    assert voices.count() == 40
    assert len(set(voices.values_list("channel", flat=True))) >= 6

    for voice in voices:
        number = voice.links.get(undone_at=None).matter.thread.number
        assert Resolution.objects.get(matters__number=number) == resolution


def test_the_council_lost_its_quorum_at_nineteen_forty_two_and_was_called_again(demo: build.DemoInfo) -> None:
    """The story is seeded by `mulin.demo.parking`, which itself checks the time of 19:42.

    The council has 21 members and a quorum of two thirds, which is 14. At the first sitting 15 come and 2 leave, so 13
    remain. At the second sitting 17 come.
    """
    resolution = Resolution.objects.get(matters__number=get_story_reference_number("estate-parking"))
    meeting, room_state = room.compute_meeting_and_room_states(load_thread_entries(resolution.meeting.thread))
    (lost_quorum,) = meeting.broken  # the sittings that were adjourned for lack of a quorum

    assert (lost_quorum.entitled, lost_quorum.present) == (21, 13)
    assert meeting.sitting == 2

    (motion,) = room_state.motions.values()
    assert motion.vote is not None
    assert motion.vote.passed
    assert motion.vote.present == 17


def test_one_promise_was_late_and_one_judged_not_solved_and_reopened(demo: build.DemoInfo) -> None:
    """The parking resolution gives units three duties, and each becomes a commitment (a promise) on the matter.

    A duty is done when its commitment is delivered. The one that is due last is delivered late, and residents then
    appraise it as not solved. That reopens the matter for a second round, in which it is solved.
    """
    number = get_story_reference_number("estate-parking")
    duties = Duty.objects.filter(number=number).order_by("due_on")
    matter = Matter.objects.get(thread__number=number)
    late_commitments = [
        commitment
        for commitment in matter.commitments.all()
        if commitment.delivered_at and commitment.delivered_at.date() > commitment.due_on
    ]

    assert len(duties) == 3

    done_late = [to_local_date(duty.done_at) > duty.due_on for duty in duties]  # type: ignore[arg-type]
    assert done_late == [False, False, True], "reopening the matter must not change when a duty was done"
    assert len(late_commitments) == 1

    appraisals = Appraisal.objects.filter(duty=duties.last().uuid)  # type: ignore[union-attr]
    assert appraisals.filter(solved=False).count() > appraisals.filter(solved=True).count()
    assert (matter.round, matter.outcome) == (2, "solved")


def test_the_whole_leadership_sat_in_the_second_meeting(demo: build.DemoInfo) -> None:
    resolution = Resolution.objects.get(matters__number=get_story_reference_number("stamp-journey"))
    invited_offices = resolution.meeting.invitations.values_list("office", flat=True)

    assert len(invited_offices) == 5
    assert set(invited_offices) <= set(resolution.meeting.attendance.values_list("office", flat=True))


def test_every_count_of_the_year_comes_out_the_same_by_plain_arithmetic(demo: build.DemoInfo) -> None:
    """Two thirds of those entitled must be present, and more than half of the base must vote yes.

    In a collective, two thirds of all those entitled must vote yes.
    """
    counted_motions = Motion.objects.filter(counted_at__isnull=False).prefetch_related("counts")

    assert len(counted_motions) == 5

    for motion in counted_motions:
        yes_votes = sum(count.yes for count in motion.counts.all())
        votes_cast = sum(count.yes + count.no + count.abstain + count.invalid for count in motion.counts.all())
        assert 3 * motion.present >= 2 * motion.entitled
        assert votes_cast <= motion.present

        if motion.procedure.startswith("member_delegates"):
            has_majority = 3 * yes_votes >= 2 * motion.entitled
        elif motion.procedure.startswith("party_council"):
            has_majority = 2 * yes_votes > motion.entitled
        else:
            has_majority = 2 * yes_votes > motion.present - motion.conflicted
        assert (motion.state == "passed") == has_majority


def test_a_council_can_be_held_today_and_a_talk_is_still_to_come(demo: build.DemoInfo) -> None:
    _election, council, talk = Meeting.objects.filter(state="noticed").order_by("starts_at").select_related("thread")
    now = END
    state = meetings.load_meeting_state(council)

    assert to_local_date(council.starts_at) == demo.today  # type: ignore[arg-type]
    assert len(state.roll) == 9

    violations = list_meeting_action_violations(state.procedure or NO_PROCEDURE, state, "open", now)
    blocking_codes = [violation.code for violation in violations if violation.blocks]
    assert blocking_codes == [], "its doors are open"
    assert talk.starts_at > now  # type: ignore[operator]
    for meeting in (council, talk):
        notices = meetings.load_meeting_state(meeting).notices
        assert all(notice.photo for notice in notices)
