"""The lending counter and the catalogue, as a keeper with a neighbour card uses them.

`town.keeper` keeps the station `town.village`, which is called 银杏书屋 and lies in the community `world.yx`.
`town.city` is another community's station, and `town.add_item` adds to it unless a station is given.
`town.how` holds the `by` and `now` of a staff member's action.
"""

from __future__ import annotations

import io
import subprocess
from typing import Any

import pytest
import zxingcpp
from django.test import Client
from django.urls import reverse
from PIL import Image, ImageFilter

from mulin.apps.sharing.desk import counter
from mulin.apps.sharing.models import Copy, Item, Loan
from mulin.apps.sharing.queries import scanning
from mulin.core.access.models import Look
from mulin.core.dates import to_local_date
from mulin.core.people.actions import record_consent, record_departure, withdraw_consent
from mulin.core.records import tasks
from tests.apps.sharing.station_setup import DAY, Town, get_card_number, is_register_consistent, sign_in_with_card
from tests.browsers import signed_in
from tests.engines.typeset.pdf_text import extract_pdf_text

ISBN = "9787020002207"


class Desk:
    """Posts to the lending counter as a browser does, following the form's action."""

    def __init__(self, client: Client) -> None:
        self.client = client
        self.path = "/desk/lend/"

    def scan(self, code: str = "", **form_values: Any) -> str:
        response = self.client.post(self.path, {"code": code, **form_values}, follow=True)
        self.path = response.context["action"]
        return response.content.decode()


def photograph_barcode(code: str, kind: str = "Code128") -> io.BytesIO:
    symbol = zxingcpp.create_barcode(code, getattr(zxingcpp.BarcodeFormat, kind))
    image = Image.fromarray(zxingcpp.write_barcode_to_image(symbol, scale=5))
    file = io.BytesIO()
    tilted_image = image.rotate(7, expand=True, fillcolor=255)
    tilted_image.filter(ImageFilter.GaussianBlur(1)).save(file, "JPEG")
    file.seek(0)
    file.name = "photo.jpg"
    return file


def get_borrowers_by_title() -> dict[str, str]:
    return dict(Loan.objects.filter(state="out").values_list("item__title", "person__name"))


@pytest.fixture
def desk(town: Town) -> Desk:
    return Desk(sign_in_with_card(town.keeper))


def test_two_scans_lend_and_one_scan_returns(town: Town, desk: Desk) -> None:
    book = town.add_item("老街", town.village)
    ladder = town.add_item("梯子", town.village, kind="tool")

    page = desk.scan(get_card_number(town.world.wang))
    assert "借给王桂芳" in page

    page = desk.scan(book.barcode)
    assert "借出：《老街》" in page

    page = desk.scan(book.barcode)
    assert "如需归还，请先按回车" in page

    page = desk.scan(get_card_number(town.world.li))
    assert "借给李志强" in page, "a card where the book belongs"

    desk.scan(ladder.barcode)
    assert get_borrowers_by_title() == {"老街": "王桂芳", "梯子": "李志强"}

    # An empty scan ends the reader's turn, so the next scans are returns.
    desk.scan()
    page = desk.scan(book.barcode)
    assert "归还：《老街》" in page

    page = desk.scan(ladder.barcode)
    assert "登记验收情况" in page

    page = desk.scan(book.barcode)
    assert "未借出。如需办理借出" in page
    assert not get_borrowers_by_title()
    assert is_register_consistent()


def test_a_reader_who_left_the_counter_gets_nothing_more(town: Town, desk: Desk, monkeypatch: Any) -> None:
    book = town.add_item("老街", town.village)

    # The search for another reader ends her turn, even if it finds nobody.
    desk.scan(get_card_number(town.world.wang))
    desk.scan("没这个人 9-999")
    desk.scan(book.barcode)

    # So does the passing of time.
    desk.scan(get_card_number(town.world.wang))
    monkeypatch.setattr(counter, "READER_TOKEN_LIFETIME", -DAY)
    desk.scan(book.barcode)

    assert not get_borrowers_by_title()


