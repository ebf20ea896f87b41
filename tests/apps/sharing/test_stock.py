"""Labels, the catalogue, boxes and stocktaking, on both sides of each figure.

`town` has two stations, `city` and `village`; `add_item` puts a copy in the first unless it is given another.
`town.how` holds the `by` and `now` of a staff member's action, and its clock stands still until it is set.
`town.due_days` returns the deadlines of the staff's open tasks of one kind.
"""

from __future__ import annotations

import pytest

from mulin.apps.sharing.actions import boxes, stocktaking
from mulin.apps.sharing.imports.columns import BOOKS
from mulin.apps.sharing.models import Box, Copy
from mulin.apps.sharing.queries import catalogue
from mulin.apps.sharing.queries import stocktaking as stocktaking_queries
from mulin.core.gate import SYSTEM
from mulin.core.imports.lists import import_list
from mulin.core.imports.registry import IMPORT_TYPES
from mulin.core.publications.news import NewsPeriod
from mulin.core.spreadsheet import read_spreadsheet
from mulin.core.spreadsheet.fields import guess_column_mapping
from tests.apps.sharing.station_setup import Town
from tests.boundary_values import moment, refusal_of
from tests.news_stories import list_stories


@pytest.fixture
def town(town: Town) -> Town:
    return town.set_clock("2027-03-01 07:00")


def list_box_titles(box: Box) -> list[str]:
    return sorted(box.copies.values_list("item__title", flat=True))


def test_each_station_numbers_its_labels_from_one_without_gaps(town: Town) -> None:
    town.add_item("老街", count=2)
    town.add_item("有条码的", barcode="TS001")
    town.add_item("渡口")
    town.add_item("渡口", town.village)
    codes = list(Copy.objects.order_by("pk").values_list("barcode", flat=True))

    # A label is the station's number, a serial of six digits and a check digit.
    assert codes == ["1010000011", "1010000028", "TS001", "1010000035", "1020000018"]


def test_one_to_200_copies_are_listed_at_once_and_a_barcode_is_for_one(town: Town) -> None:
    refused_counts = [count for count in (0, 1, 200, 201) if refusal_of(town.add_item, "老街", count=count)]

    assert refused_counts == [0, 201]
    assert Copy.objects.count() == 1 + 200
    assert "一个条码只能对应一件" in refusal_of(town.add_item, "渡口", barcode="TS001", count=2)


def test_a_main_class_ends_where_the_next_begins(town: Town) -> None:
    for call_number in ("J", "I25", "H9", "I247.5/12", "I", "I247.5/9"):
        town.add_item(call_number, call_number=call_number)
    assert [item.title for item in catalogue.search_catalogue(letter="I")] == ["I", "I247.5/9", "I247.5/12", "I25"]


def test_the_newspaper_counts_the_new_books_of_its_time_and_names_the_latest_six(town: Town) -> None:
    town.set_clock("2027-03-01 00:00").add_item("上一期的")
    for number in range(1, 7):
        town.set_clock("2027-03-01 00:01").add_item(f"书{number}", count=2)

    town.add_item("梯子", kind="tool")
    town.add_item("别处的", town.village)
    town.set_clock("2027-04-01 00:00").add_item("书7")
    town.set_clock("2027-04-01 00:01").add_item("下一期的")
    (story,) = list_stories("new-books", NewsPeriod("BG/GH/", moment("2027-03-01"), moment("2027-04-01")))

    # Two copies each of books 1 to 6, and one of book 7.
    assert story.text[0] == "桂花图书室新上架13本书，有《书7》《书6》《书5》《书4》《书3》《书2》。"


def test_a_box_is_filled_with_the_longest_unread_titles_that_the_target_lacks(town: Town) -> None:
    town.add_item("那边也有", town.village)
    town.add_item("那边也有")
    town.request_book(town.add_item("有人等", count=2), town.world.wang)
    for title, when in (("丙", "2027-03-04"), ("乙", "2027-03-03"), ("甲", "2027-03-02")):
        town.set_clock(when).add_item(title, count=2)

    unfilled_box = boxes.create_book_box(station=town.city, target=town.village, fill=0, **town.how)
    filled_box = boxes.create_book_box(station=town.city, target=town.village, fill=2, **town.how)

    assert list_box_titles(unfilled_box) == []
    assert list_box_titles(filled_box) == ["乙", "甲"]


def test_many_copies_of_one_title_do_not_leave_a_box_short(town: Town) -> None:
    oldest = town.add_item("甲", count=10)
    for title in ("乙", "丙"):
        town.advance_clock(days=1).add_item(title)
    box = boxes.create_book_box(station=town.city, target=town.village, fill=2, **town.how)

    assert list_box_titles(box) == ["乙", "甲"]
    assert oldest in box.copies.all()


