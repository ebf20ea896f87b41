"""Going from door to door: one knock serves every open table, and the answers have consequences.

`street` starts at `NOW`, 28 December 2026. In its building 3幢, 高立群 lives at door 101, 贺敏 at 102, 段建军 at 103
and 程嘉敏 at 201. A table has a row for each resident or place that it covers. `list_walk` returns the doors that a
worker has still to go to, and `read_columns` a resident's tags and extra columns on the roll.
"""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.utils import timezone
from time_machine import TimeMachineFixture

from mulin.apps.rounds.models import Answer, Attempt, Table
from mulin.apps.voice.models import Voice
from mulin.core.gate import SYSTEM
from mulin.core.people import actions as people
from mulin.core.people.actions.dwellings import update_dwelling
from mulin.core.people.changes.erasure import erase_person
from mulin.core.people.models import ContactRecord
from mulin.core.people.models.residence import Dwelling
from mulin.core.places.actions import add_place, get_or_create_door
from mulin.core.practices.actions import disable_optional_features
from mulin.core.records.retention import delete_all_expired
from tests.browsing import Page
from tests.contact_pages import add_resident, list_urgent_tasks, mark_as_alone, read_last_visit
from tests.new_street import NOW, NewStreet, build_photo, list_verify_findings, street
from tests.queries import no_query_per_row
from tests.roll_pages import add_neighbouring_community, get_person, open_record, read_columns, read_csv
from tests.round_pages import (
    answer_door,
    get_row,
    list_walk,
    open_row_door,
    pick_answers,
    press_table_action,
    read_heading,
    read_table,
    start_round,
    type_cell,
)

__all__ = ["street"]

ALL_WELL = {"身体还好": "还好", "取暖": "正常"}
NO_FAULT = {"燃气": "正常", "电线": "正常", "消防": "正常"}


def read_phone(street: NewStreet, name: str) -> str:
    call_page = open_record(street, name).press("拨打")
    phone_link = call_page.main.xpath('string(.//a[starts-with(@href, "tel:")]/@href)')
    return phone_link.removeprefix("tel:")


def press_correction(door: Page, label: str) -> Page:
    buttons = './/button[@form="door-corrections"][starts-with(normalize-space(), $label)]'
    button = door.main.xpath(buttons, label=label)[0]
    return Page(door.client, door.url, {button.get("name"): button.get("value")})


def test_a_cold_wave_round_starts_in_three_presses(street: NewStreet) -> None:
    mark_as_alone("高立群", "钱美芳")

    table = street.open("/desk/rounds/", "worker").follow("寒潮叫应").press("创建登记表")

    assert read_heading(table) == "12月28日寒潮叫应"
    assert list(read_table(table)) == ["高立群", "钱美芳"]
    assert "用途：寒潮关爱 · 保存至 2027年3月28日" in table.text
    assert "上门 王芳 12月28日截止 联系不上时预警 完成 0 / 2 还剩 2 人 我的 2 人" in table.text


@pytest.mark.parametrize(("kind", "count"), [("welfare", "2 人"), ("handout", "0 人"), ("inspection", "11 户")])
def test_the_proposed_rows_are_counted_without_repeating_a_query(street: NewStreet, kind: str, count: str) -> None:
    mark_as_alone("高立群", "钱美芳")
    tables = street.open("/desk/rounds/", "worker")

    with no_query_per_row():
        assert f"目前有 {count}符合" in tables.open(f"new/{kind}/").text