def test_without_a_card_a_keeper_needs_name_and_door_and_is_shown_no_door(town: Town, desk: Desk) -> None:
    page = desk.scan("王桂芳")

    assert "请输入全名和门牌" in page
    assert "借给王桂芳" not in page

    page = desk.scan("王桂芳 ３－２０１")
    assert "借给王桂芳" in page
    _header, _tag, main = page.partition("<main")
    above_the_form, _tag, _form = main.partition("<form")
    assert "201" not in above_the_form


def test_typed_line_and_photos_of_barcodes_lend_too(town: Town, desk: Desk) -> None:
    typed_book = town.add_item("甲", town.village)
    photographed_book = town.add_item("乙", town.village)
    isbn_book = town.add_item("丙", town.village, isbn=ISBN)

    desk.scan(f"{get_card_number(town.world.wang)} {typed_book.barcode}")
    desk.scan(photo=photograph_barcode(photographed_book.barcode))
    desk.scan(photo=photograph_barcode(isbn_book.item.isbn, "EAN13"))

    assert set(get_borrowers_by_title()) == {"甲", "乙", "丙"}


def test_a_rule_names_its_reason_and_the_keeper_may_lend_all_the_same(town: Town, desk: Desk) -> None:
    books = [town.add_item(f"书{index}", town.village) for index in range(6)]
    desk.scan(get_card_number(town.world.wang))
    page = desk.scan(" ".join(book.barcode for book in books))

    assert "每次限借 5 件" in page
    assert len(get_borrowers_by_title()) == 5

    sixth_book = books[-1]
    desk.scan(copy=str(sixth_book.uuid), anyway="1")
    assert Loan.objects.get(overruled=True).copy == sixth_book


def test_a_barcode_printed_twice_shows_both(town: Town, desk: Desk) -> None:
    town.add_item("甲书", town.village, barcode="0001")
    second_book = town.add_item("乙书", town.village, barcode="0001")
    town.add_item("别处的书", barcode="0001")
    desk.scan(get_card_number(town.world.wang))
    page = desk.scan("0001")

    assert "甲书" in page
    assert "乙书" in page
    assert "别处的书" not in page
    assert get_borrowers_by_title() == {}

    desk.scan(copy=str(second_book.uuid))
    assert set(get_borrowers_by_title()) == {"乙书"}


def test_a_known_isbn_is_one_more_copy_and_a_wrong_one_is_not_filled_in(town: Town, desk: Desk) -> None:
    path = reverse("sharing:add", args=[town.village.uuid])

    response = desk.client.post(path, {"code": "7-02-000220-X"})
    assert response.context["form"]["isbn"].value() == ISBN

    book_form = {"title": "红楼梦", "year": "１９９６年", "call_number": "文学", "isbn": ISBN, "count": "1"}
    desk.client.post(f"{path}?what=book", book_form)
    desk.client.post(path, {"photo": photograph_barcode(ISBN, "EAN13")})
    # A subject's name is stored as its class in the Chinese Library Classification, where literature (文学) is I.
    assert list(Copy.objects.values_list("item__year", "item__call_number")) == [(1996, "I")] * 2

    response = desk.client.post(path, {"code": "9787020002208"})  # a wrong check digit
    assert "不是有效的书号" in response.content.decode()
    assert not response.context["form"]["isbn"].value()

    response = desk.client.post(path, {"code": get_card_number(town.world.wang)})
    assert "这是邻里卡" in response.content.decode()

    for query in ("红楼", "978-7-02-000220-7"):
        assert list(Client().get("/borrow/", {"q": query}).context["page"]) == [Item.objects.get()]


@pytest.mark.full
def test_labels_can_be_scanned(town: Town, desk: Desk) -> None:
    town.add_item("老街" * 30, town.village, count=2, call_number="I247.5/12")
    path = reverse("sharing:sheet", args=[town.village.uuid, "labels"])
    pdf = desk.client.get(path, {"since": "2020-01-01", "part": "1"}).content
    rendering = subprocess.run(
        ["pdftoppm", "-r", "200", "-H", "400", "-png"], input=pdf, capture_output=True, check=True
    )

    scanned_barcodes = scanning.read_barcodes_from_photo(rendering.stdout)

    assert set(scanned_barcodes) == set(Copy.objects.values_list("barcode", flat=True))


