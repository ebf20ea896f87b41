"""Who reads English finds units and places by their English names: on pages, in sentences, in answers and tables."""

from __future__ import annotations

import csv
import io
import re

import pytest
from django.core.cache import cache
from django.test import Client
from django.utils.translation import override

from mulin.apps.voice.queries.timeline import build_thread_history
from mulin.core.gate import SYSTEM
from mulin.core.groups.actions import update_group
from mulin.core.places.actions import rename_place
from mulin.core.records.models import Entry, Thread
from mulin.core.records.writing import parse_entry_rows
from tests.browsers import signed_in
from tests.pages.samples import WORLD
from tests.portal.api.sample_data import create_matter
from tests.world import NOON, World

UNIT = "桂花新村物业"
UNIT_EN = "Guihua Property"
PLACE_EN = "Guihua Community"
ROLES = {"gh-worker": "worker", "office-1": "office"}


@pytest.fixture
def number(world: World) -> str:
    cache.clear()
    update_group(group=world.property, name=UNIT, name_en=UNIT_EN, by=SYSTEM, now=NOON)
    rename_place(place=world.gh, name=world.gh.name, name_en=PLACE_EN, by=SYSTEM, now=NOON)
    return create_matter(world, "楼道灯")


def switch_to_english(client: Client) -> Client:
    client.cookies["language"] = "en"
    return client


def test_history_is_shown_in_english_but_hashed_in_chinese(number: str) -> None:
    thread = Thread.objects.get(number=number)
    with override("en"):
        assert any(UNIT_EN in line.what for line in build_thread_history(thread))
        assert not any(UNIT in line.what + line.who for line in build_thread_history(thread))
    assert any(UNIT in line.what for line in build_thread_history(thread))

    entries = parse_entry_rows(Entry.objects.filter(thread=thread))
    asked_entry = next(entry for entry in entries if entry.verb == "asked")
    assert asked_entry.payload["to_name"] == UNIT


@pytest.mark.django_db
@pytest.mark.full
def test_what_is_done_in_english_is_hashed_in_chinese() -> None:
    # `WORLD` holds the functions that create the sample rows for the page tests, in all apps. Running them in English
    # writes entries of many kinds; the three verbs below only prove that they did.
    with override("en"):
        for make in WORLD:
            make()
    payloads = dict(Entry.objects.values_list("verb", "payload"))

    assert {"asked", "recategorised", "delivered"} <= set(payloads)

    payload_text = " ".join(payloads.values())
    payload_text = re.sub(r'"title_en":"[^"]*"', "", payload_text)  # a procedure has both titles, whoever asks
    english_words = re.findall(r"\b[A-Z][a-z]+\b", payload_text)
    assert not english_words


@pytest.mark.parametrize(
    ("username", "address"),
    [
        (None, "/t/{number}/"),
        (None, "/t/{number}/large/"),
        (None, "/rates/?by=unit"),
        (None, "/register/"),
        ("gh-worker", "/desk/matters/"),
        ("gh-worker", "/desk/matter/{number}/"),
        ("gh-worker", "/desk/groups/"),
        ("office-1", "/office/"),
        ("office-1", "/desk/routes/"),
    ],
)
def test_english_pages_show_no_chinese_name_of_the_unit_or_place(
    world: World, number: str, username: str | None, address: str
) -> None:
    if username:
        place = world.gh if username == "gh-worker" else world.street
        browser = signed_in(username, ROLES[username], place)
    else:
        browser = Client()

    page = switch_to_english(browser).get(address.format(number=number))
    text = page.content.decode()

    assert page.status_code == 200
    assert not re.findall(f"{UNIT}|{world.gh.name}", text)


def test_csv_export_has_both_names(world: World, number: str) -> None:
    browser = switch_to_english(signed_in("gh-worker", "worker", world.gh))
    text = b"".join(browser.get("/desk/matters.csv")).decode("utf-8-sig")
    [row] = csv.DictReader(io.StringIO(text))

    assert row["number"] == number
    assert (row["holder"], row["holder_en"]) == (UNIT, UNIT_EN)
    assert (row["place_name"], row["place_name_en"]) == (world.gh.name, PLACE_EN)


def test_api_has_both_names(number: str) -> None:
    api_matter = Client().get(f"/api/v1/matters/{number}").json()
    assert (api_matter["holder"], api_matter["holder_en"]) == (UNIT, UNIT_EN)
    assert api_matter["place_name_en"] == PLACE_EN
    assert api_matter["promises"][0]["owner_en"] == UNIT_EN
