"""Count tables, filled through the pages.

A row is written as its cells between blanks; _ is an empty cell. `build_sheet` puts the title in row 1, the headings
from row 2 on, and `free` empty rows below the given ones. `read_rows` reads from row `first`, by default 3.
`worker.do(page, ...)` sends one of the open fill's forms: "who" has its settings; `worker.count` edits one count.

The worker's community, 桂花新村社区, has ten residents in two grids (网格). On 30 June 2026 its households are:

    grid 1  沈桂英 (woman, 91), who lives alone (独居) on the subsistence allowance (低保)
            陆阿根 (man, 80, Party member 党员) and 顾秀珍 (woman, 79)
            周德明 (man, 85), 吴月娥 (woman, 83) and 周建华 (man, 56), all on 低保
    grid 2  another 沈桂英 (woman, 68), who lives alone
            蒋宝林 (man, 93)
            杨小兰 (woman, 35) and 龙志强 (man, 37), who are migrants (流动人口)

That makes these figures, where the elderly (老年人) are those of 60 or older:

            under 60  60 to 79  80 to 89  90 or older  elderly  all
    women          1         2         1            1        4    5
    men            2         0         2            1        3    5
    both           3         2         3            2        7   10

河埠头 has only `roll["xu"]`, a man of 65 who lives alone, and 青石桥社区 has nobody.
"""

from __future__ import annotations

import html
import re

import pytest

from mulin.apps.sheets.models import RememberedForm
from mulin.core.people.models import Handover, Mark, Person
from tests.apps.sheets.form_filling import build_sheet, read_rows

JUNE = "统计到2026年6月30日。"
BY_COMMUNITY = build_sheet(
    "老年人口统计表",
    "社区 总人口 60周岁及以上 _ _ _ 老年人中",
    "_ _ 小计 其中：女性 60-80岁 80岁以上 独居",
    "河埠头 _ _ _ _ _ _",
    "桂花新村社区 _ _ _ _ _ _",
    "青石桥社区 _ _ _ _ _ _",
    "合计 _ _ _ _ _ _",
    free=0,
    merges=("A2:A3", "B2:B3", "C2:F2"),
    note=JUNE,
)
# The columns: residents, elderly, elderly women, aged 60 to 79, aged 80 or more, elderly who live alone.
HB = "河埠头 1 1 0 1 0 1"
GH = "桂花新村社区 10 7 4 2 5 2"
QS = "青石桥社区 _ _ _ _ _ _"


def test_the_office_counts_by_community_and_an_unknown_one_stays_empty(office):
    page = office.upload(BY_COMMUNITY)
    assert "青石桥社区：档案中没有该区域的居民，已留空（不填 0）。" in page

    assert read_rows(office.download(), first=4) == [HB, GH, QS, "合计 11 8 4 3 5 3"]
    assert not Handover.objects.exists()


def test_worker_counts_only_her_own_community(worker):
    page = worker.upload(BY_COMMUNITY)

    assert "不在本次填报范围内" in page
    assert not re.search("不在本次填报范围内[0-9]", page)  # the reason stands alone, without the day
    assert read_rows(worker.download(), first=4) == ["河埠头 _ _ _ _ _ _", GH, QS, "合计 10 7 4 2 5 2"]


def test_figures_run_downwards_by_grid(worker):
    labels = ("户数 户", "实有人口 人", "其中：流动人口 人", "党员 人", "低保户 户", "低保人口 人", "沿街商铺 家")
    form = build_sheet("网格数据表", "指标 单位 第一网格 第二网格 第三网格", *labels, free=0, note=JUNE)
    worker.upload(form)

    assert read_rows(worker.download()) == [
        "户数 户 3 3 _",
        "实有人口 人 6 4 _",
        "其中：流动人口 人 0 2 _",
        "党员 人 1 0 _",
        "低保户 户 2 0 _",
        "低保人口 人 4 0 _",
        "沿街商铺 家 _ _ _",
    ]

    # The roll knows no shops (沿街商铺, in row 9). The worker has that row count those who live alone instead.
    worker.count("row:沿街商铺", mark="alone")
    assert read_rows(worker.download())[-1] == "沿街商铺 家 1 1 _"


def test_a_table_without_named_rows_gets_one_for_each_grid(worker):
    worker.upload(build_sheet("独居老人统计表", "序号 网格 人数 男 女", note=JUNE))
    assert read_rows(worker.download()) == ["1 第1网格 1 0 1", "2 第2网格 1 0 1"]


