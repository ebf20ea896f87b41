"""Who may call each action of care."""

from __future__ import annotations

from datetime import date, timedelta
from functools import partial

from mulin.apps.care.actions import (
    absence,
    emergency,
    faces,
    follow_ups,
    leaving,
    mistaken,
    near,
    needing,
    notices,
    outcomes,
    pairing,
    resuming,
    rounds,
    visits,
    weekly,
    whole_street,
    wrong_person,
)
from mulin.apps.care.actions.needing import Needed, Offer
from mulin.apps.care.models import Contact, Emergency, FollowUp, Pair, Run, Visit
from mulin.apps.care.views import doing
from mulin.core.access.actions import grant_role
from mulin.core.access.models import Login
from mulin.core.jobs.running import run_next_job
from tests.actions.lines import Open, Step
from tests.actions.scene import Scene, who_may
from tests.apps.care.town import YES, helps, needs, paired, person
from tests.world import NOON, photo

WORKER = "care.work"
HELPERS_SIDE = "care.work or helper"
OUTSIDER = "care.work but not helper or household"
UNCHECKED = {
    faces.show: Step(near.name_contact),
    faces.drop: Step(near.drop_photo),
    doing.do: Open("it only picks the action of the pressed button, which checks"),
    pairing.put_down: Step(pairing.propose),
    notices.said: Step(follow_ups.finish),
    notices.planned: Step(visits.plan),
    notices.cancelled: Step(visits.cancel),
}


def list_both(s: Scene) -> None:
    s.now = NOON
    needs(s.world.wang, s.worker)
    helps(s.world.li, s.worker)
    s.party("household", s.world.wang)
    s.party("helper", s.world.li)


def pair_both(s: Scene) -> Pair:
    list_both(s)
    return paired(s.world)[0]


def arrange(s: Scene, pair: Pair) -> Visit:
    """A visit that begins now."""
    visit = visits.plan(pair=pair, starts_at=s.now + timedelta(days=1), minutes=60, service="company", **s.system)
    s.wait(days=1)
    return visit


@who_may(
    {
        needing.assess: "care.work and people.edit but not household",
        needing.assess_many: "care.work but not household",
        needing.take: WORKER,
        needing.enlist: WORKER,
        needing.enlist_many: WORKER,
        mistaken.restore_listed: WORKER,
        mistaken.remove_listed: WORKER,
        leaving.keep_apart: WORKER,
        leaving.keep_people_apart: WORKER,
        leaving.needs_nobody: WORKER,
        leaving.leave: WORKER,
    }
)
def test_listing_households_and_helpers(s: Scene) -> None:
    do, wang, li = partial(s.do, by=s.worker), s.world.wang, s.world.li
    s.party("household", wang)
    s.party("helper", li)
    needed, offer = Needed(["company"], 2, 7, s.today + timedelta(days=90)), Offer("party", date(2099, 1, 1))
    do(needing.assess, person=wang, said=needed, wording=YES)
    do(needing.assess_many, listed=[(wang, needed)])
    do(needing.take, [wang])
    helper = do(needing.enlist, person=li, said=offer)
    (spare,) = do(needing.enlist_many, listed=[(s.person("赵义工"), offer)])
    do(mistaken.restore_listed, row=spare, values={"capacity": 2})
    do(mistaken.remove_listed, rows=[spare])
    do(leaving.keep_apart, helper=helper, person=wang, side="home", reason="吵过架")
    do(leaving.keep_people_apart, one=li, other=s.person("钱阿婆"), side="home", reason="吵过架")
    do(leaving.needs_nobody, person=wang)
    do(leaving.leave, helper=helper)


