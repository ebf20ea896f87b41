"""The tour's stops open the right pages, and tampering with the register is detected."""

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


@pytest.fixture
def visitor(demo: build.DemoInfo, settings: object) -> Client:
    settings.MULIN_MODE = "demo"
    return Client()


@pytest.mark.parametrize(("language", "code"), [("en", "en"), ("zh-CN", "zh")])
def test_tour_has_six_stops_with_a_picture_and_a_button(visitor: Client, language: str, code: str) -> None:
    page = lxml.html.fromstring(visitor.get("/tour/", headers={"accept-language": language}).text)

    stops = ["report", "day", "table", "log", "form", "overview"]
    assert page.xpath("//li[@class='stop']//button/@value") == stops
    pictures = [f"demo/tour/{stop}.{code}.png" for stop in stops]
    assert page.xpath("//li[@class='stop']/img/@src") == [f"/static/{picture}" for picture in pictures]
    assert [picture for picture in pictures if not finders.find(picture)] == []


def test_tour_in_english_is_short_and_has_no_chinese(visitor: Client) -> None:
    page = lxml.html.fromstring(visitor.get("/tour/", headers={"accept-language": "en"}).text)

    text = page.xpath("//main")[0].text_content()
    assert 100 < len(text.split()) <= 250
    assert not re.search("[\u3400-\u9fff]", text)


@pytest.mark.parametrize(
    ("stop", "path"), [("report", "/slip/GH-"), ("day", "/desk/"), ("log", "/desk/worklog/"), ("overview", "/office/")]
)
def test_stop_opens_its_page_signed_in(visitor: Client, stop: str, path: str) -> None:
    response = visitor.post("/tour/", {"stop": stop})

    assert response["Location"].startswith(path)
    assert visitor.get(response["Location"]).status_code == 200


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


@pytest.mark.parametrize("path", ["/tour/", "/tour/fill/"])
def test_form_is_filled_from_the_resident_records_with_two_presses(visitor: Client, path: str) -> None:
    desk = Desk(visitor)
    page = desk.follow(visitor.post(path, {"stop": "form"}))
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
