"""A community with two staff enters what it has had for years, and takes back its slips."""

from __future__ import annotations

from datetime import date, timedelta
from io import BytesIO

from django.urls import reverse
from django.utils import timezone
from openpyxl import load_workbook
from time_machine import TimeMachineFixture

from mulin.apps.care.actions.pairing import answer_proposed_pair
from mulin.apps.care.distances import _measure_visits_on_time
from mulin.apps.care.models import Assessment, Helper, Pair
from mulin.apps.culture.models import Association
from mulin.core.access.models import Login
from mulin.core.access.viewers import build_login_viewer
from mulin.core.gate import SYSTEM
from mulin.core.groups.models import Office
from mulin.core.notifications.models import Notification
from mulin.core.people.actions import record_departure, undo_departure
from mulin.core.people.models import Consent, Person
from mulin.core.records.indicator_definitions import MonthRange
from mulin.core.records.models import Entry, Sealed
from mulin.core.records.tasks import Task
from tests.browsing import Page
from tests.mission.installation import FORTY_RESIDENTS, SECRETARY, WORKER, Installation, build_csv
from tests.open_tasks import list_tasks_starting_with


def paste_pairs(site: Installation, *lines: str, **typed: str) -> Page:
    return site.open("/desk/care/?do=pairs", WORKER).send(text="\n".join(lines), agreed="on", **typed)


def list_chores() -> list[Task]:
    viewer = build_login_viewer(Login.objects.get(username=WORKER), today=timezone.localdate())
    return list_tasks_starting_with(("care.", "culture."), viewer, now=timezone.now())


def test_twelve_old_pairs_take_one_form_and_make_no_task(
    small_site: Installation, time_machine: TimeMachineFixture
) -> None:
    days = ["2021年3月", "2021年", "2019.5.6", "不详", *[""] * 8]
    lines = map("\t".join, zip(FORTY_RESIDENTS[:12], FORTY_RESIDENTS[20:32], days, strict=True))

    page = paste_pairs(small_site, "党员姓名\t结对老人\t结对时间", *lines, kind="neighbour", every="3")

    assert len(small_site.sent_forms) == 1
    assert "高立群 2021年3月 " in page.text
    assert "贺敏 2021年 " in page.text
    assert page.text.count("不详") == 9
    assert list(Helper.objects.values_list("kind", "trained_until")) == [("party", None)] * 12
    assert not Notification.objects.exists()
    assert list_chores() == []

    time_machine.shift(timedelta(days=10))  # a week after the first visits were due
    assert list_chores() == []

    time_machine.shift(timedelta(days=57))
    assert [(task.kind.name, task.text) for task in list_chores()] == [("care.unvisited", "12 对逾期一周以上")]

    Assessment.objects.filter(person__name=FORTY_RESIDENTS[20]).update(risk=3, expires_on=date(2027, 12, 1))
    assert [task.kind.name for task in list_chores()] == ["care.visit", "care.unvisited"]


def test_an_old_pair_is_not_late_for_the_visits_before_it_was_entered(small_site: Installation) -> None:
    paste_pairs(small_site, "高立群 钱美芳 2021年3月", every="30")

    def measure_until(last_day: date) -> list[int | None]:
        month = MonthRange(last_day.replace(day=1), last_day)
        return [observation.good for observation in _measure_visits_on_time(month)]

    assert measure_until(date(2026, 11, 30)) == []
    assert measure_until(date(2027, 1, 31)) == [0]


def test_clubs_and_offices_are_entered_in_a_table(small_site: Installation) -> None:
    file = build_csv(
        "社团名称,负责人,活动内容,类别,领域,成立时间",
        "合唱团,贺敏,唱歌,文化类,邻里互助,",
        "巡逻队,高立群,找段建军报名,治安,,2021年3月",
    )
    form = small_site.open("/desk/associations/", SECRETARY).follow("批量录入社团").send(file=file).send()
    assert "含居民姓名“段建军”" in form.text
    form = form.send(**{"purpose-2": "巡逻"})
    assert "请填写以下之一：文化类、志愿类、管理类" in form.text
    assert not Association.objects.exists()

    clubs = form.submit(**{"kind-2": "志愿类"})
    assert "成立日期：2021年3月" in clubs.follow("巡逻队").text
    clubs.follow("巡逻队").follow("更正日期").submit(association_begun_0="不详")
    assert not Entry.objects.filter(payload__contains="1900-01").exists()

    offices = clubs.open(reverse("offices", args=[Association.objects.get(group__name="合唱团").group.uuid]))
    cells = {
        "who-1": "段建军",
        "title-1": "指挥",
        "starts_on-1": "2021-03-05",
        "who-2": "林晓舟",
        "ends_on-2": "2028年",
    }
    question = offices.follow("批量登记任职").send(**cells)
    offices = question.submit(**question.choose("林晓舟（不在册）"))
    assert "段建军 指挥 在任 2021" in offices.text
    assert "林晓舟 指挥 在任 不详 2028年" in offices.text

    mistaken = offices.open(reverse("office-end", args=[Office.objects.get(holder_name="段建军").uuid]))
    assert "段建军" not in mistaken.follow("删除误登记的任职").submit().text