def test_a_count_links_to_its_people_and_to_those_who_could_not_be_counted(worker, roll):
    # `roll["zhou"]` is 周德明 (85). Without his age, four are known to be 80 or older, and still five to be younger.
    Person.objects.filter(pk=roll["zhou"].pk).update(birth_date=None, birth_year=None)
    Person.objects.update(sex="")
    page = worker.upload(
        build_sheet("人口统计表", "年龄段 人数 其中：女", "80岁及以上 _ _", "80岁以下 _ _", free=0, note=JUNE)
    )

    assert "80岁及以上 · 人数 1 人无法判断" in page
    assert "档案中尚未登记此项" in page
    assert read_rows(worker.download()) == ["80岁及以上 4 _", "80岁以下 5 _"]

    page_html = worker.client.get(worker.url).text
    link = re.search(r'href="([^"]*uncounted=1[^"]*)"', page_html).group(1)
    people_page = worker.client.get(html.unescape(link)).text
    assert "周德明" in people_page
    assert "吴月娥" not in people_page


def test_marks_are_unknown_where_a_community_records_none(office, roll):
    Mark.objects.filter(person=roll["xu"]).delete()
    office.upload(build_sheet("统计表", "社区 总人口 低保人数", "河埠头 _ _", "桂花新村 _ _", free=0, note=JUNE))
    assert read_rows(office.download()) == ["河埠头 1 _", "桂花新村 10 4"]


def test_last_months_figures_are_compared_or_replaced(worker):
    form = build_sheet("统计表", "指标 人数", ["老年人", 6], ["党员", 1], "独居 _", free=0, note=JUNE)
    page = worker.upload(form)

    # The page lists each figure of the file that differs from the roll. Here that is only the elderly in row 3.
    difference = "第 3 行 人数 表中：6；档案：7 老年人"  # "row 3, number: 6 in the file, 7 in the roll, elderly"
    next_panel_heading = "基本信息"
    assert f"{difference} {next_panel_heading}" in page
    assert read_rows(worker.download()) == ["老年人 6", "党员 1", "独居 2"]
    assert read_rows(bytes(RememberedForm.objects.get().blank)) == ["老年人 _", "党员 _", "独居 _"]

    # The form "who" also has the box `replace_rows`, which clears the file's figures and fills them in afresh.
    worker.do("who", replace_rows="on")
    assert read_rows(worker.download()) == ["老年人 7", "党员 1", "独居 2"]


@pytest.mark.parametrize(
    ("title", "rows", "expected"),
    [
        # Age bands exclude each other, so they are added up.
        ("统计表", ("年龄段 合计 男", "60-79岁 _ _", "80岁以上 _ _", "合计 _ _"), ["2 0", "5 3", "7 3"]),
        # The title limits every column to the elderly, of whom 4 are women.
        ("老年人统计表", ("社区 合计 女 90岁以上", "桂花新村 _ _ _"), ["7 4 2"]),
        # Beside the whole population (总人口) and a column of its own for the elderly, all 5 women are counted.
        ("老年人口统计表", ("社区 总人口 女 老年人", "桂花新村 _ _ _"), ["10 5 7"]),
        # One person can be in both rows, so their total is left empty.
        ("统计表", ("类别 人数", "独居 _", "低保 _", "合计 _"), ["2", "4", "_"]),
    ],
    ids=["bands", "title", "whole population", "marks"],
)
def test_totals_and_titles_determine_what_is_counted(worker, title, rows, expected):
    worker.upload(build_sheet(title, *rows, free=0, note=JUNE))

    labelled_rows = [row.split(" ", maxsplit=1) for row in read_rows(worker.download())]
    assert [figures for _label, figures in labelled_rows] == expected


def test_figures_go_beside_their_items_and_a_word_left_over_leaves_one_empty(worker):
    known = ["1 总户数 户 _", "2 总人数 人 _", "3 60岁及以上人数 人 _"]
    unknown = ["4 因贫辍学人数 人 _", "5 硬化道路 公里 _", "6 网格数 _ _", "7 享受人数 人 _", "8 中老年人数 人 _"]
    page = worker.upload(build_sheet("社区情况调查表", "编号 填表项目 单位 数量", *known, *unknown, free=0, note=JUNE))

    assert "因贫辍学人数 我自己填 无法识别统计内容" in page
    assert read_rows(worker.download()) == ["1 总户数 户 6", "2 总人数 人 10", "3 60岁及以上人数 人 7", *unknown]
