"""Who may call each action of culture.

The assertions are made by `who_may`, whose table gives each action a rule. `s.do(action, by=viewer)` first tries the
call as other people and rolls it back, and then makes it for real as `by`. The test fails if anybody is accepted or
refused against the rule, or if an action of the table is never called. Where the rule depends on the arguments,
`allowed=` replaces the table's rule for that one call.

In a rule:

- A word with a dot is a permission, held at the place concerned. With "anywhere" after it, any place will do.
- Any other word is a person whom `s.party(word, person)` has named. From then on that person tries every call.
- "and" binds closer than "or", so "a or b and c" means "a or (b and c)".
- Everybody listed after "but not" is refused, whatever permissions they hold. "a but not b or c" bars both b and c.

`s.worker`, `s.colleague` and `s.secretary` are staff of the community `s.world.gh`, where `wang` and `li` live.
`s.clerk` works at the sub-district office above it, and holds association.file.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import date, timedelta
from functools import partial

from mulin.apps.culture.actions import (
    association_members,
    associations,
    attendance,
    cardless,
    cardless_review,
    dates,
    finished_lessons,
    lessons,
    lottery,
    planning,
    recording,
    recording_uploads,
    sign_up_deadline,
    sign_ups,
    telling,
    waiting_list_offers,
)
from mulin.apps.culture.actions.planning import ActivityDescription, OccasionPlan
from mulin.apps.culture.models import Lesson
from mulin.apps.culture.rules import associations as associations_rules
from mulin.core.access.actions import issue_neighbour_card
from mulin.core.gate import ANONYMOUS
from mulin.core.groups.actions import appoint_to_office, create_group
from mulin.core.notifications.models import Notification
from mulin.core.people.guests import GuestDetails
from mulin.core.records import money
from tests.actions.permission_lines import Open
from tests.actions.scenarios import Scene, who_may
from tests.apps.culture.activity_setup import Class, at_day_hour, build_card_viewer

KEEPERS = "activity.run or leader"
RUNNERS = "activity.run or leader or officer"
UNCHECKED = {
    cardless.sign_up_without_card: Open("anybody may sign up as a guest, within the limit for unchecked sign-ups"),
    cardless.accept_offer_by_receipt: Open("the secret of the receipt is the permission"),
    cardless.cancel_sign_up_by_receipt: Open("the secret of the receipt is the permission"),
}


@who_may(
    {
        associations.set_filing_requirements: "association.file anywhere",
        associations.found_association: "activity.run",
        associations.update_association: KEEPERS,
        associations.add_association_members: "activity.run",
        associations.remove_association_member: KEEPERS,
        associations.request_association_filing: KEEPERS,
        associations.send_back_filing_request: "association.file",
        associations.record_association_filing: "association.file but not leader",
        associations.suspend_or_close_association: KEEPERS,
        associations.reactivate_association: KEEPERS,
        associations.post_annual_account: KEEPERS,
        associations.change_association_leader: "activity.run",
    }
)
def test_an_association(s: Scene) -> None:
    wang = s.world.wang
    li = s.world.li
    profile = associations.AssociationProfile(name="腰鼓队", kind="culture", field="arts", purpose="一起打腰鼓")
    s.party("leader", wang)
    s.party("member", li)

    terms = associations_rules.FilingRequirements(starts_on=s.today, members=1, fen=0, papers=(), source="本地办法")
    s.do(associations.set_filing_requirements, step="filed", terms=terms, by=s.clerk)
    association = s.do(associations.found_association, about=profile, place=s.world.gh, leader=wang, by=s.worker)
    do = partial(s.do, number=association.number, by=s.worker)

    do(associations.add_association_members, people=[li])
    do(associations.update_association, about=replace(profile, meets="周三"))
    do(associations.request_association_filing)
    do(associations.send_back_filing_request, why="少一份章程", by=s.clerk)
    do(associations.record_association_filing, step="filed", papers=(), by=s.clerk)

    # Renaming a filed association takes association.file on top of the usual rule.
    once_filed = {"allowed": "activity.run and association.file or leader and association.file", "by": s.clerk}
    do(associations.update_association, about=replace(profile, name="秧歌队"), **once_filed)
    do(associations.suspend_or_close_association, why="天冷", for_good=False)
    do(associations.reactivate_association)
    do(associations.post_annual_account, year=s.today.year)
    do(associations.remove_association_member, person=li)
    do(associations.change_association_leader, leader=li)

    # Closing it for good takes activity.run, and association.file too because it was filed.
    do(
        associations.suspend_or_close_association,
        why="没人了",
        for_good=True,
        allowed="activity.run and association.file",
        by=s.clerk,
    )


@who_may(
    {
        association_members.admit_association_members: KEEPERS,
        association_members.undo_association_admission: KEEPERS,
        association_members.undo_association_leaving: KEEPERS,
        association_members.hand_over_association: "leader",
    }
)
def test_the_members_of_an_association(s: Scene) -> None:
    wang = s.world.wang
    li = s.world.li
    profile = associations.AssociationProfile(name="腰鼓队", kind="culture", field="arts", purpose="一起打腰鼓")
    association = associations.found_association(about=profile, place=s.world.gh, leader=wang, **s.system)
    s.party("leader", wang)
    s.party("member", li)
    do = partial(s.do, number=association.number, by=build_card_viewer(wang))

    do(association_members.admit_association_members, newcomers=[li, GuestDetails("马兰")])
    do(association_members.undo_association_admission, person=association.group.memberships.latest("pk").person)
    associations.remove_association_member(number=association.number, person=li, **s.system)
    do(association_members.undo_association_leaving, person=li)
    issue_neighbour_card(li, **s.system)
    do(association_members.hand_over_association, leader=li)


def announce_course(s: Scene, **more: object) -> Class:
    """Announce a course of a club, and name the people whom the rules mention.

    The "leader" teaches the course, the "officer" chairs the club, and the "former officer" used to. The "participant"
    is the resident `wang`, who has no part in running it.
    """
    club = create_group(key="GH:club", kind="association", name="老年学堂", place=s.world.gh, **s.system)
    officer = s.person("周会长")
    former = s.person("老会长")
    leader = s.person("吴老师")
    appoint_to_office(
        group=club, title="会长", person=former, starts_on=date(2020, 1, 1), ends_on=date(2021, 1, 1), **s.system
    )
    appoint_to_office(group=club, title="会长", person=officer, starts_on=date(2022, 1, 1), **s.system)
    s.party("officer", officer)
    s.party("former officer", former)
    s.party("leader", leader)
    s.party("participant", s.world.wang)

    return Class(s.world.gh, group=club, leader=leader, **more)


@who_may(
    {
        planning.announce_activity: "activity.run or officer",
        planning.update_activity: RUNNERS,
        planning.record_activity_money: RUNNERS,
        planning.reverse_activity_money: RUNNERS,
        planning.report_activity_outcome: RUNNERS,
        recording.sum_up_activity: RUNNERS,
        dates.add_occasions_to_activity: RUNNERS,
        dates.reschedule_activity_occasion: RUNNERS,
        dates.cancel_activity_occasion: RUNNERS,
        dates.move_or_cancel_activity_day: RUNNERS,
    }
)
def test_planning_an_activity(s: Scene) -> None:
    fair = announce_course(s, kind="festival").row
    plans = [OccasionPlan(at_day_hour(5, 9), at_day_hour(5, 11), spot="广场")]
    announce = partial(
        s.do,
        planning.announce_activity,
        kind="course",
        words=ActivityDescription("剪纸"),
        place=s.world.gh,
        by=s.worker,
    )
    # An officer may announce an activity in the name of their club, but not one that belongs to no group.
    announce(when=plans, group=fair.group)
    announce(when=plans, allowed="activity.run")
    # Whoever runs a festival may add a part to it.
    announce(when=[OccasionPlan(at_day_hour(3, 9), at_day_hour(3, 10), spot="三楼")], parent=fair, allowed=RUNNERS)

    do = partial(s.do, number=fair.number, by=s.worker)
    do(planning.update_activity, words=ActivityDescription("睦邻节"), leader=fair.leader)
    do(dates.add_occasions_to_activity, when=plans)
    do(
        dates.reschedule_activity_occasion,
        order=2,
        to=OccasionPlan(at_day_hour(6, 9), at_day_hour(6, 11), spot="广场"),
        why="下雨",
    )
    do(dates.cancel_activity_occasion, order=2, why="还下雨")
    do(dates.move_or_cancel_activity_day, day=None, why="不办了")
    do(planning.record_activity_money, sums=[money.MoneyLineInput("gift", 5000, s.today, incoming=True)])
    gift_line = money.list_money_lines(fair.thread).get()
    do(planning.reverse_activity_money, uuid=str(gift_line.uuid), why="记错了")
    do(planning.report_activity_outcome, outcome="没有办成")
    past = recording.PastActivity(kind=fair.kind, title="", starts_at=s.now, place=s.world.gh, outcome="明年再办")
    do(recording.sum_up_activity, order=1, past=past)


@who_may(
    {
        sign_ups.sign_up_party: f"{RUNNERS} or participant",
        sign_ups.sign_up_parties: f"{RUNNERS} or participant",
        sign_ups.cancel_sign_up: f"{RUNNERS} or participant",
        sign_ups.accept_offered_seat: f"{RUNNERS} or participant",
        lottery.change_activity_seat_counts: RUNNERS,
        lottery.record_lottery_result_posted: RUNNERS,
        sign_up_deadline.change_sign_up_deadline: RUNNERS,
        waiting_list_offers.record_seat_offer_notified: RUNNERS,
    }
)
def test_places_of_a_course(s: Scene) -> None:
    course = announce_course(s, seats=2, kept=1)
    wang = s.world.wang
    do = partial(s.do, number=course.number, by=s.worker)

    # Wang is the "participant". She may sign herself up and cancel.
    code = do(sign_ups.sign_up_party, party=[wang])
    do(sign_ups.cancel_sign_up, code=code)

    # She may never give herself a `kept` seat, which is reserved for people who cannot sign up themselves.
    code = do(sign_ups.sign_up_party, party=[wang], kept=True, allowed=f"{RUNNERS} but not participant")
    do(sign_ups.cancel_sign_up, code=code)

    # `namesake` declares that a person of the same name on the list is somebody else. She may declare that only if she
    # holds activity.run, at whatever place.
    code = do(
        sign_ups.sign_up_party,
        party=[wang],
        namesake=True,
        allowed=f"{RUNNERS} or participant and activity.run anywhere",
    )
    do(sign_ups.cancel_sign_up, code=code)

    # She may not sign up somebody else.
    do(sign_ups.sign_up_party, party=["没登记的人"], allowed=RUNNERS)
    do(sign_up_deadline.change_sign_up_deadline, closes_at=at_day_hour(1, 16))

    # One of the two seats is kept, so the unregistered person and Li enter a draw for the only public seat.
    course.sign_up(s.world.li)
    course.draw()

    s.now = at_day_hour(2, 9)
    do(lottery.record_lottery_result_posted)

    # That seat is now taken, so Wang joins the waiting list. Raising the seats to nine gets her an offer, which the
    # worker tells her of and accepts for her.
    (code,) = do(sign_ups.sign_up_parties, parties=[[wang]])
    do(lottery.change_activity_seat_counts, places=9, kept=1)
    do(waiting_list_offers.record_seat_offer_notified, code=code)
    do(sign_ups.accept_offered_seat, code=code)


@who_may({cardless_review.confirm_or_decline_unverified_sign_ups: "activity.run and people.edit"})
def test_checking_sign_ups_made_without_a_card(s: Scene) -> None:
    course = announce_course(s, seats=8)
    cardless.sign_up_without_card(
        name="王桂芳", door="3-201", phone="00000001001", **course.build_arguments(by=ANONYMOUS)
    )
    s.do(
        cardless_review.confirm_or_decline_unverified_sign_ups,
        number=course.number,
        answers={course.row.sign_ups.get().uuid: s.world.wang},
        by=s.worker,
    )


@who_may(
    {
        sign_ups.sign_up_helpers: f"{RUNNERS} or participant",
        attendance.record_attendance: RUNNERS,
        attendance.confirm_helper_shifts: f"{RUNNERS} but not recorder or participant",
        attendance.issue_course_certificates: f"{RUNNERS} or participant",
    }
)
def test_the_roll(s: Scene) -> None:
    course = announce_course(s, helpers=1)
    wang = s.world.wang
    do = partial(s.do, number=course.number, by=s.worker)
    do(sign_ups.sign_up_helpers, order=1, people=[wang])

    s.now = at_day_hour(3, 12)
    do(attendance.record_attendance, order=1, came=[wang, s.world.li])
    # Wang, the "participant", may ask neither for Li's certificate nor for those of the whole class.
    do(attendance.issue_course_certificates, person=s.world.li, allowed=RUNNERS)
    do(attendance.issue_course_certificates, allowed=RUNNERS)

    # Neither the worker who recorded attendance nor Wang, the helper, may confirm Wang's shift.
    s.party("recorder", s.worker)
    do(attendance.confirm_helper_shifts, order=1, by=s.colleague)

    # A pupil may ask for their own certificate, so for Li's certificate Li is the "participant".
    s.party("participant", s.world.li)
    do(attendance.issue_course_certificates, person=s.world.li)


@who_may(
    {
        lessons.create_lesson: "press.write",
        lessons.update_lesson_draft: "press.write",
        lessons.set_lesson_captions: "press.write",
        recording_uploads.receive_upload_chunk: "press.write",
        lessons.remove_draft_recordings: "press.write",
        lessons.submit_lesson_for_review: "press.write",
        lessons.publish_lesson: "press.publish but not writer",
        lessons.return_lesson_to_draft: "press.write",
        lessons.discard_lesson_draft: "press.write",
    }
)
def test_a_lesson(s: Scene) -> None:
    words = lessons.LessonContent("防诈骗", "不转账。")
    lesson = s.do(lessons.create_lesson, words=words, place=s.world.gh, by=s.worker)
    do = partial(s.do, number=lesson.number, by=s.worker)
    s.party("writer", s.worker)

    do(lessons.update_lesson_draft, words=replace(words, teacher="吴老师"))
    do(lessons.set_lesson_captions, data="WEBVTT\n\n00:00:01.000 --> 00:00:02.000\n不转账\n".encode())
    do(recording_uploads.receive_upload_chunk, size=1000, mark="m", offset=0, data=[b"ID3" + bytes(97)])
    do(lessons.remove_draft_recordings)
    do(lessons.submit_lesson_for_review)
    do(lessons.publish_lesson, by=s.secretary)
    do(lessons.return_lesson_to_draft, note="再改改")
    do(lessons.discard_lesson_draft)


@who_may({recording.record_past_activity: "activity.run", recording.withdraw_recorded_activity: "activity.run"})
def test_an_activity_recorded_afterwards(s: Scene) -> None:
    past = recording.PastActivity(kind="talk", title="讲座", starts_at=s.now - timedelta(days=1), place=s.world.gh)
    activity = s.do(recording.record_past_activity, past=past, by=s.worker)
    s.do(recording.withdraw_recorded_activity, number=activity.number, by=s.worker)


@who_may({telling.record_people_told: RUNNERS, telling.undo_people_told: RUNNERS})
def test_telling_people_of_a_cancellation(s: Scene) -> None:
    course = announce_course(s)
    course.sign_up(s.world.wang)
    dates.cancel_activity_occasion(order=1, why="下雨", **course.build_arguments())
    messages = [Notification.objects.filter(person=s.world.wang).latest("pk").uuid]

    s.do(telling.record_people_told, number=course.number, messages=messages, by=s.worker)
    s.do(telling.undo_people_told, number=course.number, messages=messages, by=s.worker)


@who_may(
    {
        finished_lessons.mark_lesson_finished: "activity.run or learner",
        finished_lessons.unmark_lesson_finished: "activity.run or learner",
    }
)
def test_finishing_a_lesson(s: Scene) -> None:
    words = lessons.LessonContent("防诈骗", "不转账。")
    number = lessons.create_lesson(words=words, place=s.world.gh, by=s.worker, now=s.now).number
    lessons.submit_lesson_for_review(number=number, by=s.worker, now=s.now)
    lessons.publish_lesson(number=number, by=s.secretary, now=s.now)
    s.party("learner", s.world.wang)
    do = partial(s.do, lesson=Lesson.objects.get(), person=s.world.wang, by=s.worker)

    do(finished_lessons.mark_lesson_finished)
    do(finished_lessons.unmark_lesson_finished)
