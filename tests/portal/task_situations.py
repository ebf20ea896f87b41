"""Set-up for the tasks that no app's scenario creates; each function continues a scene.

`test_every_task` names, for each type of task, the function that brings it about. A `Scene` is the test street with a
clock: `scene.wait` advances the clock and returns the new time, and `scene.system` holds the arguments `by` and `now`
for acting as the system. A `Sitting` is a meeting that has been called, and its `how` holds the arguments `number`,
`by` and `now` for acting on that meeting.
"""

from __future__ import annotations

from datetime import timedelta
from unittest.mock import patch
from uuid import uuid4

from django.conf import settings
from django.urls import reverse

from mulin.apps.care.models import Helper
from mulin.apps.collective.actions import assets, books
from mulin.apps.collective.models import Asset, Books, Contract
from mulin.apps.culture.actions import lessons
from mulin.apps.culture.models import Lesson
from mulin.apps.deliberation import actions as deliberation
from mulin.apps.deliberation.models import Duty
from mulin.apps.press.actions import article_review, permits
from mulin.apps.press.models import Article, Permit
from mulin.apps.rounds.actions.answers import AnswerInput
from mulin.apps.rounds.actions.cells import TypedCell, set_answers
from mulin.apps.rounds.actions.columns import ColumnChange, add_column
from mulin.apps.rounds.actions.reminders import ReminderTerms, set_reminder
from mulin.apps.rounds.rules.columns import Column
from mulin.apps.sharing.actions import cataloguing, reservations
from mulin.apps.sharing.actions.cataloguing import ItemDetails
from mulin.apps.timebank.models import RuleSet
from mulin.apps.voice.actions import (
    alarms,
    assistance,
    categories,
    danger_question,
    deadlines,
    evaluations,
    finishing,
    intake,
    matters,
    nudges,
    reminders,
    tickets,
    unit_actions,
)
from mulin.apps.voice.actions.consequences import derive_consequences
from mulin.apps.voice.models import Dispatch, Matter
from mulin.core import jobs
from mulin.core.access.handed_steps import store_handed_step
from mulin.core.access.models import Login
from mulin.core.gate import SYSTEM
from mulin.core.groups.actions import appoint_unless_terms_overlap
from mulin.core.groups.queries import get_community_committee, get_subdistrict_office
from mulin.core.jobs.models import Job, State
from mulin.core.meetings import actions as meetings
from mulin.core.meetings.rules.tally import ChannelCount
from mulin.core.notifications.failures import Failure
from mulin.core.notifications.health import record_channel_failure
from mulin.core.notifications.models import Setback
from mulin.core.people import guests
from mulin.core.people.actions import record_departure
from mulin.core.people.actions.marks import add_resident_mark
from mulin.core.people.models import Person
from mulin.core.people.models.residence import RecordReview
from mulin.core.records import archive_disposal, money
from mulin.core.records.models import Appraisal, CalendarDay
from mulin.core.takedowns.actions import request_text_review
from mulin.operations.backup import choices, paper_key
from tests.actions.scenarios import Scene, build_resident_viewer
from tests.apps.care.test_action_permissions import pair_household_and_helper
from tests.apps.collective.test_action_permissions import open_books
from tests.apps.deliberation.test_action_permissions import open_session, put_to_the_vote
from tests.apps.governance.meeting_setup import Sitting, appoint_member, appoint_supervisor
from tests.apps.rounds.test_action_permissions import start_round
from tests.apps.sharing.test_action_permissions import open_station
from tests.apps.voice.test_action_permissions import open_matter
from tests.core.records.test_archive_disposal import DUE, create_answered_voice
from tests.grids import add_grid
from tests.laws.test_press import INTERNAL
from tests.sounds import build_wav
from tests.world import NOON


def let_archives_expire(scene: Scene) -> None:
    create_answered_voice(scene.world, "灯坏了")
    scene.now = DUE
    archive_disposal.record_archives_due_for_disposal(now=scene.now)


def add_guest_with_namesake(scene: Scene) -> None:
    guests.get_or_create_guest(name="王桂芳", phone="", place_path=scene.world.gh.path, now=scene.now)


def add_year_old_mark(scene: Scene) -> None:
    add_resident_mark(person=scene.world.wang, kind="dibao", by=SYSTEM, now=scene.now - timedelta(days=365))


