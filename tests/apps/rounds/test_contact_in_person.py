"""Only a stated contact with the resident herself ends her alarm or counts as her visit.

In `street`, 钱美芳 is the only resident of door 302. The fixture `welfare` is a cold-wave table on which she has not
opened her door.
"""

from __future__ import annotations

import re

import pytest

from tests.apps.care.town import sign_in_by_card
from tests.apps.rounds.test_doors import ALL_WELL, NO_FAULT, press_correction
from tests.apps.rounds.test_replies import open_link
from tests.browsing import Page
from tests.contact_pages import add_resident, list_urgent_tasks, mark_as_alone, read_last_visit
from tests.new_street import NewStreet, street
from tests.roll_pages import get_person, open_record
from tests.round_pages import (
    answer_door,
    open_row_door,
    open_to_residents,
    pick_answers,
    press_row_button,
    start_round,
    type_cell,
)

__all__ = ["street"]

HER = "钱美芳"
MISSING = (["未联系上"], "无走访记录")
VISITED: tuple[list[str], str] = ([], "今天")
REACHED_WITHOUT_VISIT: tuple[list[str], str] = ([], "无走访记录")


@pytest.fixture
def welfare(street: NewStreet) -> Page:
    mark_as_alone(HER)
    table = start_round(street, "welfare", HER)
    open_row_door(street, HER).press("未联系上")
    return table


def read_state(street: NewStreet) -> tuple[list[str], str]:
    """Return the causes of her alarms, and her last visit."""
    return [cause for name, cause in list_urgent_tasks(street) if name == HER], read_last_visit(street, HER)


def count_summary_visits(street: NewStreet) -> int:
    counts = re.findall(r"入户走访(\d+)户次", street.open("/desk/worklog/summary/").text)
    return int(counts[0]) if counts else 0


def tick(door: Page, label: str, section: str) -> dict[str, str]:
    """Return the form's value for a choice in the section whose heading has these words."""
    path = ".//section[contains(.//h2, $section)]//label[normalize-space()=$label]//input"
    (choice,) = door.main.xpath(path, section=section, label=label)
    return {choice.name: choice.get("value")}


@pytest.mark.parametrize(
    ("kind", "column", "value", "query"),
    [
        ("handout", "signer", "儿子代领", ""),
        ("handout", "received", "已领取", "?day=2026-12-28&how=visit"),
        ("check", "contact", "钱小明", "?how=call"),
        ("welfare", "well", "还好", ""),
    ],
)
@pytest.mark.usefixtures("welfare")
def test_a_cell_is_no_contact(street: NewStreet, kind: str, column: str, value: str, query: str) -> None:
    table = start_round(street, kind, HER, title="另一项任务")

    assert "error" not in type_cell(table.open(table.url + query), HER, column, value)

    assert read_state(street) == MISSING
    assert count_summary_visits(street) == 0


@pytest.mark.usefixtures("welfare")
def test_a_rows_contact_is_stated_by_its_button_and_can_be_taken_back(street: NewStreet) -> None:
    table = start_round(street, "check", HER)
    press_row_button(table, HER, "无变化")
    assert read_state(street) == MISSING

    press_row_button(table, HER, "联系上本人")
    assert read_state(street) == VISITED
    assert count_summary_visits(street) == 1

    press_row_button(table, HER, "撤回")
    assert read_state(street) == MISSING


def test_a_call_for_help_in_a_cell_is_urgent_and_does_not_find_her(street: NewStreet, welfare: Page) -> None:
    type_cell(welfare, HER, "heating", "需要帮助")
    assert read_state(street) == (["急需帮助", "未联系上"], "无走访记录")

    type_cell(welfare, HER, "heating", "正常", was="需要帮助")
    assert read_state(street) == MISSING
    assert " 联系上本人" not in open_record(street, HER).text


@pytest.mark.parametrize(("choice", "state"), [("", MISSING), ("他人代答或代领", MISSING), ("联系上本人", VISITED)])
@pytest.mark.usefixtures("welfare")
def test_a_hand_out_at_the_door_is_a_contact_only_if_that_is_ticked(
    street: NewStreet, choice: str, state: tuple[list[str], str]
) -> None:
    start_round(street, "handout", HER)
    door = open_row_door(street, HER)  # it has the cold wave's columns too, which stay unanswered

    answer_door(door, {"领到": "已领取"}, **(tick(door, choice, "物资发放") if choice else {}))

    assert read_state(street) == state


