"""Who may call each action of care.

`@who_may` gives each action a line that says who may call it. `s.do(action, by=...)` first tries the call as several
other people, rolling each try back, and then makes it as `by`. The test fails if the action accepts somebody whom its
line does not allow or refuses somebody whom it does, or if an action of the table is never called.

In a line, a word with a dot is a permission, and any other word is a person whom `s.party` has given that name.
"a or b but not c or d" allows a and b, and refuses both c and d whatever permissions they hold; "a and b" needs both.
A permission is needed in the community of the row, unless "at street", "elsewhere" (in the other community) or
"anywhere" follows it. Where the rule depends on the arguments, `allowed=` gives the line for that one call.

`s.worker` works in the community `s.world.gh`, and not in `s.world.yx`; `s.clerk` works for the whole street.
`s.system` holds the `by` and `now` of a call that only prepares the scene. `s.wait` moves `s.now` and returns it.
`UNCHECKED` lists the actions that check nobody, each with an action that checks and then calls it.
"""

from __future__ import annotations

from datetime import date, timedelta
from functools import partial

from mulin.apps.care.actions import (
    absence,
    assessments,
    contacts,
    emergency,
    existing_pairs,
    follow_up_outcomes,
    follow_ups,
    import_undo,
    mistaken_ends,
    notices,
    pair_ending,
    pair_resuming,
    pairing,
    pairing_job,
    past_visits,
    portraits,
    reopening,
    visit_reports,
    visits,
    weekly_visits,
    wrong_person,
)
from mulin.apps.care.actions.assessments import AssessmentInput, HelperOffer
from mulin.apps.care.models import Contact, Emergency, FollowUp, Pair, Run, Visit
from mulin.core.access.actions import grant_role
from mulin.core.access.models import Login
from mulin.core.jobs.running import run_next_job
from tests.actions.permission_lines import Step
from tests.actions.scenarios import Scene, who_may
from tests.apps.care.town import YES, add_neighbour, build_card_viewer, enlist_as_helper, pair_everybody, record_need
from tests.world import NOON, build_jpeg

WORKER = "care.work"
HELPERS_SIDE = "care.work or helper"
OUTSIDER = "care.work but not helper or household"
UNCHECKED = {
    portraits.set_portrait: Step(contacts.appoint_contact),
    portraits.delete_portrait: Step(contacts.delete_contact_photo),
    pairing.store_pairing_run: Step(pairing.create_pairing_run),
    notices.record_pair_notified_in_person: Step(follow_ups.record_follow_up_result),
    notices.notify_visits_planned: Step(visits.plan_visit),
    notices.notify_visit_cancelled: Step(visits.cancel_visit),
}


def list_household_and_helper(scene: Scene) -> None:
    scene.now = NOON
    record_need(scene.world.wang, scene.worker)
    enlist_as_helper(scene.world.li, scene.worker)
    scene.party("household", scene.world.wang)
    scene.party("helper", scene.world.li)


def pair_household_and_helper(s: Scene) -> Pair:
    list_household_and_helper(s)
    return pair_everybody(s.world)[0]


def propose_one_pair(s: Scene) -> Pair:
    run = pairing.create_pairing_run(path=s.world.gh.path, **s.system)
    (pair,) = pairing.adopt_pairing_run(run=run, by=s.worker, now=s.now)
    return pair


def arrange_visit(scene: Scene, pair: Pair) -> Visit:
    """Plan a visit, and move the clock to its start."""
    visit = visits.plan_visit(
        pair=pair, starts_at=scene.now + timedelta(days=1), minutes=60, service="company", **scene.system
    )
    scene.wait(days=1)
    return visit