def add_child(scene: Scene) -> None:
    """Make the resident `li` a child. Holding a minor's data calls for a yearly audit, the task "privacy.audit"."""
    Person.objects.filter(pk=scene.world.li.pk).update(birth_year=2018)


def add_grid_whose_worker_left(scene: Scene) -> None:
    add_grid(scene.world.gh, "第1网格", scene.world.door.parent, worker=f"login:{uuid4()}")


def let_li_die(scene: Scene) -> None:
    record_departure(person=scene.world.li, died=True, by=SYSTEM, now=scene.wait(hours=1))


def let_wang_die(scene: Scene) -> None:
    record_departure(person=scene.world.wang, died=True, by=SYSTEM, now=scene.wait(hours=1))


def add_setback(watch: str, scene: Scene) -> None:
    Setback.objects.create(
        watch=watch,
        cause="room_closed",
        title="议事厅",
        place_path=scene.world.gh.path,
        since=scene.now,
        due_on=scene.today,
    )


def forget_holidays(scene: Scene) -> None:
    CalendarDay.objects.filter(year=scene.now.year).delete()


def fail_the_backup(scene: Scene) -> None:
    jobs.enqueue_job("backup", **scene.system)
    Job.objects.update(state=State.FAILED, ended_at=scene.now)


def keep_key_half_a_year(scene: Scene) -> None:
    paper_key.record_key_check(scene.now.date() - timedelta(days=182))


def choose_disk_without_key(_scene: Scene) -> None:
    choices.update_backup_choices(settings.HOME, folder=str(settings.HOME / "unplugged"))


def let_sms_run_out_of_money(scene: Scene) -> None:
    record_channel_failure("sms", Failure.NO_MONEY, "", scene.now)


def ask_for_text_review(scene: Scene) -> None:
    open_matter(scene)
    request_text_review([Matter.objects.get().thread], now=scene.now)


def leave_danger_untaken(scene: Scene) -> None:
    intake.record_voice(
        words="楼道里煤气味很重", channel="counter", place=scene.world.door, by=scene.worker, now=scene.now
    )
    alarms.escalate_untaken_dangers(now=scene.wait(minutes=20))


def leave_recording(scene: Scene) -> None:
    intake.record_voice(
        words="", recording=build_wav(), channel="counter", place=scene.world.door, by=scene.worker, now=scene.now
    )


def leave_danger_question_unanswered(scene: Scene) -> None:
    words = "电池在楼道充电，鼓起来了还有怪味"
    intake.record_voice(words=words, channel="counter", place=scene.world.door, by=scene.worker, now=scene.now)
    danger_question.request_calls_after_silence(now=scene.now + timedelta(minutes=2))


def remind_unit(scene: Scene) -> None:
    due = scene.today + timedelta(days=3)
    number = open_matter(scene)
    reminders.remind_responsible_unit(number=number, text="请快一点", due=due, by=scene.clerk, now=scene.now)


def assign_matter(scene: Scene) -> None:
    open_matter(scene)


def fail_to_reach_unit(scene: Scene) -> None:
    open_matter(scene)
    Dispatch.objects.update(mobile="13800000316", failed_way="sms", failure="not_delivered")
    derive_consequences(Matter.objects.get(), by=scene.worker, now=scene.now)


def assign_danger(scene: Scene) -> None:
    open_matter(scene)
    Matter.objects.update(klass="danger")
    derive_consequences(Matter.objects.get(), by=scene.worker, now=scene.now)


def assign_job_in_flat(scene: Scene) -> None:
    number = open_matter(scene)
    categories.recategorise_matter(
        number=number, category="shared", in_home=True, reason="在家里", by=scene.worker, now=scene.now
    )


def assign_to_committee(scene: Scene) -> None:
    matters.assign_matter_to_unit(number=open_matter(scene), unit=scene.world.committee, by=scene.worker, now=scene.now)


def assign_to_office(scene: Scene) -> None:
    matters.assign_matter_to_unit(number=open_matter(scene), unit=scene.world.office, by=scene.worker, now=scene.now)


def report_late_matter_to_office(scene: Scene) -> None:
    open_matter(scene)
    for _level in ("community", "office"):
        deadlines.escalate_overdue_matters(now=scene.now + timedelta(days=12))


