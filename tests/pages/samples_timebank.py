"""Pages of the savings card: help at every step, a card with something on it, and one without.

`page` registers a URL name for the tests that open every page, and `not_a_page` one that gives no HTML. The second
argument of `page` is a function that returns the URL's kwargs when the page is opened. The `name_*` functions serve
for that.

A sample is named by its URL name and its query. A query without a value, such as "?asked", is ignored by the view and
only tells apart the samples of one page.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from datetime import timedelta
from typing import Any

from django.utils import timezone

from mulin import canon
from mulin.apps.timebank.actions import applications, certificates, claims, goods, helping
from mulin.apps.timebank.actions.helping import HelpPlan
from mulin.apps.timebank.models import Application, Clearing, Help, Proof
from mulin.core.gate import SYSTEM, Grant, Viewer
from mulin.core.groups import actions as groups
from mulin.core.groups.models import Group
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from tests.pages.samples import not_a_page, page, world
from tests.pages.samples_access import as_resident
from tests.pages.samples_voice import as_office, as_worker

HOUR = timedelta(hours=1)


def _build_hours_keeper(name: str) -> Viewer:
    return Viewer(ref=f"login:{name}", name=name, grants=(Grant("hours.keep", "BG/GH/"),))


@world
def create_help_in_every_state() -> None:
    """Everything between two neighbours: asked, planned, given, to approve, credited, and held because of a circle.

    A circle is help for somebody who has recently helped the helper in turn. Its hours are held for review.
    """
    wang = Person.objects.get(name="王桂芳")
    li = Person.objects.get(name="李志强")
    planner = _build_hours_keeper("a")
    confirmer = _build_hours_keeper("b")
    approver = _build_hours_keeper("c")
    now = timezone.now()

    def record_visit(helper: Person, recipient: Person, *, days_ago: int, last_step: str) -> None:
        """Take a visit of one hour through the steps "plan", "give", "confirm" and "approve", up to the last."""
        began_at = now - timedelta(days=days_ago)
        ended_at = began_at + HOUR
        plan = HelpPlan("visit", helper, recipient, began_at, ended_at)
        session = helping.schedule_help_session(plan=plan, place_path="BG/GH/3/", by=planner, now=began_at - HOUR)
        if last_step == "plan":
            return

        session = helping.record_help_given(row=session, began=began_at, ended=ended_at, by=planner, now=ended_at)
        if last_step == "give":
            return

        session = helping.confirm_help(row=session, by=confirmer, now=ended_at)
        if last_step == "confirm":
            return

        claims.approve_help(row=session, by=approver, now=ended_at)

    record_visit(wang, li, days_ago=5, last_step="approve")
    record_visit(wang, li, days_ago=4, last_step="confirm")
    record_visit(wang, li, days_ago=3, last_step="give")
    record_visit(wang, li, days_ago=2, last_step="plan")
    record_visit(li, wang, days_ago=1, last_step="approve")  # closes the circle

    # The help above is up to five days old, so in the first days of January it falls into last year.
    day_of_year = now.timetuple().tm_yday
    year = now.year - 1 if day_of_year < 6 else now.year
    certificates.issue_hours_certificate(person=wang, year=year, by=planner, now=now)

    helping.request_or_offer_help(
        person=wang, service="clinic", words="星期三上午", is_offer=False, by=planner, now=now
    )
    for kind, recipient, relation in (("grant", None, ""), ("gift", li, "child")):
        application_fields = {"person": wang, "kind": kind, "to": recipient, "relation": relation, "words": "腿脚不便"}
        applications.create_card_application(**application_fields, minutes=30, by=confirmer, now=now)
    helping.request_or_offer_help(person=li, service="repairs", words="", is_offer=True, by=planner, now=now)


def name_help_in_state(state: str) -> Callable[[], Mapping[str, Any]]:
    return lambda: {"uuid": Help.objects.filter(state=state).order_by("pk")[0].uuid}


def name_wang() -> Mapping[str, Any]:
    return {"uuid": Person.objects.get(name="王桂芳").uuid}


def name_application() -> Mapping[str, Any]:
    return {"uuid": Application.objects.order_by("pk")[0].uuid}


@world
def create_team() -> None:
    community = Place.objects.get(path="BG/GH/")
    now = timezone.now()
    team_group = groups.create_group(key="GH:team", kind="team", name="桂花义工队", place=community, by=SYSTEM, now=now)
    groups.add_group_member(group=team_group, person=Person.objects.get(name="王桂芳"), by=SYSTEM, now=now)


@world
def create_clearing() -> None:
    lines = {"BG/GH/": 90, "BG/YX/": -90}
    clearing = Clearing.objects.create(lines=canon.to_canonical_json(lines), drawn_by="a", drawn_at=timezone.now())
    for place in Place.objects.filter(path__in=lines):
        clearing.signatures.create(place=place)


@world
def create_goods() -> None:
    community = Place.objects.get(path="BG/GH/")
    prices = {"大米 5 公斤": 300, "毛巾": 30}
    goods.offer_goods(
        community=community, prices=prices, source="居民代表会议", by=_build_hours_keeper("a"), now=timezone.now()
    )


def name_team() -> Mapping[str, Any]:
    return {"uuid": Group.objects.get(key="GH:team").uuid}


def name_proof() -> Mapping[str, Any]:
    return {"uuid": Proof.objects.get().uuid}


page("timebank:bank")
page("timebank:proof")
page("timebank:proof", query="?number=MGSW-HEM3-20E7", status=422)
not_a_page("timebank:proof_pdf", "a PDF")
page("timebank:rules", sign_in=as_office, desk=True)
page("timebank:teams", sign_in=as_office, desk=True)
page("timebank:team", name_team, sign_in=as_office, desk=True)
page("timebank:mine", sign_in=as_resident)
page("my-year", sign_in=as_resident)
for what in ("donate", "gift", "grant", "redeem"):
    page("timebank:use", lambda what=what: {"what": what}, query=f"?{what}", sign_in=as_resident)
not_a_page("timebank:card_door", "leads on")
page("timebank:own_help", name_help_in_state("planned"), sign_in=as_resident)
page("timebank:own_help", name_help_in_state("asked"), query="?asked", sign_in=as_resident)
not_a_page("timebank:mine_pdf", "a PDF")
page("timebank:desk", sign_in=as_worker, desk=True)
page("timebank:desk", query="?do=sheet", sign_in=as_worker, desk=True)
page("timebank:desk", query="?state=asked", sign_in=as_worker, desk=True)
page("timebank:plan", sign_in=as_worker, desk=True)
page("timebank:report", sign_in=as_worker, desk=True)
page("timebank:find", sign_in=as_worker, desk=True)
page("timebank:account", name_wang, sign_in=as_worker, desk=True)
page("timebank:account", name_wang, query="?do=goods", sign_in=as_worker, desk=True)
page("timebank:find", query="?do=balances", sign_in=as_worker, desk=True)
page("timebank:goods", sign_in=as_worker, desk=True)
page("timebank:goods", query="?do=offer", sign_in=as_worker, desk=True)
for what in ("donate", "gift", "writeoff", "close"):
    page(
        "timebank:use_desk",
        lambda what=what: name_wang() | {"what": what},
        query=f"?{what}",
        sign_in=as_worker,
        desk=True,
    )
page("timebank:applications", sign_in=as_worker, desk=True)
page("timebank:application", name_application, sign_in=as_worker, desk=True)
page("timebank:clearings", sign_in=as_office, desk=True)
for name in ("bank_pdf", "card_pdf", "team_pdf", "clearing_pdf"):
    not_a_page(f"timebank:{name}", "a PDF")
not_a_page("my-year-pdf", "a PDF")
not_a_page("year-for-her", "a PDF")
not_a_page("timebank:account_pdf", "a PDF")
not_a_page("timebank:slip_pdf", "a PDF")
for state in ("asked", "planned", "given", "confirmed", "held", "credited"):
    page("timebank:help", name_help_in_state(state), query=f"?{state}", sign_in=as_worker, desk=True)
page("timebank:help", name_help_in_state("planned"), query="?do=given", sign_in=as_worker, desk=True)
page("timebank:rules", query="?do=choose", sign_in=as_office, desk=True)
page("timebank:clearing", lambda: {"uuid": Clearing.objects.get().uuid}, sign_in=as_office, desk=True)