@pytest.mark.main_path("rounds")
def test_a_door_is_knocked_on_once_for_all_tables(street: NewStreet) -> None:
    welfare = start_round(street, "welfare", "高立群", "贺敏")
    check = start_round(street, "check", "高立群", "程嘉敏")
    assert list_walk(street) == ["101", "102", "201"]

    door = open_row_door(street, "高立群")
    assert "用途：寒潮关爱" in door.text
    next_door = answer_door(door, ALL_WELL | {"电话": "13800138000", "联系情况": "联系上本人"})

    assert read_heading(next_door) == "3幢102"
    assert list_walk(street) == ["102", "201"]
    assert "还好 正常 王芳 已完成" in read_table(welfare)["高立群"]
    assert "已完成" in read_table(check)["高立群"]
    assert ContactRecord.objects.count() == 1
    assert read_last_visit(street, "高立群") == "今天"
    assert read_phone(street, "高立群") == "13800138000"
    assert list_verify_findings() == []


def test_a_door_with_nothing_changed_is_one_press(street: NewStreet) -> None:
    table = start_round(street, "check", "高立群", "贺敏")

    next_door = open_row_door(street, "高立群").press("无变化，下一户")

    assert read_heading(next_door) == "3幢102"
    assert "已完成" in read_table(table)["高立群"]


def test_a_form_that_is_sent_twice_counts_once(street: NewStreet) -> None:
    start_round(street, "handout", "高立群")
    door = open_row_door(street, "高立群")

    for _time in range(2):
        answer_door(door, {"领到": "已领取"})

    assert Attempt.objects.count() == 1
    assert get_row("高立群").receipt_count == 1


def test_a_second_hand_out_is_shown(street: NewStreet) -> None:
    table = start_round(street, "handout", "高立群")
    colleagues_door = open_row_door(street, "高立群", "colleague")
    answer_door(open_row_door(street, "高立群"), {"领到": "已领取", "数量": "2"})

    second_hand_out = answer_door(colleagues_door, {"领到": "已领取"})

    assert "同事此前已登记过这一项" in second_hand_out.text
    assert "2 人重复登记" in table.open("?state=review").text

    type_cell(table, "高立群", "received", "不需要", was="已领取")
    assert "重复登记" not in table.open(table.url).text


def test_a_call_for_help_is_urgent_until_it_is_taken_back(street: NewStreet) -> None:
    start_round(street, "welfare", "高立群")
    answer_door(open_row_door(street, "高立群"), ALL_WELL | {"取暖": "需要帮助"})
    assert [name for name, _cause in list_urgent_tasks(street)] == ["高立群"]

    press_correction(open_row_door(street, "高立群"), "撤回")

    assert list_urgent_tasks(street) == []
    assert list_walk(street) == ["101"]
    assert read_last_visit(street, "高立群") == "无走访记录"


def test_the_alarm_says_what_is_needed_although_helpers_are_switched_off(street: NewStreet) -> None:
    disable_optional_features(street=street.street, now=timezone.now())
    start_round(street, "welfare", "高立群")
    note = {f"{get_row('高立群').uuid.hex}-heating-note": "水管冻住了"}
    answer_door(open_row_door(street, "高立群"), {"取暖": "需要帮助"}, **note)

    alarm = street.open("/desk/").open_first_row()

    assert "需要帮助（水管冻住了）" in alarm.text
    assert "未启用" not in alarm.text


def test_no_answer_is_urgent_only_from_somebody_at_risk(street: NewStreet) -> None:
    mark_as_alone("高立群")
    start_round(street, "check", "高立群", "贺敏")

    open_row_door(street, "高立群").press("未联系上").press("未联系上")

    assert [name for name, _cause in list_urgent_tasks(street)] == ["高立群"]
    assert list_walk(street) == []
    assert list_walk(street, query="?state=missed") == ["101", "102"]


def test_declining_finishes_the_door_and_has_no_consequence(street: NewStreet) -> None:
    mark_as_alone("高立群")
    table = start_round(street, "welfare", "高立群")

    answer_door(open_row_door(street, "高立群"), dict.fromkeys(ALL_WELL, "不愿回答"))

    assert list_walk(street) == []
    assert list_urgent_tasks(street) == []

    _headings, row, *_rest = read_csv(table.follow("导出 CSV"))
    name, door, well_answer, heating_answer, *_other_cells = row
    assert (name, door) == ("高立群", "3幢101")
    assert (well_answer, heating_answer) == ("", "")