@who_may(
    {
        whole_street.ask: "care.work at street",
        pairing.propose: WORKER,
        pairing.drop: WORKER,
        pairing.adopt: WORKER,
        leaving.withdraw: WORKER,
        pairing.answer: "care.work or helper but not household",
        pairing.answer_many: "care.work but not helper",
        leaving.end_pair: "care.work or household",
        resuming.resume: "care.work or household but not helper",
        leaving.allow_again: OUTSIDER,
    }
)
def test_pairing_and_parting(s: Scene) -> None:
    list_both(s)
    do, path = partial(s.do, by=s.worker), s.world.gh.path
    do(whole_street.ask, path=s.world.street.path, by=s.clerk)
    do(pairing.drop, run=do(pairing.propose, path=path))
    do(leaving.withdraw, pair=do(pairing.adopt, run=pairing.propose(path=path, **s.system))[0])

    (pair,) = pairing.adopt(run=pairing.propose(path=path, **s.system), by=s.worker, now=s.now)
    do(pairing.answer, pair=pair, side="helper", yes=True)
    do(pairing.answer, pair=pair, side="home", yes=True, allowed="care.work or household but not helper")
    do(leaving.end_pair, pair=pair, side="home")
    do(resuming.resume, pair=pair)
    do(leaving.end_pair, pair=pair, side="helper", allowed=HELPERS_SIDE)
    do(resuming.resume, pair=pair, allowed="care.work or helper but not household")
    leaving.end_pair(pair=pair, side="home", **s.system)
    do(leaving.allow_again, pair=pair)

    (pair,) = pairing.adopt(run=pairing.propose(path=path, **s.system), by=s.worker, now=s.now)
    do(pairing.answer_many, willing={str(pair.uuid): ["home"]})


@who_may({})
def test_the_job_of_pairing_checks_its_asker_again(s: Scene) -> None:
    list_both(s)
    login = Login.objects.get(username=s.worker.name)
    for place, proposals in ((s.world.yx, 0), (s.world.gh, 1)):  # where she works by the time the job runs
        whole_street.ask(path=s.world.gh.path, by=s.worker, now=s.now)
        grant_role(login, role="worker", place=place, **s.system)
        while run_next_job(lambda: s.now):
            pass
        assert Run.objects.count() == proposals


@who_may(
    {
        visits.plan: HELPERS_SIDE,
        visits.cancel: HELPERS_SIDE,
        visits.begin: HELPERS_SIDE,
        visits.end: HELPERS_SIDE,
        visits.scan: HELPERS_SIDE,
        visits.end_late: "care.work but not helper",
        visits.confirm: "care.confirm or household but not helper or recorder",
        visits.ask_again: "care.work but not helper or household or recorder",
        visits.asked: OUTSIDER,
    }
)
def test_visits(s: Scene) -> None:
    do, pair = partial(s.do, by=s.worker), pair_both(s)
    tomorrow = s.now + timedelta(days=1)
    do(visits.cancel, visit=do(visits.plan, pair=pair, starts_at=tomorrow, minutes=60, service="company"))

    visit = do(visits.begin, visit=arrange(s, pair), how="code")
    s.wait(hours=1)
    do(visits.end, visit=visit, outcome="well")
    s.party("recorder", s.worker)
    do(visits.confirm, visit=visit, happened=True, by=s.world.callback)
    do(visits.confirm, visit=visit, happened=False, allowed="care.confirm or household but not helper")
    do(visits.ask_again, visit=visit, by=s.colleague)

    visit = do(visits.scan, visit=arrange(s, pair), outcome="")
    do(visits.end_late, visit=visit, left_at=s.wait(hours=1), outcome="thing")
    visit.refresh_from_db()
    do(visits.asked, visit=visit)
    do(visits.asked, visit=visit, allowed=WORKER)  # its follow-up, which checks too, is done by now
    do(visits.begin, visit=arrange(s, pair), how=Visit.How.SLIP, allowed="care.work but not helper")


