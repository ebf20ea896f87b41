"""What a count says of itself, how a worker changes it, and returns and logs from the history.

`test_count_tables` describes the residents, and `tests.sample_month` what happens to them in June.
"""

from __future__ import annotations

import io
import uuid
from datetime import UTC, date, datetime

import lxml.html
import openpyxl
import pytest

from mulin.apps.sheets.rules.population_words import find_title_period
from mulin.core.people.actions import add_person
from mulin.core.people.changes.contacts import replace_contacts
from mulin.core.people.models import ContactRecord, Mark, Person
from tests.apps.sheets.form_filling import build_sheet, read_rows, read_text, type_into
from tests.apps.sheets.test_count_tables import JUNE
from tests.sample_month import TYPED, type_june

GROUPED = build_sheet(
    "社区基本情况统计表",
    "社区 低保情况 _ 党员情况 _",
    "_ 总户数 低保户数 全村人口 党员人数",
    merges=["A2:A3", "B2:C2", "D2:E2"],
    note=JUNE,
)


@pytest.fixture
def june(world, roll):
    type_june(world, roll)


def test_a_total_under_a_narrower_heading_is_empty_until_she_says_whom_it_counts(worker):
    assert "无法识别统计内容" in worker.upload(GROUPED)
    assert read_rows(worker.download(), first=4) == ["桂花新村社区 _ 2 _ 1"]
    assert "请确认" not in worker.upload(GROUPED)

    worker.count("低保情况/总户数", unit="count:households=1")
    worker.count("党员情况/全村人口", everybody="on")
    worker.download()
    assert "请确认" not in worker.upload(GROUPED)
    assert read_rows(worker.download(), first=4) == ["桂花新村社区 6 2 10 1"]


def test_a_count_that_was_confirmed_empty_is_asked_about_once_it_has_a_figure(worker):
    form = build_sheet("统计表", "社区 总人口 女", note=JUNE)
    Person.objects.update(sex="")
    worker.upload(form)
    assert read_rows(worker.download()) == ["桂花新村社区 10 _"]

    Person.objects.update(sex="male")
    Person.objects.filter(name="沈桂英").update(sex="female")
    assert "上次留空，本次已填入数字" in worker.upload(form)
    assert read_rows(worker.download()) == ["桂花新村社区 10 2"]
    assert "上次留空" not in worker.upload(form)


def test_ages_under_a_heading_that_may_name_a_group_are_asked_about(worker):
    def upload(*rows):
        return worker.upload(build_sheet("统计表", *rows, free=0))

    assert "在“失能老人年龄段”之下" in upload("失能老人年龄段 人数", "60-79岁 _", "80岁以上 _", "合计 _")
    assert "在“低保情况”之下" in upload("项目 人数", "总人口 _", "二、低保情况 _", "60岁以上 _")
    assert "请确认" not in upload("年龄段 人数", "60-79岁 _", "80岁以上 _", "合计 _")
    assert "请确认" not in upload("代码 指标名称 计量单位 数量", "01 总户数 户 _", "02 60岁以上 人 _")


def test_an_open_range_of_ages_ends_with_its_group(worker):
    worker.upload(build_sheet("统计表", "社区 80岁以下老年人 50岁以上老人 36岁以上育龄妇女", note=JUNE))
    assert read_rows(worker.download()) == ["桂花新村社区 2 8 0"]

    worker.upload(build_sheet("老年人统计表", "社区 合计 80岁以下 80岁及以上", note=JUNE))
    assert read_rows(worker.download()) == ["桂花新村社区 7 2 5"]
    links = lxml.html.fromstring(worker.client.get(worker.url).text).xpath("//a[contains(@href, 'also=')]/@href")
    assert "筛选出 2 项" in read_text(worker.client.get(links[1]))  # the first is the total


def test_she_narrows_a_total_or_leaves_it_to_herself(worker):
    worker.upload(GROUPED)

    worker.count("低保情况/总户数", mark="dibao", unit="count:households=1")
    worker.do("columns", source_3="")

    assert read_rows(worker.download(), first=4) == ["桂花新村社区 2 2 _ 1"]


