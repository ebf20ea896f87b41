"""For every type of task, its assignee can open it and end it through the pages.

`CASES` has a `Case` for each type of task, which says how such a task comes about and which forms end it:

- The first argument names a scenario, which is played until the task appears. "apps.care:who_may_pair_and_part" is
  `test_who_may_pair_and_part` in `tests/apps/care/test_action_permissions.py`. With "", nothing is played.
- `before` names an action of the scenario, and lets it stop only just before that action.
- `then` is a function that is called afterwards to bring the task about, and `days` pass before the assignee looks.
  The clock starts on 2 March 2026.
- Each `Step` is a form that the assignee sends, starting from the task's page. `ends_by` takes the place of the steps
  if no page ends the task.

A bare `Step()` sends the page's first form, with plausible answers to its required fields. A step's strings are regular
expressions that lead to another form: each matches the address of a link to follow, and the last may instead match a
form's address or one of its fields as `name=value`. So "so=yes" picks the form whose field `so` has the value "yes",
and "back=" one that has a field `back`. A step's keywords are typed into the fields of those names.
"""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import replace
from datetime import UTC, timedelta
from functools import partial
from pathlib import Path
from typing import Any

import pytest
from django.conf import settings as django_settings
from django.core.cache import cache
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.utils import timezone

from mulin.core.gate import Viewer
from mulin.core.records import tasks
from mulin.core.records.kept_sql import ViewerStatements
from mulin.core.records.tasks import Task, TaskType, list_open_tasks, list_task_types
from mulin.operations.backup.recovery_key import derive_recovery_key
from mulin.portal.todo.buttons import BUTTON_LABELS
from tests.apps.care.test_action_permissions import pair_household_and_helper
from tests.apps.collective.test_action_permissions import open_books
from tests.portal import task_situations as situations
from tests.portal.task_walk import Assignee, Case, Step, TaskScene, read_notices
from tests.trust.crawler import Field
from tests.world import NOON

Play = Callable[[str, Case], TaskScene]

ROW = r"[0-9a-f]{12}/$"  # the link to a row of a list
FINISH_MATTER = Step("do=deliver", text="换好了", without_photo="on")
AGREE = Step("do=yes")
POST_STATEMENT = Step("post")
CLOSE_MEETING = Step("/meetings/GH", "room/", "/end/")
FOLLOW_UP = Step("do=finish", result="spoke")


def choose_first(field: Field, _task: Task) -> str:
    return next(option for option in field.options if option)


def read_paper_key(_field: Field, _task: Task) -> str:
    return derive_recovery_key(django_settings.SECRET_KEY)


def build_setback_case(watch: str) -> Case:
    return Case("", Step("do=handled"), then=partial(situations.add_setback, watch))


