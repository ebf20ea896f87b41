"""Set-up for the tasks that no app's scenario creates; each function continues a scene."""

from __future__ import annotations

from datetime import timedelta
from uuid import uuid4

from mulin.apps.care.models import Helper
from mulin.apps.collective.actions import assets, books
from mulin.apps.collective.models import Asset, Books, Contract
from mulin.apps.culture.actions import lessons
from mulin.apps.culture.models import Lesson
from mulin.apps.deliberation import actions as deliberation
from mulin.apps.press.actions import article_review, permits
from mulin.apps.press.models import Article, Permit
from mulin.apps.timebank.models import RuleSet
from mulin.apps.voice.actions import alarms, assistance, evaluations, finishing, intake, reminders, tickets
from mulin.apps.voice.models import Matter
from mulin.core import jobs
from mulin.core.gate import SYSTEM
from mulin.core.jobs.models import Job, State
from mulin.core.meetings import actions as meetings
from mulin.core.meetings.rules.tally import ChannelCount
from mulin.core.notifications.models import Setback
from mulin.core.people import guests
from mulin.core.people.actions import record_departure
from mulin.core.people.actions.marks import add_resident_mark
from mulin.core.people.models import Person
from mulin.core.records import archive_disposal, money
from mulin.core.takedowns.actions import request_text_review
from tests.actions.scenarios import Scene, resident
from tests.apps.care.test_action_permissions import pair_both
from tests.apps.collective.test_action_permissions import open_books
from tests.apps.deliberation.test_action_permissions import open_session, put_to_the_vote
from tests.apps.governance.meeting_setup import Sitting, serve, supervisor
from tests.apps.rounds.test_action_permissions import start_round
from tests.apps.voice.test_action_permissions import open_matter
from tests.core.records.test_archive_disposal import DUE, answered
from tests.grids import add_grid
from tests.laws.test_press import INTERNAL
from tests.sounds import wav
from tests.world import NOON


def let_archives_expire(s: Scene) -> None:
    answered(s.world, "灯坏了")
    s.now = DUE
    archive_disposal.record_archives_due_for_disposal(now=s.now)


def add_guest_with_namesake(s: Scene) -> None:
    guests.get_or_create_guest(name="王桂芳", phone="", place_path=s.world.gh.path, now=s.now)


def add_year_old_mark(s: Scene) -> None:
    add_resident_mark(person=s.world.wang, kind="dibao", by=SYSTEM, now=s.now - timedelta(days=365))


def add_child(s: Scene) -> None:
    Person.objects.filter(pk=s.world.li.pk).update(birth_year=2018)


def add_grid_whose_worker_left(s: Scene) -> None:
    add_grid(s.world.gh, "第1网格", s.world.door.parent, worker=f"login:{uuid4()}")


def let_li_die(s: Scene) -> None:
    record_departure(person=s.world.li, died=True, by=SYSTEM, now=s.wait(hours=1))


def let_wang_die(s: Scene) -> None:
    record_departure(person=s.world.wang, died=True, by=SYSTEM, now=s.wait(hours=1))


def add_setback(watch: str, s: Scene) -> None:
    Setback.objects.create(
        watch=watch, cause="room_closed", title="议事厅", place_path=s.world.gh.path, since=s.now, due_on=s.today
    )


def fail_the_backup(s: Scene) -> None:
    jobs.enqueue_job("backup", **s.system)
    Job.objects.update(state=State.FAILED, ended_at=s.now)


def ask_for_text_review(s: Scene) -> None:
    open_matter(s)
    request_text_review([Matter.objects.get().thread], now=s.now)


def leave_danger_untaken(s: Scene) -> None:
    intake.record_voice(words="楼道里煤气味很重", channel="counter", place=s.world.door, by=s.worker, now=s.now)
    alarms.escalate_untaken_dangers(now=s.wait(minutes=20))


def leave_recording(s: Scene) -> None:
    intake.record_voice(words="", recording=wav(), channel="counter", place=s.world.door, by=s.worker, now=s.now)


def remind_unit(s: Scene) -> None:
    due = s.today + timedelta(days=3)
    reminders.remind_responsible_unit(number=open_matter(s), text="请快一点", due=due, by=s.clerk, now=s.now)


