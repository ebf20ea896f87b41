"""Copies, holidays and terms that end, in a community of two staff. Each test begins on 1 December 2026."""

from __future__ import annotations

from datetime import date, datetime

import pytest
from django.core.cache import cache
from django.urls import reverse
from django.utils import timezone
from time_machine import TimeMachineFixture

from mulin.apps.culture.models import Activity
from mulin.apps.surveys.models import Survey
from mulin.apps.voice.actions import petitions
from mulin.apps.voice.actions.intake import record_voice
from mulin.apps.voice.models import Matter, ResponseClass, Voice
from mulin.core.access.models import Login
from mulin.core.access.viewers import build_login_viewer
from mulin.core.dates import to_deadline_day, to_local_date
from mulin.core.gate import SYSTEM, Grant, Viewer
from mulin.core.groups.models import Group
from mulin.core.notifications.models import Notification
from mulin.core.people.actions.data_requests import compute_answer_day
from mulin.core.places.models import Place
from mulin.core.records.calendar import EnteredDay, record_calendar_days, withdraw_calendar_days
from tests.browsing import Page
from tests.mission.installation import OFFICE, PASSER_BY, SECRETARY, WORKER, Installation
from tests.open_tasks import list_tasks_starting_with

COURSE = {"kind": "course", "title": "手机班", "starts": "09:00", "ends": "10:30", "spot": "活动室", "places": "20"}


def list_days(activity: Activity) -> list[str]:
    return [str(to_local_date(occasion.starts_at)) for occasion in activity.occasions.order_by("order")]


def open_activity(site: Installation, activity: Activity) -> Page:
    return site.open(reverse("culture:keep", args=[activity.number]), WORKER)


def record_report(words: str) -> Voice:
    place = Place.objects.get(name="桂花社区")
    return record_voice(words=words, channel="counter", place=place, by=SYSTEM, now=timezone.now()).voice


def accept_report(site: Installation) -> Matter:
    report = site.open(reverse("voice:voice_desk", args=[record_report("路灯不亮").thread.number]), WORKER)
    report.follow("受理").press("受理", title="路灯不亮", category="shared", ask="安和物业", klass="ordinary")
    return Matter.objects.get()


def read_due_day(row: Voice | Matter) -> str:
    row.refresh_from_db()
    return str(to_deadline_day(row.due_at))


def test_a_course_skips_a_holiday_and_is_copied_without_its_people(small_site: Installation) -> None:
    form = small_site.open("/desk/activities/new/", WORKER).send(day="2027-01-30", weeks="3", pupils="贺敏", **COURSE)
    assert "2月6日放假（春节）" in form.text
    assert not Activity.objects.exists()

    form.submit(skips_holidays="on")
    course = Activity.objects.get()
    assert list_days(course) == ["2027-01-30", "2027-02-20", "2027-02-27"]

    open_activity(small_site, course).follow("复制为新活动").submit()
    copy = Activity.objects.latest("pk")
    assert list_days(copy) == ["2028-01-29", "2028-02-05", "2028-02-12"]
    assert (copy.title, copy.places, copy.sign_ups.count()) == ("手机班", 20, 0)


def test_a_festival_is_copied_with_the_ticked_parts(small_site: Installation) -> None:
    values = COURSE | {"kind": "festival", "title": "睦邻节", "places": "", "day": "2026-12-12"}
    small_site.open("/desk/activities/new/", WORKER).submit(**values)
    festival = open_activity(small_site, Activity.objects.get())
    festival.open("?do=dates").submit(day="2026-12-13")
    festival.follow("新增项目").submit(title="义诊", day="2026-12-13", starts="09:30")
    festival.follow("新增项目").submit(title="理发")

    form = festival.follow("复制为新活动")
    warning = form.send(day="2027-09-30", spot="广场", **form.choose("义诊"))
    assert "10月1日放假（国庆节）" in warning.text
    warning.submit()
    warning.submit()  # pressed twice

    copy, part = Activity.objects.order_by("pk")[3:]
    assert list_days(copy) == ["2027-09-30", "2027-10-01"]
    assert (part.parent, part.title, list_days(part)) == (copy, "义诊", ["2027-10-01"])
    assert [(occasion.hours, occasion.spot) for occasion in part.occasions.all()] == [("09:30–10:30", "广场")]


