"""Visits, calls and helpers write one contact record, from which the last visit and the alarm follow.

The residents of `street` were born in 1950 and have a door each in building 3. 高立群 lives at 101 and 贺敏 at 102, and
nobody lives at 501. The worker is 王芳, and the secretary 桂明月.

Failing to reach somebody raises an alarm, an urgent task, only if nobody else might notice that something happened.
That holds for one who is marked as living alone. For the very old it holds if no younger adult lives at the same door,
or if both the telephone and the door went unanswered.
"""

from __future__ import annotations

import re

import pytest
from django.utils import timezone

from mulin.apps.care.models import FollowUp
from mulin.apps.diary.visit_results import infer_visit_result
from mulin.core.gate import SYSTEM
from mulin.core.people.actions import undo_departure
from mulin.core.people.models import ContactRecord, Person
from tests.browsing import Page
from tests.contact_pages import add_resident, list_urgent_tasks, mark_as_alone, read_last_visit
from tests.new_street import NewStreet, street
from tests.roll_pages import get_person, open_door, open_record

__all__ = ["street"]


def note_visit(street: NewStreet, name: str, **typed: str) -> Page:
    return open_record(street, name).follow("登记走访").submit(**typed)


def record_call(street: NewStreet, name: str, result: str) -> Page:
    return open_record(street, name).press("拨打").press("保存", result=result)


def test_colleagues_learn_of_a_visit_but_not_its_private_words(street: NewStreet) -> None:
    saved_page = note_visit(street, "高立群", result="seen", text="女儿春节不回来", private="on")

    assert "已记为：高立群，上门，联系上本人" in saved_page.text
    for role in ("worker", "secretary", "office"):
        assert read_last_visit(street, "高立群", role) == "今天"

    record = open_record(street, "高立群", role="secretary").text
    assert "联系上本人 · 王芳" in record
    assert "女儿春节" not in record


def test_note_without_a_visit_result_is_not_a_visit(street: NewStreet) -> None:
    entry = street.open("/desk/diary/note/", "worker").submit(text="楼上说这家半夜很吵", door="3-101")
    for role in ("worker", "secretary"):
        assert read_last_visit(street, "高立群", role) == "无走访记录"

    entry.follow("修改走访结果").submit(result="seen")
    assert read_last_visit(street, "高立群") == "今天"

    entry.follow("修改走访结果").submit(result="")
    assert read_last_visit(street, "高立群") == "无走访记录"


@pytest.mark.parametrize(
    ("text", "result"),
    [
        ("见到本人，一切都好", "seen"),
        ("没有人来看她，本人说想找人聊聊", ""),
        ("一切都好", ""),
        ("水管漏了，已联系物业", ""),
        ("没有人来看她，陪她聊了半小时", ""),
        ("见到她儿子，说她都好", ""),
        ("见到本人的儿子", ""),
        ("见到本人儿子，棉被已转交", ""),
        ("女儿来电转告，本人说不冷", ""),
        ("邻居反映，本人说不出话了", ""),
        ("邻居上周去过，见到本人", ""),
        ("已见到本人", "seen"),
        ("一直无法见到本人", ""),
        ("敲门没人应", "missed"),
        ("家里没人", "missed"),
        ("无人在家，留了字条", "missed"),
        ("不在家", "missed"),
        ("上门未遇", "missed"),
        ("打电话不接，敲门也没动静", "missed"),
        ("电话打不通", "unanswered"),
        ("手机关机", "unanswered"),
        ("电话联系，本人说都好", ""),
        ("电话联系，说都好", ""),
        ("敲门没人应，后来在楼下见到", ""),
        ("邻居说去女儿家了", ""),
    ],
)
def test_visit_result_is_inferred_from_the_text_or_left_open(text: str, result: str) -> None:
    assert infer_visit_result(text) == result


def test_unclear_words_are_asked_about_and_a_chosen_result_needs_no_words(street: NewStreet) -> None:
    question_page = note_visit(street, "贺敏", text="邻居说去女儿家了")
    assert "未选择结果" in question_page.text
    assert read_last_visit(street, "贺敏") == "无走访记录"

    saved_page = note_visit(street, "贺敏", result="seen")
    assert "已记为：贺敏，上门，联系上本人" in saved_page.text
    assert read_last_visit(street, "贺敏") == "今天"


def test_a_visit_belongs_to_the_person_and_not_to_the_flat(street: NewStreet) -> None:
    add_resident(street, "高小明", number="101", birth_year=1980)
    note_visit(street, "高立群", result="seen")
    assert read_last_visit(street, "高小明") == "无走访记录"

    # 高立群 moves in with 贺敏, and somebody new takes his place.
    Person.objects.filter(name="高立群").update(place=get_person("贺敏").place, place_path="BG/GH/3/102/")
    add_resident(street, "新住户", number="101", birth_year=1990)
    assert read_last_visit(street, "高立群") == "今天"
    assert read_last_visit(street, "新住户") == "无走访记录"
    assert read_last_visit(street, "贺敏") == "无走访记录"