def ask_second_unit(s: Scene) -> None:
    assistance.add_assisting_unit(number=open_matter(s), unit=s.world.water, text="查水管", by=s.worker, now=s.now)


def answer_hotline_ticket(s: Scene) -> None:
    ticket = tickets.HotlineTicket("DH01", s.now + timedelta(days=3))
    voice = tickets.record_hotline_ticket(ticket=ticket, words="井盖响", community=s.world.gh, by=s.worker, now=s.now)
    intake.answer_voice_directly(number=voice.thread.number, text="已经垫好", by=s.worker, now=s.now)


def fail_to_solve_twice(s: Scene) -> None:
    number = open_matter(s)
    verdict = {"heard": True, "solved": False, "satisfied": 2, "how": "card"}
    for finisher in (s.world.unit, s.worker):
        finishing.finish_matter(
            number=number, text="换了", photos=[], without_photo=True, key=uuid4().hex, by=finisher, now=s.wait(hours=1)
        )
        evaluations.record_evaluation(voice=number, **verdict, by=resident(s.world.wang), now=s.wait(hours=1))


def pass_motion(s: Scene) -> None:
    number, seats = open_session(s, "council")
    motion = put_to_the_vote(s, number, seats)
    counts = [ChannelCount("hand", 3, 0, 0)]
    deliberation.record_vote_count(number=number, motion=motion, counts=counts, **s.system)
    meetings.record_agenda_item_result(number=number, order=1, text="通过", **s.system)
    meetings.close_meeting(number=number, **s.system)


def hold_meeting(s: Scene, procedure: str, capacity: str) -> None:
    sitting = Sitting(s.world.gh, procedure, capacity, 5, s.wait(days=16)).open()
    meetings.record_agenda_item_result(order=1, text="议完了", **sitting.how)


def hold_delegates_meeting(s: Scene) -> None:
    serve(s.world.committee, "俞主任")
    hold_meeting(s, "delegates", "representative")


def hold_appraisal(s: Scene) -> None:
    serve(s.world.committee, "俞主任")
    Sitting(s.world.gh, "yearly_appraisal", "representative", 5, s.wait(days=16)).open(supervisor(s.world.gh))


def hold_village_assembly(s: Scene) -> None:
    s.world.gh.kind = "village"
    s.world.gh.save()
    hold_meeting(s, "village_assembly", "resident")


def approve_draft_contract(s: Scene) -> None:
    """Stand in for the members' assembly, whose tasks have their own cases."""
    Contract.objects.filter(ground="resolution").update(decided_on=s.today, in_force_on=s.today)


def receive_large_sum(s: Scene) -> None:
    grant = money.MoneyLineInput("subsidy", 10**9, s.today, incoming=True)
    books.record_income_and_spending(books=open_books(s), sums=[grant], **s.system)


def miss_asset(s: Scene) -> None:
    pond = Asset(name="东塘", kind=Asset.Kind.POND)
    assets.save_assets(books=open_books(s), rows=[pond], **s.system)
    assets.save_assets(books=Books.objects.get(), rows=[], missing=[pond], **s.system)


def let_training_expire(s: Scene) -> None:
    pair_both(s)
    Helper.objects.update(trained_until=s.today)


def plan_round(kind: str, s: Scene) -> None:
    start_round(s, kind)


def let_hour_rules_expire(s: Scene) -> None:
    RuleSet.objects.update(ends_on=s.today + timedelta(days=3))


def return_lesson(s: Scene) -> None:
    lessons.return_lesson_to_draft(number=Lesson.objects.get().number, note="再改改", by=s.secretary, now=s.now)


def submit_praise(s: Scene) -> None:
    article_review.submit_article_for_review(uuid=Article.objects.get().uuid, by=s.worker, now=s.now)


def return_article(s: Scene) -> None:
    article_review.return_article_to_writer(uuid=Article.objects.get().uuid, note="再看看", by=s.secretary, now=s.now)


def enter_permit(s: Scene) -> None:
    permits.create_printing_permit(permit=Permit(place=s.world.gh, **INTERNAL), by=s.clerk, now=NOON)
