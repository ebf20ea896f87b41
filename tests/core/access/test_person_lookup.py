"""Who is meant, wherever a worker names somebody."""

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
from mulin.core.access.person_lookup import (
    find_people_by_card_or_initials,
    find_people_by_typed_text,
    get_person_by_typed_text,
)
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.people.models import Person
from mulin.core.refusals import Refusal
from tests.browsers import signed_in
from tests.world import NOON, World, build


@pytest.fixture
def world(db: None) -> World:
    return build()


@pytest.fixture
def worker(world: World) -> Client:
    return signed_in("gh-worker", "worker", world.gh)


def namesake(world: World) -> Person:
    door = world.li.place
    return Person.objects.create(name="王桂芳", name_key="王桂芳", place=door, place_path=door.path, added_at=NOON)


def scanned(person: Person) -> str:
    """What a scanner types when it reads the code of her card."""
    token = issue_neighbour_card(person, by=SYSTEM, now=NOON, pin="", key="s").token
    return f"https://street.example/card/?t={token}"


def card_of(person: Person) -> Card:
    return issue_neighbour_card(person, by=SYSTEM, now=NOON, pin="", key="k").card


def test_every_way_of_naming_her_leads_to_her(world: World) -> None:
    Person.objects.filter(pk=world.wang.pk).update(phone="138 0000 1234")
    card = card_of(world.wang)
    for typed in ("王桂芳", "王桂芳 3-201", "3-201 王桂芳", card.number.lower(), "+86 138-0000-1234"):
        assert find_people_by_typed_text(typed, world.worker) == ([world.wang], True), typed
        assert get_person_by_typed_text(typed, world.worker) == world.wang
    for typed in ("wgf", "桂芳", "3-201"):
        assert find_people_by_typed_text(typed, world.worker) == ([world.wang], False), typed
    assert find_people_by_typed_text("王桂芳 9-909", world.worker) == (
        [world.wang],
        False,
    )  # name and door do not match
    revoke_card(card, by=SYSTEM, now=NOON)
    with pytest.raises(Refusal, match="停用"):
        find_people_by_typed_text(card.number, world.worker)


def test_nobody_is_found_whom_the_gate_hides(world: World) -> None:
    for typed in ("王桂芳", "wgf", "00000001001", card_of(world.wang).number):
        assert find_people_by_typed_text(typed, world.stranger) == ([], False), typed


def test_letters_and_a_door_that_fit_one_person_leave_no_doubt(world: World) -> None:
    other = namesake(world)
    assert find_people_by_card_or_initials("wgf", world.worker, home=world.door) == ([world.wang], True)
    assert find_people_by_card_or_initials("wgf", world.worker, home=world.gh) == ([world.wang, other], False)
    assert find_people_by_card_or_initials("王桂芳", world.worker, home=world.gh) == ([], False)


def plan(**more: str) -> dict[str, str]:
    day = (to_local_date(timezone.now()) + timedelta(days=3)).isoformat()
    return {
        "helper": "李志强",
        "served": "",
        "service": "company",
        "day": day,
        "starts": "09:00",
        "ends": "10:00",
        "key": "k",
        **more,
    }


def radios(page: str, name: str) -> list[str]:
    return re.findall(rf'<input type="radio" name="{name}"[^>]*>', page)


def test_a_form_asks_and_enter_alone_answers_nothing(world: World, worker: Client) -> None:
    other = namesake(world)
    for _enter in range(2):
        asked = worker.post("/desk/hours/plan/", plan(served="王桂芳"))
        page = asked.content.decode()
        assert asked.status_code == 422
        assert len(radios(page, "served_is")) == 2
        assert " checked" not in "".join(radios(page, "served_is"))
        assert page.index('name="served"') < page.index('name="served_is"') < page.index('name="service"')
    assert not Help.objects.exists()
    sent: dict[str, Any] = plan(served="王桂芳", served_is=str(other.uuid))
    assert worker.post("/desk/hours/plan/", sent).status_code == 302
    assert Help.objects.get().served == other


def test_the_counter_takes_letters_and_cards(world: World, worker: Client) -> None:
    line = {"community": world.gh.path, "heard_on": to_local_date(timezone.now()).isoformat(), "channel": "counter"}
    spoken = {**line, "door": "3-201", "name": "wgf", "words": "灯不亮", "key": "1"}
    assert worker.post("/desk/say/", spoken).status_code == 302
    by_card = {**line, "door": "", "name": card_of(world.wang).number, "words": "水压小", "key": "2"}
    assert worker.post("/desk/say/", by_card).status_code == 302
    assert {voice.speaker for voice in Voice.objects.all()} == {world.wang}
    read = {**line, "door": "", "name": scanned(world.wang), "words": "墙皮掉了", "key": "4"}
    assert worker.post("/desk/say/", read).status_code == 302
    assert {voice.speaker for voice in Voice.objects.all()} == {world.wang}
    asked = worker.post("/desk/say/", {**line, "door": "", "name": "wgf", "words": "门响", "key": "3"})
    assert (asked.status_code, len(radios(asked.content.decode(), "person"))) == (422, 2)
    assert Person.objects.count() == 2


def test_a_savings_card_is_found_the_same_way(world: World, worker: Client) -> None:
    other = namesake(world)
    page = worker.get("/desk/hours/card/", {"q": "王桂芳"}).content.decode()
    assert all(f"/desk/hours/card/{one.uuid}/" in page for one in (world.wang, other))
    assert worker.get("/desk/hours/card/", {"q": "王桂芳 3-201"}).headers["Location"].endswith(f"{world.wang.uuid}/")