def nudge_late_matter(scene: Scene) -> None:
    nudges.nudge_own_matter(number=open_matter(scene), by=scene.worker, now=scene.now + timedelta(days=12))


def return_matter(scene: Scene) -> None:
    unit_actions.decline_matter(number=open_matter(scene), reason="不是我们的灯", by=scene.world.unit, now=scene.now)


def withdraw_only_report(scene: Scene) -> None:
    intake.withdraw_voice(number=open_matter(scene), by=scene.worker, now=scene.now)


def ask_second_unit(scene: Scene) -> None:
    number = open_matter(scene)
    assistance.add_assisting_unit(number=number, unit=scene.world.water, text="查水管", by=scene.worker, now=scene.now)


def answer_hotline_ticket(scene: Scene) -> None:
    ticket = tickets.HotlineTicket("DH01", due_at=scene.now + timedelta(days=3))
    voice = tickets.record_hotline_ticket(
        ticket=ticket, words="井盖响", community=scene.world.gh, by=scene.worker, now=scene.now
    )
    intake.answer_voice_directly(number=voice.thread.number, text="已经垫好", by=scene.worker, now=scene.now)


def fail_to_solve_twice(scene: Scene) -> None:
    """A matter that is judged unsolved moves up from the unit to the community, whose worker finishes it next."""
    number = open_matter(scene)
    verdict = {"heard": True, "solved": False, "satisfied": 2, "how": "card"}
    for finisher in (scene.world.unit, scene.worker):
        finishing.finish_matter(
            number=number,
            text="换了",
            photos=[],
            without_photo=True,
            key=uuid4().hex,
            by=finisher,
            now=scene.wait(hours=1),
        )
        evaluations.record_evaluation(
            voice=number, **verdict, by=build_resident_viewer(scene.world.wang), now=scene.wait(hours=1)
        )


def pass_motion(scene: Scene) -> None:
    number, seats = open_session(scene, "council")
    motion = put_to_the_vote(scene, number, seats)
    counts = [ChannelCount("hand", yes=3, no=0, abstain=0)]
    deliberation.record_vote_count(number=number, motion=motion, counts=counts, **scene.system)
    meetings.record_agenda_item_result(number=number, order=1, text="通过", **scene.system)
    meetings.close_meeting(number=number, **scene.system)


def hold_meeting(scene: Scene, procedure: str, capacity: str) -> None:
    sitting = Sitting(scene.world.gh, procedure, capacity, listed=5, start=scene.wait(days=16)).open()
    meetings.record_agenda_item_result(order=1, text="议完了", **sitting.how)


def hold_delegates_meeting(scene: Scene) -> None:
    appoint_member(scene.world.committee, "俞主任")
    hold_meeting(scene, "delegates", "representative")


def hold_appraisal(scene: Scene) -> None:
    appoint_member(scene.world.committee, "俞主任")
    sitting = Sitting(scene.world.gh, "yearly_appraisal", "representative", listed=5, start=scene.wait(days=16))
    sitting.open(chair=appoint_supervisor(scene.world.gh))


def hold_village_assembly(scene: Scene) -> None:
    scene.world.gh.kind = "village"
    scene.world.gh.save()
    hold_meeting(scene, "village_assembly", "resident")


def approve_draft_contract(scene: Scene) -> None:
    """Stand in for the members' assembly, whose tasks have their own cases."""
    Contract.objects.filter(ground="resolution").update(decided_on=scene.today, in_force_on=scene.today)


def receive_large_sum(scene: Scene) -> None:
    grant = money.MoneyLineInput("subsidy", fen=10**9, day=scene.today, incoming=True)
    books.record_income_and_spending(books=open_books(scene), sums=[grant], **scene.system)


def miss_asset(scene: Scene) -> None:
    pond = Asset(name="东塘", kind=Asset.Kind.POND)
    assets.save_assets(books=open_books(scene), rows=[pond], **scene.system)
    assets.save_assets(books=Books.objects.get(), rows=[], missing=[pond], **scene.system)


def let_training_expire(scene: Scene) -> None:
    pair_household_and_helper(scene)
    Helper.objects.update(trained_until=scene.today)


def release_words(scene: Scene) -> None:
    intake.set_voice_publication_consent(number=open_matter(scene), public=True, by=scene.worker, now=scene.now)


