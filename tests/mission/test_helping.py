"""The mission's rows 7 to 10, 14 and 18, through the pages alone: pairs, hours, what lies near and what is lent.

Each test begins on 1 December 2026, with ten residents: five in building 1 (1幢) and five in building 2. There is no
facility yet. `site.add_map` adopts a map of one straight road, and puts the two buildings and then any facilities on
it at the given longitudes. There, 0.001 degree is 96 m.
"""

from __future__ import annotations

import pytest
from time_machine import TimeMachineFixture

from tests.mission.installation import (
    COLLEAGUE,
    OFFICE,
    PASSER_BY,
    VILLAGE_WORKER,
    WORKER,
    Installation,
    build_csv,
    finish_job,
)


@pytest.mark.main_path("care", "timebank")
def test_a_computed_pair_visits_and_the_hour_reaches_the_helpers_card(
    site: Installation, time_machine: TimeMachineFixture
) -> None:
    # A helper and a household are paired, both agree, and the suggested visit of 60 minutes is arranged.
    site.import_list(
        "helpers", WORKER, "姓名,门牌,以什么身份,会帮什么,培训管到哪天", "许志远,2幢106,党员,有人说说话,2027-12-01"
    )
    site.import_list(
        "homes",
        WORKER,
        "姓名,门牌,需要帮什么,有多要紧,多久去一次,本人签了字",
        "高立群,1幢101,有人说说话,家里帮不上多少,每月一次,是",
    )
    site.open("/desk/care/pairing/", WORKER).follow("生成结对方案").submit().follow("采用方案").submit()
    form = site.open("/desk/care/answers/", WORKER)
    form.submit(**form.choose("愿意：高立群", "愿意：许志远"))
    form = site.open("/desk/care/week/", WORKER)
    form.submit(**form.choose("已约定"))

    # The next afternoon the visit's slip is entered, and a colleague approves the hour.
    site.move_to(time_machine, "2026-12-02T15:00")
    form = site.open("/desk/care/slips/", WORKER)
    (outcome_field,) = form.main.xpath(".//select/@name")
    form.submit(**{outcome_field: "都好"}, **form.choose("已签名"))
    site.open("/desk/hours/", COLLEAGUE).follow("许志远 → 高立群").follow("审核通过").submit()

    card = site.open("/desk/hours/card/", WORKER).open_first_row()
    assert "许志远" in card.text
    assert "1 小时" in card.text


@pytest.mark.main_path("nearby")
def test_an_uploaded_map_shows_who_cannot_walk_to_a_facility(site: Installation) -> None:
    site.add_activity_room()
    site.add_map("120.002", "120.018", "120.003")  # the two buildings, then the room, which is near the first

    # For each everyday need, the page counts the people who cannot walk to a facility for it.
    gaps = site.open("/desk/nearby/", OFFICE).text
    assert "活动室 5 人" in gaps  # building 2 is 1.4 km from the activity room
    assert "药店" in gaps.partition("暂不统计")[2]  # nobody has entered a pharmacy
    assert "药店 10 人" not in gaps


@pytest.mark.main_path("nearby")
def test_the_rooms_of_a_centre_are_computed_and_published(site: Installation) -> None:
    site.add_map("120.002", "120.018")

    form = site.open("/desk/nearby/sites/centre/", OFFICE)
    job = form.press("开始测算", area_m2="1000", place="桂花社区", points="1幢", people=3000, canteen="优先设置")
    study = finish_job(job).follow("查看结果").follow("公开结果").submit()

    assert "老年食堂" in site.open(study.url.removeprefix("/desk"), PASSER_BY).text


@pytest.mark.main_path("sharing")
def test_a_book_and_a_wheelchair_are_lent_and_returned(site: Installation) -> None:
    site.add_activity_room()
    stock = site.open("/desk/lend/", WORKER).submit(facility="桂花活动室", group="桂花社区居委会")
    stock.follow("无书号图书").submit(title="平凡的世界", barcode="B0001")
    stock.follow("工具、车辆、场地").submit(title="轮椅", barcode="T0001")

    counter = site.open("/desk/lend/", WORKER).press("确定", code="贺敏 2幢102")
    book_lent = counter.press("办理借出", code="B0001")
    # A book is lent for 30 days, of which today is the first.
    assert "已借出：《平凡的世界》，借用人贺敏，12月30日前归还。" in book_lent.text

    wheelchair_lent = counter.press("办理借出", code="T0001")
    assert "已借出：" in wheelchair_lent.text

    book_returned = site.open("/desk/lend/", WORKER).press("确定", code="B0001")
    assert "已归还：《平凡的世界》。" in book_returned.text

    wheelchair_returned = book_returned.press("确定", code="T0001")
    assert "借出中 0" in wheelchair_returned.text


@pytest.mark.main_path("care")
def test_a_villages_existing_pairs_are_imported_by_its_own_way_of_writing_doors(site: Installation) -> None:
    site.import_list(
        "people",
        OFFICE,
        "姓名,村,门牌,出生年份",
        "吴根宝,荷塘村,6组1号,1970",
        "郑阿娥,荷塘村,2组15号,1980",
        "郑阿娥,荷塘村,6组3号,1940",
    )

    table = build_csv("帮扶人,帮扶对象,门牌", "吴根宝,郑阿娥,六组3号")
    question = site.open("/desk/import/pairs/", VILLAGE_WORKER).submit(file=table)
    question.press("按以上选择重新检查", **question.choose("是，均已征得本人同意")).press("确认导入")

    assert "6组3号" in site.open("/desk/care/?show=all", VILLAGE_WORKER).text
