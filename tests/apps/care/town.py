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


def person(world: World, name: str, building: str = "3", community: str = "GH") -> Person:
    """Somebody behind a door of her own."""
    home = getattr(world, community.lower())
    house, _new = Place.objects.get_or_create(
        path=f"{home.path}{building}/",
        defaults={"kind": Kind.BUILDING, "code": building, "parent": home, "name": building, "name_key": building},
    )
    number = str(300 + Person.objects.count())
    door = Place.objects.create(
        kind=Kind.DOOR, code=number, parent=house, path=f"{house.path}{number}/", name=number, name_key=number
    )
    row = Person.objects.create(
        name=name,
        name_key=build_name_key(name),
        household=Household.objects.create(door=door),
        place=door,
        place_path=door.path,
        phone=f"000000{number}",
        birth_year=1945,
        added_at=NOON,
    )
    search.index_people([row])
    return row


def needs(who: Person, by: Viewer, *, risk: int = 2, **more: object) -> None:
    """She needs somebody to talk to."""
    facts = {"needs": ["company"], "risk": risk, "every": 7, "expires_on": date(2026, 8, 1), **more}
    record_assessment(person=who, said=AssessmentInput(**facts), wording=YES, by=by, now=NOON)  # type: ignore[arg-type]


def helps(who: Person, by: Viewer, **more: object) -> Helper:
    """She helps one household."""
    facts = {"kind": "party", "trained_until": date(2099, 12, 31), "skills": ["company"], **more}
    return enlist_helper(person=who, said=HelperOffer(**facts), by=by, now=NOON)  # type: ignore[arg-type]


def paired(world: World, *, path: str = "BG/GH/") -> list[Pair]:
    """Everybody the proposal finds somebody for, all of them willing."""
    run = pairing.create_pairing_run(path=path, by=world.worker, now=NOON)
    for pair in pairing.adopt_pairing_run(run=run, by=world.worker, now=NOON):
        for side in (pairing.HELPER, pairing.HOME):
            pairing.answer_proposed_pair(pair=pair, side=side, yes=True, by=world.worker, now=NOON)
    return list(Pair.objects.filter(state=Pair.State.ACTIVE).order_by("pk"))


def by_card(person: Person) -> Client:
    issued = access.issue_neighbour_card(person, by=SYSTEM, now=NOON)
    client = Client()
    assert client.post("/card/", {"number": issued.card.number, "pin": issued.pin}).status_code == 302
    return client


def seen_by(who: Person) -> Viewer:
    """She, signed in with her card."""
    return Viewer(ref=f"login:{who.uuid}", name=who.name, person=str(who.uuid))


def arranged(pair: Pair, by: Viewer, days: int = 1) -> Visit:
    """An hour's visit, so many days from now."""
    return visits.plan_visit(pair=pair, starts_at=later(days=days), minutes=60, service="company", by=by, now=NOON)


def visited(pair: Pair, by: Viewer, outcome: str = "well", days: int = 1) -> Visit:
    """Arranged by a worker; the helper scanned in and out."""
    row = arranged(pair, by, days)
    helper = seen_by(pair.helper.person)
    visits.begin_visit(visit=row, how="code", by=helper, now=row.starts_at)
    return visits.end_visit(visit=row, outcome=outcome, by=helper, now=row.starts_at + timedelta(hours=1))


def news(who: Person) -> str:
    """All that she is still to be told."""
    return " ".join(Notification.objects.filter(person=who, done_at=None).values_list("text", flat=True))


def tasks(viewer: Viewer, kind: str, now: datetime = NOON) -> list[records_tasks.Task]:
    """The lines of one kind on Today."""
    return records_tasks.list_open_tasks(viewer, now=now, only=kind)
