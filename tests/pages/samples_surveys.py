"""Pages of surveys: prepared, running, answered at home and typed at the desk."""

from __future__ import annotations

from datetime import timedelta
from typing import Any

from django.test import Client
from django.utils import timezone

from mulin.apps.surveys.actions import lifecycle
from mulin.apps.surveys.actions.lifecycle import SurveyPlan
from mulin.core.access.capabilities import ROLES
from mulin.core.dates import to_local_date
from mulin.core.gate import Grant, Viewer
from mulin.core.places.models import Place
from tests.apps.surveys.surveys import LONG, QUESTIONS, close_small_survey, open_sampled_survey, publish_answered_survey
from tests.browsers import signed_in
from tests.pages.samples import not_a_page, page, world

NUMBERS: dict[str, str] = {}
STACK = "7d3f7c1e-2f43-4d26-9f0a-53a1c9b7c002"


def as_office(client: Client) -> None:
    client.cookies.update(signed_in("office-1", "office", Place.objects.get(path="BG/")).cookies)


@world
def create_surveys() -> None:
    """A draft, an open, a finished and a closed survey, and one with long questions."""
    now = timezone.now()
    today = to_local_date(now)
    verbs = ROLES["office"].verbs
    clerk = Viewer(ref="login:made-up", grants=tuple(Grant(verb, "BG/") for verb in verbs))
    place = Place.objects.get(path="BG/")

    for state in ("draft", "open"):
        plan = SurveyPlan(
            title=f"您需要什么（{state}）",
            purpose="定明年先办什么",
            place=place,
            opens_on=today,
            closes_on=today + timedelta(days=9),
            open_door=True,
        )
        survey = lifecycle.create_survey(plan=plan, by=clerk, now=now)
        NUMBERS[state] = survey.thread.number
        for question in QUESTIONS:
            lifecycle.add_survey_question(number=survey.thread.number, asked=question, by=clerk)

    lifecycle.open_survey(number=NUMBERS["open"], by=clerk, now=now)
    NUMBERS["done"] = publish_answered_survey(place, clerk, total=60, questions=(*QUESTIONS, *LONG)).thread.number
    NUMBERS["closed"] = close_small_survey(place, clerk).thread.number
    NUMBERS["long"] = open_sampled_survey(place, clerk, total=12, questions=LONG).thread.number


def name_draft_survey() -> dict[str, Any]:
    return {"number": NUMBERS["draft"]}


def name_finished_survey() -> dict[str, Any]:
    return {"number": NUMBERS["done"]}


def name_open_survey() -> dict[str, Any]:
    return {"number": NUMBERS["open"]}


page("surveys:list")
page("surveys:survey", name_finished_survey)
page("surveys:survey", name_open_survey)
page("surveys:answer", name_open_survey)
page("surveys:answer", lambda: {"number": NUMBERS["long"]})
page("surveys:open", name_open_survey)
page("surveys:list_desk", sign_in=as_office, desk=True)
page("surveys:desk", name_draft_survey, sign_in=as_office, desk=True)
page("surveys:desk", name_open_survey, sign_in=as_office, desk=True)
page("surveys:desk", name_open_survey, sign_in=as_office, desk=True, query="?do=sheet")
page("surveys:stack", lambda: name_open_survey() | {"stack": STACK}, sign_in=as_office, desk=True)
page("surveys:desk", name_finished_survey, sign_in=as_office, desk=True)
page("surveys:preview", lambda: {"number": NUMBERS["closed"]}, sign_in=as_office, desk=True)
page("surveys:change", name_draft_survey, sign_in=as_office, desk=True)
page("surveys:change", name_open_survey, sign_in=as_office, desk=True)
page("surveys:sample", name_draft_survey, sign_in=as_office, desk=True)
page("surveys:doors", name_finished_survey, sign_in=as_office, desk=True)
page("surveys:words", name_finished_survey, sign_in=as_office, desk=True)
not_a_page("surveys:notice", "a PDF")
for name in ("csv", "codebook"):
    not_a_page(f"surveys:{name}", "a file")
page("surveys:desk", name_draft_survey, sign_in=as_office, desk=True, query="?do=add")
page("surveys:sample", name_draft_survey, sign_in=as_office, desk=True, query="?do=announce")
page("surveys:forms", name_open_survey, sign_in=as_office, desk=True, query="?what=counter")
for name in ("new_stack", "do"):
    not_a_page(f"surveys:{name}", "a button; asked for by hand it leads back to the survey")