CASES = {
    "care.alone": Case("apps.care:who_may_pair_and_part", Step("pairing/", "do=propose"), Step("do=adopt")),
    "care.answers": Case("apps.care:who_may_pair_and_part", AGREE, AGREE),
    "care.ask": Case("apps.care:who_may_manage_contacts_and_emergency_access", Step("how=call", result="seen")),
    "care.assess": Case("", Step(), then=pair_household_and_helper, days=365),
    "care.confirm": Case("apps.care:who_may_plan_record_and_confirm_visits", Step("so=yes")),
    "care.danger": Case("apps.care:who_may_record_the_week_on_paper_and_absences", Step("do=finish", result="went")),
    "care.emergency": Case("apps.care:who_may_manage_contacts_and_emergency_access", Step("do=review")),
    "care.follow_up": Case("apps.care:who_may_pair_and_part", FOLLOW_UP),
    "care.found": Case("apps.care:who_may_plan_record_and_confirm_visits", FOLLOW_UP),
    "care.paused": Case("apps.care:who_may_record_the_outcomes_of_an_urgent_follow_up", Step("do=resume"), days=45),
    "care.slip": Case("apps.care:who_may_record_the_week_on_paper_and_absences", Step(outcome="well", signed="on")),
    "care.stand_in": Case("apps.care:who_may_record_the_week_on_paper_and_absences", Step(), AGREE, AGREE),
    "care.training": Case("", Step(trained_until="2027-03-01"), then=situations.let_training_expire),
    "care.unvisited": Case("", Step(ROW, "do=plan"), then=pair_household_and_helper, days=45),
    "care.visit": Case("apps.care:who_may_pair_and_part", Step()),
    "circulars.answer": Case("core.circulars:who_may_act_on_a_circular", Step("do=submit", outcome="done")),
    "circulars.collect": Case("core.circulars:who_may_act_on_a_circular", Step("do=end")),
    "collective.account": Case("", Step(), POST_STATEMENT, then=open_books, days=45),
    "collective.ending": Case(
        "apps.collective:who_may_handle_contracts_and_rent", Step("do=draft", ends_on="2027-04-01")
    ),
    "collective.large": Case("", Step(), POST_STATEMENT, then=situations.receive_large_sum),
    "collective.missing": Case("", Step(assets=choose_first), then=situations.miss_asset),
    "collective.paying": Case("apps.collective:who_may_handle_members_and_payouts", Step()),
    "collective.rent": Case("apps.collective:who_may_handle_contracts_and_rent", Step()),
    "collective.signing": Case(
        "apps.collective:who_may_handle_contracts_and_rent",
        Step(),
        before="propose_draft_to_meeting",
        then=situations.approve_draft_contract,
    ),
    # An association owes last year's account from January on; 320 days lead into 2027.
    "culture.account": Case("apps.culture:an_association", Step(), days=320, before="suspend_or_close_association"),
    "culture.check": Case("apps.culture:checking_sign_ups_made_without_a_card", Step()),
    "culture.filing": Case("apps.culture:an_association", Step()),
    "culture.hours": Case("apps.culture:the_roll", Step()),
    "culture.mend": Case(
        "apps.culture:a_lesson", Step("do=send"), before="publish_lesson", then=situations.return_lesson
    ),
    "culture.offer": Case("apps.culture:places_of_a_course", Step("do=told")),
    "culture.paste": Case("apps.culture:places_of_a_course", Step(text="1. 王桂芳 3-201"), Step()),
    "culture.post": Case("apps.culture:places_of_a_course", Step("do=posted")),
    "culture.review": Case("apps.culture:a_lesson", Step()),
    # The roll has a field "m-KEY" for each person's attendance mark. This marks the first person as present.
    "culture.roll": Case("apps.culture:the_roll", Step(m="1")),
    "culture.setback": build_setback_case("culture.setback"),
    "district.alarm": Case("district:who_may_manage_streets_alarms_and_cards", Step("do=")),
    "district.offer": Case("district:who_may_accept_or_decline_an_offer", Step("do=accept")),
    "election.next": Case(
        "apps.election:who_may_run_the_vote_and_the_count", Step("do=handed"), before="record_committee_handover"
    ),
    "election.setback": build_setback_case("election.setback"),
    "governance.appraisal": Case(
        "", Step("/meetings/GH", "ratings/", fit="3", fair="0", unfit="0"), then=situations.hold_appraisal
    ),
    "governance.assembly": Case("", CLOSE_MEETING, then=situations.hold_village_assembly),
    "governance.delegates": Case("", CLOSE_MEETING, then=situations.hold_delegates_meeting),
    "governance.demanded": Case(
        "apps.governance:who_may_demand_a_meeting", Step(), Step("call/", starts_at="2026-03-20T15:00")
    ),
    "groups.term": Case("", Step("/end/"), then=situations.appoint_for_a_week),
    "grids.worker": Case("", Step(worker=choose_first), then=situations.add_grid_whose_worker_left),
    "hours.application": Case("apps.timebank:who_may_act_on_a_card", Step("do=agree")),
    "hours.approve": Case("apps.timebank:who_may_ask_for_and_give_help", Step()),
    "hours.asked": Case("apps.timebank:who_may_ask_for_and_give_help", Step(helper="李志强", day="2026-03-05")),
    "hours.clearing": Case("apps.timebank:who_may_settle_between_communities", Step("do=sign")),
    "hours.close": Case(
        "apps.timebank:who_may_act_on_a_card", Step(), before="freeze_or_thaw_account", then=situations.let_li_die
    ),
    "hours.objection": Case("apps.timebank:who_may_ask_for_and_give_help", Step()),
    "hours.record": Case("apps.timebank:who_may_ask_for_and_give_help", Step(), before="record_help_given", days=1),
    "hours.report": Case("apps.timebank:who_may_decide_on_claims", Step("do=mark")),
    "hours.rules": Case(
        "apps.timebank:who_may_act_on_a_card",
        Step("do=choose"),
        before="freeze_or_thaw_account",
        then=situations.let_hour_rules_expire,
    ),
    "mediation.gone": Case(
        "apps.mediation:who_may_act_on_a_mediation_case",
        Step("do=mediation_ended"),
        before="add_mediation_party",
        then=situations.let_wang_die,
    ),
    "mediation.next": Case("apps.mediation:who_may_act_on_a_mediation_case", Step("do=mediation_ended")),
    "meetings.attend": Case("core.meetings:who_may_prepare_a_meeting", ends_by="the meeting's beginning"),
    "meetings.call": Case("core.meetings:who_may_prepare_a_meeting", Step(), before="call_meeting"),
    "meetings.confirm": Case(
        "core.meetings:who_may_hold_a_meeting", Step(signed=choose_first), before="confirm_minutes"
    ),
    "meetings.gone": Case(
        "core.meetings:who_may_prepare_a_meeting",
        Step("/off/"),
        before="set_roll_name_public",
        then=situations.let_wang_die,
    ),
    "meetings.hold": Case("core.meetings:who_may_hold_a_meeting", Step("room/", "/end/"), before="close_meeting"),
    "meetings.invitation": Case("core.meetings:who_may_prepare_a_meeting", Step()),
    "meetings.minutes": Case("core.meetings:who_may_hold_a_meeting", Step()),
    "meetings.opinions": Case("apps.deliberation:who_may_record_what_happens_in_the_room", Step("[0-9a-f]{12}")),
    "meetings.prepare": Case("core.meetings:who_may_prepare_a_meeting", Step("posted/"), before="record_notice_posted"),
    "meetings.resolve": Case("", Step(), then=situations.pass_motion),
    "meetings.setback": build_setback_case("meetings.setback"),
    "notifications.tell": Case(
        "core.notifications:who_may_manage_a_persons_notifications", Step("/phone/"), Step("said=")
    ),
    "notifications.unreachable": Case("apps.voice:who_may_evaluate_a_matter", Step("said=")),
    "people.guest": Case("", Step("different"), then=situations.add_guest_with_namesake),
    "people.mark": Case("", Step(), then=situations.add_year_old_mark),
    "people.mark_kind": Case("core.people:who_may_change_details_identity_numbers_and_marks", Step("do=approve")),
    "people.request": Case("core.people:who_may_handle_consents_and_data_requests", Step("do=give")),
    "people.answer": Case("core.people:who_may_handle_consents_and_data_requests", Step()),
    "people.household": Case("", Step(), then=situations.doubt_living_alone),
    "people.review": Case("core.people:who_may_change_households_and_columns", Step(), before="close_record_review"),
    "people.vacancy": Case("core.people:who_may_change_resident_records", Step("do=close")),
    # The permit ends on 28 February 2027, and its renewal is listed from 60 days before. Day 320 is 16 January.
    "practices.request": Case("core.practices:who_may_ask_for_a_feature", Step()),
    "press.permit": Case(
        "",
        Step("do=", name="桂花通讯", readers="社工", copies="100", ends_on="2027-12-31"),
        then=situations.enter_permit,
        days=320,
    ),
    "press.praise": Case("apps.press:praise", Step()),
    "press.proof": Case("apps.press:the_newspaper", Step("do=print")),
    "press.returned": Case(
        "apps.press:articles", Step(), before="return_article_to_writer", then=situations.return_article
    ),
    "press.review": Case("apps.press:articles", Step("do=publish")),
    "press.sample": Case("apps.press:the_newspaper", Step()),
    "press.unreviewed": Case("apps.press:articles", Step()),
    # The year's audit falls due in December; day 280 is 7 December.
    "privacy.audit": Case("", Step(), then=situations.add_child, days=280),
    "privacy.sheet": Case("apps.privacy:sheets", Step("do=decide"), Step("do=file")),
    "records.appraise": Case("", Step("do="), then=situations.let_archives_expire),
    "records.approve": Case("core.records:who_may_change_the_calendar_retention_and_disposal_lists", Step("do=refuse")),
    "records.holidays": Case(
        "",
        Step(days="元旦：1月1日放假\n劳动节：5月1日放假\n国庆节：10月1日放假", file=""),
        then=situations.forget_holidays,
    ),
    "reporting.report": Case("apps.reporting:a_report", Step()),
    "resolutions.announced": Case(
        "apps.deliberation:who_may_take_a_resolution_from_the_vote_to_its_appraisal",
        ends_by="the resolution's coming into force",
    ),
    "resolutions.duty": Case("apps.deliberation:who_may_take_a_resolution_from_the_vote_to_its_appraisal", Step()),
    "resolutions.follow_up": Case(
        "apps.deliberation:who_may_take_a_resolution_from_the_vote_to_its_appraisal",
        Step(),
        before="record_duty_done",
        then=situations.give_duty_to_office,
        days=90,
    ),
    "resolutions.force": Case(
        "apps.deliberation:who_may_take_a_resolution_from_the_vote_to_its_appraisal",
        Step("do=force"),
        before="put_resolution_in_force",
    ),
    # `orders` ticks the objections to answer, by their numbers.
    "resolutions.objections": Case(
        "apps.deliberation:who_may_take_a_resolution_from_the_vote_to_its_appraisal", Step(orders="1")
    ),
    "resolutions.post": Case(
        "apps.deliberation:who_may_take_a_resolution_from_the_vote_to_its_appraisal",
        Step("do=post"),
        before="post_resolution",
    ),
    "rounds.conflict": Case("apps.rounds:answering", Step("keep=", keep=choose_first)),
    "rounds.help": Case("apps.rounds:replying", Step("do=confirm")),
    "rounds.new": Case("apps.rounds:seeing_a_new_table", Step("do=seen")),
    "rounds.pairing": Case("", Step("outcome="), then=partial(situations.plan_round, "pairing")),
    "rounds.reminder": Case("", Step("do=close"), then=situations.let_date_remind),
    "rounds.renewal": Case("", Step("do=renew"), then=situations.let_table_run_for_a_year),
    "rounds.reply": Case("apps.rounds:replying", Step("do=discard")),
    "rounds.table": Case("", Step("do=close"), then=situations.hand_out_empty_table),
    # The visitor presses the button `do=unchanged`. The form also has buttons named `call`, which telephone a resident
    # instead of saving; the empty list keeps them from being sent.
    "rounds.visit": Case(
        "", Step("do=.*unchanged", do="unchanged", call=[]), then=partial(situations.plan_round, "visit")
    ),
    "sharing.asked": Case("apps.sharing:reserving_a_tool", Step(ROW, "do=agree")),
    "sharing.borrowed": Case("", Step("do=give_up"), then=situations.borrow_in_the_committees_name),
    "sharing.box": Case("apps.sharing:keeping_a_station", Step(ROW, "do=move")),
    "sharing.late": Case("apps.sharing:lending_a_book", Step(ROW, "do=look"), days=45),
    "sharing.setback": build_setback_case("sharing.setback"),
    "takedown.review": Case("", Step("do=reviewed"), then=situations.ask_for_text_review),
    "steps.handed": Case("", Step("do=refuse"), then=situations.hand_over_disposal_list),
    "upkeep.channel": Case("", then=situations.let_sms_run_out_of_money, ends_by="the next message that goes out"),
    "upkeep.key": Case("", Step(recovery_key=read_paper_key), then=situations.keep_key_half_a_year),
    "upkeep.locked_disk": Case("", Step(recovery_key=read_paper_key), then=situations.choose_disk_without_key),
    "upkeep.night": Case("", then=situations.fail_the_backup, ends_by="the next run of the job that succeeds"),
    "voice.arrange_visit": Case("", Step(), then=situations.assign_job_in_flat),
    "voice.assign": Case("apps.voice:who_may_open_link_and_merge_matters", Step()),
    "voice.assist": Case("", Step(done="on"), then=situations.ask_second_unit),
    "voice.call": Case("apps.voice:who_may_answer_a_matter", Step()),
    "voice.danger": Case("apps.voice:who_may_set_urgency_and_handle_later_words", Step("do=attend")),
    "voice.danger_untaken": Case("", Step("do=attend"), then=situations.leave_danger_untaken),
    "voice.diary_follow": Case("apps.diary:who_may_write_in_and_hand_over_a_diary", Step("/done/"), Step("/done/")),
    "voice.diary_watched": Case("apps.diary:who_may_write_in_and_hand_over_a_diary", Step()),
    "voice.dispatch_call": Case("", Step("do=told"), then=situations.assign_matter),
    "voice.dispatch_failed": Case("", Step("do=told"), then=situations.fail_to_reach_unit),
    "voice.dispatch_urgent": Case("", Step("do=told"), then=situations.assign_danger),
    "voice.escalated": Case("", Step(), then=situations.fail_to_solve_twice),
    "voice.handle": Case("", FINISH_MATTER, then=situations.assign_to_committee),
    "voice.judgement": Case("apps.voice:who_may_answer_a_matter", Step("/judge/", "solved=", solved="yes")),
    "voice.later_day": Case("apps.voice:who_may_answer_a_matter", Step()),
    "voice.later_words": Case("apps.voice:who_may_act_on_a_voice", Step("do=handled")),
    "voice.nudged": Case("", FINISH_MATTER, then=situations.nudge_late_matter, days=12),
    "voice.office_handle": Case("", FINISH_MATTER, then=situations.assign_to_office),
    "voice.overdue": Case("apps.voice:who_may_answer_a_matter", FINISH_MATTER, days=45),
    "voice.petition": Case(
        "apps.voice:who_may_handle_petitions_and_set_local_rules",
        Step("do=petition_accepted"),
        Step("do=petition_served"),
        Step("do=petition_answered"),
        Step("do=petition_served"),
    ),
    "voice.possible_danger": Case("", Step("do=yes"), then=situations.leave_danger_question_unanswered),
    "voice.milestone": Case("", Step("do=report", text="已立项"), then=situations.plan_under_resolution, days=4),
    "voice.promise_due": Case("apps.voice:who_may_answer_a_matter", FINISH_MATTER, days=45),
    "voice.released_words": Case("", Step(text=""), then=situations.release_words),
    "voice.returned": Case("", Step(unit=choose_first), then=situations.return_matter),
    "voice.supervise": Case("", FINISH_MATTER, then=situations.report_late_matter_to_office, days=12),
    "voice.survey": Case("apps.surveys:who_may_act_on_a_survey", Step("publish"), before="publish_survey_results"),
    "voice.ticket_reply": Case("", Step(replied="on"), then=situations.answer_hotline_ticket),
    "voice.unheard": Case("", Step("do=heard"), then=situations.leave_recording),
    "voice.unit_accept": Case("apps.voice:who_may_answer_a_matter", Step("do=accept")),
    "voice.unit_deliver": Case("apps.voice:who_may_answer_a_matter", FINISH_MATTER),
    "voice.unit_milestone": Case("", FINISH_MATTER, then=situations.plan_next_step, days=4),
    "voice.unit_promise": Case("apps.voice:who_may_answer_a_matter", Step("do=promise")),
    "voice.withdrawn": Case("", Step(), then=situations.withdraw_only_report),
    "voice.withheld_text": Case("", Step(), then=situations.report_progress_with_a_name),
    "voice.urged": Case("", Step("do=reply"), then=situations.remind_unit),
    "voice.urged_in_vain": Case("", Step("do=urge"), then=situations.remind_unit, days=10),
    "voice.urged_unit": Case("", Step("do=reply"), then=situations.remind_unit),
    "voice.waiting": Case("apps.voice:who_may_act_on_a_voice", Step()),
    "voice.watched": Case("apps.voice:who_may_answer_a_matter", Step("do=unwatch")),
}


