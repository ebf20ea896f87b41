"""Pages of helping: somebody with a helper and a visit under way, and a proposal that nobody has looked through."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from datetime import datetime, timedelta
from functools import partial
from typing import Any

from django.test import Client
from django.utils import timezone

from mulin.apps.care.actions import absence, contacts, emergency, pairing, visits
from mulin.apps.care.actions.assessments import AssessmentInput, HelperOffer, enlist_helper, record_assessment
from mulin.apps.care.models import Contact, Emergency, FollowUp, Pair, Run, Visit
from mulin.apps.care.queries.my_care import derive_door_code
from mulin.core.access import actions as access
from mulin.core.access.capabilities import ROLES
from mulin.core.access.models import Login
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM, Grant, Viewer
from mulin.core.people import search
from mulin.core.people.models import Household, Person
from mulin.core.places.models import Place
from tests.browsers import signed_in
from tests.pages.samples import not_a_page, page, world
from tests.pages.samples_voice import as_office, as_worker

HELPER = "李志强"


def _add_elderly_resident(name: str, door: Place, now: datetime) -> Person:
    household = Household.objects.create(door=door, label=name)
    return Person.objects.create(
        name=name, name_key=name, household=household, place=door, place_path=door.path, birth_year=1940, added_at=now
    )


def _create_visits(pair: Pair, worker: Viewer, now: datetime) -> None:
    """Three visits: one whose slip is still out, one that found danger, and one to come."""
    plan_visit = partial(visits.plan_visit, pair=pair, by=worker, now=now - timedelta(hours=3))
    plan_visit(starts_at=now - timedelta(minutes=70), minutes=20, service="errands")

    began_at = now - timedelta(hours=2)
    finished_visit = plan_visit(starts_at=began_at, minutes=40, service="company")
    visits.begin_visit(visit=finished_visit, how="phone", by=worker, now=began_at)
    visits.end_visit(visit=finished_visit, outcome="danger", by=worker, now=began_at + timedelta(minutes=30))

    # The helper's own words about it. A report through the form would use up the booking whose slip is out.
    sender = str(pair.helper.person.uuid)
    finished_visit.reports.create(outcome="danger", words="她在厨房摔了一跤。", sender=sender, sent_at=now)

    plan_visit(starts_at=now + timedelta(hours=1), minutes=40, service="company")


@world
def create_pairs_and_visits() -> None:
    """Create pairs of a helper and a resident in each state that the pages show.

    - 王桂芳 (`wang`) has an active pair with the helper 李志强 (`li`), and three visits.
    - 孙阿婆 (`sun`) has an active pair too, with either 李志强 or the second helper, 钱师傅 (`qian`).
    - 赵阿公 (`zhao`) has a `Pair` in the state "proposed", to which neither side has agreed yet.
    - 周阿婆 (`zhou`) is only in a second pairing `Run`, which is "proposed" because nobody has adopted it.
    """
    now = timezone.now()
    door = Place.objects.get(path="BG/GH/3/201/")
    today = to_local_date(now)
    until = today + timedelta(days=90)
    wang = Person.objects.get(name="王桂芳")
    li = Person.objects.get(name=HELPER)
    worker = Viewer(
        ref=f"login:{Login.objects.get(username='gh-worker').uuid}",
        grants=tuple(Grant(verb, "BG/GH/") for verb in ROLES["worker"].verbs),
    )
    residents = [_add_elderly_resident(name, door, now) for name in ("赵阿公", "周阿婆", "孙阿婆", "钱师傅")]
    search.index_people(residents)
    zhao, zhou, sun, qian = residents

    # Two helpers, and three residents who need one and are to be visited every seven days.
    lis_offer = HelperOffer(kind="party", trained_until=until, capacity=3, skills=["company"])
    qians_offer = HelperOffer(kind="volunteer", trained_until=until, skills=["company"])
    enlist_helper(person=li, said=lis_offer, by=worker, now=now)
    enlist_helper(person=qian, said=qians_offer, by=worker, now=now)
    for person, risk in ((wang, 4), (zhao, 3), (sun, 2)):
        assessment = AssessmentInput(["company", "errands"], risk=risk, every=7, expires_on=until, tips=["slow"])
        record_assessment(person=person, said=assessment, wording="我同意登记。", by=worker, now=now)

    # All three are paired, and both sides agree for two of them.
    pairing_run = pairing.create_pairing_run(path="BG/GH/", by=worker, now=now)
    pairs = pairing.adopt_pairing_run(run=pairing_run, by=worker, now=now)
    both_sides = [pairing.HELPER, pairing.HOME]
    agreements = {
        str(candidate_pair.uuid): both_sides
        for candidate_pair in pairs
        if candidate_pair.person_id in {wang.pk, sun.pk}
    }
    pairing.record_pair_agreements(willing=agreements, by=worker, now=now)

    wangs_pair = next(candidate_pair for candidate_pair in pairs if candidate_pair.person_id == wang.pk)
    _create_visits(wangs_pair, worker, now)

    # A second run that nobody has adopted, and an absence.
    assessment = AssessmentInput(["company"], risk=2, every=7, expires_on=until)
    record_assessment(person=zhou, said=assessment, wording="我同意登记。", by=worker, now=now)
    pairing.create_pairing_run(path="BG/GH/", by=worker, now=now)
    absence.record_helper_absence(
        helper=wangs_pair.helper, first_on=until - timedelta(days=30), last_on=until, by=worker, now=now
    )


@world
def create_contacts_and_emergency() -> None:
    """Appoint a contact for 桂花新村 with one request to get in touch, and open one emergency access."""
    now = timezone.now()
    place = Place.objects.get(path="BG/GH/")
    contact = contacts.appoint_contact(
        place=place, role="worker", name="小桂", phone="000-12345678", hours="周一到周五", by=SYSTEM, now=now
    )
    wang = Person.objects.get(name="王桂芳")
    contacts.create_contact_request(contact=contact, person=wang, by=SYSTEM, now=now)
    opener = Viewer(ref=f"login:{Login.objects.get(username='callback').uuid}", grants=(Grant("care.confirm"),))
    emergency.open_emergency_access(person=wang, reason="silent", by=opener, now=now)


def as_helper(client: Client) -> None:
    """Sign in as the helper, with a neighbour card."""
    person = Person.objects.get(name=HELPER)
    now = timezone.now()
    issued = access.issue_neighbour_card(person, by=SYSTEM, now=now)
    client.post("/card/", {"number": issued.card.number, "pin": issued.pin})


def as_caller(client: Client) -> None:
    """Sign in as the call-back worker."""
    client.cookies = signed_in("callback", "callback", Place.objects.get(path="BG/")).cookies


def pair_arguments_for(state: str) -> Callable[[], Mapping[str, Any]]:
    return lambda: {"uuid": Pair.objects.filter(state=state).order_by("pk")[0].uuid}


def run_arguments_for(state: str) -> Callable[[], Mapping[str, Any]]:
    return lambda: {"uuid": Run.objects.filter(state=state).order_by("-pk")[0].uuid}


def person_arguments_for(name: str) -> Callable[[], Mapping[str, Any]]:
    return lambda: {"uuid": Person.objects.get(name=name).uuid}


def get_door_code_arguments() -> Mapping[str, Any]:
    return {"code": derive_door_code(Person.objects.get(name="王桂芳"))}


page("care:mine", sign_in=as_helper)
page("care:here", get_door_code_arguments, sign_in=as_helper)
page("care:report", lambda: {"uuid": Pair.objects.get(person__name="王桂芳").uuid}, sign_in=as_helper)
page("care:plan", pair_arguments_for("active"), sign_in=as_helper)
for show in ("late", "soon", "alone", "asked", "all"):
    page("care:desk", query=f"?show={show}", sign_in=as_worker, desk=True)
page("care:runs", sign_in=as_worker, desk=True)
page("care:run", run_arguments_for("proposed"), sign_in=as_worker, desk=True)
page("care:run", run_arguments_for("adopted"), query="?old=1", sign_in=as_worker, desk=True)
page("care:pair", pair_arguments_for("active"), sign_in=as_worker, desk=True)
page("care:pair", pair_arguments_for("proposed"), query="?asked=1", sign_in=as_worker, desk=True)
page("care:apart", pair_arguments_for("active"), sign_in=as_worker, desk=True)
page("care:apart_from", person_arguments_for("王桂芳"), sign_in=as_worker, desk=True)
page("care:away", sign_in=as_helper)
page("care:away_for", person_arguments_for(HELPER), sign_in=as_worker, desk=True)
page("care:stand_in", pair_arguments_for("active"), sign_in=as_worker, desk=True)
page("care:follow_up", lambda: {"uuid": FollowUp.objects.earliest("pk").uuid}, sign_in=as_worker, desk=True)
page("care:wrong_person", lambda: {"uuid": Visit.objects.earliest("pk").uuid}, sign_in=as_worker, desk=True)
page("care:helpers", sign_in=as_worker, desk=True)
page("care:helpers", query="?do=new", sign_in=as_worker, desk=True)
page("care:visits", sign_in=as_worker, desk=True)
page("care:visits", query="?do=sheet", sign_in=as_worker, desk=True)
page("care:pair", pair_arguments_for("active"), query="?do=plan", sign_in=as_worker, desk=True)
page("care:run", run_arguments_for("proposed"), query="?do=adopt", sign_in=as_worker, desk=True)
for action in ("assess", "enlist", "leave", "manages"):
    page(f"care:{action}", person_arguments_for(HELPER), sign_in=as_worker, desk=True)
page("care:end_contact", lambda: {"uuid": Contact.objects.earliest("pk").uuid}, sign_in=as_worker, desk=True)
page("care:answers", sign_in=as_worker, desk=True)
page("care:week", sign_in=as_worker, desk=True)
page("care:slips", sign_in=as_worker, desk=True)
page("care:person", person_arguments_for("王桂芳"), sign_in=as_worker, desk=True)
page("care:person", person_arguments_for(HELPER), query="?helps=1", sign_in=as_worker, desk=True)
page("desk", sign_in=as_caller, desk=True)
page("care:confirming", sign_in=as_caller, desk=True)
page("care:near")
page("care:near", query="?community=GH")
page("care:contacts", sign_in=as_worker, desk=True)
page("care:asks", sign_in=as_worker, desk=True)
page("care:glass", sign_in=as_caller, desk=True)
page("care:opened", lambda: {"uuid": Emergency.objects.all()[0].uuid}, sign_in=as_office, desk=True)
not_a_page("care:face", "a picture")
not_a_page("care:recording", "a recording")
not_a_page("care:letters", "a PDF")
not_a_page("care:slip", "a PDF")
not_a_page("care:every_letter", "a PDF")
not_a_page("care:every_slip", "a PDF")
not_a_page("care:door", "a PDF")
