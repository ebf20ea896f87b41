"""A year of a club's leader, who has only her neighbour card. It begins on 1 December 2026; 贺敏 leads the choir."""

from __future__ import annotations

import pytest
from django.utils import timezone
from time_machine import TimeMachineFixture

from mulin.core.access.actions import issue_neighbour_card
from mulin.core.access.models import Login
from mulin.core.access.viewers import get_viewer_by_ref
from mulin.core.gate import SYSTEM
from mulin.core.notifications.actions import set_notification_preference
from mulin.core.notifications.models import Notification
from mulin.core.people.models import Person
from tests.apps.care.town import sign_in_by_card
from tests.browsing import Page
from tests.mission.installation import OFFICE, PASSER_BY, RESIDENTS, WORKER, Installation
from tests.open_tasks import list_tasks_starting_with


def open_with_card(name: str, url: str) -> Page:
    return Page(sign_in_by_card(Person.objects.get(name=name)), url)


def read_members(club: Page) -> list[str]:
    return [name.strip() for name in club.open(club.url).main.xpath('.//*[@id="members"]//li/div/text()')]


def read_untold(page: Page) -> list[str]:
    return page.main.xpath('.//*[@id="told"]/div/p//b/text()')


def list_people_to_call() -> set[str]:
    return set(Notification.objects.filter(done_at=None).values_list("person__name", flat=True))


@pytest.fixture
def choir(site: Installation) -> Page:
    """The choir's page as its leader sees it."""
    form = site.open("/desk/associations/", WORKER).follow("新建社团")
    club = form.press("新建社团", name="桂花合唱队", leader="贺敏", purpose="一起唱歌", on="2024年")
    return open_with_card("贺敏", club.url)


def add_members_at_counter(site: Installation, choir: Page, *names: str) -> None:
    site.open(choir.url, WORKER).follow("新增成员").submit(names="\n".join(names))


def announce_rehearsals(choir: Page) -> Page:
    form = choir.follow("安排社团活动")
    return form.submit(
        title="排练", day="2026-12-08", starts="9:00", ends="10:30", weeks="3", spot="活动室", then_post=[]
    )


def test_she_adds_members_and_learns_nothing_of_the_roll(site: Installation, choir: Page) -> None:
    card = issue_neighbour_card(Person.objects.get(name="陆文华"), by=SYSTEM, now=timezone.now()).card

    # 高立群 is on the roll with this telephone, and 马兰 is not on it.
    added = choir.follow("新增成员").submit(names=f"马兰 13900001234\n高立群 13800000000\n{card.number}")

    assert read_members(choir) == ["贺敏", "陆文华", "马兰", "高立群"]
    assert "不在册" not in added.text
    assert set(Person.with_guests.filter(guest=True).values_list("name", flat=True)) == {"马兰", "高立群"}
    assert choir.open("/desk/people/").status in {403, 404}

    # The worker is asked whether he is the resident.
    worker = get_viewer_by_ref(f"login:{Login.objects.get(username=WORKER).uuid}", today=timezone.localdate())
    (task,) = list_tasks_starting_with("people.guest", worker, now=timezone.now())
    assert "高立群" in site.open(task.url, WORKER).text


def test_a_double_or_a_wrong_card_is_questioned_and_keeps_what_she_typed(choir: Page) -> None:
    refused = choir.follow("新增成员").send(names="马兰\nABCD-2345")
    assert "也不是有效的邻里卡卡号" in refused.text
    assert "马兰" in refused.text

    asked = choir.follow("新增成员").send(names="马兰\n贺敏")
    assert "名单里已经有贺敏" in asked.text
    assert read_members(choir) == ["贺敏"]

    asked.submit(**asked.choose("已核对"))
    assert read_members(choir) == ["贺敏", "马兰", "贺敏"]
    assert "1948" not in choir.follow("登记退出").text  # her year of birth, by which staff tell the two apart


def test_she_takes_back_a_wrong_member_and_a_wrong_leaving(choir: Page) -> None:
    club = choir.follow("新增成员").submit(names="马兰\n马蓝")

    club = club.follow("撤销新增成员").submit(member="马蓝")
    assert not Person.with_guests.filter(name="马蓝").exists()

    club = club.follow("登记退出").submit(member="马兰")
    assert read_members(choir) == ["贺敏"]

    club.follow("撤销退出登记").submit(member="马兰")
    assert read_members(choir) == ["贺敏", "马兰"]