def test_every_task_type_has_a_case() -> None:
    assert sorted(CASES) == sorted(kind.name for kind in list_task_types())


def test_every_task_type_has_a_verb_for_its_button() -> None:
    assert set(BUTTON_LABELS) == {kind.name for kind in list_task_types() if not kind.suggestion}


@pytest.fixture
def play(db: None, _unset_paper: None, time_machine: Any, settings: Any, tmp_path: Path) -> Play:
    """A function that plays a case from a Monday noon, and leaves the clock where its assignee looks."""

    def play_case(kind: str, case: Case) -> TaskScene:
        settings.PASSWORD_HASHERS = ["tests.fast_hasher.QuickArgon2"]
        settings.MULIN_DISTRICT = kind == "district.alarm"
        if kind == "upkeep.channel":
            settings.MULIN_SMS = "console"
        if kind in {"upkeep.key", "upkeep.locked_disk"}:
            settings.HOME = tmp_path
        cache.clear()
        time_machine.move_to(NOON)

        scene = TaskScene(kind, case)
        scene.play()
        time_machine.move_to(scene.now + timedelta(days=case.days, minutes=1))
        return scene

    return play_case


def assert_kept_sql_is_the_orms(kind: TaskType, viewer: Viewer) -> None:
    """The statement kept earlier in the day is the one that the ORM builds anew, and gives the same tasks."""
    present = timezone.localtime()
    for now in (present, present.replace(hour=0, minute=5), present.replace(hour=23, minute=55)):
        cache.clear()  # so that reading a cache while the query is built shows as a query
        with CaptureQueriesContext(connection) as orm_queries:
            orm_tasks = list(tasks.load_tasks_of_type(kind, viewer, now.astimezone(UTC)))

        statements = ViewerStatements(viewer, now.astimezone(UTC))
        with CaptureQueriesContext(connection) as kept_queries:
            kept_tasks = list(tasks._load_tasks_with_kept_sql(kind, statements))

        kept_statement = re.sub(r" LIKE \(('[^']*') \|\| ''\) ", r" LIKE \1 ", kept_queries[0]["sql"])
        assert kept_statement == orm_queries[0]["sql"]
        assert [vars(task) for task in kept_tasks] == [vars(task) for task in orm_tasks]