def test_a_box_holds_200_books_and_is_to_be_taken_in_within_seven_days(town: Town) -> None:
    town.add_item("老街", count=200)
    all_copies = list(Copy.objects.all())
    extra_copy = town.add_item("渡口")
    empty_box = boxes.create_book_box(station=town.village, target=town.city, **town.how)

    assert "书箱为空" in refusal_of(boxes.send_or_receive_book_box, box=empty_box, station=town.village, **town.how)

    box = boxes.create_book_box(station=town.city, target=town.village, **town.how)
    refused_copies = boxes.pack_book_box(box=box, copies=all_copies, **town.how)
    assert refused_copies == []
    assert refusal_of(boxes.pack_book_box, box=box, copies=[extra_copy], **town.how) == "每个书箱最多装 200 册。"

    boxes.pack_book_box(box=box, copies=all_copies[:3], out=True, **town.how)  # takes three out again
    assert town.due_days("sharing.box") == []

    _box, sent_count = boxes.send_or_receive_book_box(box=box, station=town.city, **town.how)
    assert sent_count == 197
    assert town.due_days("sharing.box") == ["2027-03-08"]

    town.set_clock("2027-03-03 10:00")
    _box, received_count = boxes.send_or_receive_book_box(box=box, station=town.village, **town.how)
    assert received_count == 197
    assert town.due_days("sharing.box") == []
    assert Copy.objects.filter(seen_at=town.now).count() == 197


def test_a_book_leaves_its_box_when_it_is_scanned_elsewhere_or_on_the_way(town: Town) -> None:
    first_copy, second_copy, _third = (town.add_item(title) for title in "甲乙丙")
    box = boxes.create_book_box(station=town.city, target=town.village, fill=3, **town.how)

    # `return_copy` scans a copy at a station. A scan at the sender's station leaves it in a box that is still there.
    town.return_copy(first_copy, town.village)
    town.return_copy(second_copy, town.city)

    assert list_box_titles(box) == ["丙", "乙"]

    # Once the box has been sent, the same scan shows that the copy did not go with it.
    boxes.send_or_receive_book_box(box=box, station=town.city, **town.how)
    town.return_copy(second_copy, town.city)
    assert list_box_titles(box) == ["丙"]


def test_what_reached_the_shelf_after_a_stocktake_began_is_not_missing(town: Town) -> None:
    scanned_copy = town.add_item("甲")
    missing_copy = town.add_item("乙")
    stocktaking.record_stocktake_scans(station=town.city, scans=[scanned_copy.barcode, "4711"], **town.how)
    town.set_clock("2027-03-01 07:01").add_item("丙")

    stocktake = stocktaking_queries.find_running_stocktake(town.city)
    assert list(stocktaking_queries.list_missing_copies(stocktake)) == [missing_copy]

    finished_stocktake = stocktaking.finish_stocktake(station=town.city, **town.how)
    assert (finished_stocktake.seen, finished_stocktake.missing, finished_stocktake.ended_at) == (1, 1, town.now)
    assert not Copy.objects.filter(state="lost").exists()


def test_no_more_is_written_off_than_was_seen(town: Town) -> None:
    town.add_item("甲", count=3)
    first_barcode, second_barcode, _third = Copy.objects.order_by("pk").values_list("barcode", flat=True)
    stocktaking.record_stocktake_scans(station=town.city, scans=[first_barcode], **town.how)

    refusal = refusal_of(stocktaking.finish_stocktake, station=town.city, write_off=True, **town.how)
    assert "未找到的件数多于已盘件数" in refusal

    # A fourth copy makes it two seen and two missing, which is just allowed. The clock has not moved, so that copy
    # does not count as shelved after the stocktake began.
    town.add_item("乙")
    stocktaking.record_stocktake_scans(station=town.city, scans=[second_barcode], **town.how)
    finished_stocktake = stocktaking.finish_stocktake(station=town.city, write_off=True, **town.how)
    assert (finished_stocktake.seen, finished_stocktake.missing) == (2, 2)
    assert Copy.objects.filter(state="lost").count() == 2


def test_imported_books_are_not_reported_as_new(town: Town) -> None:
    sheet = read_spreadsheet("书名,借用点\n三十年前买的,桂花图书室\n".encode())
    column_mapping = guess_column_mapping(BOOKS, sheet.head)

    plan = import_list(IMPORT_TYPES["books"], sheet, column_mapping, by=SYSTEM, now=moment("2027-03-02"))

    assert (plan.problems, plan.new) == ([], 1)
    march = NewsPeriod("BG/GH/", moment("2027-03-01"), moment("2027-04-01"))
    assert list(list_stories("new-books", march)) == []
