"""The tour leads from stop to stop in the right roles, and tampering with the register is detected."""

from __future__ import annotations

import re

import lxml.html
import pytest
from django.contrib.staticfiles import finders
from django.db import transaction
from django.test import Client

from mulin.apps.rounds.models import Table
from mulin.core.people.models import Person
from mulin.core.records.models import Chain, Entry
from mulin.demo import build, tamper
from mulin.demo.context import get_story_reference_number
from tests.apps.sheets.form_filling import Desk, read_rows
from tests.browsing import Page

CHINESE = "[\u3400-\u9fff]+"
# What each stop's page shows in English; its caption tells the same.
SHOWN_AT_STOP = {
    "remark": "I am an old Party member here",
    "talk": "It cannot be decided here",
    "vote": "19 for, 1 against, 1 abstained",
    "plan": "Sub-district office has put it in the plan",
    "judge": "Is it solved?",
    "helper": "Neighbours I help",
    "circle": "Within a ten-minute walk",
    "table": "Meals for older people.xlsx",
    "newspaper": "Newspaper",
    "tamper": "Change and verify",
}


@pytest.fixture
def visitor(demo: build.DemoInfo, settings: object) -> Client:
    settings.MULIN_MODE = "demo"
    return Client()


@pytest.fixture
def english_visitor(visitor: Client) -> Client:
    visitor.get("/language/en/")
    return visitor


def read_bar(page: Page) -> str:
    return " ".join(" ".join(page.tree.xpath("//aside[contains(@class, 'tour-bar')]//text()")).split())


def follow_bar(page: Page, direction: str) -> Page:
    (address,) = page.tree.xpath("//aside//a[@rel=$direction]/@href", direction=direction)
    return page.open(address)


@pytest.mark.parametrize(("language", "code"), [("en", "en"), ("zh-CN", "zh")])
def test_every_stop_has_a_picture_and_a_button(visitor: Client, language: str, code: str) -> None:
    page = lxml.html.fromstring(visitor.get("/tour/", headers={"accept-language": language}).text)

    assert page.xpath("//li[@class='stop']//button/@value") == list(SHOWN_AT_STOP)
    pictures = [f"demo/tour/{stop}.{code}.png" for stop in SHOWN_AT_STOP]
    assert page.xpath("//li[@class='stop']/img/@src") == [f"/static/{picture}" for picture in pictures]
    assert [picture for picture in pictures if not finders.find(picture)] == []


def test_next_leads_through_every_stop_and_back_leads_home(english_visitor: Client) -> None:
    page = Page(english_visitor, "/tour/", {"stop": "remark"})
    addresses = []
    for number, (stop, shown) in enumerate(SHOWN_AT_STOP.items(), 1):
        if number > 1:
            page = follow_bar(page, "next")
        assert (page.status, page.url.partition("?")[2]) == (200, f"tour={stop}")
        assert read_bar(page).startswith(f"Stop {number} of 10")
        assert shown in page.text
        addresses.append(page.url)

    for address in reversed(addresses[:-1]):
        page = follow_bar(page, "prev")
        assert (page.status, page.url) == (200, address)
    assert follow_bar(page, "prev").url == "/tour/"


@pytest.mark.parametrize("stop", [stop for stop in SHOWN_AT_STOP if stop != "table"])
def test_an_english_reader_meets_no_chinese(english_visitor: Client, stop: str) -> None:
    page = Page(english_visitor, "/tour/", {"stop": stop})

    assert re.findall(CHINESE, page.text + read_bar(page)) == []


def test_the_excel_file_is_said_to_be_chinese(english_visitor: Client) -> None:
    page = Page(english_visitor, "/tour/", {"stop": "table"})

    assert "The file is in Chinese" in read_bar(page)
    assert "Name Address How served Meals a week First meal" in page.text


def test_the_browsers_history_brings_back_a_stops_role(visitor: Client) -> None:
    remark = Page(visitor, "/tour/", {"stop": "remark"})
    assert "no-store" in remark.response["Cache-Control"]
    follow_bar(remark, "next")  # signs the secretary out

    again = Page(visitor, remark.url)

    assert (again.status, again.url) == (200, remark.url)
    assert "导览第 1 站" in read_bar(again)


def test_next_pressed_twice_moves_one_stop(visitor: Client) -> None:
    circle = Page(visitor, "/tour/", {"stop": "circle"})

    addresses = [follow_bar(circle, "next").url for _press in range(2)]

    assert addresses == ["/tour/table/?tour=table", "/tour/table/?tour=table"]


def test_only_a_token_begins_the_tour_and_a_second_press_is_not_refused(visitor: Client) -> None:
    browser = Client(enforce_csrf_checks=True)
    assert browser.post("/tour/", {"stop": "remark"}).status_code == 403

    (token,) = Page(browser, "/tour/").tree.xpath("//main//input[@name='csrfmiddlewaretoken']/@value")
    pages = [Page(browser, "/tour/", {"stop": "remark", "csrfmiddlewaretoken": token}) for _press in range(2)]

    assert [(page.status, page.url.partition("?")[2]) for page in pages] == [(200, "tour=remark")] * 2


def test_another_page_offers_the_way_back_to_the_stop(visitor: Client) -> None:
    vote = Page(visitor, "/tour/", {"stop": "vote"})
    elsewhere = vote.follow("查看相关事项")

    assert "回到本站：第二次会议，表决通过" in read_bar(elsewhere)
    assert "19 票" not in read_bar(elsewhere)
    assert elsewhere.open(elsewhere.tree.xpath("//aside//a/@href")[0]).url == vote.url


def test_a_printout_has_no_bar(visitor: Client) -> None:
    printout = Page(visitor, "/tour/", {"stop": "vote"}).follow("打印结果")

    assert (printout.status, read_bar(printout)) == (200, "")


