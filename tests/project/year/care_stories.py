"""Stories of pairs, visits, favours, and of people who leave. A story yields the days until it goes on.

`street.do` runs an action as each of the staff in turn, until one of them is allowed to. If none is, it raises
`StuckError`. That error ends only the story in which it is raised, and does not fail the test.

The stories share out the community's residents (`street.list_residents`, oldest record first) by position:

    0         `world.wang`, who is also a secretary on the staff; `Street` puts her on the committee
    1 to 3    the residents whom `Street` makes supervisors
    10 to 22  the helpers of `enrol`, together with the secretary
    30 to 41  the households of `enrol`
    from 50   the neighbours who ask for favours
"""

from __future__ import annotations

from datetime import timedelta
from functools import partial

from mulin.apps.care.actions import absence, assessments, follow_ups, pair_ending, pairing, visits
from mulin.apps.care.models import FollowUp, Helper, Pair
from mulin.apps.timebank.actions import applications, claims, helping, objections
from mulin.apps.timebank.models import Help
from mulin.core.people.actions import moves
from tests.apps.care import town
from tests.project.year.street import Story, Street, StuckError

HOUR = timedelta(hours=1)
DAY = timedelta(days=1)


def enrol(street: Street) -> None:
    """Fourteen helpers, the secretary among them, and twelve households."""
    people = street.list_residents(street.world.gh)
    until = street.day(360)
    secretary = people[0]
    for person in (secretary, *people[10:23]):
        street.do(
            assessments.enlist_helper,
            person=person,
            said=assessments.HelperOffer("volunteer", until, skills=["company"]),
        )

    for person in people[30:42]:
        street.do(
            assessments.record_assessment,
            person=person,
            said=assessments.AssessmentInput(needs=["company"], risk=2, every=7, expires_on=until),
            wording=town.YES,
        )


def match(street: Street) -> Story:
    """Whoever has nobody is proposed a helper; some say no."""
    run = street.do(pairing.create_pairing_run, path=street.world.gh.path)
    proposed_pairs = street.do(pairing.adopt_pairing_run, run=run)
    yield 1
    for pair in proposed_pairs:
        street.begin(_answer_proposal(street, pair))


def _answer_proposal(street: Street, pair: Pair) -> Story:
    street.do(pairing.answer_proposed_pair, pair=pair, side=pairing.HELPER, yes=True)
    yield 1
    street.do(pairing.answer_proposed_pair, pair=pair, side=pairing.HOME, yes=street.happens_by_chance(0.85))


def _pick_active_pair(street: Street) -> Pair:
    """Draw an active pair, or end the calling story if there is none."""
    if pairs := list(Pair.objects.filter(state="active").order_by("pk")):
        return street.dice.choice(pairs)
    raise StuckError


def visit(street: Street) -> Story:
    """Any outcome; it may be called off, never scanned out of, or denied."""
    planned_visit = street.do(
        visits.plan_visit, pair=_pick_active_pair(street), starts_at=street.now + DAY, minutes=60, service="company"
    )
    do = partial(street.do, visit=planned_visit)
    if street.happens_by_chance(0.1):
        do(visits.cancel_visit)
        return

    yield 1
    do(visits.begin_visit, how="phone")
    if street.happens_by_chance(0.12):
        return

    street.now += HOUR / 2
    outcome = street.dice.choice(["well", "well", "thing", "worse", "danger", "nobody"])
    do(visits.end_visit, outcome=outcome)
    yield 1
    if outcome != "nobody":
        do(visits.confirm_or_deny_visit, happened=street.happens_by_chance(0.8))

    yield 1
    for follow_up in FollowUp.objects.filter(visit=planned_visit, done_at=None).order_by("pk"):
        street.do(follow_ups.record_follow_up_result, row=follow_up, result="went")


def holiday(street: Street) -> Story:
    """A helper is away for a month."""
    pair = _pick_active_pair(street)
    street.do(absence.record_helper_absence, helper=pair.helper, first_on=street.day(4), last_on=street.day(34))
    yield 1
    busy_helpers = Pair.objects.exclude(state="ended").values("helper")
    local_helpers = Helper.objects.filter(left_at=None, person__place_path__startswith=street.world.gh.path)
    helper = local_helpers.exclude(pk__in=busy_helpers).order_by("-pk").first()
    if helper is not None:
        stand_in_pair = street.do(absence.propose_stand_in, pair=pair, helper=helper)
        yield from _answer_proposal(street, stand_in_pair)


def parting(street: Street, how: str) -> Story:
    """One of a pair has had enough, moves, dies, or is recorded as dead by mistake."""
    pair = _pick_active_pair(street)
    person = street.dice.choice([pair.person, pair.helper.person])
    # The secretary `wang` is a helper too. She never moves or dies: if she is drawn, her pair is only ended.
    is_secretary = person == street.world.wang
    if how == "enough" or is_secretary:
        street.do(pair_ending.end_pair, pair=pair, side=street.dice.choice([pairing.HELPER, pairing.HOME]))
    elif how == "moves":
        new_home = street.list_residents(street.world.yx)[-1].place
        street.do(moves.move_person, person=person, to=new_home)
    else:
        street.do(moves.record_departure, person=person)
        yield 2
        if how == "mistake":
            street.do(moves.undo_departure, person=person)


def favour(street: Street, service: str, row: Help | None = None) -> Story:
    """Asked for, arranged, given, approved; or nobody is found, or the record is objected to."""
    people = street.list_residents(street.world.gh)
    seat_holders = people[:4]  # the secretary and the three supervisors; one of them is drawn to give the favour
    other_neighbours = people[50:]
    if row is None:
        asking_person = street.dice.choice(other_neighbours)
        row = street.do(
            helping.request_or_offer_help, person=asking_person, service=service, words="麻烦", is_offer=False
        )

    do = partial(street.do, row=row)
    yield 2
    if street.happens_by_chance(0.15):
        do(helping.cancel_help)
        return

    helper = street.dice.choice([person for person in seat_holders if person != row.served])
    starts_at = street.now + DAY
    plan = helping.HelpPlan(
        service=service,
        helper=helper,
        recipient=row.served,
        starts=starts_at,
        ends=starts_at + HOUR,
        from_card=row.from_card,  # whether the recipient pays with saved hours, as after a `redemption`
        insurance="街道统一投保",
    )
    do(helping.schedule_help_session, plan=plan, place_path=street.world.gh.path)
    yield 2
    do(helping.record_help_given, began=starts_at, ended=starts_at + HOUR)
    if street.happens_by_chance(0.2):
        do(objections.object_to_help, objection=street.dice.choice(["no", "other"]), words="不是这样")
        yield 1
        do(objections.answer_help_objection, counts=False, why="问过两边")
        return

    do(helping.confirm_help)
    yield 1
    do(claims.approve_help)


def redemption(street: Street) -> Story:
    """Whoever earned last spends an hour."""
    person = Help.objects.filter(state="credited").latest("pk").helper
    application = street.do(
        applications.create_card_application, person=person, kind="redeem", minutes=60, service="errands", words="买米"
    )
    yield 1
    street.do(applications.approve_card_application, row=application)
    yield from favour(street, "errands", Help.objects.latest("pk"))