@who_may(
    {
        assessments.record_assessment: "care.work and people.edit but not household",
        assessments.record_assessments: "care.work but not household",
        assessments.lock_people_for_care: WORKER,
        assessments.enlist_helper: WORKER,
        assessments.enlist_helpers: WORKER,
        import_undo.restore_imported_row: WORKER,
        import_undo.delete_imported_rows: WORKER,
        pair_ending.ban_pairing: WORKER,
        pair_ending.ban_pairing_between_people: WORKER,
        pair_ending.record_help_not_needed: WORKER,
        pair_ending.retire_helper: WORKER,
        mistaken_ends.lift_ban: "care.trust",
        mistaken_ends.undo_end_of_care: WORKER,
        mistaken_ends.undo_helper_retirement: WORKER,
    }
)
def test_who_may_list_households_and_helpers(s: Scene) -> None:
    do = partial(s.do, by=s.worker)
    wang = s.world.wang
    li = s.world.li
    s.party("household", wang)
    s.party("helper", li)
    assessment = AssessmentInput(needs=["company"], risk=2, every=7, expires_on=s.today + timedelta(days=90))
    offer = HelperOffer(kind="party", trained_until=date(2099, 1, 1))

    do(assessments.record_assessment, person=wang, said=assessment, wording=YES)
    do(assessments.record_assessments, listed=[(wang, assessment)])
    do(assessments.lock_people_for_care, [wang])
    helper = do(assessments.enlist_helper, person=li, said=offer)
    (spare_helper,) = do(assessments.enlist_helpers, listed=[(s.person("赵义工"), offer)])
    do(import_undo.restore_imported_row, row=spare_helper, values={"capacity": 2})
    do(import_undo.delete_imported_rows, rows=[spare_helper])
    ban = do(pair_ending.ban_pairing, helper=helper, person=wang, side="home", reason="吵过架")
    do(pair_ending.ban_pairing_between_people, one=li, other=s.person("钱阿婆"), side="home", reason="吵过架")
    do(pair_ending.record_help_not_needed, person=wang)
    do(pair_ending.retire_helper, helper=helper)
    do(mistaken_ends.lift_ban, ban=ban, was_mistaken=True, by=s.secretary)
    do(mistaken_ends.undo_end_of_care, person=wang)
    do(mistaken_ends.undo_helper_retirement, person=li)


@who_may(
    {
        pairing_job.enqueue_pairing_job: "care.work at street",
        pairing.create_pairing_run: WORKER,
        pairing.discard_pairing_run: WORKER,
        pairing.adopt_pairing_run: WORKER,
        pair_ending.withdraw_proposed_pair: WORKER,
        pairing.answer_proposed_pair: "care.work or helper but not household",
        pairing.record_pair_agreements: "care.work but not helper",
        pair_ending.end_pair: "care.work or household",
        pair_resuming.undo_pair_end: "care.work or household but not helper",
        pair_ending.allow_pairing_again: OUTSIDER,
    }
)
def test_who_may_pair_and_part(s: Scene) -> None:
    list_household_and_helper(s)
    do = partial(s.do, by=s.worker)
    path = s.world.gh.path
    do(pairing_job.enqueue_pairing_job, path=s.world.street.path, by=s.clerk)
    discarded_run = do(pairing.create_pairing_run, path=path)
    do(pairing.discard_pairing_run, run=discarded_run)

    adopted_run = pairing.create_pairing_run(path=path, **s.system)
    proposed_pairs = do(pairing.adopt_pairing_run, run=adopted_run)
    do(pair_ending.withdraw_proposed_pair, pair=proposed_pairs[0])

    # A pair has two sides, "helper" and "home". Each acts only for its own, so the line changes with the side: the
    # table has the line for the first side that is used below, and `allowed` has that for the other.
    pair = propose_one_pair(s)
    do(pairing.answer_proposed_pair, pair=pair, side="helper", yes=True)
    do(pairing.answer_proposed_pair, pair=pair, side="home", yes=True, allowed="care.work or household but not helper")
    # `undo_pair_end` takes no side: it acts for the side that ended the pair.
    do(pair_ending.end_pair, pair=pair, side="home")
    do(pair_resuming.undo_pair_end, pair=pair)
    do(pair_ending.end_pair, pair=pair, side="helper", allowed=HELPERS_SIDE)
    do(pair_resuming.undo_pair_end, pair=pair, allowed="care.work or helper but not household")
    pair_ending.end_pair(pair=pair, side="home", **s.system)
    do(pair_ending.allow_pairing_again, pair=pair)

    pair = propose_one_pair(s)
    do(pairing.record_pair_agreements, willing={str(pair.uuid): ["home"]})


@who_may({})
def test_pairing_job_checks_its_requester_again_when_it_runs(s: Scene) -> None:
    """The job reads its requester's roles from the database. `s.worker` has none there until `grant_role` adds one."""
    list_household_and_helper(s)
    login = Login.objects.get(username=s.worker.name)
    # With a role only in the other community, the job proposes nothing. With one here as well, it makes a proposal.
    for place, proposals in ((s.world.yx, 0), (s.world.gh, 1)):
        pairing_job.enqueue_pairing_job(path=s.world.gh.path, by=s.worker, now=s.now)
        grant_role(login, role="worker", place=place, **s.system)
        while run_next_job(lambda: s.now):
            pass
        assert Run.objects.count() == proposals


