"""A branch's 公推直选 with two staff: row 6 of the table of practices, and the checks of its joined forms.

The branch has thirty members, of whom two are probationary. It elects a secretary and two committee members.
"""

from __future__ import annotations

from typing import Any

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.utils import timezone
from time_machine import TimeMachineFixture

from mulin.apps.election.actions.branch_assembly import log_members_assembly
from mulin.apps.election.actions.election_transaction import election_transaction
from mulin.apps.election.models import Election
from mulin.core.gate import SYSTEM
from mulin.core.records.models import Entry
from mulin.core.worklog.models import Writeup
from tests.browsing import Page
from tests.mission.installation import ADMIN, PASSER_BY, SECRETARY, WORKER, Browser, Installation
from tests.world import build_jpeg

OPENING = {
    "starts_at": "2026-12-20T09:00",
    "room": "会议室",
    "deputies": 0,
    "members": 2,
    "strike-names": "魏长庚、陶慧珠",
    "several-head1": "贺敏",
    "several-head1_woman": "女",
    "several-proposer": "self",
    "print-printed": 40,
}
TABLE = {
    "table-caller": "钱美芳",
    "table-first": "孙国平",
    "table-second": "赵春兰",
    "table-scrutineer": "沈桂英",
    "table-declared": "on",
}
RECOMMENDATION_BOX = {"issued": 35, "left": 5, "returned": 35, **TABLE}
RECOMMENDATIONS = {
    "papers": 35,
    "yes0": 29,
    "head": "高立群 5、段建军 1",
    "member": "段建军 30、程嘉敏 20、陆文华 12、许志远 1",
}
WRITTEN_IN = ("高立群", "段建军", "程嘉敏", "陆文华")
APPROVAL = {"approve-checker": "街道党工委〔2026〕3号", "print-printed": 30}
ELECTION_BOX = {"issued": 26, "left": 4, "returned": 26, **TABLE}
NOTICES = {"notice-kinds": ["day", "list", "candidates", "voting"], "notice-on": "2026-12-05", "notice-where": "公开栏"}


def build_sheet_photo() -> SimpleUploadedFile:
    return SimpleUploadedFile("sheet.jpg", build_jpeg())


def tick_candidates(form: Page, *names: str) -> dict[str, list[str]]:
    return form.choose(*(f"{name} ·" for name in names))


def count_twice(site: Installation, tables: Page, sums: dict[str, Any]) -> Page:
    """Let each typist sign in on her own device and enter the sums; return the form that publishes them."""
    for seat in ("first", "second"):
        (code,) = tables.main.xpath(".//*[@data-code=$seat]/text()", seat=seat)
        Page(Browser(site.sent_forms), "/count/").submit(code=code).press("提交合计", **sums)
    return tables.open(tables.url).follow_main_button()


def assert_refused(form: Page, typed: dict[str, Any], reason: str) -> Page:
    """Send a form, which must come back with the reason and with none of its steps saved."""
    entry_count = Entry.objects.count()
    answer = form.send(**typed)

    assert answer.status == 422, reason
    assert reason in answer.text, answer.text
    assert Entry.objects.count() == entry_count
    return answer


@pytest.mark.main_path("election")
def test_the_secretary_is_recommended_and_elected_in_fourteen_forms(
    small_site: Installation, time_machine: TimeMachineFixture
) -> None:
    # The secretary is a member and stands, so her colleague is the election committee.
    site = small_site
    form = site.open_branch().follow("添加成员")
    preview = form.submit(**{form.find_field("粘贴名单"): SECRETARY})
    preview.submit(**preview.choose(f"{SECRETARY} · 工作人员"))
    site.open("/desk/logins/", ADMIN).follow(WORKER).follow("授予角色").submit(role="election", place="桂花社区")
    site.sent_forms.clear()

    form = site.open("/desk/elections/", WORKER).follow("发起公推直选")
    election = form.submit(**OPENING | {"several-head1": SECRETARY, "several-of_age": "on"})
    assert "共登记 29 人" in election.text
    assert site.open(election.url, SECRETARY).status == 404

    tables = election.follow_main_button().submit(**RECOMMENDATION_BOX)
    form = count_twice(site, tables, RECOMMENDATIONS)
    form.submit(sheet1=build_sheet_photo(), **APPROVAL, **tick_candidates(form, SECRETARY, *WRITTEN_IN))

    public_page = site.open(election.follow("预览公开页面").url, PASSER_BY)
    assert "高立群 5 票 反对 0 · 未推荐此人 30" in public_page.text
    assert "段建军 委员 ·" in public_page.text  # in spite of one recommendation for secretary

    site.move_to(time_machine, "2026-12-20T10:00")
    tables = site.open(election.url, WORKER).follow_main_button().submit(**ELECTION_BOX, **NOTICES)
    form = count_twice(site, tables, {"papers": 26, "yes0": 22, "yes1": 4, "yes2": 6, "yes3": 24, "yes4": 20})
    result = form.submit(sheet1=build_sheet_photo())
    result.follow_main_button().submit(approved_by="街道党工委〔2026〕4号")

    assert len(site.sent_forms) == 14  # the typists' four sign-ins and four sheets among them
    branch = site.open_branch()
    assert "桂明月 书记 2026年12月20日 — 2031年12月19日" in branch.text
    assembly = branch.follow("1 / 1").open_first_row()
    assert "有选举权的党员29人，发出选票26张，收回26张" in assembly.text

    # The assembly is logged once, whether the worker or the election comes second.
    form = site.open("/desk/worklog/new/", SECRETARY)
    typed = {"title": "选支委", "day": "2026-12-20", "group": "桂花社区党支部", **form.choose("党员大会")}
    assert "已有相似记录" in form.send(category="party_meeting", **typed).text
    with election_transaction(Election.objects.get().thread.number, by=SYSTEM, now=timezone.now()) as locked:
        log_members_assembly(locked, locked.state.votes[-1])
    assert Writeup.objects.count() == 1