def test_equal_figures_under_different_labels_are_named_beside_the_tick(worker):
    worker.upload(build_sheet("统计表", "社区 空巢人数 独居人数 流动人口 男 女", note=JUNE))

    assert worker.press("确认并下载")["Location"].endswith("?do=download")
    page = worker.read("?do=download")
    assert "流动人口：与“独居人数”的数字相同，请核对条件 空巢人数：无法识别统计内容" in page
    assert "与“男”" not in page  # five each, but nobody is both


def test_a_row_is_explained_once_for_all_columns_and_for_next_month(june, worker):
    rows = ("项目 男 女", "低保人数 _ _", "销户老人 _ _")
    assert "无法识别统计内容" in worker.upload(build_sheet("2026年6月统计表", *rows, free=0))

    page = worker.count("row:销户老人", when="count:figure=decrease", age_from="60")
    assert "全社区6月减少（含死亡、迁出）的60 岁及以上人数" in page
    assert read_rows(worker.download()) == ["低保人数 0 3", "销户老人 1 0"]

    assert "请确认" not in worker.upload(build_sheet("2026年7月统计表", *rows, free=0))
    assert read_rows(worker.download()) == ["低保人数 0 2", "销户老人 0 1"]

    assert "沿用其他表格的选择" in worker.upload(build_sheet("2026年7月独居统计表", *rows, free=0))


def test_registration_childbearing_age_and_grades_are_counted(worker, roll):
    Person.objects.exclude(hukou_kind="newcomer").update(hukou_kind="local")
    Person.objects.filter(pk=roll["lu"].pk).update(hukou_kind="away")
    Mark.objects.filter(kind="disabled").update(value="肢体1级")

    worker.upload(build_sheet("统计表", "社区 户籍人口 常住人口 育龄妇女 一、二级残疾人数 二级残疾", note=JUNE))

    assert read_rows(worker.download()) == ["桂花新村社区 8 9 1 1 0"]
    links = lxml.html.fromstring(worker.client.get(worker.url).text).xpath("//a[contains(@href, '.detail=')]/@href")
    assert "吴月娥" in worker.client.get(links[0]).text


@pytest.mark.parametrize(
    ("title", "rows", "expected"),
    [
        ("2026年6月低保月报表", ["社区 上月 新增 退出 本月"], ["桂花新村社区 4 1 2 3"]),
        ("2026年7月低保月报表", ["社区 上月户数 新增户数 退出户数 本月户数"], ["桂花新村社区 3 0 1 2"]),
        (
            "2026年7月人口变动月报表",
            ["项目 上月 本月 本年累计", "迁出 _ _ _", "死亡 _ _ _"],
            ["迁出 2 1 3", "死亡 1 0 1"],
        ),
    ],
    ids=["people", "households", "periods"],
)
def test_a_return_of_movement_is_filled_from_the_history(june, worker, title, rows, expected):
    worker.upload(build_sheet(title, *rows, free=int(len(rows) == 1)))

    assert read_rows(worker.download()) == expected


def test_figures_above_a_list_are_filled_and_follow_next_month(june, worker):
    rows = ("低保情况 _ _ _ _", "总户数 上月人数 本月新增 本月退出 本月人数", "_ _ _ _ _", "序号 姓名 性别 年龄 金额")
    worker.upload(build_sheet("2026年6月低保月报表", *rows, merges=["A2:E2"]))
    worker.count("blank:低保情况/总户数", unit="count:households=1", everybody="on")
    filled = worker.download()

    assert read_rows(filled, first=4)[0] == "5 4 1 2 3"
    assert read_rows(filled, first=6) == ["1 沈桂英 女 91 _", "2 顾秀珍 女 79 _", "3 吴月娥 女 83 _"]

    worker.upload(type_into(filled, E6=800))
    worker.do("who", day="2026-07-31")
    assert read_rows(worker.download(), first=4)[0] == "4 3 0 1 2"


def test_figures_after_their_labels_follow_next_month(june, worker):
    note = "上月人数：   本月退出：__人  电话：13800000099"
    worker.upload(build_sheet("2026年6月低保名册", "序号 姓名 性别", note=note))
    worker.upload(worker.download())
    worker.do("who", day="2026-07-31")

    sheet = openpyxl.load_workbook(io.BytesIO(worker.download())).active
    assert sheet.cell(sheet.max_row, 1).value.split() == ["上月人数：3", "本月退出：1人", "电话：13800000099"]


