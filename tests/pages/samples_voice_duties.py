"""Pages of statutory duties: formal complaints, mandatory reports, data protection.

`page` registers a URL name for the tests that open every page, and `not_a_page` one that gives no HTML. The second
argument of `page` is a function that returns the URL's kwargs when the page is opened.
"""

from __future__ import annotations

from functools import partial

from django.utils import timezone

from mulin.apps.privacy import actions as sheets
from mulin.apps.privacy.models import Sheet
from mulin.apps.privacy.rules import QUESTIONS
from mulin.apps.reporting import actions as reports
from mulin.apps.reporting.models import Report
from mulin.apps.voice.actions import intake, petitions
from mulin.apps.voice.models import Petition
from mulin.apps.voice.rules.petition import ACCEPTED
from mulin.core import gate
from mulin.core.access.capabilities import ROLES
from mulin.core.access.models import Login
from mulin.core.gate import Viewer
from mulin.core.places.models import Place
from tests.pages.samples import not_a_page, page, world
from tests.pages.samples_voice import as_office, as_worker, name_voice


@world
def create_duty_records() -> None:
    place = Place.objects.get(path="BG/GH/")
    colleague = Login.objects.get(username="gh-colleague")
    office_grants = tuple(gate.Grant(verb, "BG/") for verb in ROLES["office"].verbs)
    by = Viewer(ref=f"login:{colleague.uuid}", grants=office_grants)
    acting = {"by": by, "now": timezone.now()}

    slip = intake.record_voice(words="征地补偿没有给够", channel="counter", place=place, **acting)
    number = slip.voice.thread.number
    petitions.receive_petition(number=number, **acting)
    petitions.issue_petition_letter(number=number, verb=ACCEPTED, **acting)
    petitions.record_petition_letter_delivery(number=number, on=timezone.localdate(), way="hand", **acting)

    reports.create_mandatory_report(kind="child", place=place, text="孩子两天没有人照看", **acting)
    sheets.create_compliance_sheet(
        kind="impact", subject="结对帮扶", year=2026, answers=dict.fromkeys(QUESTIONS["impact"], "查过了"), **acting
    )


def get_petition_arguments() -> dict[str, str]:
    return {"number": Petition.objects.earliest("pk").voice.thread.number}


office = partial(page, sign_in=as_office, desk=True)
office("voice:petitions")
office("voice:petition_rules")
office("voice:petition_desk", get_petition_arguments)
# `name_voice` gives the URL kwargs of one of the reports of `samples_voice`; "waiting" is the one nobody has answered.
office("voice:petition_new", partial(name_voice, "waiting"))
page("voice:petition", get_petition_arguments, sign_in=as_office)
office("data_protection:desk")
office("data_protection:new", lambda: {"kind": "audit"})
# A sample is named by its URL name and its query, so "?access", which the view ignores, tells it from the one above.
office("data_protection:new", lambda: {"kind": "access"}, query="?access")
office("data_protection:sheet", lambda: {"uuid": Sheet.objects.earliest("pk").uuid})
page("reporting:new", sign_in=as_worker, desk=True)
page("reporting:desk", sign_in=as_worker, desk=True)
page("reporting:report", lambda: {"uuid": Report.objects.earliest("pk").uuid}, sign_in=as_worker, desk=True)
for name in ("voice:petition_letter", "data_protection:notice_pdf", "data_protection:sheet_pdf"):
    not_a_page(name, "a PDF")