def test_the_opening_form_keeps_the_checks_of_its_steps(small_site: Installation) -> None:
    form = small_site.open("/desk/elections/new/", SECRETARY).follow("发起公推直选")
    mistakes: dict[str, dict[str, Any]] = {
        "所填名额共 2 个": {"members": 1},
        "“马凤仙”不在选民名单中": {"strike-names": "魏长庚、马凤仙"},
        "请选择贺敏的性别": {"several-head1_woman": ""},
        "提名方式：": {"several-proposer": ""},
        "未找到“无此人”": {"several-head2": "无此人"},
        "贺敏 已是候选人": {"several-head2": "贺敏", "several-head2_woman": "女"},
        "请选择尚有名额的职务": {"several-deputy1": "高立群", "several-deputy1_woman": "男"},
        "不能登记您本人": {"several-head1": f"{SECRETARY} 不在册"},
        "至少需印制 28 张": {"print-printed": 27},
    }
    for reason, mistake in mistakes.items():
        answer = assert_refused(form, OPENING | mistake, reason)
    assert not Election.objects.exists()

    # What was typed is kept, and sending it twice does it once.
    for _attempt in range(2):
        election = answer.submit(**{"print-printed": 28})
    assert "共登记 28 人" in election.text
    assert Election.objects.get().candidates.get().name == "贺敏"


def test_the_forms_of_both_votes_keep_the_checks_of_their_steps(
    small_site: Installation, time_machine: TimeMachineFixture
) -> None:
    site = small_site
    election = site.open("/desk/elections/new/?do=party", SECRETARY).submit(**OPENING)

    form = election.follow_main_button()
    second_window = election.follow_main_button()
    mistakes: dict[str, dict[str, Any]] = {
        "与印制的 40 张不符": {"left": 4},
        "贺敏 是候选人": {"table-first": "贺敏"},
        "每人只能担任一个岗位": {"table-second": "孙国平"},
        "并将在口令单上签字：": {"table-declared": ""},
    }
    for reason, mistake in mistakes.items():
        assert_refused(form, RECOMMENDATION_BOX | mistake, reason)
    form.submit(**RECOMMENDATION_BOX)
    tables = form.submit(**RECOMMENDATION_BOX)
    assert_refused(second_window, RECOMMENDATION_BOX, "已是第 1 桌的")

    form = count_twice(site, tables, RECOMMENDATIONS | {"head": f"高立群 4、段建军 1、{SECRETARY} 1"})
    approval = APPROVAL | tick_candidates(form, "贺敏", *WRITTEN_IN)
    mistakes = {
        "计票单照片：": {"sheet1": ""},
        "批准单位和文号（公开）：": {"approve-checker": ""},
        "贺敏 是候选人": {"approve-checker": "贺敏"},
        "不能登记您本人": tick_candidates(form, SECRETARY, *WRITTEN_IN),
        "候选人至少需 4 名，现有 3 名": tick_candidates(form, "贺敏", "段建军", "程嘉敏"),
        "被推荐人尚不是正式候选人": {"approve-orders": [], "approve-checker": ""},
    }
    for reason, mistake in mistakes.items():
        assert_refused(form, {"sheet1": build_sheet_photo(), **approval, **mistake}, reason)

    # The totals alone, typed late; then the approval, which puts 段建军 (candidate 3) up for secretary after all.
    site.move_to(time_machine, "2026-12-04T10:00")
    totals = site.open(form.url, SECRETARY).submit(sheet1=build_sheet_photo(), on="2026-12-01")
    form = totals.follow_main_button()
    approval = {"checker": "街道党工委", "posts_3": ["head"], "print-printed": 30}
    election = form.submit(**approval, **tick_candidates(form, "贺敏", *WRITTEN_IN))
    assert "段建军 书记 ·" in election.follow("预览公开页面").text
    assert_refused(election.follow_main_button(), ELECTION_BOX, "尚未到选举日")

    site.move_to(time_machine, "2026-12-20T10:00")
    form = site.open(election.url, SECRETARY).follow_main_button()
    too_many = form.submit(**ELECTION_BOX | {"issued": 29, "left": 1})
    assert_refused(too_many.follow_main_button(), {}, "可领票的只有 28 人")

    # Four fifths of 28 members are 23.
    too_few = too_many.follow("登记开箱票数").submit(issued=22, left=8, returned=22)
    assert "请重新印制选票并重新投票" in too_few.follow_main_button().submit().text