def test_a_visit_to_a_shared_flat_counts_only_for_the_one_who_is_said_to_have_been_met(street: NewStreet) -> None:
    son = add_resident(street, "钱小明", number="302", birth_year=1980)
    mark_as_alone("钱美芳")
    note_visit(street, "钱美芳", result="missed")

    entry = open_door(street, "302").follow("登记走访").submit(result="seen", text="儿子开的门，没看到钱美芳")
    assert "未记到个人" in entry.text
    assert list_urgent_tasks(street) == [("钱美芳", "未联系上")]
    assert [read_last_visit(street, name) for name in ("钱美芳", "钱小明")] == ["无走访记录", "无走访记录"]

    entry.follow("关联居民").submit(household="", person=[str(son.uuid)])
    entry.follow("关联居民").submit(household="", person=[str(son.uuid), str(get_person("钱美芳").uuid)])
    assert list_urgent_tasks(street) == [("钱美芳", "未联系上")]
    assert [read_last_visit(street, name) for name in ("钱美芳", "钱小明")] == ["无走访记录", "今天"]

    entry.follow("关联居民").submit(household="", person=[str(get_person("钱美芳").uuid)])
    assert list_urgent_tasks(street) == []


def test_a_relatives_good_news_in_a_note_does_not_end_the_alarm(street: NewStreet) -> None:
    mark_as_alone("钱美芳")
    note_visit(street, "钱美芳", result="missed")

    saved_page = note_visit(street, "钱美芳", text="儿子来领棉被，说她挺好")

    assert "未选择结果" in saved_page.text
    assert list_urgent_tasks(street) == [("钱美芳", "未联系上")]


def test_a_visit_written_for_the_wrong_door_moves_to_the_right_one(street: NewStreet) -> None:
    visit_page = note_visit(street, "高立群", result="seen")

    visit_page.open("?do=change").submit(door="3-102")

    assert read_last_visit(street, "高立群") == "无走访记录"
    assert read_last_visit(street, "贺敏") == "今天"


def test_no_answer_from_somebody_alone_is_urgent_until_she_is_reached(street: NewStreet) -> None:
    mark_as_alone("钱美芳")
    for name in ("孙国平", "钱美芳", "钱美芳"):
        note_visit(street, name, result="missed")
    assert list_urgent_tasks(street) == [("钱美芳", "未联系上")]
    assert read_last_visit(street, "钱美芳") == "无走访记录"

    visit_page = note_visit(street, "钱美芳", result="seen")
    assert list_urgent_tasks(street) == []

    visit_page.follow("修改走访结果").submit(result="")
    assert list_urgent_tasks(street) == [("钱美芳", "未联系上")]


def test_a_very_old_man_with_family_is_searched_for_when_telephone_and_door_both_fail(street: NewStreet) -> None:
    add_resident(street, "祁望山", number="101", birth_year=1943, phone="13900007001")  # with the younger 高立群
    record_call(street, "祁望山", "missed")
    assert list_urgent_tasks(street) == []

    note_visit(street, "祁望山", result="missed")
    assert list_urgent_tasks(street) == [("祁望山", "未联系上")]

    record_call(street, "祁望山", "seen")
    assert list_urgent_tasks(street) == []
    assert read_last_visit(street, "祁望山") == "无走访记录"


def test_a_call_pressed_by_mistake_is_taken_back_with_its_alarm(street: NewStreet) -> None:
    # He is alone at this door, so one unanswered call is enough for the alarm.
    add_resident(street, "祁望山", number="501", birth_year=1943, phone="13900007001")
    record = record_call(street, "祁望山", "missed")
    assert list_urgent_tasks(street) == [("祁望山", "未联系上")]

    record.follow("电话联系").follow("撤销记录").submit()
    assert list_urgent_tasks(street) == []
    assert not ContactRecord.objects.exists()


def test_a_search_goes_up_to_the_secretary_and_may_end_in_a_death(street: NewStreet) -> None:
    mark_as_alone("钱美芳")
    note_visit(street, "钱美芳", result="missed")
    follow_up = FollowUp.objects.get()
    assert follow_up.owner == street.logins["worker"]

    page = street.open(f"/desk/care/follow-ups/{follow_up.uuid}/", "worker")
    assert re.search("未联系上.*上门走访 · 王芳", page.text)
    # The main button opens the form for the result of the search. Finding nobody keeps the task urgent the first time,
    # and passes it to the secretary the second time.
    page = page.follow_main_button().submit(result="missing")
    page = page.follow_main_button().submit(result="missing")
    assert "请立即电话告知桂明月" in page.text
    assert list_urgent_tasks(street) == [("钱美芳", "查找未果，已上报")]

    date_of_death_form = page.follow_main_button().submit(result="died")
    date_of_death_form.submit()
    assert get_person("钱美芳").died
    assert list_urgent_tasks(street) == []


def test_a_search_goes_on_when_the_death_that_ended_it_is_undone(street: NewStreet) -> None:
    mark_as_alone("钱美芳")
    note_visit(street, "钱美芳", result="missed")
    page = street.open(f"/desk/care/follow-ups/{FollowUp.objects.get().uuid}/", "worker")
    date_of_death_form = page.follow_main_button().submit(result="died")
    date_of_death_form.submit()

    undo_departure(person=get_person("钱美芳"), by=SYSTEM, now=timezone.now())

    assert list_urgent_tasks(street) == [("钱美芳", "未联系上")]


def test_a_call_for_help_is_urgent_for_anybody_and_a_later_visit_does_not_end_it(street: NewStreet) -> None:
    note_visit(street, "孙国平", result="help", text="摔了一跤")
    note_visit(street, "孙国平", result="seen")

    assert list_urgent_tasks(street) == [("孙国平", "急需帮助")]


def test_a_households_call_for_help_names_the_eldest_whose_age_is_known(street: NewStreet) -> None:
    add_resident(street, "祁望山", number="101", birth_year=1943)
    Person.objects.filter(name="高立群").update(birth_year=None, birth_date=None)

    open_door(street, "101").follow("登记走访").submit(result="help", text="家里断粮了")

    assert list_urgent_tasks(street) == [("祁望山", "急需帮助")]
