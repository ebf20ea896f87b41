"""A small street in which people need somebody, and others help."""

from __future__ import annotations

from datetime import date, datetime, timedelta

from django.test import Client

from mulin.apps.care.actions import pairing, visits
from mulin.apps.care.actions.assessments import AssessmentInput, HelperOffer, enlist_helper, record_assessment
from mulin.apps.care.models import Helper, Pair, Visit
from mulin.core.access import actions as access
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.notifications.models import Notification
from mulin.core.people import search
from mulin.core.people.models import Household, Person
from mulin.core.places.models import Kind, Place
from mulin.core.places.normalization import build_name_key
from mulin.core.records import tasks as records_tasks
from tests.world import NOON, World, later

YES = "我同意社区登记我需要什么帮助。"


def add_neighbour(world: World, name: str, building: str = "3", community: str = "GH") -> Person:
    """Add a resident behind a new door."""
    community_place = getattr(world, community.lower())
    building_place, _new = Place.objects.get_or_create(
        path=f"{community_place.path}{building}/",
        defaults={
            "kind": Kind.BUILDING,
            "code": building,
            "parent": community_place,
            "name": building,
            "name_key": building,
        },
    )
    number = str(300 + Person.objects.count())
    door = Place.objects.create(
        kind=Kind.DOOR,
        code=number,
        parent=building_place,
        path=f"{building_place.path}{number}/",
        name=number,
        name_key=number,
    )
    resident = Person.objects.create(
        name=name,
        name_key=build_name_key(name),
        household=Household.objects.create(door=door),
        place=door,
        place_path=door.path,
        phone=f"000000{number}",
        birth_year=1945,
        added_at=NOON,
    )
    search.index_people([resident])
    return resident


def record_need(who: Person, by: Viewer, *, risk: int = 2, **more: object) -> None:
    """Record that a resident needs somebody to talk to."""
    assessment_fields = {"needs": ["company"], "risk": risk, "every": 7, "expires_on": date(2026, 8, 1), **more}
    record_assessment(person=who, said=AssessmentInput(**assessment_fields), wording=YES, by=by, now=NOON)  # type: ignore[arg-type]


def enlist_as_helper(who: Person, by: Viewer, **more: object) -> Helper:
    """Enlist a resident as a helper, by default for one household."""
    offer_fields = {"kind": "party", "trained_until": date(2099, 12, 31), "skills": ["company"], **more}
    return enlist_helper(person=who, said=HelperOffer(**offer_fields), by=by, now=NOON)  # type: ignore[arg-type]


def pair_everybody(world: World, *, path: str = "BG/GH/") -> list[Pair]:
    """Adopt a pairing proposal, let both sides of every pair agree, and return the active pairs."""
    run = pairing.create_pairing_run(path=path, by=world.worker, now=NOON)
    for pair in pairing.adopt_pairing_run(run=run, by=world.worker, now=NOON):
        for side in (pairing.HELPER, pairing.HOME):
            pairing.answer_proposed_pair(pair=pair, side=side, yes=True, by=world.worker, now=NOON)
    return list(Pair.objects.filter(state=Pair.State.ACTIVE).order_by("pk"))


def sign_in_by_card(person: Person) -> Client:
    issued = access.issue_neighbour_card(person, by=SYSTEM, now=NOON)
    client = Client()

    response = client.post("/card/", {"number": issued.card.number, "pin": issued.pin})
    assert response.status_code == 302

    return client


def build_card_viewer(who: Person) -> Viewer:
    """Return the viewer of a resident who is signed in with a card."""
    return Viewer(ref=f"login:{who.uuid}", name=who.name, person=str(who.uuid))


def plan_hour_visit(pair: Pair, by: Viewer, days: int = 1) -> Visit:
    """Plan an hour's visit some days from now."""
    return visits.plan_visit(pair=pair, starts_at=later(days=days), minutes=60, service="company", by=by, now=NOON)


def complete_visit(pair: Pair, by: Viewer, outcome: str = "well", days: int = 1) -> Visit:
    """Plan a visit, and let the helper scan in and out."""
    visit = plan_hour_visit(pair, by, days)
    helper = build_card_viewer(pair.helper.person)
    visits.begin_visit(visit=visit, how="code", by=helper, now=visit.starts_at)
    return visits.end_visit(visit=visit, outcome=outcome, by=helper, now=visit.starts_at + timedelta(hours=1))


def read_pending_news(who: Person) -> str:
    """Return everything that a resident has yet to be told."""
    return " ".join(Notification.objects.filter(person=who, done_at=None).values_list("text", flat=True))


def list_tasks_of_kind(viewer: Viewer, kind: str, now: datetime = NOON) -> list[records_tasks.Task]:
    """List the viewer's open tasks of one type."""
    return records_tasks.list_open_tasks(viewer, now=now, only=kind)