@who_may(
    {
        visits.plan_visit: HELPERS_SIDE,
        visits.cancel_visit: HELPERS_SIDE,
        visits.begin_visit: HELPERS_SIDE,
        visits.end_visit: HELPERS_SIDE,
        visits.record_door_code_scan: HELPERS_SIDE,
        visits.end_visit_retroactively: "care.work but not helper",
        visits.confirm_or_deny_visit: "care.confirm or household but not helper or recorder",
        visits.undo_visit_denial: "care.work but not helper or household or recorder",
        visits.mark_visit_followed_up: OUTSIDER,
    }
)
def test_who_may_plan_record_and_confirm_visits(s: Scene) -> None:
    do = partial(s.do, by=s.worker)
    pair = pair_household_and_helper(s)
    tomorrow = s.now + timedelta(days=1)
    visit = do(visits.plan_visit, pair=pair, starts_at=tomorrow, minutes=60, service="company")
    do(visits.cancel_visit, visit=visit)

    visit = do(visits.begin_visit, visit=arrange_visit(s, pair), how="code")
    s.wait(hours=1)
    do(visits.end_visit, visit=visit, outcome="well")
    s.party("recorder", s.worker)
    do(visits.confirm_or_deny_visit, visit=visit, happened=True, by=s.world.callback)
    # Whoever recorded a visit may not confirm it, but may write down that it did not happen.
    do(visits.confirm_or_deny_visit, visit=visit, happened=False, allowed="care.confirm or household but not helper")
    do(visits.undo_visit_denial, visit=visit, by=s.colleague)

    visit = do(visits.record_door_code_scan, pair=arrange_visit(s, pair).pair)
    do(visits.end_visit_retroactively, visit=visit, left_at=s.wait(hours=1), outcome="thing")
    visit.refresh_from_db()
    do(visits.mark_visit_followed_up, visit=visit)
    # The first call closed the visit's follow-up, which neither side of the pair may do. With no follow-up left to
    # close, a second call needs only the permission.
    do(visits.mark_visit_followed_up, visit=visit, allowed=WORKER)
    # A helper records their own arrival only by scanning the door's code; a paper slip is entered by somebody else.
    do(visits.begin_visit, visit=arrange_visit(s, pair), how=Visit.How.SLIP, allowed="care.work but not helper")


@who_may({visit_reports.report_visit: "helper", visit_reports.withdraw_visit_report: "helper"})
def test_who_may_report_a_visit_and_take_that_back(s: Scene) -> None:
    pair = pair_household_and_helper(s)
    helper = build_card_viewer(pair.helper.person)

    sent = s.do(visit_reports.report_visit, pair=pair, said=visit_reports.ReportInput(outcome="nobody"), by=helper)
    s.do(visit_reports.withdraw_visit_report, report=sent.visit.reports.get(), by=helper)


@who_may(
    {
        weekly_visits.plan_weekly_visits: WORKER,
        weekly_visits.record_paper_visit_reports: "care.work but not helper",
        follow_ups.take_over_follow_up: OUTSIDER,
        follow_ups.record_follow_up_result: OUTSIDER,
        reopening.reopen_follow_up: OUTSIDER,
        wrong_person.reassign_visit: OUTSIDER,
        absence.record_helper_absence: HELPERS_SIDE,
        absence.propose_stand_in: WORKER,
        absence.cancel_helper_absence: HELPERS_SIDE,
    }
)
def test_who_may_record_the_week_on_paper_and_absences(s: Scene) -> None:
    do = partial(s.do, by=s.worker)
    pair = pair_household_and_helper(s)
    agreed_visit = weekly_visits.AgreedVisit(pair, s.now + timedelta(days=1), "company")
    (visit,) = do(weekly_visits.plan_weekly_visits, agreed=[agreed_visit])
    ended_at = s.wait(days=1, hours=1)
    slip = weekly_visits.VisitSlip(visit, began=visit.starts_at, ended=ended_at, outcome="nobody", signed=False)
    do(weekly_visits.record_paper_visit_reports, slips=[slip])
    do(follow_ups.take_over_follow_up, row=FollowUp.objects.get())
    do(follow_ups.record_follow_up_result, row=FollowUp.objects.get(), result="spoke")
    do(reopening.reopen_follow_up, row=FollowUp.objects.get())

    other_helper = enlist_as_helper(add_neighbour(s.world, "赵义工"), s.worker)
    do(wrong_person.reassign_visit, visit=visit, helper=other_helper.person, person=s.world.wang)
    distant_person = add_neighbour(s.world, "银杏里的阿婆", community="YX")
    record_need(distant_person, s.clerk)
    # Reassigning needs the permission both where the visit is and where the new resident lives.
    two_places = {"allowed": "care.work and care.work elsewhere", "by": s.clerk}
    do(wrong_person.reassign_visit, visit=visit, helper=other_helper.person, person=distant_person, **two_places)

    do(absence.record_helper_absence, helper=pair.helper, first_on=s.today, last_on=s.today + timedelta(days=9))
    do(absence.propose_stand_in, pair=pair, helper=other_helper)
    do(absence.cancel_helper_absence, helper=pair.helper)