def test_a_fault_becomes_one_report_with_its_photo(street: NewStreet) -> None:
    start_round(street, "inspection", targets="homes")
    door_url = street.open("/desk/rounds/doors/", "worker").main.xpath('.//ul[@class="walk"]//@href')[0]
    page = street.open(door_url, "worker")
    (gas_field,) = pick_answers(page, {"燃气": "有隐患"})
    details = {f"{gas_field}-note": "软管开裂", f"{gas_field}-photo": build_photo()}

    saved_page = answer_door(page, NO_FAULT | {"燃气": "有隐患"}, **details)
    colleague_page = answer_door(street.open(door_url, "colleague"), {"燃气": "有隐患"})

    voice = Voice.objects.get()
    assert voice.words.text == "安全检查：燃气软管和阀门，有隐患。软管开裂"
    assert voice.thread.attachments.count() == 1
    assert f"已登记为诉求，编号 {voice.thread.number}" in saved_page.text
    assert "”已登记为诉求" in colleague_page.text
    assert list_verify_findings() == []


def test_a_building_is_inspected_and_the_table_repeated_with_a_new_one(street: NewStreet) -> None:
    table = start_round(street, "inspection", targets="buildings")
    building = table.follow("3幢")
    assert "不愿回答" not in building.text
    answer_door(building, NO_FAULT)
    add_place(parent=street.community, kind="building", code="4", name="4幢", by=SYSTEM, now=timezone.now())

    repeated_table = table.follow("复制为新表").submit()

    assert list(read_table(repeated_table)) == ["3幢", "4幢"]
    row_text = read_table(table)["3幢"]
    assert "正常 正常 正常 王芳 已完成" in row_text
    assert "上门" in row_text
    assert not ContactRecord.objects.exists()


@pytest.mark.parametrize(("button", "phone"), [("保留档案", "13900139000"), ("采用回答", "13800138000")])
def test_an_answer_does_not_replace_a_newer_value(street: NewStreet, button: str, phone: str) -> None:
    # Both tables ask for the phone number, and one decision must still settle the conflict for the worker.
    for title in ("信息核对", "年底核对"):
        start_round(street, "check", "高立群", title=title)
    stale_door = open_row_door(street, "高立群")
    answer_door(open_row_door(street, "高立群", "colleague"), {"电话": "13900139000"})

    saved_page = answer_door(stale_door, {"电话": "13800138000", "独居": "是"})

    assert "档案中的“电话”已被修改过，本次回答未写入档案" in saved_page.text
    assert read_phone(street, "高立群") == "13900139000"
    assert list(read_columns("高立群")) == ["alone"]
    assert "核实上门记录" in street.open("/desk/?suggestions=1", "worker").text

    press_correction(open_row_door(street, "高立群"), button)
    assert read_phone(street, "高立群") == phone
    assert "核实上门记录" not in street.open("/desk/?suggestions=1", "worker").text
    # An answer keeps a phone number only encrypted; its plain `value` is masked.
    assert not Answer.objects.filter(value__contains="13800138000").exists()


def test_taking_a_visit_back_restores_the_roll(street: NewStreet) -> None:
    add_resident(street, "周德明", "501", birth_year=1940, phone="13700137000")
    start_round(street, "check", "周德明")
    start_round(street, "welfare", "周德明")
    answer_door(open_row_door(street, "周德明"), ALL_WELL | {"电话": "13800138000", "独居": "是"})

    press_correction(open_row_door(street, "周德明"), "撤回")

    assert read_phone(street, "周德明") == "13700137000"
    assert read_columns("周德明") == {}
    assert not Attempt.objects.exists()