def test_only_the_visitor_on_the_tour_sees_the_bar(visitor: Client) -> None:
    Page(visitor, "/tour/", {"stop": "vote"})

    bars = [read_bar(Page(client, "/")) for client in (visitor, Client(), visitor)]

    assert [bool(bar) for bar in bars] == [True, False, True]


def test_after_leaving_the_tour_its_addresses_sign_nobody_in(visitor: Client) -> None:
    remark = Page(visitor, "/tour/", {"stop": "remark"})
    last_stop = remark.open("/tour/?tour=tamper")
    assert follow_bar(last_stop, "next").url == "/demo/"

    assert read_bar(Page(visitor, "/")) == ""
    assert Page(visitor, "/tour/?tour=remark").url == "/tour/?tour=remark"
    assert Page(visitor, remark.url).url.startswith("/in/")


@pytest.mark.parametrize("mode", ["test", "production"])
def test_outside_the_demo_the_cookie_does_nothing(demo: build.DemoInfo, settings: object, mode: str) -> None:
    settings.MULIN_MODE = mode
    client = Client()
    client.cookies["tour"] = "vote"

    page = Page(client, "/meetings/?tour=remark")

    assert (page.status, page.url, read_bar(page)) == (200, "/meetings/?tour=remark", "")


def test_unknown_stop_is_not_found(visitor: Client) -> None:
    response = visitor.post("/tour/", {"stop": "steward"})
    assert response.status_code == 404


def test_tampering_page_marks_the_original_good_and_the_copies_bad(visitor: Client) -> None:
    entries_before = list(Entry.objects.order_by("seq").values_list("hash", "payload"))
    page = visitor.post("/tour/tamper/").content.decode()

    assert re.findall(r"verdict--(\w+)", page) == ["good", "bad", "bad"]
    assert list(Entry.objects.order_by("seq").values_list("hash", "payload")) == entries_before


def test_a_clumsy_change_breaks_the_chain_and_a_clever_one_the_printed_code(demo: build.DemoInfo) -> None:
    """The register is a chain of hashed entries, and each day's check code is printed on paper.

    `simulate_tampering` replaces `word` by `other` in the entry number `seq`, in a copy of the register. The plain
    forgery leaves the hashes as they are, and the rehashed one computes them anew. Each result has the `code` computed
    from that copy, while `day.code` is the printed code of the last sealed day.
    """
    tampering = tamper.simulate_tampering(
        get_story_reference_number("flagship"), verb="promised", field="what", word="焊上", other="绑好"
    )

    assert tampering is not None
    assert tampering.original.is_intact
    assert tampering.original.code == tampering.day.code
    assert tampering.plain_forgery.broken_at == tampering.seq
    assert tampering.rehashed_forgery.broken_at is None
    assert tampering.rehashed_forgery.code != tampering.day.code
    assert not tampering.rehashed_forgery.is_intact
    assert "绑好" in tampering.after  # the entry's text after the change
    # `entries` counts the copied entries. They end with the last sealed day, so the register may have more.
    assert tampering.entries <= Chain.objects.get(name="register").seq


def test_a_change_that_changes_nothing_is_not_caught(demo: build.DemoInfo) -> None:
    tampering = tamper.simulate_tampering(
        get_story_reference_number("flagship"), verb="promised", field="what", word="焊上", other="焊上"
    )

    assert tampering is not None
    assert tampering.plain_forgery.is_intact
    assert tampering.rehashed_forgery.is_intact


def test_a_word_that_is_not_there_cannot_be_changed(demo: build.DemoInfo) -> None:
    tampering = tamper.simulate_tampering(
        get_story_reference_number("flagship"), verb="promised", field="what", word="没有", other="有"
    )

    assert tampering is None


def test_form_is_filled_from_the_resident_records_with_two_presses(visitor: Client) -> None:
    desk = Desk(visitor)
    page = desk.follow(visitor.post("/tour/fill/"))
    assert "与上次对比" in page

    filled_file = desk.press("确认并下载").content
    # The form is a list of old-age allowances. Its title and headings take three rows, and its last row is the total.
    *rows, _total_row = read_rows(filled_file, first=4)

    assert len(rows) > 3
    _serial_number, name, *_other_cells = rows[0].split()
    assert Person.objects.filter(name=name, place_path__contains="/GH/").exists()
    # The demo has four saved forms, one of them sent down, and each offers to be filled in again.
    assert visitor.get("/desk/sheets/").text.count("再次填写") == 4


def test_her_excel_file_becomes_a_table_with_two_presses(visitor: Client) -> None:
    spreadsheet = Page(visitor, "/tour/", {"stop": "table"})
    assert "老年助餐登记.xlsx" in spreadsheet.text

    with transaction.atomic():
        preview = spreadsheet.press("导入这份表格")
        table_page = preview.press("创建登记表")

        table = Table.objects.get(title="老年助餐登记")
        counted_page = table_page.open(f"?by={table.columns[0].key}")
        column_titles = [column.title for column in table.columns]
        matched_count = table.rows.filter(person__place_path__contains="/GH/").count()
        unmatched_names = [row.typed_name for row in table.rows.filter(person=None)]
        transaction.set_rollback(True)  # the other tests share this demo

    assert column_titles == ["就餐方式", "每周餐数", "起餐日期"]
    assert matched_count == 7
    assert unmatched_names == ["邱凤仙"]
    assert "堂食 4" in counted_page.text


def test_the_excel_file_names_no_resident_to_a_passer_by(visitor: Client) -> None:
    response = visitor.get("/tour/table/")
    assert response["Location"] == "/tour/"
