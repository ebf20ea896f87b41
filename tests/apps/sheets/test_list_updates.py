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
import json
from datetime import date, datetime

import openpyxl
import pytest
import time_machine
from openpyxl.drawing.image import Image as Drawing
from PIL import Image

from mulin.apps.sheets.models import Fill, RememberedForm
from mulin.core.dates import ZONE
from mulin.core.people.models import Handover, Person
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

    assert "6200…1234" in page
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


def test_figures_around_a_changed_list_are_asked_for_and_written(world, worker):
    title = "2026年6月高龄津贴花名册（4人）"
    note = "注：1.年满80周岁，其中女性2人，合计400元。电话0571-88001234"
    data = build_sheet(title, "序号 姓名 年龄 金额", "1 蒋宝林 93 100", "2 孙阿娣 85 300", "合计 _ _ 400", free=0)
    worker.upload(type_into(data, A6=note, D5=400))

    page = worker.do("update")
    assert "花名册（4人、400（D5）、其中女性2人、合计400元”" in page

    page = worker.do("columns", figure_6_0="6", figure_6_1="600", figure_6_2="3", figure_6_3="600.5")
    sheet = openpyxl.load_workbook(io.BytesIO(worker.download())).worksheets[0]

    assert "表中仍写有" not in page
    assert [sheet[cell].value for cell in ("A1", "D9", "A10")] == [
        "2026年7月高龄津贴花名册（6人）",
        600,
        "注：1.年满80周岁，其中女性3人，合计600.5元。电话0571-88001234",
    ]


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


def download_in_june(world, blank: bytes, name: str = "表.xlsx", **choices: str) -> bytes:
    with time_machine.travel(JUNE):
        desk = Desk(signed_in("gh-colleague", "worker", world.gh))
        desk.upload(blank, name)
        if choices:
            desk.do("columns", **choices)
        return desk.download()


def change_record(person: Person, **values: object) -> None:
    Person.objects.filter(pk=person.pk).update(**values)


def move_in_with(person: Person, host: Person, **values: object) -> None:
    change_record(person, place=host.place, place_path=host.place_path, household=host.household, **values)


def test_written_cells_follow_the_roll_and_typed_ones_stay(world, roll, worker):
    headings = "序号 姓名 住址 户主姓名 家庭人口 电话 金额"
    blank = build_sheet("2026年6月高龄津贴花名册", headings, note="填报日期：    年  月  日")
    filled = download_in_june(world, blank, source_7="today")
    june_file = type_into(filled, F3="13900009999", G5=300, A7="填报日期：2026年6月12日")
    change_record(roll["zhou"], left_on=date(2026, 6, 20))
    change_record(roll["wu"], phone="13700000005")
    change_record(roll["shen91"], phone="13700000001")
    move_in_with(roll["jiang"], roll["yang"], relation="father")

    page = worker.upload(june_file)
    july_file = worker.download()

    assert "1 处已填内容与档案不一致，将保留表中内容：电话。" in page
    assert "电话 · 吴月娥 138****0005 → 137****0005" in page
    assert "13700000005" not in page
    assert read_rows(july_file)[:3] == [
        "1 沈桂英 桂花新村1幢101 沈桂英 1 13900009999 _",
        "2 吴月娥 桂花北院2幢201 _ 2 13700000005 300",
        "3 蒋宝林 桂花新村3幢401 杨小兰 3 13800000008 _",
    ]
    assert "2026年7月10日" in openpyxl.load_workbook(io.BytesIO(july_file)).active["A8"].value
    assert "金额" in json.loads(Handover.objects.latest("pk").columns)

    change_record(roll["jiang"], phone="13700000008")
    assert "处已填内容与档案不一致" not in worker.upload(july_file)
    assert "蒋宝林 138****0008 → 137****0008" in worker.read()
    assert "沈桂英 139****9999 → 137****0001" in worker.follow(worker.press("不一致的内容以档案为准"))
    assert "吴月娥 138****0005 → 137****0005" in worker.upload(june_file), "an older file is recognised too"


def test_a_households_row_passes_to_its_new_head_with_what_was_typed(world, roll, worker):
    blank = build_sheet("低保户花名册", "序号 户主姓名 家庭人口 金额")
    june_file = type_into(download_in_june(world, blank), D3=500, D4=900)
    change_record(roll["zhou"], left_on=date(2026, 6, 20))
    change_record(roll["wu"], relation="head")

    assert "周德明已迁出或去世，该户仍有其他成员" in worker.upload(june_file)
    assert read_rows(worker.download()) == ["1 沈桂英 1 500", "2 吴月娥 2 900"]


@pytest.mark.parametrize("extension", ["xlsx", "docx"])
def test_a_baby_joins_the_rows_of_its_household(world, roll, worker, extension):
    title, headings = "全体居民花名册", "序号 姓名 家庭人口 出生日期"
    is_word = extension == "docx"
    blank = build_document(title, [headings, "_ _ _ _"]) if is_word else build_sheet(title, headings)
    june_file = download_in_june(world, blank, f"表.{extension}")
    move_in_with(roll["xu"], roll["lu"], relation="sons_son", birth_date=date(2026, 7, 1), birth_year=2026)
    change_record(roll["shen91"], birth_date=date(1935, 3, 9))

    worker.upload(june_file, f"表.{extension}")
    rows = read_document_rows(worker.download())[1:] if is_word else read_rows(worker.download())

    assert [row[:7] for row in rows[1:5]] == ["2 陆阿根 3", "3 顾秀珍 3", "4 许文彬 3", "5 周德明 3"]
    assert "1935-03-09" in rows[0] or "1935年3月9日" in rows[0]


def test_a_list_for_last_month_takes_in_no_birthday_of_this_month(world, worker):
    worker.upload(download_in_june(world, build_sheet("2026年5月高龄津贴花名册", HEADINGS)))
    updated_file = worker.download()

    assert read_title(updated_file) == "2026年6月高龄津贴花名册"
    assert read_rows(updated_file)[4:] == ["5 陆阿根 80 _"]


def test_rows_are_not_replaced_beside_their_old_photos(worker):
    book = openpyxl.load_workbook(io.BytesIO(OWN_LIST))
    photo, file = io.BytesIO(), io.BytesIO()
    Image.new("RGB", (4, 4)).save(photo, "PNG")
    book.active.add_image(Drawing(photo), "D3")
    book.save(file)

    worker.upload(file.getvalue())

    assert "A3 所在行含有图片" in worker.do("who", replace_rows="on")
