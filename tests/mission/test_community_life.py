"""The mission's rows 11 to 13, 15 to 17 and 22, through the pages alone: associations, courses and the press."""

from __future__ import annotations

import pytest
from time_machine import TimeMachineFixture

from tests.browsing import Page
from tests.mission.installation import (
    OFFICE,
    PASSER_BY,
    RESIDENTS,
    SECRETARY,
    VILLAGE_WORKER,
    WORKER,
    Installation,
    finish_job,
)


@pytest.mark.main_path("associations")
def test_an_association_is_filed_and_posts_its_account(site: Installation) -> None:
    form = site.open("/desk/associations/", WORKER).follow("新建社团")
    choir = form.press("新建社团", name="桂花合唱队", leader="贺敏", purpose="一起唱歌")
    choir.follow("新增成员").press("新增成员", names="\n".join(RESIDENTS))
    choir.follow("申请备案").press("申请备案")

    form = site.open(choir.url, OFFICE).follow("审核备案")
    form.press("备案通过", **form.choose("备案申请表", "章程", "负责人的身份证明", "成员名单", "居（村）委会的意见"))
    choir.follow("登记收支").press("登记收支", kind="捐赠", fen="300", what="买歌谱的捐款")
    choir.follow("公示年度账目").press("公示年度账目")

    public_url = choir.follow("预览公开页面").url
    public_text = site.open(public_url, PASSER_BY).text
    assert "已在街道备案" in public_text
    assert "收入 300 元" in public_text


def hold_activity(site: Installation, time_machine: TimeMachineFixture, kind: str, title: str) -> Page:
    """Announce an activity and write it up afterwards; return its page."""
    form = site.open("/desk/activities/new/", WORKER)
    activity = form.submit(
        kind=kind, title=title, day="2026-12-03", starts="14:00", ends="15:00", spot="活动室", then_post=[]
    )

    site.move_to(time_machine, "2026-12-04T09:00")
    site.open(activity.url, WORKER).open_first_row().follow("补记").submit(names="贺敏", headcount=41)
    return site.open(activity.url, WORKER)


@pytest.mark.main_path("activities")
def test_a_festival_is_held_and_says_what_came_of_it(site: Installation, time_machine: TimeMachineFixture) -> None:
    festival = hold_activity(site, time_machine, "睦邻节", "桂花睦邻节")
    record = festival.follow("填写活动总结").submit(outcome="两幢楼的邻居认识了。", agreed="明年再办。")
    assert "两幢楼的邻居认识了。 议定事项 明年再办。" in record.text
    assert festival.open("?do=report").url == f"{record.url}?do=edit"
    festival = festival.open(festival.url)

    assert "到场人次 41" in festival.text
    public_url = festival.follow("预览公开页面").url
    assert "两幢楼的邻居认识了。" in site.open(public_url, PASSER_BY).text


@pytest.mark.main_path("activities")
def test_a_course_ends_with_certificates(site: Installation, time_machine: TimeMachineFixture) -> None:
    course = hold_activity(site, time_machine, "科普大学课程", "手机课")

    certificates = course.follow("开具学习证明").submit()

    assert certificates.content.startswith(b"%PDF")


@pytest.mark.main_path("lessons")
def test_a_lesson_is_reviewed_and_published(site: Installation) -> None:
    lesson = site.open("/desk/lessons/", WORKER).follow("新建课时").submit(title="防诈骗", text="不给陌生人转账。")
    lesson.follow("提交审核").submit()
    site.open(lesson.url, SECRETARY).follow("审核发布").submit()

    assert "不给陌生人转账。" in site.open("/lessons/", PASSER_BY).follow("防诈骗").text


@pytest.mark.main_path("notices", "newspaper")
def test_an_article_reaches_the_website_and_the_newspaper(site: Installation) -> None:
    article = site.open("/desk/press/new/", WORKER).submit(title="路灯修好了", text="1幢门口的路灯修好了。")
    article.follow("提交审核").submit()
    site.open(article.url, SECRETARY).follow("审核发布").submit()
    assert "路灯修好了" in site.open("/community/GH/", PASSER_BY).follow("全部服务").follow("公告和文章").text

    issue = site.open("/desk/newspaper/", SECRETARY).follow("新建一期").submit()
    finish_job(issue).follow("审定出版").submit()
    assert "1幢门口的路灯修好了。" in site.open("/newspaper/", PASSER_BY).follow("睦邻之声第 1 期").text


@pytest.mark.main_path("identity")
def test_a_community_chooses_its_identity_and_gets_the_print_files(site: Installation) -> None:
    identity = site.open("/desk/face/GH/", SECRETARY).press("启用标识", hue="65", motif="osmanthus")

    assert "标识已启用" in identity.text
    assert identity.follow("打印 A3").content.startswith(b"%PDF")


@pytest.mark.main_path("methods")
def test_a_working_method_is_published_and_taken_over(site: Installation) -> None:
    form = site.open("/desk/methods/new/", WORKER)
    needs = {"people": "一位社工", "cost": "一个下午"}
    method = form.submit(title="楼道恳谈", problem="老人不便下楼", steps="到楼道里谈", result="听到了意见", **needs)
    site.open(method.url, SECRETARY).follow("公开").submit()

    copy = site.open("/methods/", VILLAGE_WORKER).follow("楼道恳谈").press("借鉴此做法")
    assert "荷塘村" in copy.text
    assert "到楼道里谈" in copy.text