@who_may(
    {
        weekly.plan_many: WORKER,
        weekly.type_in: "care.work but not helper",
        follow_ups.take_over: OUTSIDER,
        follow_ups.finish: OUTSIDER,
        wrong_person.move_visit: OUTSIDER,
        absence.go_away: HELPERS_SIDE,
        absence.stand_in: WORKER,
        absence.come_back: HELPERS_SIDE,
    }
)
def test_the_week_on_paper_and_absences(s: Scene) -> None:
    do, pair = partial(s.do, by=s.worker), pair_both(s)
    (visit,) = do(weekly.plan_many, agreed=[weekly.Agreed(pair, s.now + timedelta(days=1), "company")])
    do(weekly.type_in, slips=[weekly.Slip(visit, visit.starts_at, s.wait(days=1, hours=1), "nobody", signed=False)])
    do(follow_ups.take_over, row=FollowUp.objects.get())
    do(follow_ups.finish, row=FollowUp.objects.get(), result="spoke")

    other = helps(person(s.world, "赵义工"), s.worker)
    do(wrong_person.move_visit, visit=visit, helper=other.person, person=s.world.wang)
    far = person(s.world, "银杏里的阿婆", community="YX")
    needs(far, s.clerk)
    two_places = {"allowed": "care.work and care.work elsewhere", "by": s.clerk}
    do(wrong_person.move_visit, visit=visit, helper=other.person, person=far, **two_places)
    do(absence.go_away, helper=pair.helper, first_on=s.today, last_on=s.today + timedelta(days=9))
    do(absence.stand_in, pair=pair, helper=other)
    do(absence.come_back, helper=pair.helper)


@who_may(
    {
        near.name_contact: WORKER,
        near.ask: "care.work or household",
        near.answered: WORKER,
        near.drop_photo: WORKER,
        near.end_contact: WORKER,
        emergency.break_glass: "care.confirm anywhere",
        emergency.look_at: "care.trust but not opener",
    }
)
def test_contacts_and_emergencies(s: Scene) -> None:
    do, wang = partial(s.do, by=s.worker), s.world.wang
    s.party("household", wang)
    who = {"role": Contact.Role.values[0], "name": "小周", "phone": "000-1234", "photo": photo(), "agreed": True}
    contact = do(near.name_contact, place=s.world.gh, **who)
    do(near.answered, asked=do(near.ask, contact=contact, person=wang))
    do(near.drop_photo, contact=contact)
    do(near.end_contact, contact=contact)
    opened = do(emergency.break_glass, person=wang, reason=Emergency.Reason.values[0])
    s.party("opener", s.worker)
    do(emergency.look_at, emergency=opened, by=s.secretary)


@who_may(
    {
        outcomes.report_missing: OUTSIDER,
        outcomes.report_hospital: OUTSIDER,
        outcomes.report_death: "care.work and people.edit but not helper or household",
        outcomes.pause_visits: WORKER,
        outcomes.resume_visits: WORKER,
    }
)
def test_outcomes_of_an_urgent_follow_up(s: Scene) -> None:
    do, pair = partial(s.do, by=s.worker), pair_both(s)
    again = do(outcomes.report_missing, row=follow_ups.start("nobody", pair, s.now), escalate=False)
    do(outcomes.report_hospital, row=again, until=s.today + timedelta(days=7))
    do(outcomes.pause_visits, person=pair.person, until=s.today + timedelta(days=14))
    do(outcomes.resume_visits, person=pair.person)
    do(outcomes.report_death, row=follow_ups.start("nobody", pair, s.now), on=s.today)


@who_may(
    {
        rounds.start_rounds: WORKER,
        rounds.edit_round: WORKER,
        rounds.note_stops: WORKER,
        rounds.close_round: WORKER,
        rounds.remove_round: WORKER,
    }
)
def test_rounds(s: Scene) -> None:
    do, terms = partial(s.do, by=s.worker), {"title": "高温探访", "due_on": s.today, "handler": ""}
    (made,) = do(rounds.start_rounds, kind="visit", people=[s.world.wang], **terms)
    do(rounds.edit_round, round_=made, **terms)
    do(rounds.note_stops, stops=list(made.stops.all()), outcome="")
    do(rounds.close_round, round_=made, closed=True)
    do(rounds.remove_round, round_=made)