@pytest.mark.full
@pytest.mark.parametrize("kind", CASES)
def test_the_assignee_can_open_and_finish_the_task(kind: str, play: Play) -> None:
    case = CASES[kind]
    assignee = Assignee(play(kind, case))
    assert assignee.has_task()
    assert_kept_sql_is_the_orms(assignee.task.kind, assignee.viewer)

    page = assignee.open_page(assignee.task.url)
    for step in case.steps:
        page = assignee.take_step(step, page)

    stays_open = not case.steps  # no page ends it; see `ends_by`
    assert assignee.has_task() == stays_open, read_notices(page)


def count_tasks(kind: str, viewer: Viewer) -> int:
    return len(list_open_tasks(viewer, now=timezone.now(), only=kind))


# The tasks that `CASES` brings about for these two types are nobody's own affair, so other cases stand in for them.
OWN_AFFAIRS = {
    # An article that praises `li`.
    "press.review": Case("apps.press:praise", Step(), before="decline_praise_article", then=situations.submit_praise),
    # A request by `wang` to erase her record. Staff may answer their own requests of the other kinds.
    "people.request": Case(
        "core.people:who_may_handle_consents_and_data_requests", Step(), before="grant_erasure_request"
    ),
}


@pytest.mark.parametrize(
    ("kind", "party"),
    [
        ("care.assess", "wang"),
        ("care.confirm", "li"),
        ("care.follow_up", "li"),
        ("culture.filing", "wang"),
        ("hours.application", "li"),
        ("hours.approve", "li"),
        ("hours.objection", "wang"),
        ("people.request", "wang"),
        ("press.review", "li"),
        ("resolutions.objections", "wang"),
    ],
)
def test_staff_get_no_task_about_their_own_affairs(kind: str, party: str, play: Play) -> None:
    """`party` is the resident whom the task concerns in its scenario: `world.wang` or `world.li`.

    A member of staff may also be a resident, and `Viewer.person` says which. The same assignee is tried as an unrelated
    resident and as the party.
    """
    scene = play(kind, OWN_AFFAIRS.get(kind, CASES[kind]))
    colleague = Assignee(scene).viewer
    outsider = replace(colleague, person=str(scene.person("赵春兰").uuid))
    involved = replace(colleague, person=str(getattr(scene.world, party).uuid))

    assert count_tasks(kind, outsider) == 1
    assert count_tasks(kind, involved) == 0


def test_a_settlement_is_no_task_of_whoever_drew_it_up(play: Play) -> None:
    scene = play("hours.clearing", CASES["hours.clearing"])  # in this scenario, `scene.clerk` draws up the settlement
    # The same permissions under another identity; any other login's `ref` would do.
    other_clerk = replace(scene.clerk, ref=scene.steward.ref)

    assert count_tasks("hours.clearing", other_clerk) == 1
    assert count_tasks("hours.clearing", scene.clerk) == 0


def test_a_card_whose_closure_is_applied_for_waits_only_for_the_second_person(play: Play) -> None:
    scene = play("hours.close", CASES["hours.close"])
    # Closing a time bank card takes two members of staff. The first ends the task "hours.close" by sending its form,
    # which files an application. Deciding that is the task "hours.application", for anybody but the applicant.
    applicant = Assignee(scene)
    applicant.take_step(Step(), applicant.open_page(applicant.task.url))
    second_person = scene.clerk

    assert count_tasks("hours.application", applicant.viewer) == 0
    assert count_tasks("hours.close", second_person) == 0
    assert count_tasks("hours.application", second_person) == 1
