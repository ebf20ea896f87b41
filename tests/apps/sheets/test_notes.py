"""A form's notes are shown and confirmed, never read. `test_count_tables` describes the residents."""

from __future__ import annotations

from datetime import date

import pytest

from mulin.apps.sheets.models import Fill
from mulin.apps.sheets.rules.notes import hash_note
from tests.apps.sheets.form_filling import build_sheet, read_rows, type_into


def build_form(age: int) -> bytes:
    note = f"说明：本表老年人指{age}周岁及以上人员。"
    return build_sheet("老年人情况统计表（截至2026年6月30日）", "社区 老年人总数 男 女", free=1, note=note)


def test_a_note_is_confirmed_once_and_again_when_it_changes(worker):
    page = worker.upload(build_form(70))
    assert "说明：本表老年人指70周岁及以上人员。 系统不会按以上说明自动调整" in page
    assert "B 老年人总数 7 全社区6月末的60 岁及以上人数 表中写明“说明：本表老年人指70周岁及以上人员。”" in page

    worker.do("columns", age_from="70")
    assert worker.press("确认并下载")["Location"].endswith("?do=download")
    assert "现按“70 岁及以上”、统计日期 2026-06-30 填写，请核对是否符合表中所写的“说明：本表" in worker.read(
        "?do=download"
    )
    assert worker.post("download").status_code == 422
    assert read_rows(worker.download()) == ["桂花新村社区 6 3 3"]

    assert "请据此核对" not in worker.upload(build_form(70))
    assert read_rows(worker.press("确认并下载").content) == ["桂花新村社区 6 3 3"]
    assert "请据此核对" in worker.upload(build_form(65))


def test_a_note_beside_a_table_or_in_its_row_is_confirmed_too(worker):
    note = "高龄指90周岁及以上"
    for heads, cell in (("社区 总数 男 女", "F4"), ("序号 姓名 性别 年龄", "F4"), ("序号 姓名 性别 年龄", "F2")):
        worker.upload(type_into(build_sheet("高龄老人统计表", heads), **{cell: note}))
        assert f"请核对是否符合表中所写的“{note}”" in worker.read("?do=download")

    def build_remarked(age: int) -> bytes:
        return build_sheet("统计表", "指标 数量 备注", f"老年人数 _ 指{age}周岁及以上", "总人口 _ _", free=0)

    assert "表中写明“老年人数：指70周岁及以上”" in worker.upload(build_remarked(70))
    worker.download()
    assert "请据此核对" not in worker.upload(build_remarked(70))
    assert "请据此核对" in worker.upload(build_remarked(65))


def test_a_title_with_words_that_were_passed_over_is_confirmed_once(worker):
    assert "请据此核对" in worker.upload(build_sheet("困难城乡老年人名单", "姓名 性别"))
    assert "请据此核对" not in worker.upload(build_sheet("百果街道高龄津贴名单", "姓名 性别"))

    worker.upload(build_sheet("2026年6月免费体检统计表", "社区 总人数 男 女"))
    assert "请核对是否符合表中所写的“2026年6月免费体检统计表”" in worker.read("?do=download")
    worker.download()
    assert "请据此核对" not in worker.upload(build_sheet("2026年7月免费体检统计表", "社区 总人数 男 女"))


def test_no_note_sets_the_day_the_rows_the_masks_or_a_format(worker, roll):
    note = "截至2026年3月31日，一户一行，现予公示。出生日期写成1940.03。性别：1.男 2.女。"
    worker.upload(build_sheet("残疾人名单", "姓名 性别 出生日期 电话", note=note))
    assert Fill.objects.get().day != date(2026, 3, 31)
    assert read_rows(worker.download()) == ["吴月娥 女 1943-01-20 00:00:00 13800000005"]

    worker.do("columns", date_2="YYYY.MM", **{f"code_1_{'女'.encode().hex()}": "2"})
    assert read_rows(worker.download()) == ["吴月娥 2 1943.01 13800000005"]


@pytest.mark.parametrize(
    ("text", "says_something"),
    [
        ("负责人：            填表人： 联系电话：", False),
        ("填报单位（盖章）：      填报日期：    年   月   日", False),
        ("填报单位（盖章）：桂花新村社区     填报日期：2026年7月5日", False),  # Mulin fills these
        ("统计口径：本地户籍", True),
        ("填报单位（盖章）：      截至2026年6月30日", True),
        ("注：高龄指90岁", True),
        ("只统计本地户籍 填表人：", True),
    ],
)
def test_labels_to_be_filled_are_no_notes(text, says_something):
    assert bool(hash_note(text, blank_labels={"填报单位", "填报日期"})) == says_something


def test_a_label_that_was_empty_is_a_note_once_somebody_else_has_filled_it(worker):
    def upload(note):
        return worker.upload(build_sheet("残疾人名单", "姓名 性别", note=note))

    assert "请据此核对" not in upload("填报单位：        统计口径：")
    worker.do("columns", source_2="place")
    assert "请据此核对" not in worker.upload(worker.download())
    assert "请据此核对" in upload("填报单位：        统计口径：本地户籍")


def test_she_says_once_which_row_is_an_example_whatever_a_note_says(worker):
    form = build_sheet("残疾人名单", "姓名 性别", "钱福生 男", note="第一行为示例。")
    worker.upload(form)
    assert read_rows(worker.download()) == ["钱福生 男"]
    worker.do("layout", role_3="example")
    worker.download()
    worker.upload(form)
    assert read_rows(worker.download()) == ["吴月娥 女"]

    form = build_sheet("残疾人名单", "姓名 年龄", "张三 70", note="第一行为示例。")
    assert "无法判断是否为示例" in worker.upload(form)
    worker.download()
    assert "无法判断是否为示例" not in worker.upload(form)