def test_a_typed_list_names_its_faults_and_asks_about_strangers(small_site: Installation) -> None:
    page = paste_pairs(small_site, "高立群 钱美芳", "", "贺敏 孙国平 前年")
    assert "第 3 行，结对日期：无法识别日期“前年”" in page.text
    assert not Pair.objects.exists()

    question = page.send(text="1. 高立群，钱美芳 2-108，2021年\n2. 林晓舟 孙国平")
    question.submit(**question.choose("是，姓名无误"))
    assert Pair.objects.get(helper__person__guest=True).person.name == "孙国平"

    page = page.open(f"/desk/care/pairs/{Pair.objects.get(person__name='钱美芳').uuid}/")
    page = page.follow("更正日期").submit(began_at="2021年1月")
    assert "开始结对 2021年1月" in page.text
    assert "原为 2021年，更正为 2021年1月" in page.text

    page.follow("删除误登记的结对").submit()
    assert [model.objects.count() for model in (Pair, Helper, Assessment, Consent)] == [1, 1, 1, 1]


def test_a_pair_comes_back_as_it_was_after_each_mistaken_end(small_site: Installation) -> None:
    paste_pairs(small_site, "高立群 钱美芳 2021年3月")
    pair = Pair.objects.get()
    page = small_site.open(f"/desk/care/pairs/{pair.uuid}/", WORKER)
    page.follow("安排走访").submit(starts_at="2026-12-05 10:00")
    row = Pair.objects.values().get()

    for url, typed, way_back in (
        ("apart/", {"reason": "点错了行"}, "撤销回避"),
        (f"/desk/care/people/{pair.person.uuid}/?do=manages", {"on": "2026-11-01"}, "撤销结束帮扶"),
        (f"/desk/care/people/{pair.helper.person.uuid}/?do=leave", {}, "撤销退出帮扶"),
    ):
        page.open(url).submit(**typed)
        assert Pair.objects.get().state == "ended"

        page.open(url.partition("?")[0].removesuffix("apart/")).follow(way_back).submit()
        assert Pair.objects.values().get() == row
        assert pair.visits.get().state == "planned"

    assert list_chores() == []
    assert not Sealed.objects.filter(text="点错了行").exists()


def test_a_helper_of_an_old_pair_gets_a_successor_whom_no_undo_displaces(small_site: Installation) -> None:
    page = paste_pairs(small_site, "高立群 钱美芳", "贺敏 孙国平")
    url = f"/desk/care/people/{Helper.objects.get(person__name='高立群').person.uuid}/"

    page.open(f"{url}?do=leave").submit(on="2026-10-01").follow("采用方案").submit()
    successor = Pair.objects.get(state="proposed")
    for side in ("home", "helper"):
        answer_proposed_pair(pair=successor, side=side, yes=True, by=SYSTEM, now=timezone.now())

    assert "该户已由其他帮扶人接手" in page.open(f"{url}?do=undo_leave").submit().response.text
    assert list(Pair.objects.filter(state="active").values_list("helper__person__name", flat=True)) == ["贺敏"] * 2