@pytest.mark.parametrize(("choice", "state"), [("", MISSING), ("他人代答或代领", MISSING), ("联系上本人", VISITED)])
@pytest.mark.usefixtures("welfare")
def test_a_door_asks_once_for_each_person_who_answered(
    street: NewStreet, choice: str, state: tuple[list[str], str]
) -> None:
    start_round(street, "handout", HER)
    door = open_row_door(street, HER)
    assert door.text.count("联系情况") == 1

    answer_door(door, ALL_WELL | {"领到": "已领取"}, **(tick(door, choice, "物资发放") if choice else {}))

    assert read_state(street) == state


@pytest.mark.usefixtures("welfare")
def test_the_tick_that_was_there_beforehand_gives_way_to_a_choice_about_her_flat(street: NewStreet) -> None:
    start_round(street, "inspection", targets="doors")
    door = open_row_door(street, HER)

    answer_door(door, ALL_WELL | NO_FAULT, **tick(door, "他人代答或代领", "安全检查"))

    assert read_state(street) == MISSING


@pytest.mark.usefixtures("welfare")
def test_her_own_answers_end_the_alarm_until_they_are_taken_back(street: NewStreet) -> None:
    door = open_row_door(street, HER)
    answer_door(door, ALL_WELL, **tick(door, "他人代答或代领", "寒潮"))
    assert read_state(street) == MISSING

    door = open_row_door(street, HER)
    door.press("未联系上", **pick_answers(door, {"取暖": "正常"}))
    assert read_state(street) == MISSING

    answer_door(open_row_door(street, HER), ALL_WELL)
    assert read_state(street) == VISITED

    press_correction(open_row_door(street, HER), "撤回")
    assert read_state(street) == MISSING


def test_she_is_missed_although_somebody_else_takes_her_quilt_at_the_same_knock(street: NewStreet) -> None:
    start_round(street, "handout", HER)
    start_round(street, "welfare", HER)
    door = open_row_door(street, HER)

    door.press("未联系上", **pick_answers(door, {"领到": "已领取"}))

    assert read_state(street) == MISSING


@pytest.mark.usefixtures("welfare")
def test_a_visit_to_a_shared_flat_counts_for_the_flat_and_for_nobody_in_it(street: NewStreet) -> None:
    add_resident(street, "钱小明", "302", birth_year=1980)
    door = start_round(street, "inspection", targets="doors").follow("3幢302")

    answer_door(door, NO_FAULT, **tick(door, "联系上住户", "安全检查"))

    assert read_state(street) == MISSING
    assert count_summary_visits(street) == 1
    assert "未确认联系上本人" in open_record(street, HER).text
    assert "90 天内走访过 1 户" in street.open(f"/desk/buildings/{get_person(HER).place.parent.uuid}/").text


@pytest.mark.usefixtures("welfare")
def test_a_visit_to_her_own_flat_is_hers_if_she_is_said_to_have_been_met(street: NewStreet) -> None:
    table = start_round(street, "inspection", targets="doors")
    answer_door(table.follow("3幢302"), NO_FAULT)
    assert read_state(street) == MISSING

    press_row_button(table, "3幢302", "联系上住户")
    assert read_state(street) == VISITED


def test_one_press_does_not_say_that_two_people_were_met(street: NewStreet) -> None:
    add_resident(street, "钱小明", "302", birth_year=1980)
    start_round(street, "visit", HER, "钱小明")
    door = open_row_door(street, HER)
    assert "联系上本人，下一户" not in door.text

    answer_door(door, {}, **tick(door, "联系上本人", "钱小明"))

    assert [read_last_visit(street, name) for name in (HER, "钱小明")] == ["无走访记录", "今天"]


def test_a_reply_in_her_name_through_the_link_is_no_contact(street: NewStreet, welfare: Page) -> None:
    form = open_link(street, welfare)
    form.submit(name=HER, door="3-302", **pick_answers(form, ALL_WELL))

    welfare.open(welfare.url).follow("去确认").press("确认")

    assert read_state(street) == MISSING


@pytest.mark.parametrize(("sender", "state"), [(HER, REACHED_WITHOUT_VISIT), ("贺敏", MISSING)])
@pytest.mark.usefixtures("welfare")
def test_a_reply_by_card_is_a_contact_with_its_holder_alone(
    street: NewStreet, sender: str, state: tuple[list[str], str]
) -> None:
    table = start_round(street, "check", sender)
    open_to_residents(table)
    form = Page(sign_in_by_card(get_person(sender)), "/rounds/").follow("在线填写，无需上门")
    form.submit(**pick_answers(form, {"紧急联系人": "钱小明"}))

    table.open(table.url).follow("去确认").follow("指定填写人").submit(target=HER).press("确认")

    assert read_state(street) == state