@pytest.mark.both_databases
def test_a_running_course_comes_in_with_its_pupils_and_no_chores(small_site: Installation) -> None:
    form = small_site.open("/desk/activities/new/", WORKER)
    assert "已举办的活动请在“工作台账”中补记" in form.send(day="2025-11-14", weeks="4", **COURSE).text
    assert form.send(day="9999-12-31", weeks="4", **COURSE).status == 422

    form = form.send(day="2026-11-14", weeks="4", pupils="1. 高立群\n2. 贺敏\n3. 外来客 不在册", **COURSE)
    assert "已举办 3 次" in form.text
    assert "多于名额" in form.send(places="2").text
    form.submit()

    course = Activity.objects.get()
    assert list(course.sign_ups.values_list("state", flat=True)) == ["in", "in", "in"]
    assert "录入点名册" not in open_activity(small_site, course).text
    assert "手机班" not in small_site.open(reverse("tasks", query={"kind": "culture.roll"}), WORKER).text
    assert not Notification.objects.exists()


def test_a_survey_is_copied_as_a_draft_with_its_questions(small_site: Installation) -> None:
    form = small_site.open(reverse("surveys:list_desk"), SECRETARY).follow("新增问卷")
    warning = form.send(title="需求调查", purpose="了解需求", closes_on="2027-01-01")
    assert "1月1日放假（元旦）" in warning.text
    page = warning.submit()
    page.open("?do=add").submit(kind="one", label="需要助餐吗", options="需要\n不需要")
    page.open("?do=open").submit()

    assert "需要助餐吗" in page.follow("复制为新问卷").submit().text
    copy = Survey.objects.latest("pk")
    assert (copy.state, copy.opens_on, copy.closes_on) == ("draft", date(2027, 11, 30), date(2027, 12, 31))


def test_a_meeting_and_a_promise_on_a_holiday_are_pointed_out(small_site: Installation) -> None:
    form = small_site.open("/desk/meetings/new/", SECRETARY).submit(way="居民听证会", title="停车听证会")
    warning = form.send(starts_at="2027-01-01T14:00", room="会议室")
    assert "1月1日放假（元旦）" in warning.text
    assert "新增议题" in warning.submit().text

    matter = accept_report(small_site)
    page = small_site.open(reverse("voice:matter_desk", args=[matter.thread.number]), WORKER)
    warning = page.open("?do=promise").send(text="更换灯泡", due="2027-01-02", told_by="负责人")
    assert "1月2日放假（元旦）" in warning.text
    warning.submit()
    assert read_due_day(matter) == "2027-01-02"


def test_only_a_danger_is_due_on_a_holiday(small_site: Installation, time_machine: TimeMachineFixture) -> None:
    small_site.move_to(time_machine, "2027-02-04T10:00")

    assert read_due_day(record_report("楼道堆了杂物")) == "2027-02-14"
    assert read_due_day(record_report("楼道着火了，快来人")) == "2027-02-05"
    assert read_due_day(accept_report(small_site)) == "2027-02-14"
    assert compute_answer_day(datetime.fromisoformat("2026-12-17T10:00+08:00")) == date(2027, 1, 4)


@pytest.mark.both_databases
def test_an_outage_is_todays_task_and_its_receipt_gives_telephones_for_the_holiday(
    small_site: Installation, time_machine: TimeMachineFixture
) -> None:
    small_site.move_to(time_machine, "2027-02-04T10:00")
    worker = build_login_viewer(Login.objects.get(username=WORKER), today=timezone.localdate())

    def list_task_days() -> list[str]:
        tasks = list_tasks_starting_with(("voice.waiting", "voice.assign"), worker, now=timezone.now())
        return [str(task.due) for task in tasks]

    receipt = small_site.open(reverse("voice:say"), PASSER_BY).submit(words="1幢停水了")
    assert "最迟2月14日 10:00（周日）答复" in receipt.text
    assert "请直接打电话： 安和物业 0571-88005678 社区值班 0571-88001234" in receipt.text

    report = small_site.open(reverse("voice:voice_desk", args=[Voice.objects.get().thread.number]), WORKER)
    record_report("楼道堆了杂物")
    assert list_task_days() == ["2027-02-04", "2027-02-14"]

    report.follow("受理").press("受理", title="停水", category="utilities", ask="", klass="utility")
    assert read_due_day(Matter.objects.get()) == "2027-02-14"
    assert list_task_days() == ["2027-02-04", "2027-02-14"]


