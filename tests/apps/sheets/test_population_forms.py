"""Forms that ask for population change, or for the roll of a past day; `tests.sample_month` has the story."""

from __future__ import annotations

from datetime import date

import lxml.html
import pytest

from mulin.core.gate import SYSTEM
from mulin.core.people.actions import add_person
from mulin.core.people.actions.marks import add_resident_mark
from mulin.core.people.changes.erasure import erase_person
from mulin.portal.places.actions import merge_communities
from tests.apps.sheets.form_filling import build_sheet, read_rows
from tests.sample_month import TYPED, type_june

HEADS = "社区 上月末人数 出生 迁入 死亡 迁出 本月末人数 本月末户数"


@pytest.fixture(autouse=True)
def june(world, roll):
    type_june(world, roll)


def test_a_monthly_report_gets_the_figures_of_its_title(worker):
    worker.upload(build_sheet("2026年6月人口变动月报表", HEADS))
    assert read_rows(worker.download()) == ["桂花新村社区 10 1 2 1 2 10 5"]


def test_the_office_counts_a_move_for_both_communities_and_not_in_the_total(office):
    rows = [f"{name} _ _ _ _ _ _ _" for name in ("桂花新村社区", "河埠头", "合计")]
    office.upload(build_sheet("2026年6月人口变动情况统计表", HEADS, *rows, free=0))

    assert read_rows(office.download()) == [
        "桂花新村社区 10 1 2 1 2 10 5",
        "河埠头 1 0 1 0 0 2 _",
        "合计 11 1 2 1 1 12 5",
    ]


def test_a_community_that_was_merged_since_keeps_its_row(world, office):
    merge_communities(place=world.gh, into=world.yx, on=date(2026, 7, 1), by=SYSTEM, now=TYPED)

    office.upload(build_sheet("2026年6月人口变动情况统计表", HEADS))

    assert "桂花新村社区 10 1 2 1 2 10 5" in read_rows(office.download())


def test_group_heads_and_sexes_narrow_the_figures(worker):
    sheet = build_sheet(
        "2026年第二季度人口变动表",
        "性别 期初人数 本期增加 _ _ 本期减少 期末人数",
        "_ _ 小计 出生 迁入 _ _",
        "男 _ _ _ _ _ _",
        "女 _ _ _ _ _ _",
        free=0,
        merges=("A2:A3", "B2:B3", "C2:E2", "F2:F3", "G2:G3"),
    )
    worker.upload(sheet)
    assert read_rows(worker.download(), first=4) == ["男 5 1 0 1 3 3", "女 5 1 1 0 0 6"]


def test_a_tag_in_the_title_narrows_the_figures_and_a_missing_term_is_asked_about(worker):
    page = worker.upload(build_sheet("2026年6月低保人员变动月报表", "社区 上月末人数 死亡 迁出 本月末人数"))

    assert "本期还有新纳入的居民，表中没有对应栏目" in page
    assert read_rows(worker.download()) == ["桂花新村社区 4 1 1 3"]


def test_a_half_year_ends_in_june(worker):
    page = worker.upload(build_sheet("2026年上半年人口变动表", "社区 出生 死亡 迁出 期末人数"))

    assert "本期尚未结束" not in page
    assert read_rows(worker.download()) == ["桂花新村社区 1 1 2 10"]


def test_a_late_entry_is_announced_beside_the_figures_until_the_form_is_updated(world, roll, worker):
    june = "/desk/people/population/?from=2026-06-01&to=2026-06-30"
    dibao = f"{june}&group=mark.dibao%3Dyes"
    worker.upload(build_sheet("2026年6月低保人员变动月报表", "社区 上月末人数 新纳入 本月末人数"))
    worker.download()
    assert "更新这张表" not in worker.client.get(dibao).text

    add_resident_mark(person=roll["jiang"], kind="dibao", starts_on=date(2026, 6, 20), by=world.worker, now=TYPED)
    assert "《2026年6月低保人员变动月报表》填的是 3 人，此后补记了 1 人。" in worker.client.get(dibao).text
    assert "“低保 期末”填的是 3 人，现为 4 人。" in worker.client.get(june).text

    (address,) = lxml.html.fromstring(worker.client.get(dibao).text).xpath("//form[button='更新这张表']/@action")
    worker.follow(worker.client.post(address))
    assert read_rows(worker.download()) == ["桂花新村社区 4 2 4"]
    assert "更新这张表" not in worker.client.get(dibao).text


def test_a_count_that_was_handed_in_is_named_when_the_same_day_gives_another(world, roll, worker):
    sheet = build_sheet("人口统计表（截至2026年6月30日）", "社区 总人数 低保人数")
    worker.upload(sheet)
    worker.download()
    assert "填报的是" not in worker.read()

    add_resident_mark(person=roll["jiang"], kind="dibao", starts_on=date(2026, 6, 20), by=world.worker, now=TYPED)
    page = worker.upload(sheet)

    assert "填报的是 3，现为 4。" in page
    assert "不同的数字共 1 个" in page


def test_each_figure_that_an_erasure_lowers_says_so(roll, worker):
    june = "/desk/people/population/?from=2026-06-01&to=2026-06-30"
    report = build_sheet("2026年6月人口变动月报表", "社区 上月末人数 本月末人数 本月末男性人数 本月末户数")
    assert "可能偏少" not in worker.upload(report)
    assert read_rows(worker.download()) == ["桂花新村社区 10 10 3 5"]

    erase_person(person=roll["jiang"], by=SYSTEM, now=TYPED)

    figures = worker.client.get(june).text
    assert "原数字无误" in figures
    assert "户数不含已删除的档案" in figures

    page = worker.upload(report)
    assert "按网格、标签等统计的人数可能偏少" in page
    assert "户数不含已删除的档案" in page
    assert read_rows(worker.download()) == ["桂花新村社区 10 10 2 4"]

    roster = worker.upload(build_sheet("60岁以上老年人花名册", "姓名 房号", free=8, note="统计到2026年6月11日。"))
    assert "有 1 人的档案已删除" in roster
    assert "有 1 人的档案已删除" in worker.client.get("/desk/people/?on=2026-06-11").text


def test_a_start_before_the_roll_stays_empty(worker):
    page = worker.upload(build_sheet("2026年3月人口变动月报表", "社区 上月末人数 死亡 本月末人数"))

    assert "当时尚未建立居民档案" in page
    assert read_rows(worker.download()) == ["桂花新村社区 _ 0 10"]


def test_a_list_of_a_past_day_has_the_people_and_doors_of_that_day(world, roll, worker):
    add_person(name="钱阿大", place=roll["lu"].place, birth_year=1940, arrival="moved_in", by=world.worker, now=TYPED)

    worker.upload(build_sheet("60岁以上老年人花名册", "姓名 房号", free=8, note="统计到2026年6月11日。"))

    assert read_rows(worker.download()) == [
        "沈桂英 101",
        "陆阿根 102",
        "顾秀珍 102",
        "周德明 201",
        "吴月娥 201",
        "沈桂英 301",
        "蒋宝林 302",
    ]
