"""The tour shows real records, and its tampering is caught."""

from __future__ import annotations

import re

import pytest
from django.test import Client
from django.urls import reverse

from mulin.core.records.models import Chain, Entry
from mulin.demo import build, tamper
from mulin.demo.context import get_story_reference_number
from mulin.demo.stories import get_tour_story
from tests.apps.sheets.form_filling import Desk, read_rows
from tests.markup import compact_markup


@pytest.fixture
def visitor(demo: build.DemoInfo, settings: object) -> Client:
    settings.MULIN_MODE = "demo"
    return Client()


def test_every_panel_tells_its_record_in_both_languages(visitor: Client) -> None:
    answer = visitor.get("/tour/")
    assert answer.status_code == 200
    told = answer.content.decode()
    story = get_tour_story()
    assert story.first.words.strip() in told
    for step in story.steps:
        shown = ("text", "text_en", "what", "what_en", "comment", "comment_en")
        if (step.do, step.text()[:2]) in {("progress", "灯座"), ("promise", "")}:
            continue  # the second promise and the first report are left to the page of the matter
        for name in shown:
            assert step.text(name).replace("'", "&#x27;") in told, (step.do, name)
    assert told.count('<li class="scene') == 9
    assert "19:42 起不足法定人数：应到 21，在场 13" in told
    assert "No quorum since 19:42" in told


def test_its_links_lead_somewhere(visitor: Client) -> None:
    told = visitor.get("/tour/").content.decode()
    main = told[told.index('<main id="main"') : told.index("</main>")]
    links = set(re.findall(r'(?:href|src)="(/[^"#]*)"', main))
    assert len(links) >= 8
    for link in sorted(links):
        assert visitor.get(link.replace("&amp;", "&")).status_code == 200, link


def test_the_slip_it_shows_opens(visitor: Client) -> None:
    told = visitor.get("/tour/").content.decode()
    number = get_story_reference_number("flagship")
    found = re.search(r'tourslip__secret">([0-9A-Z-]+)<', told)
    assert found is not None
    answer = visitor.post("/slip/", {"number": number, "secret": found[1]})
    assert answer.status_code == 302
    assert answer["Location"] == reverse("voice:slip", args=[number])


def test_the_button_shows_red_for_the_copies_and_green_for_the_original(visitor: Client) -> None:
    before = list(Entry.objects.order_by("seq").values_list("hash", "payload"))
    told = visitor.post("/tour/tamper/").content.decode()
    assert re.findall(r"verdict--(\w+)", told) == ["good", "bad", "bad"]
    assert list(Entry.objects.order_by("seq").values_list("hash", "payload")) == before


def test_a_clumsy_change_breaks_the_chain_and_a_clever_one_the_printed_code(demo: build.DemoInfo) -> None:
    found = tamper.simulate_tampering(
        get_story_reference_number("flagship"), verb="promised", field="what", word="焊上", other="绑好"
    )
    assert found is not None
    assert found.original.whole
    assert found.original.code == found.day.code
    assert found.clumsy.broken_at == found.seq
    assert found.clever.broken_at is None
    assert found.clever.code != found.day.code
    assert not found.clever.whole
    assert "绑好" in found.after
    assert found.entries <= Chain.objects.get(name="register").seq


def test_a_change_that_changes_nothing_is_not_caught(demo: build.DemoInfo) -> None:
    found = tamper.simulate_tampering(
        get_story_reference_number("flagship"), verb="promised", field="what", word="焊上", other="焊上"
    )
    assert found is not None
    assert found.clumsy.whole
    assert found.clever.whole


def test_a_word_that_is_not_there_cannot_be_changed(demo: build.DemoInfo) -> None:
    assert (
        tamper.simulate_tampering(
            get_story_reference_number("flagship"), verb="promised", field="what", word="没有", other="有"
        )
        is None
    )


def test_its_form_is_filled_from_the_roll_with_two_presses(visitor: Client) -> None:
    told = visitor.get("/tour/").text
    count = int(re.search(r"finds the (\d+) residents", compact_markup(told))[1])
    assert not re.search(r"\d{17}[\dX]", told)
    desk = Desk(visitor)
    assert "和上次比" in desk.follow(visitor.post("/tour/fill/"))
    rows = read_rows(desk.press("下载填好的表").content, 4)[:-1]
    assert len(rows) == count > 3
    assert f"<td>{rows[0].split()[1]}</td>" in told
    assert visitor.get("/desk/sheets/").text.count("再填一次") == 3