def report_progress_with_a_name(scene: Scene) -> None:
    number = open_matter(scene)
    unit_actions.report_matter_progress(number=number, text="李志强家也看了", by=scene.world.unit, now=scene.now)


def appoint_for_a_week(scene: Scene) -> None:
    committee = get_community_committee(scene.world.gh.path)
    term = {"starts_on": scene.now.date(), "ends_on": scene.now.date() + timedelta(days=7)}
    appoint_unless_terms_overlap(group=committee, title="委员", holder_name="周平", by=SYSTEM, now=scene.now, **term)


def plan_next_step(scene: Scene, number: str = "") -> None:
    number = number or open_matter(scene)
    due = scene.now.date() + timedelta(days=3)
    unit_actions.set_next_milestone(number=number, text="立项", due=due, by=scene.world.unit, now=scene.now)


def plan_under_resolution(scene: Scene) -> None:
    number = open_matter(scene)
    due = scene.now.date() + timedelta(days=30)
    unit_actions.make_commitment(number=number, what="修路", due=due, by=scene.world.unit, now=scene.now)
    # The founding story in tests/mission has a real resolution.
    with patch.object(unit_actions, "has_only_resolved_commitments", return_value=True):
        plan_next_step(scene, number)


def plan_round(kind: str, scene: Scene) -> None:
    start_round(scene, kind)


def hand_out_empty_table(scene: Scene) -> None:
    start_round(scene, "visit").rows.all().delete()


def let_date_remind(scene: Scene) -> None:
    table = start_round(scene, "table")
    column = Column("until", "date", "有效期至")
    act = {"by": scene.worker, "now": scene.now}
    add_column(table=table, change=ColumnChange(column), **act)
    set_answers(cells=[TypedCell(table.rows.get(), column, AnswerInput(scene.today.isoformat()))], **act)
    set_reminder(table=table, key=column.key, terms=ReminderTerms(7, scene.worker.ref), **act)


def let_table_run_for_a_year(scene: Scene) -> None:
    table = start_round(scene, "table")
    table.hand_outs.all().delete()
    table.review_due_on = scene.today
    table.save()


def let_hour_rules_expire(scene: Scene) -> None:
    RuleSet.objects.update(ends_on=scene.today + timedelta(days=3))


def return_lesson(scene: Scene) -> None:
    lessons.return_lesson_to_draft(number=Lesson.objects.get().number, note="再改改", by=scene.secretary, now=scene.now)


def submit_praise(scene: Scene) -> None:
    """Submit for review the article praising a neighbour, which the scenario "apps.press:praise" has just written."""
    article_review.submit_article_for_review(uuid=Article.objects.get().uuid, by=scene.worker, now=scene.now)


def return_article(scene: Scene) -> None:
    article_review.return_article_to_writer(
        uuid=Article.objects.get().uuid, note="再看看", by=scene.secretary, now=scene.now
    )


def enter_permit(scene: Scene) -> None:
    permits.create_printing_permit(permit=Permit(place=scene.world.gh, **INTERNAL), by=scene.clerk, now=NOON)


def doubt_living_alone(scene: Scene) -> None:
    RecordReview.objects.create(person=scene.world.wang, reason=RecordReview.Reason.NOT_ALONE, opened_at=scene.now)


def hand_over_disposal_list(scene: Scene) -> None:
    giver = Login.objects.get(uuid=scene.clerk.ref.removeprefix("login:"))
    taker = Login.objects.get(uuid=scene.worker.ref.removeprefix("login:"))
    appraisal = Appraisal.objects.create(
        kind="voice.words", until=scene.now, asked_by=scene.clerk.ref, days=1, listed="{}", size=0
    )
    store_handed_step(reverse("archives-list", args=[appraisal.uuid]), taker, giver, scene.now)


def give_duty_to_office(_scene: Scene) -> None:
    Duty.objects.update(owner=get_subdistrict_office())


def borrow_in_the_committees_name(s: Scene) -> None:
    details = ItemDetails("折叠桌", kind="tool")
    table = cataloguing.add_catalogue_item(facts=details, station=open_station(s), count=3, **s.system)
    wish = reservations.RequestedPeriod(s.today, s.today)
    (loan,) = reservations.reserve_item(
        item=table.item, person=None, group=s.world.committee, quantity=2, wish=wish, **s.system
    )
    reservations.approve_reservation(loan=loan, **s.system)