def test_a_wrong_answer_is_shown_again_with_everything_typed(street: NewStreet) -> None:
    start_round(street, "check", "高立群")

    refusal_page = answer_door(open_row_door(street, "高立群"), {"紧急联系人": "高小明", "电话": "1380013800"})

    assert refusal_page.status == 422
    assert {"高小明", "1380013800"} <= set(refusal_page.main.xpath(".//input/@value"))
    assert Attempt.objects.count() == 0
    assert read_columns("高立群") == {}


def test_dialling_keeps_the_answers_and_makes_the_contact_a_call(street: NewStreet) -> None:
    add_resident(street, "周德明", "501", birth_year=1940, phone="13700137000")
    start_round(street, "welfare", "周德明")
    door = open_row_door(street, "周德明")

    dialled_page = door.press("拨打", **pick_answers(door, {"身体还好": "还好"}))
    answer_door(dialled_page, {"取暖": "正常"})

    assert "13700137000" in dialled_page.text
    assert get_row("周德明").outcome == "reached"
    assert ContactRecord.objects.get().channel == "call"


def test_answer_is_kept_although_the_resident_died_or_the_table_was_closed(street: NewStreet) -> None:
    table = start_round(street, "welfare", "高立群", "贺敏", "段建军")
    doors = [open_row_door(street, name) for name in ("高立群", "贺敏")]
    people.record_departure(person=get_person("高立群"), by=SYSTEM, now=timezone.now())
    table.follow("结束本表").submit()

    for door in doors:
        answer_door(door, ALL_WELL)

    assert [get_row(name).outcome for name in ("高立群", "贺敏", "段建军")] == ["reached", "reached", ""]


def test_an_answer_follows_a_merge_and_does_not_revive_somebody_erased(street: NewStreet) -> None:
    duplicate = add_resident(street, "高力群", "101", birth_year=1950)
    start_round(street, "welfare", "高力群", "贺敏")
    doors = [open_row_door(street, name) for name in ("高力群", "贺敏")]
    people.merge_people(keep=get_person("高立群"), other=duplicate, by=SYSTEM, now=timezone.now())
    erase_person(person=get_person("贺敏"), by=SYSTEM, now=timezone.now())

    for door in doors:
        answer_door(door, ALL_WELL)

    assert list(ContactRecord.objects.values_list("person__name", flat=True)) == ["高立群"]
    assert Attempt.objects.get().row == get_row("高立群")


def test_a_worker_of_another_community_cannot_answer(street: NewStreet) -> None:
    add_neighbouring_community(street)
    start_round(street, "welfare", "高立群")

    assert open_row_door(street, "高立群", "neighbour").status == 404
    assert list_walk(street, "neighbour") == []


@pytest.mark.parametrize(
    ("form_values", "cause"),
    [
        ({"label_new1": "信什么宗教？"}, "不得询问"),
        ({"label_new1": "身体情况", "options_new1": "健康 / 精神分裂症"}, "不得询问"),
        ({"title": "上访人员摸排"}, "不得询问"),
        ({"title": "回族居民走访"}, "不得按民族筛选"),
        ({"purpose": ""}, "用途"),
    ],
)
def test_a_refused_subject_makes_no_table(street: NewStreet, form_values: dict[str, str], cause: str) -> None:
    refusal_page = street.open("/desk/rounds/new/welfare/", "worker").send(targets="people", **form_values)

    assert refusal_page.status == 422
    assert Table.objects.count() == 0
    assert cause in refusal_page.text


def test_no_table_selects_by_ethnic_group(street: NewStreet) -> None:
    assert "不得按民族筛选" in street.open("/desk/rounds/new/visit/?ethnicity=回族", "worker").text


