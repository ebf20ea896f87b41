"""A form's list and counts are filters of the residents' list. `test_count_tables` describes the residents."""

from __future__ import annotations

import json
from datetime import timedelta

import lxml.html
import pytest
from django.utils import timezone

from mulin.apps.sheets.models import Fill
from mulin.apps.sheets.rules.setup import FormSetup, SlotAssignment
from mulin.core.dates import to_local_date
from mulin.core.people.models import Mark, MarkKind
from tests.apps.sheets.form_filling import Desk, build_sheet, read_rows, read_text
from tests.apps.sheets.test_collections import start_filling_answer
from tests.apps.sheets.test_count_tables import JUNE
from tests.browsers import signed_in
from tests.browsing import Page
from tests.sample_month import TYPED, type_june
from tests.sample_residents import DAY


def list_offered(desk: Desk, name: str, query: str = "") -> dict[str, str]:
    """The values of one filter on the open fill's page, by their labels."""
    boxes = lxml.html.fromstring(desk.client.get(desk.url + query).text).xpath(f"//input[@name='{name}']")
    return {box.tail: box.get("value") for box in boxes}


def test_a_list_is_chosen_in_place_by_estate_own_column_and_day_of_leaving(world, roll, worker):
    kind = {"months": 12, "proposed_at": TYPED, "approved_at": TYPED, "place_path": world.gh.path}
    MarkKind.objects.create(code="school", name="文化程度", type="text", **kind)
    for name, schooling in (("lu", "小学"), ("zhou", "小学"), ("wu", "初中,肄业")):
        Mark.objects.create(person=roll[name], kind="school", value=schooling, checked_on=DAY, check_due_on=DAY)
    worker.upload(build_sheet("统计表", "项目 人数", "小学文化 _", free=0, note=JUNE))
    worker.count("row:小学文化", **{"mark.school": list_offered(worker, "mark.school", "?edit=row:小学文化")["小学"]})
    assert read_rows(worker.download()) == ["小学文化 2"]

    worker.upload(build_sheet("慰问名单", "姓名 性别", note=JUNE))

    worker.do("columns", compound=list_offered(worker, "compound")["桂花北院"])
    assert "小区或自然村：桂花北院" in worker.read()
    page = worker.do("columns", **{"mark.school": list_offered(worker, "mark.school")["初中,肄业"]})
    assert "1 人无法判断" in page
    assert read_rows(worker.download()) == ["吴月娥 女"]

    worker.press("清除条件 文化程度")
    assert read_rows(worker.download()) == ["周德明 男", "吴月娥 女", "周建华 男"]

    type_june(world, roll)
    worker.press("不限条件")
    worker.do("columns", departed="month")
    assert read_rows(worker.download()) == ["周德明 男", "龙志强 男"]
    worker.do("columns", departed=False, departed_from="2026-01-01", departed_to="2026-06-01")
    worker.do("columns", departed_to="2026-06-15")
    assert read_rows(worker.download()) == ["周德明 男", "孙阿娣 女"]

    refused = worker.post("columns", age_from="70", age_to="60")
    assert "最小年龄不能大于最大年龄" in read_text(refused)
    assert 'value="70"' in refused.text


def test_each_building_gets_a_row_and_a_figure_opens_its_people(world, roll, worker):
    worker.upload(build_sheet("人口统计表", "楼栋 总人口 低保人数 销户数", note=JUNE))
    worker.count("销户数", departed="year")
    assert read_rows(worker.download())[1:] == ["2幢 3 3 0", "1幢 3 1 0", "3幢 4 0 1"]  # the first is empty

    links = lxml.html.fromstring(worker.client.get(worker.url).text).xpath("//td/a[contains(@href, 'departed')]/@href")
    people = read_text(worker.client.get(links[-1]))
    assert "孙阿娣" in people
    assert "筛选出 1 项" in people

    worker.do("columns", compound=list_offered(worker, "compound")["桂花新村"])
    assert read_rows(worker.download()) == ["1幢 3 1 0", "3幢 4 0 1"]

    worker.upload(build_sheet("住户统计表", "楼栋 户数", "1幢 _", "桂花北院2幢 _", "合计 _", free=0, note=JUNE))
    worker.press("不限条件")
    assert read_rows(worker.download()) == ["1幢 2", "桂花北院2幢 1", "合计 3"]


def test_a_group_of_columns_is_narrowed_once(worker):
    rows = ("社区 关爱对象（不含外出） _ _ _", "_ 小计 男 女 行动不便")
    form = build_sheet("统计表", *rows, merges=["A2:A3", "B2:E2"], note=JUNE)
    assert "本组共 4 项" in worker.upload(form)

    worker.count("group:关爱对象", age_from="80")
    worker.count("关爱对象/行动不便", mark="disabled")
    assert read_rows(worker.download(), first=4) == ["桂花新村社区 5 3 2 1"]

    assert "请确认" not in worker.upload(form)
    worker.count("group:关爱对象", age_from="85")
    assert read_rows(worker.download(), first=4) == ["桂花新村社区 3 2 1 0"]


def test_the_offices_buildings_survive_being_sent_down(office, worker, roll):
    other = Desk(signed_in("yx-worker", "worker", roll.hb))
    office.upload(build_sheet("老年人名单", "姓名 性别", note=JUNE))
    office.do("columns", community="BG/GH/")
    office.do("columns", community=False, building=roll.buildings["3"].path)
    due_on = to_local_date(timezone.now()) + timedelta(days=5)
    Page(office.client, f"{office.url}?do=send").submit(due_on=due_on, confirm="on")  # the form has a note

    start_filling_answer(worker, "BG/GH/")
    assert read_rows(worker.download()) == ["沈桂英 女", "蒋宝林 男"]

    start_filling_answer(other, roll.hb.path)
    assert "不在本次填报范围内" in other.do("columns", sex="male")
    assert read_rows(other.download()) == []


def test_a_setup_that_the_former_filters_stored_means_the_same(worker):
    worker.upload(build_sheet("空巢统计表", "社区 甲类 乙类 丙类", note=JUNE))
    sources = {"甲类": "count:sex=female", "乙类": "count:age=..59&everybody=1", "丙类": "count:households=1"}
    slots = {"社区": SlotAssignment("fact:community")} | {key: SlotAssignment(one) for key, one in sources.items()}
    setup = FormSetup(mode="counts", slots=slots, query="mark=alone&mark=disabled&age=60..")
    stored = json.loads(setup.to_json())
    for new_key in ("confirmed_notes", "nothing", "lists_self"):
        del stored[new_key]
    Fill.objects.update(setup=json.dumps(stored))

    worker.do("columns")
    for key in sources:
        worker.count(key)

    assert FormSetup.from_json(Fill.objects.get().setup).query == setup.query
    assert read_rows(worker.download()) == ["桂花新村社区 3 3 3"]


@pytest.mark.parametrize("note", ["", JUNE], ids=["today", "past day"])
def test_a_figure_of_households_opens_one_resident_of_each(worker, note):
    worker.upload(build_sheet("统计表", "指标 数量", "低保户 _", "低保人数 _", free=0, note=note))
    assert read_rows(worker.download()) == ["低保户 2", "低保人数 4"]

    page = lxml.html.fromstring(worker.client.get(worker.url).text)
    households = read_text(worker.client.get(page.xpath("//a[contains(@href, 'per_household')]/@href")[0]))
    assert "筛选出 2 项" in households
    assert "周德明" in households
    assert "吴月娥" not in households
