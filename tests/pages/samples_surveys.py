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
from tests.apps.surveys.surveys import LONG, QUESTIONS, asked_of, closed, finished
from tests.browsers import signed_in
from tests.pages.samples import not_a_page, page, world

NUMBERS: dict[str, str] = {}
STACK = "7d3f7c1e-2f43-4d26-9f0a-53a1c9b7c002"


def as_office(client: Client) -> None:
    client.cookies.update(signed_in("office-1", "office", Place.objects.get(path="BG/")).cookies)


@world
def surveys_in_small() -> None:
    """A draft, an open, a finished and a closed survey, and one with long questions."""
    now = timezone.now()
    today = to_local_date(now)
    verbs = ROLES["office"].verbs
    clerk = Viewer(ref="login:made-up", grants=tuple(Grant(verb, "BG/") for verb in verbs))
    place = Place.objects.get(path="BG/")

    for state in ("draft", "open"):
        plan = SurveyPlan(
            f"您需要什么（{state}）", "定明年先办什么", place, today, today + timedelta(days=9), open_door=True
        )
        survey = lifecycle.create_survey(plan=plan, by=clerk, now=now)
        NUMBERS[state] = survey.thread.number
        for question in QUESTIONS:
            lifecycle.add_survey_question(number=survey.thread.number, asked=question, by=clerk)

    lifecycle.open_survey(number=NUMBERS["open"], by=clerk, now=now)
    NUMBERS["done"] = finished(place, clerk, 60, questions=(*QUESTIONS, *LONG)).thread.number
    NUMBERS["closed"] = closed(place, clerk).thread.number
    NUMBERS["long"] = asked_of(place, clerk, 12, questions=LONG).thread.number


def draft() -> dict[str, Any]:
    return {"number": NUMBERS["draft"]}


def done() -> dict[str, Any]:
    return {"number": NUMBERS["done"]}


def open_one() -> dict[str, Any]:
    return {"number": NUMBERS["open"]}


page("surveys:list")
page("surveys:survey", done)
page("surveys:survey", open_one)
page("surveys:answer", open_one)
page("surveys:answer", lambda: {"number": NUMBERS["long"]})
page("surveys:open", open_one)
page("surveys:list_desk", sign_in=as_office, desk=True)
page("surveys:desk", draft, sign_in=as_office, desk=True)
page("surveys:desk", open_one, sign_in=as_office, desk=True)
page("surveys:stack", lambda: open_one() | {"stack": STACK}, sign_in=as_office, desk=True)
page("surveys:desk", done, sign_in=as_office, desk=True)
page("surveys:preview", lambda: {"number": NUMBERS["closed"]}, sign_in=as_office, desk=True)
page("surveys:change", draft, sign_in=as_office, desk=True)
page("surveys:change", open_one, sign_in=as_office, desk=True)
page("surveys:sample", draft, sign_in=as_office, desk=True)
page("surveys:doors", done, sign_in=as_office, desk=True)
page("surveys:words", done, sign_in=as_office, desk=True)
not_a_page("surveys:notice", "a PDF")
for name in ("csv", "codebook"):
    not_a_page(f"surveys:{name}", "a file")
page("surveys:desk", draft, sign_in=as_office, desk=True, query="?do=add")
page("surveys:sample", draft, sign_in=as_office, desk=True, query="?do=announce")
page("surveys:forms", open_one, sign_in=as_office, desk=True, query="?what=counter")
for name in ("new_stack", "do"):
    not_a_page(f"surveys:{name}", "a button; asked for by hand it leads back to the survey")