def test_a_new_column_is_asked_only_once_it_is_ticked_and_an_answered_one_stays(street: NewStreet) -> None:
    table = start_round(street, "welfare", "高立群")
    answer_door(open_row_door(street, "高立群"), ALL_WELL)

    # The form of the earlier release had the columns too.
    settings = table.follow("本表设置")
    columns = {"has_questions": "True"}
    for column in Table.objects.get().columns:
        key = column.key
        columns |= {
            f"ask_{key}": "on",
            f"label_{key}": column.label,
            f"options_{key}": " / ".join(column.options),
        }

    refusal_page = settings.send(**columns | {"ask_well": ""})
    assert "已有回答，不能删除" in refusal_page.text

    settings.submit(**columns, label_new1="要棉被吗？", options_new1="要、不要")

    assert "要棉被" not in open_row_door(street, "高立群").text
    table.follow("修改分派").submit(asked=[column.key for column in Table.objects.get().columns])
    answer_door(open_row_door(street, "高立群"), {"要棉被": "要"})
    assert "还好 正常 要 王芳 已完成" in read_table(table)["高立群"]


@pytest.mark.parametrize(("days", "tables_left", "answers_left"), [(90, 1, 2), (92, 0, 0)])
def test_answers_go_after_the_period_and_the_visit_stays(
    street: NewStreet, time_machine: TimeMachineFixture, days: int, tables_left: int, answers_left: int
) -> None:
    start_round(street, "welfare", "高立群")
    answer_door(open_row_door(street, "高立群"), ALL_WELL)
    # A welfare table is kept for three months, which here are 90 days, and is deleted after the following day.
    time_machine.move_to(NOW + timedelta(days=days))

    list(delete_all_expired(now=timezone.now()))

    assert Table.objects.count() == tables_left
    assert Answer.objects.count() == answers_left
    assert ContactRecord.objects.count() == 1


def test_a_shop_without_residents_is_inspected(street: NewStreet) -> None:
    system = {"by": SYSTEM, "now": timezone.now()}
    shop_door = get_or_create_door(community=street.community, text="3-105", **system)
    update_dwelling(door=shop_door, use="shop", **system)
    table = start_round(street, "inspection", targets="shops")

    answer_door(table.follow("3幢105"), NO_FAULT | {"消防": "有隐患"})

    assert list(read_table(table)) == ["3幢105"]
    assert Voice.objects.get().words.text == "安全检查：消防通道，有隐患。"


def test_a_shop_from_her_own_file_is_named_on_the_walk_and_on_paper(street: NewStreet) -> None:
    system = {"by": SYSTEM, "now": timezone.now()}
    shop_door = get_or_create_door(community=street.community, text="3-105", **system)
    update_dwelling(door=shop_door, use="shop", **system)
    file = SimpleUploadedFile("商铺.csv", "店名,地址\n老王面馆,3-105\n好邻居超市,人民路18号".encode())
    table = street.open("/desk/rounds/import/", "worker").submit(file=file).press("创建", purpose="联系商户")
    assert "共 2 家商铺" in table.text

    table = press_table_action(table, "分派").submit()
    walk = table.follow("我的 2 家商铺")

    assert "105 老王面馆" in walk.text
    assert "人民路18号 好邻居超市" in walk.text
    sheet = walk.follow("打印")
    assert "3幢105 老王面馆" in sheet.text
    assert "未能进入" in walk.text
    assert "□ 未能进入" in sheet.text
    assert "3幢105 老王面馆" in table.follow("3幢105").text


def test_the_use_of_an_empty_flat_is_recorded_and_taken_back(street: NewStreet) -> None:
    flat = get_or_create_door(community=street.community, text="3-105", by=SYSTEM, now=timezone.now())
    no_personal_columns = dict.fromkeys(("ask_phone", "ask_alone", "ask_contact", "ask_contact_phone"), "")
    table = start_round(street, "check", targets="doors", ask_door_use="on", **no_personal_columns)

    answer_door(table.follow("3幢105"), {"房屋使用": "出租"})
    assert list(Dwelling.objects.filter(use="let").values_list("door", flat=True)) == [flat.pk]

    press_correction(table.follow("3幢105"), "撤回")
    assert not Dwelling.objects.filter(use="let").exists()
    assert flat.dwelling.changes.values_list("edit__source", "undone__source").get() == ("round", "undo")
