"""Finding the person a worker means from a typed name, door, phone or card number."""

from __future__ import annotations

import re
from datetime import timedelta
from typing import Any

import pytest
from django.test import Client
from django.utils import timezone

from mulin.apps.timebank.models import Help
from mulin.apps.voice.models import Voice
from mulin.core.access.actions import issue_neighbour_card, revoke_card
from mulin.core.access.models import Card
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.people.forms.person_field import PersonField, resolve_person_field
from mulin.core.people.matching.resolver import Scope
from mulin.core.people.matching.typed_person import resolve_typed_person
from mulin.core.people.models import Person
from mulin.core.refusals import Refusal
from tests.browsers import signed_in
from tests.core.people.test_person_field import build_sent_form
from tests.world import NOON, World, build_world

# A lookup returns the people that it found, and whether the match is certain.
CERTAIN = True
UNCERTAIN = False


@pytest.fixture
def world(db: None) -> World:
    return build_world()


@pytest.fixture
def worker(world: World) -> Client:
    return signed_in("gh-worker", "worker", world.gh)


def look_up(text: str, viewer: Viewer, door: str = "") -> tuple[list[Person], bool]:
    resolution = resolve_typed_person(text, Scope(viewer), on=NOON.date(), door=door)
    return list(resolution.candidates), resolution.is_certain


def create_namesake(world: World) -> Person:
    door = world.li.place
    return Person.objects.create(name="王桂芳", name_key="王桂芳", place=door, place_path=door.path, added_at=NOON)


def issue_and_scan_card(person: Person) -> str:
    """Issue a card and return what a scanner types when it reads the card's code."""
    token = issue_neighbour_card(person, by=SYSTEM, now=NOON, pin="", key="s").token
    return f"https://street.example/card/?t={token}"


def issue_card(person: Person) -> Card:
    return issue_neighbour_card(person, by=SYSTEM, now=NOON, pin="", key="k").card


def test_person_is_found_by_name_door_card_or_phone(world: World) -> None:
    Person.objects.filter(pk=world.wang.pk).update(phone="138 0000 1234")
    card = issue_card(world.wang)

    for typed_text in ("王桂芳", "王桂芳 3-201", "3-201 王桂芳", card.number.lower(), "+86 138-0000-1234"):
        assert look_up(typed_text, world.worker) == ([world.wang], CERTAIN), typed_text

    for typed_text in ("wgf", "桂芳", "3-201"):
        assert look_up(typed_text, world.worker) == ([world.wang], UNCERTAIN), typed_text

    # The name and the door do not match, so the result is not certain.
    assert look_up("王桂芳 9-909", world.worker) == ([world.wang], UNCERTAIN)

    revoke_card(card, by=SYSTEM, now=NOON)
    Card.objects.update(number="7K3Q9XHB")
    with pytest.raises(Refusal, match="停用"):
        resolve_person_field(build_sent_form(PersonField(), "7K3Q-9XHB"), "who", world.worker)


def test_nobody_is_found_whom_the_gate_hides(world: World) -> None:
    for typed_text in ("王桂芳", "wgf", "00000001001", issue_card(world.wang).number):
        assert look_up(typed_text, world.stranger) == ([], UNCERTAIN), typed_text


def test_initials_are_certain_only_with_a_door_that_fits_one_person(world: World) -> None:
    namesake = create_namesake(world)
    assert look_up("wgf", world.worker, door="3-201") == ([world.wang], CERTAIN)
    assert look_up("wgf", world.worker) == ([world.wang, namesake], UNCERTAIN)


def build_plan_form(**overrides: str) -> dict[str, str]:
    day = (to_local_date(timezone.now()) + timedelta(days=3)).isoformat()
    return {
        "helper": "李志强",
        "served": "",
        "service": "company",
        "day": day,
        "starts": "09:00",
        "ends": "10:00",
        "key": "k",
        **overrides,
    }


def find_radio_inputs(page: str, name: str) -> list[str]:
    return re.findall(rf'<input type="radio" name="{name}"[^>]*>', page)


def test_form_asks_which_namesake_and_preselects_none(world: World, worker: Client) -> None:
    namesake = create_namesake(world)
    for _attempt in range(2):
        response = worker.post("/desk/hours/plan/", build_plan_form(served="王桂芳"))
        page = response.content.decode()
        assert response.status_code == 422
        assert len(find_radio_inputs(page, "served_is")) == 2
        assert " checked" not in "".join(find_radio_inputs(page, "served_is"))
        assert page.index('name="served"') < page.index('name="served_is"') < page.index('name="service"')

    assert not Help.objects.exists()

    form_data: dict[str, Any] = build_plan_form(served="王桂芳", served_is=str(namesake.uuid))
    response = worker.post("/desk/hours/plan/", form_data)
    assert response.status_code == 302
    assert Help.objects.get().served == namesake


def test_counter_form_accepts_initials_and_cards(world: World, worker: Client) -> None:
    common_fields = {
        "community": world.gh.path,
        "heard_on": to_local_date(timezone.now()).isoformat(),
        "channel": "counter",
    }
    by_initials = {**common_fields, "door": "3-201", "name": "wgf", "words": "灯不亮", "key": "1"}
    response = worker.post("/desk/say/", by_initials)
    assert response.status_code == 302

    by_card = {**common_fields, "door": "", "name": issue_card(world.wang).number, "words": "水压小", "key": "2"}
    response = worker.post("/desk/say/", by_card)
    assert response.status_code == 302
    assert {voice.speaker for voice in Voice.objects.all()} == {world.wang}

    by_scan = {**common_fields, "door": "", "name": issue_and_scan_card(world.wang), "words": "墙皮掉了", "key": "4"}
    response = worker.post("/desk/say/", by_scan)
    assert response.status_code == 302
    assert {voice.speaker for voice in Voice.objects.all()} == {world.wang}

    # Initials without a door are asked about.
    response = worker.post("/desk/say/", {**common_fields, "door": "", "name": "wgf", "words": "门响", "key": "3"})
    assert response.status_code == 422
    assert len(find_radio_inputs(response.content.decode(), "person")) == 2  # Wang, and "none of them"
    assert Person.objects.count() == 2  # still only Wang and Li: no resident called "wgf" was registered


def test_savings_card_search_uses_the_same_lookup(world: World, worker: Client) -> None:
    namesake = create_namesake(world)
    page = worker.get("/desk/hours/card/", {"q": "王桂芳"}).content.decode()

    assert all(f"/desk/hours/card/{person.uuid}/" in page for person in (world.wang, namesake))

    response = worker.get("/desk/hours/card/", {"q": "王桂芳 3-201"})
    assert response.headers["Location"].endswith(f"{world.wang.uuid}/")
