"""Last month's file is brought up to date, and keeps what the worker typed into it.

The list is of those aged 80 or more (高龄). On 10 June these are 沈桂英 (91), 周德明 (85), 吴月娥 (83) and 蒋宝林 (93),
in that order. 陆阿根 turns 80 on 30 June and 顾秀珍 on 1 July. There is a second 沈桂英, aged 68. 周建华 is 56,
孙阿娣 has moved away, and 外来客 is no resident.

A row is written as its cells between blanks; _ is an empty cell. The first person stands in the sheet's row 3.
`build_sheet` adds `free` empty rows below those given, four by default.
`worker.do("who")` sets the conditions of the list, and `worker.do("rows")` answers questions about rows by that number.
"""

from __future__ import annotations

import io
from datetime import date, datetime

import openpyxl
import pytest
import time_machine

from mulin.apps.sheets.models import Fill, RememberedForm
from mulin.core.dates import ZONE
from mulin.core.people.models import Person
from tests.apps.sheets.form_filling import (
    Desk,
    build_document,
    build_sheet,
    read_document_rows,
    read_rows,
    type_into,
)
from tests.browsers import signed_in

HEADINGS = "序号 姓名 年龄 银行账号"
JUNE = datetime(2026, 6, 10, 10, tzinfo=ZONE)
JULY = datetime(2026, 7, 10, 10, tzinfo=ZONE)


@pytest.fixture(autouse=True)
def in_july():
    with time_machine.travel(JULY):
        yield


def read_title(data: bytes) -> str:
    return openpyxl.load_workbook(io.BytesIO(data)).worksheets[0]["A1"].value


def fill_in_june(world) -> bytes:
    """Return June's filled file, into which a colleague has typed four bank accounts."""
    with time_machine.travel(JUNE):
        desk = Desk(signed_in("gh-colleague", "worker", world.gh))
        desk.upload(build_sheet("2026年6月高龄津贴花名册", HEADINGS))
        # Rows 3 to 6 are 沈桂英, 周德明, 吴月娥 and 蒋宝林.
        return type_into(desk.download(), D3="620001", D4="620002", D5="620003", D6="620004")


@pytest.mark.main_path("sheets")
def test_next_months_file_is_one_press_after_its_upload(world, roll, worker):
    june_file = fill_in_june(world)
    # 周德明 moves away. 吴月娥 gets a birthday on 1 July, so that she is a year older than in June's file. Her identity
    # number contains her former date of birth, so it is removed.
    Person.objects.filter(pk=roll["zhou"].pk).update(left_on=date(2026, 6, 20))
    Person.objects.filter(pk=roll["wu"].pk).update(birth_date=date(1942, 7, 1))
    roll["wu"].identity_number.delete()

    page = worker.upload(june_file, "6月津贴.xlsx")
    worker.do("rows", row_3=str(roll["shen91"].uuid))  # says which of the two 沈桂英 the first person is
    response = worker.press("确认并下载")

    assert "新增 共 2 人 陆阿根 顾秀珍 减少 共 1 人 周德明 (已迁出或去世)" in page
    assert "吴月娥 83 → 84" in page
    assert read_rows(response.content) == [
        "1 沈桂英 91 620001",
        "2 吴月娥 84 620003",
        "3 蒋宝林 93 620004",
        "4 陆阿根 80 _",
        "5 顾秀珍 80 _",
    ]
    assert read_title(response.content) == "2026年7月高龄津贴花名册"
    assert "7%E6%9C%88" in response["Content-Disposition"]  # 7月


def test_the_preview_masks_a_bank_account_and_says_that_it_is_kept(worker):
    page = worker.upload(build_sheet("高龄津贴花名册", HEADINGS, "1 蒋宝林 93 6200000000000001234", free=0))

    assert "6200********1234" in page
    assert "6200000000000001234" not in page
    assert "保留表中内容" in page


