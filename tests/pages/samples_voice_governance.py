"""Pages of self-government and mediation.

`page` registers a URL name for the tests that open every page, and `not_a_page` one that gives no HTML. The second
argument of `page` is a function that returns the URL's kwargs when the page is opened. A `@world` function runs once
before that, and creates the rows. `desk=True` marks a staff page, which is checked against other sizes of type.
"""

from __future__ import annotations

from functools import partial

from django.utils import timezone

from mulin.apps.governance.actions import appraisals, demands, mandates
from mulin.apps.governance.models import Demand, Mandate, Review
from mulin.apps.mediation import actions as mediation
from mulin.apps.mediation.models import Case
from mulin.core.gate import SYSTEM, Grant, Viewer
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from tests.apps.governance.meeting_setup import Sitting, add_resident, appoint_supervisor
from tests.pages.samples import not_a_page, page, world
from tests.pages.samples_voice import as_office


@world
def create_governance_records() -> None:
    place = Place.objects.get(path="BG/GH/")
    now = timezone.now()
    today = timezone.localdate()

    # A demand needs the signatures of a tenth of the adults. With eleven more of them, the initiator's is not enough.
    initiator, *_others = [add_resident(f"联{name}", place) for name in "甲乙丙丁戊己庚辛壬癸子"]
    demands.start_meeting_demand(place=place, body="assembly", topic="加装电梯", person=initiator, by=SYSTEM, now=now)
    mandates.record_mandate(
        place=place, subjects=["report"], record="记录本", starts_on=today, ends_on=today, by=SYSTEM, now=now
    )

    sitting = Sitting(place, procedure="yearly_appraisal", capacity="representative", listed=16, start=now)
    sitting = sitting.open(chair=appoint_supervisor(place))  # an appraisal must be chaired by a supervisor
    committee_members = sitting.row.roll.filter(capacity="committee")
    votes = (12, 3, 1)  # fit, fair, unfit
    appraisals.record_committee_ratings(votes=dict.fromkeys(committee_members, votes), **sitting.how)

    acting = {"by": Viewer(ref=SYSTEM.ref, grants=(Grant("matter.open", place.path),)), "now": now}
    wang = Person.objects.get(name="王桂芳")
    case = mediation.open_mediation_case(
        place=place, first=wang, second="装修公司", text="楼上漏水", mediator="老和", **acting
    )
    acting["number"] = case.thread.number
    for party in (1, 2):
        mediation.record_party_consent(party=party, answer="private", **acting)

    mediation.record_mediation_session(on=today, text="双方都到了", **acting)
    mediation.draft_mediation_agreement(text="重做防水", perform_by=today, **acting)


def name_first(model):
    """Return a function that gives the URL kwargs of the model's first row."""
    return lambda: {"number": model.objects.earliest("pk").thread.number}


def name_appraisal(**more):
    """Return a function that gives the URL kwargs of the meeting that held the appraisal."""
    return lambda: {"number": Review.objects.earliest("pk").meeting.thread.number, **more}


community = partial(dict, code="GH")  # gives the URL kwargs of the community
office = partial(page, sign_in=as_office, desk=True)
page("governance:overview")
page("governance:community", community)
page("governance:demand", name_first(Demand))
page("governance:mandate", name_first(Mandate))
office("governance:overview")
office("governance:overview", query="?list=demands")
office("governance:community", community)
office("governance:start", community)
office("governance:demand", name_first(Demand))
office("governance:mandate", name_first(Mandate))
office("governance:rating", name_first(Review))
page("governance:rating", name_first(Review))
office("governance:grant", community)
office("governance:item", name_appraisal(order=1))
office("governance:rate", name_appraisal())
office("mediation:cases")
office("mediation:new")
office("mediation:case", name_first(Case))
office("mediation:case", name_first(Case), query="?do=agreement_signed")
for name in ("governance:demand_pdf", "governance:rating_pdf", "governance:ballot_pdf", "mediation:paper"):
    not_a_page(name, "a PDF")
