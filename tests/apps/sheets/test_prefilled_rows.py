"""Sheets that come with rows: matching each row to a person, filling gaps, showing differences, and storing the file.

`build_sheet` puts the title in row 1 and the headings in row 2. Below the given rows it adds `free` empty ones, four by
default. `worker.do(name, ...)` sends the form of that action on the open fill's page. The residents that matter here,
by their keys in `roll`, with the last digits of their phone numbers 138000000__:

    shen91  沈桂英  01  gets 低保        shen68  沈桂英  07
    lu      陆阿根  02                   jiang   蒋宝林  08
    gu      顾秀珍  03

周德明, 吴月娥 and 周建华 also get 低保, the minimum living allowance.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import date, timedelta

import openpyxl
import pytest
from django.utils import timezone

from mulin.apps.sheets import encryption
from mulin.apps.sheets.models import Fill, RememberedForm
from mulin.apps.sheets.queries.fills import open_stored_form_file
from mulin.apps.sheets.queries.plan_builders import compute_form_fill_values
from mulin.core.exports import row_sources
from mulin.core.exports.row_sources import RowSource, SourceColumn, SourceRow
from mulin.core.people.models import SENSITIVE, Handover
from mulin.core.records import retention
from tests.apps.sheets.form_filling import Desk, build_sheet, read_rows
from tests.browsers import signed_in

CHECK = build_sheet(
    "待遇人员核对表",
    "姓名 身份证号 电话 核对结果",
    "沈桂英 990101195802140827 _ _",  # row 3: `shen68`, a certain match
    ["陆 阿根", "990101194606300315", "13900000000", None],  # row 4: `lu`, with another phone number
    "钱福生 990101194909099911 _ _",  # row 5: unknown
    "顾秀珍 990101********0248 _ _",  # row 6: `gu`, with a masked number
    "周德明 990101194010120517 _ _",  # row 7: a wrong check digit
    "沈桂英 _ _ _",  # row 8: two residents have this name
    "孙阿娣 990101193804041225 _ _",  # row 9: has left
    "吴月娥 990101197005050713 _ _",  # row 10: her son's number
    "许文彬 990101196009091315 _ _",  # row 11: `xu`, who lives in another community
    free=0,
    lists={"D": "在本社区居住,已迁出,查无此人"},
    note="统计到2026年6月30日。",
)


def map_phones_by_row(desk: Desk) -> dict[int, str]:
    """Download the filled `CHECK` and return its phone numbers by row number; the first resident is in row 3."""
    return dict(enumerate(list_phones(desk), start=3))


def list_phones(desk: Desk) -> list[str]:
    """Download the filled sheet and return its last column but one; _ is an empty cell."""
    return [row.split()[-2] for row in read_rows(desk.download())]


def test_only_empty_cells_of_certainly_matched_rows_are_filled(worker):
    page = worker.upload(CHECK)

    for message in (
        "第 5 行 钱福生 档案中无此人",
        "第 6 行 顾秀珍 表中号码或姓名含星号",
        "第 7 行 周德明 表中身份证号有误",
        "第 8 行 沈桂英 存在同名居民",
        "第 9 行 孙阿娣 已迁出或去世",
        "第 10 行 吴月娥 号码一致，姓名不一致",
        "第 11 行 许文彬 档案中无此人",
        "第 4 行 电话 表中：139****0000；档案：138****0002",
    ):
        assert message in page
    assert map_phones_by_row(worker) == {
        3: "13800000007",  # filled in for `shen68`
        4: "13900000000",  # as it came
        **dict.fromkeys(range(5, 12), "_"),
    }


def test_workers_answers_resolve_unmatched_rows(worker, roll):
    worker.upload(CHECK)
    # "row_6" says who row 6 is, and "cell_5_4" what goes into row 5, column 4.
    answers = {"row_6": roll["gu"].uuid, "row_8": roll["shen91"].uuid, "row_7": "nobody", "cell_5_4": "查无此人"}

    page = worker.do("rows", **answers)

    assert "第 7 行 周德明 档案中无此人" in page
    assert map_phones_by_row(worker) == {
        3: "13800000007",
        4: "13900000000",
        6: "13800000003",  # `gu`
        8: "13800000001",  # `shen91`
        **dict.fromkeys((5, 7, 9, 10, 11), "_"),
    }
    _row_3, _row_4, row_5, *_later_rows = read_rows(worker.download())
    assert row_5 == "钱福生 990101194909099911 _ 查无此人"

    # A resident of another community cannot be chosen.
    response = worker.post("rows", row_8=roll["xu"].uuid)
    assert response.status_code == 422


def test_a_door_tells_namesakes_apart(worker):
    rows = ("沈桂英 3-301 _ 甲", "沈桂英 1栋101室 _ 乙", "陆阿根 9幢101 _ 丙", "蒋宝林 _ _ 丁")

    page = worker.upload(build_sheet("核对表", "姓名 住址 电话 备注", *rows, free=0))

    assert "姓名一致，住址不一致" in page
    # `shen68` lives at 3-301 and `shen91` at 1-101; `lu` does not live at 9-101; `jiang` has no namesake.
    assert list_phones(worker) == ["13800000007", "13800000001", "_", "13800000008"]


def test_last_months_rows_are_compared_or_replaced(worker):
    rows = ("1 沈桂英 990101193503080124", "2 顾秀珍 990101194607010248")
    page = worker.upload(build_sheet("低保人员名单", "序号 姓名 身份证号", *rows))

    assert "符合条件但未列入 共 3 人 周德明 吴月娥 周建华 已列入但不符合条件 共 1 人 顾秀珍" in page

    # The action "who" says whom the sheet lists. Here today's recipients replace the rows that it came with.
    worker.do("who", replace_rows="on")
    names = [row.split()[1] for row in read_rows(worker.download())]
    assert names == ["沈桂英", "周德明", "吴月娥", "周建华"]

    # The form is remembered without last month's people. Whether their serial numbers stay does not matter.
    remembered_rows = read_rows(bytes(RememberedForm.objects.get().blank))
    assert remembered_rows in ([], ["1 _ _", "2 _ _"])


def test_a_file_with_people_opens_only_in_its_browser_and_goes_after_a_day(worker, world):
    worker.upload(CHECK)

    # A colleague cannot open it.
    colleague = signed_in("gh-colleague", "worker", world.gh)
    assert colleague.get(worker.url).status_code == 404

    # It is not stored as a readable workbook, which would begin with "PK" like every ZIP file.
    worker.download()
    assert not bytes(Fill.objects.get().file).startswith(b"PK")
    assert bytes(RememberedForm.objects.get().blank) == b""

    # The same worker gets nothing in another browser.
    other_browser = Desk(signed_in("gh-worker", "worker", world.gh))
    other_browser.url = worker.url
    assert "该文件已无法打开" in other_browser.read()
    response = other_browser.client.post(worker.url, {"do": "download", "recipient": "某", "purpose": "某"})
    assert response.status_code == 200
    # Every download of residents' data logs a `Handover`. The only one is that of the download above.
    assert Handover.objects.count() == 1

    # Later only the number of rows is left.
    (category,) = [candidate for candidate in retention.list_data_categories() if candidate.name == "sheets.files"]
    retention.delete_expired_batch(category, now=timezone.now() + timedelta(days=2))
    fill = Fill.objects.get()
    assert (bytes(fill.file), fill.answers, fill.rows) == (b"", "", 9)  # `CHECK` has nine rows


@pytest.mark.parametrize("cells", [("姓名", "钱福生"), ("编号", "990101194909099911")])
def test_a_blank_form_with_people_on_a_hidden_sheet_is_not_kept(worker, tmp_path, cells):
    (tmp_path / "form.xlsx").write_bytes(build_sheet("党员名册", "序号 姓名"))
    book = openpyxl.load_workbook(tmp_path / "form.xlsx")
    hidden_sheet = book.create_sheet("去年")
    hidden_sheet["A1"], hidden_sheet["A2"] = cells
    hidden_sheet.sheet_state = "hidden"
    book.save(tmp_path / "form.xlsx")

    worker.upload((tmp_path / "form.xlsx").read_bytes())
    worker.download()

    assert Fill.objects.get().sealed is True
    assert bytes(RememberedForm.objects.get().blank) == b""


def test_without_the_permission_no_number_matches_and_no_mark_is_written(worker, world):
    worker.upload(build_sheet("核对表", "姓名 身份证号 是否低保 性别", "沈桂英 990101193503080124 _ _", "周德明 _ _ _"))
    grants = tuple(grant for grant in world.worker.grants if grant.verb != SENSITIVE)
    restricted_viewer = replace(world.worker, grants=grants)
    browser_key = worker.client.cookies[encryption.COOKIE].value

    open_form = open_stored_form_file(Fill.objects.get(), restricted_viewer, timezone.now(), browser_key)
    rows = compute_form_fill_values(open_form).rows

    filled_cells = [{key: value for key, value in row.cells.items() if value} for row in rows]
    # Without the number, the first row fits two residents; the second gets the sex, but not the mark.
    assert filled_cells == [{}, {"性别": "男"}]


def test_rows_of_another_source_are_matched_by_their_key(worker):
    columns = (
        SourceColumn("number", "单号", ("维修单号",)),
        SourceColumn("day", "完工", ("完工日期",)),
        SourceColumn("fixed", "修好", ("是否修好",), optional=True),
    )
    rows = [
        SourceRow("A1", "/desk/", {"number": "007", "day": date(2026, 6, 2), "fixed": True}),
        SourceRow("A2", "/desk/", {"number": "008", "day": None, "fixed": None}),
    ]
    source = RowSource("repairs", "维修单", "voice.read", columns, key="number", list_rows=lambda _query: rows)

    with row_sources._SOURCES.override({"repairs": source}):
        heads = "维修单号 完工日期(YYYYMMDD) 是否修好"

        # A blank sheet gets all rows of the source.
        page = worker.upload(build_sheet("维修回复表", heads))
        assert "完工日期：1 行在档案中未登记 A2" in page
        assert read_rows(worker.download()) == ["007 20260602 是", "008 _ _"]

        # A sheet that comes with keys keeps its own rows.
        page = worker.upload(build_sheet("维修回复表", heads, "009 _ _", "007 _ _"))
        assert "第 3 行 009：未找到记录" in page
        assert read_rows(worker.download()) == ["009 _ _", "007 20260602 是"]


def test_no_number_is_stored_when_a_row_of_people_is_taken_for_the_heads(worker):
    """A `Fill` must keep an identity number neither from the file's name nor from what it takes for headings."""
    number_in_row_3 = "990101195802140827"
    # `head_row` is the row of the headings. Here it wrongly names the row of the first resident.
    worker.upload(CHECK, f"{number_in_row_3}.xlsx", head_row=3)
    assert number_in_row_3 not in str(list(Fill.objects.values()))


def test_a_name_is_read_as_on_any_other_list(worker):
    page = worker.upload(build_sheet("核对表", "姓名 电话 备注", "陆阿根（党员） _ _", "秀珍 _ _", free=0))

    assert "第 4 行 秀珍 姓名不完整或与档案不一致。" in page
    assert list_phones(worker) == ["13800000002", "_"]