def test_she_sees_who_was_told_of_a_cancellation_and_tells_the_others(
    site: Installation, choir: Page, time_machine: TimeMachineFixture
) -> None:
    add_members_at_counter(site, choir, "高立群", "段建军", "程嘉敏")
    choir.follow("新增成员").submit(names="马兰 13900001234")
    muted = Person.objects.get(name="程嘉敏")
    set_notification_preference(
        person=muted, way="none", address="", pace="once", by=SYSTEM.with_grant("people.edit", ""), now=timezone.now()
    )
    announce_rehearsals(choir)

    rehearsal = choir.open(choir.url).follow("排练").follow("取消场次").submit(why="老师病了")
    assert "安排有变，还有 4 人没通知到。" in rehearsal.text
    assert "选择了不接收通知，社区不会联系： 程嘉敏" in rehearsal.text
    assert "13800000000" not in rehearsal.response.text

    form = rehearsal.follow_main_button()
    assert "已取消，请勿前往" in form.text
    rehearsal = form.submit(**form.choose("高立群", "程嘉敏"))
    assert read_untold(rehearsal) == ["段建军", "马兰"]
    assert "高立群 贺敏已告知" in site.open(rehearsal.url, WORKER).text
    assert list_people_to_call() == {"段建军", "马兰"}

    form = rehearsal.follow("撤销已通知登记")
    rehearsal = form.submit(**form.choose("高立群", "程嘉敏"))
    assert read_untold(rehearsal) == ["高立群", "段建军", "程嘉敏", "马兰"]
    assert list_people_to_call() == {"高立群", "段建军", "马兰"}

    # She told them all in time, and says so only after the day.
    site.move_to(time_machine, "2026-12-09T09:00")
    form = open_with_card("贺敏", rehearsal.url).follow("登记已通知")
    rehearsal = form.submit(everybody="on", on="2026-12-02")
    assert "要通知 4 人，0 人还没通知到。" in rehearsal.text
    assert "马兰 贺敏已告知 · 12月2日" in rehearsal.text


def test_telling_an_outdated_message_brings_its_correction(site: Installation, choir: Page) -> None:
    add_members_at_counter(site, choir, "高立群", "段建军")
    rehearsal = announce_rehearsals(choir).open_first_row().follow("取消场次").submit(why="老师病了")
    form = rehearsal.follow("登记已通知")

    # While she rings 高立群, a worker finds another teacher. 段建军 has heard nothing, and needs no word.
    site.open(rehearsal.url, WORKER).follow("调整场次").submit(why="找到代课老师")
    rehearsal = form.submit(**form.choose("高立群"))

    assert "高立群" in read_untold(rehearsal)
    assert "段建军" not in read_untold(rehearsal)
    assert "照常举办" in rehearsal.follow("登记已通知").text


def test_her_year_carries_her_name_until_she_hands_over(
    site: Installation, choir: Page, time_machine: TimeMachineFixture
) -> None:
    add_members_at_counter(site, choir, *RESIDENTS[:9])
    choir.follow("新增成员").submit(names="马兰 13900001234")
    club = choir.follow("申请备案").submit()
    form = site.open(choir.url, OFFICE).follow("审核备案")
    form.press("备案通过", **form.choose("备案申请表", "章程", "负责人的身份证明", "成员名单", "居（村）委会的意见"))
    club = club.follow("登记收支").submit(kind="会费", fen="100", what="十个人的会费")
    rehearsals = announce_rehearsals(club)

    assert "申请备案 贺敏" in site.open(choir.url, WORKER).text
    assert "发布活动 贺敏" in site.open(rehearsals.url, WORKER).text
    assert site.open("/register/", PASSER_BY).text.count("贺敏") == 3

    # A member whom she entered by name is the same person when she types the name again.
    site.move_to(time_machine, "2026-12-08T11:00")
    roll = open_with_card("贺敏", rehearsals.url).follow("录入点名册")
    assert "到场 10 人" in roll.submit(rest="on", others="马兰").text

    site.move_to(time_machine, "2027-01-10T09:00")
    club = open_with_card("贺敏", f"{choir.url}?year=2026").follow("公示年度账目").submit()
    assert club.open("/mine/").follow("管理社团 桂花合唱队").url == choir.url
    assert "到场人次 10" in site.open(choir.url.removesuffix("keep/"), PASSER_BY).text

    for name in ("段建军", "马兰"):
        assert f"{name}还不能凭邻里卡登录管理社团" in club.follow("变更负责人").send(member=name).text

    successor = sign_in_by_card(Person.objects.get(name="段建军"))
    assert "负责人 段建军" in club.follow("变更负责人").submit(member="段建军").text
    assert "您已是“桂花合唱队”的负责人" in Notification.objects.latest("pk").text
    assert "申请备案 贺敏" in Page(successor, choir.url).text

    site.move_to(time_machine, "2027-01-11T09:00")
    former_leader = open_with_card("贺敏", choir.url)
    assert former_leader.status == 404
    assert "桂花合唱队 负责人 至2027年1月10日" in former_leader.open("/me/year/?year=2027").text


def test_her_own_page_asks_for_the_account_while_it_is_owed(
    site: Installation, choir: Page, time_machine: TimeMachineFixture
) -> None:
    add_members_at_counter(site, choir, *RESIDENTS)
    form = site.open(choir.url, OFFICE).follow("审核备案")
    form.press("备案通过", **form.choose("备案申请表", "章程", "负责人的身份证明", "成员名单", "居（村）委会的意见"))
    site.move_to(time_machine, "2028-01-10T09:00")

    own_page = open_with_card("贺敏", "/mine/")
    own_page.follow("请公示上年度账目 桂花合唱队").follow_main_button().submit()

    assert "请公示" not in own_page.open("/mine/").text