def test_a_hotlines_and_a_petitions_deadline_on_a_holiday_bind_only_the_staff(
    site: Installation, time_machine: TimeMachineFixture
) -> None:
    site.move_to(time_machine, "2026-12-10T10:00")
    ticket = record_report("路灯不亮")
    new_year = datetime.fromisoformat("2027-01-01T09:00+08:00")
    Voice.objects.update(due_at=new_year, ticket_due_at=new_year)
    assert Voice.objects.get().reply_promised_by == datetime.fromisoformat("2027-01-04T09:00+08:00")
    ticket.save()

    number = record_report("补偿款没有发").thread.number
    office = build_login_viewer(Login.objects.get(username=OFFICE), today=timezone.localdate())
    step = {"number": number, "by": office, "now": timezone.now()}
    petition = petitions.receive_petition(**step)
    petitions.issue_petition_letter(verb="petition_accepted", **step)
    petitions.record_petition_letter_delivery(on=date(2026, 12, 10), way="hand", **step)

    petition.refresh_from_db()
    assert petition.due_on == date(2027, 2, 8)
    assert "本机关将在2027年2月14日前办结" in site.open(reverse("voice:petition_desk", args=[number]), OFFICE).text


@pytest.mark.parametrize(
    ("allowance", "due"),
    [({"days": 7}, "12月9日"), ({"days": 0, "working_days": 5}, "12月10日"), ({"days": 0, "hours": 24}, "12月3日")],
)
def test_running_deadlines_follow_holidays_entered_later(
    small_site: Installation, time_machine: TimeMachineFixture, allowance: dict[str, int], due: str
) -> None:
    ResponseClass.objects.filter(code="ordinary").update(**allowance)
    matter = accept_report(small_site)
    report = record_report("楼道堆了杂物")
    holidays = [EnteredDay(date(2026, 12, day), works=False) for day in (2, 8)]
    record_calendar_days(year=2026, days=holidays, source="区政府通知", by=SYSTEM, now=timezone.now())
    cache.clear()  # a test's transaction never commits

    small_site.move_to(time_machine, "2026-12-01T11:00")
    small_site.move_to(time_machine, "2026-12-01T11:01")

    assert read_due_day(report) == "2026-12-03"
    page = small_site.open(reverse("voice:matter_desk", args=[matter.thread.number]), WORKER)
    assert page.text.count("答复期限顺延") == 1
    assert f"答复期限顺延至 {due}" in page.follow("预览公开页面").text

    # The days were a mistake.
    office = Viewer(ref="login:office", grants=(Grant("rules.set", ""),))
    withdraw_calendar_days(year=2026, days=[holiday.day for holiday in holidays], by=office, now=timezone.now())
    cache.clear()
    small_site.move_to(time_machine, "2026-12-01T11:02")

    assert read_due_day(report) == "2026-12-02"
    page = small_site.open(reverse("voice:matter_desk", args=[matter.thread.number]), WORKER)
    first_day = "12月2日" if "hours" in allowance else "12月8日"
    assert page.text.count("放假安排有变") == 1
    assert f"期限由 {due} 调整为 {first_day}" in page.follow("预览公开页面").text


@pytest.mark.both_databases
def test_a_term_that_ends_is_a_task_until_it_is_settled(small_site: Installation) -> None:
    offices_url = reverse("offices", args=[Group.objects.get(kind="branch").uuid])
    form = small_site.open(offices_url, SECRETARY).follow("登记任职")
    ends = {"高立群": "2026-12-20", "贺敏": "2026-12-20", "段建军": "2026-11-20", "程嘉敏": "2027-06-01"}
    for name, ends_on in ends.items():
        form.submit(who=name, title="委员", starts_on="2023-12-21", ends_on=ends_on)

    def list_holders_with_task() -> list[str]:
        page = small_site.open(reverse("tasks", query={"kind": "groups.term"}), SECRETARY)
        return [name for name in ends if name in page.text]

    assert list_holders_with_task() == ["高立群", "贺敏"]
    offices = form.submit(who="高立群", title="委员", starts_on="2026-12-21")
    assert list_holders_with_task() == ["贺敏"]
    offices.follow("不再续任").submit()
    assert list_holders_with_task() == []