def test_a_figure_that_contradicts_its_list_is_a_question(world, roll, worker):
    form = build_sheet("2026年6月居民花名册", "序号 姓名 性别", note="本月人数：")
    assert "可能与表中名单不符" not in worker.upload(form)

    add_person(name="甄大海", place=roll["lu"].place, by=world.worker, now=TYPED)
    assert "可能与表中名单不符" in worker.upload(form)


def test_a_filled_return_keeps_her_figure_in_its_month_and_follows_in_the_next(june, worker):
    worker.upload(build_sheet("2026年6月低保月报表", "社区 上月人数 本月人数 金额", free=1))
    filled = type_into(worker.download(), C3=9, D3=800)

    assert "表中原有数字与档案不一致，未修改" in worker.upload(filled)
    assert "表中原有数字将按档案更新" in worker.upload(type_into(filled, A1="2026年7月低保月报表"))
    assert read_rows(worker.download()) == ["桂花新村社区 3 2 800"]


def test_a_list_of_today_under_an_earlier_month_is_a_question(worker):
    assert "晚于标题中的月份" in worker.upload(build_sheet("2026年5月低保名单", "序号 姓名 性别"))


def test_a_count_of_what_was_hardly_entered_is_a_question(worker):
    Person.objects.exclude(hukou_kind="newcomer").update(hukou_kind="")
    page = worker.upload(build_sheet("统计表", "社区 失地农民人数 低保人数 户籍人口", note=JUNE))

    assert "户籍人口：8 人无法判断" in worker.read("?do=download")
    assert "无人登记为“失地农民”" in page
    assert "无人登记为“低保”" not in page


def test_a_log_has_a_row_for_each_visit_made_here_in_its_month(world, roll, worker):
    def record(names, month, day, channel="visit", finding="reached", *, private=False):
        source = uuid.uuid4()
        at = datetime(2026, month, day, 2, tzinfo=UTC)
        fields = {"at": at, "channel": channel, "finding": finding, "private": private, "source_uuid": source}
        replace_contacts([source], [ContactRecord(person=roll[name], **fields) for name in names.split()], TYPED)

    record("shen91", 6, 3)
    record("lu gu", 6, 5, "home")
    record("shen91", 6, 20)
    record("shen91", 7, 1)
    record("xu", 6, 4)  # in another community
    record("jiang", 6, 6, finding="missed")
    record("jiang", 6, 7, "call")
    record("jiang", 6, 8, private=True)
    heads = "走访日期 走访对象 性别 走访内容"

    worker.upload(build_sheet("2026年6月入户走访记录表", heads))
    visits = read_rows(worker.download())
    assert [visit.replace(" 00:00:00", "") for visit in visits] == [
        "2026-06-03 沈桂英 女 _",
        "2026-06-05 陆阿根、顾秀珍 _ _",
        "2026-06-20 沈桂英 女 _",
    ]

    worker.upload(build_sheet("2026年6月独居老人走访记录表", heads))
    filled = worker.download()
    assert read_rows(filled) == [visits[0], visits[2]]

    record("shen91", 6, 25)
    assert "已原样保留" in worker.upload(type_into(filled, C3=None, D3="送米", A5="2026-06-21", B5="钱福生"))
    assert [visit.replace(" 00:00:00", "") for visit in read_rows(worker.download())] == [
        "2026-06-03 沈桂英 女 送米",
        "2026-06-20 沈桂英 女 _",
        "2026-06-21 钱福生 _ _",
        "2026-06-25 沈桂英 女 _",
    ]


@pytest.mark.parametrize(
    ("title", "last_day"),
    [("2026年1-9月统计表", date(2026, 9, 30)), ("2025年度老年人统计表", date(2025, 12, 31)), ("老年人统计表", None)],
)
def test_a_title_names_the_last_day_counted(title, last_day):
    period = find_title_period(title, date(2026, 12, 16))

    assert (period and period.last) == last_day