@who_may(
    {
        contacts.appoint_contact: WORKER,
        contacts.create_contact_request: "care.work or household",
        contacts.mark_contact_request_answered: WORKER,
        contacts.delete_contact_photo: WORKER,
        contacts.end_contact_appointment: WORKER,
        emergency.open_emergency_access: "care.confirm anywhere",
        emergency.review_emergency_access: "care.trust but not opener",
    }
)
def test_who_may_manage_contacts_and_emergency_access(s: Scene) -> None:
    do = partial(s.do, by=s.worker)
    wang = s.world.wang
    s.party("household", wang)

    contact_details = {
        "role": Contact.Role.values[0],
        "name": "小周",
        "phone": "000-1234",
        "photo": build_jpeg(),
        "agreed": True,
    }
    contact = do(contacts.appoint_contact, place=s.world.gh, **contact_details)
    contact_request = do(contacts.create_contact_request, contact=contact, person=wang)
    do(contacts.mark_contact_request_answered, asked=contact_request)
    do(contacts.delete_contact_photo, contact=contact)
    do(contacts.end_contact_appointment, contact=contact)

    emergency_access = do(emergency.open_emergency_access, person=wang, reason=Emergency.Reason.values[0])
    s.party("opener", s.worker)
    do(emergency.review_emergency_access, emergency=emergency_access, by=s.secretary)


@who_may(
    {
        follow_up_outcomes.report_resident_missing: OUTSIDER,
        follow_up_outcomes.report_resident_in_hospital: OUTSIDER,
        follow_up_outcomes.report_resident_death: "care.work and people.edit but not helper or household",
        follow_up_outcomes.pause_visits: WORKER,
        follow_up_outcomes.resume_visits: WORKER,
    }
)
def test_who_may_record_the_outcomes_of_an_urgent_follow_up(s: Scene) -> None:
    do = partial(s.do, by=s.worker)
    pair = pair_household_and_helper(s)
    follow_up = follow_ups.create_follow_up("nobody", pair, s.now)
    next_follow_up = do(follow_up_outcomes.report_resident_missing, row=follow_up, escalate=False)
    do(follow_up_outcomes.report_resident_in_hospital, row=next_follow_up, until=s.today + timedelta(days=7))
    do(follow_up_outcomes.pause_visits, person=pair.person, until=s.today + timedelta(days=14))
    do(follow_up_outcomes.resume_visits, person=pair.person)

    last_follow_up = follow_ups.create_follow_up("nobody", pair, s.now)
    do(follow_up_outcomes.report_resident_death, row=last_follow_up, on=s.today)


@who_may(
    {
        existing_pairs.record_existing_pair: WORKER,
        existing_pairs.delete_mistaken_pair: WORKER,
        past_visits.record_past_visit: "care.work but not helper",
    }
)
def test_who_may_enter_pairs_and_visits_afterwards(s: Scene) -> None:
    helper = s.person("老周")
    pair = existing_pairs.ExistingPair(helper=helper, person=s.world.wang, consent_wording="同意登记")
    s.party("helper", helper)
    entered_pair = s.do(existing_pairs.record_existing_pair, pair=pair, by=s.worker)
    s.do(existing_pairs.delete_mistaken_pair, pair=entered_pair, by=s.worker)

    visit = past_visits.PastVisit(person=s.world.wang, helper=helper, began_at=s.now - timedelta(days=1))
    s.do(past_visits.record_past_visit, visit=visit, by=s.worker)