def test_late_list_leaves_out_the_number_of_a_borrower_who_withdrew_consent_to_calls(town: Town) -> None:
    wang = town.world.wang
    town.lend(town.add_item("老街", town.village), wang)
    record_consent(person=wang, purpose="contact", wording="可以打电话", **town.how)
    withdraw_consent(person=wang, purpose="contact", **town.how)
    Loan.objects.update(due_on=to_local_date(town.now - DAY))
    worker = signed_in("yx-worker", "worker", town.world.yx)
    path = reverse("sharing:sheet", args=[town.village.uuid, "late"])

    sheet = extract_pdf_text(worker.get(path).content)

    assert wang.phone not in sheet
    assert "已撤回电话授权" in sheet

    record_consent(person=wang, purpose="contact", wording="可以打电话", **town.how)
    assert wang.phone in extract_pdf_text(worker.get(path).content)


def test_late_list_says_that_a_borrower_died_and_leaves_out_the_number(town: Town) -> None:
    wang = town.world.wang
    town.lend(town.add_item("老街", town.village), wang)
    record_departure(person=wang, died=True, **town.how)
    worker = signed_in("yx-worker", "worker", town.world.yx)

    sheet = extract_pdf_text(worker.get(reverse("sharing:sheet", args=[town.village.uuid, "late"])).content)

    assert "已去世" in "".join(sheet.split())
    assert wang.phone not in sheet


def test_borrower_who_moved_away_is_on_the_late_list_and_hidden_from_neighbours(town: Town, desk: Desk) -> None:
    wang = town.world.wang
    book = town.add_item("老街", town.village)
    town.lend(book, wang)
    record_departure(person=wang, **town.how)

    # The loan of somebody who has left is late at once. Only a worker's copy of the late list has phone numbers.
    path = reverse("sharing:sheet", args=[town.village.uuid, "late"])
    keeper_sheet = extract_pdf_text(desk.client.get(path).content)

    assert "王桂芳" in keeper_sheet
    assert wang.phone not in keeper_sheet

    worker = signed_in("yx-worker", "worker", town.world.yx)
    worker_sheet = extract_pdf_text(worker.get(path).content)
    assert wang.phone in worker_sheet

    # Each printing logs one `Look` for each person on it: "phone" if it shows numbers, and "loans" otherwise.
    assert list(Look.objects.order_by("pk").values_list("subject", "field")) == [
        (wang.uuid, "loans"),  # logged for the keeper's sheet
        (wang.uuid, "phone"),  # logged for the worker's sheet
    ]

    # The station's late loans are a task for the workers of its community.
    worker_of_the_stations_community = town.world.stranger
    open_tasks = tasks.list_open_tasks(worker_of_the_stations_community, now=town.now)
    assert [task.text for task in open_tasks if "sharing" in task.kind.name] == ["银杏书屋"]

    # A neighbour sees nothing of the loan, and the keeper cannot use another station's counter.
    neighbour = sign_in_with_card(town.world.li)
    assert "王桂芳" not in neighbour.get(reverse("sharing:item", args=[book.item.uuid])).content.decode()
    for hidden_url in (path, "/desk/lend/", reverse("sharing:loan", args=[Loan.objects.get().uuid])):
        assert neighbour.get(hidden_url).status_code == 404
    assert desk.client.get(f"/desk/lend/?at={town.city.uuid}").status_code == 404


def test_a_book_is_lent_and_returned_by_its_title(town: Town, desk: Desk) -> None:
    book = town.add_item("老街", town.village)
    for title in ("老街的故事（上册）", "Little Prince", "1984"):
        town.add_item(title, town.village)
    town.add_item("茶经")
    desk.scan(get_card_number(town.world.wang))

    assert "本借用点没有《茶经》" in desk.scan("《茶经》")
    assert "老街的故事" in desk.scan("故事")
    assert "老街的故事" in desk.scan("故事上册")
    for title in ("老街", "little prince", "1984"):
        desk.scan(title)
    assert get_borrowers_by_title() == {"老街": "王桂芳", "Little Prince": "王桂芳", "1984": "王桂芳"}

    assert "没有这个名称的图书" in desk.scan("老衔")
    assert "借出中 · 王桂芳" in desk.scan("《老街》")
    assert "已归还：《老街》" in desk.scan(copy=book.uuid)
