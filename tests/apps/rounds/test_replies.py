"""A resident saves the knock by answering with her card or through the group's link.

In `street`, 高立群 lives at door 101 of building 3, and 贺敏 at 102. `list_walk` returns the doors that a worker has
still to go to, and `read_columns` a resident's tags and extra columns on the roll.

`key` is a form's once-only token, and a second post with the same token is ignored. A test that sends one loaded form
for two people therefore gives each a token of its own.
"""

from __future__ import annotations

import re

from mulin.apps.rounds.models import Attempt, Reply
from tests.apps.care.town import sign_in_by_card
from tests.browsing import Page
from tests.contact_pages import add_resident, read_last_visit
from tests.new_street import NewStreet, street
from tests.roll_pages import get_person, read_columns
from tests.round_pages import (
    answer_door,
    list_walk,
    open_row_door,
    open_to_residents,
    pick_answers,
    read_table,
    start_round,
)

__all__ = ["street"]

ALL_WELL = {"身体还好": "还好", "取暖": "正常"}


def open_link(street: NewStreet, table: Page) -> Page:
    """Create the table's link, and open it as somebody who is not signed in."""
    link_page = open_to_residents(table).press("生成链接")
    link = re.findall(r"/rounds/link/\S+", link_page.text)[0]
    return street.open(link, "")


def test_an_answer_by_card_counts_once_a_worker_has_confirmed_it(street: NewStreet) -> None:
    table = start_round(street, "check", "高立群")
    open_to_residents(table)
    form = Page(sign_in_by_card(get_person("高立群")), "/rounds/").follow("在线填写，无需上门")

    thanks_page = form.submit(**pick_answers(form, {"紧急联系人": "高小明"}))
    assert "已收到您的回答，等待社区确认" in thanks_page.text
    assert read_columns("高立群") == {}
    assert list_walk(street) == ["101"]

    table.open(table.url).follow("去确认").press("确认")
    assert read_columns("高立群") == {"contact": "高小明"}
    assert list_walk(street) == []
    assert read_last_visit(street, "高立群") == "无走访记录"  # a reply is recorded as a message, and not as a visit


def test_resident_reads_their_own_answers_and_nobody_elses(street: NewStreet) -> None:
    start_round(street, "welfare", "高立群", "贺敏")
    answer_door(open_row_door(street, "高立群"), ALL_WELL)
    answer_door(open_row_door(street, "贺敏"), ALL_WELL | {"身体还好": "不舒服"})

    own_page = Page(sign_in_by_card(get_person("高立群")), "/rounds/")

    assert "寒潮关爱 身体还好吗：还好；取暖、用水正常吗：正常" in own_page.text
    assert "不舒服" not in own_page.text

    neighbours_url = open_row_door(street, "贺敏").url.replace("/desk/rounds/doors/", "/rounds/")
    assert own_page.open(neighbours_url).status == 404


def test_the_link_shows_nothing_stored_and_answers_a_stranger_alike(street: NewStreet) -> None:
    add_resident(street, "周德明", "501", birth_year=1940, phone="13700137000")
    form = open_link(street, start_round(street, "check", "周德明", title="低保户核对"))
    answers = pick_answers(form, {"紧急联系人": "周小明"})

    residents_thanks = form.submit(name="周德明", door="3-501", key="a" * 22, **answers)
    strangers_thanks = form.submit(name="路人", door="3-501", key="b" * 22, **answers)

    assert not re.search("周德明|137|低保", form.text)
    assert residents_thanks.text == strangers_thanks.text

    residents_reply, strangers_reply = Reply.objects.order_by("pk")
    assert residents_reply.row is not None
    assert strangers_reply.row is None
    assert read_columns("周德明") == {}


def test_a_reply_of_somebody_not_on_the_table_is_assigned_or_discarded(street: NewStreet) -> None:
    table = start_round(street, "welfare", "高立群")
    form = open_link(street, table)
    for name, token in (("贺敏", "a" * 22), ("路人", "b" * 22)):
        form.submit(name=name, door="3-102", key=token, **pick_answers(form, ALL_WELL))

    first_reply = table.open(table.url).follow("去确认")
    # The form for assigning a reply is prefilled with the name that its sender typed, which is 贺敏.
    assigned_reply = first_reply.follow("指定填写人").submit()
    next_reply = assigned_reply.press("确认")
    next_reply.follow("不采用").submit()

    assert (
        "还好 正常 王芳 待办" in read_table(table)["贺敏"]
    )  # anybody can write under her name, so she is still to be met
    assert Reply.objects.count() == 0
    assert Attempt.objects.count() == 1


def test_a_call_for_help_is_urgent_before_it_is_confirmed(street: NewStreet) -> None:
    form = open_link(street, start_round(street, "welfare", "高立群"))

    form.submit(name="高立群", door="3-101", **pick_answers(form, {"取暖": "需要帮助"}))

    (row,) = street.open("/desk/", "worker").main.xpath('.//tr[contains(@class, "is-urgent")]')
    assert "处理居民求助" in row.text_content()


def test_the_link_ends_with_the_table_or_when_it_is_switched_off(street: NewStreet) -> None:
    table = start_round(street, "welfare", "高立群")
    form = open_link(street, table)

    table.follow("结束本表").submit()
    too_late = form.send(name="高立群", door="3-101", **pick_answers(form, ALL_WELL))
    assert "本次登记已结束" in too_late.text

    table.follow("请居民自填").press("停用链接")
    assert form.open(form.url).status == 404
    assert Reply.objects.count() == 0