def test_bank_accounts_are_stored_only_encrypted(world, worker):
    worker.upload(fill_in_june(world))
    worker.download()

    fill = Fill.objects.latest("pk")
    assert fill.sealed
    assert not bytes(fill.file).startswith(b"PK"), "a plain XLSX file begins with these letters"
    assert "620001" not in fill.setup + fill.answers + RememberedForm.objects.get().setup
    assert read_rows(bytes(RememberedForm.objects.get().blank)) == []


def test_column_added_by_the_worker_is_kept(world, worker):
    page = worker.upload(type_into(fill_in_june(world), E2="开户行", E4="农商行"))

    assert "本次更新" in page
    assert "2 周德明 85 620002 农商行" in read_rows(worker.download())


def test_refilling_the_blank_names_the_new_month_and_suggests_uploading_the_last_file(world, worker):
    fill_in_june(world)
    page = worker.follow(worker.press("再次填写", "/desk/sheets/"))

    assert "上传上次填好的表" in page
    assert read_title(worker.download()) == "2026年7月高龄津贴花名册"


OWN_LIST = build_sheet(
    "高龄津贴花名册", HEADINGS, "1 周建华 56 620001", "2 外来客 88 620002", "3 蒋宝林 92岁 620003", free=0
)


def test_unknown_file_is_updated_in_one_action_that_can_be_undone(worker):
    worker.upload(OWN_LIST)
    page = worker.follow(worker.press("按档案更新名单"))
    # 周建华 is known to be too young. 外来客 matches no resident, so the roll has no ground to remove that row.
    assert "周建华 (不再符合条件)" in page
    assert read_rows(worker.download())[:3] == ["1 外来客 88 620002", "2 蒋宝林 93岁 620003", "3 沈桂英 91 _"]

    worker.follow(worker.press("不更新名单"))
    assert read_rows(worker.download()) == ["1 周建华 56 620001", "2 外来客 88 620002", "3 蒋宝林 92岁 620003"]


def test_worker_can_keep_or_remove_each_row(worker):
    worker.upload(OWN_LIST)
    worker.do("who", age_from=93)
    worker.do("rows", fate_3="keep", fate_4="remove")  # 周建华 and 外来客, each against the default

    assert read_rows(worker.download()) == ["1 周建华 56 620001", "2 蒋宝林 93岁 620003"]


def test_an_update_that_removes_most_rows_is_asked_about(worker):
    rows = [f"{number} {name} _ _" for number, name in enumerate(("陆阿根", "顾秀珍", "周德明", "吴月娥"), 1)]
    worker.upload(build_sheet("高龄津贴花名册", HEADINGS, *rows))

    page = worker.do("who", age_from=90)

    assert "表中共 4 行，将删除其中 4 行" in page


def test_person_entering_another_age_band_moves_with_the_bank_account(worker):
    rows = (
        HEADINGS,
        "80-89周岁 _ _ _",  # row 3: the heading of the band from 80 to 89, merged across the table
        "1 蒋宝林 89 620001",  # he is 93 by now
        "2 周德明 85 620002",
        "90周岁以上 _ _ _",  # row 6: the heading of the band from 90, merged likewise
        "_ _ _ _",
    )
    worker.upload(build_sheet("高龄津贴花名册", *rows, free=0, merges=["A3:D3", "A6:D6"]))
    worker.do("who", age_from=85)

    assert read_rows(worker.download()) == [
        "80-89周岁 _ _ _",
        "1 周德明 85 620002",
        "90周岁以上 _ _ _",
        "1 沈桂英 91 _",
        "2 蒋宝林 93 620001",
    ]


def test_a_list_in_word_is_updated_too(worker):
    table = [HEADINGS, "1 孙阿娣 87 620001", "2 蒋宝林 92 620002"]
    worker.upload(build_document("2026年6月高龄津贴花名册", table), "表.docx")
    worker.do("who", age_from=85)

    _headings, *rows = read_document_rows(worker.download())
    assert rows == ["1 蒋宝林 93 620002", "2 沈桂英 91 _", "3 周德明 85 _"]