def test_a_club_its_members_and_offices_keep_their_dates_as_given(small_site: Installation) -> None:
    club = small_site.open("/desk/associations/?do=found", SECRETARY).submit(
        name="合唱团", leader="贺敏", purpose="唱歌"
    )
    assert "成立日期：不详" in club.text
    assert "原为 不详，更正为 2009年" in club.follow("更正日期").submit(association_begun_0="2009年").text

    group = Association.objects.get().group
    page = club.open(reverse("group", args=[group.uuid]))
    file = build_csv("姓名,加入时间", "高立群,2015年6月", "段建军,")
    assert "2015年6月加入" in page.follow("添加成员").submit(file=file).submit().text
    workbook = load_workbook(BytesIO(page.open("?list=members").content))
    assert [cell.value for cell in workbook.worksheets[0]["F"]] == ["加入日期", None, "2015-06", None]

    form = club.open(reverse("offices", args=[group.uuid], query={"do": "give"}))
    offices = form.submit(who="高立群", title="指挥", starts_on="2021年3月", ends_on="2026年")
    assert "负责人 在任 不详" in offices.text
    assert "指挥 在任 2021年3月 2026年 " in offices.text
    assert "负责人 在任 2012年 " in offices.follow("更正日期").submit(starts_on="2012").text

    membership = group.memberships.get(person__name="段建军")
    record_departure(person=membership.person, died=True, on=date(2026, 11, 10), by=SYSTEM, now=timezone.now())
    assert group.memberships.get(pk=membership.pk).ends_on == date(2026, 11, 9)
    undo_departure(person=membership.person, by=SYSTEM, now=timezone.now())
    assert group.memberships.get(pk=membership.pk).ends_on is None

    Association.objects.update(state="filed")
    assert list_chores() == []  # no account is owed for the years before it was entered
    Association.objects.update(state="idea")


def test_a_mediations_wrong_party_and_wrong_end_are_put_right(small_site: Installation) -> None:
    form = small_site.open("/mediation/", WORKER).follow("登记纠纷")
    page = form.submit(first="高立群", second="贺敏", text="贺敏家漏水")
    page = page.follow("登记答复").submit(party=2, answer="no")

    page = page.follow("更正当事人").submit(party=2, who="程嘉敏", text="程嘉敏家漏水")
    assert "贺敏" not in page.text
    assert "不同意" not in page.text
    assert not Notification.objects.filter(person__name="贺敏").exists()
    assert not Notification.objects.filter(done_at=None, text__contains="已终止").exists()

    page = page.follow("终止调解").submit(text="记错了卷宗")
    colleagues_form = small_site.open(f"{page.url}?do=step_undone", SECRETARY)
    page = page.follow("撤销上一步").submit()
    assert "待各方同意" in page.text
    assert "记错了卷宗" not in page.text
    assert "该操作已撤回" in colleagues_form.send().text


def test_a_club_of_unknown_age_asks_about_a_leader_who_has_died(small_site: Installation) -> None:
    leader = Person.objects.get(name="贺敏")
    record_departure(person=leader, on=date(2020, 1, 1), died=True, by=SYSTEM, now=timezone.now())

    form = small_site.open("/desk/associations/?do=found", SECRETARY)
    answer = form.send(name="合唱团", leader="贺敏", purpose="唱歌")

    assert answer.main.xpath('.//label[contains(., "已去世")]//input[@type="radio"][not(@checked)]'), answer.text
    assert not Association.objects.exists()


def test_lists_come_in_as_people_write_them(small_site: Installation) -> None:
    paste_pairs(small_site, "1、高立群—钱美芳 2-108 2021 年 3 月")
    page = paste_pairs(small_site, "桂花社区结对名单\t\t", "党员姓名\t结对老人\t结对时间", "贺敏\t孙国平\t2019年至今")
    assert "高立群 2021年3月 " in page.text
    assert "贺敏 2019年 " in page.text

    clubs = build_csv("名称,负责人,类别", "合唱团,贺敏,文化")
    small_site.open("/desk/associations/?do=sheet", SECRETARY).send(file=clubs).submit().follow("合唱团")
    club = small_site.open(reverse("group", args=[Association.objects.get().group.uuid]), SECRETARY)
    members = club.follow("添加成员").submit(text="1.段建军，2015年6月加入\n程嘉敏（2018年加入）").submit()
    assert "2015年6月加入" in members.text
    assert "2018年加入" in members.text

    hours = build_csv("姓名,服务日期,服务时间", "贺敏,2026.5.6,下午2点-3点半")
    saved = small_site.open(reverse("timebank:desk", query={"do": "sheet"}), WORKER).send(file=hours).submit()
    assert "14:00 1 小时 30 分钟" in saved.text


def test_the_second_to_correct_a_party_is_shown_the_first_correction(small_site: Installation) -> None:
    form = small_site.open("/mediation/", WORKER).follow("登记纠纷")
    case = form.submit(first="高立群", second="贺敏", text="漏水")
    form = small_site.open(case.url, SECRETARY).follow("更正当事人")
    case.follow("更正当事人").submit(party=2, who="程嘉敏")

    question = form.send(party=2, who="陆文华")

    assert "现为“程嘉敏 · 2幢104”" in question.text
    assert "陆文华" not in case.open(case.url).text
    assert "陆文华" in question.submit().text
